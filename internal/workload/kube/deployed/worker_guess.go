package deployed

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/scenarios"
)

// celeryAtRedis matches a setting, written as name=value, that makes Redis the broker of Celery and not only a data
// store.
var celeryAtRedis = regexp.MustCompile(`(?i)(broker[\w-]*|^-b)=(rediss?|sentinel)://`)

// guessWorker returns a guess at the worker's queue, and at the patch that leads its copy to a test broker. The guess
// contains no value from a Secret. If kind is empty, the kind follows from the framework or the broker that the
// settings show.
func (p PodSettings) guessWorker(kind string) scenarios.WorkerGuess {
	workers := p.workers()
	first := append(workers, containerSettings{})[0]
	_, runs := first.detectConsumer()
	_, shown := first.findBroker(p.Services, false)
	_, stored := first.findBroker(p.Services, true)
	if kind == "" && runs == scenarios.Celery && shown == "" && stored != "" {
		kind = "celery-redis"
	} else if kind == "" && scenarios.WorkerQueue(string(runs)).Broker != "" {
		kind = string(runs)
	}
	if kind = cmp.Or(kind, shown); scenarios.WorkerQueue(kind).Broker == "" {
		return scenarios.WorkerGuess{Kind: kind}
	}
	isCeleryAtRedis := func(s podSetting) bool { return celeryAtRedis.MatchString(s.name + "=" + s.value) }
	if kind == string(scenarios.Celery) && slices.ContainsFunc(first.settings, isCeleryAtRedis) {
		kind = "celery-redis"
	}
	q := scenarios.WorkerQueue(kind)
	g := scenarios.WorkerGuess{
		Kind:      kind,
		Container: first.Name,
		Queue:     first.guessQueue(q.Framework),
		Group:     first.soleValue(groupName),
		Volumes:   map[string]bool{},
	}
	g.Partitions, _ = strconv.Atoi(first.soleValue(consumersName))
	if ms, err := strconv.Atoi(first.soleValue(commitName)); err == nil && ms > 0 {
		g.Commit = time.Duration(ms) * time.Millisecond
	}
	signs := newBrokerSigns(brokers.Of(q.Broker).Server, p.Services)
	for at, c := range p.containers {
		patch := c.patchForTestBroker(signs)
		patch.Init = at < len(p.InitContainers)
		patch.Worker = slices.ContainsFunc(workers, func(w containerSettings) bool { return w.Name == c.Name })
		if patch.Worker || patch.Env != nil || patch.Command != nil || patch.Args != nil {
			g.Patches = append(g.Patches, patch)
		}
		for _, s := range c.settings {
			// A framework's override wins over files.
			if s.volume != "" && !(patch.Worker && q.Framework != "") && signs.leadsToBroker(c, s, true) {
				g.Volumes[s.volume] = s.secret
			}
		}
	}
	return g
}

var beatFlag = regexp.MustCompile(`(^|\s)(-B|--beat)(\s|$)`)

// patchForTestBroker returns the changes that point the container's variables and arguments at the test broker. It also
// removes the flag that makes a Celery worker run the scheduler (beat).
func (c containerSettings) patchForTestBroker(signs brokerSigns) scenarios.ContainerPatch {
	p := scenarios.ContainerPatch{Name: c.Name}
	args := slices.Concat(c.Command, c.Args)
	for _, s := range c.settings {
		if value, changes := signs.valueForTestBroker(c, s); changes && s.variable {
			p.Env = append(p.Env, [2]string{s.name, value})
		} else if s.name == "RUBYOPT" && s.variable {
			p.RubyOptions = map[bool]string{true: unfilled, false: s.value}[s.secret || s.unread]
		}
	}
	for _, s := range slices.Backward(c.settings) { // so that the places of the others stay
		value, changes := signs.valueForTestBroker(c, s)
		if !changes || s.variable || s.volume != "" {
			continue
		}
		isReferenced := func(v [2]string) bool { return v[0] == strings.Trim(args[s.arg][s.from:s.to], "$(){}") }
		if slices.ContainsFunc(p.Env, isReferenced) {
			continue
		}
		if value == "" && strings.HasSuffix(args[s.arg][:s.from], " ") { // in a script
			value = "''"
		}
		args[s.arg] = args[s.arg][:s.from] + value + args[s.arg][s.to:]
	}
	_, runs := c.detectConsumer()
	changed := func(now, before []string) (left []string) {
		for _, word := range now {
			if without := beatFlag.ReplaceAllString(word, "$3"); runs != scenarios.Celery || without == word {
				left = append(left, word)
			} else if without != "" {
				left = append(left, without)
			}
		}
		return map[bool][]string{false: left}[slices.Equal(left, before)]
	}
	p.Command = changed(args[:len(c.Command)], c.Command)
	p.Args = changed(args[len(c.Command):], c.Args)
	return p
}

var (
	groupName     = regexp.MustCompile(`(?i)(consumer|kafka|stream|^-*)[._-]*group([._-]?(id|name))?$|group[._-]?id$`)
	consumersName = regexp.MustCompile(`(?i)(listener|consumer|kafka)[._-]?(concurrency|threads|count)$|` +
		`stream[._-]?threads$|num[._-]?consumers$`)
	commitName = regexp.MustCompile(`(?i)commit[._-]?interval[._-]?ms$`)
	readName   = regexp.MustCompile(`(?i)(queue|topic|stream)s?([._-]?(names?|key))?$|` +
		`(queue|topic)[._-](in|input|source)$`)
	inputName  = regexp.MustCompile(`(?i)(^|[^a-z])(in(put|bound|coming)?|source|consumer?|listen|subscribe)[^a-z]`)
	outputName = regexp.MustCompile(`(?i)dead|dl[qx]|err|fail|retry|out|result|repl[yi]|respon|` +
		`publish|produc|dest|target|sink|exclu|ignore|upstream`)
	frameworkName = regexp.MustCompile(`(?i)celery|sidekiq`)
	validName     = regexp.MustCompile(`^[\w.:-]+$`)
)

// soleValue returns the value shared by all variables and arguments whose names match every pattern; of a
// comma-separated list, the first entry counts. It skips settings that name an output, such as a dead-letter queue. It
// returns "" if the values differ, or if one of them comes from a Secret or is no valid name.
func (c containerSettings) soleValue(names ...*regexp.Regexp) (found string) {
	for _, s := range c.settings {
		value, _, _ := strings.Cut(s.value, ",")
		switch {
		case s.volume != "" || outputName.MatchString(s.name) || isSwitch.MatchString(value),
			slices.ContainsFunc(names, func(name *regexp.Regexp) bool { return !name.MatchString(s.name) }):
		case s.secret || !validName.MatchString(value) || cmp.Or(found, value) != value:
			return ""
		default:
			found = value
		}
	}
	return found
}

// guessQueue returns the name of a queue that the container reads with the given framework, or "" if the container's
// settings do not show one.
func (c containerSettings) guessQueue(name scenarios.Framework) string {
	framework := brokers.FrameworkOf(name)
	has := func(flags ...string) int {
		return slices.IndexFunc(c.settings, func(s podSetting) bool { return slices.Contains(flags, s.name) })
	}
	at := has(framework.QueueFlags...)
	excluded := has("-X", "--exclude-queues")
	switch {
	case at >= 0:
		return containerSettings{settings: c.settings[at : at+1]}.soleValue()
	case name == "":
		return cmp.Or(c.soleValue(readName), c.soleValue(readName, inputName))
	case slices.ContainsFunc(c.settings, func(s podSetting) bool { return s.variable && readName.MatchString(s.name) }):
		return c.soleValue(readName, frameworkName)
	case !strings.Contains(c.line+" ", string(name)+" "),
		strings.Contains(c.line, "airflow"),
		strings.Contains(c.line, " -Q"),
		has("-C", "--config") >= 0,
		excluded >= 0 && strings.Contains(c.settings[excluded].value, framework.DefaultQueue):
		return "" // a script or a file may name others
	}
	return framework.DefaultQueue
}

package kube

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

// celeryAtRedis is a setting that is Celery's broker, and no store.
var celeryAtRedis = regexp.MustCompile(`(?i)(broker[\w-]*|^-b)=(rediss?|sentinel)://`)

// guessWorker takes nothing from a Secret. Without a kind, it takes the framework or the broker that the Pod shows.
func (p podSettings) guessWorker(kind string) scenarios.WorkerGuess {
	workers := p.workers()
	first := append(workers, containerSettings{})[0]
	_, runs := first.consumes()
	_, shown := first.broker(p.services, false)
	if _, stored := first.broker(p.services, true); kind == "" && runs == scenarios.Celery && shown == "" && stored != "" {
		kind = "celery-redis"
	} else if kind == "" && scenarios.WorkerQueue(string(runs)).Broker != "" {
		kind = string(runs)
	}
	if kind = cmp.Or(kind, shown); scenarios.WorkerQueue(kind).Broker == "" {
		return scenarios.WorkerGuess{Kind: kind}
	}
	if kind == string(scenarios.Celery) && slices.ContainsFunc(first.settings, func(s podSetting) bool { return celeryAtRedis.MatchString(s.name + "=" + s.value) }) {
		kind = "celery-redis"
	}
	q := scenarios.WorkerQueue(kind)
	g := scenarios.WorkerGuess{Kind: kind, Container: first.Name, Queue: first.queue(q.Framework), Group: first.only(groupName), Volumes: map[string]bool{}}
	g.Partitions, _ = strconv.Atoi(first.only(consumersName))
	if ms, err := strconv.Atoi(first.only(commitName)); err == nil && ms > 0 {
		g.Commit = time.Duration(ms) * time.Millisecond
	}
	signs := signsOf(brokers.Of(q.Broker).Server, p.services)
	for at, c := range p.containers {
		patch := c.patch(signs)
		patch.Init, patch.Worker = at < len(p.InitContainers), slices.ContainsFunc(workers, func(w containerSettings) bool { return w.Name == c.Name })
		if patch.Worker || patch.Env != nil || patch.Command != nil || patch.Args != nil {
			g.Patches = append(g.Patches, patch)
		}
		for _, s := range c.settings {
			if s.volume != "" && !(patch.Worker && q.Framework != "") && signs.leads(c, s, true) { // a framework's override wins over files
				g.Volumes[s.volume] = s.secret
			}
		}
	}
	return g
}

var beatFlag = regexp.MustCompile(`(^|\s)(-B|--beat)(\s|$)`)

// patch leads every variable and argument of c to the test broker. It takes beat out of a Celery worker.
func (c containerSettings) patch(signs brokerSigns) scenarios.ContainerPatch {
	p, args := scenarios.ContainerPatch{Name: c.Name}, slices.Concat(c.Command, c.Args)
	for _, s := range c.settings {
		if value, changes := signs.forTest(c, s); changes && s.variable {
			p.Env = append(p.Env, [2]string{s.name, value})
		} else if s.name == "RUBYOPT" && s.variable {
			p.RubyOptions = map[bool]string{true: unfilled, false: s.value}[s.secret || s.unread]
		}
	}
	for _, s := range slices.Backward(c.settings) { // so that the places of the others stay
		value, changes := signs.forTest(c, s)
		if !changes || s.variable || s.volume != "" || slices.ContainsFunc(p.Env, func(v [2]string) bool { return v[0] == strings.Trim(args[s.arg][s.from:s.to], "$(){}") }) {
			continue
		}
		if value == "" && strings.HasSuffix(args[s.arg][:s.from], " ") { // in a script
			value = "''"
		}
		args[s.arg] = args[s.arg][:s.from] + value + args[s.arg][s.to:]
	}
	_, runs := c.consumes()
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
	p.Command, p.Args = changed(args[:len(c.Command)], c.Command), changed(args[len(c.Command):], c.Args)
	return p
}

var (
	groupName     = regexp.MustCompile(`(?i)(consumer|kafka|stream|^-*)[._-]*group([._-]?(id|name))?$|group[._-]?id$`)
	consumersName = regexp.MustCompile(`(?i)(listener|consumer|kafka)[._-]?(concurrency|threads|count)$|stream[._-]?threads$|num[._-]?consumers$`)
	commitName    = regexp.MustCompile(`(?i)commit[._-]?interval[._-]?ms$`)
	readName      = regexp.MustCompile(`(?i)(queue|topic|stream)s?([._-]?(names?|key))?$|(queue|topic)[._-](in|input|source)$`)
	inputName     = regexp.MustCompile(`(?i)(^|[^a-z])(in(put|bound|coming)?|source|consumer?|listen|subscribe)[^a-z]`)
	outputName    = regexp.MustCompile(`(?i)dead|dl[qx]|err|fail|retry|out|result|repl[yi]|respon|publish|produc|dest|target|sink|exclu|ignore|upstream`)
	frameworkName = regexp.MustCompile(`(?i)celery|sidekiq`)
	validName     = regexp.MustCompile(`^[\w.:-]+$`)
)

// only is the value of the settings with such a name, or the first of a list. It is empty unless all have the same, and no Secret has it.
func (c containerSettings) only(names ...*regexp.Regexp) (found string) {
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

// queue is one that c reads; "" if its settings do not show that.
func (c containerSettings) queue(name scenarios.Framework) string {
	framework := brokers.FrameworkOf(name)
	has := func(flags ...string) int {
		return slices.IndexFunc(c.settings, func(s podSetting) bool { return slices.Contains(flags, s.name) })
	}
	switch at, excluded := has(framework.QueueFlags...), has("-X", "--exclude-queues"); {
	case at >= 0:
		return containerSettings{settings: c.settings[at : at+1]}.only()
	case name == "":
		return cmp.Or(c.only(readName), c.only(readName, inputName))
	case slices.ContainsFunc(c.settings, func(s podSetting) bool { return s.variable && readName.MatchString(s.name) }):
		return c.only(readName, frameworkName)
	case !strings.Contains(c.line+" ", string(name)+" ") || strings.Contains(c.line, "airflow") || strings.Contains(c.line, " -Q"),
		has("-C", "--config") >= 0, excluded >= 0 && strings.Contains(c.settings[excluded].value, framework.DefaultQueue):
		return "" // a script or a file may name others
	}
	return framework.DefaultQueue
}

package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
)

// workerSetting is a variable, or a word of a command with the flag before it as its name.
type workerSetting struct {
	container, name, value string
	// source is set if a Secret or a ConfigMap has the value. Plimsoll reads neither.
	source   string
	variable bool
}

// String has no value, which may be a secret.
func (s workerSetting) String() string {
	return cmp.Or(s.name, "an argument") + " of container " + s.container
}

func workerSettings(containers []core.Container) (all []workerSetting) {
	for _, c := range containers {
		for _, v := range c.Env {
			s := workerSetting{container: c.Name, name: v.Name, value: v.Value, variable: true}
			if v.ValueFrom != nil {
				s.source = v.ValueFrom.String()
			}
			all = append(all, s)
		}
		flag := ""
		for word := range strings.FieldsSeq(strings.Join(slices.Concat(c.Command, c.Args), " ")) { // also those of sh -c
			if strings.HasPrefix(word, "-") {
				if flag, word, _ = strings.Cut(word, "="); word == "" {
					continue
				}
			}
			all, flag = append(all, workerSetting{container: c.Name, name: flag, value: strings.Trim(word, `"'`)}), ""
		}
	}
	return all
}

var (
	brokerName = regexp.MustCompile(`(?i)^-b$|(broker|bootstrap|redis|amqp|rabbit|kafka|sidekiq|queue).*(ur[il]|host|addr|address|server|dsn)s?$|brokers?$`)
	queueName  = regexp.MustCompile(`(?i)^-q$|(queue|topic|stream|group)s?([._-]?(names?|id|key))?$`)
	// storeName is a setting that may look like the broker's, and shows nothing about it.
	storeName = regexp.MustCompile(`(?i)cache|result|backend|session`)
	// bindingName is a setting by which RabbitMQ would put real messages into the test queue too.
	bindingName = regexp.MustCompile(`(?i)(exchange|routing|binding)s?([._-]?(names?|keys?))?$`)
	// otherBrokers by scheme: a worker on RabbitMQ may keep its results in Redis.
	otherBrokers = map[string]*regexp.Regexp{"redis": regexp.MustCompile(`(?i)amqp|rabbit|kafka`),
		"amqp": regexp.MustCompile(`(?i)redis|kafka`), "kafka": regexp.MustCompile(`(?i)redis|amqp|rabbit`)}
	celeryBeat = regexp.MustCompile(` (-B|--beat|beat)( |$)`)
	// reference is a value that another variable has.
	reference = regexp.MustCompile(`^\$[({]?(\w+)[)}]?$`)
)

func (s workerSetting) namesBroker(scheme string) bool {
	return strings.Contains(s.value, scheme+"://") || strings.Contains(s.value, scheme+"s://") ||
		brokerName.MatchString(s.name) && !otherBrokers[scheme].MatchString(s.name)
}

// resolved replaces references by the variables that they name.
func resolved(all []workerSetting) []workerSetting {
	for i, s := range all {
		for _, v := range all {
			if m := reference.FindStringSubmatch(s.value); m != nil && v.container == s.container && v.name == m[1] {
				all[i].value, all[i].source = v.value, v.source
			}
		}
	}
	return all
}

// Isolation compares the Pod of a worker with that of its copy. The error says why the copy would take real messages, and doubt why
// the two Pods do not show that it would not.
func Isolation(q scenarios.Queue, live, copied core.PodSpec) (doubt string, err error) {
	all := kubernetes.LongRunning(copied)
	kept := slices.DeleteFunc(slices.Clone(all), func(c core.Container) bool { _, was := containerOf(live, c.Name); return !was })
	before, after := resolved(workerSettings(kubernetes.LongRunning(live))), resolved(workerSettings(kept))
	sourced := slices.ContainsFunc(kept, func(c core.Container) bool {
		was, _ := containerOf(live, c.Name)
		return !equality.Semantic.DeepEqual(was.EnvFrom, c.EnvFrom)
	}) || !equality.Semantic.DeepEqual(live.Volumes, copied.Volumes)
	switch {
	case !sourced && !slices.ContainsFunc(after, func(s workerSetting) bool { return !slices.Contains(before, s) }):
		return "", errors.New("copy_patch changes no variable, argument or volume of the worker")
	case q.InPod && len(kept) == len(all):
		return "", errors.New("traffic.queue.url names a broker in the copy's Pod, and copy_patch adds no container")
	case !q.InPod && slices.ContainsFunc(before, func(s workerSetting) bool { return slices.Contains(strings.Split(s.value, ","), q.Name) }):
		return "", fmt.Errorf("the live Pods name the test queue %s too", q.Name)
	}
	return cmp.Or(unpatched(q, before, after), unseenSettings(q, kept, before, after)), nil
}

// unpatched names a setting that may lead to the live queue; "" if there is none.
func unpatched(q scenarios.Queue, before, after []workerSetting) (doubt string) {
	scheme := q.Broker.Scheme()
	if q.InPod || scheme == "redis" { // Sidekiq and Celery also move the retries of a whole database
		doubt = redirected("broker", before, after, func(s workerSetting) bool { return s.namesBroker(scheme) },
			func(value string) bool { return isTestBroker(q, value) })
	}
	if q.InPod || doubt != "" {
		return doubt
	}
	for _, s := range after {
		if slices.Contains(q.Framework.QueueFlags(), s.name) { // so it may be new
			before = append(before, workerSetting{container: s.container, name: s.name})
		}
	}
	for _, name := range []string{q.Name, q.Group} {
		if name != "" && !slices.ContainsFunc(after, func(s workerSetting) bool { return s.value == name && s.replaces(before) }) {
			return "copy_patch replaces no variable or argument of the live Pods by " + name
		}
	}
	isTest := func(value string) bool {
		return strings.Contains(value, scenarios.QueueMark) && !strings.ContainsAny(value, ", ")
	}
	return redirected("queue", before, after, func(s workerSetting) bool {
		return queueName.MatchString(s.name) || s.value == q.Name || scheme == "amqp" && bindingName.MatchString(s.name)
	}, isTest)
}

// unseenSettings names a container that may reach the live queue by what its Pod does not show; "" if there is none.
func unseenSettings(q scenarios.Queue, containers []core.Container, before, after []workerSetting) string {
	final := q.Framework.QueueFlags()
	if q.InPod {
		final = map[scenarios.Framework][]string{scenarios.Celery: {"CELERY_BROKER_URL", "-b", "--broker"}}[q.Framework]
	}
	patched := func(c core.Container) bool {
		return slices.ContainsFunc(after, func(s workerSetting) bool { return s.container == c.Name && !slices.Contains(before, s) })
	}
	for _, c := range containers {
		settled := slices.ContainsFunc(after, func(s workerSetting) bool { return s.container == c.Name && slices.Contains(final, s.name) })
		twin := slices.ContainsFunc(containers, func(other core.Container) bool { return other.Image == c.Image && patched(other) })
		switch {
		case len(c.EnvFrom) > 0 && !settled:
			return "container " + c.Name + " has envFrom, which Plimsoll does not read; check that copy_patch overrides each broker and queue in it"
		case twin && !patched(c):
			return "container " + c.Name + " has the image of the worker, and copy_patch leaves it as it is"
		case q.Framework == scenarios.Celery && !q.InPod && celeryBeat.MatchString(strings.Join(slices.Concat(c.Command, c.Args), " ")):
			return "container " + c.Name + " runs Celery's beat, which would send the periodic tasks a second time"
		}
	}
	if !q.InPod && q.Framework == "" && q.Broker.Scheme() != "redis" { // at Redis it has a database of its own
		return "it shares the broker, and Plimsoll can't see whether its code also reads or binds to a live queue, topic or exchange"
	}
	return ""
}

func (s workerSetting) replaces(before []workerSetting) bool {
	return slices.ContainsFunc(before, func(old workerSetting) bool { return old.container == s.container && old.name == s.name })
}

// redirected is "" if every setting about what has a new value for the test, and one of them replaces a live setting. An added
// variable shows nothing: its name may be misspelt.
func redirected(what string, before, after []workerSetting, about func(workerSetting) bool, isTest func(string) bool) string {
	doubt := "copy_patch replaces no variable or argument that names the live " + what + " (Plimsoll does not read envFrom, files or the image)"
	for _, s := range after {
		switch {
		case !about(s):
		case slices.Contains(before, s) || !isTest(s.value):
			return fmt.Sprintf("%s may still name the live %s; replace it in copy_patch", s, what)
		case s.replaces(before) && !storeName.MatchString(s.name):
			doubt = ""
		}
	}
	return doubt
}

// isTestBroker is true for a URL or host[:port] of the test's broker; at a shared Redis, only with the test's database.
func isTestBroker(q scenarios.Queue, value string) bool {
	if at := strings.LastIndex(value, "@"); at >= 0 { // a password may be $(NAME)
		value = value[at+1:]
	} else if _, rest, has := strings.Cut(value, "://"); has {
		value = rest
	}
	u, err := url.Parse("//" + value)
	test, _ := url.Parse(q.URL) // the file's reader has checked it
	if err != nil {
		return false
	}
	if q.InPod {
		return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, u.Hostname())
	}
	return u.Hostname() == test.Hostname() && u.Path == test.Path
}

// DeleteFirst deletes the copy and waits for its Pods, while the Lease and the load's Pod stay. Close still follows.
func (k *Copy) DeleteFirst(ctx context.Context) (err error) {
	if k.made != "" {
		k.deleted, err = k.deleteCopy(ctx)
		k.deleted = k.deleted && err == nil
	}
	return err
}

// guessWorker reads the first container that shows a framework or a broker.
func guessWorker(spec core.PodSpec) (first scenarios.WorkerGuess) {
	for _, c := range slices.Backward(spec.Containers) {
		g, all := scenarios.WorkerGuess{Container: c.Name, Variables: map[string][]string{}}, ""
		for _, s := range resolved(workerSettings([]core.Container{c})) {
			all += strings.ToLower(s.name+"="+s.value) + " "
			for scheme, others := range otherBrokers {
				if its, _, _ := strings.Cut(s.value, ":"); s.variable && s.namesBroker(scheme) && !others.MatchString(its) {
					g.Variables[scheme] = append(g.Variables[scheme], s.name)
				}
			}
			if name, _, _ := strings.Cut(s.value, ","); queueName.MatchString(s.name) && !strings.Contains(strings.ToLower(s.name), "group") {
				g.Queue = cmp.Or(g.Queue, name)
			} else if s.name == "RUBYOPT" {
				g.RubyOptions = s.value
			}
		}
		for _, sign := range [][2]string{{"sidekiq", "sidekiq"}, {"celery", "celery"}, {"kafka", "kafka"}, {"amqp", "rabbitmq"}, {"rabbit", "rabbitmq"}} {
			if strings.Contains(all, sign[0]) {
				g.Kind = cmp.Or(g.Kind, sign[1])
			}
		}
		if g.Kind == "celery" && len(g.Variables["amqp"]) == 0 && len(g.Variables["redis"]) > 0 {
			g.Kind = "celery-redis"
		}
		if g.Kind != "" || first.Kind == "" {
			first = g
		}
	}
	return first
}

package kube

import (
	"cmp"
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Conduct is what a workload does besides answering requests. Each text says why that is so, and is empty without a sign of it.
type Conduct struct {
	// Consumer: it takes work from a queue. Scheduler: it starts periodic work. Broker: it may do the first.
	Consumer, Scheduler, Broker string
	// Peers: a second instance may join the live ones, or act as the only one.
	Peers string
	// Forwards: it passes its requests on.
	Forwards string
}

// command matches whole words of a command line, with or without their folders.
func command(words string) *regexp.Regexp { return regexp.MustCompile(`(?i)[ /](?:` + words + `) `) }

var (
	celeryWorker  = command(`celery( \S+)* (worker|multi)|[\w-]*celery[_-]?worker[\w.-]*`)
	sidekiqWorker = command(`([\w.-]*[_-])?sidekiq(swarm|-cluster|[_-]worker|[_-]entrypoint)?(\.sh|/run\.sh)?`)
	otherConsumer = command(`resque:work(ers)?|resque-pool|jobs:work|delayed_job|good_job|solid_queue:start|bin/jobs|shoryuken|karafka (server|swarm)|racecar|` +
		`sneakers:run|rq ?worker(-pool)?|(run)?dramatiq|huey_consumer(\.py)?|run_huey|qcluster|arq|faststream run|queue:(work|listen)|horizon|` +
		`messenger:consume|rabbitmq:consumer?|kafka-console-consumer(\.sh)?`)
	anyConsumer = command(`(\S*[_.:=/-])?(worker|consumer?)(\.(py|[cm]?js|ts|sh|rb|php|jar|dll))?`)
	scheduler   = command(`celery( \S+)* (beat|(?-i:-[EP]?BE?)|--beat)|[\w-]*celery[_-]?beat[\w.-]*|(\S*[:_-])?(rq)?scheduler(\.(py|js|sh|rb))?|clockworkd?|` +
		`schedule:(work|run)|crond?|supercronic`)
	// noProgram are the flags whose values name an application, a queue or a host.
	noProgram = regexp.MustCompile(` (-[AQqnkb]|--(app|queues?|hostname|name|worker-class|scheduler))[ =]\S+`)
	celeryQ   = regexp.MustCompile(` -q (worker|beat) `)
	// otherBroker is in the name of a variable for one that Plimsoll can't stand in for.
	otherBroker = regexp.MustCompile(`(?i)(^|_)(sqs|pub_?sub|service_?bus|event_?hubs?|nats|pulsar|kinesis)_.*(queue|sub(scription)?|stream|ur[il]|host|servers?|string)$`)
	// helper is the name or image of a container that stands beside a worker.
	helper = regexp.MustCompile(`(?i)exporter|proxy|envoy|nginx|fluent|vector|agent|collector`)
)

// words are those of its command line that may name a program. If the image has the command, the names of both stand for it.
func (c containerSettings) words() string {
	line := " " + strings.Join(commandWord.FindAllString(strings.NewReplacer(`"`, " ", `'`, " ").Replace(c.line), -1), " ") + " "
	if image, _, _ := strings.Cut(path.Base(c.Image), ":"); len(c.Command) == 0 && !helper.MatchString(c.Name+image) {
		names := " " + c.Name + " " + image + " "
		if setting, _ := c.broker(nil, true); setting != "" || strings.Contains(names, "consumer") || celeryWorker.MatchString(names) || sidekiqWorker.MatchString(names) {
			line = names + strings.TrimSpace(line) + " "
		}
	}
	return noProgram.ReplaceAllLiteralString(celeryQ.ReplaceAllString(line, " $1 "), "")
}

// consumes names what c runs, by no word of its command: that may come from a Secret. framework is empty if the sign is a general one.
func (c containerSettings) consumes() (what string, framework scenarios.Framework) {
	inWeb := slices.ContainsFunc([]string{"UNICORN_SIDEKIQS", "SOLID_QUEUE_IN_PUMA"}, func(name string) bool {
		v, has := c.variable(name)
		return has && !slices.Contains([]string{"", "0", "false"}, v.value)
	})
	switch words := c.words(); {
	case celeryWorker.MatchString(words):
		return "a Celery worker", scenarios.Celery
	case sidekiqWorker.MatchString(words):
		return "Sidekiq", scenarios.Sidekiq
	case otherConsumer.MatchString(words):
		return "a queue's consumer", "another"
	case anyConsumer.MatchString(words) || inWeb:
		return "a worker", ""
	}
	return "", ""
}

// broker names a setting with the address of a broker outside the Pod, and the kind of its queues if Plimsoll has it. With stores, Redis counts too.
func (c containerSettings) broker(services []core.Service, stores bool) (setting, kind string) {
	for _, kind := range scenarios.WorkerKinds() {
		if server := brokers.Of(kind).Server; server.Scheme != "" && (stores || !server.Stores) {
			signs := signsOf(server, services)
			if at := slices.IndexFunc(c.settings, func(s podSetting) bool { return signs.leads(c, s, stores) }); at >= 0 {
				return c.settings[at].String(), kind
			}
		}
	}
	if at := slices.IndexFunc(c.settings, func(s podSetting) bool { return s.variable && s.value != "" && otherBroker.MatchString(s.name) }); at >= 0 {
		setting = c.settings[at].String()
	}
	return setting, ""
}

// workers are the containers that show a consumer, or else the first that is no helper; and all that have the image of one.
func (p podSettings) workers() []containerSettings {
	all := p.longRunning()
	shown := slices.DeleteFunc(slices.Clone(all), func(c containerSettings) bool { what, _ := c.consumes(); return what == "" })
	if len(shown) == 0 && len(p.Containers) > 0 {
		first := slices.IndexFunc(p.Containers, func(c core.Container) bool { return !helper.MatchString(c.Name + path.Base(c.Image)) })
		shown = append(shown, p.container(p.Containers[max(first, 0)].Name))
	}
	return slices.DeleteFunc(all, func(c containerSettings) bool {
		return !slices.ContainsFunc(shown, func(w containerSettings) bool { return w.Image == c.Image })
	})
}

// callersPort is the name of a port for which a Service is headless so that its callers reach each Pod.
var callersPort = regexp.MustCompile(`grpc|metrics|prom`)

// conductOf is that of the Pod p in place of those of o, to which these Services send.
func conductOf(o objects.Object, p podSettings, services []core.Service) (c Conduct) {
	if template, err := o.Template(); err == nil {
		c.Forwards = Forwards(template)
	}
	named := ""
	for _, container := range p.longRunning() {
		if what, _ := container.consumes(); what != "" {
			c.Consumer = cmp.Or(c.Consumer, "container "+container.Name+" runs "+what)
		}
		if scheduler.MatchString(container.words()) {
			c.Scheduler = cmp.Or(c.Scheduler, "container "+container.Name+" runs a scheduler")
		}
		if setting, _ := container.broker(p.services, false); setting != "" {
			c.Broker = cmp.Or(c.Broker, setting+" names a broker")
		}
		for _, s := range container.settings {
			named += " " + s.value + " "
		}
	}
	if o.GetKind() == deployment.Name && o.Text("spec", "strategy", "type") == "Recreate" && o.Number(1, "spec", "replicas") == 1 {
		c.Peers = "it has one replica and the strategy Recreate, so it may not bear a second instance"
	}
	for _, s := range services {
		forCallers := len(s.Spec.Ports) > 0 && !slices.ContainsFunc(s.Spec.Ports, func(p core.ServicePort) bool { return !callersPort.MatchString(p.Name) })
		looksUp := regexp.MustCompile(`[^\w-]`+regexp.QuoteMeta(s.Name)+`[^\w-]`).MatchString(named) || s.Spec.PublishNotReadyAddresses
		if s.Spec.ClusterIP == core.ClusterIPNone && (looksUp || !forCallers) && o.GetKind() != statefulSet.Name {
			c.Peers = "it may find its peers through the headless Service " + s.Name + ", and a copy may join them"
		}
	}
	return c
}

// ConductOf reads no Secret. served is true if a Service sends to the Pods of t.
func ConductOf(ctx context.Context, c *kubernetes.Client, t Target) (_ Conduct, served bool, err error) {
	k := &deployed{cluster: c, original: t}
	if k.live, err = k.read(ctx); err != nil {
		return Conduct{}, false, err
	}
	services, err := k.servicesOf(ctx, k.Template())
	return conductOf(k.live, k.settingSources(ctx, false).of(k.Template().Spec), services), len(services) > 0, err
}

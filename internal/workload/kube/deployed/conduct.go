package deployed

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

// Conduct describes what a workload does besides answering requests. Each field holds the evidence as text for the
// user, and is empty if there is no evidence.
type Conduct struct {
	// Consumer is set if the workload takes work from a queue, and Scheduler if it starts periodic work. Broker is
	// set if its settings name a broker, so that it may be a consumer.
	Consumer, Scheduler, Broker string
	// Peers is set if a second instance may join the live ones, or act as the only one.
	Peers string
	// Forwards is set if the workload passes its requests on.
	Forwards string
}

// commandPattern returns a regular expression that matches the given alternatives as whole words of a command line,
// with or without a directory in front.
func commandPattern(words string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)[ /](?:` + words + `) `)
}

var (
	celeryWorker  = commandPattern(`celery( \S+)* (worker|multi)|[\w-]*celery[_-]?worker[\w.-]*`)
	sidekiqWorker = commandPattern(`([\w.-]*[_-])?sidekiq(swarm|-cluster|[_-]worker|[_-]entrypoint)?(\.sh|/run\.sh)?`)
	otherConsumer = commandPattern(`resque:work(ers)?|resque-pool|jobs:work|delayed_job|good_job|` +
		`solid_queue:start|bin/jobs|shoryuken|karafka (server|swarm)|racecar|` +
		`sneakers:run|rq ?worker(-pool)?|(run)?dramatiq|huey_consumer(\.py)?|run_huey|qcluster|arq|` +
		`faststream run|queue:(work|listen)|horizon|` +
		`messenger:consume|rabbitmq:consumer?|kafka-console-consumer(\.sh)?`)
	anyConsumer      = commandPattern(`(\S*[_.:=/-])?(worker|consumer?)(\.(py|[cm]?js|ts|sh|rb|php|jar|dll))?`)
	schedulerCommand = commandPattern(`celery( \S+)* (beat|(?-i:-[EP]?BE?)|--beat)|[\w-]*celery[_-]?beat[\w.-]*|` +
		`airflow scheduler|--with-scheduler|rqscheduler|resque:scheduler|clockworkd?|` +
		`schedule:(work|run)|crond?|supercronic`)
	anyScheduler = commandPattern(`(\S*[:_-])?scheduler(\.(py|js|sh|rb))?`)
	// webServer matches the command of a web server, whose arguments name the application that it serves.
	webServer = regexp.MustCompile(`\b(php[\d.]* ([^;&|]* )?-S|frankenphp (run|php-server)|rr serve|octane:\w+|` +
		`gunicorn|uvicorn|hypercorn|granian|puma|deno serve|workerd|wrangler) [^;&|]*`)
	// noProgram matches the flags whose values name an application, a queue or a host.
	noProgram = regexp.MustCompile(` (-[AQqnkb]|--(app|queues?|hostname|name|worker-class|scheduler))[ =]\S+`)
	celeryQ   = regexp.MustCompile(` -q (worker|beat) `)
	// otherBroker matches the name of a variable for a broker that Plimsoll can't stand in for.
	otherBroker = regexp.MustCompile(`(?i)(^|_)(sqs|pub_?sub|service_?bus|event_?hubs?|nats|pulsar|kinesis)_.*` +
		`(queue|sub(scription)?|stream|ur[il]|host|servers?|string)(_name|_id)?$`)
	// helperName matches the name or image of a container that stands beside a worker.
	helperName = regexp.MustCompile(`(?i)exporter|proxy|envoy|nginx|fluent|vector|agent|collector`)
)

// programWords returns the words of the container's command line that may name a program, separated by spaces. If the
// command comes from the image and the container looks like a worker, the names of the container and the image stand in
// for the command.
func (c containerSettings) programWords() string {
	unquoted := strings.NewReplacer(`"`, " ", `'`, " ").Replace(c.line)
	unquoted = webServer.ReplaceAllLiteralString(unquoted, "")
	line := " " + strings.Join(commandWord.FindAllString(unquoted, -1), " ") + " "
	image, _, _ := strings.Cut(path.Base(c.Image), ":")
	if len(c.Command) == 0 && !webServer.MatchString(c.line) && !helperName.MatchString(c.Name+image) {
		names := " " + c.Name + " " + image + " "
		setting, _ := c.findBroker(nil, true)
		namesWorker := strings.Contains(names, "consumer") || celeryWorker.MatchString(names) ||
			sidekiqWorker.MatchString(names)
		if setting != "" || namesWorker {
			line = names + strings.TrimSpace(line) + " "
		}
	}
	return noProgram.ReplaceAllLiteralString(celeryQ.ReplaceAllString(line, " $1 "), "")
}

// detectConsumer returns a description of the queue consumer that the container runs, or "" if it seems to run none.
// The description quotes nothing from the command, which may come from a Secret. framework is empty if the evidence
// points to no particular framework.
func (c containerSettings) detectConsumer() (what string, framework scenarios.Framework) {
	inWeb := slices.ContainsFunc([]string{"UNICORN_SIDEKIQS", "SOLID_QUEUE_IN_PUMA"}, func(name string) bool {
		v, has := c.variable(name)
		return has && !slices.Contains([]string{"", "0", "false"}, v.value)
	})
	switch words := c.programWords(); {
	case celeryWorker.MatchString(words):
		return "a Celery worker", scenarios.Celery
	case sidekiqWorker.MatchString(words):
		return "Sidekiq", scenarios.Sidekiq
	case otherConsumer.MatchString(words):
		return "a queue's consumer", "another"
	case inWeb:
		return "a worker in its web server", ""
	case anyConsumer.MatchString(words):
		return workerByName, ""
	}
	return "", ""
}

// workerByName is what detectConsumer returns if the only sign is the name of a program, a container or an image.
const workerByName = "a worker"

// findBroker returns a description of the first setting that holds the address of a broker outside the Pod, or "" if
// there is none. kind is the kind of queue, and is empty if Plimsoll does not support the broker. If stores is true,
// data stores such as Redis count as brokers too.
func (c containerSettings) findBroker(services []core.Service, stores bool) (setting, kind string) {
	for _, kind := range scenarios.WorkerKinds() {
		if server := brokers.Of(kind).Server; server.Scheme != "" && (stores || !server.Stores) {
			signs := newBrokerSigns(server, services)
			leadsToBroker := func(s podSetting) bool { return signs.leadsToBroker(c, s, stores) }
			if at := slices.IndexFunc(c.settings, leadsToBroker); at >= 0 {
				return c.settings[at].String(), kind
			}
		}
	}
	namesOther := func(s podSetting) bool { return s.variable && s.value != "" && otherBroker.MatchString(s.name) }
	if at := slices.IndexFunc(c.settings, namesOther); at >= 0 {
		setting = c.settings[at].String()
	}
	return setting, ""
}

// workers returns the containers that seem to consume from a queue, and all other containers that have the same image.
// If no container seems to consume, the first one that is no helper (such as a proxy) is taken for the worker.
func (p PodSettings) workers() []containerSettings {
	all := p.longRunning()
	shown := slices.DeleteFunc(slices.Clone(all), func(c containerSettings) bool {
		what, _ := c.detectConsumer()
		return what == ""
	})
	if len(shown) == 0 && len(p.Containers) > 0 {
		first := slices.IndexFunc(p.Containers, func(c core.Container) bool {
			return !helperName.MatchString(c.Name + path.Base(c.Image))
		})
		shown = append(shown, p.container(p.Containers[max(first, 0)].Name))
	}
	return slices.DeleteFunc(all, func(c containerSettings) bool {
		return !slices.ContainsFunc(shown, func(w containerSettings) bool { return w.Image == c.Image })
	})
}

// UnreadSourcesOfWorkers returns the ConfigMaps and Secrets of the worker containers that could not be read, sorted
// and each once.
func (p PodSettings) UnreadSourcesOfWorkers() []string {
	var unread []string
	for _, c := range p.workers() {
		unread = append(unread, c.unread...)
	}
	slices.Sort(unread)
	return slices.Compact(unread)
}

// callersPort matches the names of ports for which a Service is headless so that clients reach each Pod, and not so
// that the Pods find each other.
var callersPort = regexp.MustCompile(`grpc|metrics|prom`)

// monitoringPort matches the names of ports that a worker has too.
var monitoringPort = regexp.MustCompile(`metrics|prom|health|monitor|status|probe|management|actuator`)

// takesRequests reports whether one of the Services has a port that is not only for monitoring.
func takesRequests(services []core.Service) bool {
	return slices.ContainsFunc(services, func(s core.Service) bool {
		return slices.ContainsFunc(s.Spec.Ports, func(p core.ServicePort) bool {
			return !monitoringPort.MatchString(cmp.Or(p.Name, p.TargetPort.StrVal))
		})
	})
}

// InferConduct returns what a Pod with the settings p would do besides answering requests, if it ran in place of the
// Pods of the workload o. services are the Services that select the Pods of o.
func InferConduct(o objects.Object, p PodSettings, services []core.Service) (c Conduct) {
	if template, err := o.Template(); err == nil {
		c.Forwards = Forwards(template)
	}
	named := ""
	for _, container := range p.longRunning() {
		broker, _ := container.findBroker(p.Services, false)
		if broker != "" {
			c.Broker = cmp.Or(c.Broker, broker+" names a broker")
		}
		// A name such as worker.js needs a second sign: a place for a queue, or no other source of work.
		store, _ := container.findBroker(p.Services, true)
		namesCount := store != "" || !takesRequests(services)
		if what, _ := container.detectConsumer(); what != "" && (what != workerByName || namesCount) {
			c.Consumer = cmp.Or(c.Consumer, "container "+container.Name+" runs "+what)
		}
		c.Consumer = cmp.Or(c.Consumer, container.consumerGroup(broker != ""))
		words := container.programWords()
		if schedulerCommand.MatchString(words) || (namesCount && anyScheduler.MatchString(words)) {
			c.Scheduler = cmp.Or(c.Scheduler, "container "+container.Name+" runs a scheduler")
		}
		for _, s := range container.settings {
			named += " " + s.value + " "
		}
	}
	isSingleton := o.Text("spec", "strategy", "type") == "Recreate" && o.Number(1, "spec", "replicas") == 1
	if o.GetKind() == Deployment.Name && isSingleton {
		c.Peers = "it has one replica and the strategy Recreate, so it may not bear a second instance"
	}
	for _, s := range services {
		forCallers := len(s.Spec.Ports) > 0 && !slices.ContainsFunc(s.Spec.Ports, func(p core.ServicePort) bool {
			return !callersPort.MatchString(p.Name)
		})
		looksUp := regexp.MustCompile(`[^\w-]`+regexp.QuoteMeta(s.Name)+`[^\w-]`).MatchString(named) ||
			s.Spec.PublishNotReadyAddresses
		if s.Spec.ClusterIP == core.ClusterIPNone && (looksUp || !forCallers) && o.GetKind() != StatefulSet.Name {
			c.Peers = "it may find its peers through the headless Service " + s.Name + ", and a copy may join them"
		}
	}
	return c
}

// ConductOf reads the workload t and returns what it does besides answering requests. served is true if a Service
// selects the workload's Pods.
func ConductOf(ctx context.Context, c *kubernetes.Client, t Target) (_ Conduct, served bool, err error) {
	r := &Reader{cluster: c, original: t}
	if r.Initial, err = r.readObject(ctx); err != nil {
		return Conduct{}, false, err
	}
	services, err := r.ServicesSelecting(ctx, r.Template())
	settings := r.SettingSources(ctx, true).Resolve(r.Template().Spec)
	return InferConduct(r.Initial, settings, services), len(services) > 0, err
}

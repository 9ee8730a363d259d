package scenarios

import (
	"cmp"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Queue is where the messages for a worker go. Traffic.Hits are the messages.
type Queue struct {
	Broker Broker `json:"broker"`
	// URL has no password.
	URL      string `json:"url"`
	Password Secret `json:"-" msgpack:"-"`
	// InPod: each Pod under test has a broker of its own.
	InPod bool   `json:"in_pod,omitempty"`
	Name  string `json:"name"`
	// Group of consumers, of a stream or a topic.
	Group     string    `json:"group,omitempty"`
	Framework Framework `json:"framework,omitempty"`
	// Replies and Failures are queues in which the worker names the messages that it has done, or failed.
	Replies  string `json:"replies,omitempty"`
	Failures string `json:"failures,omitempty"`
	// Management is the URL of RabbitMQ's management API.
	Management string `json:"management,omitempty"`
	// TakenIsDone: a message counts as done when it leaves the queue.
	TakenIsDone bool `json:"taken_is_done,omitempty"`
	// Consumers that one replica opens at RabbitMQ.
	Consumers int `json:"consumers"`
	// Partitions of Kafka's test topic; 0: the broker's default.
	Partitions int `json:"partitions,omitempty"`
	// IDField is the dotted path of a JSON field that gets a new UUID in each message.
	IDField string `json:"id_field,omitempty"`
}

type Broker string

const (
	RedisList   Broker = "redis-list"
	RedisStream Broker = "redis-stream"
	RabbitMQ    Broker = "rabbitmq"
	Kafka       Broker = "kafka"
)

// Scheme of its URLs. With TLS an "s" follows.
func (b Broker) Scheme() string { return brokers.Of(b).Scheme }

// Framework has an envelope of its own, and tells when a message is done.
type Framework string

const (
	Celery  Framework = "celery"
	Sidekiq Framework = "sidekiq"
)

// QueueMark is in the name of each test queue on a broker that others may use. So no live queue is filled or emptied by mistake,
// even while its workers are scaled to zero.
const QueueMark = "plimsoll"

// HostPort of the broker.
func (q Queue) HostPort() (host, port string) {
	u, err := url.Parse(q.URL)
	if err != nil {
		return "", ""
	}
	for _, s := range brokers.Servers() {
		if at := slices.Index([]string{s.Scheme, s.Scheme + "s"}, u.Scheme); at >= 0 {
			port = s.Ports[at]
		}
	}
	return u.Hostname(), cmp.Or(u.Port(), port)
}

// Measured says when a message counts as done. gap is what that hides, with the remedy; empty: nothing.
func (q Queue) Measured() (done, gap string) {
	switch {
	case q.Framework != "":
		return "the worker reports that its task has ended", ""
	case q.Replies != "" && q.Failures == "":
		return "its reply is in " + q.Replies, "every reply counts as a success, even if it reports an error: name the queue of " +
			"failed messages in traffic.queue.failures"
	case q.Replies != "":
		return "its reply is in " + q.Replies, ""
	case q.TakenIsDone:
		return "it leaves the queue", "the times end when a message is taken, not when it is done, so a worker that prefetches or fails " +
			"looks fast: set traffic.queue.replies"
	case q.Failures == "":
		gap = "the broker can't tell if the worker acknowledges a message that failed: name its dead-letter queue in traffic.queue.failures"
	}
	return brokers.Of(q.Broker).Acknowledged, gap
}

func queueValue(q *Queue, messages *[]Hit) value {
	q.Consumers = 1
	queue := matching("a name of letters, digits, hyphens, underscores, dots and colons", regexp.MustCompile(`^[A-Za-z0-9_.:-]{1,200}$`))
	return object(q, "traffic.queue", func() []field {
		return []field{
			must(field{key: "broker", value: scalar(&q.Broker, choice(RedisList, RedisStream, RabbitMQ, Kafka)), doc: "The kind of queue."}),
			must(field{key: "url", value: scalar(&q.URL, text()),
				doc: "`redis://USER@HOST:PORT/DATABASE`, `amqp://USER@HOST:PORT/VHOST` or `kafka://USER@HOST:PORT`; only the host is required. " +
					"For TLS, write `rediss`, `amqps` or `kafkas`; the settings are in `traffic.tls`."}),
			{key: "password", value: source(&q.Password, new(bool), forLine), doc: "Password of the broker. Output never shows it."},
			must(field{key: "name", value: scalar(&q.Name, queue),
				doc: "The test queue, stream or topic. Unless the broker is in the copy's Pod, queue and group names must contain `plimsoll`."}),
			{key: "group", value: scalar(&q.Group, queue), doc: "The worker's consumer group. Required for redis-stream and kafka."},
			{key: "framework", value: scalar(&q.Framework, choice(Celery, Sidekiq)),
				doc: "The worker's framework. Plimsoll gives each task a new ID, and detects when the task ends."},
			{key: "replies", value: scalar(&q.Replies, queue), doc: "The queue to which the worker writes each finished message's ID (`{{.uuid}}`)."},
			{key: "failures", value: scalar(&q.Failures, queue), doc: "The dead-letter queue. A message whose ID (`{{.uuid}}`) appears there counts as failed."},
			{key: "management", value: scalar(&q.Management, baseURL()), doc: "RabbitMQ's management API, where Plimsoll counts acknowledged messages."},
			{key: "taken_is_done", value: scalar(&q.TakenIsDone, yesNo()), doc: "Counts a message as done when it leaves the queue, so processing time is not measured."},
			{key: "consumers", value: scalar(&q.Consumers, whole(1, 10_000)), doc: "How many RabbitMQ consumers one replica opens."},
			{key: "partitions", value: scalar(&q.Partitions, whole(1, 1000)),
				doc: "Partitions of the Kafka test topic: as many as one live Pod reads. Default: the broker's."},
			{key: "id_field", value: scalar(&q.IDField, text()), doc: "A JSON field, such as `order.id`, in which Plimsoll puts each message's unique ID."},
			must(field{key: "messages", value: list(messages, 1, messageValue), doc: "The messages to send, mixed according to their `weight`."}),
		}
	})
}

// messageValue keeps the name of a sample in Path, until finishMessage reads it.
func messageValue(h *Hit) value {
	h.Weight = 1
	return object(h, "an entry of traffic.queue.messages", func() []field {
		return []field{
			must(field{key: "name", value: scalar(&h.Name, name()), doc: "Name in reports."}),
			{key: "weight", value: scalar(&h.Weight, number(0, 1_000_000)), doc: "How often this message is sent, relative to the others."},
			{key: "headers", value: variables(&h.Headers, headerNames),
				doc: "Message headers, or the fields of a Redis stream entry. Values may contain templates. For Kafka, the header `key` sets the record's key."},
			{key: "body", value: source(&h.Body, &h.BodyMarked, forBody), doc: "The message, as a [template](#templates). In a Redis stream, it becomes the entry's field `body`."},
			{key: "data", value: dataValue(&h.Data), doc: "A [file of rows](load.md#data-files) to fill templates from."},
			{key: "sample", value: scalar(&h.Path, text()), doc: "A file of messages to send: one JSON value per line, or [saved from a broker](workers.md#saved-messages). Replaces `body` and `data`."},
		}
	})
}

// finishQueue is finishTraffic for a worker.
func (r *reader) finishQueue(d *draft) {
	t, q := &d.Traffic, d.Traffic.Queue
	for _, key := range []any{&t.URL, &t.Protocol, &t.Connections, &t.HitsPerConnection, &t.ConnectionLifetime, &t.FollowRedirects, &t.GRPC,
		&t.Hits, &t.Login, &t.Users, &t.Setup, &t.Teardown, &t.Command, &t.Env, &t.Image} {
		if r.given(key) {
			r.problem(r.at(key), "this key is for requests, and traffic.queue sends messages; remove it")
		}
	}
	if t.Hits = d.messages; !r.given(&t.MaxInFlight) {
		t.MaxInFlight = 10_000
	}
	r.checkTLS(t)
	r.readAllData(t)
	unique(r, "message", t.Hits, func(h *Hit) *string { return &h.Name })
	for i := range t.Hits {
		r.finishMessage(&t.Hits[i], t)
	}
	if r.sound(q, &t.Queue) {
		r.checkBroker(q)
		r.checkOwnQueue(q, &d.Workload)
	}
	for i, slo := range d.SLOs {
		if slo.Metric == metric.ResponseTime && slo.Time > t.Timeout {
			r.problem(r.at(&d.SLOs[i]), "a message fails after %s; raise traffic.timeout above this SLO", shortDuration(t.Timeout))
		}
	}
}

func (r *reader) finishMessage(h *Hit, t *Traffic) {
	q, sample := t.Queue, h.Path
	h.Path = "/"
	all := strings.Join(h.templates(), " ")
	names, _ := templateNames(all) // finishHit reports the error
	switch {
	case !r.sound(h):
		return
	case strings.Contains(all, unfilled):
		r.problem(r.at(h), "replace %s by what your worker really gets", unfilled)
	case sample != "" && (r.given(&h.Body) || r.given(&h.Data)):
		r.problem(r.at(&h.Path), "a sample holds the bodies; remove body and data")
	case sample == "" && !r.given(&h.Body) && (q.Broker != RedisStream || len(h.Headers) == 0):
		r.problem(r.at(h), "body or sample is missing")
	case sample == "" && q.Framework == Celery && !slices.ContainsFunc(h.Headers, func(v Variable) bool { return v.Name == "task" }):
		r.problem(r.at(h), "Celery needs the name of the task; write headers: {task: NAME}")
	case q.Framework != Celery && q.Broker == RedisList && len(h.Headers) > 0:
		r.problem(r.at(&h.Headers), "an entry of a list has no headers; remove them")
	case q.Replies+q.Failures != "" && q.Broker != RabbitMQ && q.IDField == "" && !slices.Contains(names, UUID):
		r.problem(r.at(h), "replies and failures name a message by its UUID; write {{.uuid}} in it, or set id_field")
	case sample != "":
		r.readSample(h, q, r.at(&h.Path))
	}
	h.Method = "POST" // its templates are checked as those of a request
	r.finishHit(h, t, nil, nil)
	h.Method, h.Path = "", ""
}

// checkBroker never quotes the URL, which may hold a password.
func (r *reader) checkBroker(q *Queue) {
	u, err := url.Parse(q.URL)
	if scheme := q.Broker.Scheme(); err != nil || u.Scheme != scheme && u.Scheme != scheme+"s" || u.Hostname() == "" || u.RawQuery != "" {
		r.problem(r.at(&q.URL), "write %s://HOST:PORT, or %[1]ss:// for TLS, without a query", scheme)
	} else if _, has := u.User.Password(); has {
		r.problem(r.at(&q.URL), "holds a password; write password: {env: NAME}")
	}
	signs := len(slices.DeleteFunc([]bool{q.Framework != "", q.Replies != "", q.Management != "", q.TakenIsDone}, func(b bool) bool { return !b }))
	switch grouped := brokers.Of(q.Broker).Grouped; {
	case grouped != (q.Group != ""):
		r.problem(r.at(&q.Group, q), "redis-stream and kafka need the worker's group, and the other brokers have none")
	case grouped && (q.Framework != "" || q.TakenIsDone), q.Framework == Sidekiq && q.Broker != RedisList:
		r.problem(r.at(&q.Framework, &q.TakenIsDone), "does not work with %s; remove it", q.Broker)
	case q.Broker != RabbitMQ && (q.Management != "" || r.given(&q.Consumers)):
		r.problem(r.at(&q.Management, &q.Consumers), "this key is for rabbitmq; remove it")
	case !brokers.Of(q.Broker).Partitioned && q.Partitions > 0:
		r.problem(r.at(&q.Partitions), "this key is for kafka; remove it")
	case signs > 1, signs == 0 && !grouped:
		r.problem(r.at(q), "say how Plimsoll sees that a message is done, by exactly one of framework, replies, management (rabbitmq) "+
			"and taken_is_done (docs/workers.md)")
	case q.Name == q.Replies || q.Name == q.Failures || q.Replies != "" && q.Replies == q.Failures:
		r.problem(r.at(&q.Replies, &q.Failures), "name, replies and failures must differ")
	}
}

// checkOwnQueue refuses a file whose worker would read the live queue, as far as the file alone shows that.
func (r *reader) checkOwnQueue(q *Queue, w *Workload) {
	host, port := q.HostPort()
	if q.InPod = w.Kind == Kubernetes && (host == "localhost" || net.ParseIP(host).IsLoopback()); q.InPod {
		w.Port, _ = strconv.Atoi(port)
	}
	for _, name := range []*string{&q.Name, &q.Group, &q.Replies, &q.Failures} {
		if !q.InPod && *name != "" && !strings.Contains(*name, QueueMark) {
			r.problem(r.at(name), "%q may be in live use; give the test a name with %q in it, such as %[1]s-%[2]s", *name, QueueMark)
		}
	}
	names := func(text string) bool { // as a word: a path may contain it by chance
		return slices.Contains(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\n=\"'", r) }), q.Name)
	}
	told := slices.ContainsFunc(w.Containers, func(c Container) bool {
		return slices.ContainsFunc(c.Command, names) || slices.ContainsFunc(c.Env, func(v Variable) bool { return names(v.Value.Reveal()) })
	})
	switch patch := w.CopyPatch.Reveal(); {
	case !r.sound(w):
	case w.Kind != Local && w.Kind != Kubernetes:
		r.problem(r.at(q), "a queue needs a workload of kind local or kubernetes")
	case w.Kind == Local && !told && len(q.Framework.QueueFlags()) > 0:
		r.problem(r.at(&q.Name), "the worker may take real messages; add %s %s to its command", q.Framework.QueueFlags()[0], q.Name)
	case w.Kind == Local && !told:
		r.problem(r.at(&q.Name), "neither command nor env names this queue, so the worker may take real messages; tell it to read %s", q.Name)
	case w.Kind == Kubernetes && patch == "":
		r.problem(r.at(w), "the worker would take real messages; give its copy a broker or a queue of its own in copy_patch (docs/workers.md)")
	case strings.Contains(patch, unfilled) || q.Name == unfilled || q.Group == unfilled:
		r.problem(r.at(&w.CopyPatch), "replace each %s of this file by your worker's own setting", unfilled)
	}
}

// QueueFlags name the queues that a worker reads. They override all its other configuration.
func (f Framework) QueueFlags() []string { return brokers.FrameworkOf(f).QueueFlags }

// ReadsAnother is true if the command of c names a queue other than q.
func (q Queue) ReadsAnother(c Container) bool {
	words := strings.Fields(strings.ReplaceAll(strings.Join(c.Command, " "), "=", " "))
	for i := 1; i < len(words); i++ {
		if slices.Contains(q.Framework.QueueFlags(), words[i-1]) && strings.Trim(words[i], `"'`) != q.Name {
			return true
		}
	}
	return false
}

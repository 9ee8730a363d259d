package scenarios

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/queue/brokers"
)

// unfilled stands for what only the user knows. Read refuses it.
const unfilled = "CHANGE_ME"

// WorkerKinds are those for which InitWorker writes a file.
func WorkerKinds() []string {
	return []string{string(Celery), "celery-redis", string(Sidekiq), string(RabbitMQ), string(RedisList), string(RedisStream), string(Kafka)}
}

// WorkerQueue is the queue of one of WorkerKinds, with a broker in the worker's Pod. It has no name yet. Any other kind has no Broker.
func WorkerQueue(kind string) Queue {
	q := map[string]Queue{string(Celery): {Broker: RabbitMQ, Framework: Celery}, "celery-redis": {Broker: RedisList, Framework: Celery},
		string(Sidekiq): {Broker: RedisList, Framework: Sidekiq}}[kind]
	if q.Broker == "" && Broker(kind).Scheme() != "" {
		q.Broker = Broker(kind)
	}
	q.URL, q.InPod = q.Broker.Scheme()+"://127.0.0.1", true
	return q
}

// WorkerGuess is what a Pod shows of the queue that it reads. Each field may be empty.
type WorkerGuess struct {
	// Kind is one of WorkerKinds. Container is empty for a local worker.
	Kind, Container, Queue, Group string
	// Variables may hold the address of a broker, by Broker.Scheme. Like RubyOptions, they count only without Patches.
	Variables   map[string][]string
	RubyOptions string
	// Patches lead the containers of the Pod to the test broker.
	Patches []ContainerPatch
	// Volumes have a file that names the live broker. The value is true for a Secret.
	Volumes map[string]bool
	// Partitions are those that one Pod reads, and Commit is how often it commits its offsets.
	Partitions int
	Commit     time.Duration
}

// ContainerPatch is what a container of a worker's Pod gets in the copy.
type ContainerPatch struct {
	Name string
	// Init: it is one of the initContainers. Worker: it may take messages.
	Init, Worker bool
	// Env has names and values. Command and Args are nil if they stay.
	Env           [][2]string
	Command, Args []string
	RubyOptions   string
}

// sidekiqAdditions follow SidekiqHook in the files that InitWorker writes.
//
//go:embed sidekiq_hook.rb
var sidekiqAdditions string

func sidekiqHook() string { return SidekiqHook + "\n" + strings.TrimSpace(sidekiqAdditions) }

// SidekiqHook makes Sidekiq report the end of each job, which it tells Redis by no command of its own. InitWorker writes more with it.
const SidekiqHook = `module Sidekiq
  class Processor
    prepend(Module.new do
      def dispatch(job, *)
        super
      rescue Exception => e
        failure = (e.cause || e).inspect
        raise
      ensure
        Sidekiq.redis { |redis| redis.publish("plimsoll:sidekiq", "#{job["jid"]} #{failure}") }
      end
    end)
  end
end`

var initSections = regexp.MustCompile(`(?s)^(.*?)\n\n# What is sent\..*?(\n\n# How much is sent\..*?\nslos:).*?(\n\n# What Plimsoll may change.*)$`)

var initNotForWorkers = regexp.MustCompile(`(?s); with --live the\n# object itself|` +
	`\n  # (Port of the Pods|Each replica finds).*?\n  port: \d+|\n  # When a replica may get.*?/healthz`)

// InitWorker turns a file of InitObject or InitCommand into that of a worker.
func InitWorker(file []byte, g WorkerGuess) ([]byte, error) {
	if !slices.Contains(WorkerKinds(), g.Kind) {
		return nil, fmt.Errorf("%q given; allowed: %s", g.Kind, strings.Join(WorkerKinds(), ", "))
	}
	q, env := WorkerQueue(g.Kind), [][2]string{}
	row, message := brokers.Of(q.Broker), `body: '{"id": "{{.uuid}}", "CHANGE_ME": 1}'`
	more := "# The queue to which the worker writes the id of each message that it has done. docs/workers.md has other ways.\n    # replies: NAME"
	switch {
	case q.Framework == Celery:
		more, message, env = "framework: celery", initCeleryMessage, append(env, [2]string{"CELERY_WORKER_TASK_EVENTS", "true"})
	case q.Framework == Sidekiq:
		more, message = "framework: sidekiq", initSidekiqMessage
	case row.Grouped:
		more = "group: " + NameText(cmp.Or(g.Group, unfilled)) + "\n    # Its dead-letter queue.\n    # failures: NAME"
	}
	if g.Patches == nil {
		g.Queue = cmp.Or(g.Queue, brokers.FrameworkOf(q.Framework).DefaultQueue)
	}
	partitions := unfilled
	if g.Partitions > 0 {
		partitions = strconv.Itoa(g.Partitions)
	}
	if q.Name = cmp.Or(g.Queue, unfilled); row.Partitioned {
		more += "\n    # As many as one live Pod reads: at least one for each of its consumers. A test broker's num.partitions must be the same." +
			"\n    partitions: " + partitions
	}
	parts := initSections.FindStringSubmatch(string(file))
	if parts == nil {
		return nil, errors.New("a Job takes no messages: leave out --worker")
	}
	workload := initNotForWorkers.ReplaceAllLiteralString(parts[1], "")
	if g.Container != "" {
		workload += initCopyPatch(q, g, env, partitions)
	} else {
		q.Name = QueueMark
		workload = initLocalWorker(workload, q, env)
	}
	slos, timeout := "\n  - p99 < 2s\n  # The backlog must not grow.\n  - throughput >= 95%\n  - backlog < 500", 30*time.Second
	if row.Commit > 0 { // what waits for the commit would count as backlog
		commit := cmp.Or(g.Commit, row.Commit)
		slos = fmt.Sprintf("\n  # A message is done when its offset is committed, up to %s later.\n  - p99 < %s", shortDuration(commit), shortDuration(commit+row.Commit))
		timeout = max(timeout, 3*commit)
	}
	traffic := fill(initQueue, "ASSUMED", assumption([]string{AssumedRate}), "TIMEOUT", shortDuration(timeout), "BROKER", string(q.Broker), "URL", q.URL,
		"NAME", NameText(q.Name), "MORE", more, "MESSAGE", message)
	return []byte(workload + string(traffic) + parts[2] + "\n  - errors < 0.1%" + slos + parts[3]), nil
}

// initLocalWorker points a local worker at the test broker. The command stays as it is, because it may be a script that takes no flags.
func initLocalWorker(workload string, q Queue, env [][2]string) string {
	how, framework := ", ", brokers.FrameworkOf(q.Framework)
	if q.Framework != "" {
		how = ": add " + framework.QueueFlags[0] + " "
	}
	workload = strings.Replace(workload, "\n      command:", "\n      # The worker must read only the test queue"+how+q.Name+".\n      command:", 1)
	if q.Framework == "" {
		return workload
	}
	block := "\n      env:\n        # Set the address of your test broker here, and in traffic.queue.url."
	for _, v := range append([][2]string{{framework.Variable, q.URL}}, env...) {
		block += fmt.Sprintf("\n        %s: %q", v[0], v[1])
	}
	if q.Framework == Sidekiq {
		block += "\n        # Save these lines as plimsoll.rb, in the folder where the command runs. They report the end of each job:" +
			indented(sidekiqHook(), "        #   ") + "\n        RUBYOPT: -r./plimsoll.rb"
	}
	return strings.Replace(workload, "\n      # env:", block, 1)
}

// initCopyPatch gives each worker env, and the variables of its framework.
func initCopyPatch(q Queue, g WorkerGuess, env [][2]string, partitions string) string {
	host, port := q.HostPort()
	row, framework, address := brokers.Of(q.Broker), brokers.FrameworkOf(q.Framework), host+":"+port
	if row.TakesURL {
		address = q.URL + ":" + port
	}
	if g.Patches == nil {
		g.Patches = []ContainerPatch{{Name: g.Container, Worker: true, RubyOptions: g.RubyOptions}}
		for _, name := range g.Variables[row.Scheme] {
			g.Patches[0].Env = append(g.Patches[0].Env, [2]string{name, map[bool]string{true: host, false: address}[strings.HasSuffix(name, "HOST")]})
		}
	}
	for _, name := range slices.DeleteFunc(append([]string{framework.Variable}, framework.Overrides...), func(name string) bool { return name == "" }) {
		env = append(env, [2]string{name, address})
	}
	containers, volumes, hook := map[bool]string{}, "", ""
	for _, p := range g.Patches {
		if p.Worker && q.Framework == "" && p.Env == nil && p.Command == nil && p.Args == nil && len(g.Volumes) == 0 {
			p.Env = [][2]string{{unfilled, address}}
		}
		containers[p.Init] += p.text(q, env)
	}
	for _, name := range slices.Sorted(maps.Keys(g.Volumes)) {
		source := map[bool]string{true: "secret: {secretName", false: "configMap: {name"}[g.Volumes[name]]
		volumes += fmt.Sprintf("\n        # A file in it names the live broker. Make a copy that names %s instead.\n        - {name: %s, %s: %s}}", address, NameText(name), source, unfilled)
	}
	if q.Framework == Sidekiq {
		hook = initHook + indented(sidekiqHook(), "          ")
	}
	if volumes+hook != "" {
		volumes = "\n      volumes:" + volumes
	}
	broker := indented(strings.ReplaceAll(row.Container, "@PARTITIONS@", partitions), "          ")
	return string(fill(initPatch, "BROKER", broker, "USER", row.User, "PORT", port, "INIT", containers[true], "CONTAINERS", containers[false])) +
		volumes + hook
}

func (p ContainerPatch) text(q Queue, ofWorkers [][2]string) string {
	text, env := "\n        - name: "+NameText(p.Name), slices.Clone(p.Env)
	for i, words := range [][]string{slices.Clone(p.Command), slices.Clone(p.Args)} {
		for _, secret := range longestFirst(secretsInCommand(strings.Fields(strings.Join(slices.Concat(p.Command, p.Args), " ")))) {
			for at := 0; at < len(words) && !strings.Contains(secret, "$") && secret != brokers.Of(q.Broker).Login; at++ { // the file goes into Git
				words[at] = strings.ReplaceAll(words[at], secret, unfilled)
			}
		}
		for at := range words {
			words[at] = strconv.Quote(words[at])
		}
		if len(words) > 0 {
			text += "\n          " + []string{"command", "args"}[i] + ": [" + strings.Join(words, ", ") + "]"
		}
	}
	if p.Worker && q.Framework == Sidekiq {
		ofWorkers = append(slices.Clip(ofWorkers), [2]string{"RUBYOPT", strings.TrimSpace(p.RubyOptions + " " + brokers.SidekiqHook)})
		text += "\n          volumeMounts: [{name: plimsoll-hook, mountPath: /plimsoll-hook}]"
	}
	for _, v := range ofWorkers {
		if at := slices.IndexFunc(env, func(own [2]string) bool { return own[0] == v[0] }); p.Worker && at >= 0 {
			env[at] = v
		} else if p.Worker {
			env = append(env, v)
		}
	}
	if len(env) > 0 {
		text += "\n          env:"
	}
	for _, v := range env {
		text += fmt.Sprintf("\n            - {name: %s, value: %s}", NameText(v[0]), strconv.Quote(v[1]))
	}
	return text
}

func indented(text, by string) string { return strings.ReplaceAll("\n"+text, "\n", "\n"+by) }

const initPatch = `
  # The copy gets an empty broker in its own Pod, so it takes no real message. Its database is still the live one.
  copy_patch:
    spec:
      initContainers:
        - name: test-broker@BROKER@
          restartPolicy: Always
          startupProbe: {tcpSocket: {port: @PORT@}, periodSeconds: 1, failureThreshold: 120}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          securityContext: {runAsUser: @USER@, runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]},
            seccompProfile: {type: RuntimeDefault}}@INIT@
      # Every setting that leads to the live broker must lead to 127.0.0.1 here.
      containers:@CONTAINERS@`

const initHook = `
        - name: plimsoll-hook
          downwardAPI: {items: [{path: sidekiq.rb, fieldRef: {fieldPath: "metadata.annotations['plimsoll.dev/hook']"}}]}
    metadata:
      annotations:
        # Sidekiq does not tell Redis when a job ends. These lines do, in the copy only.
        plimsoll.dev/hook: |`

const initQueue = `

# What is sent. Messages go out on a schedule, whether or not earlier ones are done.
traffic:@ASSUMED@
  # A message that is not done by then counts as an error.
  timeout: @TIMEOUT@
  queue:
    broker: @BROKER@
    url: @URL@
    # password: {env: BROKER_PASSWORD}
    name: @NAME@
    @MORE@
    messages:
      - name: main
        @MESSAGE@
        # Or, in place of the body, messages that you saved (docs/workers.md):
        # sample: messages.jsonl`

const initCeleryMessage = `# The name of a task, such as shop.tasks.resize. Plimsoll adds new identifiers.
        headers: {task: CHANGE_ME, lang: py}
        # Its arguments, its keyword arguments, and its callbacks.
        body: '[[], {}, {}]'`

const initSidekiqMessage = `# The class of a job, and its arguments. Plimsoll adds a new jid, the queue and the times, and turns retries off.
        body: '{"class": "CHANGE_ME", "args": []}'`

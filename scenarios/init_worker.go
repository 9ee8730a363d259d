package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// unfilled stands for what only the user knows. Read refuses it.
const unfilled = "CHANGE_ME"

// WorkerKinds are those for which InitWorker writes a file.
func WorkerKinds() []string {
	return []string{string(Celery), "celery-redis", string(Sidekiq), string(RabbitMQ), string(RedisList), string(RedisStream), string(Kafka)}
}

// WorkerGuess is what a Pod shows of the queue that it reads. Each field may be empty.
type WorkerGuess struct {
	// Kind is one of WorkerKinds.
	Kind, Container, Queue string
	// Variables may hold the address of a broker, by Broker.Scheme.
	Variables   map[string][]string
	RubyOptions string
}

// SidekiqHook makes Sidekiq report the end of each job, which it tells Redis by no command of its own.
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
	q, env := Queue{Broker: Broker(g.Kind), Name: unfilled}, [][2]string{}
	message := `body: '{"id": "{{.uuid}}", "CHANGE_ME": 1}'`
	more := "# The queue to which the worker writes the id of each message that it has done. docs/workers.md has other ways.\n    # replies: NAME"
	switch g.Kind {
	case string(Celery), "celery-redis":
		q = Queue{Broker: map[bool]Broker{true: RabbitMQ, false: RedisList}[g.Kind == string(Celery)], Name: "celery"}
		more, message, env = "framework: celery", initCeleryMessage, append(env, [2]string{"CELERY_WORKER_TASK_EVENTS", "true"})
	case string(Sidekiq):
		q, more, message = Queue{Broker: RedisList, Name: "default"}, "framework: sidekiq", initSidekiqMessage
	case string(RedisStream), string(Kafka):
		more = "group: CHANGE_ME\n    # Its dead-letter queue.\n    # failures: NAME"
	}
	q.URL, q.Name = q.Broker.Scheme()+"://127.0.0.1", cmp.Or(g.Queue, q.Name)
	parts := initSections.FindStringSubmatch(string(file))
	if parts == nil {
		return nil, errors.New("a Job takes no messages: leave out --worker")
	}
	workload := initNotForWorkers.ReplaceAllLiteralString(parts[1], "")
	if g.Container != "" {
		workload += initCopyPatch(q, g, env)
	} else {
		q.Name = QueueMark
		workload = initLocalWorker(workload, q, g, env)
	}
	traffic := fill(initQueue, "ASSUMED", assumption([]string{AssumedRate}), "BROKER", string(q.Broker), "URL", q.URL, "NAME", NameText(q.Name),
		"MORE", more, "MESSAGE", message)
	slos := "\n  - p99 < 2s\n  # The backlog must not grow.\n  - throughput >= 95%"
	if q.Broker == Kafka {
		slos = "\n  # Most clients commit every 5 seconds.\n  - p99 < 10s"
	}
	return []byte(workload + string(traffic) + parts[2] + "\n  - errors < 0.1%" + slos + "\n  - backlog < 500" + parts[3]), nil
}

// brokerVariables are those from which a framework takes the address of its broker.
var brokerVariables = map[string]string{"celery": "CELERY_BROKER_URL", "celery-redis": "CELERY_BROKER_URL", "sidekiq": "REDIS_URL"}

// initLocalWorker points a local worker at the test broker. The command stays as it is, because it may be a script that takes no flags.
func initLocalWorker(workload string, q Queue, g WorkerGuess, env [][2]string) string {
	how := map[string]string{"celery": ": add -Q ", "celery-redis": ": add -Q ", "sidekiq": ": add -q "}[g.Kind]
	hint := "\n      # The worker must read only the test queue" + cmp.Or(how, ", ") + q.Name + "."
	workload = strings.Replace(workload, "\n      command:", hint+"\n      command:", 1)
	if brokerVariables[g.Kind] == "" {
		return workload
	}
	block := "\n      env:\n        # Set the address of your test broker here, and in traffic.queue.url."
	for _, v := range append([][2]string{{brokerVariables[g.Kind], q.URL}}, env...) {
		block += fmt.Sprintf("\n        %s: %q", v[0], v[1])
	}
	if g.Kind == string(Sidekiq) {
		block += "\n        # Save these lines as plimsoll.rb, in the folder where the command runs. They report the end of each job:" +
			indented(SidekiqHook, "        #   ") + "\n        RUBYOPT: -r./plimsoll.rb"
	}
	return strings.Replace(workload, "\n      # env:", block, 1)
}

func initCopyPatch(q Queue, g WorkerGuess, env [][2]string) string {
	host, port := q.HostPort()
	address, names := strings.TrimPrefix(q.Broker.Scheme()+"://"+host+":"+port, "kafka://"), g.Variables[q.Broker.Scheme()]
	usual := brokerVariables[g.Kind]
	if len(names) == 0 || usual != "" && !slices.Contains(names, usual) {
		names = append(slices.Clone(names), cmp.Or(usual, unfilled))
	}
	for _, name := range names {
		env = append(env, [2]string{name, map[bool]string{true: host, false: address}[strings.HasSuffix(name, "HOST")]})
	}
	variables, hook := "", ""
	if g.Kind == string(Sidekiq) {
		env = append(env, [2]string{"RUBYOPT", strings.TrimSpace(g.RubyOptions + " -r/plimsoll-hook/sidekiq.rb")})
		hook = initHook + indented(SidekiqHook, "          ")
	}
	for _, v := range env {
		variables += fmt.Sprintf("\n            - {name: %s, value: %s}", NameText(v[0]), strconv.Quote(v[1]))
	}
	image := map[string]string{"redis": "redis:7", "amqp": "rabbitmq:3", "kafka": "apache/kafka:3.9.0"}[q.Broker.Scheme()]
	return string(fill(initPatch, "IMAGE", image, "PORT", port, "CONTAINER", NameText(g.Container), "ENV", variables)) + hook
}

func indented(text, by string) string { return strings.ReplaceAll("\n"+text, "\n", "\n"+by) }

const initPatch = `
  # The copy gets an empty broker in its own Pod, so it takes no real message. Its database is still the live one.
  copy_patch:
    spec:
      initContainers:
        - name: test-broker
          image: @IMAGE@
          restartPolicy: Always
          startupProbe: {tcpSocket: {port: @PORT@}, periodSeconds: 1, failureThreshold: 120}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
      containers:
        - name: @CONTAINER@
          # Replace every variable that holds the address of the live broker.
          env:@ENV@`

const initHook = `
          volumeMounts: [{name: plimsoll-hook, mountPath: /plimsoll-hook}]
      volumes:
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
  timeout: 30s
  queue:
    broker: @BROKER@
    url: @URL@
    # password: {env: BROKER_PASSWORD}
    name: @NAME@
    @MORE@
    messages:
      - name: main
        @MESSAGE@
        # Or, in place of the body, messages that you saved, one a line:
        # sample: messages.jsonl`

const initCeleryMessage = `# The name of a task, such as shop.tasks.resize. Plimsoll adds new identifiers.
        headers: {task: CHANGE_ME, lang: py}
        # Its arguments, its keyword arguments, and its callbacks.
        body: '[[], {}, {}]'`

const initSidekiqMessage = `# The class of a job, and its arguments. Plimsoll adds a new jid, the queue and the times, and turns retries off.
        body: '{"class": "CHANGE_ME", "args": []}'`

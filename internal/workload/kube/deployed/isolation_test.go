package deployed

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
)

func fromYAML[T any](t *testing.T, text string) (v T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &v); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return v
}

// sourcesOf has ConfigMaps and Secrets by name. One named closed may not be read. The Service store is a Redis.
func sourcesOf(t *testing.T, data string) SettingSources {
	t.Helper()
	all := fromYAML[map[string]map[string]string](t, "{"+data+"}")
	return SettingSources{
		services: fromYAML[[]core.Service](t, `[
			{metadata: {name: store, namespace: shop}, spec: {clusterIPs: [10.0.0.1], ports: [{port: 7000, targetPort: 6379}]}},
			{metadata: {name: test-store, namespace: shop}, spec: {clusterIPs: [10.0.0.2], ports: [{port: 6379}]}},
			{metadata: {name: db, namespace: shop}, spec: {clusterIPs: [10.0.0.3], ports: [{port: 5432}]}}]`),
		get: func(_ bool, name string) (map[string]string, error) {
			if name == "closed" {
				return nil, errors.New("forbidden")
			} else if all[name] == nil {
				return nil, apierrors.NewNotFound(core.Resource("secrets"), name)
			}
			return all[name], nil
		}}
}

// workerPod has the keys of its first container. After a | follow those of the Pod.
func workerPod(t *testing.T, keys string) core.PodSpec {
	t.Helper()
	container, pod, _ := strings.Cut(keys, " | ")
	return fromYAML[core.PodSpec](t, "{containers: [{name: w, image: app, "+container+"}], "+pod+"}")
}

// env makes variables of NAME=value. The value ? is in a Secret that may not be read.
func env(pairs ...string) string {
	var all []string
	for _, pair := range pairs {
		if name, value, _ := strings.Cut(pair, "="); value == "?" {
			all = append(all, fmt.Sprintf("{name: %s, valueFrom: {secretKeyRef: {name: closed, key: %[1]s}}}", name))
		} else {
			all = append(all, fmt.Sprintf("{name: %s, value: %q}", name, value))
		}
	}
	return "env: [" + strings.Join(all, ", ") + "]"
}

const (
	fromSecret = "envFrom: [{secretRef: {name: s}}]"
	fromClosed = "envFrom: [{secretRef: {name: closed}}]"
	mounted    = "volumeMounts: [{name: v, mountPath: /v}] | volumes: [{name: v, configMap: {name: s}}]"
)

func TestSettingsAreThoseOfTheKubelet(t *testing.T) {
	c := sourcesOf(t, "one: {A: one, B: one, C: one, D: one, RAW: $(A)}, two: {A: two, B: two}").Resolve(workerPod(t, `
		envFrom: [{configMapRef: {name: one}}, {secretRef: {name: two}}, {prefix: P_, configMapRef: {name: two}}, {secretRef: {name: gone, optional: true}}],
		env: [{name: B, value: own}, {name: EARLY, value: "$(LATE) $$(B) $B"}, {name: LATE, value: "$(A) $(B)"},
		  {name: C, valueFrom: {configMapKeyRef: {name: two, key: none, optional: true}}}, {name: D, valueFrom: {secretKeyRef: {name: two, key: B}}}]`)).container("w")
	for name, want := range map[string]string{"A": "two, secret", "B": "own", "C": "one", "D": "two, secret", "P_A": "two", "RAW": "$(A)",
		"EARLY": "$(LATE) $(B) $B", "LATE": "two own, secret"} {
		if v, _ := c.variable(name); v.value+map[bool]string{true: ", secret"}[v.secret] != want {
			t.Errorf("%s is %q (secret: %v), want %s", name, v.value, v.secret, want)
		}
	}
	if len(c.unread) > 0 {
		t.Errorf("unread: %v", c.unread)
	}
}

// initOf writes the file of a worker, fills in what is left with fill, and patches the Pod as a run does.
func initOf(t *testing.T, kind string, live PodSettings, from SettingSources) (text string, i Isolation) {
	t.Helper()
	w := scenarios.Workload{Object: "deploy/w", Namespace: "shop", Replicas: 1, Containers: []scenarios.Container{{Name: "w"}}}
	written, err := scenarios.InitWorker(scenarios.InitObject(w, scenarios.Guess{Rate: 5}), live.guessWorker(kind))
	if err != nil {
		t.Fatal(err)
	}
	filled := strings.NewReplacer("partitions: "+unfilled, "partitions: 3", unfilled, "filled", "# replies: NAME", "replies: done").Replace(string(written))
	file, err := scenarios.Read("f", []byte(filled), scenarios.Environment{})
	if err != nil {
		t.Fatalf("%v\n%s", err, filled)
	}
	var template map[string]any
	var copied core.PodTemplateSpec
	asJSON, _ := json.Marshal(core.PodTemplateSpec{Spec: live.PodSpec})
	if err = json.Unmarshal(asJSON, &template); err == nil {
		template, err = objects.MergeTemplate(template, file.Workload.CopyPatch.Reveal())
	}
	if err = errors.Join(err, kubernetes.Convert(template, &copied)); err != nil {
		t.Fatal(err)
	}
	if copied.Spec.InitContainers[0].Name != "test-broker" {
		t.Errorf("the test broker does not start first: %v", copied.Spec.InitContainers)
	}
	return string(written), NewIsolation(*file.Traffic.Queue, live, from.Resolve(copied.Spec))
}

func TestInitLeadsEverySettingToTheTestBroker(t *testing.T) {
	const (
		sidekiq, celery = "command: [bundle, exec, sidekiq], ", "command: [celery, -A, shop, worker], "
		redis, amqp     = "redis://127.0.0.1:6379", "amqp://127.0.0.1:5672"
	)
	for name, c := range map[string]struct {
		kind, pod, data string
		// want has NAME=value of variables, and "line=" before the command line.
		want     []string
		accepted bool
	}{
		"a provider": {"sidekiq", sidekiq + env("REDIS_PROVIDER=JOBS", "JOBS=?", "REDIS_URL=?"), "",
			[]string{"JOBS=" + redis, "REDIS_URL=" + redis, "REDIS_PROVIDER=JOBS"}, true},
		"sentinels": {"sidekiq", sidekiq + env("REDIS_SENTINELS=a:26379,b:26379", "REDIS_HOSTNAME=r"), "", []string{"REDIS_SENTINELS=", "REDIS_HOSTNAME=127.0.0.1"}, true},
		"port, database and password": {"sidekiq", sidekiq + env("REDIS_HOST=r", "REDIS_PORT=6380", "REDIS_DB=2", "REDIS_PASSWORD=?", "DB_PORT=5432", "SIDEKIQ_PASSWORD=ui"), "",
			[]string{"REDIS_HOST=127.0.0.1", "REDIS_PORT=6379", "REDIS_DB=0", "REDIS_PASSWORD=", "DB_PORT=5432", "SIDEKIQ_PASSWORD=ui"}, true},
		"a Secret by envFrom": {"celery", celery + fromSecret, "s: {CELERY_BROKER_URL: 'amqp://u:hunter2@mq//', EVENTS: 'amqps://hunter2', RESULTS: 'redis://r'}",
			[]string{"CELERY_BROKER_URL=" + amqp, "EVENTS=" + amqp, "RESULTS=redis://r"}, true},
		"Celery at Redis":          {"celery", celery + fromSecret, "s: {BROKER_URL: 'rediss://:hunter2@r/3'}", []string{"BROKER_URL=" + redis, "CELERY_BROKER_READ_URL=" + redis}, true},
		"an unread Secret":         {"celery", celery + fromClosed, "", []string{"CELERY_BROKER_READ_URL=" + amqp}, true},
		"the same, no Celery":      {"rabbitmq", env("AMQP_URL=amqp://mq") + ", " + fromClosed, "", nil, false},
		"options of Ruby":          {"sidekiq", sidekiq + fromSecret, "s: {RUBYOPT: -rhunter2}", nil, true},
		"host and port":            {"redis-list", env("REDIS_ADDR=r:6379", "REDIS_HOST=r:1", "QUEUE_CONNECTION=redis", "CACHE_DRIVER=redis"), "", []string{"REDIS_ADDR=127.0.0.1:6379", "REDIS_HOST=127.0.0.1:6379", "QUEUE_CONNECTION=redis", "CACHE_DRIVER=redis"}, true},
		"a form that is not known": {"redis-list", env("REDIS_HOST=?"), "", []string{"REDIS_HOST=filled"}, false},
		"a Service with its port": {"redis-list", env("JOBS_HOST=store.shop.svc", "JOBS_PORT=7000", "DB_HOST=db", "DB_PORT=5432"), "",
			[]string{"JOBS_HOST=127.0.0.1", "JOBS_PORT=6379", "DB_HOST=db", "DB_PORT=5432"}, true},
		"a login": {"rabbitmq", env("RABBITMQ_HOST=mq", "RABBITMQ_USER=app", "RABBITMQ_PASS=?", "RABBITMQ_VHOST=shop", "RABBITMQ_SSL=true", "RABBITMQ_MANAGEMENT_URL=http://mq:15672"), "",
			[]string{"RABBITMQ_USER=guest", "RABBITMQ_PASS=guest", "RABBITMQ_VHOST=/", "RABBITMQ_SSL=false", "RABBITMQ_MANAGEMENT_URL=http://mq:15672"}, true},
		"Kafka": {"kafka", env("SPRING_KAFKA_BOOTSTRAP_SERVERS=a:9096,b:9096", "KAFKA_SECURITY_PROTOCOL=SASL_SSL", "KAFKA_SCHEMA_REGISTRY_URL=http://sr", "REDIS_HOST=r"), "",
			[]string{"SPRING_KAFKA_BOOTSTRAP_SERVERS=127.0.0.1:9092", "KAFKA_SECURITY_PROTOCOL=PLAINTEXT", "KAFKA_SCHEMA_REGISTRY_URL=http://sr", "REDIS_HOST=r"}, true},
		"names that only look so": {"kafka", env("KAFKA_BROKERS=k:9092", "KAFKA_TOPIC_USER=users", "KAFKA_TRANSPORT=tcp", "ALERTS=http://a:9093", "QUEUE_DB_HOST=pg", "QUEUE_STORE_URL=s3://b"), "",
			[]string{"KAFKA_TOPIC_USER=users", "KAFKA_TRANSPORT=tcp", "ALERTS=http://a:9093", "QUEUE_DB_HOST=pg", "QUEUE_STORE_URL=s3://b"}, true},
		"a login beside a URL":   {"rabbitmq", env("ORDER_QUEUE_URI=amqp://mq", "ORDER_QUEUE_PASSWORD=?"), "", []string{"ORDER_QUEUE_PASSWORD=guest"}, true},
		"a kind or a host":       {"rabbitmq", env("BROKER=rabbitmq"), "", []string{"BROKER=filled"}, false},
		"another kind of broker": {"celery", celery + env("BROKER_URL=sqs://"), "", []string{"BROKER_URL=" + amqp}, true},
		"among other options":    {"kafka", env("KAFKA_BROKERS=k:9092", "JAVA_OPTS=-Xmx1g -Dservers=k:9092"), "", []string{"JAVA_OPTS=filled"}, true},
		"flags": {"redis-list", "args: [--redis-host, r, --redis-port=6380, --db-password=hunter2, 'redis://:hunter2@r']", "",
			[]string{"line=--redis-host 127.0.0.1 --redis-port=6379 --db-password=filled " + redis}, true},
		"a script with beat": {"celery", `command: [sh, -c], args: ['migrate && celery -b "amqp://u:hunter2@mq" worker -B -l info']`, "",
			[]string{`line=sh -c migrate && celery -b "` + amqp + `" worker -l info`}, true},
		"a reference":        {"celery", "args: [celery, -b, $(MQ), worker, --beat], " + env("MQ=amqp://mq"), "", []string{"line=celery -b " + amqp + " worker"}, true},
		"a shell's default":  {"rabbitmq", "args: [sh, -c, 'work ${MQ:-amqp://mq}']", "", []string{"line=sh -c work " + amqp}, true},
		"an init container":  {"redis-list", env("REDIS_HOST=r") + " | initContainers: [{name: wait}, {name: migrate, " + env("REDIS_HOST=r") + "}]", "", nil, true},
		"two workers":        {"sidekiq", sidekiq + env("REDIS_URL=redis://r") + "}, {name: second, image: app", "", nil, true},
		"two kinds":          {"sidekiq", sidekiq + env("REDIS_URL=redis://r") + "}, {name: second, image: app, args: [shoryuken]", "", nil, false},
		"only in the image":  {"redis-list", "command: [/worker]", "", []string{"filled=" + redis}, false},
		"only a cache":       {"redis-list", env("REDIS_CACHE_URL=redis://r"), "", nil, false},
		"only an exporter":   {"redis-list", "command: [/run]}, {name: exporter, image: e, " + env("REDIS_ADDR=r:6379"), "", nil, false},
		"another broker too": {"redis-list", env("REDIS_HOST=r", "KAFKA_BROKERS=k:9092"), "", nil, false},
		"SQS beside a Redis": {"redis-list", env("REDIS_HOST=r", "SQS_QUEUE_URL=https://q"), "", nil, false},
		"a file":             {"rabbitmq", mounted, `s: {app.yml: "mq:\n  host: rabbitmq\n"}, filled: {app.yml: "mq:\n  host: 127.0.0.1\n  url: amqp://localhost"}`, nil, true},
		"a file that stays":  {"kafka", env("KAFKA_BROKERS=k:9092") + ", " + mounted, `s: {app.yml: "servers:\n- k:9092"}, filled: {app.yml: "servers:\n- k:9092"}`, nil, false},
		"a file's default":   {"kafka", env("BROKERS=k:9092") + ", " + mounted, `s: {app.yml: "# k:9092\nservers: ${BROKERS:k:9092}"}`, nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			from := sourcesOf(t, c.data)
			text, i := initOf(t, c.kind, from.Resolve(workerPod(t, c.pod)), from)
			w := i.copied.container("w")
			for _, want := range c.want {
				name, value, _ := strings.Cut(want, "=")
				if got, has := w.variable(name); name == "line" && w.line != value || name != "line" && (!has || got.value != value) {
					t.Errorf("want %s, got %q in %s", want, got.value, w.line)
				}
			}
			if doubt, err := i.Check(); (doubt == "" && err == nil) != c.accepted ||
				strings.Contains(text+doubt, "hunter2") {
				t.Errorf("accepted: want %v, got %q, %v\n%s", c.accepted, doubt, err, text)
			}
		})
	}
}

func TestQueueIsNeverGuessed(t *testing.T) {
	for _, c := range [][3]string{
		{"rabbitmq", env("DEAD_LETTER_QUEUE=orders.dead", "INPUT_QUEUE=orders"), "orders"},
		{"kafka", env("OUTPUT_TOPIC=b", "INPUT_TOPIC=a", "KAFKA_GROUP_ID=g"), "a"},
		{"kafka", env("AUDIT_TOPIC=b", "SOURCE_TOPIC=a"), "a"},
		{"kafka", env("ORDERS_TOPIC=b", "PAYMENTS_TOPIC=a"), ""},
		{"kafka", env("OUTPUT_TOPIC=b"), ""},
		{"rabbitmq", fromSecret, ""},
		{"rabbitmq", env("QUEUE=?"), ""},
		{"rabbitmq", env("USE_QUEUE=true"), ""},
		{"celery", "args: [celery, worker, -Q, video], " + env("CELERY_DEFAULT_QUEUE=default"), "video"},
		{"celery", "args: [celery, worker], " + env("CELERY_DEFAULT_QUEUE=main"), "main"},
		{"celery", "args: [celery, worker], " + env("SQS_UPLOAD_QUEUE=uploads"), ""},
		{"celery", "args: [celery, worker, --exclude-queues, slow]", "celery"},
		{"celery", "args: [celery, worker, -X, celery]", ""},
		{"celery", "args: [celery, -q, worker, -Q, mail]", "mail"},
		{"celery", "args: [celery, worker, -Qmail]", "mail"},
		{"celery", "args: [sh, -c, 'celery worker -Q ${Q:-mail,sms}']", "mail"},
		{"celery", "args: [sh, -c, 'celery worker --queues=\"$Q\"'], " + env("Q=sms"), "sms"},
		{"celery", "args: [sh, -c, 'celery worker -Q $Q']", ""},
		{"celery", "args: [/start-celeryworker]", ""},
		{"sidekiq", "args: [sidekiq]", "default"},
		{"sidekiq", "args: [sidekiq, -q, 'mail,2', -q, default]", "mail"},
		{"sidekiq", "args: [sidekiq, -qmail]", "mail"},
		{"sidekiq", "args: [sidekiq, -C, sidekiq.yml]", ""},
	} {
		if got := sourcesOf(t, "s: {QUEUE: hidden}").Resolve(workerPod(t, c[1])).guessWorker(c[0]).Queue; got != c[2] {
			t.Errorf("%s: got %q, want %q", c[1], got, c[2])
		}
	}
}

func TestKindOfAWorker(t *testing.T) {
	for pod, want := range map[string]string{
		"args: [celery, worker], " + env("REDIS_HOST=r"):                     "celery-redis",
		"args: [celery, worker], " + env("REDIS_HOST=r", "BROKER=amqp://mq"): "celery",
		"args: [sidekiq]}, {name: proxy":                                     "sidekiq",
		env("KAFKA_BROKERS=k:9092", "REDIS_HOST=r"):                          "kafka",
		env("REDIS_HOST=r"):                                                  "",
	} {
		if got := sourcesOf(t, "").Resolve(workerPod(t, pod)).guessWorker("").Kind; got != want {
			t.Errorf("%s: got %q, want %q", pod, got, want)
		}
	}
}

func TestKafkaFileFollowsTheWorker(t *testing.T) {
	from := sourcesOf(t, "")
	text, i := initOf(t, "kafka", from.Resolve(workerPod(t,
		env("KAFKA_BROKERS=k:9092", "KAFKA_CONSUMER_GROUP=g", "SPRING_KAFKA_LISTENER_CONCURRENCY=6",
			"KAFKA_AUTO_COMMIT_INTERVAL_MS=20000"))), from)
	if i.Group != "g" || i.Partitions != 6 || !strings.Contains(i.copied.container("test-broker").line, "num.partitions=6\n") ||
		!strings.Contains(text, "- p99 < 25s") || strings.Contains(text, "- backlog") {
		t.Errorf("want group g, 6 partitions, and no SLO that the commit interval breaks:\n%s", text)
	}
}

func TestIsolation(t *testing.T) {
	inPod := scenarios.Queue{Broker: scenarios.RabbitMQ, URL: "amqp://127.0.0.1", InPod: true, Name: "jobs", Framework: scenarios.Celery}
	sidekiq := scenarios.WorkerQueue("sidekiq")
	shared := scenarios.Queue{Broker: scenarios.RabbitMQ, URL: "amqp://mq", Name: "plimsoll", Framework: scenarios.Celery}
	redis := scenarios.Queue{Broker: scenarios.RedisList, URL: "redis://r/9", Name: "plimsoll", Framework: scenarios.Sidekiq}
	kafka := scenarios.Queue{Broker: scenarios.Kafka, URL: "kafka://k", Name: "plimsoll", Group: "plimsoll-g"}
	const broker, twin, closed = "}, {name: broker", "}, {name: second, image: app", ", " + fromClosed
	secret, own, local := env("BROKER_URL=?"), env("BROKER_URL=amqp://u:$(P)@localhost"), "=redis://127.0.0.1"
	for name, c := range map[string]struct {
		queue              scenarios.Queue
		live, copied, want string
	}{
		"own broker":         {inPod, secret, own + broker, ""},
		"no broker":          {inPod, secret, own, "error: traffic.queue.url"},
		"only a broker":      {inPod, secret, secret + broker, "error: copy_patch changes no"},
		"added variable":     {inPod, "args: [w]", "args: [w], " + own + broker, "replaces no variable"},
		"flag stays":         {inPod, "args: [-b, 'amqp://u:hunter2@mq'], " + secret, "args: [-b, 'amqp://u:hunter2@mq'], " + own + broker, "-b of"},
		"flag follows":       {inPod, "args: [-b, $(BROKER_URL)], " + secret + closed, "args: [-b, $(BROKER_URL)], " + own + closed + broker, ""},
		"another host":       {inPod, secret, env("BROKER_URL=amqp://localhost.example") + broker, "BROKER_URL of"},
		"a second host":      {inPod, secret, env("BROKER_URL=amqp://localhost;amqp://mq") + broker, "BROKER_URL of"},
		"unread envFrom":     {inPod, secret + closed, own + closed + broker, "Secret closed"},
		"env over envFrom":   {inPod, fromSecret, fromSecret + ", " + own + broker, ""},
		"misspelt":           {inPod, fromSecret, fromSecret + ", " + env("BROKER_ULR=amqp://localhost") + broker, "BROKER_URL of"},
		"second worker":      {inPod, secret + twin, own + twin + broker, "container second"},
		"only the results":   {inPod, "args: [--result, 'amqp://mq']", "args: [--result, 'amqp://localhost']" + broker, "replaces no variable"},
		"provider stays":     {sidekiq, env("REDIS_PROVIDER=J", "J=?", "REDIS_URL=?"), env("REDIS_PROVIDER=J", "J=?", "REDIS_URL"+local) + broker, "J of"},
		"a proxy stays":      {sidekiq, env("A=redis://localhost:6380", "REDIS_URL=?"), env("A=redis://localhost:6380", "REDIS_URL"+local) + broker, "A of"},
		"override, no hook":  {sidekiq, "args: [w]", "args: [w], " + env("PLIMSOLL_REDIS_URL"+local) + broker, "replaces no variable"},
		"own queue":          {shared, "args: [sh, -c, celery worker]", "args: [sh, -c, celery worker --queues=plimsoll]", ""},
		"other variables":    {shared, "args: [-Q, jobs], " + env("LOG_GROUP=g"), "args: [-Q, plimsoll], " + env("LOG_GROUP=g"), ""},
		"both queues":        {shared, "args: [-Q, jobs]", "args: [-Q, 'jobs,plimsoll']", "replaces no variable"},
		"two flags":          {shared, "args: [-Q, jobs]", "args: [-Q, jobs, -Q, plimsoll]", "may still name the live queue"},
		"live reads it":      {shared, "args: [-Q, 'jobs,plimsoll']", "args: [-Q, plimsoll]", "error: the live Pods name"},
		"live exchange":      {shared, "args: [-Q, jobs, --exchange, events]", "args: [-Q, plimsoll, --exchange, events]", "--exchange of"},
		"live database":      {redis, secret, "args: [-q, plimsoll], " + secret, "may still name the live broker"},
		"own database":       {redis, secret, "args: [-q, plimsoll], " + env("BROKER_URL=redis://r:6379/9"), ""},
		"only another group": {kafka, "args: [--topic, a, --group, g]", "args: [--topic, a, --group, plimsoll-g]", "by plimsoll"},
		"live group":         {kafka, "args: [--topic, a, --group, g]", "args: [--topic, plimsoll, --group, g]", "by plimsoll-g"},
		"topic and group":    {kafka, "args: [--topic, a, --group, g]", "args: [--topic, plimsoll, --group, plimsoll-g]", "whether its code also reads"},
	} {
		from := sourcesOf(t, "s: {BROKER_URL: 'amqp://u:hunter2@mq'}")
		got, err := NewIsolation(c.queue, from.Resolve(workerPod(t, c.live)),
			from.Resolve(workerPod(t, c.copied))).Check()
		if err != nil {
			got = "error: " + err.Error()
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" || strings.Contains(got, "hunter2") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestLiveBrokerIsKnownByItsAddress(t *testing.T) {
	shared := scenarios.Queue{Broker: scenarios.RedisList, URL: "redis://test-store", Name: "plimsoll"}
	inPod, from := scenarios.WorkerQueue("redis-list"), sourcesOf(t, "")
	for _, c := range []struct {
		queue              scenarios.Queue
		live, copied, peer string
		is                 bool
	}{
		{inPod, "args: [w]", "args: [w]", "192.0.2.1:6379", true},
		{inPod, "args: [w]", "args: [w]", "127.0.0.1:6379", false},
		{inPod, "args: [w]", "args: [w]", "10.0.0.1:7000", true},
		{inPod, "args: [w]", "args: [w]", "10.0.0.3:5432", false},
		{inPod, "args: [w]", "args: [w]", "10.0.0.1:0", true},
		{inPod, "args: [w] | initContainers: [{name: wait}]", "args: [w]", "10.0.0.1:0", false},
		{inPod, env("A=rediss://cloud:25061"), "args: [w]", "192.0.2.1:25061", true},
		{inPod, env("REDIS_HOST=cloud", "REDIS_PORT=6380"), "args: [w]", "192.0.2.1:6380", true},
		{shared, env("A=redis://store:7000"), env("A=redis://test-store"), "10.0.0.1:7000", true},
		{shared, env("A=redis://store:7000"), env("A=redis://test-store"), "10.0.0.2:6379", false},
		{shared, env("A=redis://test-store/1"), env("A=redis://test-store/9"), "10.0.0.2:6379", false},
	} {
		peer := netip.MustParseAddrPort(c.peer)
		got := NewIsolation(c.queue, from.Resolve(workerPod(t, c.live)),
			from.Resolve(workerPod(t, c.copied))).LiveBroker()(peer)
		if strings.Contains(got, peer.Addr().String()) != c.is {
			t.Errorf("%s with %s: got %q", c.peer, c.live, got)
		}
	}
}

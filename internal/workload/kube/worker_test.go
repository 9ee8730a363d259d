package kube

import (
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/scenarios"
)

func workerPod(t *testing.T, container string) (spec core.PodSpec) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte("containers: [{name: w, image: app, "+container+"}]"), &spec); err != nil {
		t.Fatal(err)
	}
	return spec
}

func TestIsolation(t *testing.T) {
	inPod := scenarios.Queue{Broker: scenarios.RabbitMQ, URL: "amqp://127.0.0.1", InPod: true, Name: "jobs", Framework: scenarios.Celery}
	shared := scenarios.Queue{Broker: scenarios.RabbitMQ, URL: "amqp://mq", Name: "plimsoll", Framework: scenarios.Celery}
	redis := scenarios.Queue{Broker: scenarios.RedisList, URL: "redis://r/9", Name: "plimsoll", Framework: scenarios.Sidekiq}
	kafka := scenarios.Queue{Broker: scenarios.Kafka, URL: "kafka://k", Name: "plimsoll", Group: "plimsoll-g"}
	const (
		broker  = "}, {name: broker"
		secret  = "env: [{name: BROKER_URL, valueFrom: {secretKeyRef: {name: s, key: k}}}]"
		own     = "env: [{name: BROKER_URL, value: 'amqp://u:$(P)@localhost'}]"
		envFrom = ", envFrom: [{secretRef: {name: s}}]"
		twin    = "}, {name: second, image: app"
	)
	for name, c := range map[string]struct {
		queue              scenarios.Queue
		live, copied, want string
	}{
		"own broker":         {inPod, secret, own + broker, ""},
		"no broker":          {inPod, secret, own, "error: traffic.queue.url"},
		"only a broker":      {inPod, secret, secret + broker, "error: copy_patch changes no"},
		"added variable":     {inPod, "args: [w]", "args: [w], " + own + broker, "replaces no variable"},
		"flag stays":         {inPod, "args: [-b, 'amqp://u:hunter2@mq'], " + secret, "args: [-b, 'amqp://u:hunter2@mq'], " + own + broker, "-b of"},
		"flag follows":       {inPod, "args: [-b, $(BROKER_URL)], " + secret + envFrom, "args: [-b, $(BROKER_URL)], " + own + envFrom + broker, ""},
		"another host":       {inPod, secret, "env: [{name: BROKER_URL, value: 'amqp://localhost.example'}]" + broker, "may still name"},
		"envFrom":            {inPod, secret + envFrom, own + envFrom + broker, "has envFrom"},
		"second worker":      {inPod, secret + twin, own + twin + broker, "container second"},
		"own queue":          {shared, "args: [sh, -c, celery worker]", "args: [sh, -c, celery worker --queues=plimsoll]", ""},
		"both queues":        {shared, "args: [-Q, jobs]", "args: [-Q, 'jobs,plimsoll']", "replaces no variable"},
		"two flags":          {shared, "args: [-Q, jobs]", "args: [-Q, jobs, -Q, plimsoll]", "may still name the live queue"},
		"live reads it":      {shared, "args: [-Q, 'jobs,plimsoll']", "args: [-Q, plimsoll]", "error: the live Pods name"},
		"live exchange":      {shared, "args: [-Q, jobs, --exchange, events]", "args: [-Q, plimsoll, --exchange, events]", "--exchange of"},
		"only the results":   {inPod, "args: [--result, 'amqp://mq']", "args: [--result, 'amqp://localhost']" + broker, "replaces no variable"},
		"beat":               {shared, "args: [worker, -B]", "args: [worker, -B, -Q, plimsoll]", "beat"},
		"live database":      {redis, secret, "args: [-q, plimsoll], " + secret, "may still name the live broker"},
		"own database":       {redis, secret, "args: [-q, plimsoll], env: [{name: BROKER_URL, value: 'redis://r:6379/9'}]", ""},
		"only another group": {kafka, "args: [--topic, a, --group, g]", "args: [--topic, a, --group, plimsoll-g]", "by plimsoll"},
		"live group":         {kafka, "args: [--topic, a, --group, g]", "args: [--topic, plimsoll, --group, g]", "by plimsoll-g"},
		"topic and group":    {kafka, "args: [--topic, a, --group, g]", "args: [--topic, plimsoll, --group, plimsoll-g]", "whether its code also reads"},
	} {
		got, err := Isolation(c.queue, workerPod(t, c.live), workerPod(t, c.copied))
		if err != nil {
			got = "error: " + err.Error()
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" || strings.Contains(got, "hunter2") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestGuessWorker(t *testing.T) {
	g := guessWorker(workerPod(t, "args: [celery, worker, -Q, 'a,b'], env: [{name: BROKER, value: 'redis://r'}]}, {name: proxy"))
	if g.Kind != "celery-redis" || g.Container != "w" || g.Queue != "a" || len(g.Variables["redis"]) != 1 {
		t.Errorf("got %+v", g)
	}
}

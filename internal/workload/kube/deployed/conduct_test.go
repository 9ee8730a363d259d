package deployed

import (
	"fmt"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestConductOfACommand(t *testing.T) {
	for want, lines := range map[string][]string{
		"consumer": {"bundle exec sidekiq -q scheduler", "bin/sidekiq", "/opt/app-sidekiq/run.sh", "python -m celery -A shop worker", "celery -q worker", "celery -A a -b b worker",
			"celery worker -Q beat", "airflow celery worker", "/start-celeryworker", "migrate && exec rq worker", "php artisan queue:work", "php artisan horizon",
			"bin/console messenger:consume async", "rake resque:work", "node dist/worker.js", "npm run start:worker", "python -m app.consumer", "/app --role=worker", "dramatiq tasks"},
		"scheduler": {"celery -A shop beat", "celery beat --scheduler db:Scheduler", "/start-celerybeat", "airflow scheduler", "php artisan schedule:work", "supercronic /crontab",
			"crond -f", "rqscheduler"},
		"consumer scheduler": {"celery -A shop worker -B", "celery worker --beat", "rq worker --with-scheduler"},
		"": {"gunicorn -k uvicorn.workers.UvicornWorker --workers 4 worker:app", "celery -A shop.worker flower", "celery --app=worker inspect ping", "sidekiq-exporter",
			"puma -C config/puma.rb", "nginx -g worker_processes 2", "uvicorn app --worker-class sync", "java -jar coworker.jar", "filebeat", "mvn -B verify"},
	} {
		for _, line := range lines {
			c := InferConduct(objects.Of(map[string]any{}),
				sourcesOf(t, "").Resolve(workerPod(t, fmt.Sprintf("command: [sh, -c, %q]", line))), nil)
			if got := strings.TrimSpace(map[bool]string{true: "consumer"}[c.Consumer != ""] + map[bool]string{true: " scheduler"}[c.Scheduler != ""]); got != want {
				t.Errorf("%s: got %q, want %q", line, got, want)
			}
		}
	}
}

func TestConductOfAWorkload(t *testing.T) {
	const headless = "[{metadata: {name: web-nodes}, spec: {clusterIP: None, ports: [{name: %s}]}}]"
	for name, c := range map[string]struct {
		pod, spec, services string
		want                string
	}{
		"a command in a ConfigMap":  {"command: [sh, -c, $(RUN)], envFrom: [{configMapRef: {name: s}}]", "", "", "consumer"},
		"a command in the image":    {env("REDIS_URL=redis://r") + "}, {name: mail, image: shop/mail-worker:1, " + env("REDIS_URL=redis://r"), "", "", "consumer"},
		"Sidekiq in a web server":   {env("UNICORN_SIDEKIQS=1"), "", "", "consumer"},
		"a service with Kafka":      {env("KAFKA_BROKERS=k:9092"), "", "", "broker"},
		"a service with SQS":        {env("SQS_QUEUE_URL=https://q"), "", "", "broker"},
		"named a consumer":          {"args: [w]}, {name: consumer, image: shop", "", "", "consumer"},
		"a service with a cache":    {env("REDIS_URL=redis://r"), "", "", ""},
		"a singleton":               {"args: [w]", "strategy: {type: Recreate}", "", "peers"},
		"several with Recreate":     {"args: [w]", "replicas: 2, strategy: {type: Recreate}", "", ""},
		"a headless Service":        {"args: [w]", "", fmt.Sprintf(headless, "gossip"), "peers"},
		"one for the callers":       {"args: [w]", "", fmt.Sprintf(headless, "grpc"), ""},
		"one that the Pod looks up": {env("SEEDS=web-nodes.shop"), "", fmt.Sprintf(headless, "grpc"), "peers"},
	} {
		o := objects.Of(fromYAML[map[string]any](t, "{kind: Deployment, spec: {"+c.spec+"}}"))
		if n, is := o.Object["spec"].(map[string]any)["replicas"].(float64); is {
			o.Object["spec"].(map[string]any)["replicas"] = int64(n)
		}
		does, got := InferConduct(o, sourcesOf(t, "s: {RUN: celery worker}").Resolve(workerPod(t, c.pod)),
			fromYAML[[]core.Service](t, c.services)), ""
		for word, why := range map[string]string{"consumer": does.Consumer, "scheduler": does.Scheduler, "broker": does.Broker, "peers": does.Peers} {
			got += map[bool]string{true: word}[why != ""]
		}
		if got != c.want {
			t.Errorf("%s: got %+v, want %q", name, does, c.want)
		}
	}
}

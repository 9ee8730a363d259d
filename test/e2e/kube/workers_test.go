package kube

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/plimsoll/plimsoll/test/kube"
)

// Sidekiq gets the broker in its Pod that init writes, and Celery a queue of its own on the live broker.
func TestWorkers(t *testing.T) {
	c, files := shared.Start(t), filepath.Join(t.TempDir(), "files.tar")
	pack := exec.CommandContext(t.Context(), "sh", "-c", `test/workers/install.sh && test/oracle/pods/image.sh workers "$0" test/workers/apps`, files)
	pack.Dir = "../../.."
	if out, err := pack.CombinedOutput(); err != nil {
		t.Skipf("no brokers and workers: %s", out)
	}
	c.LoadFiles(t, "localhost/workers:1", files, "1000:1000")
	live, err := os.ReadFile("../../workers/apps/live.yaml")
	if err != nil {
		t.Fatal(err)
	}
	brokers, workers, _ := strings.Cut(string(live), "---\n")
	s := newUnreadySite(t, "", brokers).asEditor(t)
	s.loadPlimsoll(t)
	s.Kubectl(t, "-n", s.ns, "wait", "--for=condition=Ready", "pod/brokers", "--timeout=180s")
	host := s.Kubectl(t, "-n", s.ns, "get", "pod/brokers", "-o", "jsonpath={.status.podIP}")
	s.Apply(t, s.ns, strings.ReplaceAll(workers, "BROKERS", host))
	for kind, edits := range map[string][][2]string{
		"sidekiq": {{`CHANGE_ME", "args": \[`, `DigestJob", "args": [1, "test-message"`},
			{"redis:7", "localhost/workers:1\n          command: [redis-server, --protected-mode, 'no']"}},
		"celery": {{"CHANGE_ME", "tasks.digest"}, {`\[\[\]`, `[[1, "test-message"]`}, {`(?s)initContainers:.*?(containers:)`, "$1"},
			{`CELERY_BROKER_URL, value: ".*"`, "QUEUE, value: digests"}, {"digests", "digests-plimsoll"}, {"127.0.0.1", host}},
	} {
		t.Run(kind, func(t *testing.T) {
			s.object, s.dir = "deploy/"+kind, t.TempDir()
			s.awaitReady(t)
			tune := func(flags ...string) (int, string) {
				return s.run(t, append([]string{"tune", s.object, "--yes", "-n", s.ns, "--max-trials", "1", "--load-from", "job", "--metrics", "sidecar",
					"--image", kube.PlimsollImage, "--rate", "10/s", "--slo", "errors < 1%"}, flags...)...)
			}
			if code, printed := tune(); code != 2 || !strings.Contains(printed, "--worker "+kind) {
				t.Errorf("without a file: code %d\n%s", code, printed)
			}
			_, text := s.run(t, "init", s.object, "-n", s.ns, "--worker", kind)
			for _, e := range append(edits, [][2]string{{"warmup: auto", "warmup: 1s"}, {"for: auto", "for: 13s"}, {"max: 4}", "max: 500m}"}}...) {
				text = regexp.MustCompile(e[0]).ReplaceAllString(text, e[1])
			}
			name := kind + ".plimsoll.yaml"
			s.writeAll(t, map[string]string{name: strings.NewReplacer("REDIS_URL", "REDIS_ULR", "QUEUE", "QEUE").Replace(text)})
			if code, printed := tune(); code != 2 || !strings.Contains(printed, "may take real messages") {
				t.Errorf("with a misspelt variable: code %d\n%s", code, printed)
			}
			s.writeAll(t, map[string]string{name: text})
			if code, printed := tune("--live", "--metrics", "metrics-server"); code != 2 || !strings.Contains(printed, "live workers") {
				t.Errorf("--live: code %d\n%s", code, printed)
			}
			before := s.snapshot(t)
			code, printed := tune()
			if load := s.shortSearch(t, 1, code, printed).Trials[0].Observation.Load; load == nil || load.Hits == 0 || load.Outcomes["ok"] != load.Hits {
				t.Errorf("not all messages are done: %+v\n%s", load, printed)
			}
			s.unchanged(t, before, printed)
			if strings.Contains(s.Kubectl(t, "-n", s.ns, "logs", s.object), "test-message") {
				t.Error("the live worker handled a test message")
			}
		})
	}
	connection, err := amqp.Dial("amqp://" + host)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = connection.Close() }()
	for name, stays := range map[string]bool{"digests": true, "digests-plimsoll": false} {
		channel, err := connection.Channel()
		if err == nil {
			_, err = channel.QueueDeclarePassive(name, true, false, false, false, nil)
		}
		if (err == nil) != stays {
			t.Errorf("queue %s: %v", name, err)
		}
	}
}

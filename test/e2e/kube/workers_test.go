package kube

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/expect"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// workerSite has the live workers of test/workers/apps in a restricted namespace, and a user with the role edit.
type workerSite struct {
	site
	brokers string
	rabbit  *amqp.Connection
}

func newWorkerSite(t *testing.T) workerSite {
	c, files := shared.Start(t), filepath.Join(t.TempDir(), "files.tar")
	pack := exec.CommandContext(t.Context(), "sh", "-c", `test/workers/install.sh && test/oracle/pods/image.sh workers "$0" test/workers/apps`, files)
	pack.Dir = "../../.."
	if out, err := pack.CombinedOutput(); err != nil {
		t.Skipf("no brokers and workers: %s", out)
	}
	c.LoadFiles(t, "localhost/workers:1", files, "1000:1000")
	// Debian's brokers stand in for the public images. Like those, they start as root unless the Pod names a user.
	c.LoadFiles(t, "localhost/test-broker:1", files, "", "/test/workers/apps/rabbitmq.sh", "/tmp", "0.0.0.0", "5672")
	live, err := os.ReadFile("../../workers/apps/live.yaml")
	if err != nil {
		t.Fatal(err)
	}
	brokers, workers, _ := strings.Cut(string(live), "---\n")
	s := workerSite{site: site{Cluster: c, ns: c.Namespace(t, map[string]string{"pod-security.kubernetes.io/enforce": "restricted"})}.asEditor(t)}
	s.loadPlimsoll(t)
	s.Apply(t, s.ns, brokers)
	s.Kubectl(t, "-n", s.ns, "wait", "--for=condition=Ready", "pod/brokers", "--timeout=300s")
	s.brokers = s.Kubectl(t, "-n", s.ns, "get", "pod/brokers", "-o", "jsonpath={.status.podIP}")
	s.Apply(t, s.ns, strings.ReplaceAll(workers, "BROKERS", s.brokers))
	if s.rabbit, err = amqp.Dial("amqp://" + s.brokers); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.rabbit.Close() })
	return s
}

// of turns to one worker, and writes the file of init with these edits, which are patterns.
func (s workerSite) of(t *testing.T, name, kind string, edits ...[2]string) (_ workerSite, file string) {
	s.object, s.dir = "deploy/"+name, t.TempDir()
	s.awaitReady(t)
	_, file = s.run(t, "init", s.object, "-n", s.ns, "--worker", kind)
	if !tier.RunsProofs() {
		file = strings.NewReplacer("warmup: auto", "warmup: 1s", "for: auto", "for: 13s").Replace(file)
	}
	for _, e := range append(edits, [][2]string{{`image: (redis|rabbitmq):\S+`, "image: localhost/test-broker:1"},
		{"max: 4}", "max: 500m}"}, {"max: 4Gi}", "max: 512Mi}"}, {"startup: 2m", "startup: 4m"}}...) {
		file = regexp.MustCompile(e[0]).ReplaceAllString(file, e[1])
	}
	return s, file
}

func (s workerSite) tuneWith(t *testing.T, file string, trials int, flags ...string) (int, string) {
	if file != "" {
		s.writeAll(t, map[string]string{strings.TrimPrefix(s.object, "deploy/") + ".plimsoll.yaml": file})
	}
	return s.run(t, append([]string{"tune", s.object, "--yes", "-n", s.ns, "--max-trials", strconv.Itoa(trials), "--load-from", "job", "--metrics", "sidecar",
		"--image", kube.PlimsollImage, "--rate", "10/s", "--slo", "errors < 1%", "--allow", "unfenced"}, flags...)...)
}

// feed puts numbered messages into the live queue of a worker, until stop is called. That returns how many.
func (s workerSite) feed(t *testing.T, kind string) (stop func() int) {
	store := redis.NewClient(&redis.Options{Addr: s.brokers + ":6379"})
	channel, err := s.rabbit.Channel()
	if err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "the live worker's queue", func(context.Context) bool {
		if _, err = channel.QueueDeclarePassive("digests", true, false, false, false, nil); err != nil {
			channel, _ = s.rabbit.Channel()
		}
		return err == nil
	})
	ctx, end := context.WithCancel(t.Context())
	var feeding sync.WaitGroup
	sent := 0
	feeding.Go(func() {
		for next := time.Tick(200 * time.Millisecond); ctx.Err() == nil && err == nil; <-next {
			sent++
			if arguments := fmt.Sprintf(`[1, "live-%d"]`, sent); kind == "sidekiq" {
				err = store.LPush(t.Context(), "queue:default", fmt.Sprintf(`{"class": "DigestJob", "args": %s, "jid": "%d", "queue": "default"}`, arguments, sent)).Err()
			} else {
				err = channel.Publish("", "digests", false, false, amqp.Publishing{ContentType: "application/json", ContentEncoding: "utf-8",
					Headers: amqp.Table{"task": "tasks.digest", "id": strconv.Itoa(sent)}, Body: []byte("[" + arguments + ", {}, {}]")})
			}
		}
	})
	return func() int {
		end()
		if feeding.Wait(); err != nil {
			t.Fatal(err)
		}
		return sent
	}
}

// handledOnce fails unless the live worker has handled each live message once, and no other.
func (s workerSite) handledOnce(t *testing.T, sent int) {
	log := ""
	kube.Await(t, "the last live message", func(context.Context) bool {
		log = s.Kubectl(t, "-n", s.ns, "logs", s.object)
		return strings.Contains(log, fmt.Sprint("live-", sent))
	})
	times := map[string]int{}
	for _, number := range regexp.MustCompile(`live-(\d+)`).FindAllStringSubmatch(s.Kubectl(t, "-n", s.ns, "logs", s.object), -1) {
		times[number[1]]++
	}
	for n := 1; n <= sent; n++ {
		if times[strconv.Itoa(n)] != 1 {
			t.Errorf("live message %d of %d was handled %d times", n, sent, times[strconv.Itoa(n)])
		}
	}
	if t.Logf("%d live messages", sent); strings.Contains(log, "test-message") {
		t.Error("the live worker handled a test message")
	}
}

// timeConnected measures for how long the live Redis has a second client in the database of the stray worker.
func (s workerSite) timeConnected(t *testing.T) (stop func() time.Duration) {
	store := redis.NewClient(&redis.Options{Addr: s.brokers + ":6379"})
	ctx, end := context.WithCancel(t.Context())
	var looking sync.WaitGroup
	var first, last time.Time
	looking.Go(func() {
		for next := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-next {
			if strings.Count(store.ClientList(ctx).Val(), " db=5 ") > 1 {
				last = time.Now()
				first = cmp.Or(first, last)
			}
		}
	})
	return func() time.Duration { end(); looking.Wait(); return last.Sub(first) }
}

var (
	celeryTask  = [][2]string{{"task: CHANGE_ME", "task: tasks.digest"}, {`\[\[\]`, `[[1, "test-message"]`}}
	celeryQueue = [2]string{"name: CHANGE_ME", "name: digests"}
	sidekiqJob  = [2]string{`CHANGE_ME", "args": \[`, `DigestJob", "args": [1, "test-message"`}
)

// Each worker is tuned to the end. Then a copy soaks on its own broker for an hour. Live messages flow all the time.
func TestLongWorkers(t *testing.T) {
	whole(t)
	all := newWorkerSite(t)
	for kind, edits := range map[string][][2]string{"sidekiq": {sidekiqJob}, "celery": append(celeryTask, celeryQueue)} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s, file := all.of(t, kind, kind, append(edits, [2]string{`(?m)^  assumed:.*\n`, ""})...)
			stop := s.feed(t, kind)
			t.Run("tune", func(t *testing.T) {
				code, printed := s.tuneWith(t, file, 24, "--max-time", "25m")
				if t.Logf("exit code %d\n%s", code, printed); code != 0 {
					t.Error("no values were confirmed")
				}
			})
			t.Run("hour", func(t *testing.T) { s.soakForAnHour(t, file) })
			s.handledOnce(t, stop())
		})
	}
}

func (s workerSite) soakForAnHour(t *testing.T, file string) {
	file = regexp.MustCompile(`(?s)\nscenarios:.*?\nslos:`).ReplaceAllString(file, "\nscenarios: [{name: soak, kind: soak, rate: 10/s, warmup: 10s, for: 1h}]\nslos:")
	s.writeAll(t, map[string]string{"hour.yaml": regexp.MustCompile(`(?m)^    time: .*`).ReplaceAllString(file, "    time: 3h")})
	code, printed := s.run(t, "check", s.object, "-f", "hour.yaml", "--yes", "-n", s.ns, "--slo", "p90 < 5s", "--slo", "errors < 1%",
		"--load-from", "job", "--metrics", "sidecar", "--image", kube.PlimsollImage, "--allow", "unfenced")
	if t.Logf("exit code %d\n%s", code, printed); code != 0 {
		t.FailNow()
	}
	if o := s.report(t, printed).Trials[0].Observation; o.Window < 59*time.Minute || o.Load.Outcomes["ok"] != o.Load.Hits {
		t.Errorf("after %v: %+v", o.Window, o.Load.Outcomes)
	}
}

func TestWorkers(t *testing.T) {
	tier.E2E(t)
	all, trials := newWorkerSite(t), 1
	for name, c := range map[string]struct {
		kind  string
		edits [][2]string
	}{
		"Sidekiq with a metrics Service": {"sidekiq", [][2]string{sidekiqJob}},
		"Celery with envFrom":            {"celery", append(celeryTask, celeryQueue)},
		"Celery on the live broker": {"celery", append(celeryTask, [][2]string{{`(?s)initContainers:.*?(containers:)`, "$1"}, {`CELERY_BROKER_URL, value: ".*"`, "QUEUE, value: CHANGE_ME"},
			{`.*CELERY_BROKER_.*\n`, ""}, {"CHANGE_ME", "digests-plimsoll"}, {"127.0.0.1", all.brokers}}...)},
	} {
		t.Run(name, func(t *testing.T) {
			s, file := all.of(t, c.kind, c.kind, c.edits...)
			s.Kubectl(t, "-n", s.ns, "rollout", "restart", s.object) // for an empty log
			s.awaitReady(t)
			kube.Await(t, "the old Pod's end", func(context.Context) bool {
				return len(strings.Fields(s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app="+c.kind, "-o", "name"))) == 1
			})
			stop := s.feed(t, c.kind)
			if code, printed := s.tuneWith(t, "", 1); code != 2 || !strings.Contains(printed, "--worker") {
				t.Errorf("without a file: code %d\n%s", code, printed)
			}
			misspelt := strings.NewReplacer("{name: REDIS_URL", "{name: REDIS_ULR", "QUEUE", "QEUE", "BROKER_URL", "BROKER_ULR").Replace(file)
			if code, printed := s.tuneWith(t, misspelt, 1, "--allow", "host="+all.brokers); code != 2 || !strings.Contains(printed, "--allow consumer") {
				t.Errorf("with a misspelt variable: code %d\n%s", code, printed)
			}
			if code, printed := s.tuneWith(t, file, 1, "--live", "--metrics", "metrics-server"); code != 2 || !strings.Contains(printed, "live workers") {
				t.Errorf("--live: code %d\n%s", code, printed)
			}
			before := s.snapshot(t)
			flags := []string{"--max-time", "8m"}
			if strings.Contains(name, "live broker") {
				flags = append(flags, "--allow", "host="+all.brokers)
			}
			code, printed := s.tuneWith(t, file, trials, flags...)
			t.Logf("exit code %d\n%s", code, printed)
			s.handledOnce(t, stop())
			if load := s.shortSearch(t, trials, code, printed).Trials[0].Observation.Load; load == nil || load.Hits == 0 || load.Outcomes["ok"] != load.Hits {
				t.Errorf("not all messages are done: %+v", load)
			}
			s.unchanged(t, before, printed)
			expect.NoSecret(t, s.dir, printed, "heartbeat=7531")
		})
	}
	t.Run("a copy that connects to the live broker is stopped", func(t *testing.T) {
		s, file := all.of(t, "stray", "redis-list", [2]string{"CHANGE_ME", "n"}, [2]string{"# replies: NAME", "replies: done"})
		before, address := s.snapshot(t), s.Kubectl(t, "-n", s.ns, "get", "service/store", "-o", "jsonpath={.spec.clusterIP}")+":6379"
		stop := s.timeConnected(t)
		code, printed := s.tuneWith(t, file, 1, "--allow", "host=store")
		if t.Logf("the copy was connected for %v\n%s", stop(), printed); code != 3 || !strings.Contains(printed, address) || !strings.Contains(printed, "--allow broker") {
			t.Errorf("code %d, want 3 and the address %s", code, address)
		}
		s.unchanged(t, before, printed)
	})
	for name, stays := range map[string]bool{"digests": true, "digests-plimsoll": false} {
		channel, err := all.rabbit.Channel()
		if err == nil {
			_, err = channel.QueueDeclarePassive(name, true, false, false, false, nil)
		}
		if (err == nil) != stays {
			t.Errorf("queue %s: %v", name, err)
		}
	}
}

package workers

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// work is how long the workers of this file hold a message. They take it at once, as with a large prefetch.
const work = 200 * time.Millisecond

// task is the least time of one in apps/.
const task = 20 * time.Millisecond

func TestUnreachableBroker(t *testing.T) {
	address := "127.0.0.1:" + freePort(t)
	for _, keys := range []string{"broker: redis-stream, group: plimsoll, url: redis://", "broker: kafka, group: plimsoll, url: kafka://",
		"broker: rabbitmq, taken_is_done: true, url: amqp://"} {
		newLoad(t, keys+address, plainMessage).refused(t, "connection refused")
	}
}

func TestRedisList(t *testing.T) {
	t.Parallel()
	address, ctx := startRedis(t, "--requirepass", "open-sesame"), t.Context()
	client := redis.NewClient(&redis.Options{Addr: address, Password: "open-sesame"})
	keys := "broker: redis-list, url: redis://" + address + ", " + plainMessage
	newLoad(t, keys, "taken_is_done: true, password: closed").refused(t, "WRONGPASS")
	l := newLoad(t, keys, "replies: plimsoll-done, password: open-sesame")
	must(t, client.LPush(ctx, "plimsoll", "not ours").Err())
	l.refused(t, "not empty")
	must(t, client.Rename(ctx, "plimsoll", "live").Err())
	release := l.claim(t)
	if r := l.await(t, 300*time.Millisecond); !r.Unread {
		t.Errorf("without a worker: %+v", r)
	}
	var silent atomic.Bool
	go func() {
		for ctx.Err() == nil {
			if m := client.BRPop(ctx, time.Second, "plimsoll").Val(); m != nil && !silent.Load() {
				time.AfterFunc(work, func() { client.LPush(ctx, "plimsoll-done", m[1]) })
			}
		}
	}()
	l.all(t, loadgen.OK, work)
	l.refused(t, "not the only consumer")
	silent.Store(true)
	l.all(t, loadgen.Timeout, 0)
	newLoad(t, keys, "taken_is_done: true, password: open-sesame").all(t, loadgen.OK, 0)
	release()
	if left := fmt.Sprint(client.Keys(ctx, "*").Val()); left != "[live]" {
		t.Errorf("left: %s", left)
	}
}

func TestRedisStream(t *testing.T) {
	t.Parallel()
	address, ctx := startRedis(t), t.Context()
	client := redis.NewClient(&redis.Options{Addr: address})
	l := newLoad(t, "broker: redis-stream, group: plimsoll, failures: plimsoll-dead, url: redis://"+address, plainMessage)
	release := l.claim(t)
	var outcome atomic.Value
	go func() {
		for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
			for _, s := range client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "plimsoll", Consumer: "c", Streams: []string{"plimsoll", ">"}, Count: 1}).Val() {
				time.AfterFunc(work, func() {
					if outcome.Load() == loadgen.Failed {
						client.XAdd(ctx, &redis.XAddArgs{Stream: "plimsoll-dead", Values: s.Messages[0].Values})
					}
					if outcome.Load() != loadgen.Timeout {
						client.XAck(ctx, "plimsoll", "plimsoll", s.Messages[0].ID)
					}
				})
			}
		}
	}()
	for _, want := range []loadgen.Outcome{loadgen.OK, loadgen.Failed, loadgen.Timeout} {
		outcome.Store(want)
		l.all(t, want, work)
	}
	must(t, client.XGroupCreate(ctx, "plimsoll", "live", "$").Err())
	if r := l.send(t); r.Hits > 0 || !strings.Contains(fmt.Sprint(r.Invalid), `group "live"`) {
		t.Errorf("with a second group: %d messages, %v", r.Hits, r.Invalid)
	}
	release()
	if left := client.Keys(ctx, "*").Val(); len(left) > 0 {
		t.Errorf("left: %s", left)
	}
}

func TestSidekiq(t *testing.T) {
	t.Parallel()
	url, dir := "redis://"+startRedis(t)+"/3", t.TempDir()
	hook, sample := filepath.Join(dir, "hook.rb"), filepath.Join(dir, "saved.jsonl")
	must(t, os.WriteFile(hook, []byte(scenarios.SidekiqHook), 0o644))
	must(t, os.WriteFile(sample, []byte(`{"class":"DigestJob","args":[1,"a"],"jid":"0a1b","queue":"live","retry":true}`), 0o644))
	start(t, []string{"REDIS_URL=" + url, "RUBYOPT=-r" + hook}, "/usr/bin/sidekiq", "-r", "./jobs.rb", "-q", "plimsoll")
	keys := "broker: redis-list, framework: sidekiq, url: " + url
	newLoad(t, keys, "messages: [{name: m, sample: "+sample+"}]").all(t, loadgen.OK, task)
	r := newLoad(t, keys, `messages: [{name: m, body: '{"class": "NoJob", "args": []}'}]`).all(t, loadgen.Failed, 0)
	if !strings.Contains(r.Errors[loadgen.Failed], "NameError") {
		t.Errorf("the cause is missing: %v", r.Errors)
	}
}

// The hook is the one that init writes, and the worker's code names another Redis.
func TestRailsJobsThatAreRetriedOrDiscardedFail(t *testing.T) {
	tier.Integration(t)
	t.Parallel()
	if _, err := os.Stat("/usr/share/doc/ruby-activejob"); err != nil {
		t.Skip("Active Job is missing: test/workers/install.sh")
	}
	file, err := scenarios.InitWorker(scenarios.InitCommand([]string{"w"}, ""), scenarios.WorkerGuess{Kind: "sidekiq"})
	must(t, err)
	_, text, _ := strings.Cut(string(file), "end of each job:")
	text, _, _ = strings.Cut(text, "RUBYOPT")
	url, hook := "redis://"+startRedis(t), filepath.Join(t.TempDir(), "hook.rb")
	must(t, os.WriteFile(hook, []byte(strings.ReplaceAll(text, "        #   ", "")), 0o644))
	start(t, []string{"IN_CODE=redis://" + startRedis(t, "--requirepass", "of-the-live-one"), "PLIMSOLL_REDIS_URL=" + url, "RUBYOPT=-r" + hook},
		"/usr/bin/sidekiq", "-r", "./rails_jobs.rb", "-q", "plimsoll")
	for raises, want := range map[string]loadgen.Outcome{"null": loadgen.OK, `"IOError"`: loadgen.Failed, `"KeyError"`: loadgen.Failed} {
		r := newLoad(t, "broker: redis-list, framework: sidekiq, url: "+url, `messages: [{name: m, body: '{"class": "ActiveJob::QueueAdapters::SidekiqAdapter::JobWrapper",
			"args": [{"job_class": "RecordJob", "queue_name": "plimsoll", "executions": 0, "exception_executions": {}, "arguments": [`+raises+`]}]}'}]`).all(t, want, 0)
		if want == loadgen.Failed && !strings.Contains(r.Errors[want], strings.Trim(raises, `"`)) {
			t.Errorf("the cause is missing: %v", r.Errors)
		}
	}
}

func TestAWorkerThatPopsFromTheLeftGetsTheOldestFirst(t *testing.T) {
	t.Parallel()
	address, ctx := startRedis(t), t.Context()
	client := redis.NewClient(&redis.Options{Addr: address, PoolSize: 1})
	l := newLoad(t, "broker: redis-list, taken_is_done: true, url: redis://"+address, `messages: [{name: m, body: "{{.hit}}"}]`)
	client.LPop(ctx, "plimsoll")
	taken := make(chan []string, 1)
	go func() {
		other := redis.NewClient(&redis.Options{Addr: address})
		for ctx.Err() == nil && other.LLen(ctx, "plimsoll").Val() < 10 {
			time.Sleep(time.Millisecond)
		}
		taken <- client.LPopCount(ctx, "plimsoll", 10).Val()
		for client.BLPop(ctx, time.Second, "plimsoll"); ctx.Err() == nil; client.BLPop(ctx, time.Second, "plimsoll") {
		}
	}()
	l.all(t, loadgen.OK, 0)
	all := <-taken
	first, _ := strconv.Atoi(all[0])
	if last, _ := strconv.Atoi(all[9]); first >= last {
		t.Errorf("the worker got them in this order: %v", all)
	}
}

// The worker's own flag names another broker, and the variables that init writes win over it.
func testCelery(t *testing.T, broker, url string) {
	need(t, "/usr/bin/celery")
	start(t, []string{"CELERY_BROKER_READ_URL=" + url, "CELERY_BROKER_WRITE_URL=" + url, "CELERY_WORKER_TASK_EVENTS=true"},
		"/usr/bin/python3", "-m", "celery", "-A", "tasks", "-b", "redis://127.0.0.1:"+freePort(t), "worker", "-c", "2", "-Q", "plimsoll", "--without-mingle")
	keys := "framework: celery, broker: " + broker + ", url: " + url + ", messages: [{name: m, headers: {task: tasks.digest}"
	newLoad(t, keys, `body: '[[1, "a"], {}, {}]'}]`).all(t, loadgen.OK, task)
	saved := filepath.Join(t.TempDir(), "saved.json") // as Redis holds [[1, "a"], {}, {}]
	must(t, os.WriteFile(saved, []byte(`{"body": "W1sxLCAiYSJdLCB7fSwge31d", "headers": {"task": "tasks.digest"}, "properties": {"body_encoding": "base64"}}`), 0o644))
	newLoad(t, strings.Replace(keys, ", headers: {task: tasks.digest}", "", 1), "sample: "+saved+"}]").all(t, loadgen.OK, task)
	if r := newLoad(t, keys, `body: '[[], {}, {}]'}]`).all(t, loadgen.Failed, 0); !strings.Contains(r.Errors[loadgen.Failed], "TypeError") {
		t.Errorf("the cause is missing: %v", r.Errors)
	}
}

func TestCeleryOnRedis(t *testing.T) {
	t.Parallel()
	testCelery(t, "redis-list", "redis://"+startRedis(t)+"/2")
}

func TestRabbitMQ(t *testing.T) {
	t.Parallel()
	need(t, "/usr/lib/rabbitmq/bin/rabbitmq-server")
	port, management := freePort(t), freePort(t)
	start(t, nil, "bash", "rabbitmq.sh", t.TempDir(), "127.0.0.1", port, management)
	url := "amqp://" + awaitPort(t, port)
	keys := "broker: rabbitmq, url: " + url + ", " + plainMessage
	t.Run("wrong password", func(t *testing.T) {
		newLoad(t, keys, "taken_is_done: true, password: closed").refused(t, "username or password not allowed")
	})
	l := newLoad(t, keys, "replies: plimsoll-done, failures: plimsoll-dead")
	connection, err := amqp.Dial(url)
	must(t, err)
	c, err := connection.Channel()
	must(t, err)
	_, err = c.QueueDeclare("plimsoll-dead", true, false, false, false, nil)
	must(t, err)
	release := l.claim(t)
	_, err = c.QueueDeclare("plimsoll", true, false, false, false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "plimsoll-dead"})
	must(t, err)
	messages, err := c.Consume("plimsoll", "", false, false, false, false, nil)
	must(t, err)
	var failing atomic.Bool
	go func() {
		for m := range messages {
			time.AfterFunc(work, func() {
				if failing.Load() {
					_ = m.Reject(false)
					return
				}
				_ = c.Publish("", m.ReplyTo, false, false, amqp.Publishing{CorrelationId: m.CorrelationId})
				_ = m.Ack(false)
			})
		}
	}()
	l.all(t, loadgen.OK, work)
	l.refused(t, "not the only consumer")
	t.Run("acknowledgements", func(t *testing.T) {
		tier.E2E(t)
		newLoad(t, keys, "management: http://"+awaitPort(t, management)).all(t, loadgen.OK, work)
	})
	newLoad(t, keys, "taken_is_done: true").all(t, loadgen.OK, 0)
	failing.Store(true)
	l.all(t, loadgen.Failed, 0)

	l.Scenario.Stages[0].For = 5 * time.Minute
	l.OnStart = func(time.Time) { _, _ = c.Consume("plimsoll", "stranger", true, false, false, false, nil) }
	if r, err := loadgen.Run(t.Context(), l.Plan); err != nil || r.Complete || !strings.Contains(fmt.Sprint(r.Invalid), "not the only consumer") {
		t.Errorf("a second consumer did not end the load: %v %v", err, r.Invalid)
	}
	release()
	for name, stays := range map[string]bool{"plimsoll": false, "plimsoll-done": false, "plimsoll-dead": true} {
		c, err := connection.Channel()
		must(t, err)
		if _, err := c.QueueDeclarePassive(name, true, false, false, false, nil); (err == nil) != stays {
			t.Errorf("queue %s: %v", name, err)
		}
	}
	t.Run("Celery", func(t *testing.T) { testCelery(t, "rabbitmq", url) })
}

// No real Kafka can be installed from a package, so franz-go's kfake stands in for it.
func TestKafka(t *testing.T) {
	t.Parallel()
	t.Run("classic groups", func(t *testing.T) { testKafka(t, t.Context()) })
	//lint:ignore SA1029 the client asks for this key
	newer := context.WithValue(t.Context(), "opt_in_kafka_next_gen_balancer_beta", true)
	t.Run("the new group protocol", func(t *testing.T) { testKafka(t, newer) })
}

func testKafka(t *testing.T, ctx context.Context) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.DefaultNumPartitions(3), kfake.SeedTopics(1, "live"),
		kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-256", "tester", "open-sesame"))
	must(t, err)
	t.Cleanup(cluster.Close)
	address := cluster.ListenAddrs()[0]
	keys := "broker: kafka, failures: plimsoll-dead, url: kafka://tester@" + address + ", " + plainMessage
	newLoad(t, keys, "group: plimsoll, password: closed").refused(t, "password")
	l := newLoad(t, keys, "group: plimsoll, password: open-sesame, partitions: 6")
	release := l.claim(t)
	worker, err := kgo.NewClient(kgo.WithContext(ctx), kgo.SeedBrokers(address), kgo.SASL(scram.Auth{User: "tester", Pass: "open-sesame"}.AsSha256Mechanism()),
		kgo.ConsumerGroup("plimsoll"), kgo.ConsumeTopics("plimsoll"), kgo.DisableAutoCommit(), kgo.HeartbeatInterval(100*time.Millisecond),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.MetadataMaxAge(time.Second))
	must(t, err)
	t.Cleanup(worker.Close)
	if topics, err := kadm.NewClient(worker).ListTopics(ctx, "plimsoll"); err != nil || len(topics["plimsoll"].Partitions) != 6 {
		t.Errorf("want 6 partitions before the worker reads: %v, %v", topics, err)
	}
	var outcome atomic.Value
	go func() {
		for ctx.Err() == nil {
			records := worker.PollFetches(ctx).Records()
			time.Sleep(work)
			for _, r := range records {
				if outcome.Load() == loadgen.Failed {
					worker.ProduceSync(ctx, &kgo.Record{Topic: "plimsoll-dead", Value: r.Value})
				}
			}
			if outcome.Load() != loadgen.Timeout {
				_ = worker.CommitRecords(ctx, records...)
			}
		}
	}()
	for _, want := range []loadgen.Outcome{loadgen.OK, loadgen.Failed, loadgen.Failed, loadgen.Timeout} {
		outcome.Store(want)
		l.all(t, want, work)
	}
	l.refused(t, "not the only consumer")
	newLoad(t, keys, "group: plimsoll-2, password: open-sesame").refused(t, `group "plimsoll" reads it`)
	release()
	if left, err := kadm.NewClient(worker).ListTopics(ctx); err != nil || fmt.Sprint(left.Names()) != "[live]" {
		t.Errorf("left: %v %v", left.Names(), err)
	}
}

func TestFailureAfterAMessageIsTaken(t *testing.T) {
	t.Parallel()
	address, ctx := startRedis(t), t.Context()
	client := redis.NewClient(&redis.Options{Addr: address})
	l := newLoad(t, "broker: redis-list, taken_is_done: true, failures: plimsoll-dead, url: redis://"+address, plainMessage)
	go func() {
		for ctx.Err() == nil {
			if m := client.BRPop(ctx, time.Second, "plimsoll").Val(); m != nil {
				time.AfterFunc(work, func() { client.LPush(ctx, "plimsoll-dead", m[1]) })
			}
		}
	}()
	l.Scenario.Stages[0].For = time.Minute
	if r := l.send(t); !strings.Contains(fmt.Sprint(r.Invalid), "failed a message after") {
		t.Errorf("the worker fails every message, and the load has %v, %v", r.Outcomes, r.Invalid)
	}
}

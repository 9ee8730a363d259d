package scenarios

import (
	"slices"
	"strings"
	"testing"
)

const workerFile = `
workload: {kind: local, name: w, containers: [{name: w, command: [w, jobs-plimsoll]}]}
traffic:
  queue: {broker: redis-list, url: "redis://r", password: hunter2, name: jobs-plimsoll, replies: plimsoll-done,
    messages: [{name: m, body: "{{.uuid}}"}]}
scenarios: [{name: s, kind: soak, rate: 20/s, for: 1m}]
slos: [p99 < 1s, backlog < 10]`

func TestQueueMistakes(t *testing.T) {
	if f, err := Read("f", []byte(workerFile), Environment{}); err != nil || !slices.Contains(f.Secrets(), "hunter2") {
		t.Fatalf("%v, secrets %q", err, f.Secrets())
	}
	for _, c := range [][3]string{
		{"name: jobs-plimsoll", "name: jobs", "may be in live use"},
		{"plimsoll-done", "done", "may be in live use"},
		{"[w, jobs-plimsoll]", "[w]", "may take real messages"},
		{"[w, jobs-plimsoll]", "[w, -r./jobs-plimsoll.rb]", "may take real messages"},
		{"[w, jobs-plimsoll]", "[w, 'jobs,jobs-plimsoll']", "may take real messages"},
		{"local, name: w, containers: [{name: w, command: [w, jobs-plimsoll]}]", "kubernetes, object: deploy/w, containers: [{name: w}]", "copy_patch"},
		{"redis://r", "redis://:hunter2@r", "holds a password"},
		{"redis://r", "amqp://:hunter2@r", "write redis://"},
		{"replies: plimsoll-done,", "", "sees that a message is done"},
		{"redis-list", "redis-stream", "need the worker's group"},
		{"{{.uuid}}", "x", "name a message by its UUID"},
		{"name: jobs-plimsoll", "name: jobs-plimsoll, partitions: 2", "is for kafka"},
		{"p99 < 1s", "p99 < 1m", "raise traffic.timeout"},
		{"traffic:", "traffic:\n  hits: [{name: h}]", "is for requests"},
	} {
		_, err := Read("f", []byte(strings.Replace(workerFile, c[0], c[1], 1)), Environment{})
		if err == nil || !strings.Contains(err.Error(), c[2]) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: got %v, want %q", c[1], err, c[2])
		}
	}
}

func TestInitWorkerIsValidOnceFilled(t *testing.T) {
	w := Workload{Object: "deploy/w", Namespace: "n", Replicas: 1, Containers: []Container{{Name: "w"}}}
	for container, file := range map[string][]byte{"w": InitObject(w, Guess{Rate: 5}), "": InitCommand([]string{"w", "plimsoll"}, "")} {
		for _, kind := range WorkerKinds() {
			text, err := InitWorker(file, WorkerGuess{Kind: kind, Container: container})
			if _, unread := Read("f", text, Environment{}); err != nil || unread == nil || !strings.Contains(unread.Error(), unfilled) {
				t.Errorf("%s: %v, %v", kind, err, unread)
			}
			filled := strings.NewReplacer("partitions: "+unfilled, "partitions: 2", unfilled, "plimsoll_x", "# replies: NAME", "replies: plimsoll_y").Replace(string(text))
			if f, err := Read("f", []byte(filled), Environment{}); err != nil || f.Traffic.Queue.InPod != (container != "") {
				t.Errorf("%s: %v\n%s", kind, err, filled)
			}
		}
	}
}

func TestSecondQueueOfALocalWorkerIsSeen(t *testing.T) {
	for flags, another := range map[string]bool{"-q, jobs-plimsoll": false, "--queue=default, -q, jobs-plimsoll": true} {
		text := strings.NewReplacer("[w, jobs-plimsoll]", "[w, "+flags+"]", "replies: plimsoll-done", "framework: sidekiq").Replace(workerFile)
		if f, err := Read("f", []byte(text), Environment{}); err != nil || f.Traffic.Queue.ReadsAnother(f.Workload.Containers[0]) != another {
			t.Errorf("%s: %v", flags, err)
		}
	}
}

func TestALocalWorkerIsPointedAtTheTestBroker(t *testing.T) {
	for kind, wanted := range map[string][]string{
		"sidekiq": {"add -q plimsoll.", `REDIS_URL: "redis://127.0.0.1"`},
		"celery":  {"add -Q plimsoll.", `CELERY_BROKER_URL: "amqp://127.0.0.1"`},
		"kafka":   {"only the test queue, plimsoll."},
	} {
		text, err := InitWorker(InitCommand([]string{"w"}, ""), WorkerGuess{Kind: kind})
		for _, want := range wanted {
			if err != nil || !strings.Contains(string(text), want) {
				t.Errorf("%s lacks %q: %v\n%s", kind, want, err, text)
			}
		}
	}
}

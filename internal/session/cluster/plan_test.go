package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

// guessed is a file as check and tune make it for deploy/web with three replicas.
func guessed(t *testing.T) scenarios.File {
	t.Helper()
	text := scenarios.InitObject(scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 3, Port: 8080, Containers: []scenarios.Container{{Name: "app"}}},
		scenarios.Guess{Path: "/healthz", Rate: 150, SLOs: scenarios.GuessedSLOs(), Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}})
	file, err := scenarios.Read("web.plimsoll.yaml", text, scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	return file.OnePod()
}

func TestCopyPlan(t *testing.T) {
	file := guessed(t)
	target, err := deployed.ParseTarget("shop", "deploy/web")
	if err != nil {
		t.Fatal(err)
	}
	served, alone := kube.Plan{Copy: "deploy/web-plimsoll", Services: []string{"Service web"}}, kube.Plan{Copy: "deploy/web-plimsoll"}
	golden.Check(t, "testdata/plan-check.txt",
		copyPlan(target, served, file, Estimate{Trials: 1, Time: 4 * time.Minute}, nil, true).short.String())
	file.Traffic.Assumed = nil
	file.Traffic.Hits = append(file.Traffic.Hits, scenarios.Hit{Method: "POST", Path: "/orders"})
	golden.Check(t, "testdata/plan-tune.txt",
		copyPlan(target, alone, file, Estimate{Trials: 10, Time: 36 * time.Minute}, nil, false).short.String())
}

func TestPlanOfAWorker(t *testing.T) {
	target, err := deployed.ParseTarget("shop", "deploy/worker")
	if err != nil {
		t.Fatal(err)
	}
	file, queue := guessed(t), scenarios.WorkerQueue("sidekiq")
	queue.Name, file.Traffic.Queue, file.Workload.CopyPatch = "default", &queue, scenarios.NewSecret("{}")
	plan := kube.Plan{Copy: "deploy/worker-plimsoll", Worker: true, Unread: []string{"Secret shop"},
		Conduct: deployed.Conduct{Consumer: "container w runs Sidekiq"},
		Patched: []string{"replaces variable REDIS_URL of container w", "adds variable DATABSE_URL to container w"}}
	named := dependenciesNamed("test-redis secret/shop")
	plan.Sharing = allow.Decide("workload.copy_patch changes it", named, allow.List{}, false)
	golden.Check(t, "testdata/plan-worker.txt",
		copyPlan(target, plan, file, Estimate{Trials: 1, Time: 4 * time.Minute}, nil, true).short.String())
}

func TestAUsualPlanIsShort(t *testing.T) {
	target, err := deployed.ParseTarget("shop", "deploy/web")
	if err != nil {
		t.Fatal(err)
	}
	plan := kube.Plan{Copy: "deploy/web-plimsoll", CopyService: "copy", Services: []string{"Service web"}, Unseen: "NetworkPolicies"}
	estimate := Estimate{Trials: 8, Time: 8 * time.Minute, Most: 90 * time.Minute, Bursts: true}
	text := copyPlan(target, plan, guessed(t), estimate, []preflight.Missing{{What: "VPAs"}}, true)
	short := text.short.String()
	lines := slices.Collect(strings.Lines(short))
	if len(lines) > 9 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 101 }) ||
		!strings.Contains(short, "live databases") || !strings.Contains(short, "briefly up to 150/s") {
		t.Errorf("want 9 lines of 100 columns at most, with what is shared and the highest rate:\n%s", short)
	}
	for _, want := range []string{"VPAs", "NetworkPolicies", "Service copy"} {
		if !strings.Contains(text.details.String(), want) {
			t.Errorf("the details lack %q", want)
		}
	}
}

func TestPlanNamesTheLoadTool(t *testing.T) {
	file := guessed(t)
	file.Traffic.Hits, file.Traffic.Command = nil, []string{"k6", "run", "test.js"}
	if got, want := sent(file), "the requests of k6, at up to 50/s"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestPlanNamesTheRareRequests(t *testing.T) {
	file := guessed(t)
	file.Traffic.Hits = []scenarios.Hit{{Method: "GET", Path: "/", Weight: 1000},
		{Method: "GET", Path: "/export/{{.id}}{{.query}}", Weight: 1}, {Method: "POST", Path: "/orders", Weight: 1}}
	text := &planLines{}
	text.repeats(file)
	golden.Check(t, "testdata/plan-rare.txt", text.short.String())
	file.Traffic.RepeatRare, text = scenarios.RepeatNone, &planLines{}
	if text.repeats(file); text.short.Len() > 0 {
		t.Errorf("nothing is repeated, and the plan says %q", text.short.String())
	}
}

package pods

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// TestRuntimesAreRead runs two trials on copies of the services whose Pod's spec says nothing of their heap. After their install.sh:
//
//	PLIMSOLL_TIER=proof go test ./test/oracle/pods -timeout 30m -run TestRuntimesAreRead \
//	  -args -state=$PWD/.cache/oracle/runtime
func TestRuntimesAreRead(t *testing.T) {
	tier.Proof(t, "go test with PLIMSOLL_TIER=proof and -state, after make hold")
	start := newProofs(t)
	for _, h := range chosenServices(t) {
		if h.name == "dotnet" || strings.HasPrefix(h.name, "tomcat-g1") {
			t.Run(h.name, func(t *testing.T) { start(t, h, "runtime").readRuntime() })
		}
	}
}

func (p *proof) readRuntime() {
	t, app, jvm := p.t, []string{"app"}, p.name != "dotnet"
	bed := p.openCopy(p.begin("runtime"))
	for _, step := range []trial.Step{{Scenario: "short"}, {Scenario: "soak", FullHeaps: app, CollectedHeaps: app}} {
		limit := scenarios.Bytes(1024-200*len(step.FullHeaps)) * scenarios.MiB
		step.Settings = trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 50, MemoryRequest: limit, MemoryLimit: limit}}}
		o, err := bed.Runner.RunTrial(p.ctx, step)
		must(t, err)
		if len(o.Programs) != 1 || o.Programs[0].Heap == nil || len(o.Seconds) == 0 {
			t.Fatalf("programs %+v, kills %+v, doubts %+v", o.Programs, o.Kills, o.Invalid)
		}
		heap, last := *o.Programs[0].Heap, o.Seconds[len(o.Seconds)-1].Containers[0]
		var live []scenarios.Bytes
		for _, s := range o.Seconds {
			if c := s.Containers[0]; c.LiveData != nil {
				live = append(live, *c.LiveData/scenarios.KiB*scenarios.KiB)
			}
		}
		live = slices.Compact(live)
		t.Logf("%s: %+v; anonymous %dMi; live %v; %.0f hits/s", step.Scenario, heap, *last.Anonymous/scenarios.MiB, live, o.Load.Throughput)
		if heap.Share != 0.75 || heap.Fillable != jvm {
			t.Errorf("want 75%% of the limit")
		}
		if step.Scenario == "soak" && o.Load.Throughput == 0 { // a page may take all of the short trial to compile
			t.Error("no hit was answered")
		}
		if collected := jvm && step.CollectedHeaps != nil; collected != (len(live) > 0) || collected && *last.Anonymous < heap.Ceiling(limit) {
			t.Errorf("want live data in a full heap: %v", collected)
		}
	}
}

func (p *proof) openCopy(dir string) *testbed.Testbed {
	t, path := p.t, p.generate(dir)
	keys := readKeys(t, path)
	keys["traffic"] = readKeys(t, p.file())["traffic"]
	more := fmt.Sprintf("slos: [errors < 1%%]\nscenarios: [{name: short, kind: ramp, from: %[1]d/s, warmup: 5s, stages: [{to: %[1]d/s, for: 15s}]}, "+
		"{name: soak, kind: soak, rate: %[1]d/s, warmup: 5s, for: 90s}]", p.rate)
	if p.hits != "" {
		more += "\ntraffic: {timeout: 5s, hits: " + p.hits + "}"
	}
	writeKeys(t, path, keys, more)
	text, err := os.ReadFile(path)
	must(t, err)
	file, err := scenarios.Read(path, text, scenarios.Environment{Dir: dir, LookupEnv: os.LookupEnv})
	must(t, err)
	flags := kubernetes.Flags()
	flags.KubeConfig, flags.Namespace = &p.cluster.Kubeconfig, &p.namespace
	bed, err := cluster.Open(p.ctx, cluster.Request{
		Config:  cluster.Config{Kubectl: flags, Image: p.image, Load: load.Config{From: load.Here}},
		Trials:  cluster.Trials{Search: true, Expect: func(trial.Goal) cluster.Estimate { return cluster.Estimate{Trials: 2} }},
		Confirm: func(context.Context) error { return nil }, Tell: event.All(),
	}, file)
	must(t, err)
	t.Cleanup(func() { must(t, bed.Close()) })
	return bed
}

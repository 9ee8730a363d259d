package kube

import (
	"slices"
	"testing"
	"time"

	workload "github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// open takes the workload of s over, and gives it back after the test.
func (s site) open(t *testing.T) *workload.Kube {
	t.Helper()
	return take(t, s.client(t), s.twoReplicas())
}

func (s site) twoReplicas() scenarios.File {
	return scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes, Object: s.object, Namespace: s.ns, Replicas: 2,
		Startup: time.Minute, Containers: []scenarios.Container{{Name: "app", Tune: true}}}}
}

// apply puts a CPU limit in force and tells whether the replicas are new.
func apply(t *testing.T, k *workload.Kube, cpu scenarios.MilliCPU, fresh bool) (restarted bool) {
	t.Helper()
	const memory = 64 * scenarios.MiB
	settings := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 50, CPULimit: cpu, MemoryRequest: memory, MemoryLimit: memory}}}
	restarted, err := k.Apply(t.Context(), settings, fresh)
	if err != nil {
		t.Fatal(err)
	}
	if _, ready, err := k.AwaitReady(t.Context()); err != nil || !ready {
		t.Fatalf("ready %v, %v", ready, err)
	}
	if doubts := k.Doubts(); len(doubts) > 0 {
		t.Errorf("doubts %v", doubts)
	}
	return restarted
}

// Pods stay for the next trial, unless their settings change or it needs fresh ones.
func TestPodsAreKept(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	k := s.open(t)
	var before []string
	for _, c := range []struct {
		name      string
		cpu       scenarios.MilliCPU
		fresh     bool
		restarted bool
	}{{"the first", 400, false, true}, {"the same", 400, false, false}, {"fresh ones", 400, true, true}, {"another limit", 700, false, true}} {
		restarted := apply(t, k, c.cpu, c.fresh)
		var now []string
		for _, i := range k.Instances() {
			now = append(now, i.Pod.ContainerID)
		}
		if restarted != c.restarted || len(now) != 2 || slices.Contains(now, "") || slices.Equal(now, before) == c.restarted {
			t.Errorf("%s: restarted %v, containers %q, before %q", c.name, restarted, now, before)
		}
		before = now
	}
	if ends := k.Exits(); len(ends) > 0 {
		t.Errorf("nobody's fault, yet %v", ends)
	}
}

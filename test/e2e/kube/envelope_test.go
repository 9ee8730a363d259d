package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// A hit uses 5 ms of CPU on any machine, so one Pod of 100m can't carry the peak.
func TestLongEnvelope(t *testing.T) {
	tier.Proof(t, "make e2e-long")
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.write(t, file{Trials: 1, Replicas: 2, Hit: "/?burn=5ms", Rate: 20, SLOs: "[p90 < 2s]"})
	s.loadPlimsoll(t)
	before := s.snapshot(t)
	code, printed := s.run(t, "envelope", "deploy/web", "-f", "scenarios.yaml", "--yes", "--cpu", "100m,200m", "--max-replicas", "2", "--max-rate", "24/s",
		"--image", kube.PlimsollImage, "-o", "hpa=hpa.yaml", "-o", "patch=patch.yaml")
	t.Log(printed)
	s.unchanged(t, before, printed)
	r := s.report(t, printed)
	if code != 0 || !r.Result.Verified || !strings.Contains(printed, "up to 2 Pods") || !strings.Contains(printed, "calls of up to 24/s") {
		t.Fatalf("code %d; wanted: 0, a plan with the Pods and their load, and a confirmed result", code)
	}
	if !slices.ContainsFunc(r.Trials, func(x trial.Trial) bool {
		o := x.Observation
		return x.Step.Replicas == 2 && x.Verdict.Judgement == trial.Pass && len(o.Containers) == 2 && *o.Containers[0].CPU > 0.03 && *o.Containers[1].CPU > 0.03
	}) {
		t.Error("no trial passed with two Pods that both worked")
	}
	s.Kubectl(t, "-n", s.ns, "patch", s.object, "--dry-run=server", "--patch-file", filepath.Join(s.dir, "patch.yaml"))
	if code, printed := s.run(t, "apply", "--yes"); code != 0 {
		t.Fatalf("apply: code %d\n%s", code, printed)
	}
	if got, want := s.shape(t), fmt.Sprintf("%d %v", r.Result.Replicas, r.Result.Settings[0].CPULimit); got != want {
		t.Errorf("replicas and CPU are %s, want %s", got, want)
	}
	hpa, err := os.ReadFile(filepath.Join(s.dir, "hpa.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	s.Apply(t, s.ns, string(hpa))
}

// shape is the replicas and the CPU limit, as "2 500m".
func (s site) shape(t *testing.T) string {
	t.Helper()
	return s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", "jsonpath={.spec.replicas} {.spec.template.spec.containers[0].resources.limits.cpu}")
}

func TestApplySetsTheReplicasOfAnEnvelope(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	replicas := func(n int) func(*reports.Run) {
		return func(r *reports.Run) { r.Envelope, r.Result.Result.Replicas = &envelope.Envelope{}, n }
	}
	want := func(shape string) {
		t.Helper()
		if got := s.shape(t); got != shape {
			t.Fatalf("replicas and CPU are %s, want %s", got, shape)
		}
	}
	s.found(t, 1, replicas(3))
	s.apply(t, 1, "the change was undone", "--yes", "--timeout", "20s")
	want("2 1")
	s.awaitReady(t)
	s.found(t, 90, replicas(1))
	s.apply(t, 0, "replicas 2 → 1, after the rollout", "--yes")
	want("1 600m")
	s.found(t, 90, replicas(2))
	s.apply(t, 0, "replicas 1 → 2", "--yes")
	want("2 600m")
	s.Kubectl(t, "-n", s.ns, "autoscale", s.object, "--min", "2", "--max", "2")
	s.found(t, 90, func(r *reports.Run) {
		r.Envelope, r.Result.Result.Replicas = &envelope.Envelope{ScaledBy: "HPA web"}, 3
		r.Result.Result.Settings[0].CPULimit = 500
	})
	s.apply(t, 3, "HPA web allows 2", "--yes")
	want("2 600m")
}

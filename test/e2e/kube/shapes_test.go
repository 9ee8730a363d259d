package kube

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// shaped is the workload with more in the spec of its Pods.
func shaped(kind, fields string) string {
	return strings.Replace(workloadOf(kind, ""), "spec: {terminationGrace", "spec: {"+fields+", terminationGrace", 1)
}

// onBoth runs one trial on a copy and one on the object itself, and calls check with each. Nothing stays changed.
func (s site) onBoth(t *testing.T, f file, check func(t *testing.T, tried trial.Trial, printed string), args ...string) {
	t.Helper()
	f.Trials = 1
	s.write(t, f)
	before := s.snapshot(t)
	for _, on := range []string{"--live=false", "--live"} {
		t.Run(on, func(t *testing.T) {
			code, printed := s.run(t, slices.Concat([]string{"tune", s.object, "-f", "scenarios.yaml", "--yes", "--allow", "stateful", on}, args)...)
			check(t, s.loadedTrial(t, code, printed), printed)
			s.unchanged(t, before, printed)
		})
	}
}

// loadedTrial is the first trial of a run, which had its settings and answered hits.
func (s site) loadedTrial(t *testing.T, code int, printed string) trial.Trial {
	t.Helper()
	r := s.report(t, printed)
	if code != 3 || !r.searchedOnce() || !strings.Contains(printed, "  1  ") {
		t.Fatalf("code %d, want 3, as one trial finds no limits: %s\n%s", code, brief(r), printed)
	}
	if o := r.Trials[0].Observation; o.Load == nil || o.Load.Throughput == 0 || o.Has(trial.SettingsDiffer) || o.Has(trial.NotReached) {
		t.Fatalf("no trial with answers at its settings: %s\n%s", brief(r), printed)
	}
	return r.Trials[0]
}

// applyFound runs plimsoll apply with a confirmed result for container app.
func (s site) applyFound(t *testing.T, r scenarios.Resources) (printed string) {
	t.Helper()
	s.found(t, 0, func(report *reports.Run) { report.Result.Result.Settings[0].Resources = r })
	code, printed := s.run(t, "apply", "found.json", "--yes", "--wait=false")
	if code != 0 {
		t.Fatalf("apply: code %d\n%s", code, printed)
	}
	return printed
}

// The search begins at the limits of the Pod, not at its own bounds, and apply makes the scheduler count the new requests.
func TestShapePodLevelResources(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	manifest := strings.Replace(shaped("Deployment", "resources: {requests: {cpu: 150m, memory: 32Mi}, limits: {cpu: 600m, memory: 96Mi}}"),
		`resources: {requests: {cpu: 100m}, limits: {cpu: "1", memory: 128Mi}}`, "", 1)
	s := newSite(t, "deploy/web", manifest+withService)
	if s.pods(t)[0].Spec.Resources == nil {
		t.Skip("this cluster has no PodLevelResources")
	}
	s.onBoth(t, file{Start: "ample"}, func(t *testing.T, tried trial.Trial, printed string) {
		if c, _ := tried.Step.Settings.Of("app"); c.CPULimit != 600 || c.MemoryLimit != 96<<20 || !strings.Contains(printed, "spec.resources") {
			t.Errorf("tested were %+v:\n%s", c, printed)
		}
	})
	printed := s.applyFound(t, scenarios.Resources{CPURequest: 200, CPULimit: 200, MemoryRequest: 40 << 20, MemoryLimit: 60 << 20})
	s.awaitReady(t)
	for _, pod := range s.pods(t) {
		if got := pod.Spec.Resources.Requests.Cpu().MilliValue(); pod.DeletionTimestamp == nil && got != 200 || !strings.Contains(printed, "Pod CPU request 150m") {
			t.Errorf("Pod %s requests %dm, want 200m:\n%s", pod.Name, got, printed)
		}
	}
}

// A native sidecar gets the limits under test, and its counters are read.
func TestShapeNativeSidecar(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", shaped("Deployment", `initContainers: [{name: proxy, image: `+kube.VictimImage+
		`, args: ["-listen=:8081"], restartPolicy: Always, resources: {requests: {cpu: 50m}, limits: {cpu: 300m, memory: 64Mi}}}]`)+withService)
	s.onBoth(t, file{Containers: "[{name: app}, {name: proxy}]", Start: "ample", For: 10 * time.Second}, func(t *testing.T, tried trial.Trial, printed string) {
		if !slices.ContainsFunc(tried.Observation.Containers, func(c trial.ContainerUse) bool {
			return c.Container == "proxy" && c.CPULimit == 1000 && c.MemoryLimit == 128<<20 && c.WorkingSet != nil
		}) {
			t.Errorf("the containers were %+v:\n%s", tried.Observation.Containers, printed)
		}
	}, s.swiftly(t)...)
}

// The copy claims nothing, and the StatefulSet itself keeps its claim.
func TestShapeClaimTemplates(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	manifest := strings.NewReplacer("replicas: 2", "replicas: 1, volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], "+
		`storageClassName: "", resources: {requests: {storage: 1Mi}}}}]`,
		"ports: [", "volumeMounts: [{name: data, mountPath: /data}], ports: [").Replace(workloadOf("StatefulSet", ""))
	s := newUnreadySite(t, "sts/web", manifest+withService)
	s.Apply(t, s.ns, fmt.Sprintf(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: %[1]s}
spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce], hostPath: {path: %[2]q, type: DirectoryOrCreate}, claimRef: {namespace: %[1]s, name: data-web-0}}
`, s.ns, t.TempDir()))
	t.Cleanup(func() { s.Kubectl(t, "delete", "pv", s.ns, "--wait=false") })
	s.awaitReady(t)
	claims := func() string {
		return s.Kubectl(t, "-n", s.ns, "get", "pvc", "-o", "jsonpath={.items[*].metadata.uid}")
	}
	before := claims()
	s.onBoth(t, file{}, func(t *testing.T, _ trial.Trial, _ string) {
		if now := claims(); now != before {
			t.Errorf("the claims are %s, before %s", now, before)
		}
	})
}

// A load balancer marks the Pods that it sends to, and so never the copy.
func TestShapeReadinessGates(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const gate = "target-health.plimsoll.test/web"
	s := newUnreadySite(t, "deploy/web", shaped("Deployment", "readinessGates: [{conditionType: "+gate+"}]")+withService)
	kube.Await(t, "the Pods", func(context.Context) bool { return len(s.pods(t)) == 2 })
	for _, pod := range s.pods(t) {
		s.Kubectl(t, "-n", s.ns, "patch", "pod", pod.Name, "--subresource=status", "-p", `{"status":{"conditions":[{"type":"`+gate+`","status":"True"}]}}`)
	}
	s.awaitReady(t)
	before := s.snapshot(t)
	code, printed := s.onCopy(t)
	s.loadedTrial(t, code, printed)
	s.unchanged(t, before, printed)
}

// A Rollout that takes its template from a Deployment is tested on a copy, and the values go to that Deployment.
func TestShapeWorkloadRef(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newUnreadySite(t, "rollout/web", strings.NewReplacer("replicas: 2", "replicas: 0", "name: web", "name: template").Replace(workloadOf("Deployment", ""))+`---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: web}
spec: {replicas: 2, workloadRef: {apiVersion: apps/v1, kind: Deployment, name: template}, strategy: {canary: {}}}`+withService)
	s.PlayRollouts(t, s.ns)
	s.awaitReady(t)
	before := s.snapshot(t)
	if code, printed := s.run(t, "check", s.object, "-n", s.ns, "--dry-run=server"); code != 0 || !strings.Contains(printed, "GET /ready") {
		t.Errorf("without a file: code %d:\n%s", code, printed)
	}
	code, printed := s.onCopy(t)
	s.loadedTrial(t, code, printed)
	if code, printed := s.onCopy(t, "--live"); code != 2 || !strings.Contains(printed, "Deployment template (spec.workloadRef)") {
		t.Errorf("--live: code %d:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
	printed = s.applyFound(t, scenarios.Resources{CPURequest: 200, CPULimit: 200, MemoryRequest: 40 << 20, MemoryLimit: 60 << 20})
	if got := s.Kubectl(t, "-n", s.ns, "get", "deploy/template", "-o", "jsonpath={.spec.template.spec.containers[0].resources.limits.cpu}"); got != "200m" {
		t.Errorf("the CPU limit is %s:\n%s", got, printed)
	}
}

// The VPA's boost, which works in mode Off too, is stopped for the search and is back afterwards.
func TestShapeStartupBoost(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService+`---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata: {name: web}
spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, updatePolicy: {updateMode: "Off"}, startupBoost: {cpu: {type: Factor, factor: 2}}}
`)
	s.write(t, file{Trials: 1})
	before := s.snapshot(t)
	code, printed := s.tune(t)
	if s.loadedTrial(t, code, printed); !strings.Contains(printed, "/spec/startupBoost/cpu/factor to 1") {
		t.Errorf("the plan does not say so:\n%s", printed)
	}
	s.unchanged(t, before, printed)
}

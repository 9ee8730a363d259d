package kube

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/expect"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// plimsoll apply puts a confirmed result on the workload, and says why it does not.
func TestApplyCommand(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	before := s.snapshot(t)
	s.found(t, 90, func(r *reports.Run) { r.File.Traffic.Assumed = []string{scenarios.AssumedPath} })
	s.apply(t, 3, "plimsoll assumed", "--yes")
	s.found(t, 90, func(r *reports.Run) { r.Result.Result.Verified = false })
	s.apply(t, 3, "no confirmed limits", "--yes")
	s.found(t, 90, func(r *reports.Run) { r.Origin = &trial.Origin{Server: "https://staging", UID: "1"} })
	s.apply(t, 3, "--allow cluster", "--yes")
	s.apply(t, 2, "app CPU limit 1000m → 600m", "--allow", "cluster") // nobody says yes
	s.unchanged(t, before, "")
	s.apply(t, 0, "app memory request none → 60Mi", "--yes", "--allow", "cluster")
	const want = `{"limits":{"cpu":"600m","memory":"90Mi"},"requests":{"cpu":"50m","memory":"60Mi"}}`
	if got := s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", "jsonpath={.spec.template.spec.containers[0].resources}"); got != want {
		t.Errorf("resources are %s, want %s", got, want)
	}
	if got := s.confirmedRecord(t); !strings.Contains(got, `"cpu_request_millicores":50`) {
		t.Errorf("the test is recorded as %q", got)
	}
	s.apply(t, 0, "already", "--yes")
	s.Kubectl(t, "-n", s.ns, "label", s.object, "argocd.argoproj.io/instance=shop")
	s.apply(t, 3, "Argo CD manages deploy/web", "--yes")
	s.Kubectl(t, "-n", s.ns, "annotate", s.object, `plimsoll.dev/record={"version":1,"run":"dead","fields":[]}`)
	s.apply(t, 3, "plimsoll restore deploy/web", "--yes")
}

func (s site) confirmedRecord(t *testing.T) string {
	return s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", `jsonpath={.metadata.annotations.plimsoll\.dev/confirmed}`)
}

// found writes found.json: a confirmed search that gives the workload so many Mi.
func (s site) found(t *testing.T, memory scenarios.Bytes, change func(*reports.Run)) {
	t.Helper()
	settings := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 50, CPULimit: 600, MemoryRequest: min(memory, 60) << 20, MemoryLimit: memory << 20}}}
	r := reports.Run{RunID: "found", Started: time.Now(),
		File:   scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes, Object: s.object, Namespace: s.ns}},
		Goal:   trial.Goal{Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}, {Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}},
		Result: &trial.Step{Result: &trial.Result{Outcome: trial.Derived, Verified: true, Settings: settings}},
	}
	uid := s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", "jsonpath={.metadata.uid}")
	r.Origin = &trial.Origin{Server: "https://tunnel", UID: uid}
	change(&r)
	var text bytes.Buffer
	if err := errors.Join(reports.JSON(&text, r), os.WriteFile(filepath.Join(s.dir, "found.json"), text.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func (s site) apply(t *testing.T, code int, says string, flags ...string) {
	t.Helper()
	if got, printed := s.run(t, append([]string{"apply", "found.json"}, flags...)...); got != code || !strings.Contains(printed, says) {
		t.Errorf("code %d, want %d and %q:\n%s", got, code, says, printed)
	}
}

// With a memory limit at which no Pod starts, the workload gets its own back, and works again.
func TestApplyIsUndone(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for object, kind := range map[string]string{"deploy/web": "Deployment", "sts/web": "StatefulSet"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, object, workloadOf(kind, ""))
			resources := func() string {
				return s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", "jsonpath={.spec.template.spec.containers[0].resources}")
			}
			before := resources()
			s.found(t, 1, func(*reports.Run) {})
			s.apply(t, 1, "the change was undone, because", "--yes", "--timeout", "20s")
			if got := resources() + s.confirmedRecord(t); got != before {
				t.Errorf("resources are %s, want %s", got, before)
			}
			s.awaitReady(t)
		})
	}
}

// frozen refuses every change of a Deployment in one namespace, but not its dry run.
const frozen = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments]}]}
  validations: [{expression: "request.dryRun", message: "deployments are frozen"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}}}
`

// The HPA changes first. If the workload then keeps its values, the HPA gets its target back.
func TestARefusedApplyLeavesTheHPAAsItWas(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withCPUScaler)
	s.Apply(t, s.ns, fmt.Sprintf(frozen, s.ns))
	s.removePolicyAtEnd(t)
	kube.Await(t, "the policy", func(ctx context.Context) bool {
		_, err := s.Clients.AppsV1().Deployments(s.ns).Patch(ctx, "web", types.MergePatchType, []byte("{}"), metav1.PatchOptions{})
		return err != nil
	})
	s.found(t, 90, func(r *reports.Run) {
		r.Result.Result.Settings[0].CPULimit = 60 // 200% of the request is out of reach
		r.Result.Result.Autoscalers = []trial.AutoscalerChange{{Kind: "HorizontalPodAutoscaler", Name: "web"}}
	})
	code, printed := s.run(t, "apply", "found.json", "--yes", "--allow", "autoscalers")
	if code != 3 || !strings.Contains(printed, "CPU target") || !strings.Contains(printed, "the workload was not changed") {
		t.Errorf("code %d, want 3, a change of the HPA and a refusal:\n%s", code, printed)
	}
	if target := s.Kubectl(t, "-n", s.ns, "get", "hpa/web", "-o", "jsonpath={.spec.metrics[0].resource.target.averageUtilization}"); target != "200" {
		t.Errorf("the HPA's target is %s, want 200:\n%s", target, printed)
	}
}

// The three commands of the guide, with a shorter load: what was found on a copy ends on the workload.
// The memory request falls, and the limit above it stays.
func TestTunedOnCopyThenApplied(t *testing.T) {
	tier.Integration(t)
	memory := strings.NewReplacer("{cpu: 100m}", "{cpu: 100m, memory: 128Mi}", "memory: 128Mi", "memory: 256Mi")
	s := newSite(t, "deploy/web", memory.Replace(workloadOf("Deployment", ""))+withService)
	s.loadPlimsoll(t)
	s.write(t, file{Trials: 10, Rate: 60, Start: "ample", For: 5 * time.Second, SLOs: "[p90 < 4s]",
		Startup: time.Minute, Time: 10 * time.Minute, DefaultMemory: true,
		Tuning: "limits: [memory], bounds: {cpu: {min: 50m, max: 1}, memory: {min: 60Mi, max: 256Mi}}"})
	before := s.snapshot(t)
	// Only the sidecar sees that the service talks to nobody.
	code, printed := s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--yes",
		"--metrics", "sidecar", "--image", kube.PlimsollImage)
	s.unchanged(t, before, printed)
	r := s.report(t, printed)
	if !r.Result.Verified && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if code != 0 || !r.Result.Verified || !strings.Contains(printed, "Next: plimsoll apply") {
		t.Fatalf("code %d, want 0 and a confirmed result: %s\n%s", code, brief(r), printed)
	}
	expect.KeptLimit(t, r.Result, 128*scenarios.MiB, 256*scenarios.MiB)
	if stall := r.Result.Evidence[0].Safe.Stall; stall == nil || !stall.NoDependency {
		t.Errorf("a service that talks to nobody has room for a stall: %+v", stall)
	}
	if code, printed := s.run(t, "apply", "--yes"); code != 0 {
		t.Fatalf("apply: code %d\n%s", code, printed)
	}
	found, _ := r.Result.Settings.Of("app")
	const resources = ".spec.template.spec.containers[0].resources"
	applied := s.Kubectl(t, "-n", s.ns, "get", s.object, "-o",
		"jsonpath={"+resources+".requests.memory} {"+resources+".limits.memory}")
	if want := fmt.Sprintf("%dMi 256Mi", found.MemoryRequest>>20); applied != want {
		t.Errorf("the memory request and limit are %s, want %s", applied, want)
	}
	s.awaitReady(t)
}

// tooBusy is true if the load generator or the service got too little of the CPU for the newest trial to be judged.
func tooBusy(r saved) bool {
	o := r.Trials[len(r.Trials)-1].Observation
	return o.Starved() != "" || slices.ContainsFunc(o.Invalid, func(d trial.Doubt) bool { return d.Kind == trial.GeneratorBound })
}

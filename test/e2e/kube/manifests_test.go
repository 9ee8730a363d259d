package kube

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// This is Plimsoll's main job. The manifests give a new service 48Mi, and its cache alone takes 64Mi. The service is
// tuned from the manifests, the values are written back, and only then is the service deployed.
func TestManifestsAreTunedAndWrittenBack(t *testing.T) {
	tier.Integration(t)
	s := newUnreadySite(t, "deploy/web", databaseSecret).asEditor(t)
	s.loadPlimsoll(t)
	s.write(t, shortTraffic())
	s.writeAll(t, map[string]string{"k8s/web.yaml": cachingService + withService, "k8s/cache.yaml": cacheOf(64)})
	s.script(t, "git init -q && git add k8s && git -c user.name=a -c user.email=a@example.com commit -qm first")

	code, printed := s.run(t, "tune", "k8s/", "-f", "scenarios.yaml", "-n", s.ns, "--yes", "--allow", skipFence,
		"--metrics", "sidecar", "--load-from", "job", "--image", kube.PlimsollImage)
	r := s.report(t, printed)
	if !r.Result.Verified && len(r.Trials) > 0 && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if code != 0 || !r.Result.Verified || !strings.Contains(printed, "Next: plimsoll apply --to") {
		t.Fatalf("tune: exit code %d, want 0 and a confirmed result: %s\n%s", code, brief(r), printed)
	}
	found, _ := r.Result.Settings.Of("app")
	passedAtResult := func(tried trial.Trial) bool {
		return tried.Verdict.Judgement == trial.Pass && tried.Step.Settings.SameLimits(r.Result.Settings)
	}
	if found.MemoryLimit <= 64*scenarios.MiB || !slices.ContainsFunc(r.Trials, passedAtResult) {
		t.Fatalf("want a memory limit above 64Mi at which a trial passed, and got %+v\n%s", found, printed)
	}

	if code, printed := s.run(t, "apply", "--to", "k8s", "--yes"); code != 0 {
		t.Fatalf("apply --to: exit code %d\n%s", code, printed)
	}
	if deployed := s.Kubectl(t, "-n", s.ns, "get", "deploy/web", "--ignore-not-found"); deployed != "" {
		t.Errorf("Plimsoll has deployed the service:\n%s", deployed)
	}
	s.script(t, "kubectl apply -n "+s.ns+" -f k8s")
	s.awaitReady(t)
	const resources = ".spec.template.spec.containers[0].resources"
	deployed := s.Kubectl(t, "-n", s.ns, "get", s.object, "-o",
		"jsonpath={"+resources+".requests.memory} {"+resources+".limits.memory}")
	if want := fmt.Sprintf("%dMi %dMi", found.MemoryRequest>>20, found.MemoryLimit>>20); deployed != want {
		t.Errorf("the deployed memory request and limit are %s, want %s", deployed, want)
	}
}

package copies

import (
	"errors"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/fence"
)

func TestEveryPodOfATestIsBehindTheFence(t *testing.T) {
	const guaranteed = "resources: {requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 1, memory: 1Gi}}"
	web := guaranteed + " | initContainers: [{name: wait, image: web, " + guaranteed + "}]"
	k := withDatabase(web, migrationWith("")).mustOpen(t)
	f := Fence{Name: "ours", Gate: core.Container{Name: kubernetes.FenceGate}}
	f.Gate.Resources.Limits = k.Pod().Spec.Containers[0].Resources.Limits
	if err := k.Enclose(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	for i, want := range []core.PodQOSClass{core.PodQOSBestEffort, core.PodQOSBestEffort, core.PodQOSGuaranteed} {
		pod, err := k.podManifests()[i].Template()
		if err != nil || pod.Labels[fence.Label] != f.Name || pod.Spec.InitContainers[0].Name != f.Gate.Name {
			t.Errorf("Pod %d is not behind the fence: %v\n%+v", i, err, pod)
		}
		if class := kubernetes.QoS(pod.Spec); class != want {
			t.Errorf("Pod %d is %s, want %s", i, class, want)
		}
	}
}

// The controller of EKS compares the rules of a policy with the selector of a Service, and not with the Pods' labels.
func TestARuleOfTheFenceMatchesTheSelectorOfEachTwin(t *testing.T) {
	k := withDatabase("env: [{name: DB_HOST, value: db}]").mustOpen(t)
	if err := k.Enclose(t.Context(), Fence{Name: "ours"}); err != nil || len(k.twins) == 0 {
		t.Fatalf("%d twins: %v", len(k.twins), err)
	}
	rule := labels.SelectorFromSet(fence.Policy("ours").Spec.Egress[0].To[0].PodSelector.MatchLabels)
	db := k.throwaways[0]
	pod := linked(t, k, db.manifest, db.settings, db.index)
	for _, twin := range k.twins {
		selector := labels.Set(k.twinSelector(twin))
		if !rule.Matches(selector) || !selector.AsSelector().Matches(labels.Set(pod.Labels)) {
			t.Errorf("a twin selects %v, the fence allows %v, and the database has %v", selector, rule, pod.Labels)
		}
	}
}

func TestAPolicyForTheJobAloneOpensTheFence(t *testing.T) {
	r := withDatabase("", strings.Replace(migrationWith(""), "{app: web}", "{role: migration}", 1))
	if err := r.mustOpen(t).FenceOpening(t.Context(), "ours"); err != nil {
		t.Fatal(err)
	}
	r.installed = append(r.installed, `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy,
  metadata: {name: to-ledger, namespace: shop}, spec: {podSelector: {matchLabels: {role: migration}},
  policyTypes: [Egress], egress: [{ports: [{port: 5432}]}]}}`)
	err := r.mustOpen(t).FenceOpening(t.Context(), "ours")
	if err == nil || !strings.Contains(err.Error(), "to-ledger") {
		t.Errorf("got %v, want the name of the policy", err)
	}
}

func TestACopyThatBringsNothingIsFencedToo(t *testing.T) {
	k := releaseInShop{manifests: []string{webIn("", "args: []")}}.mustOpen(t)
	f := Fence{Name: "ours", Gate: core.Container{Name: kubernetes.FenceGate}}
	if err := errors.Join(k.FenceObstacle(t.Context(), f), k.Enclose(t.Context(), f)); err != nil {
		t.Fatal(err)
	}
	if pod := k.Pod(); pod.Labels[fence.Label] != f.Name || pod.Spec.InitContainers[0].Name != f.Gate.Name {
		t.Errorf("the Pod is %+v", pod)
	}
}

func TestASecondNetworkOpensTheFence(t *testing.T) {
	const patch = `{"metadata": {"annotations": {"` + secondNetworks + `": "storage"}}}`
	k := releaseInShop{manifests: []string{webIn("", "args: []")}, patch: patch}.mustOpen(t)
	if err := k.FenceOpening(t.Context(), "ours"); err == nil || !strings.Contains(err.Error(), "second network") {
		t.Errorf("got %v", err)
	}
}

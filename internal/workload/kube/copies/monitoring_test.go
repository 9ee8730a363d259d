package copies

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

const fromAChart = `{"spec":{"selector":{"matchLabels":{"app.kubernetes.io/name":"web","app.kubernetes.io/instance":"shop"}},
 "template":{"metadata":{"labels":{"app.kubernetes.io/name":"web","app.kubernetes.io/instance":"shop","team":"a"},
  "annotations":{"prometheus.io/scrape":"true","ad.datadoghq.com/app.checks":"{}","vault.hashicorp.com/role":"web"}},
  "spec":{"containers":[{"name":"app","env":[{"name":"OTEL_SERVICE_NAME","valueFrom":{"fieldRef":{}}},{"name":"DB","value":"web"}]}]}}}}`

func TestTheCopyHasANameOfItsOwn(t *testing.T) {
	planned := func(change func(*Copy)) *Copy {
		k := copyIn(&kubernetes.Client{Typed: fake.NewSimpleClientset()},
			deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"})
		k.Initial = objects.Of(parse(t, fromAChart))
		change(k)
		k.manifest = newManifest(k.Original(), k.Target().Object, k.Initial,
			k.unselectedLabels(t.Context(), k.Initial, k.Template()), false)
		return k
	}
	k := planned(func(*Copy) {})
	separateMetrics(k.manifest)
	const own = "web-plimsoll"
	want := core.PodTemplateSpec{
		ObjectMeta: meta.ObjectMeta{Annotations: map[string]string{"prometheus.io/scrape": "false", "vault.hashicorp.com/role": "web"},
			Labels: map[string]string{"app.kubernetes.io/name": own, "app.kubernetes.io/instance": own, istioName: own,
				deployed.CopyLabel: own, "team": "a"}},
		Spec: core.PodSpec{Containers: []core.Container{{Name: "app", Env: []core.EnvVar{{Name: "OTEL_SERVICE_NAME", Value: own}, {Name: "DB", Value: "web"}}}}},
	}
	if diff := cmp.Diff(want, k.Pod()); diff != "" || k.sharedNames() != nil {
		t.Errorf("it shares %v; its Pod (-want +got):\n%s", k.sharedNames(), diff)
	}
	var database securityGroupPolicy
	if err := kubernetes.Convert(parse(t, `{"spec":{"podSelector":{"matchLabels":{"app.kubernetes.io/name":"web"}}}}`), &database); err != nil {
		t.Fatal(err)
	}
	for why, change := range map[string]func(*Copy){
		"a security group":  func(k *Copy) { k.policies.securityGroups = []securityGroupPolicy{database} },
		"an SLO on a query": func(k *Copy) { k.SetFile(scenarios.File{SLOs: []scenarios.SLO{{Query: "up"}}}) },
	} {
		if k := planned(change); !slices.Equal(k.sharedNames(), []string{"app.kubernetes.io/name=web"}) || k.Policies() != nil {
			t.Errorf("%s needs the name; the copy has %v, and differs for %v", why, k.Pod().Labels, k.Policies())
		}
	}
}

func TestNoDeployerClaimsTheCopy(t *testing.T) {
	got := labels.Set(inheritedLabels(map[string]string{"team": "a", "app.kubernetes.io/instance": "shop", "app.kubernetes.io/managed-by": "Helm",
		"helm.sh/chart": "web-1", "kustomize.toolkit.fluxcd.io/name": "apps", "argocd.argoproj.io/instance": "shop"}, "c"))
	if want := "app.kubernetes.io/instance=c,app.kubernetes.io/managed-by=plimsoll,plimsoll.dev/copy=c,team=a"; got.String() != want {
		t.Errorf("%s, want %s", got, want)
	}
}

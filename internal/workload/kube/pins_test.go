package kube

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	discovery "k8s.io/client-go/discovery/fake"
	"k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// The ClusterRole admin grants no VPA and no ScaledObject, whether the cluster has the kind or not.
func TestAutoscalersThatNobodyMaySee(t *testing.T) {
	dynamic := fake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), map[schema.GroupVersionResource]string{
		kubernetes.HPAs: "HorizontalPodAutoscalerList", kubernetes.VPAs: "VerticalPodAutoscalerList", kubernetes.ScaledObjects: "ScaledObjectList"})
	dynamic.PrependReactor("list", "*", func(a clienttesting.Action) (bool, runtime.Object, error) {
		what := a.GetResource().GroupResource()
		return what != kubernetes.HPAs.GroupResource(), nil, apierrors.NewForbidden(what, "", nil)
	})
	served := &discovery.FakeDiscovery{Fake: &clienttesting.Fake{Resources: []*meta.APIResourceList{{GroupVersion: kubernetes.VPAs.GroupVersion().String()}}}}
	k := &Live{
		&Kube{held: held{client: &kubernetes.Client{Dynamic: dynamic, Discovery: served},
			target: deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"}}},
	}
	hidden, err := k.pinned(t.Context(), nil)
	if err != nil || !slices.Equal(hidden, []string{"VerticalPodAutoscaler"}) {
		t.Errorf("hidden are %v (%v), want the kind that the cluster has", hidden, err)
	}
}

func TestPinnedVPABoostsNoStart(t *testing.T) {
	const boost = `"startupBoost":{"cpu":{"type":"Factor","factor":3}}`
	vpa := parse(t, `{"metadata":{"name":"web"},"spec":{`+boost+`,"resourcePolicy":{"containerPolicies":[{"containerName":"app",`+boost+`}]}}}`)
	e := objects.NewEdit(vpa)
	err := (&Live{&Kube{held: held{run: "R"}}}).still(verticalPodAutoscaler(), objects.Of(vpa), e)
	if err != nil || strings.Count(fmt.Sprint(e.Object["spec"]), "factor:1 ") != 2 {
		t.Errorf("pinned: %v (%v)", e.Object["spec"], err)
	}
	restored, err := original(objects.Of(e.Object))
	if got, want := fmt.Sprint(restored.Object["spec"]), fmt.Sprint(vpa["spec"]); err != nil || got != want {
		t.Errorf("restored: %s (%v), want %s", got, err, want)
	}
}

package kube

import (
	"slices"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	discovery "k8s.io/client-go/discovery/fake"
	"k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// The ClusterRole admin grants no VPA and no ScaledObject, whether the cluster has the kind or not.
func TestAutoscalersThatNobodyMaySee(t *testing.T) {
	objects := fake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), map[schema.GroupVersionResource]string{
		kubernetes.HPAs: "HorizontalPodAutoscalerList", kubernetes.VPAs: "VerticalPodAutoscalerList", kubernetes.ScaledObjects: "ScaledObjectList"})
	objects.PrependReactor("list", "*", func(a clienttesting.Action) (bool, runtime.Object, error) {
		what := a.GetResource().GroupResource()
		return what != kubernetes.HPAs.GroupResource(), nil, apierrors.NewForbidden(what, "", nil)
	})
	served := &discovery.FakeDiscovery{Fake: &clienttesting.Fake{Resources: []*meta.APIResourceList{{GroupVersion: kubernetes.VPAs.GroupVersion().String()}}}}
	k := &Live{&Kube{held: held{client: &kubernetes.Client{Dynamic: objects, Discovery: served}, target: Target{kind: deployment, Namespace: "shop", Object: "web"}}}}
	hidden, err := k.pinned(t.Context(), nil)
	if err != nil || !slices.Equal(hidden, []string{"VerticalPodAutoscaler"}) {
		t.Errorf("hidden are %v (%v), want the kind that the cluster has", hidden, err)
	}
}

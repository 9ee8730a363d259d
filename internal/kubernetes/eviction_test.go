package kubernetes

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
)

func TestAutopilotGetsNoPodsOfExtendedDuration(t *testing.T) {
	for _, c := range []struct{ name, served, leastCPU, want string }{
		{"Autopilot", "auto.gke.io/v1", "500m", ""},
		{"GKE Standard", "auto.gke.io/v1", "10m", "false"},
		{"another cluster that raises requests", "example.com/v1", "500m", "false"},
	} {
		typed := fake.NewSimpleClientset()
		typed.Resources = []*metav1.APIResourceList{{GroupVersion: c.served}}
		typed.PrependReactor("create", "jobs", func(a clienttesting.Action) (bool, runtime.Object, error) {
			job := a.(clienttesting.CreateAction).GetObject().(*batchv1.Job).DeepCopy()
			job.Spec.Template.Spec.Containers[0].Resources.Requests["cpu"] = resource.MustParse(c.leastCPU)
			return true, job, nil
		})
		if got := (&Client{Typed: typed}).Undisturbed(t.Context(), "shop")[SafeToEvict]; got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

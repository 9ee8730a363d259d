package kubernetes

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
)

func TestAutopilotGetsNoPodsOfExtendedDuration(t *testing.T) {
	for served, want := range map[string]string{"auto.gke.io/v1": "", "networking.gke.io/v1": "false"} {
		typed := fake.NewSimpleClientset()
		typed.Resources = []*metav1.APIResourceList{{GroupVersion: served}}
		if got := (&Client{Typed: typed}).Undisturbed()[SafeToEvict]; got != want {
			t.Errorf("with %s: %q, want %q", served, got, want)
		}
	}
}

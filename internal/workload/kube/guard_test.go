package kube

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	dynamic "k8s.io/client-go/dynamic/fake"
	typed "k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// A guard that is restarted after it took the Lease of its dead run goes on restoring.
func TestRestartedGuardResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		web := deployed.Target{Kind: deployed.Deployment, Namespace: "n", Object: "web"}
		made := copyObject(web)
		c := &kubernetes.Client{Typed: typed.NewSimpleClientset(),
			Dynamic: dynamic.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), map[schema.GroupVersionResource]string{}, &made.Unstructured)}
		g := Guard{Client: c,
			Target: deployed.Target{Kind: deployed.Deployment, Namespace: "n", Object: made.GetName()}, Run: "R",
			Watching: func() error {
				return nil
			}, Say: func(string) {}, Also: func(context.Context, deployed.Target) error { return nil }}
		dead, err := kubernetes.Acquire(t.Context(), c, "n", g.Target.Lease(), g.Run, nil)
		if err != nil {
			t.Fatal(err)
		}
		dead.Stop()
		first, err := g.inherit(t.Context(), c, "n", g.Target.Lease(), "any", nil)
		if err != nil {
			t.Fatal(err)
		}
		first.Stop()

		err = g.Watch(t.Context())
		_, held, leaseErr := kubernetes.HolderOf(t.Context(), c, "n", g.Target.Lease())
		if _, gone := g.Target.Store(c).Read(t.Context(), made.GetName()); gone == nil || held || errors.Join(err, leaseErr) != nil {
			t.Errorf("the copy is left: %v, the Lease: %v (%v, %v)", gone == nil, held, err, leaseErr)
		}
	})
}

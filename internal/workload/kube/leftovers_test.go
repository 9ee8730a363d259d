package kube

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Who names a workload means the copy of it too, and each is restored once.
func TestCopiesAreRestoredWithTheirOriginals(t *testing.T) {
	web, db := deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"},
		deployed.Target{Kind: deployed.StatefulSet, Namespace: "shop", Object: "db"}
	made := copyObject(web)
	c := &kubernetes.Client{Dynamic: fake.NewSimpleDynamicClient(runtime.NewScheme(), &made.Unstructured)}
	copied := deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web-plimsoll"}
	for _, named := range [][]deployed.Target{{web, db}, {web, db, copied}} {
		all, err := withCopies(t.Context(), c, named)
		if err != nil || !slices.Equal(all, []deployed.Target{web, db, copied}) {
			t.Errorf("%v becomes %v (%v)", named, all, err)
		}
	}
}

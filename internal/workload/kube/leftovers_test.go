package kube

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Who names a workload means the copy of it too, and each is restored once.
func TestCopiesAreRestoredWithTheirOriginals(t *testing.T) {
	web, db := Target{kind: deployment, Namespace: "shop", Object: "web"}, Target{kind: statefulSet, Namespace: "shop", Object: "db"}
	made := copyOf(web, CopyName(web.Object), objects.Of(parse(t, database)), nil, false)
	c := &kubernetes.Client{Dynamic: fake.NewSimpleDynamicClient(runtime.NewScheme(), &made.Unstructured)}
	copied := Target{kind: deployment, Namespace: "shop", Object: "web-plimsoll"}
	for _, named := range [][]Target{{web, db}, {web, db, copied}} {
		all, err := withCopies(t.Context(), c, named)
		if err != nil || !slices.Equal(all, []Target{web, db, copied}) {
			t.Errorf("%v becomes %v (%v)", named, all, err)
		}
	}
}

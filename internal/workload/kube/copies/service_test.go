package copies

import (
	"errors"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic/fake"
	clienttest "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Roles of earlier releases may create no Service.
func TestCopyService(t *testing.T) {
	for allowed, address := range map[bool]string{true: "10.96.0.7:8080", false: ""} {
		var made core.Service
		cluster := fake.NewSimpleDynamicClient(runtime.NewScheme())
		cluster.PrependReactor("create", "services", func(a clienttest.Action) (bool, runtime.Object, error) {
			if !allowed {
				return true, nil, apierrors.NewForbidden(a.GetResource().GroupResource(), "", errors.New("no role"))
			}
			s := a.(clienttest.CreateAction).GetObject().(*unstructured.Unstructured)
			return true, s, errors.Join(kubernetes.Convert(s.Object, &made), unstructured.SetNestedField(s.Object, "10.96.0.7", "spec", "clusterIP"))
		})
		said := ""
		options := kube.Options{Notice: func(text string) { said += text }}
		web := deployed.Target{Kind: deployed.Deployment, Namespace: "n", Object: "web"}
		k := copyWithOptions(&kubernetes.Client{Dynamic: cluster}, web, options)
		k.service = "plimsoll-copy-r"
		k.SetFile(scenarios.File{Workload: scenarios.Workload{Port: 8080}})
		owner := objects.Of(parse(t, `{"metadata":{"name":"web-plimsoll","uid":"7"}}`))
		if k.createService(t.Context(), owner, meta.DryRunAll); k.Address() != "" {
			t.Errorf("a dry run gave the address %s", k.Address())
		}
		k.createService(t.Context(), owner)
		if told := strings.Count(said, "the address of the copy's Pod"); k.Address() != address || (told == 1) == allowed {
			t.Errorf("allowed %v: address %q, and it said %q", allowed, k.Address(), said)
		}
		if allowed && (made.OwnerReferences[0].UID != "7" || made.Spec.Selector[deployed.CopyLabel] != "web-plimsoll" ||
			made.Spec.Ports[0].Name != "") {
			t.Errorf("the Service is %+v", made)
		}
	}
}

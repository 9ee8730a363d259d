package deployed

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// MissingInEmptyCluster returns what the workload of the manifests surely needs, and would lack in a new cluster: the
// ConfigMaps and Secrets of its variables, and the Services of the manifests whose Pods the test does not bring along.
func (v *NextVersion) MissingInEmptyCluster(namespace string) (missing []string) {
	r := &Reader{original: Target{Namespace: namespace}, next: v.inNamespace(namespace), undeployed: true}
	r.Initial = objects.Of(v.Workload.Object)
	pod := r.Template()
	need := func(secret bool, name string, optional *bool) (map[string]string, bool) {
		if _, found := r.next.Find(sourceKind(secret), name); !found && (optional == nil || !*optional) {
			missing = lists.AppendNew(missing, sourceName(secret, name))
		}
		return nil, true
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		(&containerSettings{Container: c}).addVariables(need, namespace)
	}
	for _, host := range r.Hosts(context.Background(), r.manifestSources(), pod.Spec, pod.Spec).Named {
		leadsToOtherPods := func(s core.Service) bool {
			return s.Name == host.Service && !labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels))
		}
		if slices.ContainsFunc(r.next.Services(), leadsToOtherPods) {
			missing = lists.AppendNew(missing, "the Pods of Service "+host.Service+", which "+host.Setting+" names")
		}
	}
	return missing
}

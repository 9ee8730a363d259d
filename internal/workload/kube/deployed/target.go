package deployed

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Target names one workload by its kind, its namespace and its name (Object).
type Target struct {
	Kind
	Namespace string
	Object    string
}

// ParseTarget returns the target in namespace that a text such as deploy/web names.
func ParseTarget(namespace, text string) (Target, error) {
	word, name, ok := strings.Cut(text, "/")
	k, known := kinds()[strings.ToLower(word)]
	if !ok || !known || name == "" {
		return Target{}, fault.BadInput(fmt.Errorf("%q is not a workload; use one of %s, then /NAME", text,
			strings.Join(slices.Sorted(maps.Keys(kinds())), "/, ")+"/"))
	}
	return Target{Kind: k, Namespace: namespace, Object: name}, nil
}

// String returns the target as kubectl names it, such as deploy/web, without the namespace.
func (t Target) String() string { return t.Short + "/" + t.Object }

// Lease returns the name of the Lease that keeps other runs away from the target.
func (t Target) Lease() string { return "plimsoll-" + t.Short + "-" + t.Object }

// Store returns the store of the objects that have the target's kind and namespace.
func (t Target) Store(c *kubernetes.Client) objects.Store {
	return objects.StoreOf(c, t.Resource, t.Namespace)
}

// Stateful reports whether the target is a StatefulSet.
func (t Target) Stateful() bool { return t.Name == StatefulSet.Name }

// PodPrefix returns the text with which the names of the target's Pods begin.
func (t Target) PodPrefix() string {
	prefix := t.Object + "-"
	return prefix[:min(len(prefix), podPrefix)]
}

// Owns reports whether the target controls the Pod, directly or through a ReplicaSet. Matching labels are not enough,
// because the selectors of workloads may overlap.
func (t Target) Owns(pod *core.Pod) bool {
	kind, name := kubernetes.Owner(pod)
	return kind == t.Name && name == t.Object
}

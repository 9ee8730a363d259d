package kubernetes

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// WorkloadRef is the object from which an Argo Rollout takes its Pod template; kind is "" if it has its own.
func WorkloadRef(o unstructured.Unstructured) (kind, name string) {
	ref, _, _ := unstructured.NestedMap(o.Object, "spec", "workloadRef")
	kind, _ = ref["kind"].(string)
	name, _ = ref["name"].(string)
	return kind, name
}

// FollowRef gives a Rollout the Pod template of its workloadRef, and the selector if it has none.
func (c *Client) FollowRef(ctx context.Context, o *unstructured.Unstructured) error {
	kind, name := WorkloadRef(*o)
	resource, at := schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: strings.ToLower(kind) + "s"}, []string{"spec"}
	switch kind {
	case "":
		return nil
	case "PodTemplate":
		resource.Group, at = "", nil
	}
	var from *unstructured.Unstructured
	err := Retry(ctx, func(ctx context.Context) (err error) {
		from, err = c.Dynamic.Resource(resource).Namespace(o.GetNamespace()).Get(ctx, name, metav1.GetOptions{})
		return err
	})
	if err != nil {
		return fmt.Errorf("its Pod template comes from %s %s (spec.workloadRef): %w", kind, name, err)
	}
	theirs, _, _ := unstructured.NestedMap(from.Object, at...)
	spec := o.Object["spec"].(map[string]any) // it holds the workloadRef
	spec["template"] = theirs["template"]
	if spec["selector"] == nil && theirs["selector"] != nil {
		spec["selector"] = theirs["selector"]
	}
	return nil
}

package snapshot

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Around is what may act on the workloads of a namespace or a cluster. It is read once for all of them.
type Around struct {
	client *kubernetes.Client
	index  index
	// Unread are the kinds that could not be listed.
	Unread []autoscaling.Unread
}

// ReadAround reads all namespaces if namespace is empty. It leaves out the kinds that no check depends on.
func ReadAround(ctx context.Context, c *kubernetes.Client, namespace string) Around {
	a := Around{client: c}
	var objects []unstructured.Unstructured
	for _, l := range listed {
		if !l.kind.Matters() {
			continue
		}
		items, err := list(ctx, c, l.resource, namespace)
		if err != nil && !c.Lacks(ctx, l.resource, err) {
			a.Unread = append(a.Unread, autoscaling.Unread{Kind: l.kind, Why: err.Error()})
		}
		objects = append(objects, items...)
	}
	a.index = newIndex(objects)
	return a
}

// Of is the snapshot of the workload w, of whose Pods it has only pod. That may be nil.
func (a Around) Of(w unstructured.Unstructured, pod *corev1.Pod, namespaceUID string, read deployed.ConfigMaps,
) (autoscaling.Snapshot, error) {
	objects := a.index.around(w)
	if pod != nil {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(pod)
		if err != nil {
			return autoscaling.Snapshot{}, err
		}
		fields["apiVersion"], fields["kind"] = "v1", "Pod" // the items of a list have none
		objects = append(objects, unstructured.Unstructured{Object: fields})
	}
	s, err := build(w, objects, read)
	s.Unread = a.Unread
	setOrigin(&s, a.client, w, namespaceUID)
	return s, err
}

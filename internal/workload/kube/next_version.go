package kube

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// NextVersion is a version of a workload that is not deployed yet. The copy runs this version in place of the
// deployed one, and the deployed workload, if there is one, is only read.
type NextVersion struct {
	// Workload is the object from the manifests. If it is nil, the deployed object gets the Images.
	Workload *unstructured.Unstructured
	// Others are the other objects of the manifests. None of them is applied.
	Others []unstructured.Unstructured
	// Images replace those of the containers that have these names.
	Images map[string]string
	// ID tells versions apart, so that two pull requests can be tested at the same time.
	ID string
}

// CopyName returns the name of the copy that tests this version of object. The version may be nil.
func (v *NextVersion) CopyName(object string) string {
	if v == nil {
		return CopyName(object)
	}
	return CopyName(object + "-" + v.ID)
}

// brought returns the objects of one kind that the manifests bring. The version may be nil.
func (v *NextVersion) brought(kind string) []unstructured.Unstructured {
	if v == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.Others), func(o unstructured.Unstructured) bool {
		return o.GetKind() != kind
	})
}

// ofResource returns the objects of one resource that the manifests bring. The version may be nil.
func (v *NextVersion) ofResource(resource schema.GroupVersionResource) []unstructured.Unstructured {
	if v == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.Others), func(o unstructured.Unstructured) bool {
		plural, _ := apimeta.UnsafeGuessKindToResource(o.GroupVersionKind())
		return plural.GroupResource() != resource.GroupResource()
	})
}

// find returns the object of this kind and name from the manifests. The version may be nil.
func (v *NextVersion) find(kind, name string) (_ objects.Object, found bool) {
	for _, o := range slices.Backward(v.brought(kind)) { // as with kubectl apply, the last one wins
		if o.GetName() == name {
			return objects.Of(o.DeepCopy().Object), true
		}
	}
	return objects.Object{}, false
}

// readVersion sets k.live to the object that is tested: the deployed object, or next if that is not nil.
func (k *deployed) readVersion(ctx context.Context, next *NextVersion) error {
	running, err := k.read(ctx)
	k.next = next
	k.live = running
	if next == nil {
		return withManifestsHint(err)
	}
	switch {
	case k.original.Ends():
		return fault.BadInput(fmt.Errorf("%s is a Job, and only a service or a worker can be tested before it is "+
			"deployed; deploy it suspended, and test it without manifests and --set-image", k.original))
	case next.Workload != nil && apierrors.IsNotFound(err):
		k.undeployed = true
	case next.Workload != nil && apierrors.IsForbidden(err):
		return fault.WithRemedy(err, fault.Remedy{Flag: "--namespace", Text: "; name a namespace for the test with -n"})
	case err != nil:
		return withManifestsHint(err)
	}
	if next.Workload != nil {
		k.live = k.inPlaceOf(running)
	}
	k.replaced, err = setImages(k.live, next.Images)
	return fault.BadInput(err)
}

// withManifestsHint tells the user how to test a workload that the cluster does not have.
func withManifestsHint(err error) error {
	if !apierrors.IsNotFound(err) {
		return err
	}
	const hint = "\n  If it is not deployed yet, name its manifests: plimsoll tune FILE, FOLDER or CHART"
	return fault.WithRemedy(err, fault.Remedy{Flag: "--set-image", Text: hint})
}

// inPlaceOf returns the workload of the manifests with the identity of the running one, by which the live Pods are
// found. It has the replicas that it would have after a deploy.
func (k *deployed) inPlaceOf(running objects.Object) objects.Object {
	o := objects.Of(k.next.Workload.DeepCopy().Object)
	o.SetNamespace(k.original.Namespace)
	spec, _ := o.Object["spec"].(map[string]any) // the reader of the manifests has found the Pod template there
	least, autoscaled := k.leastReplicas()
	if k.undeployed {
		if autoscaled {
			spec["replicas"] = least
		}
		return o
	}
	o.SetUID(running.GetUID())
	o.SetCreationTimestamp(running.GetCreationTimestamp())
	o.Object["status"] = running.Object["status"]
	spec["selector"] = objects.Path{"spec", "selector"}.At(running.Object)
	if autoscaled || spec["replicas"] == nil {
		spec["replicas"] = running.Number(1, "spec", "replicas")
	}
	return o
}

// leastReplicas returns the minReplicas of the HPA that the manifests bring for the workload.
func (k *deployed) leastReplicas() (_ int64, autoscaled bool) {
	for _, hpa := range k.next.brought("HorizontalPodAutoscaler") {
		if kubernetes.Targets(hpa, k.original.group(), k.original.Name, k.original.Object) {
			return objects.Of(hpa.Object).Number(1, "spec", "minReplicas"), true
		}
	}
	return 0, false
}

// setImages gives the named containers of o new images, and returns the images that they had. A container that has
// the same image as a named one gets the new image too: a release also replaces the init container that migrates.
func setImages(o objects.Object, images map[string]string) (map[string]string, error) {
	containers := containersIn(o.Object, "spec", "template", "spec")
	present := map[string]string{}
	for _, c := range containers {
		present[objects.Of(c).Text("name")] = objects.Of(c).Text("image")
	}
	successors := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(images)) {
		old, exists := present[name]
		if !exists {
			return nil, fmt.Errorf("--set-image: %s %s has no container %q; it has %s",
				o.GetKind(), o.GetName(), name, strings.Join(slices.Sorted(maps.Keys(present)), ", "))
		}
		successors[old] = images[name]
	}
	replaced := map[string]string{}
	for _, c := range containers {
		name := objects.Of(c).Text("name")
		if image := cmp.Or(images[name], successors[present[name]]); image != "" {
			c["image"] = image
			replaced[name] = present[name]
		}
	}
	return replaced, nil
}

// IsDeployed reports whether the cluster has the workload, in whatever version.
func (k *deployed) IsDeployed() bool { return !k.undeployed }

// ReplacedImages returns the images that NextVersion.Images have replaced, by the names of their containers.
func (k *deployed) ReplacedImages() map[string]string { return k.replaced }

// Tested returns the object whose Pod template the copy runs.
func (k *deployed) Tested() unstructured.Unstructured { return k.live.Unstructured }

// services returns the Services of the manifests, and then those of the namespace.
func (k *deployed) services(ctx context.Context) ([]core.Service, error) {
	list, err := objects.ListAll(ctx, k.cluster.Typed.CoreV1().Services(k.original.Namespace).List)
	if err != nil {
		return nil, fmt.Errorf("list services in namespace %s: %w", k.original.Namespace, err)
	}
	return append(converted[core.Service](k.next.brought("Service")), list.Items...), nil
}

// converted returns the objects as values of type T, without those that do not fit the type.
func converted[T any](items []unstructured.Unstructured) []T {
	var all []T
	for _, item := range items {
		var one T
		if kubernetes.Convert(item.Object, &one) == nil {
			all = append(all, one)
		}
	}
	return all
}

package deployed

import (
	"cmp"
	"context"
	"crypto/rand"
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
	"github.com/plimsoll/plimsoll/internal/lists"
)

// NextVersion is a version of a workload that is not deployed yet. The copy runs this version in place of the
// deployed one, and the deployed workload, if there is one, is only read.
type NextVersion struct {
	// Workload is the object from the manifests. If it is nil, the deployed object gets the Images.
	Workload *unstructured.Unstructured
	// Others are the other objects of the manifests. None of them is applied.
	Others []unstructured.Unstructured
	// Throwaways are the workloads that the test brings along, and Jobs run in this order before the copy starts.
	Throwaways, Jobs []Throwaway
	// ForTests are the objects of the manifests that only tests use. They win over Others of the same name.
	ForTests []unstructured.Unstructured
	// Images replace those of the containers that have these names.
	Images map[string]string
	// ChartLine says for the plan how a chart was rendered. It is empty for other manifests.
	ChartLine string
	// ID tells versions apart, so that a search resumes only for the version that it was begun with.
	ID string
	// elsewhere are the objects that inNamespace has taken out of Others.
	elsewhere []unstructured.Unstructured
	// newer is the version whose manifests the deployed version borrows. It is nil except after AsDeployed.
	newer *NextVersion
}

// namespace returns the namespace for which the manifests are written, or "" if they name none. The version may be nil.
func (v *NextVersion) namespace() string {
	if v == nil || v.Workload == nil {
		return ""
	}
	return v.Workload.GetNamespace()
}

// inNamespace returns the version for a test in this namespace. It keeps the objects that are deployed together with
// the workload, and those of the test's namespace, which win over others of the same name. The version may be nil.
func (v *NextVersion) inNamespace(namespace string) *NextVersion {
	if v == nil {
		return nil
	}
	tested := *v
	tested.Others = nil
	var local []unstructured.Unstructured
	for _, o := range v.Others {
		switch o.GetNamespace() {
		case namespace:
			local = append(local, o)
		case "", v.namespace():
			tested.Others = append(tested.Others, o)
		default:
			tested.elsewhere = append(tested.elsewhere, o)
		}
	}
	tested.Others = slices.Concat(tested.Others, local, v.ForTests) // the last object of a name wins
	return &tested
}

// OnlyElsewhere returns the namespace of an object that the manifests have only for a namespace that is neither the
// test's nor the workload's. It returns "" for all other objects.
func (v *NextVersion) OnlyElsewhere(kind, name string) string {
	if _, found := v.Find(kind, name); found {
		return ""
	}
	for _, o := range v.elsewhere {
		if o.GetKind() == kind && o.GetName() == name {
			return o.GetNamespace()
		}
	}
	return ""
}

// CopyName returns the name of the copy that tests this version of object. The version may be nil. Otherwise each
// call returns another name, so that two tests of equal manifests can run at the same time.
func (v *NextVersion) CopyName(object string) string {
	if v == nil {
		return CopyName(object)
	}
	return CopyName(object + "-" + strings.ToLower(rand.Text()[:8]))
}

// AsDeployed returns the deployed version of the same workload, with all that the test of v brings along. The
// ConfigMaps are those of the namespace, because a change may have edited the ones in the manifests.
func (v *NextVersion) AsDeployed() *NextVersion {
	deployed := &NextVersion{Throwaways: v.Throwaways, Jobs: v.Jobs, ForTests: v.ForTests, newer: v}
	if len(v.Brought()) > 0 {
		deployed.Others = slices.DeleteFunc(slices.Clone(v.Others), func(o unstructured.Unstructured) bool {
			return o.GetKind() == "ConfigMap"
		})
		for i, o := range deployed.Others {
			if o.GetNamespace() == v.namespace() { // without the workload, nothing says that they belong to it
				deployed.Others[i] = *o.DeepCopy()
				deployed.Others[i].SetNamespace("")
			}
		}
	}
	return deployed
}

// objectsOfKind returns the objects of one kind that the manifests bring. The version may be nil.
func (v *NextVersion) objectsOfKind(kind string) []unstructured.Unstructured {
	if v == nil {
		return nil
	}
	return lists.Filter(v.Others, func(o unstructured.Unstructured) bool { return o.GetKind() == kind })
}

// objectsOfResource returns the objects of one resource that the manifests bring. The version may be nil.
func (v *NextVersion) objectsOfResource(resource schema.GroupVersionResource) []unstructured.Unstructured {
	if v == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.Others), func(o unstructured.Unstructured) bool {
		plural, _ := apimeta.UnsafeGuessKindToResource(o.GroupVersionKind())
		return plural.GroupResource() != resource.GroupResource()
	})
}

// Services returns the Services that the manifests bring. The version may be nil.
func (v *NextVersion) Services() []core.Service {
	return convertAll[core.Service](v.objectsOfKind("Service"))
}

// Find returns the object of this kind and name from the manifests. The version may be nil.
func (v *NextVersion) Find(kind, name string) (_ objects.Object, found bool) {
	for _, o := range slices.Backward(v.objectsOfKind(kind)) { // as with kubectl apply, the last one wins
		if o.GetName() == name {
			return objects.Of(o.DeepCopy().Object), true
		}
	}
	return objects.Object{}, false
}

// ReadVersion reads the deployed workload, and sets r.Initial to the object that is tested: the deployed workload, or
// the next version if next is not nil.
func (r *Reader) ReadVersion(ctx context.Context, next *NextVersion) error {
	running, err := r.readObject(ctx)
	r.next = next.inNamespace(r.original.Namespace)
	r.running = running
	r.Initial = running
	if next == nil {
		return withManifestsHint(err)
	}
	switch {
	case r.original.Ends():
		return fault.BadInput(fmt.Errorf("%s is a Job, and only a service or a worker can be tested before it is "+
			"deployed; deploy it suspended, and test it without manifests and --set-image", r.original))
	case next.Workload != nil && apierrors.IsNotFound(err):
		r.undeployed = true
	case next.Workload != nil && apierrors.IsForbidden(err):
		return fault.WithRemedy(err, fault.Remedy{Flag: "--namespace", Text: "; name a namespace for the test with -n"})
	case err != nil:
		return withManifestsHint(err)
	}
	if next.Workload != nil {
		r.Initial = r.inPlaceOf(running)
	}
	if r.replaced, err = setImages(r.Initial, next.Images); err != nil {
		return fault.BadInput(err)
	}
	r.useOwnImages(ctx)
	r.ownKeys = r.throwawayKeys()
	return nil
}

// withManifestsHint adds to a NotFound error a hint on how to test a workload that is not deployed yet. It returns
// other errors unchanged.
func withManifestsHint(err error) error {
	if !apierrors.IsNotFound(err) {
		return err
	}
	const hint = "\n  If it is not deployed yet, name its manifests: plimsoll tune FILE, FOLDER or CHART"
	return fault.WithRemedy(err, fault.Remedy{Flag: "--set-image", Text: hint})
}

// inPlaceOf returns the workload from the manifests, with the UID, the selector and the status of the running workload,
// so that the live Pods can still be found. The result has the number of replicas that it would have after a deploy.
func (r *Reader) inPlaceOf(running objects.Object) objects.Object {
	o := objects.Of(r.next.Workload.DeepCopy().Object)
	o.SetNamespace(r.original.Namespace)
	spec, _ := o.Object["spec"].(map[string]any) // the reader of the manifests has found the Pod template there
	least, autoscaled := r.leastReplicas()
	if r.undeployed {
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

// leastReplicas returns the minReplicas of the HPA that the manifests contain for the workload. autoscaled is false if
// they contain none.
func (r *Reader) leastReplicas() (_ int64, autoscaled bool) {
	for _, hpa := range r.next.objectsOfKind("HorizontalPodAutoscaler") {
		if kubernetes.Targets(hpa, r.original.Group(), r.original.Name, r.original.Object) {
			return objects.Of(hpa.Object).Number(1, "spec", "minReplicas"), true
		}
	}
	return 0, false
}

// setImages gives the named containers of o new images, and returns the images that they had. A container that has
// the same image as a named one gets the new image too: a release also replaces the init container that migrates.
func setImages(o objects.Object, images map[string]string) (map[string]string, error) {
	containers := objects.ContainersAt(o.Object, "spec", "template", "spec")
	present := imagesOf(o)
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
func (r *Reader) IsDeployed() bool { return !r.undeployed }

// Next returns the version that is tested in place of the deployed one, or nil if the deployed version is tested.
func (r *Reader) Next() *NextVersion { return r.next }

// ReplacedImages returns the images that NextVersion.Images have replaced, by the names of their containers.
func (r *Reader) ReplacedImages() map[string]string { return r.replaced }

// Tested returns the object whose Pod template the copy runs: the deployed workload, or its next version.
func (r *Reader) Tested() unstructured.Unstructured { return r.Initial.Unstructured }

// convertAll returns the objects as values of type T, without those that do not fit the type.
func convertAll[T any](items []unstructured.Unstructured) []T {
	var all []T
	for _, item := range items {
		var one T
		if kubernetes.Convert(item.Object, &one) == nil {
			all = append(all, one)
		}
	}
	return all
}

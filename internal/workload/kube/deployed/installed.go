package deployed

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Installed is a workload with what its labels and annotations tell about the Helm release that it belongs to.
type Installed struct {
	// Object is like deploy/web.
	Object string
	// Releases are the names that its release may have, the likeliest first. ByHelm is true if Helm itself has noted
	// the name. Argo CD leaves only labels, and may put the name of its Application there.
	Releases []string
	ByHelm   bool
	// Chart is the name of the chart, without its version. It is empty if no label tells it.
	Chart string
	// Images are those of the containers that keep running, by the names of the containers.
	Images map[string]string
}

// chartVersion matches the end of a label such as "web-1.2.0-rc.1".
var chartVersion = regexp.MustCompile(`-v?\d+(\.\d+.*)?$`)

// InstalledOf describes the workload o, which may be deployed or only rendered.
func InstalledOf(o unstructured.Unstructured) Installed {
	target, _ := ParseTarget("", o.GetKind()+"/"+o.GetName()) // the caller has chosen a workload
	ofPods, _, _ := unstructured.NestedStringMap(o.Object, "spec", "template", "metadata", "labels")
	own := o.GetLabels()
	chart := cmp.Or(own["helm.sh/chart"], ofPods["helm.sh/chart"], own["chart"], ofPods["chart"])
	w := Installed{Object: target.String(), Chart: chartVersion.ReplaceAllString(chart, ""), Images: map[string]string{}}
	if marks := kubernetes.MarksOf(&o); marks != nil && marks.Release != "" {
		w.Releases = []string{marks.Release}
		w.ByHelm = true
	} else {
		const instance = kubernetes.InstanceLabel
		w.Releases = lists.AppendNew(nil, ofPods[instance], ofPods["release"], own[instance], own["release"])
		w.Releases = slices.DeleteFunc(w.Releases, func(name string) bool { return name == "" })
	}
	for _, c := range objects.MapsAt(o.Object, "spec", "template", "spec", "containers") {
		w.Images[objects.Of(c).Text("name")] = objects.Of(c).Text("image")
	}
	return w
}

// ListInstalled returns the workloads of a namespace that keep running, without Plimsoll's copies. It reads none of
// Helm's Secrets, because Argo CD writes none. With an error, it also returns the workloads that it could list.
func ListInstalled(ctx context.Context, c *kubernetes.Client, namespace string) (all []Installed, failure error) {
	for _, kind := range serviceKinds() {
		list, err := objects.ListAll(ctx, objects.StoreOf(c, kind.Resource, namespace).List)
		if err != nil {
			if !c.Lacks(ctx, kind.Resource, err) {
				failure = cmp.Or(failure, fmt.Errorf("list the %ss of namespace %s: %w", kind.Name, namespace, err))
			}
			continue
		}
		for _, o := range list.Items {
			if !IsCopy(objects.Of(o.Object)) {
				all = append(all, InstalledOf(o))
			}
		}
	}
	return all, failure
}

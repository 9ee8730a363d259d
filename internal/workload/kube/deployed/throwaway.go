package deployed

import (
	"cmp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Throwaway is a workload or a Job of the manifests that a test brings along, such as a database or its migration. The
// object has a valid Pod template.
type Throwaway struct {
	// Name is like sts/db or job/migrate.
	Name string
	objects.Object
	// Origin says for the plan which version of a Job runs, as in "with the image of its version, web:2".
	Origin string
}

// Pod returns the Pod template of the workload or the Job.
func (t Throwaway) Pod() core.PodTemplateSpec {
	template, _ := t.Template() // the reader of the manifests has checked it
	return template
}

// ThrowawayNames returns the names of the workloads or Jobs.
func ThrowawayNames(all []Throwaway) []string {
	return lists.Map(all, func(t Throwaway) string { return t.Name })
}

// ShortName returns the name by which a user brings the object along, such as sts/db or job/migrate. An object without
// a name is known by its generateName.
func ShortName(o unstructured.Unstructured) string {
	kind := strings.ToLower(o.GetKind())
	return cmp.Or(kinds()[kind].Short, kind) + "/" + cmp.Or(o.GetName(), strings.TrimRight(o.GetGenerateName(), "-"))
}

// Brought returns the workloads and then the Jobs that the test brings along. The version may be nil.
func (v *NextVersion) Brought() []Throwaway {
	if v == nil {
		return nil
	}
	return slices.Concat(v.Throwaways, v.Jobs)
}

// BringsWorkload reports whether the test brings a throwaway workload along. The version may be nil.
func (v *NextVersion) BringsWorkload() bool { return v != nil && len(v.Throwaways) > 0 }

// HasManifests reports whether the copy may take settings from manifests. The version may be nil.
func (v *NextVersion) HasManifests() bool {
	return v != nil && (v.Workload != nil || len(v.ForTests) > 0)
}

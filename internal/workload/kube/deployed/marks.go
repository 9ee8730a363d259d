package deployed

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// A copy is tested in place of the workload: a Deployment of one Pod that no live Service selects. CopyAnnotation
// names the original, and CopyLabel marks the copy and all that belongs to it.
const (
	CopyAnnotation = "plimsoll.dev/copy-of"
	CopyLabel      = "plimsoll.dev/copy"
)

// CopySuffix ends the name of each copy.
const CopySuffix = "-plimsoll"

// IsCopy reports whether o is a copy that Plimsoll made and may delete. The object must have the annotation of a copy,
// and either the name that CopyName gives or a Lease of Plimsoll's as its owner. A copy that somebody has saved under
// another name has neither.
func IsCopy(o objects.Object) bool {
	_, of, ok := strings.Cut(o.GetAnnotations()[CopyAnnotation], "/")
	isOwnLease := func(owner meta.OwnerReference) bool {
		return owner.Kind == "Lease" && owner.Name == CopyLease(o.GetName())
	}
	return ok && (o.GetName() == CopyName(of) || slices.ContainsFunc(o.GetOwnerReferences(), isOwnLease))
}

// podPrefix is how many characters of a Deployment's name the names of its Pods keep (k8s.io/apiserver,
// pkg/storage/names/generate.go).
const podPrefix = 58

// CopyName returns the name for the copy of the workload with this name. A long name is shortened, so that the names of
// the copy's Pods begin with the whole name of the copy.
func CopyName(object string) string {
	if most := podPrefix - len("-") - len(CopySuffix); len(object) > most {
		sum := sha256.Sum256([]byte(object))
		object = strings.TrimRight(object[:most-9], "-.") + "-" + hex.EncodeToString(sum[:4])
	}
	return object + CopySuffix
}

// CopyLease returns the name of the Lease that a run holds while it tests the copy with this name.
func CopyLease(name string) string { return Target{Kind: Deployment, Object: name}.Lease() }

// IsOfACopy reports whether the Pod belongs to a copy that a run has made for its trials.
func IsOfACopy(pod *core.Pod) bool { return pod.Labels[CopyLabel] != "" }

// TrialAnnotation marks the Pods, ReplicaSets and ControllerRevisions of a trial. Its value, the mark, identifies one
// change of the Pod template.
const TrialAnnotation = "plimsoll.dev/trial"

// MarkPath is the path of TrialAnnotation in the Pod template of a workload.
var MarkPath = objects.Path{"spec", "template", "metadata", "annotations", TrialAnnotation}

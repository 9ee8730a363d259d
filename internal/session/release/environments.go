package release

import (
	"cmp"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// The subfolders of a folder may be parts of one release, or may hold the same objects for several environments. The
// functions of this file keep a test from mixing environments, and from losing a part in silence.

// subfolderOf returns the subfolder of folder in or below which the object is written, or "" if its file lies in folder
// itself.
func subfolderOf(folder string, o manifest.Object) string {
	below, _ := filepath.Rel(folder, o.File()) // the path of the file begins with folder
	if name, _, isBelow := strings.Cut(below, string(filepath.Separator)); isBelow {
		return filepath.Join(folder, name)
	}
	return ""
}

// withoutOtherEnvironments returns the set without the subfolders that have the workload of the folder once more.
func withoutOtherEnvironments(set manifest.Set, folder string, workload manifest.Object) manifest.Set {
	name := nameOf(workload.Unstructured)
	var others []string
	for _, o := range wanted(set.Objects, name) {
		if subfolder := subfolderOf(folder, o); subfolder != "" {
			others = lists.AppendNew(others, subfolder)
		}
	}
	for _, subfolder := range others {
		set.Warnings = append(set.Warnings, fmt.Sprintf("%s is left out, because it has %s once more; "+
			"to test that one, name the subfolder", subfolder, name))
	}
	set.Objects = slices.DeleteFunc(slices.Clone(set.Objects), func(o manifest.Object) bool {
		return slices.Contains(others, subfolderOf(folder, o))
	})
	return set
}

// checkSettingsOnce returns an error if two folders have different versions of a ConfigMap or a Secret that the
// workload uses. Nothing tells which of them is deployed.
func checkSettingsOnce(objects []manifest.Object, workload manifest.Object) error {
	settings := settingsOf(workload, objects)
	namespaceOf := func(o manifest.Object) string { return cmp.Or(o.GetNamespace(), workload.GetNamespace()) }
	for i, later := range settings {
		for _, earlier := range settings[:i] {
			isSame := isNamesake(earlier, later) && namespaceOf(earlier) == namespaceOf(later)
			inOneFolder := filepath.Dir(earlier.File()) == filepath.Dir(later.File())
			if isSame && !inOneFolder && !reflect.DeepEqual(earlier.Object, later.Object) {
				return fmt.Errorf("%s %s differs between %s and %s; name the files and folders of one environment",
					later.GetKind(), later.GetName(), earlier.File(), later.File())
			}
		}
	}
	return nil
}

// settingsLeftOut returns a warning for each plain ConfigMap or Secret that a rendered workload uses, and that was not
// rendered with the workload.
func settingsLeftOut(plain, rendered []manifest.Object, name string) []string {
	var warnings []string
	for _, workload := range wanted(rendered, name) {
		for _, o := range settingsOf(workload, plain) {
			if !slices.ContainsFunc(rendered, func(other manifest.Object) bool { return isNamesake(o, other) }) {
				warnings = lists.AppendNew(warnings, fmt.Sprintf("%s is left out, because it is no part of %s; "+
					"if its %s %s is deployed too, add the file to the command",
					o.File(), workload.File(), o.GetKind(), o.GetName()))
			}
		}
	}
	return warnings
}

// isNamesake reports whether two objects have the same kind and name.
func isNamesake(a, b manifest.Object) bool {
	return a.GetKind() == b.GetKind() && a.GetName() == b.GetName()
}

// settingsOf returns the ConfigMaps and Secrets among the objects that the workload refers to.
func settingsOf(workload manifest.Object, objects []manifest.Object) []manifest.Object {
	return slices.DeleteFunc(slices.Clone(objects), func(o manifest.Object) bool {
		isSetting := o.GetKind() == deployed.ConfigMapKind || o.GetKind() == deployed.SecretKind
		return !isSetting || !refersTo(workload.Object["spec"], o)
	})
}

// refersTo reports whether a part of a workload names the ConfigMap or the Secret. Each such reference is a mapping
// whose key begins with the kind, such as configMapKeyRef or secret.
func refersTo(part any, o manifest.Object) bool {
	switch part := part.(type) {
	case []any:
		return slices.ContainsFunc(part, func(entry any) bool { return refersTo(entry, o) })
	case map[string]any:
		for key, below := range part {
			reference, _ := below.(map[string]any)
			isOfKind := strings.HasPrefix(strings.ToLower(key), strings.ToLower(o.GetKind()))
			hasName := reference["name"] == o.GetName() || reference["secretName"] == o.GetName()
			if (isOfKind && hasName) || refersTo(below, o) {
				return true
			}
		}
	}
	return false
}

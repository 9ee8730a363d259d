package objects

import (
	"errors"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// MergeTemplate returns the Pod template with the strategic merge patch in text applied, as kubectl patch would. Unlike
// there, a variable or a volume of the patch replaces the one with the same name, whatever its source was. It fails if
// the patch has an unknown field. It may change template.
func MergeTemplate(template map[string]any, text string) (map[string]any, error) {
	// This names the field of a wrong type. Merging would panic at a name that is a list.
	if err := json.Unmarshal([]byte(text), &core.PodTemplateSpec{}); err != nil {
		return nil, err
	}
	var patch map[string]any
	if err := json.Unmarshal([]byte(text), &patch); err != nil {
		return nil, err
	}
	for _, c := range ContainersAt(patch, "spec") {
		for _, v := range MapsAt(c, "env") {
			for has, lacks := range map[string]string{"value": "valueFrom", "valueFrom": "value"} {
				if v[has] != nil && v[lacks] == nil {
					v[lacks] = nil
				}
			}
		}
	}
	for _, v := range MapsAt(patch, "spec", "volumes") {
		for _, old := range MapsAt(template, "spec", "volumes") {
			if name, _ := old["name"].(string); v["name"] == name {
				clear(old)
				old["name"] = name
			}
		}
	}
	merged, err := strategicpatch.StrategicMergeMapPatch(template, patch, core.PodTemplateSpec{})
	if err != nil && strings.Contains(err.Error(), "merge key") { // it would quote the entry, which may hold a password
		err = errors.New("an entry of a list lacks its name, mountPath or containerPort")
	}
	if err != nil {
		return nil, err
	}
	// A field that only a newer cluster knows may be in the template, but a misspelt one must not be in the patch.
	var own map[string]any
	_ = json.Unmarshal([]byte(text), &own) // as above; merging has changed patch
	strict := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(own, &core.PodTemplateSpec{}, true)
	if e, is := runtime.AsStrictDecodingError(strict); is {
		isDirective := func(text string) bool { return strings.Contains(text, "$") } // such as $patch
		if unknown := slices.DeleteFunc(lists.Map(e.Errors(), error.Error), isDirective); len(unknown) > 0 {
			return nil, errors.New(strings.Join(unknown, ", "))
		}
	}
	return merged, nil
}

package copies

import "github.com/plimsoll/plimsoll/internal/kubernetes/objects"

// OnNodes makes the copy run on nodes with these labels. They replace the entries with the same keys in the original's
// node selector. Call it before Begin.
func (k *Copy) OnNodes(labels map[string]string) {
	pod, _ := objects.Path{"spec", "template", "spec"}.At(k.manifest.Object).(map[string]any)
	if len(labels) == 0 || pod == nil {
		return
	}
	selector, _ := pod["nodeSelector"].(map[string]any)
	if selector == nil {
		selector = map[string]any{}
	}
	for key, value := range labels {
		selector[key] = value
	}
	pod["nodeSelector"] = selector
	delete(pod, "nodeName")
}

package kube

import "github.com/plimsoll/plimsoll/internal/kubernetes/objects"

// OnNodes puts the copy on nodes with these labels. They replace the same keys of the original's node selector. It is called before Begin.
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

package objects

import "slices"

// ContainersAt returns the init containers and the containers of the Pod spec at a path in an object. Changes to them
// change the object.
func ContainersAt(in map[string]any, at ...string) []map[string]any {
	spec, _ := Path(at).At(in).(map[string]any)
	return slices.Concat(MapsAt(spec, "initContainers"), MapsAt(spec, "containers"))
}

// MapsAt returns the entries of the list at a path in an object, without those that are no maps. Changes to them change
// the object.
func MapsAt(in map[string]any, at ...string) (all []map[string]any) {
	list, _ := Path(at).At(in).([]any)
	for _, e := range list {
		if e, ok := e.(map[string]any); ok {
			all = append(all, e)
		}
	}
	return all
}

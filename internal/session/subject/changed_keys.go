package subject

import (
	"maps"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/input"
)

// changedKeys returns the keys in which the scenario file with this text differs from the one at path, such as
// "tuning.limits". A pull request could weaken its own test with any of them. Comments and the layout do not count. It
// returns nil if there is no scenario file at path.
func changedKeys(path string, text []byte) []string {
	if path == "" {
		return nil
	}
	var before, now map[string]any
	old, err := input.ReadBytes(path, nil, input.MaxScenarioFile)
	if err != nil || yaml.Unmarshal(old, &before) != nil || yaml.Unmarshal(text, &now) != nil {
		return []string{"the whole file"}
	}
	var keys []string
	for _, section := range differingKeys(before, now) {
		was, _ := before[section].(map[string]any)
		is, _ := now[section].(map[string]any)
		if was == nil && is == nil {
			keys = append(keys, section)
		}
		for _, key := range differingKeys(was, is) {
			keys = append(keys, section+"."+key)
		}
	}
	return keys
}

// differingKeys returns the keys whose values differ between two mappings, in the order of the alphabet.
func differingKeys(a, b map[string]any) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return reflect.DeepEqual(a[key], b[key]) })
}

package oldkeys

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// Lost returns the paths at which the report before has a value, and after has none: no key, null, 0 or "". The report
// before may be of an earlier release, and the paths are those of today's shape.
func Lost(before, after []byte) ([]string, error) {
	var a, b object
	if err := json.Unmarshal(before, &a); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(after, &b); err != nil {
		return nil, err
	}
	convertDocument(a)
	return lost("", a, b), nil
}

func lost(path string, before, after any) (paths []string) {
	switch before := before.(type) {
	case object:
		now, _ := after.(object)
		for _, key := range slices.Sorted(maps.Keys(before)) {
			paths = append(paths, lost(path+"."+key, before[key], now[key])...)
		}
	case []any:
		now, _ := after.([]any)
		now = append(now, make([]any, max(len(before)-len(now), 0))...) // a missing item is null
		for i, item := range before {
			paths = append(paths, lost(fmt.Sprintf("%s[%d]", path, i), item, now[i])...)
		}
	default:
		if !empty(before) && empty(after) {
			return []string{path}
		}
	}
	return paths
}

func empty(v any) bool { return v == nil || v == 0.0 || v == "" }

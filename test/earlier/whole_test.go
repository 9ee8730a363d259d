package earlier

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// values has every value of a JSON document but null, by its path.
type values map[string]any

// valuesOf returns the values of a JSON text. Those under "retired" are returned at the paths that they name.
func valuesOf(t *testing.T, text []byte) values {
	t.Helper()
	var document map[string]any
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	all := values{}
	retired, _ := document["retired"].(map[string]any)
	for path, value := range retired {
		all.add(path, value)
	}
	delete(document, "retired")
	all.add("", document)
	return all
}

func (all values) add(path string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, item := range value {
			all.add(path+"."+key, item)
		}
	case []any:
		for i, item := range value {
			all.add(fmt.Sprintf("%s[%d]", path, i), item)
		}
	default:
		all[path] = value
	}
}

// mayDiffer matches the numbers of formats, and sentences for people. They must be there, with any value.
var mayDiffer = regexp.MustCompile(
	`^\.((compat\.)?schema_version|fleet_format|headline|saving\.text|limits\[\d+\]\.searched)$`)

// wantAllValues fails if today's JSON lacks or changes a value of the stored JSON. Paths that begin with one of except
// are left out.
func wantAllValues(t *testing.T, stored, today []byte, except ...string) {
	t.Helper()
	before, now := valuesOf(t, stored), valuesOf(t, today)
	for path, was := range before {
		is, found := now[path]
		isExcepted := slices.ContainsFunc(except, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
		isKept := found && (is == was || mayDiffer.MatchString(path))
		if !isExcepted && !isKept && !hasSuccessor(before, now, path) {
			t.Errorf("%s was %v, and is %v", path, was, is)
		}
	}
}

var (
	growthPath     = regexp.MustCompile(`^(.*\.verdict)\.(leaks|creeps)\[(\d+)\]\.(\w+)$`)
	confidencePath = regexp.MustCompile(`^\.limits\[(\d+)\]\.confidence_ratio$`)
)

// hasSuccessor reports whether today's values have the old value at path in another form. It states the differences
// between the formats a second time, so that it does not rest on the code that converts them.
func hasSuccessor(before, now values, path string) bool {
	was := before[path]
	parent, key, _ := strings.CutLast(path, ".")
	if m := growthPath.FindStringSubmatch(path); m != nil {
		index, _ := strconv.Atoi(m[3])
		return hasGrowth(now, growthRow(now, m[1], m[2] == "leaks", index), key, was)
	}
	if m := confidencePath.FindStringSubmatch(path); m != nil { // each request and its limit have one evidence
		index, _ := strconv.Atoi(m[1])
		return now[fmt.Sprintf(".result.evidence[%d].confidence_ratio", index/2)] == was
	}
	switch {
	case strings.Contains(path, ".mend."):
		return now[strings.Replace(path, ".mend.", ".patch.", 1)] == was
	case strings.HasPrefix(path, ".advice["):
		return now[".result"+path] == was
	case key == "derived":
		return now[parent+".recommended"] == was
	case key == "margin_ratio":
		recommended, _ := now[parent+".recommended"].(float64)
		need, _ := now[parent+".need"].(float64)
		return was == recommended/need-1
	case key == "start":
		return was == "relaxed" && now[path] == "ample"
	case before[parent+".percent"] != nil:
		return was == map[string]any{
			"percent": now[parent+".to"],
			"to":      now[parent+".absolute_to"],
			"field":   now[parent+".absolute_field"],
			"from":    fmt.Sprint(now[parent+".from"], "%"),
			"name":    strings.TrimSuffix(fmt.Sprint(now[parent+".name"]), " in %"),
		}[key]
	}
	return false
}

// growthRow returns the path of a row of a verdict's growth. index counts either the rows on memory, or the others.
func growthRow(now values, verdict string, onMemory bool, index int) string {
	for i := 0; ; i++ {
		row := fmt.Sprintf("%s.growth[%d]", verdict, i)
		metric, found := now[row+".metric"]
		if (metric == "memory_of_limit") == onMemory {
			index--
		}
		if !found || index < 0 {
			return row
		}
	}
}

// hasGrowth reports whether a row of growth has the value that a leak or a creep had under key.
func hasGrowth(now values, row, key string, was any) bool {
	switch key {
	case "growth":
		return now[row+".trend"] == was
	case "time_to_oom_ns", "time_to_bound_ns":
		return now[row+".time_to_limit_ns"] == was
	case "slope_bytes_per_second":
		perHour, found := now[row+".per_hour"].(float64)
		return found && math.Abs(perHour-was.(float64)*3600) < 0.001
	}
	return now[row+"."+key] == was
}

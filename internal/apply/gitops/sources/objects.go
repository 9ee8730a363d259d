package sources

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

type id struct{ kind, namespace, name string }

func (i id) String() string { return i.kind + " " + strings.TrimPrefix(i.namespace+"/"+i.name, "/") }

// object is one that a file holds or a unit renders.
type object struct {
	id
	value any
	// at is known for an object that was read from a file, release for one that Helm rendered.
	at      spot
	release *release
}

func objectsIn(file string, documents []any) (all []object) {
	add := func(v any, at spot) {
		if kind := word(v, "kind"); kind != "" {
			all = append(all, object{id: id{kind, word(v, "metadata.namespace"), word(v, "metadata.name")}, value: v, at: at})
		}
	}
	for i, v := range documents {
		if word(v, "kind") != "List" {
			add(v, spot{file, i, nil})
			continue
		}
		for n, item := range list(v, "items") {
			add(item, spot{file, i, yamledit.Path{"items", n}})
		}
	}
	return all
}

func get(v any, keys string) any     { return yamledit.Keys(keys).Get(v) }
func word(v any, keys string) string { return text(get(v, keys)) }

func list(v any, keys string) []any {
	all, _ := get(v, keys).([]any)
	return all
}

func text(v any) string {
	if v == nil || v == (yamledit.Removed{}) {
		return ""
	}
	return fmt.Sprint(v)
}

// visit calls see for v and for each value below it, in a fixed order.
func visit(v any, p yamledit.Path, see func(yamledit.Path, any)) {
	see(p, v)
	switch v := v.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			visit(v[key], p.To(key), see)
		}
	case []any:
		for i, entry := range v {
			visit(entry, p.To(i), see)
		}
	}
}

// sameAmount is true of 1 and "1000m".
func sameAmount(a, b any) bool {
	x, err := resource.ParseQuantity(text(a))
	y, other := resource.ParseQuantity(text(b))
	return text(a) == text(b) || err == nil && other == nil && x.Cmp(y) == 0
}

// differing names the fields in which two renderings differ. Null is like a missing key.
func differing(a, b []object) (fields []string) {
	index := func(all []object) map[string]any {
		values := map[string]any{}
		for _, o := range all {
			name := o.String()
			for values[name] != nil {
				name += " again"
			}
			values[name] = o.value
		}
		return values
	}
	x, y := index(a), index(b)
	for _, name := range keysOf(x, y) {
		if x[name] == nil || y[name] == nil {
			fields = append(fields, name)
			continue
		}
		compare(x[name], y[name], nil, func(p yamledit.Path) { fields = append(fields, name+": "+p.String()) })
	}
	return fields
}

func keysOf(a, b map[string]any) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))))
}

func compare(a, b any, p yamledit.Path, differs func(yamledit.Path)) {
	amounts := slices.Contains(p, "resources")
	x, isMap := a.(map[string]any)
	y, alsoMap := b.(map[string]any)
	v, isList := a.([]any)
	w, alsoList := b.([]any)
	switch {
	case isMap && alsoMap, amounts && (isMap && b == nil || alsoMap && a == nil): // "limits: {}" sets nothing
		for _, key := range keysOf(x, y) {
			compare(x[key], y[key], append(p, key), differs)
		}
	case isList && alsoList && len(v) == len(w):
		if p[len(p)-1] == "env" && !strings.Contains(text(a), "$(") { // only a reference makes the order matter
			byName := func(a, b any) int { return strings.Compare(word(a, "name"), word(b, "name")) }
			v, w = slices.SortedStableFunc(slices.Values(v), byName), slices.SortedStableFunc(slices.Values(w), byName)
		}
		for i := range v {
			compare(v[i], w[i], append(p, i), differs)
		}
	case isMap || alsoMap || isList || alsoList, a != b && (!amounts || !sameAmount(a, b)):
		differs(p)
	}
}

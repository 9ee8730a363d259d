package sources

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

type id struct{ kind, namespace, name string }

func (i id) String() string { return i.kind + " " + strings.TrimPrefix(i.namespace+"/"+i.name, "/") }

// is tells whether two ids may be the same. An empty namespace may be any.
func (i id) is(other id) bool {
	return i.kind == other.kind && i.name == other.name &&
		(i.namespace == other.namespace || i.namespace == "" || other.namespace == "" || varies(i.namespace))
}

// object is what a file holds or a root renders.
type object struct {
	id
	value any
	// unfilled is the value before Flux filled in its variables; nil if it has none.
	unfilled any
	// at is known for an object that was read from a file, root for a rendered object.
	at   spot
	root *root
	// origin is the file from which Kustomize has built it; empty if that is not known.
	origin string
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

func keysOf(a, b map[string]any) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))))
}

func mapOf(v any) map[string]any {
	fields, _ := v.(map[string]any)
	return fields
}

func first(all []any) any {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// merged is v with a JSON merge patch, and leaves v as it is.
func merged(v any, patch map[string]any) map[string]any {
	all := map[string]any{}
	maps.Copy(all, mapOf(v))
	for key, value := range patch {
		if inner, isMap := value.(map[string]any); isMap {
			value = merged(all[key], inner)
		}
		if all[key] = value; value == nil {
			delete(all, key)
		}
	}
	return all
}

// asJSON returns the error as text if v has an infinite number. The reader of that text then fails.
func asJSON(v any) string {
	encoded, err := json.Marshal(v)
	if err != nil {
		return "{" + err.Error()
	}
	return string(encoded)
}

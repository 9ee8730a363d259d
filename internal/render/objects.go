package render

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// ID names an object.
type ID struct{ Kind, Namespace, Name string }

func (i ID) String() string { return i.Kind + " " + strings.TrimPrefix(i.Namespace+"/"+i.Name, "/") }

// Is tells whether two ids may be the same. An empty namespace may be any.
func (i ID) Is(other ID) bool {
	return i.Kind == other.Kind && i.Name == other.Name &&
		(i.Namespace == other.Namespace || i.Namespace == "" || other.Namespace == "" || Varies(i.Namespace))
}

// Object is what a file holds or a root renders.
type Object struct {
	ID
	Value any
	// Unfilled is the value before Flux filled in its variables; nil if it has none.
	Unfilled any
	// At is known for an object that was read from a file, Root for a rendered object.
	At   Spot
	Root *Root
	// origin is the file from which Kustomize has built it; empty if that is not known.
	origin string
}

// ObjectsIn returns the objects in the documents of a file, with the items of each List.
func ObjectsIn(file string, documents []any) (all []Object) {
	add := func(v any, at Spot) {
		if kind := Word(v, "kind"); kind != "" {
			all = append(all, Object{ID: ID{kind, Word(v, "metadata.namespace"), Word(v, "metadata.name")}, Value: v, At: at})
		}
	}
	for i, v := range documents {
		if Word(v, "kind") != "List" {
			add(v, Spot{file, i, nil})
			continue
		}
		for n, item := range List(v, "items") {
			add(item, Spot{file, i, yamledit.Path{"items", n}})
		}
	}
	return all
}

// Get returns the value in v at keys such as "spec.replicas", or nil.
func Get(v any, keys string) any { return yamledit.Keys(keys).Get(v) }

// Word returns the Text of the value in v at keys.
func Word(v any, keys string) string { return Text(Get(v, keys)) }

// List returns the list in v at keys, or nil.
func List(v any, keys string) []any {
	all, _ := Get(v, keys).([]any)
	return all
}

// Text returns v as text, or "" if v is missing or removed.
func Text(v any) string {
	if v == nil || v == (yamledit.Removed{}) {
		return ""
	}
	return fmt.Sprint(v)
}

// Visit calls see for v and for each value below it, in a fixed order.
func Visit(v any, p yamledit.Path, see func(yamledit.Path, any)) {
	see(p, v)
	switch v := v.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			Visit(v[key], p.To(key), see)
		}
	case []any:
		for i, entry := range v {
			Visit(entry, p.To(i), see)
		}
	}
}

// MapOf returns the fields of v, or nil if v is no map.
func MapOf(v any) map[string]any {
	fields, _ := v.(map[string]any)
	return fields
}

// First returns the first value, or nil.
func First(all []any) any {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// merged is v with a JSON merge patch, and leaves v as it is.
func merged(v any, patch map[string]any) map[string]any {
	all := map[string]any{}
	maps.Copy(all, MapOf(v))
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

// AsJSON returns the error as text if v has an infinite number. The reader of that text then fails.
func AsJSON(v any) string {
	encoded, err := json.Marshal(v)
	if err != nil {
		return "{" + err.Error()
	}
	return string(encoded)
}

// KeysOf returns the sorted keys of both maps, each once.
func KeysOf(a, b map[string]any) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))))
}

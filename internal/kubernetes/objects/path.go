package objects

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
)

// Path is the path of a value: keys of maps, and "[app]" for the list entry named app.
type Path []string

// String is a JSON Pointer, but with names instead of list indexes.
func (p Path) String() string {
	var pointer jsontext.Pointer
	for _, k := range p {
		pointer = pointer.AppendToken(k)
	}
	return string(pointer)
}

func (p Path) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

func (p *Path) UnmarshalText(text []byte) error {
	if !strings.HasPrefix(string(text), "/") {
		return fmt.Errorf("%q is not a JSON Pointer", text)
	}
	*p = slices.Collect(jsontext.Pointer(text).Tokens())
	return nil
}

// Entry returns the name in "[name]"; ok is false for a map key.
func Entry(k string) (name string, ok bool) {
	inner, begins := strings.CutPrefix(k, "[")
	inner, ends := strings.CutSuffix(inner, "]")
	return inner, begins && ends
}

// step returns the value at k. index is the position in a list, −1 in a map.
func step(value any, k string) (next any, index int, ok bool) {
	name, listed := Entry(k)
	if !listed {
		m, _ := value.(map[string]any)
		next, ok = m[k]
		return next, -1, ok
	}
	list, _ := value.([]any)
	for i, e := range list {
		if m, _ := e.(map[string]any); m["name"] == name {
			return e, i, true
		}
	}
	return nil, -1, false
}

// At returns nil if there is no value.
func (p Path) At(object map[string]any) any {
	var value any = object
	for _, k := range p {
		value, _, _ = step(value, k)
	}
	return value
}

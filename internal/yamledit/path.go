package yamledit

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Path leads to a value. A step is a key (string), an index (int), Named, Append or Inside.
type Path []any

// Named is the entry of a list that has this name, as containers and variables have one.
type Named string

// Append is a new last entry of a list.
type Append struct{}

// Inside enters a string that holds YAML.
type Inside struct{}

// Keys makes a path of keys that are joined by dots.
func Keys(dotted string) (p Path) {
	for key := range strings.SplitSeq(dotted, ".") {
		p = append(p, key)
	}
	return p
}

// To is a longer path.
func (p Path) To(steps ...any) Path { return slices.Concat(p, steps) }

// String is like containers[web].resources.
func (p Path) String() string {
	var b strings.Builder
	for _, step := range p {
		switch step := step.(type) {
		case string:
			b.WriteString("." + step)
		case Named, int:
			fmt.Fprintf(&b, "[%v]", step)
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

// Index is the position in list that a step means; -1 if there is none.
func Index(list []any, step any) int {
	if i, ok := step.(int); ok && i < len(list) {
		return i
	}
	return slices.IndexFunc(list, func(entry any) bool {
		fields, _ := entry.(map[string]any)
		name, ok := fields["name"].(string)
		return ok && step == Named(name)
	})
}

// Follow goes along p as far as v has it, and returns the value there and the number of steps.
func (p Path) Follow(v any) (at any, steps int) {
	for i, step := range p {
		found := false
		var next any
		switch v := v.(type) {
		case map[string]any:
			if key, ok := step.(string); ok {
				next, found = v[key]
			}
		case []any:
			if at := Index(v, step); at >= 0 {
				next, found = v[at], true
			}
		case string:
			if step == (Inside{}) {
				inner, err := Read([]byte(v))
				if found = err == nil; len(inner) > 0 {
					next = inner[0]
				}
			}
		}
		if !found {
			return v, i
		}
		v = next
	}
	return v, len(p)
}

// Get is the value at p; nil if there is none.
func (p Path) Get(v any) any {
	if at, steps := p.Follow(v); steps == len(p) {
		return at
	}
	return nil
}

// With returns v with value at p, and leaves v as it is. A string that p enters is replaced by what it holds.
func (p Path) With(v, value any) any {
	if len(p) == 0 {
		return value
	}
	_, removes := value.(Removed)
	if _, steps := p.Follow(v); removes && steps < len(p) {
		return v
	}
	old := p[:1].Get(v)
	switch step := p[0].(type) {
	case Inside:
		return p[1:].With(old, value)
	case string:
		fields, _ := v.(map[string]any)
		changed := map[string]any{}
		maps.Copy(changed, fields)
		if changed[step] = p[1:].With(old, value); removes && len(p) == 1 {
			delete(changed, step)
		}
		return changed
	}
	list, _ := v.([]any)
	list = slices.Clone(list)
	at := Index(list, p[0])
	switch name, named := p[0].(Named); {
	case at >= 0 && removes && len(p) == 1:
		return slices.Delete(list, at, at+1)
	case at >= 0:
		list[at] = p[1:].With(old, value)
		return list
	case named:
		old = map[string]any{"name": string(name)}
	}
	return append(list, p[1:].With(old, value))
}

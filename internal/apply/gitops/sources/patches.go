package sources

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// mergePatch is the part of a strategic merge that sets a field; nil if it has none, as for an entry of a list without names.
func mergePatch(p yamledit.Path, value any) yamledit.Fields {
	if value == (yamledit.Removed{}) {
		value = nil
	}
	for _, step := range slices.Backward(p) {
		switch step := step.(type) {
		case string:
			value = yamledit.Fields{step, value}
		case yamledit.Named:
			fields, _ := value.(yamledit.Fields)
			value = []any{append(yamledit.Fields{"name", string(step)}, fields...)}
		default:
			return nil
		}
	}
	fields, _ := value.(yamledit.Fields)
	return fields
}

// indexedPath has the positions in v for the names that v has, as a JSON patch needs them.
func indexedPath(p yamledit.Path, v any) yamledit.Path {
	indexed := slices.Clone(p)
	for i, step := range p {
		if entries, ok := p[:i].Get(v).([]any); ok && yamledit.Index(entries, step) >= 0 {
			indexed[i] = yamledit.Index(entries, step)
		}
	}
	return indexed
}

func pointer(p yamledit.Path) string {
	var joined jsontext.Pointer
	for _, step := range p {
		switch step.(type) {
		case string, int:
			joined = joined.AppendToken(fmt.Sprint(step))
		default:
			joined = joined.AppendToken("-")
		}
	}
	return string(joined)
}

// operationOn returns the last operation of a JSON patch whose value holds p, and how many steps of p lead to that value; 0: none.
func operationOn(operations []any, p yamledit.Path) (index, steps int) {
	for i, operation := range slices.Backward(operations) {
		for n := len(p); n > 0; n-- {
			if at := render.Word(operation, "path"); at == pointer(p[:n]) && !strings.HasSuffix(at, "/-") && render.Get(operation, "value") != nil {
				return i, n
			}
		}
	}
	return 0, 0
}

// operationFor is the operation of a JSON patch that gives v a value at p.
func operationFor(p yamledit.Path, v, value any) yamledit.Fields {
	if at := slices.Index(p, any(yamledit.Inside{})); at >= 0 { // it can only replace the whole string
		whole, _ := yamledit.Set([]byte(render.Text(p[:at].Get(v))), 0, p[at+1:], value) // the proof finds a failure
		p, value = p[:at], string(whole)
	}
	at, steps := p.Follow(v)
	switch {
	case value == yamledit.Removed{}:
		return yamledit.Fields{"op", "remove", "path", pointer(p)}
	case steps == len(p):
		return yamledit.Fields{"op", "replace", "path", pointer(p), "value", value}
	case at != nil:
		steps++
	}
	whole := p[:steps].Get(p.With(v, value))
	if entries, ok := p[:max(0, steps-1)].Get(p.With(v, value)).([]any); ok {
		whole = entries[len(entries)-1]
	}
	return yamledit.Fields{"op", "add", "path", pointer(p[:steps]), "value", whole}
}

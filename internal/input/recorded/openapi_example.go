package recorded

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

func parameterExample(c *call, p *openapi3.Parameter) any {
	for _, media := range p.Content { // it has one at most
		if media != nil {
			return joined(exampleOf(c, p.Name, media.Example, media.Examples, media.Schema), ",")
		}
	}
	given := p.Example
	if given == nil {
		given = p.Extensions["x-example"] // Swagger 2.0 has no other place for it
	}
	return exampleOf(c, p.Name, given, p.Examples, p.Schema)
}

// exampleOf takes the document's own example, or else makes one of the schema. c gets a remark for each value that is made up.
func exampleOf(c *call, name string, given any, named openapi3.Examples, schema *openapi3.SchemaRef) any {
	if given != nil {
		return given
	}
	for _, key := range slices.Sorted(maps.Keys(named)) {
		if e := named[key]; e != nil && e.Value != nil && e.Value.Value != nil {
			return e.Value.Value
		}
	}
	return (&maker{call: c, room: 1000}).value(name, schema)
}

// maker makes the value of one schema.
type maker struct {
	call *call
	// room is how many values it may still make; open are the schemas that it is within. Schemas can refer to themselves.
	room int
	open []*openapi3.Schema
}

var textByFormat = map[string]string{"uuid": "00000000-0000-4000-8000-000000000001", "date": "2026-01-01", "date-time": "2026-01-01T00:00:00Z",
	"time": "00:00:00Z", "email": madeUpAddress, "uri": "https://example.com/", "url": "https://example.com/", "hostname": "example.com",
	"ipv4": "192.0.2.1", "ipv6": "2001:db8::1", "byte": "dGV4dA==", "int64": "1"}

// value is nil where a schema holds itself.
func (m *maker) value(name string, ref *openapi3.SchemaRef) any {
	s := new(openapi3.Schema)
	if ref != nil && ref.Value != nil {
		s = ref.Value
	}
	if m.room--; m.room < 0 || slices.Contains(m.open, s) {
		return nil
	}
	m.open = append(m.open, s)
	defer func() { m.open = m.open[:len(m.open)-1] }()
	for _, given := range slices.Concat([]any{s.Example}, s.Examples, []any{s.Const, s.Default}, s.Enum[:min(len(s.Enum), 2)]) {
		if given != nil {
			return given
		}
	}
	switch {
	case len(s.Properties)+len(s.AllOf)+len(s.OneOf)+len(s.AnyOf) > 0 || s.Type.Includes("object"):
		return m.object(name, s)
	case s.Type.Includes("array"):
		if element := m.value(name, s.Items); element != nil {
			return slices.Repeat([]any{element}, int(min(max(s.MinItems, 1), uint64(max(1, 10-3*len(m.open))))))
		}
		return []any{}
	}
	m.call.remark(valuesMadeUp, name)
	switch {
	case s.Type.Includes("boolean"):
		return true
	case s.Type.Includes("integer") || s.Type.Includes("number"):
		n := 1.0
		if s.Min != nil && *s.Min >= n {
			n = math.Floor(*s.Min) + 1 // the bound may be exclusive
		}
		return min(n, *cmp.Or(s.Max, &n))
	}
	if text := textByFormat[s.Format]; text != "" {
		return text
	}
	text := "text" + strings.Repeat("x", int(min(max(s.MinLength, 4), 1000))-4)
	if s.MaxLength != nil && *s.MaxLength < uint64(len(text)) {
		return text[:*s.MaxLength]
	}
	return text
}

// object has the required properties, or all if it requires none and lies near the top. Of alternatives it takes the first.
func (m *maker) object(name string, s *openapi3.Schema) any {
	object := map[string]any{}
	for _, part := range slices.Concat(s.AllOf, s.OneOf[:min(len(s.OneOf), 1)], s.AnyOf[:min(len(s.AnyOf), 1)]) {
		value := m.value(name, part)
		if inner, is := value.(map[string]any); is {
			maps.Copy(object, inner)
		} else if len(s.Properties) == 0 && len(object) == 0 && value != nil {
			return value
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		p := s.Properties[key]
		if p == nil || p.Value == nil || p.Value.ReadOnly || !slices.Contains(s.Required, key) && (len(s.Required) > 0 || len(m.open) > 3) {
			continue
		}
		if value := m.value(key, p); value != nil {
			object[key] = value
		}
	}
	return object
}

package recorded

import (
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// operation is what an OpenAPI document says about the path of a call. None of it was recorded from a user, so all of
// it may stand in the scenario file.
type operation struct {
	// path has the names of its parameters, as in /tickets/{id}.
	path string
	// inPath has the template of each ID that is spread over a range, by its placeholder such as {id}.
	inPath map[string]string
	// inQuery has such IDs as parameters of the query, as in id={{random 1 20000}}.
	inQuery []string
}

// spreadID gives c a template that spreads an ID over the range of its schema, because one fixed ID would only hit a
// cache. It reports whether p is such an ID.
func (c *call) spreadID(p *openapi3.Parameter) bool {
	low, high, isStated := rangeOf(p.Schema)
	template := fmt.Sprintf("{{random %d %d}}", low, high)
	switch {
	case !isStated:
		return false
	case p.In == openapi3.ParameterInPath:
		c.operation.inPath["{"+p.Name+"}"] = template
	case p.In == openapi3.ParameterInQuery && strings.HasSuffix(wordsOf(p.Name), "-id-"):
		c.operation.inQuery = append(c.operation.inQuery, url.QueryEscape(p.Name)+"="+template)
	default:
		return false
	}
	c.remark(idsSpread, p.Name)
	return true
}

// rangeOf returns the least and the largest whole number that a schema allows. isStated is false if the schema allows
// only some numbers between them, or if its maximum is only that of a type, such as int32.
func rangeOf(ref *openapi3.SchemaRef) (low, high int64, isStated bool) {
	if ref == nil || ref.Value == nil {
		return 0, 0, false
	}
	s := ref.Value
	isNumber := s.Type.Includes("integer") || s.Type.Includes("number")
	if !isNumber || len(s.Enum) > 0 || s.MultipleOf != nil {
		return 0, 0, false
	}
	least, most := 1.0, math.Inf(1)
	switch {
	case s.ExclusiveMin.Value != nil:
		least = math.Floor(*s.ExclusiveMin.Value) + 1
	case s.Min != nil && s.ExclusiveMin.IsTrue():
		least = math.Floor(*s.Min) + 1
	case s.Min != nil:
		least = math.Ceil(*s.Min)
	}
	switch {
	case s.ExclusiveMax.Value != nil:
		most = math.Ceil(*s.ExclusiveMax.Value) - 1
	case s.Max != nil && s.ExclusiveMax.IsTrue():
		most = math.Ceil(*s.Max) - 1
	case s.Max != nil:
		most = math.Floor(*s.Max)
	}
	if least < 0 || least >= most || most >= math.MaxInt32 {
		return 0, 0, false
	}
	return int64(least), int64(most), true
}

// spreadIn returns the template for a segment of the operation's path. isSpread is false unless the segment has
// parameters, and all of them are spread. o may be nil.
func (o *operation) spreadIn(segment string) (template string, isSpread bool) {
	names := placeholder.FindAllString(segment, -1)
	isFixed := func(name string) bool { return o.inPath[name] == "" }
	if o == nil || len(names) == 0 || slices.ContainsFunc(names, isFixed) {
		return "", false
	}
	for i, text := range placeholder.Split(segment, -1) {
		template += literal(escapeTarget(text))
		if i < len(names) {
			template += o.inPath[names[i]]
		}
	}
	return template, true
}

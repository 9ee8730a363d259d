package reports

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	generate "github.com/invopop/jsonschema"
	validate "github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

// generated is the JSON Schema of report.json, made from the types and their comments.
func generated(t *testing.T) []byte {
	t.Helper()
	r := generate.Reflector{AllowAdditionalProperties: true, Namer: definitionName}
	const module = "github.com/plimsoll/plimsoll"
	for _, folder := range []string{"scenarios", "trial", "tuner", "internal/autoscaling", "internal/sizing/capacity", "internal/sizing/envelope", "internal/sizing/baseline", "internal/store/oldkeys", "reports"} {
		if err := r.AddGoComments(module, "../"+folder, generate.WithFullComment()); err != nil {
			t.Fatal(err)
		}
	}
	// The comments are keyed by the path as given, which begins with "..".
	for key, comment := range r.CommentMap {
		if rest, ok := strings.CutPrefix(key, "github.com/plimsoll/"); ok {
			r.CommentMap[module+"/"+rest] = comment
		}
	}
	schema := r.Reflect(storedRun{})
	schema.ID = "https://raw.githubusercontent.com/plimsoll/plimsoll/main/reports/schema.json"
	schema.Title = "Plimsoll report"
	nullable(reflect.TypeFor[storedRun](), schema.Definitions, map[reflect.Type]bool{})
	b, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	return append(b, '\n')
}

// definitionName keeps the types apart that have the same name in two packages.
func definitionName(t reflect.Type) string {
	if t == reflect.TypeFor[storedRun]() {
		return "document" // other schemas may refer to it
	}
	if strings.HasSuffix(t.PkgPath(), "/envelope") && t.Name() != "Envelope" {
		return "Envelope" + t.Name()
	}
	switch t {
	case reflect.TypeFor[baseline.Finding]():
		return "CheckFinding"
	case reflect.TypeFor[autoscaling.Check]():
		return "CoexistenceCheck"
	}
	return t.Name()
}

// nullable lets every pointer, slice and map that has no omitempty be null, which the generator leaves out.
func nullable(t reflect.Type, definitions generate.Definitions, done map[reflect.Type]bool) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || done[t] {
		return
	}
	done[t] = true
	for f := range fields(t) {
		nullable(f.Type, definitions, done)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		definition := definitions[definitionName(t)]
		if definition == nil || definition.Properties == nil || strings.Contains(options, "omitempty") {
			continue
		}
		property, ok := definition.Properties.Get(name)
		if !ok || (f.Type.Kind() != reflect.Pointer && f.Type.Kind() != reflect.Slice && f.Type.Kind() != reflect.Map) {
			continue
		}
		description := property.Description
		property.Description = ""
		definition.Properties.Set(name, &generate.Schema{Description: description,
			AnyOf: []*generate.Schema{property, {Type: "null"}}})
	}
}

// fields yields the fields of t as encoding/json sees them: those of embedded structs are its own.
func fields(t reflect.Type) func(func(reflect.StructField) bool) {
	return func(yield func(reflect.StructField) bool) {
		for _, f := range reflect.VisibleFields(t) {
			if !f.Anonymous && f.IsExported() && !yield(f) {
				return
			}
		}
	}
}

func TestSchemaIsCurrent(t *testing.T) { golden.Check(t, "schema.json", generated(t)) }

func TestJSONFollowsTheSchema(t *testing.T) {
	compiler := validate.NewCompiler()
	doc, err := validate.UnmarshalJSON(bytes.NewReader(generated(t)))
	if err != nil {
		t.Fatal(err)
	}
	if err := compiler.AddResource("report.json", doc); err != nil {
		t.Fatal(err)
	}
	schema, err := compiler.Compile("report.json")
	if err != nil {
		t.Fatal(err)
	}
	for name, r := range fixtures() {
		t.Run(name, func(t *testing.T) {
			value, err := validate.UnmarshalJSON(bytes.NewReader(render(t, JSON, r)))
			if err != nil {
				t.Fatal(err)
			}
			if err := schema.Validate(value); err != nil {
				t.Error(err)
			}
		})
	}
}

// The golden files have three trials of the run, two seconds of each.
func TestJSON(t *testing.T) {
	for name, r := range map[string]Run{"found": fixtureRun(), "checked": checkedRun()} {
		r.Trials = r.Trials[:min(3, len(r.Trials))]
		for i := range r.Trials {
			if s := r.Trials[i].Observation.Seconds; len(s) > 2 {
				r.Trials[i].Observation.Seconds = s[:2]
			}
		}
		golden.Check(t, "testdata/"+name+".json", render(t, JSON, r))
	}
}

package loadgen

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestTemplate(t *testing.T) {
	columns, row := []string{"id", "name"}, []string{"17", "Ada"}
	for _, tt := range []struct{ text, want string }{
		{"", ""},
		{"/plain", "/plain"},
		{"/users/{{.id}}/{{ .name }}?n={{.hit}}", "/users/17/Ada?n=5"},
		{"{{.id}}{{.id}}", "1717"},
		{`{"a":{"b":1}}`, `{"a":{"b":1}}`},
		{`mustache {{"{{"}}x}}`, `mustache {{x}}`},
		{"} { {{.hit}} }", "} { 5 }"},
	} {
		parsed, err := (&vocabulary{columns: columns}).parse(tt.text)
		if err != nil {
			t.Errorf("%q: %v", tt.text, err)
			continue
		}
		got := string(parsed.append(nil, values{number: 5, row: row}))
		if got != tt.want || parsed.length(values{number: 5, row: row}) != len(got) {
			t.Errorf("%q gives %q of length %d, want %q", tt.text, got, parsed.length(values{number: 5, row: row}), tt.want)
		}
		if parsed.fixed() != !strings.Contains(tt.text, "{{.") && !strings.Contains(tt.text, "{{ .") {
			t.Errorf("%q: fixed is %v", tt.text, parsed.fixed())
		}
	}
}

// What must be unique is so in each hit and each run; what is random is the same in each run.
func TestGeneratedValues(t *testing.T) {
	const text = "{{.uuid}} {{.run}} {{.now}} {{random 5 7}}{{random 0 9}}{{random 0 9}} {{choice S|M|L}} {{.token}}"
	shape := regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12} [0-9a-f]{8} \d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z [567]\d\d [SML] abc$`)
	seen, random := map[string]bool{}, []string{}
	for range 2 {
		n := newVocabulary(scenarios.Traffic{Seed: 7, Login: &scenarios.Login{Save: []scenarios.Saved{{Name: "token"}}}}, newRunID())
		parsed, err := n.parse(text)
		if err != nil {
			t.Fatal(err)
		}
		repeated := ""
		for k := range int64(100) {
			v := values{number: k, login: []string{"abc"}}
			got := string(parsed.append(nil, v))
			if !shape.MatchString(got) || parsed.length(v) != len(got) {
				t.Fatalf("%q of length %d", got, parsed.length(v))
			}
			part := strings.Fields(got)
			if seen[part[0]] || k == 0 && seen[part[1]] {
				t.Errorf("hit %d: %s or %s came before", k, part[0], part[1])
			}
			seen[part[0]], seen[part[1]] = true, true
			repeated += part[3] + part[4]
		}
		random = append(random, repeated)
	}
	if random[0] != random[1] {
		t.Error("random values differ between two runs")
	}
	if strings.Count(random[0], "S") < 15 || strings.Count(random[0], "L") < 15 {
		t.Errorf("the choices are not even: %s", random[0])
	}
}

// A file must mean the same to both readers of templates. Otherwise a valid file could not be run, or a typing error
// would be sent.
func TestTemplatesAreThoseOfTheScenarioFile(t *testing.T) {
	const file = `workload: {kind: external, name: shop}
traffic:
  url: http://127.0.0.1:8080
  hits: [{name: hit, method: POST, path: /, data: rows.csv, body: %s}]
scenarios: [{name: soak, kind: soak, rate: 20/s, for: 10s}]
slos: [errors < 1%%]
`
	env := scenarios.Environment{ReadFile: func(string) ([]byte, error) { return []byte("id,b_2\n7,x\n"), nil }}
	for text, want := range map[string]bool{
		"plain": true, "{single} }} ok": true, "} { {{.hit}} }": true, "{{.id}}{{.b_2}}": true, "{{ .id }}{{\t.hit\t}}": true,
		`{{"{{"}}`: true, `{{ "{{" }} and {{"{{"}}`: true, `{{"{{"}}}}`: true, `{"a": {"b": "{{.id}}"}}`: true, "{{.id}}}": true,
		"{{": false, "{{}}": false, "{{id}}": false, "{{.}}": false, "{{.id": false, "{{.id}": false, "{{.id} }": false,
		"{{.id}}{{": false, "{{{.id}}}": false, "{{{{.id}}}}": false, "{{.a b}}": false, "{{.id b_2}}": false, "{{.a-b}}": false,
		"{{.9}}": false, "{{.nope}}": false, "{{.Hit}}": false, "{{hit}}": false, "{{ if .id }}": false,
		"{{.hit | print}}": false, "{{\n.id}}": false, "{{\u00a0.id}}": false, "{{.\u00e4}}": false, `{{"{{"`: false,
		`{{"{{".}}`: false, "{{.run}}{{.uuid}}{{.now}}": true, "{{random 1 6}}{{choice a|b c}}": true, "{{random 6 1}}": false, "{{random 1}}": false,
		"{{choice}}": false, "{{.random}}": false, `{{"}}"}}`: false, `{{'{{'}}`: false, `{{"{{" "{{"}}`: false, "{{. id}}": false,
	} {
		quoted, err := json.Marshal(text) // JSON's strings are YAML's
		if err != nil {
			t.Fatal(err)
		}
		_, of := scenarios.Read("scenarios.yaml", fmt.Appendf(nil, file, quoted), env)
		_, ours := (&vocabulary{columns: []string{"id", "b_2"}}).parse(text)
		if (of == nil) != want || (ours == nil) != want {
			t.Errorf("%q: the scenario file says %v, the generator %v; want it taken: %v", text, of, ours, want)
		}
	}
}

// FuzzTemplate checks that reading never panics, that length is what append adds, and that text without {{ comes out as
// it went in.
func FuzzTemplate(f *testing.F) {
	for _, text := range []string{"", "/a", "{{.id}}", "{{.hit}}-{{.id}}", `{{"{{"}}`, "{{", "}}", "{{ .hit}", "{{{{.id}}}}", `{{"{{"`} {
		f.Add(text, "value", int64(3))
	}
	f.Fuzz(func(t *testing.T, text, value string, k int64) {
		parsed, err := (&vocabulary{columns: []string{"id"}}).parse(text)
		if err != nil {
			return
		}
		got := parsed.append([]byte("before "), values{number: k, row: []string{value}})
		if len(got) != len("before ")+parsed.length(values{number: k, row: []string{value}}) {
			t.Errorf("%q gave %q, but length %d", text, got, parsed.length(values{number: k, row: []string{value}}))
		}
		if !strings.Contains(text, "{{") && string(got) != "before "+text {
			t.Errorf("%q gave %q", text, got)
		}
	})
}

package reports

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v4"
)

func TestReadJSONGivesTheSameReport(t *testing.T) {
	for name, r := range fixtures() {
		written := render(t, JSON, r)
		read, err := ReadJSON(written)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if again := render(t, JSON, read); !bytes.Equal(written, again) {
			t.Errorf("%s (-written +again):\n%s", name, cmp.Diff(string(written), string(again)))
		}
	}
}

func TestReadJSONRefuses(t *testing.T) {
	for text, want := range map[string]string{
		`version: 1`:                                         "not a report.json",
		`{"schema_version": 1, "workloads": []}`:             "not a report.json",
		`{"schema_version": 1, "run_id": "A", "trials": 3}`:  "not a report.json",
		`{"schema_version": 99, "plimsoll_version": "v9.0"}`: `"v9.0"; this one reads up to`,
	} {
		if _, err := ReadJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", text, err, want)
		}
	}
}

func TestYAMLHoldsWhatJSONDoes(t *testing.T) {
	r := hostileRun()
	r.Trials, r.Warnings = nil, []string{"1.5", "null", "true", " a\n b ", "\x7f\u0085\ufeff\u2028\U0001F600"}
	var fromJSON, fromYAML, normal any
	if err := yaml.Unmarshal(render(t, AsYAML(JSON), r), &fromYAML); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(fromYAML)
	if err != nil || json.Unmarshal(text, &normal) != nil || json.Unmarshal(render(t, JSON, r), &fromJSON) != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(fromJSON, normal); diff != "" {
		t.Errorf("(-JSON +YAML):\n%s", diff)
	}
}

func TestCSVHoldsNoFormula(t *testing.T) {
	for text, want := range map[string]string{"=1+1": "'=1+1", "@x": "'@x", "-1": "'-1", "app": "app", "": ""} {
		if got := cell(text); got != want {
			t.Errorf("%q is written as %q, want %q", text, got, want)
		}
	}
}

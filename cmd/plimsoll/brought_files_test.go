package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"sigs.k8s.io/yaml"
)

func saveFile(t *testing.T, name, text string) string {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func inUTF16(text string) string {
	saved, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
	return saved
}

const conflictingManifests = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers:
        - name: app
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 2, maxReplicas: 6}
---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata: {name: web}
spec:
  targetRef: {kind: Deployment, name: web}
  updatePolicy: {updateMode: Recreate}
`

func TestCompatReadsManifestsAsPeopleBringThem(t *testing.T) {
	t.Chdir(t.TempDir())
	inARow := ""
	for document := range strings.SplitSeq(conflictingManifests, "---\n") {
		text, err := yaml.YAMLToJSON([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		inARow += string(text) + "\n"
	}
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(conflictingManifests) }
	for name, test := range map[string]struct {
		text string
		code int
		says string
	}{
		"clean":         {conflictingManifests, 1, ""},
		"UTF-16":        {inUTF16(conflictingManifests), 1, ""},
		"JSON in a row": {inARow, 1, ""},
		"a merge key":   {with("requests: {", "requests: &r {", "limits: {", "limits: {<<: *r, "), 1, ""},
		"a label twice": {with("{name: web}", "{name: web, labels: {app: a, app: a}}"), 1, `warning: m.yaml: document 1, line 3: the key "app" is given twice`},
		"from Helm":     {"Pulled: registry.example/web:1\nDigest: sha256:00\n---\n" + conflictingManifests, 1, "left out the lines Pulled: and Digest:"},
		"256m":          {with("256Mi", "256m", "128Mi", "128m"), 1, "did you mean 256Mi?"},
		"Off":           {with("Recreate", "Off"), 2, `line 21: VerticalPodAutoscaler web: spec.updatePolicy.updateMode is read as true or false, but must be text; write "Off"`},
	} {
		got := plimsoll(t, nil, "compat", "-f", saveFile(t, "m.yaml", test.text))
		if got.Code != test.code || strings.Contains(got.Out, "R1 ") != (test.code == 1) || !strings.Contains(got.Err, test.says) || test.says == "" && got.Err != "" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestValidateSaysWhatLoadWouldDo(t *testing.T) {
	t.Chdir(t.TempDir())
	saveFile(t, "d.csv", "Products;\nID;Name;First Name\n1;red shoes;\n2;\"R&D\n24\"\"\";\n;;\n")
	settings := saveFile(t, "settings.yaml", inUTF16("color: never\n"))
	for hit, want := range map[string]struct {
		code int
		says string
	}{
		`path: '/s?q={{.name}}'`:                       {0, "warning: {{.name}} needs escaping for a query"},
		`path: '/{{.id}}', body: '["{{json .name}}"]'`: {0, "d.csv:6: warning: empty rows are left out: 1"},
		`headers: {X-Name: '{{.name}}'}`:               {2, "row 2 of d.csv: the value of column name holds a line break"},
		`body: 'Hello {{name}}'`:                       {2, "raw: true"},
	} {
		file := saveFile(t, "s.yaml", inUTF16(fmt.Sprintf(`workload:
  kind: local
  name: shop
  containers: [{name: app, command: [./shop], resources: {limits: {cpu: .5, memory: 1.2Gi}, requests: {memory: 129e6}}}]
traffic:
  hits: [{name: a, data: d.csv, %s}]
scenarios: [{name: s, kind: soak, rate: 50/s, for: 1m}]
slos: [errors < 1%%]
`, hit)))
		if got := plimsoll(t, nil, "validate", file, "--settings", settings); got.Code != want.code || !strings.Contains(got.Err, want.says) {
			t.Errorf("%s: %+v", hit, got)
		}
	}
}

func TestLoadFillsTemplatesInItsURL(t *testing.T) {
	got := make(chan string, 1000)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got <- r.RequestURI }))
	defer server.Close()
	run := plimsoll(t, nil, "load", "--duration", "200ms", "--rate", "50", server.URL+"/u/{{.hit}}?x={{.hit}}")
	if len(got) == 0 {
		t.Fatalf("%+v", run)
	}
	target := <-got
	if path, query, _ := strings.Cut(strings.TrimPrefix(target, "/u/"), "?x="); path != query || strings.Trim(path, "0123456789") != "" {
		t.Errorf("sent %s", target)
	}
}

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/invopop/jsonschema"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/earlier"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

const promisedList = "testdata/promised.txt"

// Nothing may leave the list of what programs rely on (docs/upgrade.md). -update adds what is new, and removes nothing.
func TestNothingLeavesThePromisedList(t *testing.T) {
	text, err := os.ReadFile(promisedList)
	if err != nil {
		t.Fatal(err)
	}
	today := offer{}
	today.commands((&app{}).rootCommand())
	today.files(t)
	today.kinds(t)
	today.metrics(t)
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if route, ok := strings.CutPrefix(line, "route "); ok && answers(t, route) {
			today[line] = true
		}
		if !today[line] {
			t.Errorf("%q is gone; keep it, and deprecate it", line)
		}
	}
	if *golden.Update && !t.Failed() {
		if err := os.WriteFile(promisedList, []byte(strings.Join(slices.Sorted(maps.Keys(today)), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// offer is a set of lines of the list.
type offer map[string]bool

func (o offer) add(format string, args ...any) { o[fmt.Sprintf(format, args...)] = true }

var listOfFormats = regexp.MustCompile("^`(?:FORMAT|format)`.*: (.*)$")

func (o offer) commands(c *cobra.Command) {
	name := strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), "plimsoll"))
	if name == "agent" {
		return
	}
	name = cmp.Or(name, "plimsoll")
	o.add("command %s", name)
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		o.add("flag %s --%s", name, f.Name)
		if f.Shorthand != "" {
			o.add("flag %s -%s", name, f.Shorthand)
		}
		if m := listOfFormats.FindStringSubmatch(f.Usage); m != nil {
			for format := range strings.SplitSeq(strings.ReplaceAll(m[1], " or ", ", "), ", ") {
				o.add("format %s %s", name, format)
			}
		}
	})
	for _, sub := range c.Commands() {
		o.commands(sub)
	}
}

// files adds the keys of all that is read or written. test/earlier guards the version numbers around findings, fleets and replays.
func (o offer) files(t *testing.T) {
	for _, key := range settingsKeys() {
		o.add("key settings .%s", key)
		o.add("variable %s", variableOf(key))
	}
	schemas := map[string][]byte{"scenario": scenarios.Schema(), "report": []byte(reports.Schema)}
	for name, of := range map[string]any{
		"scan": ranking.Ranking{}, "load": loadReport{}, "compat": reports.Compat{}, "fleet": reports.Fleet{}, "replay": reports.Replay{},
		"verify -A": production.Batch{},
		"verify":    production.Verification{}, "preflight": preflightJSON{}, "compare": []reports.Difference{},
	} {
		schemas[name], _ = json.Marshal((&jsonschema.Reflector{DoNotReference: true}).Reflect(of))
	}
	for name, text := range schemas {
		var root keySchema
		if err := json.Unmarshal(text, &root); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		o.keys(name+" ", root, root.Defs, nil)
	}
}

// kinds adds the fields of the operator's CRDs.
func (o offer) kinds(t *testing.T) {
	text, err := os.ReadFile("../../deploy/operator.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for object := range strings.SplitSeq(string(text), "\n---\n") {
		var crd struct {
			Spec struct {
				Names    struct{ Kind string }
				Versions []struct {
					Name   string
					Schema struct{ OpenAPIV3Schema keySchema }
				}
			}
		}
		if err := yaml.Unmarshal([]byte(object), &crd); err != nil {
			t.Fatal(err)
		}
		for _, v := range crd.Spec.Versions {
			o.keys(crd.Spec.Names.Kind+"/"+v.Name+" ", v.Schema.OpenAPIV3Schema, nil, nil)
		}
	}
}

// keySchema is the part of a JSON Schema that names keys, their types and their words.
type keySchema struct {
	Ref                 string               `json:"$ref"`
	Defs                map[string]keySchema `json:"$defs"`
	Type                any
	Enum                []any
	Properties          map[string]keySchema
	Items               *keySchema
	AllOf, AnyOf, OneOf []keySchema
}

// UnmarshalJSON also takes true and false, which are schemas too.
func (s *keySchema) UnmarshalJSON(text []byte) error {
	type plain keySchema
	if text[0] != '{' {
		return nil
	}
	return json.Unmarshal(text, (*plain)(s))
}

func (o offer) keys(path string, s keySchema, definitions map[string]keySchema, within []string) {
	if strings.HasSuffix(path, ".step.result") { // a step that was run has none
		return
	}
	if name := strings.TrimPrefix(s.Ref, "#/$defs/"); name != "" && !slices.Contains(within, name) {
		o.keys(path, definitions[name], definitions, append(slices.Clone(within), name))
	}
	types, several := s.Type.([]any)
	if !several {
		types = []any{s.Type}
	}
	for _, kind := range types {
		if kind != nil && kind != "null" && kind != "object" && kind != "array" {
			o.add("key %s %s", path, kind)
		}
	}
	for _, word := range s.Enum {
		o.add("key %s = %v", path, word)
	}
	for key, below := range s.Properties {
		o.keys(path+"."+key, below, definitions, within)
	}
	if s.Items != nil {
		o.keys(path+"[]", *s.Items, definitions, within)
	}
	for _, variant := range slices.Concat(s.AllOf, s.AnyOf, s.OneOf) {
		o.keys(path, variant, definitions, within)
	}
}

var metricOrStage = regexp.MustCompile(`(?m)^plimsoll_\w+|stage="\w+"`)

func (o offer) metrics(t *testing.T) {
	for _, name := range earlier.RunsWith(t, "report.json") {
		run, err := reports.ReadJSON(earlier.Read(t, name, "report.json"))
		var text strings.Builder
		if err == nil {
			err = reports.OpenMetrics(&text, run)
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, found := range metricOrStage.FindAllString(text.String(), -1) {
			o.add("metric %s", found)
		}
	}
}

// answers says whether a server answers at a route, which is like "--listen /metrics". The routes of --serve begin after its token.
func answers(t *testing.T, route string) bool {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	servers := livepage.Servers{Serve: true, Metrics: free.Addr().String()}
	defer servers.Close(nil)
	if err := errors.Join(free.Close(), servers.Listen(event.Began{})); err != nil {
		t.Fatal(err)
	}
	flag, path, _ := strings.Cut(route, " ")
	bases := map[string]string{"--serve": strings.TrimSuffix(servers.URL(), "/"), "--listen": "http://" + servers.Metrics}
	reply, err := http.Get(bases[flag] + path)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	return reply.StatusCode == http.StatusOK
}

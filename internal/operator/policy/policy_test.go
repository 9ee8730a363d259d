package policy

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/operator/api"
)

const plain = `workload: {kind: kubernetes, object: deploy/web, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: work, path: /work}]}
scenarios: [{name: soak, kind: soak, rate: 20/s, for: 45s}]
slos: [p99 < 500ms]
`

func check(allowed Allowed, text string, test api.TestSpec) error {
	test.Workload, test.ConfigMap, test.Mode = "deploy/web", "files", api.Check
	var packed bytes.Buffer
	if w := gzip.NewWriter(&packed); strings.Contains(text, "packed.csv") {
		_, _ = w.Write(bytes.Repeat([]byte("a\n"), maxUnpacked))
		_ = w.Close()
	}
	_, err := allowed.Check("shop", test, map[string][]byte{FileName: []byte(text), "users.csv": []byte("name\nann\n"), "packed.csv": packed.Bytes(), "ca.pem": nil, "a.proto": nil})
	return err
}

func TestRefusedUnlessAllowed(t *testing.T) {
	const hit, traffic, port = "path: /work", "traffic: {", "port: 8080"
	kubernetes := plain[:strings.Index(plain, "\n")]
	for _, c := range []struct{ word, was, is string }{
		{Local, kubernetes, "workload: {kind: local, name: web, containers: [{name: app, command: [./app]}]}"},
		{Local, kubernetes, "workload: {kind: simulated, name: web, containers: [{name: app}], simulated: {cpu_per_hit: 1ms, memory_base: 9Mi}}"},
		{Commands, "{hits: [{name: work, path: /work}]}", "{command: [locust], image: tests}"},
		{Addresses, traffic, traffic + "url: 'http://other.example', "},
		{Addresses, traffic, traffic + "follow_redirects: true, "},
		{Addresses, traffic, traffic + "login: {url: 'http://other.example', save: [{name: token, json: token}]}, "},
		{Addresses, hit, hit + ", headers: {hOsT: other.example}"},
		{Addresses, kubernetes + "\n" + traffic, "workload: {kind: external, name: web}\ntraffic: {url: 'http://other.example', "},
		{Files, hit, hit + ", data: users.csv"},
		{Files, hit, hit + ", method: POST, body: {file: users.csv}"},
		{Files, traffic, traffic + "setup: [{method: POST, body: {file: users.csv}}], "},
		{Files, traffic, traffic + "tls: {ca_file: ca.pem}, "},
		{Environment, hit, hit + ", headers: {Authorization: {env: TOKEN}}"},
		{Environment, traffic, traffic + "teardown: [{headers: {file: {env: TOKEN}}}], "},
		{Files, hit, "steps: [{multipart: {doc: {file: users.csv}}, expect: {json: {file: a}}}]"},
		{Environment, traffic, traffic + "login: {steps: [{form: {file: a, password: {env: TOKEN}}}]}, "},
		{Addresses, hit, "steps: [{headers: {Host: other.example}, pause: 1s, save: [{name: a, form: a}]}]"},
		{HighRates, "20/s", "30000/s"},
		{Patches, port, port + ", copy_patch: {spec: {serviceAccountName: other}}"},
	} {
		text := strings.Replace(plain, c.was, c.is, 1)
		var others Allowed
		for _, word := range Words() {
			if word != c.word {
				others = append(others, word)
			}
		}
		if err := check(others, text, api.TestSpec{}); err == nil || !strings.Contains(err.Error(), "--allow "+c.word) {
			t.Errorf("%s with all but %s: %v", c.is, c.word, err)
		}
		if err := check(Allowed{c.word}, text, api.TestSpec{}); err != nil {
			t.Errorf("%s with %s: %v", c.is, c.word, err)
		}
	}
	for word, test := range map[string]api.TestSpec{"volumes": {Allow: []string{"volumes"}}, PullRequests: {PullRequest: api.PullRequest{Image: "git"}}} {
		if check(nil, plain, test) == nil || check(Allowed{word}, plain, test) != nil {
			t.Errorf("%+v does not need just %s", test, word)
		}
	}
}

func TestRefusedAlways(t *testing.T) {
	for _, c := range []struct{ was, is, want string }{
		{"port:", "namespace: other, port:", "stays in its own namespace"},
		{"deploy/web", "deploy/other", "make them the same"},
		{"deploy/web", "sts/web", "make them the same"},
		{"path: /work", "method: POST, body: {file: /elsewhere/token}", "does not exist in ConfigMap files"},
		{"path: /work", "data: ../users.csv", "does not exist in ConfigMap files"},
		{"traffic: {", "traffic: {tls: {ca_file: /elsewhere/ca.pem}, ", "no key of the ConfigMap"},
		{"{hits: [{name: work, path: /work}]}", "{protocol: grpc, grpc: {proto_files: [a.proto], import_paths: [..]}, hits: [{name: a, method: a.B/C}]}", "no key of the ConfigMap"},
		{"p99 < 500ms", "{query: up, below: 1}", "no Prometheus"},
		{"traffic: {", "traffic: {<<: {url: 'http://other.example'}, ", "merge"},
		{"rate: 20/s", "rate: fast", "scenarios.yaml:3"},
		{"path: /work", "data: packed.csv", "4 MiB in all"},
		{"slos:", "tuning: {memory_limit: lowest, pile_up: {requests: 17}}\nslos:", "at most 16 at once"},
		{plain, "", "the file is empty"},
	} {
		if err := check(Words(), strings.Replace(plain, c.was, c.is, 1), api.TestSpec{}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.is, err, c.want)
		}
	}
}

func TestGateNeedsRealTrafficAndTheRealWorkload(t *testing.T) {
	const simulated = "kind: simulated, name: web, simulated: {cpu_per_hit: 1ms, memory_base: 9Mi}"
	for want, text := range map[string]string{
		"traffic.assumed":     strings.Replace(plain, "traffic: {", "traffic: {assumed: [path], ", 1),
		"spec.gate.anyCaller": strings.Replace(plain, "kind: kubernetes, object: deploy/web, port: 8080", simulated, 1),
	} {
		if err := check(Words(), text, api.TestSpec{Gate: api.Gate{NotMeasured: "fail"}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
		if err := check(Words(), text, api.TestSpec{}); err != nil {
			t.Errorf("without a gate: %v", err)
		}
	}
}

func TestTimeOfALongThirdScenario(t *testing.T) {
	text := strings.Replace(plain, "45s}]", `45s}, {name: short, kind: soak, rate: 20/s, for: 30s},
  {name: long, kind: soak, rate: 30/s, for: 20m}]
tuning: {probe: short, confirm: soak}`, 1)
	if err := check(nil, text, api.TestSpec{}); err != nil {
		t.Error(err)
	}
	if err := check(nil, text, api.TestSpec{MaxMinutes: 20}); err == nil || !strings.Contains(err.Error(), "spec.maxMinutes") {
		t.Errorf("with too little time: %v", err)
	}
}

func TestFileAsEditorsSaveIt(t *testing.T) {
	text := "\ufeff" + strings.ReplaceAll(strings.Replace(plain, "traffic: {", "traffic: {follow_redirects: false, ", 1), "\n", "\r\n")
	if err := check(nil, text, api.TestSpec{}); err != nil {
		t.Error(err)
	}
	wide := "\xff\xfe" + strings.Join(strings.Split(strings.Replace(plain, "traffic: {", "traffic: {url: 'http://other.example', ", 1), ""), "\x00") + "\x00"
	if err := check(nil, wide, api.TestSpec{}); err == nil || !strings.Contains(err.Error(), "scenarios.yaml:2: traffic.url is refused") {
		t.Errorf("in UTF-16: %v", err)
	}
}

// A new key of the scenario file is refused until keys.go says what it needs.
func TestEveryKeyIsJudged(t *testing.T) {
	text, err := os.ReadFile("../../../scenarios/schema.json")
	var root map[string]any
	if err != nil || json.Unmarshal(text, &root) != nil {
		t.Fatal(err)
	}
	keys := 0
	var visit func(in string, node any)
	visit = func(in string, node any) {
		if list, ok := node.([]any); ok {
			for _, entry := range list {
				visit(in, entry)
			}
		}
		schema, _ := node.(map[string]any)
		if ref, ok := schema["$ref"].(string); ok {
			visit(in, root["$defs"].(map[string]any)[strings.TrimPrefix(ref, "#/$defs/")])
		}
		for _, word := range []string{"items", "oneOf", "anyOf", "allOf", "then", "else"} {
			if schema[word] != nil {
				visit(in, schema[word])
			}
		}
		if values, ok := schema["additionalProperties"].(map[string]any); ok {
			visit(in+".*", values)
		}
		properties, _ := schema["properties"].(map[string]any)
		for key, value := range properties {
			needs, path, known := judge(in, key)
			if keys++; !known {
				t.Errorf("keys.go has no rule for %s", path)
			} else if needs != Patches {
				visit(path, value)
			}
		}
	}
	if visit("", root); keys < 200 {
		t.Errorf("only %d keys were found in the schema", keys)
	}
}

func TestOnlySharedNeedsTheAdministrator(t *testing.T) {
	test := api.TestSpec{Allow: []string{"host=db", "host=secret/db", "unfenced", "migration"}}
	if err := check(nil, strings.Replace(plain, "port:", "hosts: [mq], port:", 1), test); err != nil {
		t.Error(err)
	}
	if got := strings.Join(RisksOf(test), " "); got != "host=db host=secret/db unfenced" {
		t.Errorf("the run gets %q", got)
	}
	test.Allow = []string{"shared"}
	if check(nil, plain, test) == nil || check(Allowed{"shared"}, plain, test) != nil {
		t.Error("shared does not need just that word of the administrator")
	}
}

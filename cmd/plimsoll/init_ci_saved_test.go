package main

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
)

const savedTest = `version: 1
workload:
  kind: kubernetes
  object: deploy/api
  namespace: shop
  port: 80
  containers: [{name: app}]
  with: [db.yaml]
  header_from: ["Authorization=Bearer env:API_TOKEN"]
traffic: {hits: [{name: main, method: GET, path: /, headers: {X-Key: {env: API_KEY}}}]}
scenarios: [{name: soak, kind: soak, rate: 60/s, for: 1m}]
slos: [p90 < 4s]
`

func TestThePipelineRepeatsTheSavedTest(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "db.yaml", databaseManifests)
	saveFile(t, "api.plimsoll.yaml", savedTest+`ci:
  manifests: [api.yaml]
  flags: [--set-image=app=registry.test/api, --image=registry.test/plimsoll:1, --allow=stateful, --node-selector=a=b]
`)
	for _, args := range [][]string{{"api.yaml"}, {"deploy/api"}, {"-f", "api.plimsoll.yaml"}, {}} {
		got := initCI(t, append([]string{"github"}, args...)...)
		for _, part := range []string{
			` --node-selector a=b --image registry.test/plimsoll:1 --allow stateful"`, `IMAGE: "registry.test/api"`,
			"secrets.API_TOKEN", "secrets.API_KEY", "--input api.yaml",
		} {
			if !strings.Contains(got.Out, part) {
				t.Errorf("%q: the pipeline lacks %q: %s", args, part, got.Err)
			}
		}
		_, next, _ := strings.Cut(got.Err, "Next:")
		for _, name := range []string{"KUBECONFIG", "API_TOKEN", "API_KEY", "limits-api"} {
			if !strings.Contains(next, name) {
				t.Errorf("%q: the last list lacks %s: %s", args, name, got.Err)
			}
		}
	}
	saveFile(t, "Dockerfile", "FROM scratch\n")
	got := initCI(t, "github", "--kind", "api.yaml")
	if got.Code != 0 || strings.Contains(got.Out, "--node-selector") || !strings.Contains(got.Out, "secrets.API_KEY") {
		t.Errorf("in kind: got %+v", got)
	}
}

func TestThePipelineTakesAHeaderForPrometheusFromASecret(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "db.yaml", databaseManifests)
	saveFile(t, "api.plimsoll.yaml", savedTest+"ci: {manifests: [api.yaml], flags: [--prometheus-header=X-Scope]}\n")
	got := initCI(t, "github")
	for _, part := range []string{
		`--prometheus-header 'X-Scope: '\"${PROMETHEUS_X_SCOPE:?}\"`, "secrets.PROMETHEUS_X_SCOPE",
	} {
		if !strings.Contains(got.Out, part) {
			t.Errorf("the pipeline lacks %q: %s", part, got.Err)
		}
	}
}

func TestASavedRateReplacesAGuess(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "db.yaml", databaseManifests)
	guessed := strings.Replace(savedTest, "traffic: {", "traffic: {assumed: [rate], ", 1)
	saveFile(t, "api.plimsoll.yaml", guessed+"ci: {manifests: [api.yaml], flags: [--rate=300/s]}\n")
	if got := initCI(t, "github"); got.Code != 0 || !strings.Contains(got.Out, "check api.yaml --rate 300/s") {
		t.Errorf("got %+v", got)
	}
}

func TestInitSavesTheFoldersOfAService(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "db.yaml", databaseManifests)
	saveFile(t, "api.plimsoll.yaml", savedTest)
	if err := errors.Join(os.Mkdir("api", 0o755), os.Mkdir("lib", 0o755)); err != nil {
		t.Fatal(err)
	}
	if got := initCI(t, "github", "api.yaml", "--paths", "api/**"); got.Code != 2 {
		t.Errorf("a wildcard: got %+v", got)
	}
	got := initCI(t, "github", "api.yaml", "--paths", "api,lib")
	text, err := os.ReadFile("api.plimsoll.yaml")
	if err != nil || got.Code != 0 || !strings.HasSuffix(string(text), "paths:\n    - \"api\"\n    - \"lib\"\n") {
		t.Errorf("got %v, %s, and the file\n%s", err, got.Err, text)
	}
}

func TestOnlyAJobForManifestsNeedsNoImage(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "db.yaml", databaseManifests)
	saveFile(t, "api.plimsoll.yaml", savedTest)
	if err := errors.Join(exec.Command("git", "init", "--quiet").Run(), os.Mkdir("src", 0o755)); err != nil {
		t.Fatal(err)
	}
	if got := initCI(t, "github", "api.yaml"); got.Code != 0 {
		t.Errorf("with only manifests: got %+v", got)
	}
	saveFile(t, "src/Dockerfile", "FROM scratch\n")
	got := initCI(t, "github", "api.yaml")
	if got.Code != 2 || !strings.Contains(got.Err, `never test the code that "src/Dockerfile" builds`) {
		t.Errorf("with a Dockerfile: got %+v", got)
	}
	if got := initCI(t, "github", "api.yaml", "--paths", "api.yaml"); got.Code != 0 {
		t.Errorf("with --paths: got %+v", got)
	}
}

func TestInitRefusesAJobThatNeverPassesOrNeverTests(t *testing.T) {
	const inKind = "--kind --set-image app=api"
	fromSecret := strings.Replace(savedTest, "env:API_TOKEN", "secret:keys/token", 1)
	for _, c := range []struct{ container, scenario, flags, want string }{
		{flags: inKind + ":latest", want: "fixed tag"},
		{flags: "--set-image app=registry.test:5000/api:1 -- true", want: "--set-image app=registry.test:5000/api,"},
		{flags: "--set-image app=$REGISTRY/api", want: "expands no variable"},
		{flags: "-- push$IMAGE", want: "would never test what"},
		{flags: inKind, want: "no Dockerfile"},
		{flags: inKind, container: "imagePullPolicy: Always", want: "imagePullPolicy: Always"},
		{flags: inKind, container: "envFrom: [{secretRef: {name: keys}}]", want: "Secret keys"},
		{flags: inKind + " db.yaml deploy/api", container: "env: [{name: DB_HOST, value: db}]", want: "Service db"},
		{flags: inKind, scenario: fromSecret, want: "Secret keys, for the header Authorization"},
		{scenario: strings.Replace(savedTest, "traffic: {", "traffic: {assumed: [rate], ", 1), want: "guessed rate"},
		{scenario: savedTest + "ci: {manifests: [api.yaml], flags: [--live=true]}", want: "ci.flags"},
	} {
		t.Run(c.want, func(t *testing.T) {
			inServiceFolder(t)
			saveFile(t, "api.yaml", strings.Replace(undeployedManifest, `"api:1"`, `"api:1", `+c.container, 1))
			saveFile(t, "db.yaml", databaseManifests)
			if c.scenario != "" {
				saveFile(t, "api.plimsoll.yaml", c.scenario)
			}
			got := initCI(t, strings.Fields("github api.yaml "+c.flags)...)
			if got.Code != 2 || !strings.Contains(got.Err, c.want) || got.Out != "" {
				t.Errorf("got the exit code %d and %s", got.Code, got.Err)
			}
		})
	}
}

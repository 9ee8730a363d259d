package main

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

const undeployedManifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec: {containers: [{name: app, image: "api:1"}]}
`

// inServiceFolder runs the test in a folder with the manifest api.yaml, and with a kubeconfig whose cluster
// nobody asks.
func inServiceFolder(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	saveFile(t, "api.yaml", undeployedManifest)
	t.Setenv("KUBECONFIG", saveFile(t, "kubeconfig", `{apiVersion: v1, kind: Config, current-context: own,
  contexts: [{name: own, context: {cluster: own}}], clusters: [{name: own, cluster: {server: "http://127.0.0.1:1"}}]}`))
}

func TestInitWritesTheStageForACluster(t *testing.T) {
	inServiceFolder(t)
	for host, want := range map[string][]string{
		"github": {"registry.test/api:${{ github.sha }}", "head.repo.full_name == github.repository"},
		"gitlab": {"registry.test/api:$CI_COMMIT_SHA",
			"$CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID"},
	} {
		got := plimsoll(t, nil, "init", "--ci", host, "deploy/api", "--set-image", "app=registry.test/api", "--",
			"make", "push")
		var pipeline map[string]any
		if err := yaml.Unmarshal([]byte(got.Out), &pipeline); got.Code != 0 || err != nil {
			t.Fatalf("%s: %v, %+v", host, err, got)
		}
		for _, part := range append(want, `BUILD: "make push"`, "set -- . deploy/api\n",
			"own image", "limits-api:", "--before-image") {
			if !strings.Contains(got.Out, part) {
				t.Errorf("%s: the pipeline lacks %q", host, part)
			}
		}
	}
}

func TestTheStageWithKindNeedsNoSecret(t *testing.T) {
	inServiceFolder(t)
	t.Setenv("KUBECONFIG", saveFile(t, "kubeconfig", `{apiVersion: v1, kind: Config, current-context: own,
  contexts: [{name: own, context: {cluster: own, namespace: shop}}],
  clusters: [{name: own, cluster: {server: "http://127.0.0.1:1"}}]}`))
	saveFile(t, "Dockerfile", "FROM scratch\n")
	for _, host := range []string{"github", "gitlab"} {
		got := plimsoll(t, nil, "init", "--ci", host, "--kind", "api.yaml", "--set-image", "app=api")
		var pipeline map[string]any
		if err := yaml.Unmarshal([]byte(got.Out), &pipeline); got.Code != 0 || err != nil {
			t.Fatalf("%s: %v, %+v", host, err, got)
		}
		text := strings.ReplaceAll(got.Out, "'", "")
		for _, part := range []string{"kind create cluster", "docker build", "namespace=shop", "api.yaml -n shop\n"} {
			if !strings.Contains(text, part) {
				t.Errorf("%s: the pipeline lacks %q", host, part)
			}
		}
		if strings.Contains(got.Err, "secret") || strings.Contains(got.Err, "PLIMSOLL_IMAGE") {
			t.Errorf("%s: the pipeline asks for a secret or for an image: %+v", host, got)
		}
	}
}

func TestInitRefusesAStageThatCannotWork(t *testing.T) {
	inServiceFolder(t)
	for want, args := range map[string][]string{
		"there is no deploy/web, only deploy/api": {"deploy/web"},
		"write the build command after --":        {"api.yaml", "make"},
		"--kind is for a pipeline that tests":     {"--kind"},
		"leave out --context":                     {"--kind", "api.yaml", "--context", "own"},
	} {
		got := plimsoll(t, nil, append([]string{"init", "--ci", "github"}, args...)...)
		if got.Code != 2 || !strings.Contains(got.Err, want) {
			t.Errorf("%q: got %+v, want exit code 2 and %q", args, got, want)
		}
	}
}

func TestTheStageForAClusterTakesAScenarioFile(t *testing.T) {
	inServiceFolder(t)
	got := plimsoll(t, nil, "init", "--ci", "github", "api.yaml", "-f", "shop/api.plimsoll.yaml")
	for _, part := range []string{"\n  limits-shop-api:", "traffic=shop/api.plimsoll.yaml\n"} {
		if !strings.Contains(got.Out, part) {
			t.Fatalf("the pipeline lacks %q: %+v", part, got)
		}
	}
}

func TestTheStageOnTheRunnerTakesAScenarioFile(t *testing.T) {
	t.Chdir(t.TempDir())
	if got := plimsoll(t, nil, "init", "-o", "api/scenarios.yaml", "--", "./api"); got.Code != 0 {
		t.Fatalf("got %+v", got)
	}
	got := plimsoll(t, nil, "init", "--ci", "gitlab", "-f", "api/scenarios.yaml", "--", "make", "api")
	for _, part := range []string{"\nlimits-api:", "traffic=api/scenarios.yaml\n", "plimsoll-baseline-api"} {
		if !strings.Contains(got.Out, part) || !strings.Contains(got.Err, "only its jobs block a merge") {
			t.Fatalf("the pipeline lacks %q: %+v", part, got)
		}
	}
	t.Chdir("api")
	got = plimsoll(t, nil, "init", "--ci", "gitlab", "-f", "../api/scenarios.yaml")
	if got.Code != 2 || !strings.Contains(got.Err, "within the repository") {
		t.Errorf("a file outside of the repository: got %+v", got)
	}
}

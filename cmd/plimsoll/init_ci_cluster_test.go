package main

import (
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/subject"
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

// initCI runs "init --ci" with a source for Plimsoll. The first argument is the host.
func initCI(t *testing.T, args ...string) ran {
	t.Helper()
	return plimsoll(t, nil, append([]string{"init", "--install-from", "https://git.test/plimsoll", "--ci"}, args...)...)
}

func TestInitWritesTheStageForACluster(t *testing.T) {
	inServiceFolder(t)
	for host, want := range map[string][]string{
		"github": {"head.repo.full_name == github.repository"},
		"gitlab": {"$CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID"},
	} {
		got := initCI(t, host, "deploy/api", "--set-image", "app=registry.test/api", "--",
			"make", "push")
		var pipeline map[string]any
		if err := yaml.Unmarshal([]byte(got.Out), &pipeline); got.Code != 0 || err != nil {
			t.Fatalf("%s: %v, %+v", host, err, got)
		}
		for _, part := range append(want, `BUILD: "make push"`, `IMAGE: "registry.test/api"`,
			`check . deploy/api"`, "limits-api:", "--container app") {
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
		got := initCI(t, host, "--kind", "api.yaml", "--set-image", "app=api")
		var pipeline map[string]any
		if err := yaml.Unmarshal([]byte(got.Out), &pipeline); got.Code != 0 || err != nil {
			t.Fatalf("%s: %v, %+v", host, err, got)
		}
		text := strings.ReplaceAll(got.Out, "'", "")
		for _, part := range []string{"job kind", "docker build", " --namespace shop\n", `api.yaml --namespace shop"`} {
			if !strings.Contains(text, part) {
				t.Errorf("%s: the pipeline lacks %q", host, part)
			}
		}
		if strings.Contains(got.Err, "secret") || strings.Contains(got.Err, "own image") {
			t.Errorf("%s: the pipeline asks for a secret or for an image: %+v", host, got)
		}
	}
}

func TestInitRefusesAStageThatCannotWork(t *testing.T) {
	inServiceFolder(t)
	for want, args := range map[string][]string{
		"there is no deploy/web, only deploy/api": {"deploy/web"},
		"write the build command after --":        {"api.yaml", "make"},
		"are for a pipeline that tests":           {"--kind"},
		"leave out --context":                     {"--kind", "api.yaml", "--context", "own"},
	} {
		got := initCI(t, append([]string{"github"}, args...)...)
		if got.Code != 2 || !strings.Contains(got.Err, want) {
			t.Errorf("%q: got %+v, want exit code 2 and %q", args, got, want)
		}
	}
}

func TestTheStageForAClusterTakesAScenarioFile(t *testing.T) {
	inServiceFolder(t)
	got := initCI(t, "github", "api.yaml", "-f", "shop/api.plimsoll.yaml")
	for _, part := range []string{"\n  limits-shop-api:", "--file shop/api.plimsoll.yaml"} {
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
	got := initCI(t, "gitlab", "-f", "api/scenarios.yaml", "--", "make", "api")
	for _, part := range []string{"\nlimits-api:", "--file api/scenarios.yaml", "plimsoll-baseline-api"} {
		if !strings.Contains(got.Out, part) || !strings.Contains(got.Err, "only its jobs block a merge") {
			t.Fatalf("the pipeline lacks %q: %+v", part, got)
		}
	}
	t.Chdir("api")
	got = initCI(t, "gitlab", "-f", "../api/scenarios.yaml")
	if got.Code != 2 || !strings.Contains(got.Err, "within the repository") {
		t.Errorf("a file outside of the repository: got %+v", got)
	}
}

func TestTheBuildGetsItsImageHoweverItIsTyped(t *testing.T) {
	inServiceFolder(t)
	tools := t.TempDir()
	if err := os.WriteFile(tools+"/docker", []byte("#!/bin/sh\necho \"$*\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	// The words are as the user's shell passes them on. Without a wanted output, init has to refuse them.
	for words, want := range map[string]string{
		"docker build -t $IMAGE .":            "build -t api:1 .",
		"docker|build|-t|$IMAGE|.":            "build -t api:1 .",
		"docker|build|--tag=${IMAGE}|it's":    "build --tag=api:1 it's",
		`sh|-c|docker build -t "$IMAGE" .`:    "build -t api:1 .",
		"docker|compose|build|$IMAGE_OF_MINE": "compose build $IMAGE_OF_MINE",
		"docker|build|-t|.":                   "",
		"docker|build|-t||.":                  "",
		"docker build -t  .":                  "",
		"docker|buildx|build|-t|mine:1|.":     "",
		"make|push|IMG=":                      "",
	} {
		args := strings.Fields("github api.yaml --kind --set-image app=api --")
		got := initCI(t, append(args, strings.Split(words, "|")...)...)
		if want == "" {
			if got.Code != 2 || !strings.Contains(got.Err, "single quotes") {
				t.Errorf("%s: got %+v", words, got)
			}
			continue
		}
		_, line, _ := strings.Cut(got.Out, "BUILD: ")
		quoted, _ := strconv.QuotedPrefix(line)
		command, _ := strconv.Unquote(quoted)
		build := exec.Command("sh", "-c", command)
		build.Env = []string{"PATH=" + tools + ":" + os.Getenv("PATH"), "IMAGE=api:1"}
		if printed, _ := build.CombinedOutput(); string(printed) != want+"\n" {
			t.Errorf("%s: the build %s prints %q\n%s", words, command, printed, got.Err)
		}
	}
}

func TestInitWritesNoPipelineThatCannotGetPlimsoll(t *testing.T) {
	inServiceFolder(t)
	for _, mode := range []string{"api.yaml", "--weekly", "--"} {
		got := plimsoll(t, nil, "init", "--ci", "github", "-o", "limits.yml", mode)
		if _, err := os.Stat("limits.yml"); got.Code != 2 || !strings.Contains(got.Err, "--install-from") || err == nil {
			t.Errorf("%s: got %+v", mode, got)
		}
	}
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	if _, err := image.Remember("localhost/plimsoll:1", version()); err != nil {
		t.Fatal(err)
	}
	if got := initCI(t, "github", "api.yaml"); got.Code != 2 || !strings.Contains(got.Err, "image --push") {
		t.Errorf("with an image on localhost: got %+v", got)
	}
	if got := initCI(t, "github", "api.yaml", "--kind"); got.Code != 0 || strings.Contains(got.Out, "localhost") {
		t.Errorf("in kind: got %+v", got)
	}
}

func TestInitRefusesASourceThatOnlyThisMachineHas(t *testing.T) {
	inServiceFolder(t)
	home := t.TempDir()
	t.Setenv("HOME", home)
	for from, code := range map[string]int{home + "/p.tar.gz": 2, "../plimsoll": 2, "tools/p.tar.gz": 0} {
		got := plimsoll(t, nil, "init", "--ci", "github", "--install-from", from, "api.yaml")
		if got.Code != code || strings.Contains(got.Err, "runner does not have") != (code == 2) {
			t.Errorf("%s: got the exit code %d and %s", from, got.Code, got.Err)
		}
	}
}

func TestAJobOnTheRunnerGetsItsSecretsAndPromisesNoImage(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "scenarios.yaml", `workload: {kind: local, containers: [{name: app, command: [./server]}]}
traffic: {hits: [{name: main, path: /, headers: {Authorization: {env: API_TOKEN}}}]}
scenarios: [{name: peak, kind: soak, rate: 50/s, for: auto}]
slos: [errors < 1%]`)
	got := initCI(t, "github", "--", "make", "build")
	for _, part := range []string{"secrets.API_TOKEN", ".yaml --secret API_TOKEN\n", "== 'push' || (github"} {
		if !strings.Contains(got.Out, part) {
			t.Errorf("the pipeline lacks %q: %+v", part, got)
		}
	}
	for build, code := range map[string]int{"-t $IMAGE .": 2, "-t .": 2, "-t web .": 0} {
		got := initCI(t, strings.Fields("github -- docker build "+build)...)
		if got.Code != code || strings.Contains(got.Err, "gets no $IMAGE") != (code == 2) {
			t.Errorf("%s: got the exit code %d and %s", build, got.Code, got.Err)
		}
	}
}

func TestAnImageOnLocalhostNeedsAReasonToWork(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "pulls.yaml", strings.Replace(undeployedManifest, "api:1", "localhost:32000/api:1", 1))
	saveFile(t, "loaded.yaml", strings.Replace(undeployedManifest, "api:1", "localhost/api:1", 1))
	t.Setenv("KUBECONFIG", saveFile(t, "kubeconfig", `{apiVersion: v1, kind: Config, current-context: here,
  contexts: [{name: here, context: {cluster: here}}, {name: far, context: {cluster: far}}],
  clusters: [{name: here, cluster: {server: "https://127.0.0.1:1"}}, {name: far, cluster: {server: "https://a.test"}}]}`))
	for args, remedy := range map[string]string{
		"api.yaml --image localhost/plimsoll:1":                            "image --push",
		"api.yaml --image 127.0.0.1:5000/plimsoll:1 --context far":         "image --push",
		"api.yaml --set-image app=localhost:5000/api":                      "--set-image app=REGISTRY/NAME",
		"pulls.yaml --set-image app=localhost:5000/api":                    "--set-image app=REGISTRY/NAME",
		"loaded.yaml --set-image app=localhost/api":                        "--set-image app=REGISTRY/NAME",
		"pulls.yaml --set-image app=localhost:32000/api --context far":     "",
		"api.yaml --image localhost/plimsoll:1 --context here":             "",
		"api.yaml --set-image app=localhost/api --kubeconfig kubeconfig":   "",
		"api.yaml --set-image app=localhost/api --kind -- make":            "",
		"api.yaml --set-image app=localhost.example.com/api --context far": "",
	} {
		got := initCI(t, strings.Fields("github "+args)...)
		isRefused := got.Code == 2 && got.Out == "" && strings.Contains(got.Err, "another cluster can't pull")
		if !strings.Contains(got.Err, remedy) || (remedy == "" && got.Code != 0) || (remedy != "" && !isRefused) {
			t.Errorf("%s: got the exit code %d and %s", args, got.Code, got.Err)
		}
	}
}

func TestOnlyARepositoryWithSubmodulesGetsTheirTokenInKind(t *testing.T) {
	inServiceFolder(t)
	for _, hasSubmodules := range []bool{false, true} {
		got := initCI(t, "github", "api.yaml", "--kind")
		if got.Code != 0 || strings.Contains(got.Out, "secrets.SUBMODULE_TOKEN") != hasSubmodules {
			t.Errorf("with submodules: %v, got %+v", hasSubmodules, got)
		}
		saveFile(t, ".gitmodules", "")
	}
}

func TestInitWritesItsOwnPipelineAgainAndLosesNoEdit(t *testing.T) {
	inServiceFolder(t)
	saveFile(t, "theirs.yml", "name: deploy\n")
	if got := initCI(t, "github", "api.yaml", "-o", "theirs.yml"); got.Code != 2 {
		t.Errorf("another file: got %+v", got)
	}
	edited := initCI(t, "github", "api.yaml").Out + "# mine\n"
	saveFile(t, "limits.yml", edited)
	got := initCI(t, "github", "api.yaml", "-o", "limits.yml", "--allow", "unfenced")
	now, _ := os.ReadFile("limits.yml")
	kept, _ := os.ReadFile("limits.yml.old")
	if got.Code != 0 || !strings.Contains(string(now), "--allow unfenced") || string(kept) != edited {
		t.Errorf("got %+v, and the copy\n%s", got, kept)
	}
}

// The command that follows a check repeats its flags, so tune has to know each that it is given.
func TestTuneKnowsTheFlagsThatItGetsFromCheck(t *testing.T) {
	a := &app{}
	var c session.Config
	a.checkCommand().Flags().VisitAll(func(f *pflag.Flag) { c.Typed.Flags = c.Typed.Flags.With(f.Name, "x") })
	line := c.TuneCommand(subject.Subject{}, "")
	for _, word := range strings.Fields(line) {
		if name, isFlag := strings.CutPrefix(word, "--"); isFlag && a.tuneCommand().Flag(name) == nil {
			t.Errorf("tune has no --%s", name)
		}
	}
	if !strings.Contains(line, "--metrics x") || !strings.Contains(line, "--agents x") {
		t.Errorf("a flag is lost: %s", line)
	}
}

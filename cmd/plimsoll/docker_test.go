package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

func inComposeFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"compose.yaml":          "services: {web: {image: web, volumes: [./data:/data]}, admin: {image: admin}, e2e: {image: e2e, pid: host}}",
		"compose.override.yaml": "services: {web: {command: dev}}",
		"prod.yaml":             "services: {web: {mem_limit: 256m}}",
		"compose.volumes.yaml":  "volumes: {more: {}}",
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestComposeFlagsReachTheScenarioFile(t *testing.T) {
	inComposeFolder(t)
	for _, c := range []struct{ line, composeFile, want string }{
		{"compose.yaml --service web", "", "compose.yaml compose.override.yaml | web |  |  | "},
		{"compose.yaml --service web", "prod.yaml,compose.yaml", "prod.yaml compose.yaml | web |  |  | "},
		{"-f compose.yaml -f prod.yaml -f compose.volumes.yaml --service web", "compose.yaml", "compose.yaml prod.yaml compose.volumes.yaml | web |  |  | "},
		{"compose.yaml -f prod.yaml --service web --with admin --without e2e --empty ./data", "", "compose.yaml prod.yaml | web | admin | e2e | data"},
		{"compose.yaml -f prod.yaml --entry web", "", "compose.yaml prod.yaml | web admin |  |  | "},
	} {
		t.Setenv("COMPOSE_PATH_SEPARATOR", ",")
		t.Setenv("COMPOSE_FILE", c.composeFile)
		r := plimsoll(t, nil, strings.Fields("init --port 80 "+c.line)...)
		file, err := scenarios.Read("", []byte(r.Out), scenarios.Environment{Dir: "."})
		w, names := file.Workload, []string{}
		for _, c := range w.Containers {
			names = append(names, c.Name)
		}
		var lists []string
		for _, list := range [][]string{w.Compose, names, w.With, w.Without, w.Empty} {
			lists = append(lists, strings.Join(list, " "))
		}
		got := strings.Join(lists, " | ")
		if err != nil || got != c.want || w.Services != scenarios.NeededServices {
			t.Errorf("%s: %q, %v, %s", c.line, got, err, r.Err)
		}
	}
}

func TestComposeMistakes(t *testing.T) {
	sourceFolder, _ := os.Getwd()
	inComposeFolder(t)
	var all strings.Builder
	for _, line := range []string{"validate compose.yaml", "preflight prod.yaml", "check -f compose.yaml -f compose.typo.yaml --service web",
		"check compose.yaml --service web --port 80 --with e2e", "check compose.yaml --service web --port 80 --empty typo", "check docker://web --without db"} {
		r := plimsoll(t, nil, strings.Fields(line)...)
		if all.WriteString("$ " + line + "\n" + r.Err); r.Code != 2 {
			t.Errorf("%s: exit code %d", line, r.Code)
		}
	}
	t.Chdir(sourceFolder)
	golden.Check(t, "testdata/compose-mistakes.txt", all.String())
}

func TestAComposeFileNeedsItsHostsAccepted(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "no.sock"))
	saveFile(t, "compose.yaml", "services: {web: {image: web, env_file: .env}}")
	saveFile(t, ".env", "DATABASE_URL=postgres://me:hunter2@orders.example.com/a\nREDIS_HOST=cache.example.com")
	const check = "check compose.yaml --service web --port 80 --yes"
	for flags, remedy := range map[string]string{
		"":                                 "add --allow host=orders.example.com,host=cache.example.com\n",
		" --allow host=orders.example.com": "add --allow host=cache.example.com\n",
		" --allow host=orders.example.com,host=cache.example.com": "no.sock", // it goes on to the engine
		" --allow shared": "no.sock",
	} {
		got := plimsoll(t, nil, strings.Fields(check+flags)...)
		if !strings.Contains(got.Err, remedy) || strings.Contains(got.Err, "hunter2") {
			t.Errorf("%q: want %q, and got %+v", flags, remedy, got)
		}
	}
}

func TestTheCommentOfARefusedPullRequestNamesTheLabel(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "no.sock"))
	const commit = "git init -q; git -c user.name=a -c user.email=a@example.test commit -qm target --allow-empty"
	if printed, err := exec.Command("sh", "-ec", commit).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, printed)
	}
	saveFile(t, "compose.yaml", "services: {web: {image: web, environment: {DB_HOST: orders}}}")
	saveFile(t, "scenarios.yaml", `
workload: {kind: docker, compose: [compose.yaml], port: 80, containers: [{name: web}], hosts: [orders]}
traffic: {hits: [{name: main, path: /}]}
scenarios: [{name: soak, kind: soak, rate: 60/s, for: 1m}]
slos: [p90 < 4s]`)
	const check = "check --yes --target-branch HEAD --hosts-label hosts-123 -o comment=comment.md --labels "
	for labels, want := range map[string]string{"accept-123": "commit is hosts-123", "bug,hosts-123": "no.sock"} {
		got := plimsoll(t, nil, strings.Fields(check+labels)...)
		if comment, _ := os.ReadFile("comment.md"); !strings.Contains(string(comment), want) {
			t.Errorf("with the labels %s, want %q, and got %+v:\n%s", labels, want, got, comment)
		}
	}
}

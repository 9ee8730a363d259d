package main

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/golden"
)

// ran is what one run of the program came to.
type ran struct {
	Code     int
	Out, Err string
}

// plimsoll runs the whole program in process, with no environment but env ("NAME=value").
func plimsoll(t *testing.T, env []string, args ...string) ran {
	t.Helper()
	var out, errOut bytes.Buffer
	code := run(context.Background(), args, streams{In: strings.NewReader(""), Out: &out, Err: &errOut}, lookupIn(env))
	return ran{code, out.String(), errOut.String()}
}

// lookupIn returns a function like os.LookupEnv for these variables, which are written as NAME=VALUE.
func lookupIn(env []string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		for _, e := range env {
			if k, v, _ := strings.Cut(e, "="); k == name {
				return v, true
			}
		}
		return "", false
	}
}

func TestHelpAndUsage(t *testing.T) {
	for _, c := range []struct {
		name string
		code int
		env  []string
		args []string
	}{
		{name: "help", args: nil},
		{name: "tune-help", args: []string{"tune", "--help"}},
		{name: "check-help", args: []string{"check", "--help"}},
		{name: "compare-help", args: []string{"compare", "--help"}},
		{name: "check-fail-on", code: 2, args: []string{"check", "-f", "testdata/simulated.yaml", "--fail-on", "everything"}},
		{name: "check-time", code: 2, args: []string{"check", "-f", "testdata/simulated.yaml", "--max-time", "10s"}},
		{name: "check-no-baseline", code: 2, args: []string{"check", "-f", "testdata/simulated.yaml", "--baseline", "testdata/none.json"}},
		{name: "bad-output", code: 2, args: []string{"tune", "-f", "testdata/simulated.yaml", "-o", "pdf"}},
		{name: "two-outputs", code: 2, args: []string{"tune", "-f", "testdata/simulated.yaml", "-o", "json", "-o", "html"}},
		{name: "scan-output", code: 2, args: []string{"scan", "-o", "pdf"}},
		{name: "capacity-help", args: []string{"capacity", "--help"}},
		{name: "capacity-zones", code: 2, args: []string{"capacity", "testdata/simulated.yaml", "--zones", "3"}},
		{name: "capacity-rate", code: 2, args: []string{"capacity", "testdata/simulated.yaml", "--max-rate", "fast"}},
		{name: "load-help", args: []string{"load", "--help"}},
		{name: "compat-help", args: []string{"compat", "--help"}},
		{name: "preflight-help", args: []string{"preflight", "--help"}},
		{name: "init-help", args: []string{"init", "--help"}},
		{name: "unknown-command", code: 2, args: []string{"tun"}},
		{name: "options", args: []string{"options"}},
		{name: "flag-typo", code: 2, args: []string{"tune", "--max-trails", "3"}},
		{name: "unknown-flag", code: 2, args: []string{"tune", "--fast"}},
		{name: "too-many-arguments", code: 2, args: []string{"version", "now"}},
		{name: "bad-color", code: 2, args: []string{"version", "--color", "pink"}},
		{name: "bad-color-env", code: 2, env: []string{"PLIMSOLL_COLOR=pink"}, args: []string{"version"}},
		{name: "no-file", code: 2, args: []string{"tune", "-f", "testdata/none.yaml"}},
		{name: "bad-start", code: 2, args: []string{"tune", "-f", "testdata/simulated.yaml", "--start", "fast"}},
		{name: "resume-nothing", code: 2, args: []string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", "testdata", "--resume"}},
		{name: "resume-start", code: 2, args: []string{"tune", "-f", "testdata/simulated.yaml", "--resume", "--start", "current"}},
		{name: "restore-cluster", code: 2, args: []string{"restore", "deploy/web", "--kubeconfig", "testdata/none"}},
		{name: "repeated-flag", code: 2, args: []string{"init", "--ci", "github", "--ci=jenkins"}},
		{name: "init-ci", code: 2, args: []string{"init", "--ci", "jenkins"}},
		{name: "comment-nowhere", code: 2, args: []string{"comment", "testdata/none.md"}},
		{name: "init-nothing", code: 2, args: []string{"init", "web"}},
		{name: "load-nothing", code: 2, args: []string{"load"}},
		{name: "load-no-rate", code: 2, args: []string{"load", "--rate", "0", "http://127.0.0.1:1/"}},
		{name: "validate-good", args: []string{"validate", "-f", "testdata/simulated.yaml"}},
		{name: "validate-good", args: []string{"validate", "testdata/simulated.yaml"}},
		{name: "validate-manifest", code: 2, args: []string{"validate", "testdata/compat/clean-alone.yaml"}},
		{name: "preflight-local", code: 2, args: []string{"preflight", "testdata/simulated.yaml"}},
		{name: "two-files", code: 2, args: []string{"load", "-f", "testdata/simulated.yaml", "testdata/bad.yaml"}},
		{name: "validate-bad", code: 2, args: []string{"validate", "-f", "testdata/bad.yaml"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := plimsoll(t, c.env, c.args...)
			if got.Code != c.code {
				t.Errorf("exit code %d, want %d", got.Code, c.code)
			}
			golden.Check(t, "testdata/"+c.name+".txt", got.Out+got.Err)
		})
	}
}

// validate needs none of the secrets that a run needs.
func TestValidateWithoutSecrets(t *testing.T) {
	file := changedModel(t, "path: /work}", "path: /work, headers: {Authorization: {env: API_TOKEN}}}")
	if got := plimsoll(t, nil, "validate", file); got.Code != 0 || !strings.Contains(got.Err, ": warning: the environment variable API_TOKEN is not set") || strings.Count(got.Err, "\n") != 1 {
		t.Errorf("%+v", got)
	}
	if got := plimsoll(t, []string{"API_TOKEN=x"}, "validate", file); got.Code != 0 || got.Err != "" {
		t.Errorf("with the variable: %+v", got)
	}
	if got := plimsoll(t, nil, "tune", "-f", file, "--report-dir", t.TempDir()); got.Code != 2 {
		t.Errorf("tune: %+v", got)
	}
}

func TestVersionFlag(t *testing.T) {
	if flag, command := plimsoll(t, nil, "--version"), plimsoll(t, nil, "version"); flag != command || command.Code != 0 {
		t.Errorf("--version: %+v\nversion: %+v", flag, command)
	}
}

// Flags go over the environment, that over the settings file, that over defaults.
func TestSettingsPrecedence(t *testing.T) {
	file := filepath.Join(t.TempDir(), "settings.yaml")
	if err := os.WriteFile(file, []byte("color: pink\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	env := []string{"PLIMSOLL_SETTINGS=" + file}
	if got := plimsoll(t, env, "version"); got.Code != 2 || !strings.Contains(got.Err, "pink") {
		t.Errorf("the settings file is not read: %+v", got)
	}
	env = append(env, "PLIMSOLL_COLOR=never")
	if got := plimsoll(t, env, "version"); got.Code != 0 {
		t.Errorf("the environment does not go over the settings file: %+v", got)
	}
	if got := plimsoll(t, env, "version", "--color", "green"); got.Code != 2 || !strings.Contains(got.Err, "green") {
		t.Errorf("the flag does not go over the environment: %+v", got)
	}
	if err := os.WriteFile(file, []byte("colour: never\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if got := plimsoll(t, env, "version"); got.Code != 2 || !strings.Contains(got.Err, "colour") {
		t.Errorf("an unknown key passes: %+v", got)
	}
}

// What init writes is a file that validate takes.
func TestInitValidates(t *testing.T) {
	for name, args := range map[string][]string{
		"url":     {"init", "http://127.0.0.1:8080/items"},
		"command": {"init", "--", "bin/my service", "--listen", "127.0.0.1:${PORT}", `--quote="`},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "scenarios.yaml")
			if got := plimsoll(t, nil, append(args[:1:1], append([]string{"-o", file}, args[1:]...)...)...); got.Code != 0 {
				t.Fatalf("init: %+v", got)
			}
			if got := plimsoll(t, nil, "validate", "-f", file); got.Code != 0 {
				t.Errorf("validate: %+v", got)
			}
			if got := plimsoll(t, nil, append(args[:1:1], append([]string{"-o", file}, args[1:]...)...)...); got.Code != 2 {
				t.Errorf("init wrote over a file: %+v", got)
			}
		})
	}
}

// A whole search over a simulated service: reports written, a resume that has nothing to do, a second run beside the first.
func TestTuneSimulated(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "report")
	tune := func(more ...string) ran {
		return plimsoll(t, nil, append([]string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", dir}, more...)...)
	}
	first := tune()
	if first.Code != 0 {
		t.Fatalf("exit code %d\n%s%s", first.Code, first.Out, first.Err)
	}
	for _, out := range []string{first.Out, first.Err} {
		if !strings.Contains(out, "SIMULATED") {
			t.Errorf("a simulated run does not say so:\n%s", out)
		}
	}
	for _, name := range []string{"run.plimsoll", "report.html", "report.json"} {
		if _, err := os.Stat(filepath.Join(dir, "latest", name)); err != nil {
			t.Error(err)
		}
	}
	if resumed := tune("--resume"); resumed.Code != 0 || resumed.Out != first.Out {
		t.Errorf("resuming a finished search differs:\n%s\nfirst:\n%s", resumed.Out, first.Out)
	}
	path := strings.TrimSpace(first.Out[strings.LastIndex(first.Out, "Report: ")+len("Report: "):])
	if report := plimsoll(t, nil, "report", filepath.Dir(path)); report.Out != first.Out {
		t.Errorf("report prints another result:\n%s\nfirst:\n%s", report.Out, first.Out)
	}
	if again := tune(); again.Code != 0 {
		t.Errorf("a second run: %+v", again)
	}
	runs, err := filepath.Glob(filepath.Join(dir, "20*", "report.json"))
	if err != nil || len(runs) != 2 {
		t.Errorf("two runs left the reports %v, %v", runs, err)
	}
}

// A search that begins at an earlier result takes a soak and one trial for each limit if nothing changed.
// That of the memory limit is a stall.
func TestTuneFromEarlier(t *testing.T) {
	dir := t.TempDir()
	tune := func(report string, more ...string) ran {
		return plimsoll(t, nil, append([]string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", filepath.Join(dir, report)}, more...)...)
	}
	if first := tune("first"); first.Code != 0 {
		t.Fatalf("exit code %d\n%s%s", first.Code, first.Out, first.Err)
	}
	earlier := filepath.Join(dir, "first", "latest", "report.json")
	second := tune("second", "--from", earlier)
	if second.Code != 0 || !strings.Contains(second.Out, "5 trials") {
		t.Errorf("exit code %d\n%s%s", second.Code, second.Out, second.Err)
	}
	if bad := tune("third", "--from", "testdata/simulated.yaml"); bad.Code != 2 {
		t.Errorf("a file that is no report: %+v", bad)
	}
}

func TestLoad(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/fail" {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer server.Close()
	load := func(path string, more ...string) ran {
		return plimsoll(t, nil, append([]string{"load", "--rate", "200", "--duration", "1s", server.URL + path}, more...)...)
	}
	// Its verdicts need a quiet machine, so test/e2e has them.
	for path, outcome := range map[string]string{"/": "ok", "/fail": "unexpected status"} {
		if got := load(path); !regexp.MustCompile(`(?m)^` + outcome + ` +[1-9][0-9]* `).MatchString(got.Out) {
			t.Errorf("%s: no request counts as %s\n%s%s", path, outcome, got.Out, got.Err)
		}
	}
	if got := load("/", "-o", "-"); !json.Valid([]byte(got.Out)) {
		t.Errorf("-o - is not JSON: %.200s", got.Out)
	}
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

// changedModel writes the simulated scenario file with something replaced.
func changedModel(t *testing.T, old, changed string) string {
	t.Helper()
	return changedFile(t, "testdata/simulated.yaml", old, changed)
}

// changedFile returns the path of a copy of the scenario file in which changed replaces old.
func changedFile(t *testing.T, file, old, changed string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	with := strings.Replace(string(text), old, changed, 1)
	if with == string(text) {
		t.Fatalf("%q is not in the scenario file", old)
	}
	path := filepath.Join(t.TempDir(), "scenarios.yaml")
	if err := os.WriteFile(path, []byte(with), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// A baseline is made, the unchanged service passes against it, more CPU per hit and another load do not.
func TestCheckSimulated(t *testing.T) {
	dir := t.TempDir()
	check := func(file, report string, more ...string) ran {
		return plimsoll(t, nil, append([]string{"check", "-f", file, "--report-dir", filepath.Join(dir, report)}, more...)...)
	}
	baseline := filepath.Join(dir, "baseline", "latest", "report.json")
	if got := check("testdata/simulated.yaml", "baseline"); got.Code != 0 || !strings.Contains(got.Out, "4 trials") {
		t.Fatalf("%+v", got)
	}
	if got := check(changedModel(t, "path: /work", "path: /other"), "traffic", "--baseline", baseline); got.Code != 3 || !strings.Contains(got.Err, "what is sent differs") {
		t.Errorf("another path: %+v", got)
	}
	other := changedModel(t, "seed: 7", "seed: 8")
	if got := check(other, "same", "--baseline", baseline); got.Code != 0 || !strings.Contains(got.Out, "The limits hold") {
		t.Errorf("an unchanged service: %+v", got)
	}
	if got := check(other, "large", "--baseline", baseline, "--fail-on", "too-large"); got.Code != 1 || !strings.Contains(got.Out, "Cause: CPU of app: request 1000m") {
		t.Errorf("--fail-on too-large: %+v", got)
	}
	more := check(changedModel(t, "cpu_per_hit: 1.3ms", "cpu_per_hit: 1.7ms"), "more", "--baseline", baseline)
	if more.Code != 1 || !regexp.MustCompile(`app CPU per request .*% worse`).MatchString(more.Out) {
		t.Errorf("30%% more CPU per request: %+v", more)
	}
	if got := check(changedModel(t, "rate: 200/s", "rate: 150/s"), "load", "--baseline", baseline); got.Code != 3 || !strings.Contains(got.Err, "another load") {
		t.Errorf("another load: %+v", got)
	}
	compared := plimsoll(t, nil, "compare", baseline, filepath.Join(dir, "more", "latest", "report.json"))
	golden.Check(t, "testdata/compare.txt", compared.Out)
	if compared.Code != 1 {
		t.Errorf("compare: exit code %d", compared.Code)
	}
	if same := plimsoll(t, nil, "compare", baseline, baseline, "-o", "json"); same.Code != 0 || !json.Valid([]byte(same.Out)) {
		t.Errorf("compare with itself: %+v", same)
	}
	golden.Check(t, "testdata/compare.md",
		plimsoll(t, nil, "compare", baseline, filepath.Join(dir, "more", "latest", "report.json"), "-o", "markdown").Out)
	if same := plimsoll(t, nil, "compare", baseline, baseline, "-o", "json"); same.Code != 0 || !strings.Contains(same.Out, `"metric": "p50 response time"`) {
		t.Errorf("compare with itself: %+v", same)
	}
}

// The version before is measured only if nothing fits to compare with, or a baseline says "worse"; and then it decides.
func TestCheckComparesWithTheVersionBefore(t *testing.T) {
	dir := t.TempDir()
	baseline := filepath.Join(dir, "baseline.json")
	const good, measured = "testdata/simulated.yaml", "now the base version"
	if got := plimsoll(t, nil, "check", "-f", good, "--report-dir", dir, "-o", "json="+baseline); got.Code != 0 {
		t.Fatalf("%+v", got)
	}
	slow, other := changedModel(t, "cpu_per_hit: 1.3ms", "cpu_per_hit: 1.7ms"), changedModel(t, "rate: 200/s", "rate: 150/s")
	strict := changedFile(t, slow, "\nslos:", "\ncheck: {fail_on_change: true}\nslos:")
	same, asSlow := changedModel(t, "\nslos:", "\n\nslos:"), changedFile(t, slow, "\nslos:", "\n\nslos:")
	for name, c := range map[string]struct {
		file, before, baseline string
		code                   int
		measures               bool
		says                   string
	}{
		"the baseline fits, nothing changed":       {good, same, baseline, 0, false, "nothing got worse"},
		"no baseline, nothing changed":             {good, same, "none.json", 0, true, "nothing got worse"},
		"the tested file itself":                   {good, good, "none.json", 3, false, "leads to the tested version"},
		"no baseline, worse":                       {slow, good, "none.json", 0, true, "1.7 ms  +30.8% worse"},
		"the baseline says worse, and so it is":    {strict, good, baseline, 1, true, "1.7 ms  +30.8% worse"},
		"the baseline says worse, but both are so": {slow, asSlow, baseline, 0, true, "nothing got worse"},
		"another load":                             {good, other, "none.json", 0, true, "base version in scenarios;"},
		"a lower load":                             {other, good, baseline, 1, true, "weakens its own test"},
		"no such file":                             {good, "none.yaml", baseline, 2, false, "--before: scenario file: open none.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			got := plimsoll(t, nil, "check", "-f", c.file, "--before", c.before, "--baseline", c.baseline, "--report-dir", t.TempDir())
			if got.Code != c.code || strings.Contains(got.Err, measured) != c.measures || !strings.Contains(got.Out+got.Err, c.says) {
				t.Errorf("%+v", got)
			}
		})
	}
}

// A check that was interrupted passes nothing, and reports what it has; one whose baseline is missing opens no workload.
func TestCheckCutShort(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	dir := t.TempDir()
	var out, errOut bytes.Buffer
	code := run(ctx, []string{"check", "-f", "testdata/simulated.yaml", "--report-dir", dir}, streams{In: strings.NewReader(""), Out: &out, Err: &errOut},
		func(string) (string, bool) { return "", false })
	if _, err := os.Stat(filepath.Join(dir, "latest", "report.json")); err != nil || code != 3 || !strings.Contains(out.String(), "it was interrupted") {
		t.Errorf("exit code %d, %v\n%s%s", code, err, out.String(), errOut.String())
	}
	for _, flag := range []string{"--baseline=" + filepath.Join(dir, "none.json"), "--fail-on=to-large", "--max-time=1s"} {
		if got := plimsoll(t, nil, "check", "-f", "testdata/simulated.yaml", "--report-dir", filepath.Join(dir, "none"), flag); got.Code != 2 {
			t.Errorf("%s: %+v", flag, got)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "none")); err == nil {
		t.Error("the report directory was made for nothing")
	}
}

// What can't be written does not change the exit code of a search or a check, and a check writes no patch.
func TestOutputsKeepTheExitCode(t *testing.T) {
	file := changedModel(t, "memory_base: 40Mi", "memory_base: 600Mi")
	dir := t.TempDir()
	patch := "patch=" + filepath.Join(dir, "patch.yaml")
	if got := plimsoll(t, nil, "tune", "-f", changedModel(t, "p99 < 100ms", "p99 < 1ms"), "--report-dir", dir, "-o", patch); got.Code != 1 || !strings.Contains(got.Err, "nothing to apply") {
		t.Errorf("a search that derives nothing: %+v", got)
	}
	if got := plimsoll(t, nil, "check", "-f", file, "--report-dir", dir, "-o", "junit="+filepath.Join(dir, "none", "junit.xml")); got.Code != 1 || !strings.Contains(got.Err, "junit.xml") {
		t.Errorf("a failed check without a place for its report: %+v", got)
	}
	if got := plimsoll(t, nil, "check", "-f", file, "--report-dir", dir, "-o", patch); got.Code != 2 || strings.Contains(got.Err, "trial") {
		t.Errorf("a patch of a check: %+v", got)
	}
}

// Every format can be asked for of the same run; in GitHub Actions the summary and the annotations come on top.
func TestOutputs(t *testing.T) {
	dir := t.TempDir()
	if got := plimsoll(t, nil, "tune", "-f", "testdata/simulated.yaml", "--report-dir", dir, "--quiet"); got.Code != 0 || got.Err != "" {
		t.Fatalf("tune --quiet: %+v", got)
	}
	log := filepath.Join(dir, "latest", "run.plimsoll")
	for _, name := range formatNames() {
		if name == "kubectl" || name == "kustomize" || name == "hpa" {
			continue // for objects in a cluster
		}
		file := filepath.Join(dir, "out."+name)
		got := plimsoll(t, nil, "report", log, "-o", name, "-o", name+"="+file, "--quiet")
		written, err := os.ReadFile(file)
		if got.Code != 0 || err != nil || string(written) != got.Out || got.Out == "" {
			t.Errorf("%s: exit code %d, %v, %d bytes on standard output and %d in the file", name, got.Code, err, len(got.Out), len(written))
		}
	}
	summary := filepath.Join(dir, "summary.md")
	for range 2 {
		if got := plimsoll(t, []string{"GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY=" + summary}, "report", log, "-o", "json"); got.Code != 0 ||
			!strings.Contains(got.Err, "::") || strings.Contains(got.Out, "::") {
			t.Errorf("in GitHub Actions: %+v", got)
		}
	}
	if text, err := os.ReadFile(summary); err != nil ||
		strings.Count(string(text), "## New requests and limits confirmed") != 2 {
		t.Errorf("the summary is not appended to: %v\n%s", err, text)
	}
}

// Reports of different kinds of machine are compared only if that is allowed.
func TestCompareAnotherMachine(t *testing.T) {
	dir := t.TempDir()
	plimsoll(t, nil, "check", "-f", "testdata/simulated.yaml", "--report-dir", dir)
	on := func(cpu string) string {
		report := savedIn(t, dir)
		report.Simulated, report.Machine.CPU = false, cpu
		path := filepath.Join(dir, cpu+".json")
		if err := writeFiles([]string{"json=" + path}, report, map[string]format{"json": reports.JSON}); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, c := range []struct {
		args []string
		code int
	}{{[]string{on("a"), on("a")}, 0}, {[]string{on("a"), on("b")}, 3}, {[]string{on("a"), on("b"), "--allow-other-machine"}, 0}} {
		if got := plimsoll(t, nil, append([]string{"compare"}, c.args...)...); got.Code != c.code {
			t.Errorf("%v: %+v", c.args, got)
		}
	}
}

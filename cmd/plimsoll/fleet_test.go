package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFleetFlagsAndExitCodes(t *testing.T) {
	folder, out := filepath.Dir(changedModel(t, "name: model", "name: web")), t.TempDir()
	page := filepath.Join(out, "page.html")
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"check", folder, "--max-time", "10s"}, 3, "1 workload: 1 waiting"},
		{[]string{"check", "-f", folder, "--resume", "-o", "json", "-o", "html=" + page}, 0, `"state": "passed"`},
		{[]string{"check", folder, "--fail-on", "too-large"}, 1, "1 workload: 1 failed"},
		{[]string{"tune", folder, "--resume"}, 2, "has no tune of these workloads"},
		{[]string{"tune", folder, "--rate", "5/s"}, 2, "--rate is for one workload"},
		{[]string{"tune", folder, "-o", "patch"}, 2, "allowed: one of csv, html, json"},
		{[]string{"tune", "deploy/web", "-l", "team=a"}, 2, "one folder of scenario files"},
		{[]string{"tune", "-l", "team in"}, 2, "write it as for kubectl"},
		{[]string{"tune", "-l", ""}, 2, "--selector is empty"},
		{[]string{"tune", t.TempDir()}, 2, "the folder has no file"},
		{[]string{"check", "testdata/simulated.yaml", "--resume"}, 2, "name their folder"},
	} {
		if got := plimsoll(t, nil, append(c.args, "--report-dir", out)...); got.Code != c.code || !strings.Contains(got.Out+got.Err, c.says) {
			t.Errorf("%q: want code %d and %q, got %+v", c.args, c.code, c.says, got)
		}
	}
	if text, err := os.ReadFile(page); err != nil || !strings.Contains(string(text), "simulated/web") {
		t.Errorf("the page: %v", err)
	}
}

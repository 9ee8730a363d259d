package main

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Every command that talks to a cluster ends at once, and says why, if nothing listens there.
func TestClusterIsGone(t *testing.T) {
	server := httptest.NewServer(nil)
	server.Close()
	dir := t.TempDir()
	config, file := filepath.Join(dir, "kubeconfig"), filepath.Join(dir, "scenarios.yaml")
	for path, text := range map[string]string{
		config: `{apiVersion: v1, kind: Config, clusters: [{name: c, cluster: {server: "` + server.URL + `"}}], contexts: [{name: c, context: {cluster: c}}], current-context: c}`,
		file: `{workload: {kind: kubernetes, object: deploy/web, port: 80, containers: [{name: web}]}, traffic: {hits: [{name: home, path: /}]},
  scenarios: [{name: soak, kind: soak, rate: 10/s, for: 1m}], slos: [p99 < 1s]}`,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for command, want := range map[string]exitCode{
		"scan": exitNotMeasured, "compat deploy/web": exitNotMeasured, "preflight deploy/web": exitNotMeasured, "init deploy/web": exitNotMeasured,
		"tune --file " + file: exitNotMeasured, "check --file " + file: exitNotMeasured, "restore": exitNotRestored,
	} {
		got := plimsoll(t, nil, append(strings.Fields(command), "--kubeconfig", config, "--report-dir", dir)...)
		if got.Code != int(want) || !strings.Contains(got.Err, "connection refused") || got.Out != "" {
			t.Errorf("%s: %+v", command, got)
		}
	}
}

// A workload of one namespace is never tested by a command that names another.
func TestOtherNamespace(t *testing.T) {
	t.Chdir(t.TempDir())
	for path, text := range map[string]string{
		"scenarios.yaml": `{workload: {kind: kubernetes, object: deploy/web, namespace: shop, port: 80, containers: [{name: web}]}, traffic: {hits: [{name: home, path: /}]},
  scenarios: [{name: soak, kind: soak, rate: 10/s, for: 1m}], slos: [p99 < 1s]}`,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{"tune -f scenarios.yaml", "check -f scenarios.yaml",
		"preflight -f scenarios.yaml"} {
		got := plimsoll(t, nil, append(strings.Fields(command), "-n", "staging")...)
		if got.Code != int(exitUsage) || !strings.Contains(got.Err, "-n staging given") || !strings.Contains(got.Err, "namespace shop") {
			t.Errorf("%s: %+v", command, got)
		}
	}
}

// Package chart renders the Helm chart in web/ as `helm template` does, with Helm's own engine, for tests of the values that
// a search writes. The engine is in a module of its own below render/, so that go.mod holds only what Plimsoll itself needs.
package chart

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// Render is the manifest of the chart web/ for a release, with the values of these files over its own, the last over the
// others. An error ends the test.
func Render(t testing.TB, release string, values ...string) string {
	t.Helper()
	return RenderAt(t, filepath.Join(here(t), "web"), release, values...)
}

// RenderAt renders the chart in a folder.
func RenderAt(t testing.TB, folder, release string, values ...string) string {
	t.Helper()
	tier.Integration(t) // to compile Helm takes minutes
	folder, err := filepath.Abs(folder)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", append([]string{"run", ".", release, folder}, values...)...)
	cmd.Dir = filepath.Join(here(t), "render")
	var problems strings.Builder // apart from the manifest: the go command says here what it downloads
	cmd.Stderr = &problems
	manifest, err := cmd.Output()
	if err != nil {
		t.Fatalf("render the chart: %v\n%s", err, &problems)
	}
	return string(manifest)
}

// here is the folder of this file.
func here(t testing.TB) string {
	t.Helper()
	listed, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/plimsoll/plimsoll").Output()
	if err != nil {
		t.Fatalf("find the repository: %v", err)
	}
	return filepath.Join(strings.TrimSpace(string(listed)), "test", "chart")
}

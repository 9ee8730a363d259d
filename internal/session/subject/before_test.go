package subject

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/release"
)

// writeFiles writes each file below the current folder.
func writeFiles(t *testing.T, files map[string]string) {
	t.Helper()
	for path, text := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestChangedKeys(t *testing.T) {
	const before = "traffic:\n  hits: [{path: /a}]\nslos: [p99 < 1s]\n"
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{"before.yaml": before})
	for now, want := range map[string]string{
		"\ufeff# A comment.\r\nslos:\r\n- p99 < 1s\r\ntraffic: {hits: [{path: \"/a\"}]}\r\n": "",

		before + "tuning: {limits: [cpu]}\ncheck: {accepted_growth: 1Gi}\n": "check.accepted_growth tuning.limits",
		"traffic:\n  hits: [{path: /healthz}]\nslos: auto\n":                "slos traffic.hits",
		"[": "the whole file",
	} {
		if got := strings.Join(changedKeys("before.yaml", []byte(now)), " "); got != want {
			t.Errorf("%q: got %q, want %q", now, got, want)
		}
	}
}

func TestTheReleaseOfAnotherCheckout(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"main/chart/Chart.yaml": "", "main/old.yaml": "", "main/seed.yaml": "", "seed.yaml": "", "new-seed.yaml": "",
	})
	c := Config{Release: release.Config{
		Manifests: []string{"chart"}, Values: []string{"old.yaml", "new.yaml"}, Images: []string{"app=web:2"},
		With: []string{"sts/db", "seed.yaml", "new-seed.yaml"},
	}}
	got, isWhole := c.releaseIn("main", []string{"app=web:1"})
	want := []string{"main/chart", "main/old.yaml", "app=web:1", "sts/db", "main/seed.yaml", "new-seed.yaml"}
	all := slices.Concat(got.Manifests, got.Values, got.Images, got.With)
	if !isWhole || filepath.ToSlash(strings.Join(all, " ")) != strings.Join(want, " ") {
		t.Errorf("got %v, %v", all, isWhole)
	}
	if _, isWhole := c.releaseIn("main", nil); isWhole {
		t.Error("the manifests' own image stands in for that of the target branch")
	}
	c.Release.Manifests = []string{"new-service"}
	if _, isWhole := c.releaseIn("main", []string{"app=web:1"}); isWhole {
		t.Error("a checkout without the manifests has a version before")
	}
}

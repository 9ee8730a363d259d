package kube

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// App loads the image localhost/app-NAME:test of a program that others wrote, from its folder in test/oracle/apps. The
// image runs the start.sh of that folder as user 1000. The test skips if the program can't be installed.
func (c *Cluster) App(t *testing.T, name string) {
	t.Helper()
	image := "localhost/app-" + name + ":test"
	c.loading.Lock()
	defer c.loading.Unlock()
	if c.loaded[image] {
		return
	}
	top, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	run := func(script string, args ...string) ([]byte, error) {
		cmd := exec.CommandContext(t.Context(), script, args...)
		cmd.Dir = strings.TrimSpace(string(top))
		return cmd.CombinedOutput()
	}
	folder := "test/oracle/apps/" + name
	if out, err := run(folder + "/install.sh"); err != nil {
		t.Skipf("no %s: %v\n%s", name, err, out)
	}
	files := filepath.Join(t.TempDir(), "files.tar")
	if out, err := run("test/oracle/pods/image.sh", "app-"+name, files, folder); err != nil {
		t.Fatalf("pack %s: %v\n%s", name, err, out)
	}
	c.LoadFiles(t, image, files, "1000:1000", "sh", "-c", "cd /"+folder+` && exec ./start.sh "$@"`, name)
	c.loaded[image] = true
}

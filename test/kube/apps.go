package kube

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// packScript writes the root file system of an image of test/oracle.
const packScript = "test/oracle/pods/image.sh"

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
	folder := "test/oracle/apps/" + name
	if out, err := RunScript(t, folder+"/install.sh"); err != nil {
		t.Skipf("no %s: %v\n%s", name, err, out)
	}
	files := filepath.Join(t.TempDir(), "files.tar")
	if out, err := RunScript(t, packScript, "app-"+name, files, folder); err != nil {
		t.Fatalf("pack %s: %v\n%s", name, err, out)
	}
	c.LoadFiles(t, image, files, "1000:1000", "sh", "-c", "cd /"+folder+` && exec ./start.sh "$@"`, name)
	c.loaded[image] = true
}

// LoadFolder loads the image of a folder of test/oracle without some of its files, and returns the image's name. The
// tag is a hash of the folder, so a node that has the image from an earlier run does not get it again.
func (c *Cluster) LoadFolder(t *testing.T, name, folder string, without ...string) (image string) {
	t.Helper()
	top := repositoryRoot(t)
	hash := sha256.New()
	hash.Write([]byte(strings.Join(without, " ")))
	add := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		hash.Write(text)
		return err
	}
	for _, source := range []string{folder, packScript} {
		if err := filepath.WalkDir(filepath.Join(top, source), add); err != nil {
			t.Fatal(err)
		}
	}
	image = fmt.Sprintf("localhost/oracle-%s:%.6x", name, hash.Sum(nil))
	c.loading.Lock()
	defer c.loading.Unlock()
	// The node's status lists an image only some time after it was loaded.
	if c.loaded[image] || strings.Contains(c.Kubectl(t, "get", "nodes", "-o", "jsonpath={..images}"), image) {
		return image
	}
	files := filepath.Join(t.TempDir(), "files.tar")
	if out, err := RunScript(t, packScript, name, files, folder); err != nil {
		t.Fatalf("image of %s: %v\n%s", name, err, out)
	}
	if len(without) > 0 {
		runAll(t, append([]string{"tar", "--delete", "-f", files}, without...))
	}
	c.LoadFiles(t, image, files, "1000:1000")
	c.loaded[image] = true
	return image
}

// RunScript runs a script at the root of the repository, and returns what the script has printed.
func RunScript(t *testing.T, script string, args ...string) ([]byte, error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), script, args...)
	command.Dir = repositoryRoot(t)
	return command.CombinedOutput()
}

// repositoryRoot returns the folder of Plimsoll's go.mod.
func repositoryRoot(t *testing.T) string {
	t.Helper()
	top, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(top))
}

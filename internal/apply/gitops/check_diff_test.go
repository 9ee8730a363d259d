package gitops

import (
	"os"
	"testing"
)

func TestADiffOutsideGitBeginsAtTheWorkingFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("deploy/k8s", 0o755); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{"deploy/k8s": "deploy/k8s", ".": ".", "..": ""} {
		if got := folderOutsideGit(path); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
	if err := os.Mkdir(".git", 0o755); err != nil {
		t.Fatal(err)
	}
	if got := folderOutsideGit("deploy/k8s"); got != "" {
		t.Errorf("in a checkout: got %q", got)
	}
}

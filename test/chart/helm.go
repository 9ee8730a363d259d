package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/test/tier"
)

// NeedHelm puts the program helm into the PATH of a test. If the machine has none, the second tier installs it from conda-forge.
func NeedHelm(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("helm"); err == nil {
		return
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	prefix := filepath.Join(cache, "plimsoll", "helm")
	if _, err := os.Stat(filepath.Join(prefix, "bin", "helm")); err != nil {
		tier.E2E(t)
		if _, err := exec.LookPath("micromamba"); err != nil {
			t.Skip("needs helm, or micromamba to install it")
		}
		if out, err := exec.Command("micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", "kubernetes-helm").CombinedOutput(); err != nil {
			t.Fatalf("install helm: %v\n%s", err, out)
		}
	}
	t.Setenv("PATH", filepath.Join(prefix, "bin")+string(os.PathListSeparator)+os.Getenv("PATH"))
}

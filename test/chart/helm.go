package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// NeedHelm puts the program helm into the PATH of a test. If the machine has none, NeedHelm installs it.
func NeedHelm(t *testing.T) {
	t.Helper()
	tier.Integration(t)
	t.Setenv("PATH", PathWithHelm(t))
}

// PathWithHelm returns a value for PATH in which helm is found. If the machine has no helm, PathWithHelm installs it.
func PathWithHelm(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("helm"); err == nil {
		return os.Getenv("PATH")
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	prefix := filepath.Join(cache, "plimsoll", "helm")
	if _, err := os.Stat(filepath.Join(prefix, "bin", "helm")); err != nil {
		install := exec.CommandContext(t.Context(), "micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", "kubernetes-helm")
		if _, err := exec.LookPath("micromamba"); err != nil { // compiling takes some minutes
			install = exec.CommandContext(t.Context(), "go", "install", "helm.sh/helm/v4/cmd/helm@v4.3.3")
			install.Env = append(os.Environ(), "GOBIN="+filepath.Join(prefix, "bin"))
		}
		if out, err := install.CombinedOutput(); err != nil {
			t.Fatalf("install helm: %v\n%s", err, out)
		}
	}
	return filepath.Join(prefix, "bin") + string(os.PathListSeparator) + os.Getenv("PATH")
}

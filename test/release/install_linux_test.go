package release

import (
	"bytes"
	"debug/elf"
	"errors"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

const repository = "../.."

// artefact is the path of a file of the release for this machine's architecture. The test skips if it can't install one.
func artefact(t *testing.T, ending string) string {
	t.Helper()
	tier.Proof(t, "make release-dry-run")
	dist := os.Getenv("PLIMSOLL_DIST")
	if os.Getuid() != 0 {
		t.Skip("chroot needs root")
	}
	return filepath.Join(dist, "plimsoll_linux_"+runtime.GOARCH+ending)
}

// run runs a command of this machine; an error ends the test.
func run(t *testing.T, name string, args ...string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		t.Skipf("%s is missing", name)
	}
	if out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
}

func TestArchive(t *testing.T) {
	archive, root := artefact(t, ".tar.gz"), t.TempDir()
	bin := filepath.Join(root, "usr/bin")
	if err := os.MkdirAll(bin, 0o755); err != nil {
		t.Fatal(err)
	}
	run(t, "tar", "-xzf", archive, "-C", bin, "plimsoll")
	if err := os.Symlink("plimsoll", filepath.Join(bin, "kubectl-plimsoll")); err != nil {
		t.Fatal(err)
	}
	use(t, root, "/usr/bin/plimsoll")
	useAsPlugin(t, root)
}

func TestDeb(t *testing.T) {
	deb, root := artefact(t, ".deb"), t.TempDir()
	if err := os.MkdirAll(filepath.Join(root, "var/lib/dpkg/updates"), 0o755); err != nil {
		t.Fatal(err)
	}
	run(t, "dpkg", "--root="+root, "--install", deb)
	use(t, root, "/usr/bin/plimsoll")
	useAsPlugin(t, root)
	run(t, "dpkg", "--root="+root, "--remove", "plimsoll")
	if _, err := os.Lstat(filepath.Join(root, "usr/bin/plimsoll")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the removed package left its program: %v", err)
	}
}

func TestRPM(t *testing.T) {
	rpm, root := artefact(t, ".rpm"), t.TempDir()
	run(t, "rpm", "--root="+root, "--install", rpm)
	use(t, root, "/usr/bin/plimsoll")
	useAsPlugin(t, root)
}

// use does in the root what a new user does first.
func use(t *testing.T, root, program string) {
	t.Helper()
	if out := inside(t, root, program, "version"); !strings.HasPrefix(out, "plimsoll v0.0.0-dryrun") {
		t.Errorf("version: %s", out)
	}
	scenarios, err := os.ReadFile(filepath.Join(repository, "scenarios.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(root, "scenarios.yaml"), scenarios, 0o644); err != nil {
		t.Fatal(err)
	}
	inside(t, root, program, "validate", "-f", "/scenarios.yaml")

	var hits atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hits.Add(1) }))
	defer server.Close()
	// A closed loop has no schedule that a busy machine could miss.
	inside(t, root, program, "load", "--closed", "--connections", "1", "--duration", "1s", server.URL)
	if hits.Load() == 0 {
		t.Error("the server got no request")
	}
}

// useAsPlugin runs `kubectl plimsoll`, which finds the plugin on the PATH.
func useAsPlugin(t *testing.T, root string) {
	t.Helper()
	name, err := exec.LookPath("kubectl")
	if err != nil {
		t.Log("not used as a plugin: kubectl is missing")
		return
	}
	program, err := elf.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	if program.Section(".interp") != nil {
		t.Log("not used as a plugin: this kubectl needs libraries, which the empty root lacks")
		return
	}
	run(t, "cp", "--dereference", name, filepath.Join(root, "usr/bin/kubectl"))
	if out := inside(t, root, "/usr/bin/kubectl", "plimsoll", "version"); !strings.HasPrefix(out, "plimsoll ") {
		t.Errorf("kubectl plimsoll version: %s", out)
	}
}

// inside runs a program that sees only the root, as a user without rights, and returns what it printed.
func inside(t *testing.T, root string, command ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Dir, cmd.Env = "/", []string{"PATH=/usr/bin", "HOME=/"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: 65532, Gid: 65532}}
	var problems bytes.Buffer
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(command, " "), err, out, &problems)
	}
	return string(out)
}

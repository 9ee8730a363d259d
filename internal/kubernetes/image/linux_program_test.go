package image

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

func TestDownloadOnAMac(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "plimsoll"), []byte("the program"), 0o644); err != nil {
		t.Fatal(err)
	}
	archive, err := exec.Command("tar", "-C", folder, "-czf", "-", "plimsoll").Output()
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1.2.3/checksums.txt":
			fmt.Fprintf(w, "%x  plimsoll_linux_arm64.tar.gz\n", sha256.Sum256(archive))
		default:
			_, _ = w.Write(archive)
		}
	}))
	t.Setenv("PLIMSOLL_RELEASES", server.URL)
	for _, name := range []string{"HOME", "XDG_CACHE_HOME", "PATH"} {
		t.Setenv(name, t.TempDir())
	}
	mac := Program{OS: "darwin", Arch: "arm64", Version: "v1.2.3", Build: &debug.BuildInfo{}}
	_, err = forLinux(t.Context(), mac, "amd64", t.TempDir(), func(string) {})
	if err == nil || !strings.Contains(err.Error(), "does not match") || !strings.Contains(err.Error(), "install Go") {
		t.Errorf("an archive without a checksum, and no Go: %v", err)
	}
	for _, from := range []string{"the server", "the cache"} {
		path, err := forLinux(t.Context(), mac, "arm64", t.TempDir(), func(string) {})
		if text, _ := os.ReadFile(path); err != nil || string(text) != "the program" {
			t.Errorf("from %s: %q, %v", from, text, err)
		}
		server.Close()
	}
}

func TestAPushIsForBothArchitecturesIfBothCanBeHad(t *testing.T) {
	running := build(t, mainPackage, "GOARCH=amd64")
	running.Version = "v1.2.3"
	other := build(t, mainPackage, "GOARCH=arm64")
	archive, err := exec.Command("sh", "-c", `cd "$0" && mv kubectl-plimsoll plimsoll && tar -czf - plimsoll`,
		filepath.Dir(other.Path)).Output()
	if err != nil {
		t.Fatal(err)
	}
	release := http.NewServeMux()
	server := httptest.NewServer(release)
	defer server.Close()
	t.Setenv("PLIMSOLL_RELEASES", server.URL)
	for _, name := range []string{"HOME", "XDG_CACHE_HOME", "PATH"} {
		t.Setenv(name, t.TempDir())
	}
	wantImageFor := func(architectures string, wantWarning bool) {
		t.Helper()
		var said string
		own, err := PackForAll(t.Context(), running, func(text string) { said += text })
		warned := strings.Contains(said, "only on amd64 nodes")
		if err != nil || strings.Join(own.Architectures, ",") != architectures || warned != wantWarning {
			t.Errorf("got %q, %v and the notices %q, want %s", own.Architectures, err, said, architectures)
		}
	}
	wantImageFor("amd64", true)

	release.HandleFunc("/v1.2.3/checksums.txt", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "%x  plimsoll_linux_arm64.tar.gz\n", sha256.Sum256(archive))
	})
	release.HandleFunc("/v1.2.3/plimsoll_linux_arm64.tar.gz", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(archive)
	})
	wantImageFor("amd64,arm64", false)
}

func TestCheckoutAbove(t *testing.T) {
	here, _ := os.Getwd()
	if _, err := os.Stat(filepath.Join(checkoutAbove(here), "cmd", "plimsoll")); err != nil {
		t.Error(err)
	}
	if got := checkoutAbove(t.TempDir()); got != "" {
		t.Errorf("got %q", got)
	}
}

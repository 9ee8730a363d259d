package image

import (
	"archive/tar"
	"bytes"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// build returns a small real program with the import path module. It is static and for this machine's Linux, unless env says more.
func build(t *testing.T, module string, env ...string) Program {
	t.Helper()
	folder := t.TempDir()
	for file, text := range map[string]string{"go.mod": "module " + module + "\n", "main.go": "package main\n\nfunc main() {}\n"} {
		if err := os.WriteFile(filepath.Join(folder, file), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", "kubectl-plimsoll")
	cmd.Dir, cmd.Env = folder, append(append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOWORK=off"), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	p, err := ReadProgram(filepath.Join(folder, "kubectl-plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// withoutUserFiles hides the configuration and the log-ins of whoever runs the tests.
func withoutUserFiles(t *testing.T) {
	for _, variable := range []string{"HOME", "XDG_CONFIG_HOME", "XDG_RUNTIME_DIR", "DOCKER_CONFIG", "AppData"} {
		t.Setenv(variable, t.TempDir())
	}
	t.Setenv("REGISTRY_AUTH_FILE", "")
}

// holds checks that the image starts the program, byte for byte, as a user who is not root.
func holds(t *testing.T, image v1.Image, p Program) {
	t.Helper()
	config, err := image.ConfigFile()
	if err != nil || config.Architecture != p.Arch || config.Config.User != "65532:65532" || config.Config.Entrypoint[0] != "/plimsoll" {
		t.Fatalf("%v, %+v", err, config)
	}
	want, _ := os.ReadFile(p.Path)
	for files := tar.NewReader(mutate.Extract(image)); ; {
		file, err := files.Next()
		if err != nil {
			t.Fatalf("no program in the image: %v", err)
		}
		if got, _ := io.ReadAll(files); file.Name == "plimsoll" && file.Mode == 0o755 && bytes.Equal(got, want) {
			return
		}
	}
}

func TestPushAndPull(t *testing.T) {
	p := build(t, mainPackage)
	withoutUserFiles(t)
	store := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v2/private/") {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		store.ServeHTTP(w, r)
	}))
	defer server.Close()
	host := strings.TrimPrefix(server.URL, "http://")
	own, err := PackOwn(p, p.Path)
	if err != nil || own.Other != "" {
		t.Fatalf("%v, %+v", err, own)
	}
	push := func(repository string) (string, error) {
		tag, err := ParseTarget(host+repository, "v1.2.3+dirty")
		if err != nil {
			t.Fatal(err)
		}
		return own.Push(t.Context(), tag)
	}
	pushed, err := push("/tools/plimsoll")
	if err != nil || !strings.HasPrefix(pushed, host+"/tools/plimsoll:v1.2.3-dirty@sha256:") {
		t.Fatalf("%v, %s", err, pushed)
	}
	reference, err := name.ParseReference(pushed)
	if err != nil {
		t.Fatal(err)
	}
	pulled, err := remote.Image(reference, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: p.Arch}))
	if err != nil {
		t.Fatal(err)
	}
	holds(t, pulled, p)
	index, err := remote.Get(reference)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := pulled.RawManifest()
	all := string(index.MediaType) + string(index.Manifest) + string(manifest)
	if err != nil || !strings.HasPrefix(all, "application/vnd.docker.") || strings.Contains(all, "application/vnd.oci.") {
		t.Errorf("%v; the media types are not all Docker's: %s", err, all)
	}
	if _, err := push("/private/plimsoll"); err == nil || !strings.Contains(err.Error(), "docker login "+host) {
		t.Errorf("without a log-in: %v", err)
	}
}

func TestArchive(t *testing.T) {
	p := build(t, mainPackage)
	own, err := PackOwn(p, p.Path)
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	path := filepath.Join(folder, "plimsoll.tar")
	written, err := own.Write(path, "development")
	if err != nil || !strings.Contains(Advice(written), "kind load") {
		t.Fatalf("%v, %s", err, written)
	}
	tag, _ := name.NewTag(written)
	image, err := tarball.ImageFromPath(path, &tag)
	if err != nil {
		t.Fatal(err)
	}
	holds(t, image, p)
	for _, bad := range []string{folder, filepath.Join(folder, "none", "plimsoll.tar")} {
		if _, err := own.Write(bad, "development"); err == nil || !strings.Contains(err.Error(), bad) {
			t.Errorf("%s: %v", bad, err)
		}
	}
	if left, _ := os.ReadDir(folder); len(left) != 1 {
		t.Errorf("files left behind: %v", left)
	}
}

func TestRefusedPrograms(t *testing.T) {
	good := build(t, mainPackage)
	for want, paths := range map[string][]string{
		"linked dynamically":                   {build(t, mainPackage, "GOFLAGS=-buildmode=pie").Path},
		"built for windows":                    {build(t, mainPackage, "GOOS=windows").Path},
		"is not plimsoll":                      {build(t, "example.com/other").Path},
		"not a program that Go":                {"image_test.go"},
		"is not a program: give a file":        {t.TempDir()},
		"second program for " + runtime.GOARCH: {good.Path, good.Path},
	} {
		_, err := PackOwn(good, paths...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		} else if strings.Contains(err.Error(), "can't run") != strings.Contains(err.Error(), "leave out --binary") {
			t.Errorf("no remedy: %v", err)
		}
	}
	newer := Program{Build: &debug.BuildInfo{Main: debug.Module{Version: "v9.0.0"}}}
	if own, err := PackOwn(newer, good.Path); err != nil || own.Other == "" {
		t.Errorf("another version: %v, %+v", err, own)
	}
}

func TestParseTarget(t *testing.T) {
	for target, want := range map[string]string{
		"registry.example.com/a/b": "registry.example.com/a/b:v1", "localhost:5001/plimsoll:mine": "localhost:5001/plimsoll:mine",
		"plimsoll": "", "team/plimsoll": "", "https://registry.example.com/a": "", "registry.example.com/UPPER": "", "localhost:5001": "",
	} {
		if tag, err := ParseTarget(target, "v1"); (err != nil) != (want == "") || err == nil && tag.Name() != want {
			t.Errorf("%s: %v, %v", target, tag, err)
		}
	}
}

func TestChoose(t *testing.T) {
	withoutUserFiles(t)
	const mine = "v0.0.0-20260101000000-0123456789ab+dirty"
	if c := Choose("", "v1.2.3"); c != (Choice{Name: Repository + ":v1.2.3"}) {
		t.Errorf("a release: %+v", c)
	}
	if c := Choose("", mine); c.Missing == nil || !strings.Contains(c.Missing.Error(), "plimsoll image --push") {
		t.Errorf("no release: %+v", c)
	}
	if _, err := Remember("localhost/made:1", mine); err != nil {
		t.Fatal(err)
	}
	if c := Choose("", mine); c != (Choice{Name: "localhost/made:1"}) {
		t.Errorf("after it was made: %+v", c)
	}
	if c := Choose("localhost/given:1", mine); c != (Choice{Name: "localhost/given:1"}) {
		t.Errorf("with a flag: %+v", c)
	}
	if c := Choose("", "development"); c.Missing == nil {
		t.Errorf("another version got %+v", c)
	}
}

func TestReleased(t *testing.T) {
	for version, want := range map[string]bool{
		"v0.1.0":      true,
		"v1.12.3":     true,
		"v1.0.0-rc.2": true,

		"":                                     false,
		"development":                          false, // go build
		"6b9b03f":                              false, // make build without a tag
		"v0.1.0-dirty":                         false,
		"v0.1.0-3-g6b9b03f":                    false, // make build after a tag
		"v0.1.1-0.20261217120000-6b9b03f0a1b2": false, // go install of a commit
		"v0.1.0+dirty":                         false,
		"v0.0.0-dryrun":                        false,
	} {
		if Released(version) != want {
			t.Errorf("Released(%q) is %v", version, !want)
		}
	}
}

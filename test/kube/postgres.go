package kube

import (
	"compress/gzip"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/test/support/built"
)

// PostgresImage starts an empty PostgreSQL, or with the command /orders the service of test/kube/orders.
const PostgresImage = "localhost/postgres:1"

// Postgres loads that image, which is made of Debian's package.
func (c *Cluster) Postgres(t *testing.T) {
	t.Helper()
	top, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	tests := filepath.Join(strings.TrimSpace(string(top)), "test")
	install := exec.CommandContext(t.Context(), tests+"/oracle/services/quiet-install.sh", "pg_ctlcluster", "postgresql")
	install.Dir = filepath.Dir(tests)
	if out, err := install.CombinedOutput(); err != nil {
		t.Skipf("no PostgreSQL: %s", out)
	}
	root, dir := t.TempDir(), t.TempDir()
	runAll(t, []string{"cp", built.Program(t, "test/kube/orders"), root}, []string{tests + "/kube/postgres.sh", root}, []string{"tar", "-C", root, "-cf", dir + "/files.tar", "."})
	c.LoadFiles(t, PostgresImage, dir+"/files.tar", "999:999", "/postgres.sh")
}

// LoadFiles loads an image whose root file system is a tar file.
func (c *Cluster) LoadFiles(t *testing.T, as, tar, user string, entrypoint ...string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	files, err := tarball.LayerFromFile(tar, tarball.WithCompressionLevel(gzip.NoCompression))
	must(err)
	packed, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{Entrypoint: entrypoint, User: user, Env: []string{"PATH=/usr/bin:/bin"}}})
	must(err)
	packed, err = mutate.AppendLayers(packed, files)
	must(err)
	tag, err := name.NewTag(as)
	must(err)
	archive := filepath.Join(t.TempDir(), "image.tar")
	must(image.WriteArchive(archive, tag, packed))
	c.LoadArchive(t, archive)
}

// Package earlier has files that earlier versions of Plimsoll wrote, in a folder for each commit and run. Every later version must
// open them whole (docs/reference.md). They are never rewritten; a release adds its own.
package earlier

import (
	"compress/gzip"
	"embed"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

//go:embed all:testdata
var files embed.FS

// RunsWith are the runs that have a file of this name, such as "c28e9f3/tune".
func RunsWith(t testing.TB, name string) []string {
	t.Helper()
	var runs []string
	err := fs.WalkDir(files, "testdata", func(file string, _ fs.DirEntry, err error) error {
		if strings.TrimSuffix(path.Base(file), ".gz") == name {
			runs = append(runs, strings.TrimPrefix(path.Dir(file), "testdata/"))
		}
		return err
	})
	if err != nil || len(runs) == 0 {
		t.Fatalf("no run has a %s: %v", name, err)
	}
	return runs
}

// Read returns a file of a run, unpacked.
func Read(t testing.TB, run, name string) []byte {
	t.Helper()
	name = path.Join("testdata", run, name)
	if plain, err := files.ReadFile(name); err == nil {
		return plain
	}
	f, err := files.Open(name + ".gz")
	if err != nil {
		t.Fatal(err)
	}
	unpacked, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Copy writes files of a run into dir, which it makes.
func Copy(t testing.TB, run, dir string, names ...string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, name), Read(t, run, name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

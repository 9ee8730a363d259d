// Package golden compares a test's output with a saved file.
package golden

import (
	"flag"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Update is the flag by which `make golden` has the files rewritten.
var Update = flag.Bool("update", false, "rewrite the golden files; read the difference")

// Check fails the test unless the file at path holds got.
func Check[Text string | []byte](t testing.TB, path string, got Text) {
	t.Helper()
	if *Update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s differs (-want +got); make golden rewrites it:\n%s", path, diff)
	}
}

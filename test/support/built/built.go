// Package built gives tests the programs of this repository that they start.
package built

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"testing"
)

// Program is the static program of a package ("cmd/plimsoll"). Plimsoll and the demo service are those that PLIMSOLL_BIN and
// PLIMSOLL_DEMO_BIN name, as in `make test`, which builds them once. Otherwise it is built for the test, and gone after it.
func Program(t testing.TB, source string) string {
	t.Helper()
	variables := map[string]string{"cmd/plimsoll": "PLIMSOLL_BIN", "demo": "PLIMSOLL_DEMO_BIN"}
	if program := os.Getenv(variables[source]); program != "" {
		if _, err := os.Stat(program); err != nil { // go test sees this too, and uses no cached result of another build
			t.Fatalf("%s: %v", variables[source], err)
		}
		return program
	}
	program := filepath.Join(t.TempDir(), path.Base(source))
	cmd := exec.Command("go", "build", "-trimpath", "-o", program, "github.com/plimsoll/plimsoll/"+source)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as make build does, and so from its cache
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", source, err, out)
	}
	return program
}

package reference

import (
	_ "embed"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/golden"
)

// root is the top of the repository, seen from the folder of this test.
const root = "../../.."

const pageHead = `# Size limits, formats and roles

<!-- Written by test/docs/reference. Change the constants or the roles, and run: make golden -->
`

//go:embed old_keys.md
var oldKeys string

// TestReference fails if docs/reference.md differs from what the source says.
func TestReference(t *testing.T) {
	s := &source{t: t, packages: map[string]map[string]definition{}}
	page := pageHead + limitsSection(s) + formatsSection(s) + "\n" + oldKeys + rolesSection(t)
	golden.Check(t, filepath.Join(root, "docs", "reference.md"), page)
}

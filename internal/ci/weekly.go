package ci

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

// Scan is what a weekly pipeline looks at.
type Scan struct {
	// Namespace is empty for all.
	Namespace string
	// Flags reach the cluster and its Prometheus. Each is quoted for a shell, and follows a space.
	Flags string
}

// Check fails for text that a host would not leave as it is.
func (s Scan) Check() error {
	if text := s.Namespace + s.Flags; strings.Contains(text, "${{") || strings.ContainsAny(text, "\r\n") {
		return fmt.Errorf("a pipeline can't hold %q; leave out line breaks and ${{, and edit its file instead", text)
	}
	return nil
}

const weeklyVariables = `MANIFESTS: . # the folder from which this cluster is deployed
MAX_CHANGES: 20 # workloads in one week, those that matter most; 0: all
BRANCH_PREFIX: %q # each cluster needs its own
`

// Weekly is the file of a pipeline that verifies, scans and opens a pull request. false if the host is none of Stages.
func Weekly(host string, install Install, scan Scan) (text []byte, ok bool) {
	ok = slices.Contains(Stages(), host)
	template := part("weekly_" + host + ".yml")
	scanned, verified := "-A", "-A"
	if scan.Namespace != "" {
		scanned = "-n " + shell.Word(scan.Namespace)
		verified = "--all " + scanned
	}
	scopes := strings.NewReplacer("@VERIFY@", verified+scan.Flags, "@SCAN@", scanned+scan.Flags)
	script, variables, image := install.steps()
	image = strings.Replace(image, "builds your service and ", "", 1)
	return []byte(withLines(strings.Replace(template, "@IMAGE@", image, 1), map[string]string{
		"VARIABLES": fmt.Sprintf(weeklyVariables, path.Join("plimsoll", scan.Namespace)) + variables,
		"INSTALL":   script,
		"WEEKLY":    scopes.Replace(part("weekly.sh")),
	})), ok
}

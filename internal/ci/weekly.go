package ci

import (
	_ "embed"
	"fmt"
	"path"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

var (
	//go:embed weekly_github.yml
	weeklyGitHub string
	//go:embed weekly_gitlab.yml
	weeklyGitLab string
	//go:embed weekly.sh
	weekly string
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
	template, ok := map[string]string{"github": weeklyGitHub, "gitlab": weeklyGitLab}[host]
	scanned, verified := "-A", "-A"
	if scan.Namespace != "" {
		scanned = "-n " + shell.Word(scan.Namespace)
		verified = "--all " + scanned
	}
	script, variables, image := install.steps()
	image = strings.Replace(image, "builds your service and ", "", 1)
	return []byte(withLines(strings.Replace(template, "@IMAGE@", image, 1), map[string]string{
		"VARIABLES": fmt.Sprintf(weeklyVariables, path.Join("plimsoll", scan.Namespace)) + variables,
		"INSTALL":   script,
		"WEEKLY":    strings.NewReplacer("@VERIFY@", verified+scan.Flags, "@SCAN@", scanned+scan.Flags).Replace(weekly),
	})), ok
}

// Package ci is Plimsoll in a pipeline: the file that "plimsoll init --ci" writes, and the comment on a change.
package ci

import (
	"cmp"
	_ "embed"
	"regexp"
	"strconv"
	"strings"
)

//go:embed github.yml
var github string

//go:embed gitlab.yml
var gitlab string

//go:embed check.sh
var check string

//go:embed baseline.sh
var baseline string

// Stage is the pipeline's file for a host of Stages.
// build is a shell command that builds the service, "" if there is nothing to build. false if the host is none of Stages.
func Stage(host string, install Install, build string) (text []byte, ok bool) {
	template, ok := map[string]string{"github": github, "gitlab": gitlab}[host]
	if host == "gitlab" {
		build = strings.ReplaceAll(build, "$", "$$") // which GitLab would expand itself
	}
	script, variables, image := install.steps()
	template = withLines(template,
		map[string]string{"VARIABLES": variables, "INSTALL": script, "CHECK": check, "BASELINE": baseline})
	return []byte(strings.NewReplacer("@BUILD@", strconv.Quote(cmp.Or(build, "true")), "@IMAGE@", image).Replace(template)), ok
}

// Stages are the hosts that Stage knows, ascending.
func Stages() []string { return []string{"github", "gitlab"} }

// marker is a line that stands for several.
var marker = regexp.MustCompile(`(?m)^ *@[A-Z]+@$`)

// withLines replaces each marker by the lines of its name, and indents them alike.
func withLines(template string, lines map[string]string) string {
	return marker.ReplaceAllStringFunc(template, func(line string) string {
		indent, name, _ := strings.Cut(strings.TrimSuffix(line, "@"), "@")
		return indent + strings.ReplaceAll(strings.TrimSpace(lines[name]), "\n", "\n"+indent)
	})
}

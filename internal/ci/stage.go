// Package ci is Plimsoll in a pipeline: the file that "plimsoll init --ci" writes, and the comment on a change.
package ci

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

// gitLabWorkflow lets the project's own jobs join the pipeline of a merge request. Its place for further rules is %s.
// It suppresses no pipeline of a branch, because jobs that only run there would then not run at all.
const gitLabWorkflow = `
# Once a merge request has a pipeline of its own, only that pipeline can block the merge. These rules make your jobs
# without "rules" or "only" join it. Your other jobs have to join it by their own rules, or they block no merge.
# Your own workflow rules replace these, and have to allow pipelines for merge requests.
workflow:
  rules:%s
    - when: always`

// Service is what the stage on the runner tests.
type Service struct {
	// File is the scenario file in the repository.
	File string
	// Build is a shell command that builds the service; it may be empty.
	Build string
}

// Check refuses a file that a pipeline can't name.
func (s Service) Check() error {
	if s.File == "-" || !filepath.IsLocal(s.File) {
		return fmt.Errorf("a pipeline can't read %s; name a scenario file by its path within the repository", s.File)
	}
	return checkWritten(s.File)
}

// checkWritten refuses line breaks, and text that GitHub would take for an expression.
func checkWritten(text string) error {
	if strings.Contains(text, "${{") || strings.ContainsAny(text, "\r\n") {
		return errors.New("a pipeline can't hold a line break or ${{ in its arguments; edit the file yourself")
	}
	return nil
}

// Stage returns the pipeline that tests each pull request on the runner. ok is false if host is none of Stages.
func Stage(host string, install Install, s Service) (text []byte, ok bool) {
	ok = slices.Contains(Stages(), host)
	if host == "gitlab" {
		s.Build = strings.ReplaceAll(s.Build, "$", "$$") // which GitLab would expand itself
	}
	script, variables, image := install.steps()
	template := withLines(part(host+".yml"), map[string]string{
		"WORKFLOW":  fmt.Sprintf(gitLabWorkflow, ""),
		"VARIABLES": variables,
		"INSTALL":   script,
		"CHECK":     "traffic=" + shell.Word(filepath.ToSlash(s.File)) + "\n" + part("submodules.sh", "check.sh"),
		"BASELINE":  part("baseline.sh"),
	})
	return []byte(strings.NewReplacer(
		"@BUILD@", strconv.Quote(cmp.Or(s.Build, "true")),
		"@FILE@", s.File,
		"@IMAGE@", image,
		"@SUFFIX@", suffixFor(s.File),
	).Replace(template)), ok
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

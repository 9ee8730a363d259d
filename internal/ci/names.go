package ci

import (
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// longestSuffix keeps the ID of a job within GitHub's limit of 100 characters.
const longestSuffix = 70

var noName = regexp.MustCompile(`[^a-z0-9]+`)

// suffixFor returns the end of all names in the pipeline of a scenario file: "-web" for web.plimsoll.yaml, "-api" for
// api/scenarios.yaml, and nothing for scenarios.yaml. Each service of a repository has its own scenario file, so the
// pipelines of two services share no job, no concurrency group, no artifact, no comment and no baseline.
func suffixFor(file string) string {
	name := strings.TrimPrefix(path.Clean(filepath.ToSlash(file)), ".plimsoll.d/")
	name = strings.TrimSuffix(strings.TrimSuffix(name, path.Ext(name)), ".plimsoll")
	if path.Base(name) == "scenarios" {
		name = path.Dir(name)
	}
	name = noName.ReplaceAllLiteralString(strings.ToLower(name), "-")
	name = strings.Trim(name[max(len(name)-longestSuffix, 0):], "-")
	if name == "" {
		return ""
	}
	return "-" + name
}

// Suffix returns the end of the names of the pipeline's jobs.
func (t Test) Suffix() string {
	if t.Mode == Kind {
		return suffixFor(t.File) + "-kind" // a service may have both pipelines
	}
	return suffixFor(t.File)
}

// BaselineBranch returns the branch that has the baseline of a test on the runner.
func (t Test) BaselineBranch() string { return "plimsoll-baseline" + t.Suffix() }

// Label returns the label that begins with the word "accept" or "hosts", and holds for this test of one commit. GitHub
// allows 50 characters.
func (t Test) Label(word, commit string) string {
	const longest = 50 - len("accept--") - 12
	suffix := t.Suffix()
	name := strings.TrimLeft(suffix[max(len(suffix)-longest, 0):], "-")
	return fmt.Sprintf("%s-%.12s", strings.TrimSuffix(word+"-"+name, "-"), commit)
}

package ci

import (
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

// labelFor returns the beginning of the label that accepts the findings of a job. Twelve characters of the commit
// follow, and GitHub allows 50 in all. The label that accepts hosts has the word "hosts" in place of "accept".
func labelFor(suffix string) string {
	const longest = 50 - len("accept--") - 12
	name := strings.TrimLeft(suffix[max(len(suffix)-longest, 0):], "-")
	return strings.TrimSuffix("accept-"+name, "-") + "-"
}

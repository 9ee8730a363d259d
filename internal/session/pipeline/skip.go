package pipeline

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
)

var (
	// isNote matches files such as README.md in any folder.
	isNote = regexp.MustCompile(`(^|/)(README|CHANGELOG|CONTRIBUTING|CODE_OF_CONDUCT|CODEOWNERS|SECURITY|LICENSE|` +
		`AUTHORS)(\.(md|rst|adoc|txt))?$`).MatchString
	// isDocumentation matches pages at the top of the repository, and pages and pictures in docs/.
	isDocumentation = regexp.MustCompile(`^([^/]*|\.git(hub|lab)/.*)\.(md|rst|adoc)$|` +
		`^docs?/.*\.(md|rst|adoc|png|jpe?g|gif|svg)$`).MatchString
	// isShared matches the files that may belong to every service: those at the top, such as go.mod, and the pipelines.
	isShared   = regexp.MustCompile(`^[^/]*$|^\.git(hub|lab)/`).MatchString
	isManifest = regexp.MustCompile(`\.(ya?ml|json|tpl)$`).MatchString
	// hasBases matches the files that may name other folders, and outward matches such a name.
	hasBases = regexp.MustCompile(`(^|/)(kustomization\.ya?ml|Kustomization|Chart\.yaml)$`).MatchString
	outward  = regexp.MustCompile(`\.\./[\w./-]*`)
)

// canSkip reports whether the pull request changes only files that can't affect the service. If in doubt, it returns
// false. A change of the scenario file is always tested, so ci.paths counts only as the target branch has it.
func (j *Job) canSkip() bool {
	changed, err := git("diff", "-z", "--name-only", "--no-renames", "--ignore-submodules=none", j.Base, "HEAD", "--")
	tracked, unlisted := git("ls-files", "-z")
	s, broken := readScenario(j.File)
	if changed == "" || err != nil || unlisted != nil || broken != nil {
		return false
	}
	text, _ := input.ReadBytes(j.File, nil, input.MaxScenarioFile) // it may not exist yet
	folders := s.CI.Paths
	if slices.ContainsFunc(folders, func(folder string) bool { return !input.Exists(folder) }) {
		folders = nil
	}
	inputs := slices.Concat([]string{j.File}, j.Inputs, s.reads(), folders)
	inputs = withTargets(inputs, strings.Split(tracked, "\x00"), len(folders) == 0)
	for file := range strings.SplitSeq(strings.TrimSuffix(changed, "\x00"), "\x00") {
		isNamed := slices.Contains(inputs, file) || strings.Contains(string(text), path.Base(file))
		isCode := len(folders) == 0 || (isShared(file) && !strings.HasSuffix(file, ".plimsoll.yaml"))
		matters := overlaps(inputs, file) || (isCode && !isDocumentation(file))
		if isNamed || (matters && !isNote(file)) {
			j.Say("The service may depend on a changed file: " + file)
			return false
		}
	}
	return true
}

// withTargets returns the inputs with all that they lead to: the targets of links, the bases of an overlay, and the
// local dependencies of a chart. If ownsAll is true, every link outside the documentation belongs to the service.
func withTargets(inputs, tracked []string, ownsAll bool) []string {
	inputs = lists.Map(inputs, func(name string) string { return path.Clean(filepath.ToSlash(name)) })
	leads := map[string][]string{}
	for _, file := range tracked {
		if target, err := os.Readlink(file); err == nil {
			leads[file] = []string{target}
			if ownsAll && !isDocumentation(file) && !isNote(file) {
				inputs = append(inputs, file)
			}
		} else if hasBases(file) {
			text, _ := input.ReadBytes(file, nil, input.MaxScenarioFile) // the test reports such a file
			leads[file] = outward.FindAllString(string(text), -1)
		}
	}
	for known := 0; known < len(inputs); {
		known = len(inputs)
		for file, targets := range leads {
			if overlaps(inputs, file) {
				fromTop := func(target string) string { return path.Join(path.Dir(file), target) }
				inputs = lists.AppendNew(inputs, lists.Map(targets, fromTop)...)
			}
		}
	}
	return inputs
}

// overlaps reports whether file is one of the inputs, lies within one, or holds one, as a submodule or a link may.
func overlaps(inputs []string, file string) bool {
	return slices.ContainsFunc(inputs, func(name string) bool {
		if name == "." { // not all files of the repository are manifests
			return isManifest(file)
		}
		return strings.HasPrefix(file+"/", name+"/") || strings.HasPrefix(name, file+"/")
	})
}

package ci

import (
	"cmp"
	"embed"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// parts has the templates of the pipelines, and the scripts that they share.
//
//go:embed *.yml *.sh
var parts embed.FS

// part returns the text of the files of parts with these names.
func part(names ...string) (text string) {
	for _, name := range names {
		content, _ := parts.ReadFile(name) // the tests run every part
		text += string(content)
	}
	return text
}

// Release is what the stage for a cluster tests in each pull request.
type Release struct {
	// Manifests is the file or folder of the repository that has the workload. Object is like deploy/web, or empty.
	Manifests, Object string
	// Arguments are all files and folders of manifests. If it is empty, the pipeline reads Manifests.
	Arguments []string
	// Flags are further flags for check, each after a space.
	Flags string
	// File is the scenario file in the repository.
	File string
	// Container gets Image, which the pipeline tags with the commit. Both are empty if the manifests name the image.
	Container, Image string
	// Build is a shell command that builds and pushes the image; it may be empty.
	Build string
	// OwnImage is Plimsoll's image; it may be empty.
	OwnImage string
	// Secrets are the environment variables that the test reads.
	Secrets []string
	// Inputs are the files and folders that the test reads besides File, as Git's pathspecs. A change in one is tested.
	Inputs []string
	// KindNamespace is empty for a pipeline that uses the user's cluster. Otherwise the pipeline starts kind on the
	// runner, and creates this namespace for the test.
	KindNamespace string
}

// Words returns the arguments of check that name the manifests and the workload, quoted for a shell.
func (r Release) Words() string {
	words := slices.Clone(r.Arguments)
	if len(words) == 0 {
		words = []string{r.Manifests}
	}
	if r.Object != "" {
		words = append(words, r.Object)
	}
	return strings.Join(lists.Map(words, shell.Word), " ")
}

// Check refuses line breaks, and text that GitHub would take for an expression.
func (r Release) Check() error {
	return checkWritten(r.Words() + r.Flags + r.File + r.Container + r.KindNamespace + strings.Join(r.Inputs, ""))
}

// noForks is a workflow rule of GitLab. Without it, the project's own jobs would run a fork's code with its variables.
const noForks = `
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_PROJECT_ID
      when: never # the pipeline of a fork runs only in the fork, where it gets none of this project's variables`

// suffix returns the end of the names of the pipeline's jobs.
func (r Release) suffix() string {
	if r.KindNamespace != "" {
		return suffixFor(r.File) + "-kind" // a service may have both pipelines
	}
	return suffixFor(r.File)
}

// pushes reports whether the job pushes an image to a registry.
func (r Release) pushes() bool { return r.KindNamespace == "" && r.Build != "" && r.Image != "" }

// layout says which parts the template of a pipeline has.
type layout struct {
	Kind, Pushes, Cached bool
	Secrets              []string
	// If is the line with the condition of a step on GitHub, after a line break. It may be empty.
	If string
}

// Tests returns the layout for the steps that run only if the change is tested.
func (l layout) Tests() layout {
	l.If = "\n        if: steps.changes.outputs.test == 'true'"
	return l
}

// ClusterStage returns the pipeline that tests each pull request in a cluster. ok is false if host is none of Stages.
func ClusterStage(host string, install Install, r Release) (text []byte, ok bool) {
	if !slices.Contains(Stages(), host) {
		return nil, false
	}
	inKind := r.KindNamespace != ""
	var page strings.Builder
	pipeline := template.Must(template.New("").Delims("<%", "%>").Parse(part("cluster_" + host + ".yml")))
	shape := layout{Kind: inKind, Pushes: r.pushes(), Cached: install.compiles(), Secrets: r.Secrets}
	if err := pipeline.Execute(&page, shape); err != nil {
		panic(err) // the templates are part of the program
	}
	lines, image := r.scripts(install)
	lines["STEPS"] = "# " + strings.ReplaceAll(r.NextSteps(host), "\n", "\n# ")
	if inKind && r.Build == "" && r.Image != "" { // no registry has an image of this commit
		r.Build = `docker build --tag "$IMAGE" .`
	}
	commit := "${{ github.sha }}"
	if host == "gitlab" {
		commit = "$CI_COMMIT_SHA"
		r.Build = strings.ReplaceAll(r.Build, "$", "$$") // which GitLab would expand itself
	}
	if r.Image != "" && !hasTag(r.Image) {
		r.Image += ":" + commit
	}
	return []byte(strings.NewReplacer(
		"@BUILD@", strconv.Quote(cmp.Or(r.Build, "true")),
		"@CONTAINER@", strconv.Quote(r.Container),
		"@APPLICATION_IMAGE@", strconv.Quote(r.Image),
		"@OWN_IMAGE@", strconv.Quote(r.OwnImage),
		"@IMAGE@", image,
		"@LABEL@", labelFor(r.suffix()),
		"@SUFFIX@", r.suffix(),
	).Replace(withLines(page.String(), lines))), true
}

// scripts returns the lines for the markers of a template, and an image that can install Plimsoll.
func (r Release) scripts(install Install) (_ map[string]string, image string) {
	script, variables, image := install.steps()
	if install.compiles() {
		script = "compile() {\n  " + strings.ReplaceAll(strings.TrimSpace(script), "\n", "\n  ") + "\n}\n" +
			part("install_cached.sh")
	}
	traffic := "traffic=" + shell.Word(r.File) + "\n"
	inputs := strings.Join(append([]string{"set --"}, lists.Map(r.Inputs, shell.Word)...), " ")
	lines := map[string]string{
		"WORKFLOW":  fmt.Sprintf(gitLabWorkflow, noForks),
		"VARIABLES": variables,
		"INSTALL":   script,
		"CHANGES":   traffic + inputs + " # the test reads these too\n" + part("changes.sh"),
		"BUILDS":    part("submodules.sh", "build.sh"),
		"TEST":      traffic + r.testScript(),
		"LABELS":    part("labels.sh"),
		"VERDICT":   part("verdict.sh"),
		"COMMENT":   part("comment.sh"),
	}
	if r.KindNamespace != "" {
		lines["WORKFLOW"] = fmt.Sprintf(gitLabWorkflow, "")
	}
	if r.pushes() {
		lines["BUILDS"] = part("registry.sh") + lines["BUILDS"]
	}
	return lines, image
}

// testScript returns the shell commands that test the release.
func (r Release) testScript() string {
	script := "secrets=" + shell.Quote(strings.Join(r.Secrets, " ")) + "\n" + part("prepare.sh")
	script += "set -- " + r.Words() + r.Flags + "\n"
	if r.KindNamespace == "" {
		return script + part("cluster.sh")
	}
	return script + "namespace=" + shell.Word(r.KindNamespace) + "\n" +
		part("install_kind.sh", "kind.sh", "cluster.sh", "kind_note.sh")
}

// hasTag reports whether the name of an image ends in a tag or a digest.
func hasTag(image string) bool {
	return strings.ContainsAny(image[strings.LastIndexByte(image, '/')+1:], ":@")
}

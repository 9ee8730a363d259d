package ci

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
)

var (
	//go:embed cluster_github.yml
	clusterGitHub string
	//go:embed cluster_gitlab.yml
	clusterGitLab string
	//go:embed build.sh
	buildImages string
	//go:embed cluster.sh
	clusterScript string
	//go:embed allow_migration.sh
	allowMigration string

	//go:embed kind_github.yml
	kindGitHub string
	//go:embed kind_gitlab.yml
	kindGitLab string
	//go:embed install_kind.sh
	installKind string
	//go:embed kind.sh
	startKind string
)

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
	// SharesNothing is true if the test brings all its dependencies along. The pipeline then accepts no migration, so
	// it stops a later version that would share a database.
	SharesNothing bool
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
	return checkWritten(r.Words() + r.Flags + r.File + r.Container + r.KindNamespace)
}

// noForks is a workflow rule of GitLab. Without it, the project's own jobs would run a fork's code with its variables.
const noForks = `
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_PROJECT_ID
      when: never # the pipeline of a fork runs only in the fork, where it gets none of this project's variables`

// ClusterStage returns the pipeline that tests each pull request in a cluster. ok is false if host is none of Stages.
func ClusterStage(host string, install Install, r Release) (text []byte, ok bool) {
	templates := map[string]string{"github": clusterGitHub, "gitlab": clusterGitLab}
	suffix := suffixFor(r.File)
	workflow := fmt.Sprintf(gitLabWorkflow, noForks)
	if r.KindNamespace != "" {
		suffix += "-kind" // a service may have both pipelines
		workflow = fmt.Sprintf(gitLabWorkflow, "")
		templates = map[string]string{"github": kindGitHub, "gitlab": kindGitLab}
		if r.Build == "" && r.Image != "" && !hasTag(r.Image) { // no registry has an image of this commit
			r.Build = `docker build --tag "$IMAGE" .`
		}
	}
	template, ok := templates[host]
	commit := "${{ github.sha }}"
	if host == "gitlab" {
		commit = "$CI_COMMIT_SHA"
		r.Build = strings.ReplaceAll(r.Build, "$", "$$") // which GitLab would expand itself
	}
	if r.Image != "" && !hasTag(r.Image) {
		r.Image += ":" + commit
	}
	script, variables, image := install.steps()
	template = withLines(template, map[string]string{
		"WORKFLOW": workflow, "VARIABLES": variables, "INSTALL": script, "BUILDS": buildImages, "TEST": r.script(),
	})
	return []byte(strings.NewReplacer(
		"@BUILD@", strconv.Quote(cmp.Or(r.Build, "true")),
		"@CONTAINER@", strconv.Quote(r.Container),
		"@APPLICATION_IMAGE@", strconv.Quote(r.Image),
		"@OWN_IMAGE@", strconv.Quote(r.OwnImage),
		"@FILE@", r.File,
		"@IMAGE@", image,
		"@SUFFIX@", suffix,
	).Replace(template)), ok
}

// script returns the shell commands that test the release.
func (r Release) script() string {
	var script strings.Builder
	if r.KindNamespace != "" {
		fmt.Fprintf(&script, "namespace=%s\n%s%s", shell.Word(r.KindNamespace), installKind, startKind)
	}
	fmt.Fprintf(&script, "traffic=%s\n", shell.Word(r.File))
	fmt.Fprintf(&script, "set -- %s%s\n", r.Words(), r.Flags)
	if !r.SharesNothing {
		script.WriteString(allowMigration)
	}
	script.WriteString(clusterScript)
	return script.String()
}

// hasTag reports whether the name of an image ends in a tag or a digest.
func hasTag(image string) bool {
	return strings.ContainsAny(image[strings.LastIndexByte(image, '/')+1:], ":@")
}

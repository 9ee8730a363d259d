package ci

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

var (
	//go:embed cluster_github.yml
	clusterGitHub string
	//go:embed cluster_gitlab.yml
	clusterGitLab string
	//go:embed cluster.sh
	clusterScript string
)

// Release is what the stage for a cluster tests in each pull request.
type Release struct {
	// Manifests is a file or a folder of the repository, and Object is like deploy/web. Object may be empty.
	Manifests, Object string
	// Flags are further flags for check and tune, each after a space.
	Flags string
	// File is the scenario file in the repository.
	File string
	// Container gets Image, which the pipeline tags with the commit. Both are empty if the manifests name the image.
	Container, Image string
	// Build is a shell command that builds and pushes the image; it may be empty.
	Build string
	// OwnImage is Plimsoll's image; it may be empty.
	OwnImage string
}

// Check refuses what a pipeline can't test, and text that GitHub would take for an expression.
func (r Release) Check() error {
	switch written := r.Manifests + r.Object + r.Flags + r.File + r.Container; {
	case r.Manifests == "-":
		return errors.New("a pipeline can't read manifests from standard input; name their file or folder")
	case strings.Contains(written, "${{") || strings.ContainsAny(written, "\r\n"):
		return errors.New("a pipeline can't hold a line break or ${{ in its arguments; edit the file yourself")
	}
	return nil
}

// ClusterStage returns the pipeline that tests each pull request in a cluster. ok is false if host is none of Stages.
func ClusterStage(host string, install Install, r Release) (text []byte, ok bool) {
	template, ok := map[string]string{"github": clusterGitHub, "gitlab": clusterGitLab}[host]
	commit := "${{ github.sha }}"
	if host == "gitlab" {
		commit = "$CI_COMMIT_SHA"
		r.Build = strings.ReplaceAll(r.Build, "$", "$$") // which GitLab would expand itself
	}
	if r.Image != "" && !hasTag(r.Image) {
		r.Image += ":" + commit
	}
	script, variables, image := install.steps()
	arguments := shell.Word(r.Manifests)
	if r.Object != "" {
		arguments += " " + shell.Word(r.Object)
	}
	test := fmt.Sprintf("manifests=%s\ntraffic=%s\nset -- %s%s\n%s",
		shell.Word(r.Manifests), shell.Word(r.File), arguments, r.Flags, clusterScript)
	template = withLines(template, map[string]string{"VARIABLES": variables, "INSTALL": script, "TEST": test})
	return []byte(strings.NewReplacer(
		"@BUILD@", strconv.Quote(cmp.Or(r.Build, "true")),
		"@CONTAINER@", strconv.Quote(r.Container),
		"@APPLICATION_IMAGE@", strconv.Quote(r.Image),
		"@OWN_IMAGE@", strconv.Quote(r.OwnImage),
		"@FILE@", r.File,
		"@IMAGE@", image,
	).Replace(template)), ok
}

// hasTag reports whether the name of an image ends in a tag or a digest.
func hasTag(image string) bool {
	return strings.ContainsAny(image[strings.LastIndexByte(image, '/')+1:], ":@")
}

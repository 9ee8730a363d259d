package pipeline

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// versions is what the job has built. A field is empty if there is no such thing.
type versions struct {
	// before is the checkout of the target branch.
	before             string
	image, beforeImage string
}

// build runs the command in the variable BUILD for the target branch, and then for the pull request, so that whatever
// a build installs is that of the pull request.
func (j *Job) build(ctx context.Context) (built versions, _ error) {
	command := os.Getenv("BUILD")
	built.image, built.beforeImage = j.images(command != "")
	if command != "" && j.InCluster() && built.image != "" {
		if err := j.logIn(ctx, built.image); err != nil {
			return built, fmt.Errorf("the log-in to the registry has failed: %w", err)
		}
	}
	here, _ := filepath.Abs(".") // the job has written to this folder
	if j.Base != "" {
		outside := cmp.Or(os.Getenv("RUNNER_TEMP"), here+".tmp") // of every build context
		built.before = filepath.Join(outside, "plimsoll-before")
		checkout := program(ctx, "git", "worktree", "add", "-q", "-f", "--detach", built.before, j.Base)
		if err := cmp.Or(os.RemoveAll(built.before), checkout.Run()); err != nil {
			return built, fmt.Errorf("the target branch can't be checked out: %w", err)
		}
		forBefore := command
		if built.beforeImage == "" && !j.OnRunner() { // it would replace the image of the pull request
			forBefore = ""
		}
		if j.buildIn(ctx, built.before, forBefore, built.beforeImage) != nil {
			j.Say("The target branch can't be built, so the base version is the deployed one, if there is one.")
			built.beforeImage = ""
		}
	}
	if err := j.buildIn(ctx, here, command, built.image); err != nil {
		return built, fmt.Errorf("the build has failed: %w", err)
	}
	return built, nil
}

// images returns the images of both versions, from the variable IMAGE. Each build gets a tag of its own, because a
// registry may refuse to replace a tag, and a node may have cached it.
func (j *Job) images(builds bool) (image, before string) {
	name := os.Getenv("IMAGE")
	if name == "" || deployed.WithoutTag(name) != name {
		return name, ""
	}
	name = strings.ToLower(name) // the name of a repository on GitHub may have capitals
	if !builds {
		return name + ":" + j.Commit, ""
	}
	unique := "-" + strings.ToLower(rand.Text()[:8])
	if base, err := git("rev-parse", "--verify", j.Base+"^{commit}"); err == nil {
		before = name + ":before-" + base + unique
	}
	return name + ":" + j.Commit + unique, before
}

// buildIn fetches the submodules of a checkout, and builds it with a command that may be empty. The build gets none of
// the test's secrets.
func (j *Job) buildIn(ctx context.Context, folder, command, image string) error {
	if input.Exists(filepath.Join(folder, ".gitmodules")) && j.fetchSubmodules(ctx, folder) != nil {
		j.Say("The submodules can't be fetched. For private ones, add the secret SUBMODULE_TOKEN, " +
			"which may read them. If the pipeline does not name that secret, write it again with init --ci.")
	}
	if command == "" {
		return nil
	}
	j.Say("Building " + cmp.Or(image, folder))
	build := program(ctx, "sh", "-ec", command)
	build.Dir = folder
	build.Env = append(build.Environ(), "IMAGE="+image, "GITHUB_WORKSPACE="+folder, "CI_PROJECT_DIR="+folder)
	for _, name := range j.Secrets {
		build.Env = append(build.Env, name+"=")
	}
	return build.Run()
}

// fetchSubmodules gives the token only to this repository's own server.
func (j *Job) fetchSubmodules(ctx context.Context, folder string) error {
	server := cmp.Or(os.Getenv("GITHUB_SERVER_URL"), os.Getenv("CI_SERVER_URL"), "https://github.com")
	_, host, _ := strings.Cut(server, "://")
	update := program(ctx, "git", "-C", folder, "-c", "url."+server+"/.insteadOf=git@"+host+":",
		"-c", "credential."+server+`.helper=!f() { echo username=gitlab-ci-token; echo "password=$TOKEN"; }; f`,
		"submodule", "update", "-q", "--init", "--recursive")
	update.Env = append(os.Environ(), "TOKEN="+cmp.Or(j.private["SUBMODULE_TOKEN"], os.Getenv("CI_JOB_TOKEN")))
	return cmp.Or(program(ctx, "git", "-C", folder, "submodule", "sync", "-q", "--recursive").Run(), update.Run())
}

// logIn logs Docker in to the registry of an image, if the job has a password. GitLab has one for its own registry.
func (j *Job) logIn(ctx context.Context, image string) error {
	registry, _, hasPath := strings.Cut(image, "/")
	if !hasPath || !strings.ContainsAny(registry, ".:") {
		registry = "docker.io"
	}
	user, password := os.Getenv("REGISTRY_USER"), os.Getenv("REGISTRY_PASSWORD")
	if password == "" && registry == os.Getenv("CI_REGISTRY") {
		user, password = os.Getenv("CI_REGISTRY_USER"), os.Getenv("CI_JOB_TOKEN")
	}
	if password == "" {
		return nil
	}
	login := program(ctx, "docker", "login", "--username", user, "--password-stdin", registry)
	login.Stdin = strings.NewReader(password)
	return login.Run()
}

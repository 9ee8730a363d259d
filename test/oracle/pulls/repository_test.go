package pulls

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/forge"
)

const (
	targetBranch = "main"
	// databaseFile has the manifests of the throwaway database in the team's repository.
	databaseFile = "test/database.yaml"
	pipelineFile = ".github/workflows/limits.yml"
)

// git runs Git in a folder without the user's settings, and returns what Git has printed.
func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	settings := []string{"-C", dir, "-c", "user.name=test", "-c", "user.email=test@example.test"}
	command := exec.CommandContext(t.Context(), "git", append(settings, args...)...)
	command.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	printed, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, printed)
	}
	return strings.TrimSpace(string(printed))
}

// repository is the team's Git repository for one case.
type repository struct {
	dir string
	// target is the last commit of the target branch, and merge is the commit that merges the pull request into it.
	target, merge string
}

// writeRepository makes a repository in dir, whose target branch has the service, its traffic and the pipeline. The
// merge of the pull request is checked out, as on GitHub's runner.
func (run proof) writeRepository(t *testing.T, p pullRequest, dir, kubeconfig string) repository {
	if p.large != nil {
		p.large.writeFiles(t, dir)
	} else {
		before, _ := p.versions(t)
		run.writeService(t, p, dir, before)
	}
	// The build gives the image of the Dockerfile's only line a new name on the node, in place of a push.
	tag := strings.Join(run.cluster.ImagesCommand(t), " ") + " tag --force"
	writeFile(t, filepath.Join(dir, "build.sh"), tag+` "$(sed 's/^FROM //' Dockerfile)" "$IMAGE"`+"\n")
	if p.throwaway {
		writeFile(t, filepath.Join(dir, databaseFile), databaseManifests(t, run.images))
	}
	git(t, dir, "init", "--quiet", "--initial-branch", targetBranch)
	run.writePipeline(t, p, dir, kubeconfig)
	r := repository{dir: dir, target: commitAll(t, dir, "Add the service")}

	git(t, dir, "switch", "--quiet", "--create", p.name)
	if p.large == nil {
		_, after := p.versions(t)
		run.writeService(t, p, dir, after)
	}
	writeFile(t, filepath.Join(dir, "src/change.txt"), p.name+"\n") // the job skips a change of documentation alone
	commitAll(t, dir, "Change the service")

	git(t, dir, "switch", "--quiet", "--detach", targetBranch)
	git(t, dir, "merge", "--quiet", "--no-ff", "--message", "Merge the pull request", p.name)
	r.merge = git(t, dir, "rev-parse", "HEAD")
	return r
}

// writeService writes the manifests, the scenario file and the Dockerfile of one version of the case's service.
func (run proof) writeService(t *testing.T, p pullRequest, dir string, v version) {
	s := p.service(t)
	before, _ := p.versions(t)
	released := run.images[s.imageKey(before)]
	writeFile(t, filepath.Join(dir, "k8s/stock.yaml"), s.manifests(t, v, released))
	writeFile(t, filepath.Join(dir, "Dockerfile"), "FROM "+run.images[s.imageKey(v)]+"\n")
	writeFile(t, filepath.Join(dir, "stock.plimsoll.yaml"), s.scenarioFile(t))
}

// commitAll commits all files of a folder, and returns the commit.
func commitAll(t *testing.T, dir, message string) string {
	git(t, dir, "add", "--all")
	git(t, dir, "commit", "--quiet", "--message", message)
	return git(t, dir, "rev-parse", "HEAD")
}

// imageName returns the name of the images that the pipeline builds, without their tag.
func (p pullRequest) imageName() string {
	return "localhost/pulls/" + p.name
}

// allowed returns the word of --allow that the case needs in the test cluster, which enforces no NetworkPolicies.
func (p pullRequest) allowed(t *testing.T) string {
	if p.large == nil && !p.throwaway && p.service(t).hasDatabase {
		return "host=db"
	}
	return "unfenced"
}

// writePipeline has Plimsoll write the pipeline into the repository.
func (run proof) writePipeline(t *testing.T, p pullRequest, dir, kubeconfig string) {
	args := []string{
		"init", "--ci", "github", "k8s", "--image", run.ownImage, "--kubeconfig", kubeconfig, "-o", pipelineFile,
		"--install-from", forge.Source,
	}
	container := "app"
	switch {
	case p.large != nil:
		container = p.large.name
		args = append(args, "--with", p.large.with)
	case p.throwaway:
		args = append(args, "--with", databaseFile)
	}
	args = append(args, "--set-image", container+"="+p.imageName(), "--allow", p.allowed(t))
	must(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(pipelineFile)), 0o755))
	command := exec.CommandContext(run.ctx, run.program, append(args, "--", "sh", "build.sh")...)
	command.Dir = dir
	if printed, err := command.CombinedOutput(); err != nil {
		t.Fatalf("init --ci: %v\n%s", err, printed)
	}
}

// applies reports whether "git apply" takes a diff in the checkout of the pull request.
func (r repository) applies(t *testing.T, diff string) bool {
	command := exec.CommandContext(t.Context(), "git", "-C", r.dir, "apply", "--check")
	command.Stdin = strings.NewReader(diff)
	return command.Run() == nil
}

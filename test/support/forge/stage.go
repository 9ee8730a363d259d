package forge

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// clusterStage is the file of "init --ci MANIFESTS" for either host, as far as the scripts of its test need it.
type clusterStage struct {
	// Name is that of a workflow of GitHub, and of its job that tests.
	Name string
	Env  map[string]string
	Jobs map[string]struct {
		Steps []struct {
			Name, Run string
			Env       map[string]string
		}
	}
}

// gitLabJob is a job of GitLab. Only the job that tests has artifacts.
type gitLabJob struct {
	Variables map[string]string
	Script    []string
	Artifacts map[string]any
}

// Runner stands in for the runner of a pull request.
type Runner struct {
	// Checkout is the folder of the pull request, and Program is the plimsoll that the runner has installed.
	Checkout, Program string
	// Kubeconfig is the path of the file that the repository holds as its secret. It is empty for a job with kind.
	Kubeconfig string
	// Commit is what the host calls the pull request's commit.
	Commit string
	// Before is the commit of the target branch, in the Git repository of Checkout. If it is empty, the job checks out
	// no version before.
	Before string
	// Dependabot has opened the pull request.
	Dependabot bool
}

// Command returns the command that runs the job "limits-NAME" of a pipeline for a cluster, with the job's variables.
// It leaves out the step that installs Plimsoll.
func (r Runner) Command(t *testing.T, pipeline []byte) *exec.Cmd {
	t.Helper()
	var stage clusterStage
	if err := yaml.Unmarshal(pipeline, &stage); err != nil {
		t.Fatal(err)
	}
	var gitLab map[string]gitLabJob
	if stage.Name == "" {
		if err := yaml.Unmarshal(pipeline, &gitLab); err != nil {
			t.Fatal(err)
		}
	}
	secret, err := os.ReadFile(r.Kubeconfig)
	if err != nil && r.Kubeconfig != "" {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "bash", "-e", "-o", "pipefail", "-c")
	command.Dir = r.Checkout
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "PROGRAM=" + r.Program}
	expressions := strings.NewReplacer("${{ github.sha }}", r.Commit, "$CI_COMMIT_SHA", r.Commit,
		"${{ secrets.KUBECONFIG }}", string(secret),
		"${{ github.event.merge_group.base_sha || 'HEAD^1' }}", r.Before,
		"${{ github.actor == 'dependabot[bot]' && secrets.KUBECONFIG == '' }}",
		strconv.FormatBool(r.Dependabot && len(secret) == 0))
	set := func(variables map[string]string) {
		for name, value := range variables {
			command.Env = append(command.Env, name+"="+expressions.Replace(value))
		}
	}
	script := []string{`mkdir -p .plimsoll && ln -sf "$PROGRAM" ` + filepath.Join(".plimsoll", "plimsoll")}
	for _, job := range gitLab {
		if job.Artifacts == nil {
			continue
		}
		set(map[string]string{
			"KUBECONFIG": r.Kubeconfig, "CI_COMMIT_SHA": r.Commit, "CI_MERGE_REQUEST_DIFF_BASE_SHA": r.Before,
		})
		for name, value := range job.Variables {
			set(map[string]string{name: strings.ReplaceAll(value, "$$", "$")}) // GitLab's escape of a dollar sign
		}
		script = append(script, job.Script...)
	}
	if stage.Name != "" {
		set(map[string]string{"GITHUB_SHA": r.Commit, "RUNNER_TEMP": t.TempDir()})
	}
	set(stage.Env)
	for _, step := range stage.Jobs[stage.Name].Steps {
		if step.Name != "Install Plimsoll" {
			set(step.Env)
			script = append(script, step.Run)
		}
	}
	command.Args = append(command.Args, strings.Join(script, "\n"))
	return command
}

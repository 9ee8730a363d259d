package ci_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/test/support/forge"
)

// recordingProgram stands in for Plimsoll, kind and Docker. It prints how it was called, and which version the folder
// of --before holds. As Plimsoll, it exits with the code in the file "code".
const recordingProgram = `#!/bin/sh
echo "called: ${0##*/} $*"
case $* in *"--config -") cat >/dev/null ;; esac # or the writer may get a SIGPIPE
[ "$1" = check ] || exit 0
echo "## The findings of $(cat version), with the token '$API_TOKEN'" >plimsoll-report/comment.md
while [ $# -gt 0 ]; do
  if [ "$1" = --before ]; then echo "before: $(cat "$2/version")"; fi
  shift
done
exit "$(cat code)"
`

// recordingBuild prints what it would build, and how many versions its build context holds.
const recordingBuild = `echo "built: $IMAGE from $(cat version) of $(find . -name version | wc -l)"`

var webRelease = ci.Release{
	Manifests: "k8s", File: "web.plimsoll.yaml", Container: "app", Image: "registry.test:5000/web",
	Build: recordingBuild,
}

// newPullRequest returns a runner whose checkout has the version "new", on top of a target branch with "old".
func newPullRequest(t *testing.T, code int) forge.Runner {
	t.Helper()
	tools := t.TempDir()
	r := forge.Runner{
		Checkout: t.TempDir(), Program: filepath.Join(tools, "plimsoll"), Commit: "abc",
		Kubeconfig: filepath.Join(tools, "kubeconfig"),
	}
	for _, name := range []string{"plimsoll", "kind", "docker", "kubeconfig"} {
		if err := os.WriteFile(filepath.Join(tools, name), []byte(recordingProgram), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	commit := exec.Command("sh", "-ec", `git init -q; touch web.plimsoll.yaml; echo "$0" >code
		for version in old new; do
			echo $version >version; git add .; git -c user.name=a -c user.email=a@example.test commit -qm $version
		done
		git rev-parse HEAD^`, fmt.Sprint(code))
	commit.Dir = r.Checkout
	commit.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + tools}
	before, err := commit.Output()
	if err != nil {
		t.Fatal(err)
	}
	r.Before = strings.TrimSpace(string(before))
	return r
}

// runJob runs the job, and expects its exit code and these texts in their order. It returns what the job printed.
func runJob(t *testing.T, r forge.Runner, host string, release ci.Release, code int, texts ...string) string {
	t.Helper()
	pipeline, _ := ci.ClusterStage(host, ci.Install{}, release)
	job := r.Command(t, pipeline)
	printed, err := job.CombinedOutput()
	if job.ProcessState.ExitCode() != code {
		t.Fatalf("%s: %v, want the exit code %d\n%s", host, err, code, printed)
	}
	rest := string(printed)
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			t.Fatalf("%s: the output lacks %q in its place:\n%s", host, text, printed)
		}
	}
	return string(printed)
}

func TestTheJobBuildsBothVersionsAndRunsOneCheck(t *testing.T) {
	for _, host := range ci.Stages() {
		for code := range 4 {
			r := newPullRequest(t, code)
			old := "registry.test:5000/web:before-" + r.Before
			for range 2 { // a runner of the user's own keeps its folders
				printed := runJob(t, r, host, webRelease, code,
					"built: "+old, " from old of 1\n", "built: registry.test:5000/web:abc", " from new of 1\n",
					"called: plimsoll check k8s", "--set-image app=registry.test:5000/web:abc-",
					"--before-image app="+old, "--diff plimsoll-report/values.diff",
					"-o comment=plimsoll-report/comment.md", "before: old")
				if strings.Count(printed, "called:") != 1 {
					t.Errorf("%s: more than one command ran:\n%s", host, printed)
				}
			}
		}
	}
}

func TestTheJobNamesNoImageThatItHasNotBuilt(t *testing.T) {
	for name, change := range map[string]func(*ci.Release){
		"the target branch does not build": func(r *ci.Release) { r.Build = "grep new version" },
		"another job builds":               func(r *ci.Release) { r.Build = "" },
		"the tag is fixed":                 func(r *ci.Release) { r.Image = "web:latest" },
		"the manifests name the image":     func(r *ci.Release) { r.Image = "" },
	} {
		release := webRelease
		change(&release)
		for _, host := range ci.Stages() {
			printed := runJob(t, newPullRequest(t, 0), host, release, 0, "before: old")
			if strings.Contains(printed, "--before-image") {
				t.Errorf("%s, %s:\n%s", name, host, printed)
			}
		}
	}
}

func TestTheJobLoadsBothImagesIntoKind(t *testing.T) {
	release := webRelease
	release.Image = "web"
	release.KindNamespace = "default"
	for _, host := range ci.Stages() {
		r := newPullRequest(t, 1)
		runJob(t, r, host, release, 1, "kind load docker-image web:abc", "kind load docker-image web:before-"+r.Before,
			"plimsoll check", "kind delete cluster")
	}
}

func TestDependabotIsToldWhichSecretItLacks(t *testing.T) {
	r := newPullRequest(t, 0)
	r.Dependabot = true
	runJob(t, r, "github", webRelease, 0, "plimsoll check")
	r.Kubeconfig = ""
	if printed := runJob(t, r, "github", webRelease, 2, "as Dependabot secrets"); strings.Contains(printed, "built:") {
		t.Errorf("the job has built an image that it can't test:\n%s", printed)
	}
}

// GitLab lets a job without rules join the pipeline of a merge request only if there are workflow rules.
func TestAProjectsOwnJobsJoinThePipelineOnGitLab(t *testing.T) {
	inKind := webRelease
	inKind.KindNamespace = "default"
	runner, _ := ci.Stage("gitlab", ci.Install{}, ci.Service{File: "scenarios.yaml"})
	cluster, _ := ci.ClusterStage("gitlab", ci.Install{}, webRelease)
	kind, _ := ci.ClusterStage("gitlab", ci.Install{}, inKind)
	const noForks = "{$CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_PROJECT_ID never} "
	for pipeline, want := range map[string]string{
		string(runner): "[{ always}]", string(kind): "[{ always}]", string(cluster): "[" + noForks + "{ always}]",
	} {
		var file struct {
			Workflow struct{ Rules []struct{ If, When string } }
		}
		if err := yaml.Unmarshal([]byte(pipeline), &file); err != nil || fmt.Sprint(file.Workflow.Rules) != want {
			t.Errorf("%v, the rules are %v, want %s", err, file.Workflow.Rules, want)
		}
	}
}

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
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// recordingProgram stands in for kind, for Docker, and for every command of Plimsoll but "job". It prints how it was
// called, and which version the folder of --before holds. As check, it exits with the code in the file "code".
const recordingProgram = `#!/bin/sh
if [ "$1" = job ]; then exec "$REAL_PLIMSOLL" "$@"; fi
echo "called: ${0##*/} $*"
case $* in *"--config -" | login*) cat >/dev/null ;; esac # or the writer may get a SIGPIPE
[ "$1" = check ] || exit 0
echo "## The findings of $(cat version), with the token '$API_TOKEN'" >plimsoll-report/comment.md
while [ $# -gt 0 ]; do
  if [ "$1" = --before ] && [ -d "$2" ]; then echo "before: $(cat "$2/version")"; fi
  shift
done
exit "$(cat code)"
`

// scenarioFile is the least that the job takes for real traffic.
const scenarioFile = `workload: {kind: kubernetes, object: deploy/web, port: 80, containers: [{name: app}]}
traffic: {hits: [{name: a, path: /}]}
scenarios: [{name: soak, kind: soak, rate: 60/s, for: 1m}]
slos: [p90 < 4s]
`

// recordingBuild prints what it would build, and how many versions its build context holds.
const recordingBuild = `echo "built: $IMAGE from $(cat version) of $(find . -name version | wc -l)"`

var webRelease = ci.Pipeline{
	Test:      ci.Test{Mode: ci.Cluster, File: "web.plimsoll.yaml", Container: "app"},
	Arguments: " k8s", Image: "registry.test:5000/web", Build: recordingBuild,
}

// inMode returns webRelease for another mode.
func inMode(mode string) ci.Pipeline {
	p := webRelease
	p.Mode = mode
	switch mode {
	case ci.Kind:
		p.Namespace = "default"
	case ci.Runner:
		p.Image = ""
	}
	return p
}

func textOf(t *testing.T, host string, p ci.Pipeline) []byte {
	t.Helper()
	p.Host = host
	text, err := p.Text()
	if err != nil {
		t.Fatal(err)
	}
	return []byte(text)
}

// newPullRequest returns a runner whose checkout has the version "new", on top of a target branch with "old".
func newPullRequest(t *testing.T, code int) forge.Runner {
	t.Helper()
	tier.Integration(t)
	tools := t.TempDir()
	r := forge.Runner{
		Checkout: t.TempDir(), Program: filepath.Join(tools, "plimsoll"), Commit: "abc",
		Kubeconfig: filepath.Join(tools, "kubeconfig"),
		Env:        []string{"REAL_PLIMSOLL=" + built.Program(t, "cmd/plimsoll")},
	}
	for _, name := range []string{"plimsoll", "kind", "docker", "kubeconfig"} {
		if err := os.WriteFile(filepath.Join(tools, name), []byte(recordingProgram), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	commit := exec.Command("sh", "-ec", `git init -q; echo "$1" >web.plimsoll.yaml; echo "$0" >code
		for version in old new; do
			echo $version >version; git add .; git -c user.name=a -c user.email=a@example.test commit -qm $version
		done
		git rev-parse HEAD^`, fmt.Sprint(code), scenarioFile)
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
func runJob(t *testing.T, r forge.Runner, host string, release ci.Pipeline, code int, texts ...string) string {
	t.Helper()
	job := r.Command(t, textOf(t, host, release))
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
	for _, host := range ci.Hosts() {
		for code := range 4 {
			r := newPullRequest(t, code)
			old := "registry.test:5000/web:before-" + r.Before
			for range 2 { // a runner of the user's own keeps its folders
				printed := runJob(t, r, host, webRelease, code,
					"built: "+old, " from old of 1\n", "built: registry.test:5000/web:abc", " from new of 1\n",
					"called: plimsoll check k8s", "-o comment=plimsoll-report/comment.md",
					"--set-image app=registry.test:5000/web:abc-", "--before-image app="+old,
					"--diff plimsoll-report/values.diff", "before: old")
				if strings.Count(printed, "called:") != 1 || len(forge.BuiltImages(printed)) != 2 {
					t.Errorf("%s: want two images and one command:\n%s", host, printed)
				}
			}
		}
	}
}

func TestTheJobNamesNoImageThatItHasNotBuilt(t *testing.T) {
	for name, change := range map[string]func(*ci.Pipeline){
		"the target branch does not build": func(r *ci.Pipeline) { r.Build = "grep new version" },
		"another job builds":               func(r *ci.Pipeline) { r.Build = "" },
		"the tag is fixed":                 func(r *ci.Pipeline) { r.Image = "web:latest" },
		"the manifests name the image":     func(r *ci.Pipeline) { r.Image = "" },
	} {
		release := webRelease
		change(&release)
		for _, host := range ci.Hosts() {
			printed := runJob(t, newPullRequest(t, 0), host, release, 0, "before: old")
			if strings.Contains(printed, "--before-image") {
				t.Errorf("%s, %s:\n%s", name, host, printed)
			}
		}
	}
}

func TestTheJobLoadsBothImagesIntoKind(t *testing.T) {
	release := inMode(ci.Kind)
	release.Image = "web"
	for _, host := range ci.Hosts() {
		r := newPullRequest(t, 1)
		runJob(t, r, host, release, 1, "kind load docker-image web:abc", "kind load docker-image web:before-"+r.Before,
			"plimsoll check", "kind delete cluster")
	}
}

func TestTheJobLogsInToTheRegistryOfItsImage(t *testing.T) {
	r := newPullRequest(t, 0)
	r.Secrets = map[string]string{"REGISTRY_USER": "me", "REGISTRY_PASSWORD": "mine"}
	runJob(t, r, "github", webRelease, 0, "docker login --username me --password-stdin registry.test:5000", "built:")
	r.Secrets = map[string]string{"CI_REGISTRY": "registry.test:5000", "CI_REGISTRY_USER": "ci", "CI_JOB_TOKEN": "its"}
	runJob(t, r, "gitlab", webRelease, 0, "docker login --username ci", "built:")
}

func TestABuildGetsNoTokenAndNoSecretOfTheTest(t *testing.T) {
	release := webRelease
	release.Secrets = []string{"API_TOKEN"}
	release.Build = `echo "has: [$API_TOKEN$GITHUB_TOKEN$GITLAB_TOKEN$SUBMODULE_TOKEN$KUBECONFIG_TEXT]"`
	for _, host := range ci.Hosts() {
		r := newPullRequest(t, 0)
		r.Secrets = map[string]string{"API_TOKEN": "a", "SUBMODULE_TOKEN": "b", "GITLAB_TOKEN": "c"}
		runJob(t, r, host, release, 0, "has: []", "has: []")
	}
}

func TestAForkAndDependabotGetNoSecretWhateverTheLabels(t *testing.T) {
	withSecret := inMode(ci.Kind)
	withSecret.Secrets = []string{"API_TOKEN"}
	for _, isFork := range []bool{false, true} {
		r := newPullRequest(t, 0)
		r.Fork, r.Dependabot = isFork, !isFork
		r.ByLabel = isFork // a label on Dependabot's update starts no such job
		r.Secrets = map[string]string{
			"API_TOKEN": "hunter22", "REGISTRY_PASSWORD": "hunter22", "SUBMODULE_TOKEN": "hunter22",
		}
		r.Labels = []string{"dependencies", "accept-web-abc", "accept-web-kind-abc"}
		for _, release := range []ci.Pipeline{webRelease, withSecret} {
			printed := runJob(t, r, "github", release, 2, "get none of the secrets")
			if strings.Contains(printed, "built:") || strings.Contains(printed, "called:") {
				t.Errorf("the job has run something:\n%s", printed)
			}
		}
		for _, release := range []ci.Pipeline{webRelease, withSecret, withSubmodules(ci.Kind), withSubmodules(ci.Runner)} {
			script := strings.Join(r.Command(t, textOf(t, "github", release)).Args, " ")
			if strings.Contains(script, "hunter22") || strings.Contains(script, "REAL_PLIMSOLL") { // the kubeconfig
				t.Errorf("a step in the mode %s gets a secret:\n%s", release.Mode, script)
			}
		}
		runJob(t, r, "github", withSubmodules(ci.Kind), 0, "plimsoll check")
	}
}

// Dependabot's update may have changed the actions of the job that comments, whose token may write.
func TestTheJobThatMayWriteRunsForNoForkAndNotForDependabot(t *testing.T) {
	for _, isFork := range []bool{false, true} {
		r := newPullRequest(t, 0)
		r.Fork, r.Dependabot = isFork, !isFork
		r.Job = "comment"
		for _, release := range []ci.Pipeline{webRelease, inMode(ci.Kind), inMode(ci.Runner)} {
			runJob(t, r, "github", release, 0, forge.Skipped)
		}
	}
}

func withSubmodules(mode string) ci.Pipeline {
	p := inMode(mode)
	p.HasSubmodules = true
	return p
}

// If a person labels Dependabot's update, GitHub sends each secret that the workflow names to the runner. The update
// may have changed the workflow's actions, so none may run. The required check repeats the commit's last result.
func TestALabelOnDependabotsUpdateStartsNoActionBesideASecret(t *testing.T) {
	r := newPullRequest(t, 0)
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("needs jq")
	}
	gh := "#!/bin/sh\ncase $2 in */commits/abc/check-runs?check_name=limits_test-web*) jq -r \"$4\" runs ;; esac\n"
	if err := os.WriteFile(filepath.Join(filepath.Dir(r.Program), "gh"), []byte(gh), 0o755); err != nil {
		t.Fatal(err)
	}
	r.Dependabot, r.ByLabel = true, true
	for _, release := range []ci.Pipeline{webRelease, withSubmodules(ci.Kind), withSubmodules(ci.Runner)} {
		var file struct{ Jobs map[string]any }
		if err := yaml.Unmarshal(textOf(t, "github", release), &file); err != nil {
			t.Fatal(err)
		}
		required := "limits" + release.Suffix()
		if text := fmt.Sprint(file.Jobs[required]); strings.Contains(text, "uses:") || strings.Contains(text, "secrets") {
			t.Errorf("the required check has an action or a secret: %s", text)
		}
		delete(file.Jobs, required)
		r.Tested = "skipped"
		for name := range file.Jobs {
			r.Job = strings.TrimSuffix(name, release.Suffix())
			runJob(t, r, "github", release, 0, forge.Skipped)
		}
		r.Job = "limits"
		for _, c := range []struct {
			tested, earlier string
			code            int
		}{
			{"skipped", ``, 1},
			{"skipped", `, {"id": 2, "conclusion": "failure"}, {"id": 1, "conclusion": "success"}`, 1},
			{"skipped", `, {"id": 1, "conclusion": "failure"}, {"id": 2, "conclusion": "success"}`, 0},
			{"failure", `, {"id": 1, "conclusion": "success"}`, 1},
			{"cancelled", ``, 1},
			{"success", ``, 0},
		} {
			inFolder(t, r.Checkout, `echo '{"check_runs": [{"id": 3, "conclusion": "skipped"}`+c.earlier+`]}' >runs`)
			r.Tested = c.tested
			runJob(t, r, "github", release, c.code, "The last test of this commit")
		}
	}
}

func TestALabelAcceptsDependabotsUpdateIfTheWorkflowNamesNoSecret(t *testing.T) {
	for _, release := range []ci.Pipeline{inMode(ci.Kind), inMode(ci.Runner)} {
		if text := string(textOf(t, "github", release)); strings.Contains(text, "secrets.") {
			t.Errorf("the workflow names a secret:\n%s", text)
		}
		r := newPullRequest(t, 1)
		r.Dependabot, r.ByLabel = true, true
		r.Labels = []string{release.Label("accept", "abc")}
		runJob(t, r, "github", release, 0, "plimsoll check", "were accepted")
	}
}

// GitLab lets a job without rules join the pipeline of a merge request only if there are workflow rules.
func TestAProjectsOwnJobsJoinThePipelineOnGitLab(t *testing.T) {
	runner := textOf(t, "gitlab", inMode(ci.Runner))
	kind := textOf(t, "gitlab", inMode(ci.Kind))
	cluster := textOf(t, "gitlab", webRelease)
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

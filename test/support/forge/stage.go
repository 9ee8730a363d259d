package forge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Source is a value of --install-from for a pipeline whose runner has the program already.
const Source = "https://example.test/plimsoll.tar.gz"

// Token is the one that a job of GitHub gets.
const Token = token

// Skipped is all that a job prints whose condition is false.
const Skipped = "the job is skipped"

// workflow is the file of "init --ci github", as far as its scripts need it.
type workflow struct {
	// Name is also that of the required check.
	Name string
	Env  map[string]string
	Jobs map[string]struct {
		If    string
		Env   map[string]string
		Steps []struct {
			If, Run, Uses string
			Env, With     map[string]string
		}
	}
}

// gitLabJob is a job of GitLab. Only the job that tests has reports.
type gitLabJob struct {
	Variables map[string]string
	Script    []string
	Cache     struct {
		Key   string
		Paths []string
	}
	Artifacts struct{ Reports map[string]any }
}

// Runner stands in for the runner of a pull request.
type Runner struct {
	// Checkout is the folder of the pull request. Program is the plimsoll that the runner has installed. If it is
	// empty, the job installs Plimsoll as its pipeline says.
	Checkout, Program string
	// Kubeconfig is the path of the file that the repository holds as its secret. It is empty for a job with kind.
	Kubeconfig string
	// Secrets are the other secrets of the repository, and Variables are its variables on GitHub.
	Secrets, Variables map[string]string
	// Commit is what the host calls the pull request's commit.
	Commit string
	// Before is the commit of the target branch, in the Git repository of Checkout. If it is empty, the job checks out
	// no version before.
	Before string
	// Event is "push" or "merge_group". It is empty for a pull request.
	Event string
	// Dependabot has opened the pull request, or it comes from a Fork. The runner has the secrets all the same.
	Dependabot, Fork bool
	// Labels are on the pull request. ByLabel is true if a person's change of them has started the job, as on GitHub.
	Labels  []string
	ByLabel bool
	// Cache is the folder in which the host keeps the caches of the jobs. If it is empty, each job has a new one.
	Cache string
	// Job replaces "limits" in the name of a job of GitHub, or follows the name of the job of GitLab. It may be empty.
	Job string
	// Tested is the result of the job that tests, for the jobs of GitHub that follow it. It may be empty.
	Tested string
	// Attempt is "2" if a person has repeated the job on GitHub. It may be empty.
	Attempt string
	// Env are further variables of the runner.
	Env []string
}

// hostFunctions imitate a cache, whose newest entry with a prefix is restored.
const hostFunctions = `
restore() {
  entry=$(ls -dt "$CACHE/$1"* 2>/dev/null | sed -n 1p) || true
  if [ -n "$entry" ]; then tar -xf "$entry"; fi
}
save() { if [ -e "$2" ]; then tar -cf "$CACHE/$1" "$2"; fi; }
`

// useProgram takes the place of the script that installs Plimsoll.
const useProgram = `rm -rf .plimsoll && mkdir .plimsoll && ln -s "$PROGRAM" .plimsoll/plimsoll` + "\n"

var building = regexp.MustCompile(`(?m)^Building ([^/\s]\S*:\S+)$`)

// BuiltImages returns the images that a job has built, by what it has printed.
func BuiltImages(printed string) []string {
	return lists.Map(building.FindAllStringSubmatch(printed, -1), func(found []string) string { return found[1] })
}

// Command returns the command that runs a job of a pipeline, with the job's variables. The test fails if the pipeline
// has an expression that this stand-in does not know.
func (r Runner) Command(t *testing.T, pipeline []byte) *exec.Cmd {
	t.Helper()
	var w workflow
	if err := yaml.Unmarshal(pipeline, &w); err != nil {
		t.Fatal(err)
	}
	r.Cache = cmp.Or(r.Cache, t.TempDir())
	command := exec.CommandContext(t.Context(), "bash", "-c")
	command.Dir = r.Checkout
	command.Env = append([]string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "PROGRAM=" + r.Program, "CI=true", "CACHE=" + r.Cache,
	}, r.Env...)
	if w.Name == "" {
		command.Args = append(command.Args, hostFunctions+r.gitLabScript(t, pipeline))
	} else {
		command.Args = append(command.Args, hostFunctions+r.gitHubScript(t, w))
	}
	return command
}

// installed returns a script, or what takes its place if it installs a program that the runner has.
func (r Runner) installed(script string) string {
	if r.Program != "" && strings.HasPrefix(script, "rm -rf .plimsoll ") {
		return useProgram
	}
	return script
}

// gitLabScript returns the script of a job of GitLab, whose commands all run in one shell.
func (r Runner) gitLabScript(t *testing.T, pipeline []byte) string {
	var jobs map[string]gitLabJob
	if err := yaml.Unmarshal(pipeline, &jobs); err != nil {
		t.Fatal(err)
	}
	var job gitLabJob
	for name, j := range jobs {
		if j.Artifacts.Reports != nil {
			job = jobs[name+r.Job]
		}
	}
	variables := map[string]string{"KUBECONFIG": r.Kubeconfig, "CI_COMMIT_SHA": r.Commit, "GITLAB_CI": "true"}
	if r.Event == "" {
		variables["CI_MERGE_REQUEST_IID"] = "7"
		variables["CI_MERGE_REQUEST_DIFF_BASE_SHA"] = r.Before
		variables["CI_MERGE_REQUEST_LABELS"] = strings.Join(r.Labels, ",")
	}
	for name, value := range job.Variables {
		variables[name] = strings.ReplaceAll(value, "$$", "$")
	}
	commands := "set -eo pipefail\napk() { :; }\n"
	if r.Program != "" { // it may be the artifact of another job
		commands += useProgram
	}
	commands += strings.Join(lists.Map(job.Script, r.installed), "\n")
	var restore, save string
	for _, path := range job.Cache.Paths {
		restore += fmt.Sprintf("restore %q\n", job.Cache.Key)
		save += fmt.Sprintf("save %q %s\n", job.Cache.Key, path)
	}
	return exports(r.Secrets) + exports(variables) + restore + "bash -c " + shell.Quote(commands) + "\nstatus=$?\n" +
		save + "exit $status"
}

// gitHubScript returns the script of a job of GitHub, which runs each step in a shell of its own.
func (r Runner) gitHubScript(t *testing.T, w workflow) string {
	suffix := strings.TrimPrefix(w.Name, "limits")
	test := "limits_test" + suffix
	if _, isApart := w.Jobs[test]; !isApart {
		test = w.Name
	}
	job := w.Jobs[test]
	if r.Job != "" {
		job = w.Jobs[r.Job+suffix]
	}
	known := r.facts(t)
	known["needs."+test+".result"] = cmp.Or(r.Tested, "success")
	if !known.holds(t, job.If) {
		return "echo " + Skipped
	}
	expanded := func(variables map[string]string) string {
		values := map[string]string{}
		for name, value := range variables {
			values[name] = known.expand(t, value)
			known["env."+name] = values[name]
		}
		return exports(values)
	}
	script := exports(map[string]string{
		"GITHUB_SHA": r.Commit, "GITHUB_RUN_ATTEMPT": cmp.Or(r.Attempt, "1"), "GITHUB_EVENT_PATH": r.writeEvent(t),
		"RUNNER_TEMP": t.TempDir(), "GITHUB_STEP_SUMMARY": t.TempDir() + "/summary",
	}) + "status=0\n" + expanded(w.Env) + expanded(job.Env)
	var last string
	for _, s := range job.Steps {
		key := shell.Quote(known.expand(t, s.With["key"]))
		action := "bash -e -c " + shell.Quote(r.installed(s.Run))
		switch name, _, _ := strings.Cut(s.Uses, "@"); name {
		case "actions/cache":
			_, missing := os.Stat(filepath.Join(r.Cache, known.expand(t, s.With["key"])))
			known["steps.cache.outputs.cache-hit"] = fmt.Sprint(missing == nil)
			action = "restore " + key
			last = "if [ $status = 0 ]; then save " + key + " " + s.With["path"] + "; fi\n"
		case "actions/cache/restore":
			action = "restore " + shell.Quote(known.expand(t, s.With["restore-keys"]))
		case "actions/cache/save":
			action = "save " + key + " " + s.With["path"]
		}
		condition := "[ $status = 0 ]"
		if strings.Contains(s.If, "always()") || strings.Contains(s.If, "cancelled()") {
			condition = "true"
		}
		if known.holds(t, s.If) {
			script += fmt.Sprintf("if %s; then (\n%s\n) || status=$?; fi\n", condition, expanded(s.Env)+action)
		}
	}
	return script + last + "exit $status"
}

// facts returns what GitHub's expressions know of this job.
func (r Runner) facts(t *testing.T) facts {
	kubeconfig, err := os.ReadFile(r.Kubeconfig)
	if err != nil && r.Kubeconfig != "" {
		t.Fatal(err)
	}
	const repository, head, author = "shop/web", "github.event.pull_request.head.repo.full_name",
		"github.event.pull_request.user.login"
	known := facts{
		"always()": "true", "cancelled()": "false", "runner.arch": "X64", head: "", author: "",
		"github.event_name": cmp.Or(r.Event, "pull_request"), "github.repository": repository, "github.ref": "7",
		"github.token": token, "github.run_id": fmt.Sprint(time.Now().UnixNano()), "github.run_attempt": "1",
		"secrets.KUBECONFIG": string(kubeconfig), "hashFiles('plimsoll-report/skipped')": "",
	}
	if r.Event == "" {
		known[head] = map[bool]string{false: repository, true: "stranger/web"}[r.Fork]
		known[author] = map[bool]string{false: "colleague", true: "dependabot[bot]"}[r.Dependabot]
	}
	known["github.event.pull_request.head.sha"] = r.Commit
	known["github.actor"] = known[author]
	if r.ByLabel {
		known["github.actor"] = "maintainer"
	}
	if _, err := os.Stat(filepath.Join(r.Checkout, "plimsoll-report", "skipped")); err == nil {
		known["hashFiles('plimsoll-report/skipped')"] = "a hash"
	}
	for name, value := range r.Secrets {
		known["secrets."+name] = value
	}
	for name, value := range r.Variables {
		known["vars."+name] = value
	}
	return known
}

// writeEvent writes GitHub's event to a file, and returns its path. GitHub checks a pull request out on top of its
// target branch. If Before is another commit, the event names that commit, as the event of a queue does.
func (r Runner) writeEvent(t *testing.T) string {
	type object = map[string]any
	event := object{"action": map[bool]string{false: "synchronize", true: "labeled"}[r.ByLabel]}
	parent, _ := exec.Command("git", "-C", r.Checkout, "rev-parse", "HEAD^1").Output() // there may be none
	if r.Event == "merge_group" || r.Before != strings.TrimSpace(string(parent)) {
		event["merge_group"] = object{"base_sha": r.Before}
	}
	if r.Event == "" && r.Before != "" {
		labels := lists.Map(r.Labels, func(name string) object { return object{"name": name} })
		event["pull_request"] = object{"head": object{"sha": r.Commit}, "labels": labels}
	}
	path := filepath.Join(t.TempDir(), "event.json")
	text, err := json.Marshal(event)
	if err := cmp.Or(err, os.WriteFile(path, text, 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

func exports(variables map[string]string) (script string) {
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		script += "export " + name + "=" + shell.Quote(variables[name]) + "\n"
	}
	return script
}

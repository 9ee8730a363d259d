package e2e

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// unchanged pull requests are checked in each test of the stage.
const unchanged = 2

// fits begins the comment on a version that has passed.
const fits = "## This version fits its requests and limits"

// strict is the line of a scenario file that makes a clear change red.
const strict = "check: {fail_on_change: true}\n"

// forge stands in for GitHub and GitLab: it serves a release of Plimsoll, and keeps the comments on one change.
type forge struct {
	*httptest.Server
	archive []byte

	mutex    sync.Mutex
	comments []string
	// written are the calls that changed a comment.
	written []string
}

func newForge(t *testing.T) *forge {
	t.Helper()
	f := &forge{archive: releaseArchive(t)}
	f.Server = httptest.NewServer(f)
	t.Cleanup(f.Close)
	return f
}

// releaseArchive is the program as a release has it.
func releaseArchive(t *testing.T) []byte {
	t.Helper()
	program, err := os.ReadFile(built.Program(t, "cmd/plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	zipped, _ := gzip.NewWriterLevel(&b, gzip.NoCompression)
	archive := tar.NewWriter(zipped)
	err = archive.WriteHeader(&tar.Header{Name: "plimsoll", Mode: 0o755, Size: int64(len(program))})
	_, written := archive.Write(program)
	if err := errors.Join(err, written, archive.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func (f *forge) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	name := path.Base(r.URL.Path)
	switch {
	case r.URL.Path == "/v0.1.0/checksums.txt":
		fmt.Fprintf(w, "%x  plimsoll_linux_%s.tar.gz\n%064d  plimsoll_linux_another.tar.gz\n", sha256.Sum256(f.archive), runtime.GOARCH, 0)
	case r.URL.Path == "/v0.1.0/plimsoll_linux_"+runtime.GOARCH+".tar.gz":
		_, _ = w.Write(f.archive)
	case r.Header.Get("Authorization") != "Bearer a-token" && r.Header.Get("PRIVATE-TOKEN") != "a-token":
		http.Error(w, "no access to "+r.URL.Path, http.StatusForbidden)
	case r.Method == http.MethodGet:
		all := []map[string]any{}
		for i, text := range f.comments {
			all = append(all, map[string]any{"id": i + 1, "body": text})
		}
		_ = json.NewEncoder(w).Encode(all)
	default:
		var sent struct{ Body string }
		_ = json.NewDecoder(r.Body).Decode(&sent)
		f.written = append(f.written, r.Method)
		if r.Method == http.MethodPost {
			f.comments = append(f.comments, sent.Body)
		} else if i := int(name[0] - '1'); i < len(f.comments) {
			f.comments[i] = sent.Body
		}
		_, _ = io.WriteString(w, "{}")
	}
}

// repository is a sample repository with its stage, as a developer has it, and the host's copy.
type repository struct {
	work, origin string
	changes      int
}

// newRepository commits files and the stage that a release of plimsoll writes for host; build is the command that builds the service.
func newRepository(t *testing.T, host, build string, files map[string]string) *repository {
	t.Helper()
	r := &repository{work: t.TempDir(), origin: "file://" + t.TempDir() + "/signer.git"}
	r.git(t, "init", "-q", "--bare", strings.TrimPrefix(r.origin, "file://"))
	r.git(t, "init", "-q", "-b", "main")
	r.git(t, "remote", "add", "origin", r.origin)
	for name, text := range files {
		r.write(t, name, text)
	}
	stage, _ := ci.Stage(host, ci.Install{Version: "v0.1.0"}, ci.Service{File: "scenarios.yaml", Build: build})
	r.write(t, "stage.yml", string(stage))
	r.commit(t, "the service")
	r.git(t, "push", "-q", "origin", "main")
	return r
}

// initStage replaces the stage on main by the one that the program under test writes, which gets Plimsoll from this address.
func (r *repository) initStage(t *testing.T, host, from string) {
	t.Helper()
	stage, err := exec.Command(built.Program(t, "cmd/plimsoll"), "init", "--ci", host, "--install-from", from).Output()
	if err != nil {
		t.Fatal(err)
	}
	r.write(t, "stage.yml", string(stage))
	r.commit(t, "another stage")
	r.git(t, "push", "-q", "origin", "main")
}

func (r *repository) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(r.work, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func (r *repository) git(t *testing.T, args ...string) string {
	t.Helper()
	return git(t, r.work, args...)
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir = dir
	// The configuration and the repository of whoever runs this test don't matter.
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT_") }), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.com", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@example.com")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

func (r *repository) commit(t *testing.T, message string) {
	t.Helper()
	r.git(t, "add", "-A")
	r.git(t, "commit", "-qm", message)
}

// change makes a pull request: a branch from main with one file changed. Its commit merged into main is refs/pull/7/merge,
// as on GitHub.
func (r *repository) change(t *testing.T, name, text string) {
	t.Helper()
	r.changes++
	r.git(t, "switch", "-qC", "change", "main")
	r.write(t, name, text)
	r.commit(t, fmt.Sprintf("change %d", r.changes))
	r.git(t, "switch", "-q", "--detach", "main")
	r.git(t, "merge", "-q", "--no-ff", "-m", "merged", "change")
	r.git(t, "push", "-qf", "origin", "HEAD:refs/pull/7/merge", "change")
	r.git(t, "switch", "-q", "main")
}

// job is what ran of a stage: its exit code, all that it printed, and the folder it ran in.
type job struct {
	code    int
	printed string
	dir     string
}

// run adds a script, which CI starts with shell, to what ran.
func (j *job) run(t *testing.T, shell []string, script string, env []string) {
	t.Helper()
	cmd := exec.Command(shell[0], append(shell[1:], script)...)
	cmd.Dir = j.dir
	cmd.Env = append([]string{"PATH=" + stubbedPath(t), "HOME=" + os.Getenv("HOME")}, env...)
	// Go's caches, so that a build downloads and compiles nothing again.
	cmd.Env = append(cmd.Env, slices.DeleteFunc(os.Environ(), func(v string) bool { return !strings.HasPrefix(v, "GO") })...)
	code, printed := finish(t, cmd)
	j.printed += printed
	if j.code == 0 {
		j.code = code
	}
}

// keeps fails if a file that the host keeps was not written, unless the job ended with a bad file.
func (j *job) keeps(t *testing.T, files ...string) {
	t.Helper()
	for _, file := range files {
		if _, err := os.Stat(filepath.Join(j.dir, file)); err != nil && j.code != 2 {
			t.Errorf("nothing to keep: %v\n%s", err, j.printed)
		}
	}
}

// stubbedPath has a sudo for who is not root here: it changes no user, and what needs root fails as it would without.
func stubbedPath(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "sudo"), []byte("#!/bin/sh\nif [ \"$1\" = -E ]; then shift; fi\nexec \"$@\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	return dir + ":" + os.Getenv("PATH")
}

// workflow is a workflow of GitHub Actions as far as ours use it; another key is an error.
type workflow struct {
	Name        string
	On          map[string]struct{ Branches []string }
	Permissions map[string]string
	Concurrency struct {
		Group  string
		Cancel bool `yaml:"cancel-in-progress"`
	}
	Env  map[string]string
	Jobs map[string]struct {
		Needs, If   string
		Permissions map[string]string
		RunsOn      string `yaml:"runs-on"`
		Timeout     int    `yaml:"timeout-minutes"`
		Steps       []struct {
			Name, Uses, Run, If string
			With, Env           map[string]string
			Continue            bool `yaml:"continue-on-error"`
		}
	}
}

// github runs the jobs of the workflow for an event: "push" to main, "pull_request" or "merge_group".
func (r *repository) github(t *testing.T, f *forge, event string) job {
	t.Helper()
	var w workflow
	decode(t, filepath.Join(r.work, "stage.yml"), &w)
	if _, starts := w.On[event]; !starts {
		t.Fatalf("%s does not start the workflow", event)
	}
	if w.Jobs["limits"].Permissions != nil || !maps.Equal(w.Permissions, map[string]string{"contents": "read"}) {
		t.Errorf("the job that measures may %v, %v", w.Permissions, w.Jobs["limits"].Permissions)
	}
	j := r.githubJob(t, f, w, "limits", event, "")
	for name, next := range w.Jobs {
		runs, known := map[string]bool{"": false, "${{ github.event_name == 'push' }}": event == "push" && j.code == 0,
			"${{ !cancelled() && github.event_name == 'pull_request' }}": event == "pull_request"}[next.If]
		if !known || name != "limits" && next.Needs != "limits" {
			t.Fatalf("job %s: when does it run?", name)
		}
		if runs {
			j.add(t, r.githubJob(t, f, w, name, event, j.dir))
		}
	}
	return j
}

// add takes in a job that has a token to write with. It must not fail, and must not have built anything.
func (j *job) add(t *testing.T, next job) {
	t.Helper()
	if j.printed += next.printed; next.code != 0 || strings.Contains(next.printed, building) {
		t.Errorf("the job with the token: exit code %d\n%s", next.code, next.printed)
	}
}

// building is what a build of these tests prints.
const building = "the project's own code runs"

// download copies the reports of the job that ran in a folder.
func (j *job) download(t *testing.T, from string) {
	t.Helper()
	j.run(t, []string{"sh", "-c"}, `if [ -e "$FROM" ]; then cp -R "$FROM" .; fi`, []string{"FROM=" + filepath.Join(from, "plimsoll-report")})
}

// githubJob runs the steps of one job in a fresh checkout. measured is the folder of the job before.
func (r *repository) githubJob(t *testing.T, f *forge, w workflow, id, event, measured string) job {
	t.Helper()
	ref := map[string]string{
		"push": "refs/heads/main", "pull_request": "refs/pull/7/merge", "merge_group": "refs/heads/change",
	}[event]
	before := map[string]string{"pull_request": "HEAD^1", "merge_group": r.git(t, "rev-parse", "main")}[event]
	// What the runner makes of each expression; one that is not here fails the test.
	expressions := map[string]string{
		"${{ github.event_name == 'pull_request' && 'HEAD^1' || github.event.merge_group.base_sha }}": before,
		"${{ github.token }}":            "may-only-read",
		"${{ secrets.SUBMODULE_TOKEN }}": "",
	}
	depths := map[string]string{"": "--depth=1", "${{ github.event_name != 'merge_group' && 2 || 0 }}": "--depth=2"}
	if w.Jobs[id].Permissions["pull-requests"] == "write" {
		expressions["${{ github.token }}"] = "a-token"
	}
	conditions := map[string]func(job) bool{
		"":         func(j job) bool { return j.code == 0 },
		"always()": func(job) bool { return true },
	}
	j := job{dir: t.TempDir()}
	for _, step := range w.Jobs[id].Steps {
		condition, known := conditions[step.If]
		if !known {
			t.Fatalf("step %q: what does %q mean?", step.Name, step.If)
		}
		if !condition(j) {
			continue
		}
		switch name, _, _ := strings.Cut(step.Uses, "@"); name {
		case "actions/checkout":
			git(t, j.dir, "init", "-q")
			git(t, j.dir, "remote", "add", "origin", r.origin)
			depth := depths[step.With["fetch-depth"]]
			if event == "merge_group" && depth == "--depth=2" {
				depth = "--no-tags" // the whole history
			}
			git(t, j.dir, "fetch", "-q", depth, "origin", ref)
			git(t, j.dir, "checkout", "-q", "FETCH_HEAD")
			if w.Jobs[id].Permissions["contents"] != "write" {
				git(t, j.dir, "remote", "set-url", "--push", "origin", "file:///may-only-read")
			}
		case "actions/download-artifact":
			j.download(t, measured)
		case "actions/upload-artifact":
			j.keeps(t, step.With["path"])
		case "":
			env := []string{"GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY=" + filepath.Join(j.dir, ".git", "summary"), "GITHUB_REF=" + ref,
				"GITHUB_REPOSITORY=us/signer", "GITHUB_API_URL=" + f.URL, "GITHUB_SERVER_URL=https://github.com", "GITHUB_RUN_ID=5", "GITHUB_JOB=" + id}
			for _, variables := range []map[string]string{w.Env, step.Env} {
				for name, value := range variables {
					if strings.Contains(value, "${{") {
						if value, known = expressions[value]; !known {
							t.Fatalf("step %q: what is %s?", step.Name, name)
						}
					}
					env = append(env, name+"="+value)
				}
			}
			j.run(t, []string{"bash", "-e", "-c"}, step.Run, append(env, "PLIMSOLL_RELEASES="+f.URL))
		default:
			t.Fatalf("step %q uses %s", step.Name, step.Uses)
		}
	}
	return j
}

// pipeline is a file of GitLab CI as far as ours uses it; another key is an error.
type pipeline struct {
	Workflow struct{ Rules []struct{ When string } }
	Limits   struct {
		Image     string
		Rules     []struct{ If string }
		Variables map[string]string
		Before    []string `yaml:"before_script"`
		Script    []string
		Allow     struct {
			Codes int `yaml:"exit_codes"`
		} `yaml:"allow_failure"`
		Artifacts struct {
			When   string
			Expose string `yaml:"expose_as"`
			Paths  []string
			// Reports are files by their kind.
			Reports map[string]string
		}
	}
	Publish struct {
		Image       string
		Needs       []string
		Rules       []struct{ If, When string }
		Inherit     struct{ Default []string }
		Environment struct{ Name, Action string }
		Variables   map[string]string
		Script      []string
		Allow       bool `yaml:"allow_failure"`
	} `yaml:"limits-publish"`
}

// gitlab runs the jobs for "push" to main or "merge_request_event", each in a fresh clone. Only one has the environment of the token.
func (r *repository) gitlab(t *testing.T, f *forge, event string) job {
	t.Helper()
	var p pipeline
	decode(t, filepath.Join(r.work, "stage.yml"), &p)
	j := job{dir: t.TempDir()}
	env := []string{"CI_PROJECT_URL=" + strings.TrimSuffix(r.origin, ".git"), "CI_API_V4_URL=" + f.URL, "CI_PROJECT_ID=3", "CI_JOB_NAME=limits", "CI_JOB_URL=https://gitlab.com/us/signer/-/jobs/5"}
	branch := "main"
	if event == "merge_request_event" {
		branch = "change"
		env = append(env, "CI_MERGE_REQUEST_IID=7", "CI_MERGE_REQUEST_DIFF_BASE_SHA="+r.git(t, "merge-base", "main", "change"))
	}
	run := func(j *job, variables map[string]string, script []string, more ...string) {
		for name, value := range variables {
			more = append(more, name+"="+strings.ReplaceAll(value, "$$", "$"))
		}
		j.run(t, []string{"sh", "-e", "-c"}, strings.Join(script, "\n"), slices.Concat(env, more, []string{"PLIMSOLL_RELEASES=" + f.URL}))
	}
	publish := job{dir: t.TempDir()}
	for _, dir := range []string{j.dir, publish.dir} {
		git(t, dir, "clone", "-q", "-b", branch, r.origin, ".")
		git(t, dir, "remote", "set-url", "--push", "origin", "file:///may-only-read")
	}
	run(&j, p.Limits.Variables, append(p.Limits.Before, p.Limits.Script...))
	publish.download(t, j.dir)
	run(&publish, p.Publish.Variables, p.Publish.Script, "GITLAB_TOKEN=a-token")
	j.add(t, publish)
	j.keeps(t, append(p.Limits.Artifacts.Paths, p.Limits.Artifacts.Reports["junit"])...)
	if j.code == p.Limits.Allow.Codes {
		j.code = 0
	}
	return j
}

// decode reads a YAML file strictly: a key that into does not have is an error.
func decode(t *testing.T, path string, into any) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(into); err != nil {
		t.Fatalf("%s: %v\n%s", path, err, text)
	}
}

// actionlint knows what GitHub accepts: keys, expressions, events, permissions.
func TestActionlintAcceptsTheWorkflow(t *testing.T) {
	tier.Integration(t)
	r := newRepository(t, "github", `make "all the things"`, nil)
	for _, from := range []string{"", ci.Repository + ".git", "tools/plimsoll.tar.gz"} {
		if from != "" {
			r.initStage(t, "github", from)
		}
		cmd := exec.Command("go", "tool", "-modfile=../tools/go.mod", "actionlint", filepath.Join(r.work, "stage.yml"))
		if code, printed := finish(t, cmd); code != 0 {
			t.Errorf("from %q: exit code %d\n%s", from, code, printed)
		}
	}
}

func TestActionlintAcceptsTheWorkflowForACluster(t *testing.T) {
	tier.Integration(t)
	install := ci.Install{From: ci.Repository + ".git"}
	release := ci.Release{Manifests: "k8s", File: "web.plimsoll.yaml", Container: "app", Image: "registry.test/web"}
	for _, release.KindNamespace = range []string{"", "shop"} {
		workflow, _ := ci.ClusterStage("github", install, release)
		path := filepath.Join(t.TempDir(), "limits.yml")
		if err := os.WriteFile(path, workflow, 0o600); err != nil {
			t.Fatal(err)
		}
		if code, printed := finish(t, exec.Command("go", "tool", "-modfile=../tools/go.mod", "actionlint",
			path)); code != 0 {
			t.Errorf("with the namespace %q for kind: exit code %d\n%s", release.KindNamespace, code, printed)
		}
	}
}

// A build that is no release has nothing to download. Its stage measures a baseline all the same.
func TestStageWithoutARelease(t *testing.T) {
	tier.E2E(t)
	model, err := os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml")
	if err != nil {
		t.Fatal(err)
	}
	f := newForge(t)
	for _, c := range []struct {
		name, host, from string
		run              func(*repository, *testing.T, *forge, string) job
	}{
		{"a Git address", "github", "../..", (*repository).github},
		{"a package in the repository", "gitlab", "built package.tar.gz", (*repository).gitlab},
		{"a package at a URL", "github", f.URL + "/v0.1.0/plimsoll_linux_" + runtime.GOARCH + ".tar.gz", (*repository).github},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, c.host, "", map[string]string{"scenarios.yaml": string(model)})
			switch c.from {
			case "../..":
				if _, err := os.Stat("../../.git"); err != nil {
					t.Skip("needs Plimsoll's source as a Git repository")
				}
				source := t.TempDir()
				git(t, c.from, "clone", "-q", "--bare", ".", source)
				c.from = "file://" + source
			case "built package.tar.gz":
				r.write(t, c.from, string(f.archive))
			}
			r.initStage(t, c.host, c.from)
			j := c.run(r, t, f, "push")
			if j.code != 0 || !strings.Contains(r.git(t, "ls-remote", "origin"), "refs/heads/plimsoll-baseline") {
				t.Errorf("no baseline; exit code %d\n%s", j.code, j.printed)
			}
		})
	}
}

// The stage on both hosts, with a simulated service: the first pull request, before there is a baseline; the push that makes one;
// an unchanged service; one that got worse; a bad file; limits that are too low.
func TestStage(t *testing.T) {
	tier.Integration(t)
	text, err := os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml")
	if err != nil {
		t.Fatal(err)
	}
	model := string(text)
	for host, run := range map[string]func(*repository, *testing.T, *forge, string) job{"github": (*repository).github, "gitlab": (*repository).gitlab} {
		t.Run(host, func(t *testing.T) {
			f, r := newForge(t), newRepository(t, host, `test -z "$GITHUB_TOKEN$GITLAB_TOKEN"; echo "`+building+`"`, map[string]string{"scenarios.yaml": model})
			change := map[string]string{"github": "pull_request", "gitlab": "merge_request_event"}[host]
			for _, step := range []struct {
				name, file, event string
				code              int
				printed, comment  string
			}{
				{"the first change", model + "# changed\n", change, 0, "now the base version", fits},
				{"a push", "", "push", 0, "4  short scenario", ""},
				{"an unchanged service", model + "# changed again\n", change, 0, "2  short scenario",
					"as the baseline did"},
				{"one that got worse", strings.Replace(model, "cpu_per_hit: 1.3ms", "cpu_per_hit: 1.7ms", 1), change, 0,
					"now the base version", "## Each request costs app 31% more CPU, but this version fits"},
				{"a bad file", strings.Replace(model, "kind: ramp", "kind: rammp", 1), change, 2, "rammp",
					"could not begin"},
				{"limits that are too low", strings.ReplaceAll(model, "memory: 512Mi}", "memory: 20Mi}"), change, 1, "OOM-killed", "OOM-killed"},
			} {
				if step.file != "" {
					r.change(t, "scenarios.yaml", step.file)
				}
				j := run(r, t, f, step.event)
				if j.code != step.code {
					t.Errorf("%s: exit code %d, want %d\n%s", step.name, j.code, step.code, j.printed)
				}
				contains(t, j.printed, step.printed, building)
				if len(f.comments) > 0 {
					contains(t, f.comments[0], step.comment, "[Report and log](https://git")
				}
			}
			if len(f.comments) != 1 || len(f.written) != 5 {
				t.Errorf("%d comments after %q, want one that is updated", len(f.comments), f.written)
			}
		})
	}
}

// A merge queue gets the verdict of its commits, and neither a comment nor a baseline.
func TestStageInAMergeQueue(t *testing.T) {
	tier.Integration(t)
	model, err := os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml")
	if err != nil {
		t.Fatal(err)
	}
	f := newForge(t)
	r := newRepository(t, "github", "", map[string]string{"scenarios.yaml": string(model)})
	r.change(t, "scenarios.yaml", strings.Replace(string(model), "cpu_per_hit: 1.3ms", "cpu_per_hit: 1.7ms", 1)+strict)
	r.git(t, "switch", "-q", "change")
	r.write(t, "README.md", "A queue that rebases has each commit of the pull request.")
	r.commit(t, "a second commit")
	r.git(t, "push", "-q", "origin", "change")
	j := r.github(t, f, "merge_group")
	contains(t, j.printed, "31% more CPU")
	if j.code != 1 || len(f.comments) > 0 || strings.Contains(r.git(t, "ls-remote", "origin"), "plimsoll-baseline") {
		t.Errorf("exit code %d, and the comments %q\n%s", j.code, f.comments, j.printed)
	}
}

// A service that is as it was, but never repeats exactly, stays green on both hosts. A real one takes minutes: see
// TestStageOfARealService.
func TestStageStaysGreen(t *testing.T) {
	tier.Integration(t)
	text, err := os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml")
	if err != nil {
		t.Fatal(err)
	}
	noisy := func(seed int) string {
		return strings.Replace(string(text), "seed: 7", fmt.Sprintf("noise: 5%%\n    seed: %d", seed), 1)
	}
	for host, run := range map[string]func(*repository, *testing.T, *forge, string) job{"github": (*repository).github, "gitlab": (*repository).gitlab} {
		t.Run(host, func(t *testing.T) {
			f, r := newForge(t), newRepository(t, host, "test -e scenarios.yaml", map[string]string{"scenarios.yaml": noisy(100)})
			if j := run(r, t, f, "push"); j.code != 0 {
				t.Fatalf("no baseline: exit code %d\n%s", j.code, j.printed)
			}
			for i := range unchanged {
				r.change(t, "scenarios.yaml", noisy(i+1))
				j := run(r, t, f, map[string]string{"github": "pull_request", "gitlab": "merge_request_event"}[host])
				if j.code != 0 || !strings.Contains(f.comments[0], fits) {
					t.Errorf("unchanged, seed %d: exit code %d\n%s\n%s", i+1, j.code, j.printed, f.comments[0])
				}
			}
		})
	}
}

// The stage with a service that is built, limited and loaded for real: a push makes the baseline, changes that do nothing stay
// green, and one that makes each hit three times the work is red, with the figure in the comment.
func TestStageOfARealService(t *testing.T) {
	tier.E2E(t)
	newFolder(t, "check.yaml") // skips if no cgroup can be written
	files := map[string]string{"go.mod": "module example.com/signer\n\ngo 1.27\n"}
	for _, name := range []string{"main.go", "scenarios.yaml"} {
		text, err := os.ReadFile(filepath.Join("testdata", "service", name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	files["scenarios.yaml"] += strict
	f, r := newForge(t), newRepository(t, "github", "go build -o server .", files)
	first := r.github(t, f, "push")
	if !strings.Contains(r.git(t, "ls-remote", "origin"), "refs/heads/plimsoll-baseline") {
		if first.code == 0 && tier.Busy(first.printed) {
			tier.SkipBusy(t, first.printed)
		}
		t.Fatalf("no baseline; exit code %d\n%s", first.code, first.printed)
	}
	green, notMeasured := 0, 0
	for i := range unchanged {
		r.change(t, "README.md", fmt.Sprint("Change ", i))
		j := r.github(t, f, "pull_request")
		switch {
		case j.code != 0:
			t.Errorf("unchanged, pull request %d: exit code %d\n%s\n%s", i+1, j.code, j.printed, f.comments[0])
		case strings.Contains(f.comments[0], fits):
			green++
		case tier.Busy(j.printed):
			notMeasured++
		default:
			t.Errorf("unchanged, pull request %d was not measured, and not for a busy machine:\n%s", i+1, j.printed)
		}
		t.Logf("unchanged, pull request %d: exit code %d, the base version was measured too: %v", i+1, j.code, strings.Contains(j.printed, "now the base version"))
	}
	t.Logf("of %d pull requests that change nothing, %d were green and %d could not be measured",
		unchanged, green, notMeasured)
	if notMeasured > 0 {
		tier.SkipBusy(t, "an unchanged version was not measured")
	}

	r.change(t, "main.go", strings.Replace(files["main.go"], "10_000", "30_000", 1))
	j := r.github(t, f, "pull_request")
	if j.code == 0 && tier.Busy(j.printed) {
		tier.SkipBusy(t, j.printed)
	}
	if j.code != 1 {
		t.Errorf("three times the work: exit code %d\n%s", j.code, j.printed)
	}
	contains(t, f.comments[0], " times the CPU", "| CPU per request |")
	t.Logf("the comment on the regression:\n%s", f.comments[0])
	if len(f.comments) != 1 {
		t.Errorf("%d comments, want one that is updated", len(f.comments))
	}
}

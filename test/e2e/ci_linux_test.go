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

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/test/support/built"
	hosts "github.com/plimsoll/plimsoll/test/support/forge"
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
	case r.Header.Get("Authorization") != "Bearer "+hosts.Token && r.Header.Get("PRIVATE-TOKEN") != hosts.Token:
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
	test := ci.Test{Mode: ci.Runner, File: "scenarios.yaml"}
	stage, err := ci.Pipeline{Test: test, Host: host, Version: "v0.1.0", Build: build}.Text()
	if err != nil {
		t.Fatal(err)
	}
	r.write(t, "stage.yml", stage)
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

// building is what a build of these tests prints.
const building = "the project's own code runs"

// stubbedPath has a sudo for who is not root here: it changes no user, and what needs root fails as it would without.
func stubbedPath(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	sudo := "#!/bin/sh\nif [ \"$1\" = -E ]; then shift; fi\nexec \"$@\"\n"
	if err := os.WriteFile(filepath.Join(dir, "sudo"), []byte(sudo), 0o755); err != nil {
		t.Fatal(err)
	}
	return dir + ":" + os.Getenv("PATH")
}

// github runs the jobs of the workflow for an event: "push" to main, "pull_request" or "merge_group".
func (r *repository) github(t *testing.T, f *forge, event string) job {
	t.Helper()
	ref := map[string]string{
		"push": "refs/heads/main", "pull_request": "refs/pull/7/merge", "merge_group": "refs/heads/change",
	}[event]
	runner := hosts.Runner{Event: strings.TrimPrefix(event, "pull_request"), Env: []string{
		"GITHUB_ACTIONS=true", "GITHUB_REF=" + ref, "GITHUB_REPOSITORY=us/signer", "GITHUB_API_URL=" + f.URL,
		"GITHUB_SERVER_URL=https://github.com", "GITHUB_RUN_ID=5",
	}}
	return r.play(t, f, runner, ref, "comment", "baseline")
}

// gitlab runs the jobs for "push" to main or "merge_request_event".
func (r *repository) gitlab(t *testing.T, f *forge, event string) job {
	t.Helper()
	runner := hosts.Runner{Event: strings.TrimPrefix(event, "merge_request_event"), Env: []string{
		"CI_PROJECT_URL=" + strings.TrimSuffix(r.origin, ".git"), "CI_API_V4_URL=" + f.URL, "CI_PROJECT_ID=3",
		"CI_JOB_NAME=limits", "CI_JOB_URL=https://gitlab.com/us/signer/-/jobs/5",
	}}
	ref := map[string]string{"push": "refs/heads/main", "merge_request_event": "refs/heads/change"}[event]
	return r.play(t, f, runner, ref, "-publish", "-baseline")
}

// play runs the job that tests, and then the one that comments or, after a push that has passed, the one that stores
// the baseline. Each job has a fresh checkout of ref, and only the second may write.
func (r *repository) play(t *testing.T, f *forge, runner hosts.Runner, ref, comments, stores string) job {
	t.Helper()
	pipeline, err := os.ReadFile(filepath.Join(r.work, "stage.yml"))
	if err != nil {
		t.Fatal(err)
	}
	// Go's caches, so that a build downloads and compiles nothing again.
	goSettings := slices.DeleteFunc(os.Environ(), func(v string) bool { return !strings.HasPrefix(v, "GO") })
	runner.Env = slices.Concat(runner.Env, goSettings,
		[]string{"PATH=" + stubbedPath(t), "HOME=" + os.Getenv("HOME"), "PLIMSOLL_RELEASES=" + f.URL})
	if runner.Event != "push" {
		runner.Before = r.git(t, "rev-parse", "main")
	}
	checkOut := func() string {
		runner.Checkout = t.TempDir()
		git(t, runner.Checkout, "clone", "-q", "--no-checkout", r.origin, ".")
		git(t, runner.Checkout, "fetch", "-q", "origin", ref)
		git(t, runner.Checkout, "checkout", "-q", "FETCH_HEAD")
		runner.Commit = git(t, runner.Checkout, "rev-parse", "HEAD")
		return runner.Checkout
	}
	j := job{dir: checkOut()}
	git(t, j.dir, "remote", "set-url", "--push", "origin", "file:///may-only-read")
	j.code, j.printed = finish(t, runner.Command(t, pipeline))

	runner.Job = comments
	if runner.Event == "push" {
		if runner.Job = stores; j.code != 0 {
			return j
		}
	}
	runner.Secrets = map[string]string{"GITLAB_TOKEN": hosts.Token}
	if err := os.CopyFS(checkOut()+"/plimsoll-report", os.DirFS(j.dir+"/plimsoll-report")); err != nil {
		t.Fatalf("%v\n%s", err, j.printed)
	}
	code, printed := finish(t, runner.Command(t, pipeline))
	if j.printed += printed; code != 0 || strings.Contains(printed, building) {
		t.Errorf("the job with the token: exit code %d\n%s", code, printed)
	}
	return j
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
			falseChanges := 0
			for i := range unchanged {
				r.change(t, "scenarios.yaml", noisy(i+1))
				j := run(r, t, f, map[string]string{"github": "pull_request", "gitlab": "merge_request_event"}[host])
				// Two trials share each Pod's level of memory, so the noise of the working set can seem too small.
				if !strings.Contains(f.comments[0], fits) {
					falseChanges++
				}
				if j.code != 0 || falseChanges > 1 {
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
		if first.code == 3 && tier.Busy(first.printed) {
			tier.SkipBusy(t, first.printed)
		}
		t.Fatalf("no baseline; exit code %d\n%s", first.code, first.printed)
	}
	green, notMeasured := 0, 0
	for i := range unchanged {
		r.change(t, "change.txt", fmt.Sprint("Change ", i)) // the job skips documentation
		j := r.github(t, f, "pull_request")
		switch {
		case j.code == 3 && tier.Busy(j.printed):
			notMeasured++
		case j.code != 0:
			t.Errorf("unchanged, pull request %d: exit code %d\n%s\n%s", i+1, j.code, j.printed, f.comments[0])
		case strings.Contains(f.comments[0], fits):
			green++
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
	if j.code == 3 && tier.Busy(j.printed) {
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

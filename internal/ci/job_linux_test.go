package ci_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/test/support/forge"
)

// gitSettings give Git a user, and let it clone submodules from folders.
var gitSettings = []string{
	"GIT_CONFIG_COUNT=3", "GIT_CONFIG_KEY_0=user.name", "GIT_CONFIG_VALUE_0=a", "GIT_CONFIG_KEY_1=user.email",
	"GIT_CONFIG_VALUE_1=a@example.test", "GIT_CONFIG_KEY_2=protocol.file.allow", "GIT_CONFIG_VALUE_2=always",
}

// inFolder runs a script in a folder, and returns what it printed.
func inFolder(t *testing.T, dir, script string) string {
	t.Helper()
	command := exec.Command("sh", "-ec", script)
	command.Dir = dir
	command.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}, gitSettings...)
	printed, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, printed)
	}
	return strings.TrimSpace(string(printed))
}

// put is a function of the shell that adds a line to each of its files.
const put = `put() { for file; do mkdir -p "$(dirname "$file")"; echo "# $file" >>"$file"; done; }; `

// push commits what the script changes in a clean checkout, as the pull request's next commit.
func push(t *testing.T, r *forge.Runner, script string) {
	t.Helper()
	inFolder(t, r.Checkout, put+"git clean -qfdx; "+script+"; git add -f .; git commit -qm change")
	r.Commit = inFolder(t, r.Checkout, "git rev-parse HEAD")
}

// merge is like push, and makes that commit the target branch.
func merge(t *testing.T, r *forge.Runner, script string) {
	t.Helper()
	push(t, r, script)
	r.Before = r.Commit
}

func commentOf(t *testing.T, r forge.Runner) string {
	t.Helper()
	return inFolder(t, r.Checkout, "cat plimsoll-report/comment.md")
}

// onEachJob runs a test for both hosts, in a cluster, in kind and on the runner.
func onEachJob(t *testing.T, test func(t *testing.T, host string, release ci.Pipeline)) {
	for _, host := range ci.Hosts() {
		for _, mode := range []string{ci.Cluster, ci.Kind, ci.Runner} {
			t.Run(host+" "+mode, func(t *testing.T) { test(t, host, inMode(mode)) })
		}
	}
}

func TestTheJobSkipsOnlyWhatCannotAffectTheService(t *testing.T) {
	add := func(text string) string { return "printf '" + text + "' >>web.plimsoll.yaml; " }
	flow := add(`ci:\n  paths: [api, "lib/"] # ours\n`)
	block := add(`ci:\r\n  paths:\r\n  - api\r\n  # a comment\r\n  - lib\r\n  flags: []\r\n`)
	library := t.TempDir()
	inFolder(t, library, put+"git init -q; put k8s/web.yaml; git add .; git commit -qm 1")
	release := webRelease
	release.Inputs = []string{"k8s", "deploy/prod/web.yaml", "charts/k8s"}
	for i, c := range []struct {
		target, change string
		tests          bool
	}{
		{"", "put README.md api/README.md docs/a.md docs/a/b.png LICENSE .github/ISSUE_TEMPLATE/bug.md", false},
		{"", "put README.md other/main.go", true},
		{"", "put requirements.txt", true},
		{"", "put docs/server.py", true},
		{"", "put content/post.md", true},
		{"", "put 'é\"/README.md.go'", true},
		{"", "git mv api/main.go docs.md", true},
		{"put README.md; sed -i 's|path: /|&, method: POST, body: {file: README.md}|' *.yaml", "put README.md", true},
		{flow, "put other/main.go api2/main.go other.plimsoll.yaml api/README.md", false},
		{flow, "put lib/a.go", true},
		{flow, "put go.mod", true},
		{flow, "put k8s/web.yaml", true},
		{flow, "put .github/workflows/limits.yml", true},
		{flow, "git mv api/main.go other/moved.go", true},
		{block, "put other/main.go", false},
		{block, "put lib/a.go", true},
		{add(`ci:\n  paths: [docs]\n`), "put docs/a.md", true},
		{add(`ci:\n  paths: [api, mistyped]\n`), "put other/main.go", true},
		{add(`ci:\n  paths: *folders\n`), "put other/main.go", true},
		{add(`ci: {paths: [api]}\n`), "put api/main.go", true},
		// What a link, an overlay or a submodule leads to counts too.
		{flow + "mkdir k8s; ln -s ../other/web.yaml k8s; put other/web.yaml", "put other/web.yaml", true},
		{flow + "mkdir k8s; ln -s ../other/web.yaml k8s; put other/web.yaml", "put other/main.go", false},
		{flow + "mkdir deploy; ln -s ../a/b deploy/prod; mkdir a; ln -s ../other a/b", "put other/web.yaml", true},
		{flow + "ln -s ../other api/shared", "put other/main.go", true},
		{"ln -s ../docs/a.md api/help.txt", "put docs/a.md", true},
		{"put README.md; ln -s ../README.md docs/index.md", "put README.md", false},
		{flow + "put k8s/a/kustomization.yaml; echo 'resources: [../../other]' >k8s/a/kustomization.yaml",
			"put other/web.yaml", true},
		{flow + "git submodule -q add " + library + " charts", "git -C charts commit -q --allow-empty -m 2", true},
		// The files of a change grant no skip.
		{"", add(`ci:\n  paths: [other]\n`) + "put api/main.go", true},
		{"", "put api/main.go plimsoll-report/skipped", true},
	} {
		r := newPullRequest(t, 1)
		r.Env = append(r.Env, gitSettings...)
		merge(t, &r, strings.TrimSuffix("put api/main.go lib/a.go other/main.go docs/a.md; "+c.target, "; "))
		push(t, &r, c.change)
		host := ci.Hosts()[i%2]
		t.Log(c.target, c.change)
		if c.tests {
			runJob(t, r, host, release, 1, "called: plimsoll check")
		} else if printed := runJob(t, r, host, release, 0, "Not tested"); strings.Contains(printed, "built:") {
			t.Errorf("%s: the job has built something:\n%s", c.change, printed)
		}
	}
}

func TestEveryJobSkipsTheReadme(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Pipeline) {
		r := newPullRequest(t, 1)
		merge(t, &r, "put a.go")
		push(t, &r, "put README.md")
		r.Kubeconfig = ""
		r.Fork = true
		if printed := runJob(t, r, host, release, 0, "only documentation"); strings.Contains(printed, "called:") {
			t.Errorf("the job has run a program:\n%s", printed)
		}
	})
}

var labelInComment = regexp.MustCompile("adds the label `(accept-web[a-z-]*-[0-9a-f]{12})`")

func TestALabelAcceptsTheFindingsOfOneCommit(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Pipeline) {
		r := newPullRequest(t, 1)
		r.Cache = t.TempDir()
		push(t, &r, "put a.go")
		runJob(t, r, host, release, 1, "plimsoll check")
		label := labelInComment.FindStringSubmatch(commentOf(t, r))[1]
		withLabels := func(code int, labels ...string) {
			t.Helper()
			inFolder(t, r.Checkout, "git clean -qfdx")
			r.Labels = labels
			r.ByLabel = true
			if printed := runJob(t, r, host, release, code); strings.Contains(printed, "called:") {
				t.Errorf("the labels %q have cost a test:\n%s", labels, printed)
			}
		}
		if host == "github" { // on GitLab, a label starts no pipeline
			withLabels(1, "bug", "x"+label, label+"0")
		}
		for range 2 {
			withLabels(0, "bug", label)
			comment := commentOf(t, r)
			if strings.Count(comment, "were accepted") != 1 || !strings.Contains(comment, "The findings of new") ||
				strings.Contains(comment, "To accept") {
				t.Errorf("the comment is:\n%s", comment)
			}
		}
		if host == "github" {
			withLabels(1, "bug")
		}

		r.Labels = []string{label}
		r.ByLabel = false
		r.Cache = t.TempDir() // the host has dropped the result
		inFolder(t, r.Checkout, "git clean -qfdx")
		runJob(t, r, host, release, 0, "plimsoll check", "were accepted")
		push(t, &r, "put a.go")
		runJob(t, r, host, release, 1, "plimsoll check", "To accept")
	})
}

// No job turns the exit code 3 into success, with or without a label.
func TestALabelCoversOnlyFindings(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Pipeline) {
		labelled := func(code int) forge.Runner {
			r := newPullRequest(t, code)
			r.Labels = []string{release.Label("accept", "abc")}
			return r
		}
		for code := 2; code <= 4; code++ {
			if printed := runJob(t, labelled(code), host, release, code); strings.Contains(printed, "the label") {
				t.Errorf("exit code %d:\n%s", code, printed)
			}
		}
		runJob(t, labelled(1), host, release, 0, "were accepted")
		release.Build = "false"
		runJob(t, labelled(0), host, release, 3, "the build has failed")
	})
}

func TestAQueueTakesTheLabelsOfItsPullRequest(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/repos/shop/web/pulls/7" && r.Header.Get("Authorization") != "Bearer " {
			fmt.Fprint(w, `{"head": {"sha": "def"}, "labels": [{"name": "accept-web-def"}]}`)
		}
	}))
	defer api.Close()
	r := newPullRequest(t, 1)
	r.Event = "merge_group"
	r.Env = append(r.Env, "GITHUB_API_URL="+api.URL, "GITHUB_REPOSITORY=shop/web",
		"GITHUB_REF=refs/heads/gh-readonly-queue/main/pr-7-"+r.Before)
	runJob(t, r, "github", webRelease, 0, forge.Skipped)
	runJob(t, r, "github", inMode(ci.Kind), 1, "before: old", "accept-web-kind-def")
	r.Variables = map[string]string{"PLIMSOLL_TEST_QUEUE": "true"}
	runJob(t, r, "github", webRelease, 0, "before: old", "were accepted")
}

// A label starts no test of Dependabot's update if the workflow names a secret, so a person repeats Dependabot's run.
func TestARepeatedJobTakesTheLabelsOfToday(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/repos/shop/web/pulls/7" && r.Header.Get("Authorization") != "Bearer " {
			fmt.Fprint(w, `{"head": {"sha": "def"}, "labels": [{"name": "accept-web-kind-abc"}]}`)
		}
	}))
	defer api.Close()
	r := newPullRequest(t, 1)
	r.Dependabot = true
	r.Env = append(r.Env, "GITHUB_API_URL="+api.URL, "GITHUB_REPOSITORY=shop/web", "GITHUB_REF=refs/pull/7/merge")
	runJob(t, r, "github", withSubmodules(ci.Kind), 1, "To accept")
	r.Attempt = "2"
	runJob(t, r, "github", withSubmodules(ci.Kind), 0, "were accepted")
	r.Commit = "older"
	runJob(t, r, "github", withSubmodules(ci.Kind), 1, "To accept")
}

func TestTheJobPassesOnItsSecrets(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Pipeline) {
		release.Secrets = []string{"API_TOKEN"}
		r := newPullRequest(t, 0)
		runJob(t, r, host, release, 2, "needs the secret API_TOKEN")
		r.Secrets = map[string]string{"API_TOKEN": "it's mine"}
		runJob(t, r, host, release, 0)
		if comment := commentOf(t, r); !strings.Contains(comment, "it's mine") {
			t.Errorf("the test did not get the secret: %s", comment)
		}
	})
}

func TestASecondAttemptPushesNoTagTwice(t *testing.T) {
	release := webRelease
	release.Build = `mkdir "` + t.TempDir() + `/${IMAGE##*:}"`
	r := newPullRequest(t, 0)
	for _, host := range append(ci.Hosts(), ci.Hosts()...) {
		runJob(t, r, host, release, 0, "--before-image")
	}
}

func TestEachVersionIsBuiltWithItsOwnSubmodules(t *testing.T) {
	library := t.TempDir()
	inFolder(t, library, "git init -q; echo first >name; git add .; git commit -qm 1")
	r := newPullRequest(t, 0)
	r.Env = append(r.Env, gitSettings...)
	merge(t, &r, "git submodule -q add "+library+" lib")
	inFolder(t, library, "echo second >name; git commit -qam 2")
	push(t, &r, "git -C lib pull -q")
	release := webRelease
	release.Build = `name=$(cat lib/name); echo "built with $name"`
	for _, host := range ci.Hosts() {
		fresh := r
		fresh.Checkout = filepath.Join(t.TempDir(), "checkout")
		inFolder(t, r.Checkout, "git clone -q . "+fresh.Checkout)
		runJob(t, fresh, host, release, 0, "built with first", "built with second", "--before-image")
	}
}

// The job that may write builds Plimsoll itself, because a pull request could have replaced the cached program.
func TestOnlyTheJobThatTestsUsesTheCachedProgram(t *testing.T) {
	release := webRelease
	release.From = t.TempDir()
	release.Version = inFolder(t, release.From, "git init -q; git commit -q --allow-empty -m 1; git rev-parse HEAD")
	var posted []string
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method == http.MethodPost {
			posted = append(posted, string(body))
		}
		fmt.Fprint(w, "[]")
	}))
	defer api.Close()
	for host, jobs := range map[string][]string{"github": {"", "comment"}, "gitlab": {"-install", "", "-publish"}} {
		r := newPullRequest(t, 0)
		compiler := "#!/bin/sh\necho compiled; cp " + r.Program + " .plimsoll/plimsoll\n"
		if err := os.WriteFile(filepath.Join(filepath.Dir(r.Program), "go"), []byte(compiler), 0o755); err != nil {
			t.Fatal(err)
		}
		r.Program = ""
		r.Cache = t.TempDir()
		r.Secrets = map[string]string{"GITLAB_TOKEN": "token"}
		r.Env = append(r.Env, "GITHUB_API_URL="+api.URL, "CI_API_V4_URL="+api.URL)
		if host == "github" {
			r.Env = append(r.Env, "GITHUB_REF=refs/pull/7/merge")
		}
		wantBuilds := func(change string, forTest, forComment int) {
			t.Helper()
			merge(t, &r, "put a.go")
			push(t, &r, change)
			posted = nil
			var all string
			for i, job := range jobs {
				r.Job = job
				want := forTest
				if i == len(jobs)-1 {
					inFolder(t, r.Checkout, "echo 'exit 9' >.plimsoll/plimsoll")
					want += forComment
				}
				if all += runJob(t, r, host, release, 0); strings.Count(all, "compiled") != want {
					t.Fatalf("%s: want %d builds:\n%s", host, want, all)
				}
			}
			if len(posted) != forComment || strings.Count(fmt.Sprint(posted), "The findings") != forComment {
				t.Errorf("%s: the comments are %q", host, posted)
			}
		}
		wantBuilds("put a.go", 1, 1)
		wantBuilds("put a.go", 0, 1)
		wantBuilds("put README.md", 0, 0)

		inFolder(t, r.Checkout, "cd plimsoll-report; rm *; ln -s /proc/self/environ comment.md")
		runJob(t, r, host, release, 0)
		if len(posted) != 1 || !strings.Contains(posted[0], "did not finish") {
			t.Errorf("%s: for a link, the comments are %q", host, posted)
		}
	}
}

// GitHub signals only the shell of the step, which Plimsoll has replaced.
func TestACancelledJobSignalsTheCheck(t *testing.T) {
	r := newPullRequest(t, 0)
	check := `if [ "$1" = check ]; then
  trap 'sleep 0.2; touch stopped; exit 3' TERM
  kill -INT $PPID
  for i in $(seq 600); do sleep 0.1; done
fi
`
	program := strings.Replace(recordingProgram, "\n", "\n"+check, 1)
	if err := os.WriteFile(r.Program, []byte(program), 0o755); err != nil {
		t.Fatal(err)
	}
	runJob(t, r, "github", inMode(ci.Kind), 3, "kind delete cluster")
	inFolder(t, r.Checkout, "test -f stopped")
	if pipeline := textOf(t, "github", webRelease); !strings.Contains(string(pipeline), "run: exec .plimsoll/") {
		t.Errorf("the shell of the step would get the signal:\n%s", pipeline)
	}
}

var hostsLabelFlag = regexp.MustCompile(`--hosts-label (hosts-web[a-z-]*-[0-9a-f]{12})\s`)

func TestTheLabelForHostsStartsANewTest(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Pipeline) {
		r := newPullRequest(t, 1)
		r.Cache = t.TempDir()
		push(t, &r, "put a.go")
		forHosts := hostsLabelFlag.FindStringSubmatch(runJob(t, r, host, release, 1, "--target-branch "))[1]
		forFindings := labelInComment.FindStringSubmatch(commentOf(t, r))[1]
		r.ByLabel = true
		for _, c := range []struct {
			labels []string
			code   int
			tests  bool
		}{
			{[]string{forHosts}, 1, true}, // this label accepts no findings
			{[]string{forHosts, forFindings}, 0, false},
			{[]string{forFindings}, 0, true}, // the result with the accepted hosts holds no longer
		} {
			inFolder(t, r.Checkout, "git clean -qfdx")
			r.Labels = c.labels
			printed := runJob(t, r, host, release, c.code)
			if strings.Contains(printed, "--labels "+strings.Join(c.labels, ",")+" --hosts-label") != c.tests {
				t.Errorf("with the labels %q, want a test: %v\n%s", c.labels, c.tests, printed)
			}
		}
		push(t, &r, "put a.go")
		if printed := runJob(t, r, host, release, 1, "--hosts-label"); strings.Contains(printed, forHosts) {
			t.Errorf("the next commit has the same label:\n%s", printed)
		}
	})
}

// verify exits with 3 if it is too early to tell, which is no failure, and also if it could not measure.
func TestTheWeeklyJobRunsEachCommandWhateverTheOneBeforeHasFound(t *testing.T) {
	weekly := ci.Pipeline{Test: ci.Test{Mode: ci.Weekly, Namespace: "shop"}, Arguments: " -n shop"}
	for _, c := range []struct {
		failing, verdict string
		code             int
	}{{"verify", "too_early", 0}, {"verify", "not_known", 1}, {"scan", "", 1}} {
		r := newPullRequest(t, 0)
		printed := `echo '{"workloads": [{"verdict": "` + c.verdict + `"}]}'`
		ending := `|| { [ "$1" != ` + c.failing + ` ] || { ` + printed + `; exit 3; }; exit 0; }`
		program := strings.Replace(recordingProgram, "|| exit 0", ending, 1)
		program = strings.Replace(program, `echo "called:`, `echo >&2 "called:`, 1) // the job reads the JSON of verify
		if err := os.WriteFile(r.Program, []byte(program), 0o755); err != nil {
			t.Fatal(err)
		}
		runJob(t, r, "github", weekly, 2, "needs the secret PLIMSOLL_KUBECONFIG")
		r.Secrets = map[string]string{"PLIMSOLL_KUBECONFIG": "made up"}
		runJob(t, r, "github", weekly, c.code, "verify --all -n shop", "scan -n shop --before-apply",
			"--to . --allow untested --pull-request --branch-prefix plimsoll/shop --max-changes 20")
	}
}

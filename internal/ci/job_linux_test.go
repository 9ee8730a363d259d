package ci_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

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

// onEachJob runs a test for both hosts, in a cluster and in kind.
func onEachJob(t *testing.T, test func(t *testing.T, host string, release ci.Release)) {
	for _, host := range ci.Stages() {
		for name, namespace := range map[string]string{"cluster": "", "kind": "default"} {
			release := webRelease
			release.KindNamespace = namespace
			t.Run(host+" "+name, func(t *testing.T) { test(t, host, release) })
		}
	}
}

func TestTheJobSkipsOnlyWhatCannotAffectTheService(t *testing.T) {
	const (
		flow  = `ci:\n  paths: [api, "lib/"] # ours\n`
		block = `ci:\r\n  paths:\r\n  - api\r\n  # a comment\r\n  - lib\r\n  flags: []\r\n`
	)
	release := webRelease
	release.Inputs = []string{"k8s"}
	for i, c := range []struct {
		scenario, change string
		tests            bool
	}{
		{"", "put README.md api/README.md docs/a.md docs/a/b.png LICENSE .github/ISSUE_TEMPLATE/bug.md", false},
		{"", "put README.md other/main.go", true},
		{"", "put requirements.txt", true},
		{"", "put docs/server.py", true},
		{"", "put content/post.md", true},
		{"", "put 'é\"/README.md.go'", true},
		{"", "git mv api/main.go docs.md", true},
		{`traffic: {hits: [{body: {file: README.md}}]}\n`, "put README.md", true},
		{flow, "put other/main.go api2/main.go other.plimsoll.yaml api/README.md", false},
		{flow, "put lib/a.go", true},
		{flow, "put go.mod", true},
		{flow, "put k8s/web.yaml", true},
		{flow, "put .github/workflows/limits.yml", true},
		{flow, "git mv api/main.go other/moved.go", true},
		{block, "put other/main.go", false},
		{block, "put lib/a.go", true},
		{`ci:\n  paths: [docs]\n`, "put docs/a.md", true},
		{`ci:\n  paths: [api, mistyped]\n`, "put other/main.go", true},
		{`ci:\n  paths: *folders\n`, "put other/main.go", true},
		{`ci: {paths: [api]}\n`, "put api/main.go", true},
		// The files of a change grant no skip.
		{"", `printf 'ci:\n  paths: [other]\n' >web.plimsoll.yaml; put api/main.go`, true},
		{"", "put api/main.go plimsoll-report/skipped; echo 0 >plimsoll-report/exit-code", true},
	} {
		r := newPullRequest(t, 1)
		merge(t, &r, "put api/main.go lib/a.go other/main.go docs/a.md; printf '"+c.scenario+"' >web.plimsoll.yaml")
		push(t, &r, c.change)
		host := ci.Stages()[i%2]
		if c.tests {
			runJob(t, r, host, release, 1, "called: plimsoll check")
		} else if printed := runJob(t, r, host, release, 0, "Not tested"); strings.Contains(printed, "built:") {
			t.Errorf("%s: the job has built something:\n%s", c.change, printed)
		}
	}
}

func TestEveryJobSkipsTheReadme(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Release) {
		r := newPullRequest(t, 1)
		merge(t, &r, "put a.go")
		push(t, &r, "put README.md")
		r.Kubeconfig = ""
		r.Dependabot = true
		if printed := runJob(t, r, host, release, 0, "only documentation"); strings.Contains(printed, "called:") {
			t.Errorf("the job has run a program:\n%s", printed)
		}
		if host == "github" && release.KindNamespace == "" {
			r.Job = "fork"
			runJob(t, r, host, release, 0, "only documentation")
			push(t, &r, "put a.go")
			runJob(t, r, host, release, 1, "A fork gets no access")
		}
	})
}

var labelInComment = regexp.MustCompile("adds the label `(accept-web[a-z-]*-[0-9a-f]{12})`")

func TestALabelAcceptsTheFindingsOfOneCommit(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Release) {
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

func TestALabelCoversOnlyFindings(t *testing.T) {
	for _, host := range ci.Stages() {
		for code := 2; code <= 4; code++ {
			r := newPullRequest(t, code)
			r.Labels = []string{"accept-web-abc"}
			if printed := runJob(t, r, host, webRelease, code); strings.Contains(printed, "the label") {
				t.Errorf("%s, exit code %d:\n%s", host, code, printed)
			}
		}
		r := newPullRequest(t, 1)
		r.Labels = []string{"accept-web-abc"}
		runJob(t, r, host, webRelease, 0, "were accepted")
		broken := webRelease
		broken.Build = "false"
		r = newPullRequest(t, 0)
		r.Labels = []string{"accept-web-abc"}
		runJob(t, r, host, broken, 1)
	}
}

func TestTheJobPassesOnItsSecrets(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Release) {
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
	for _, host := range append(ci.Stages(), ci.Stages()...) {
		runJob(t, r, host, release, 0, "--before-image")
	}
}

func TestEachVersionIsBuiltWithItsOwnSubmodules(t *testing.T) {
	library := t.TempDir()
	inFolder(t, library, "git init -q; echo first >name; git add .; git commit -qm 1")
	r := newPullRequest(t, 0)
	r.Env = gitSettings
	merge(t, &r, "git submodule -q add "+library+" lib")
	inFolder(t, library, "echo second >name; git commit -qam 2")
	push(t, &r, "git -C lib pull -q")
	release := webRelease
	release.Build = `name=$(cat lib/name); echo "built with $name"`
	for _, host := range ci.Stages() {
		fresh := r
		fresh.Checkout = filepath.Join(t.TempDir(), "checkout")
		inFolder(t, r.Checkout, "git clone -q . "+fresh.Checkout)
		runJob(t, fresh, host, release, 0, "built with first", "built with second", "--before-image")
	}
}

func TestPlimsollIsCompiledOnce(t *testing.T) {
	source := t.TempDir()
	inFolder(t, source, "git init -q; git commit -q --allow-empty -m 1")
	for host, jobs := range map[string][]string{"github": {"", "comment"}, "gitlab": {"-install", "", "-publish"}} {
		r := newPullRequest(t, 0)
		compiler := "#!/bin/sh\necho compiled; cp " + r.Program + " .plimsoll/plimsoll\n"
		if err := os.WriteFile(filepath.Join(filepath.Dir(r.Program), "go"), []byte(compiler), 0o755); err != nil {
			t.Fatal(err)
		}
		r.Program = ""
		r.Cache = t.TempDir()
		r.Secrets = map[string]string{"GITLAB_TOKEN": "token"}
		pipeline, _ := ci.ClusterStage(host, ci.Install{From: source}, webRelease)
		wantBuilds := func(want int) {
			t.Helper()
			push(t, &r, "put a.go")
			var all string
			for _, r.Job = range jobs {
				if host == "github" { // on GitLab, the program is an artifact for the next jobs
					inFolder(t, r.Checkout, "git clean -qfdx")
				}
				printed, err := r.Command(t, pipeline).CombinedOutput()
				if all += string(printed); err != nil {
					t.Fatalf("%s: %v\n%s", host, err, all)
				}
			}
			if strings.Count(all, "compiled") != want || !strings.Contains(all, "called: plimsoll comment") {
				t.Errorf("%s: want %d builds and a comment:\n%s", host, want, all)
			}
		}
		wantBuilds(1)
		wantBuilds(0)
		inFolder(t, source, "git commit -q --allow-empty -m next")
		wantBuilds(1)
	}
}

// GitHub signals only the shell of the step.
func TestACancelledJobSignalsPlimsoll(t *testing.T) {
	r := newPullRequest(t, 0)
	program := "#!/bin/sh\ntrap 'touch stopped; exit 0' TERM\ntouch started\nfor i in $(seq 600); do sleep 0.1; done\n"
	inFolder(t, r.Checkout, "mkdir .plimsoll")
	if err := os.WriteFile(filepath.Join(r.Checkout, ".plimsoll", "plimsoll"), []byte(program), 0o755); err != nil {
		t.Fatal(err)
	}
	pipeline, _ := ci.ClusterStage("github", ci.Install{}, webRelease)
	var workflow struct {
		Jobs map[string]struct{ Steps []struct{ Name, Run string } }
	}
	if err := yaml.Unmarshal(pipeline, &workflow); err != nil {
		t.Fatal(err)
	}
	step := exec.CommandContext(t.Context(), "bash", "-e", "-c")
	for _, s := range workflow.Jobs["limits-web"].Steps {
		if s.Name == "Load-test the release" {
			step.Args = append(step.Args, s.Run)
		}
	}
	step.Dir = r.Checkout
	step.Env = []string{"PATH=" + os.Getenv("PATH"), "KUBECONFIG_TEXT=x", "HEAD_COMMIT=abc"}
	if err := step.Start(); err != nil {
		t.Fatal(err)
	}
	exists := func(name string) bool {
		_, err := os.Stat(filepath.Join(r.Checkout, name))
		return err == nil
	}
	for deadline := time.Now().Add(time.Minute); !exists("started") && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	if err := step.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := step.Wait(); err == nil || !exists("stopped") {
		t.Errorf("the step ended with %v, and Plimsoll got the signal: %v", err, exists("stopped"))
	}
}

var hostsLabelFlag = regexp.MustCompile(`--hosts-label (hosts-web[a-z-]*-[0-9a-f]{12}) `)

func TestTheLabelForHostsStartsANewTest(t *testing.T) {
	onEachJob(t, func(t *testing.T, host string, release ci.Release) {
		r := newPullRequest(t, 1)
		r.Cache = t.TempDir()
		push(t, &r, "put a.go")
		forHosts := hostsLabelFlag.FindStringSubmatch(runJob(t, r, host, release, 1, "--target-branch "+r.Before))[1]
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

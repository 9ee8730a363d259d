package docs

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// programs are the words that a line to type begins with.
var programs = regexp.MustCompile(`^(sudo |CGO_ENABLED=0 |\S*/)?(plimsoll|kubectl|make|brew|helm|docker|curl|tar|apt|apt-get|dpkg|cp|mkdir|cd|export|git|go|sed|systemd-run|gh|cosign)\b`)

// left are the lines that do not run here; only their flags are checked. TestCommandsOfTheREADME in test/e2e/kube runs
// those of the README. A pattern that is in no text any more fails the test.
var left = []struct {
	line *regexp.Regexp
	why  string
}{
	{regexp.MustCompile(`^make (test|integration|release)`), "runs by itself"},
	{regexp.MustCompile(`^make cluster`), "starts or ends the clusters of this machine; make e2e-v2 does both"},
	{regexp.MustCompile(`^make demo|^plimsoll demo`), "takes minutes; test/e2e and CI run it"},
	{regexp.MustCompile(`\$release|^brew |^cosign `), "needs a published release; test/release installs its packages"},
	{regexp.MustCompile(`operator|loadtest(/|runs)|plimsoll-(run|gate)|\$SLOWER`), "installs the operator, or needs it; TestOperatorByTheDocs and the tests of the gates in test/e2e/kube follow it"},
	{regexp.MustCompile(`^docker |DEMO_IMAGE|docker://|compose\.yaml|-o compose|^cd examples$`), "needs a container engine; record.sh follows the example"},
	{regexp.MustCompile(`^go run \./bench/`), "is a benchmark"},
	{regexp.MustCompile(`git push`), "publishes"},
	{regexp.MustCompile(`image --push|kind load`), "needs a registry or kind; internal/kubernetes/image and test/e2e/kube have such runs"},
	{regexp.MustCompile(`plimsoll (apply|(check|tune|capacity|envelope) deploy/)`), "takes many minutes in a cluster; test/e2e/kube has such runs"},
	{regexp.MustCompile(`plimsoll (check|tune) (-l |load-tests/)`), "needs several workloads and their files; internal/session/fleet and test/e2e/kube have such runs"},
	{regexp.MustCompile(`plimsoll (check|tune|capacity|init) (k8s|charts)/`), "needs a cluster; test/e2e/kube has such runs"},
	{regexp.MustCompile(`plimsoll tune -[nA] `), "tests whole namespaces; test/scan and test/e2e/kube have such runs"},
	{regexp.MustCompile(`plimsoll tune (cron)?job/`), "needs a Job; test/e2e/kube has such runs"},
	{regexp.MustCompile(`plimsoll (verify|init) .*--prometheus-url`), "needs the history of a Prometheus; internal/production and test/e2e/kube have one"},
	{regexp.MustCompile(`^plimsoll replay `), "needs a measured capacity and days of traffic; cmd/plimsoll and internal/autoscaling/replay have some"},
	{regexp.MustCompile(` --worker `), "needs a worker and its broker; TestWorkers in test/e2e/kube has two"},
	{regexp.MustCompile(`load --on `), "needs other machines; loadgen/remote has some"},
	{regexp.MustCompile(`capacity http`), "sends more and more requests until a service fails; test/e2e has one"},
	{regexp.MustCompile(`^sed |latest/report\.json|^plimsoll tune$`), "TestTutorial follows it"},
	{regexp.MustCompile(`^systemd-run --user`), "needs a user's session of systemd"},
	{regexp.MustCompile(`^plimsoll comment`), "needs a pull request; test/e2e has one"},
	{regexp.MustCompile(`^helm template|compat \S+\.yaml`), "needs a chart or manifests; test/chart and cmd/plimsoll have some"},
	{regexp.MustCompile(`preflight \S+\.yaml`), "needs the file of a workload in a cluster"},
	{regexp.MustCompile(`report/20\d\d-`), "names a run of its day"},
	{regexp.MustCompile(`--run |--with-vpa|--coexistence`), "needs a finished search in a cluster; test/e2e/kube has them"},
}

// inCluster are the lines that need the test cluster.
var inCluster = regexp.MustCompile(`deploy/| -n shop| -A\b|^kubectl|--dry-run=server`)

// block is a command block: the lines to type, and the output that the text shows.
type block struct{ commands, output []string }

// blocks finds the command blocks of Markdown: fenced, or indented by four spaces.
func blocks(markdown string) []block {
	var all []block
	var lines []string
	end := func() {
		var b block
		lines = strings.Split(strings.ReplaceAll(strings.Join(lines, "\n"), "\\\n", " "), "\n")
		for _, line := range lines {
			switch {
			case programs.MatchString(line):
				b.commands = append(b.commands, line)
			case len(b.commands) == 0 && !strings.HasPrefix(line, "#"):
				lines = nil // no commands: YAML, a formula
				return
			case line != "" && !strings.HasPrefix(line, "#"):
				b.output = append(b.output, line)
			}
		}
		if lines = nil; len(b.commands) > 0 {
			all = append(all, b)
		}
	}
	fenced, before := false, ""
	for line := range strings.Lines(markdown) {
		line = strings.TrimRight(line, "\n")
		code, indented := strings.CutPrefix(line, "    ")
		switch {
		case strings.HasPrefix(line, "```"):
			end()
			fenced = !fenced
		case fenced:
			lines = append(lines, line)
		case indented && (before == "" || len(lines) > 0), line == "" && len(lines) > 0:
			lines = append(lines, code)
		default:
			end()
		}
		before = line
	}
	end()
	return all
}

func TestBlocks(t *testing.T) {
	got := blocks("Type:\n\n    # first\n    make build\n    plimsoll tune   # go\n\n    done in 3 s\n\nnot\n    plimsoll here\n\n    a: yaml\n    make: it\n\n```sh\nplimsoll demo\n```\n")
	if len(got) != 2 || !slices.Equal(got[0].commands, []string{"make build", "plimsoll tune   # go"}) || !slices.Equal(got[0].output, []string{"done in 3 s"}) ||
		!slices.Equal(got[1].commands, []string{"plimsoll demo"}) {
		t.Errorf("%q", got)
	}
}

// examples are the lines to type in the examples of --help; what they do stands behind three spaces.
func examples(help string) []string {
	var all []string
	inside := false
	for line := range strings.Lines(help) {
		line = strings.TrimRight(line, "\n")
		if !strings.HasPrefix(line, " ") && line != "" {
			inside = strings.HasPrefix(line, "Examples")
		}
		if command, _, _ := strings.Cut(strings.TrimSpace(line), "   "); inside && programs.MatchString(command) {
			all = append(all, command)
		}
	}
	return all
}

// reader is a person with a folder: plimsoll on the PATH, a service of their own, and a run that has ended.
type reader struct {
	dir   string
	env   []string
	model []byte
	// tools is the first folder of the PATH.
	tools string
	// cluster is true if there is one, with the deployment web in the namespace shop.
	cluster bool
	used    []bool
	// sent are the lines that sent load already: each once, as it takes its time.
	sent map[string]bool
}

func newReader(t *testing.T, cluster *kube.Cluster) *reader {
	t.Helper()
	r := &reader{used: make([]bool, len(left)), cluster: cluster != nil, sent: map[string]bool{}}
	tools := t.TempDir()
	r.tools = tools
	program := built.Program(t, "cmd/plimsoll")
	if err := os.Symlink(program, filepath.Join(tools, "plimsoll")); err != nil {
		t.Fatal(err)
	}
	// A home and a kubeconfig of its own: no line may find the cluster or the credentials of whoever runs this test.
	caches, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	cache := strings.Fields(string(caches))
	r.env = []string{"PATH=" + tools + ":" + os.Getenv("PATH"), "PLIMSOLL_COLOR=never", "HOME=" + t.TempDir(), "GOCACHE=" + cache[0], "GOMODCACHE=" + cache[1],
		"KUBECONFIG=" + filepath.Join(tools, "none"), "SUDO_UID=" + os.Getenv("SUDO_UID")} // whose repositories git trusts
	r.env = append(r.env, "CGO_ENABLED=0", "GOFLAGS=-trimpath") // as make build compiles, so that `go install` finds all in the cache
	if cluster != nil {
		r.env = append(r.env, "KUBECONFIG="+cluster.Kubeconfig)
	}
	if r.model, err = os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml"); err != nil {
		t.Fatal(err)
	}
	// Limits of less than twice what it uses, so that a check has nothing to say against them.
	r.model = []byte(strings.NewReplacer(`cpu: "1"`, "cpu: 500m", "512Mi", "64Mi", "throttled < 10%", "throttled < 20%").Replace(string(r.model)))
	return r
}

// settle gives the reader a new folder, in which an earlier search and check have left their files. It is a clone of this
// repository if the text has something to make there.
func (r *reader) settle(t *testing.T, text string) {
	t.Helper()
	home := t.TempDir()
	r.dir = home
	if strings.Contains(text, "\n    make ") || strings.Contains(text, "go install ./") {
		// Without its remote: a line that pushes must not reach the repository under test.
		if code, printed := r.sh(t, "git clone -q --depth 1 file://"+repository(t)+" work && git -C work remote remove origin"); code != 0 {
			t.Fatal(printed)
		}
	}
	r.dir = filepath.Join(home, "work")
	for _, name := range []string{"work/", "main/"} {
		if err := os.MkdirAll(filepath.Join(home, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"work/scenarios.yaml", "main/scenarios.yaml"} {
		if err := os.WriteFile(filepath.Join(home, name), r.model, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if text != "" {
		os.RemoveAll(filepath.Join(home, "main")) //nolint:errcheck // the text says how to make it
	}
	recorded := filepath.Join(repository(t), "internal", "input", "recorded", "testdata")
	for _, line := range []string{"git init -q -b main", "git -c user.name=a -c user.email=a@example.com commit -qm first --allow-empty",
		"git add scenarios.yaml", "git -c user.name=a -c user.email=a@example.com commit -qm second", "git switch -qC change", "plimsoll check -o json=baseline.json",
		"cp scenarios.yaml web.yaml; for name in plimsoll-baseline monday tuesday; do cp baseline.json $name.json; done",
		"mkdir k8s && cp " + filepath.Join(repository(t), "examples", "web.yaml") + " k8s",
		"cp " + recorded + "/nginx.log access.log; cp " + recorded + "/browser.har traffic.har", "plimsoll tune -o json=old.json"} {
		if code, printed := r.sh(t, line); code != 0 {
			t.Fatalf("%s: exit code %d\n%s", line, code, printed)
		}
	}
}

func repository(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// sh runs a line as a shell does.
func (r *reader) sh(t *testing.T, line string) (code int, printed string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-o", "pipefail", "-c", line)
	cmd.Dir, cmd.Env, cmd.WaitDelay = r.dir, r.env, time.Second
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), out.String()
}

// written is the scenario file that a line of "plimsoll init" writes, read the one that a line runs, and duration what is
// made shorter.
var (
	duration = regexp.MustCompile(`--duration \S+`)
	written  = regexp.MustCompile(`init .*?(?:> |-o )(\S+\.yaml)`)
	read     = regexp.MustCompile(`plimsoll (?:tune|check) .*?-f (\S+\.yaml)`)
)

// answered is the row of successful hits in what "plimsoll load" prints.
var answered = regexp.MustCompile(`(?m)^ok +[1-9]`)

// shellSyntax matches the place at which the arguments of a line's first command end.
var shellSyntax = regexp.MustCompile(` (\||>|&&|#|\|\|) `)

// checkFlags fails the test if a line that can't run here gives Plimsoll a command, a flag or a value that it refuses.
func (r *reader) checkFlags(t *testing.T, line string) {
	t.Helper()
	arguments, isOurs := strings.CutPrefix(shellSyntax.Split(line, 2)[0], "plimsoll ")
	if !isOurs {
		return
	}
	command, flags, _ := strings.Cut(arguments, " ")
	if code, printed := r.sh(t, "plimsoll "+command+" --help "+flags); code != 0 {
		t.Errorf("%s\nexit code %d\n%s", line, code, printed)
	}
}

// follow types a line as it stands, and returns what it printed. ran is false if it is left out.
func (r *reader) follow(t *testing.T, line string) (printed string, ran bool) {
	t.Helper()
	for i, l := range left {
		if l.line.MatchString(line) {
			r.used[i] = true
			r.checkFlags(t, line)
			return "", false
		}
	}
	if inCluster.MatchString(line) && !r.cluster {
		t.Logf("not run, as there is no cluster: %s", line)
		return "", false
	}
	if strings.HasPrefix(line, "plimsoll load") {
		if r.sent[line] {
			return "", false
		}
		r.sent[line] = true
	}
	file := written.FindStringSubmatch(line)
	if file != nil {
		os.Remove(filepath.Join(r.dir, file[1])) //nolint:errcheck // a reader has none yet
	}
	if strings.Contains(line, "init --ci") {
		os.RemoveAll(filepath.Join(r.dir, ".github")) //nolint:errcheck // a reader chooses one of the pipelines
	}
	if strings.Contains(line, " --kind ") { // the job builds the reader's image
		dockerfile := filepath.Join(r.dir, "Dockerfile")
		if err := os.WriteFile(dockerfile, []byte("FROM scratch\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		defer os.Remove(dockerfile) //nolint:errcheck // the readers of the other lines have none
	}
	if run := read.FindStringSubmatch(line); run != nil && !strings.Contains(line, "--dry-run") {
		if err := os.WriteFile(filepath.Join(r.dir, run[1]), r.model, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	typed := duration.ReplaceAllString(line, "--duration 2s")
	if strings.Contains(line, "--setup") {
		typed = strings.Replace(typed, "--setup", "--setup --yes", 1) // it asks
	}
	code, printed := r.sh(t, typed)
	switch {
	case (code == 3 || code == 1) && strings.Contains(line, "plimsoll load"): // the machine is too slow for that rate or SLO
		if !answered.MatchString(printed) {
			t.Errorf("%s\nexit code %d, and no request was answered\n%s", line, code, printed)
		}
	case code != 0:
		t.Errorf("%s\nexit code %d\n%s", line, code, printed)
	case file != nil:
		if code, printed := r.sh(t, "plimsoll validate -f "+file[1]); code != 0 {
			t.Errorf("%s\nwrote a bad file:\n%s", line, printed)
		}
	}
	return printed, true
}

// words are the parts of a line without numbers, between them and wide gaps.
var words = regexp.MustCompile(`[A-Za-z][A-Za-z,:()-]*(?: [A-Za-z(][A-Za-z,:()-]*)*`)

// shows fails where the first words of a line of output are not in what was printed.
func shows(t *testing.T, printed string, output []string) {
	t.Helper()
	for _, line := range output {
		if label := words.FindString(line); !strings.Contains(printed, label) {
			t.Errorf("the text shows %q, but %q was not printed:\n%s", line, label, printed)
		}
	}
}

var shared kube.Shared

func TestMain(m *testing.M) {
	code := m.Run()
	shared.Close()
	os.Exit(code)
}

// cluster returns the test cluster in `make e2e`, and nil in the earlier tiers.
func cluster(t *testing.T) *kube.Cluster {
	t.Helper()
	if !tier.RunsE2E() {
		return nil
	}
	c := shared.Start(t)
	c.Plimsoll(t, built.Program(t, "cmd/plimsoll"))
	web, err := os.ReadFile("../../examples/web.yaml")
	if err != nil {
		t.Fatal(err)
	}
	c.Kubectl(t, "create", "namespace", "shop")
	t.Cleanup(func() { c.Kubectl(t, "delete", "namespace", "shop") }) // it waits, and the next test makes it again
	c.Apply(t, "shop", regexp.MustCompile(`image: .*`).ReplaceAllString(string(web), "image: "+kube.PlimsollImage))
	c.Kubectl(t, "-n", "shop", "rollout", "status", "deploy/web", "--timeout=60s")
	return c
}

// serve answers at the address of the examples.
func serve(t *testing.T) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:8080")
	if err != nil {
		t.Skipf("the examples send to 127.0.0.1:8080, which something else uses: %v", err)
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("ok")) })}
	go server.Serve(listener) //nolint:errcheck // it ends when it is closed
	t.Cleanup(func() { server.Close() })
}

// saved are the files that a text tells to save.
var saved = regexp.MustCompile("(?s)[Ss]ave this as `([a-z.]+)`:\n\n```[a-z]+\n(.*?)```")

// The guide for a local process, word for word, on its own service.
func TestTutorial(t *testing.T) {
	tier.E2E(t)
	if os.Getuid() != 0 {
		t.Skip("needs root, to set limits")
	}
	text := section{"docker.md", "A local process on Linux"}.text(t)
	r := newReader(t, nil)
	r.dir = t.TempDir()
	for _, file := range saved.FindAllStringSubmatch(text, -1) {
		if err := os.WriteFile(filepath.Join(r.dir, file[1]), []byte(file[2]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	began := time.Now()
	for _, b := range blocks(text) {
		all := ""
		for _, line := range b.commands {
			code, printed := r.sh(t, line)
			all += printed
			t.Logf("%v: %s\n%s", time.Since(began).Round(time.Second), line, printed)
			if code == 3 && tier.Busy(printed) {
				tier.SkipBusy(t, printed)
			}
			want := 0
			if strings.HasPrefix(line, "plimsoll check") {
				want = 1 // the service got worse
			}
			if code != want {
				t.Fatalf("%s: exit code %d, want %d", line, code, want)
			}
		}
		shows(t, all, b.output)
	}
}

func TestEveryCommandRuns(t *testing.T) {
	tier.Integration(t)
	serve(t)
	r := newReader(t, cluster(t))
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	inner, err := filepath.Glob("../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	lines := 0
	for _, name := range append(append(pages, inner...), "../../README.md") {
		_, text := splitRecipes(t, name)
		if len(blocks(text)) == 0 {
			continue
		}
		t.Run(filepath.Base(name), func(t *testing.T) {
			r.settle(t, text)
			for _, b := range blocks(text) {
				printed, all := "", true
				for _, line := range b.commands {
					more, ran := r.follow(t, line)
					printed, all, lines = printed+more, all && ran, lines+1
				}
				if all {
					shows(t, printed, b.output)
				}
			}
		})
	}
	t.Run("help", func(t *testing.T) {
		r.settle(t, "")
		page, err := os.ReadFile("../../docs/commands.md")
		if err != nil {
			t.Fatal(err)
		}
		_, overview := r.sh(t, "plimsoll --help")
		for _, found := range regexp.MustCompile(`(?m)^  ([a-z]+)  `).FindAllStringSubmatch(overview, -1) {
			if !regexp.MustCompile("`(plimsoll )?" + found[1] + "`").Match(page) {
				t.Errorf("docs/commands.md does not have plimsoll %s", found[1])
			}
			r.settle(t, "")
			_, help := r.sh(t, "plimsoll "+found[1]+" --help")
			for _, line := range examples(help) {
				r.follow(t, line)
				lines++
			}
		}
	})
	if strings.Contains(flag.Lookup("test.run").Value.String(), "/") {
		return // not all of them ran
	}
	if lines < 20 {
		t.Errorf("only %d lines to type were found", lines)
	}
	for i, l := range left {
		if !r.used[i] {
			t.Errorf("no text has a line like %s any more; take it out of the list", l.line)
		}
	}
}

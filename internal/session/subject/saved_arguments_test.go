package subject

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// testWithFlags returns a reader for a check with a database, a token and a chart, in a new folder.
func testWithFlags(t *testing.T) *Reader {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("db.yaml", nil, 0o644); err != nil {
		t.Fatal(err)
	}
	c := Config{LookupEnv: func(string) (string, bool) { return "", false }}
	c.Release.Manifests = []string{"chart/"}
	c.Release.With = []string{"db.yaml", "job/migrate"}
	c.Release.SetFlags.Set = []string{"db.password=hunter22,replicas=2"}
	c.Release.Values = []string{"test.yaml"}
	c.Release.Images = []string{"app=registry.test:5000/api:1.4"}
	c.Typed = CommandLine{Command: "tune", Flags: typed("prometheus-header=X-Key: hunter22", "max-time=2h",
		"prometheus-url=https://me:hunter22@metrics.test/", "token=hunter22", "set=db.password=hunter22",
		"rate-query=sum(rate(hits[5m]))")}
	header, err := ParseHeaderSource("api/Authorization=Bearer env:API_TOKEN")
	if err != nil {
		t.Fatal(err)
	}
	c.Headers = []HeaderSource{header}
	return NewReader(c, nil)
}

func generatedFile(w scenarios.Workload, ci scenarios.CI) []byte {
	w.Object = "deploy/api"
	w.Namespace = "shop"
	w.Replicas = 1
	w.Port = 80
	w.Containers = []scenarios.Container{{Name: "app"}}
	return scenarios.InitObject(w, scenarios.Guess{Path: "/", Rate: 50, CI: ci})
}

func TestANewFileHasTheArgumentsOfItsTestAndNoSecret(t *testing.T) {
	r := testWithFlags(t)
	var w scenarios.Workload
	var ci scenarios.CI
	r.addArguments(".plimsoll.d/api.plimsoll.yaml", &w, &ci, false)
	text := generatedFile(w, ci)
	file, err := r.Files().Parse("api.plimsoll.yaml", text)
	if err != nil || strings.Contains(string(text), "hunter22") {
		t.Fatalf("%v in\n%s", err, text)
	}
	got := slices.Concat(file.Workload.With, file.Workload.HeaderFrom, file.CI.Manifests, file.CI.Flags)
	want := []string{
		"../db.yaml", "job/migrate", "Authorization=Bearer env:API_TOKEN", "../chart",
		"--set=db.password=env:SET_DB_PASSWORD", "--set=replicas=2", "--values=../test.yaml",
		"--set-image=app=registry.test:5000/api", "--prometheus-header=X-Key",
		"--prometheus-url=env:PROMETHEUS_URL", "--rate-query=sum(rate(hits[5m]))",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	flags, err := ReadSavedFlags("api.plimsoll.yaml", file.CI.Flags, false)
	if line := flags.String(); err != nil || !strings.Contains(line, "${PROMETHEUS_URL:?}") {
		t.Errorf("the job gets %s: %v", line, err)
	}
}

func TestASecondTryAddsItsFlagsUntilGitTracksTheFile(t *testing.T) {
	for _, isTracked := range []bool{false, true} {
		r := testWithFlags(t)
		r.Object = "deploy/api"
		r.File = "api.plimsoll.yaml"
		first := generatedFile(scenarios.Workload{}, scenarios.CI{Manifests: []string{"chart"}})
		if err := os.WriteFile(r.File, first, 0o644); err != nil {
			t.Fatal(err)
		}
		if isTracked {
			if out, err := exec.Command("sh", "-c", "git init -q && git add .").CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
		}
		second, err := r.readFile(r.File)
		if err != nil {
			t.Fatal(err)
		}
		third, err := r.readFile(r.File)
		isSaved := len(third.File.Workload.HeaderFrom) == 1 && len(third.File.Workload.With) == 2
		if err != nil || isSaved == isTracked || third.Hash() != second.Hash() {
			t.Errorf("tracked %v: %v, and the file is\n%s", isTracked, err, third.Text)
		}
	}
}

// A rate that the file has already is not saved, so that --resume finds the run that has made the file.
func TestARateIsSavedIfItChangesTheFile(t *testing.T) {
	for rate, isSaved := range map[string]bool{
		"300/s": true, "50/s": false, "production": true, "5x": true, "5x50/s": true,
	} {
		r := testWithFlags(t)
		r.Object = "deploy/api"
		r.File = "api.plimsoll.yaml"
		r.Rate = rate
		r.Typed.Flags = typed("rate=" + rate)
		if err := os.WriteFile(r.File, generatedFile(scenarios.Workload{}, scenarios.CI{}), 0o644); err != nil {
			t.Fatal(err)
		}
		s, err := r.readFile(r.File)
		if err != nil || slices.Contains(s.File.CI.Flags, "--rate="+rate) != isSaved {
			t.Errorf("--rate %s: %v, and the flags are %q", rate, err, s.File.CI.Flags)
		}
	}
}

func TestTheDurationOfAJobIsSavedInAnExistingFile(t *testing.T) {
	r := testWithFlags(t)
	r.MaxDuration = time.Minute
	r.Typed.Flags = typed("max-duration=1m")
	s := Subject{Path: "api.plimsoll.yaml", Text: generatedFile(scenarios.Workload{}, scenarios.CI{})}
	s.File, _ = r.Files().Parse(s.Path, s.Text)
	if r.updateArguments(&s); !slices.Contains(s.File.CI.Flags, "--max-duration=1m") {
		t.Errorf("the flags are %q", s.File.CI.Flags)
	}
}

// A new file has production's peak, and a job in kind has no production to ask.
func TestTheMultipleOfAPeakReachesTheJob(t *testing.T) {
	for rate, want := range map[string]struct{ isSaved, fitsKind bool }{
		"5x": {true, false}, "5x50/s": {true, true}, "production": {false, false}, "50/s": {false, true},
	} {
		c := Config{Rate: rate, Typed: CommandLine{Flags: typed("rate=" + rate)}}
		word := "--rate=" + rate
		if saved := c.savedFlags("api.plimsoll.yaml", false); slices.Contains(saved, word) != want.isSaved {
			t.Errorf("%s: a new file has the flags %q", word, saved)
		}
		if flags, err := ReadSavedFlags("a.yaml", []string{word}, false); flags.String() != " --rate "+rate {
			t.Errorf("%s: the job gets %s, %v", word, flags, err)
		}
		if _, err := ReadSavedFlags("a.yaml", []string{word}, true); (err == nil) != want.fitsKind {
			t.Errorf("%s: in kind, got %v", word, err)
		}
	}
}

func TestARiskThatTheUserAcceptedIsSavedAsAFlag(t *testing.T) {
	r := testWithFlags(t)
	const path = "api.plimsoll.yaml"
	first := generatedFile(scenarios.Workload{}, scenarios.CI{Manifests: []string{"chart"}})
	if err := os.WriteFile(path, first, 0o644); err != nil {
		t.Fatal(err)
	}
	r.SaveRisks(path, []string{"stateful"})
	file, text, err := r.Files().Read(path)
	if err != nil || !slices.Contains(file.CI.Flags, "--allow=stateful") {
		t.Errorf("%v, and the file is\n%s", err, text)
	}
	if len(r.Cluster.Allow)+len(r.Typed.Flags.Values("allow")) > 0 {
		t.Error("the answer has changed the flags of the run")
	}
}

func TestAFlagReplacesTheSavedHeaderOfItsName(t *testing.T) {
	saved := scenarios.Workload{HeaderFrom: []string{"authorization=env:OLD", "X-Key=secret:keys/a"}}
	headers, err := testWithFlags(t).HeadersWith(saved)
	if err != nil || len(headers) != 2 || headers[0].secret != "keys" || headers[1].variable != "API_TOKEN" {
		t.Errorf("got %+v, %v", headers, err)
	}
	_, err = Config{}.HeadersWith(scenarios.Workload{HeaderFrom: []string{"Authorization: Bearer hunter22"}})
	if err == nil || strings.Contains(err.Error(), "hunter22") {
		t.Errorf("a value in place of its source: got %v", err)
	}
}

package reports

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"maps"
	"os/exec"
	"strings"
	"testing"
	"unicode"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
)

// formats are the short ones, each with a golden file for each fixture.
var formats = map[string]func(io.Writer, Run) error{"md": Markdown, "junit.xml": JUnit, "openmetrics": OpenMetrics, "patch.yaml": orReason(patch),
	"kustomize.yaml": orReason(Kustomize), "helm.yaml": orReason(helmValues), "annotations": annotations, "gitlab.json": GitLabLoad,
	"csv": CSV, "name": Name}

// orReason is a patch, or why there is none.
func orReason(format func(io.Writer, Run) error) func(io.Writer, Run) error {
	return func(w io.Writer, r Run) error {
		err := format(w, r)
		if err != nil {
			_, err = io.WriteString(w, "# "+err.Error()+"\n")
		}
		return err
	}
}

func helmValues(w io.Writer, r Run) error { return HelmValues(w, r, "charts.{container}.resources") }

func TestHelmValuesAtAPath(t *testing.T) {
	r := fixtureRun()
	var values struct{ A struct{ B patchedResources } }
	if err := yaml.Unmarshal(render(t, func(w io.Writer, r Run) error { return HelmValues(w, r, "a.b") }, r), &values); err != nil {
		t.Fatal(err)
	}
	if cpu := values.A.B.Limits["cpu"]; cpu == nil || *cpu != r.Result.Result.Settings[0].CPULimit.String() {
		t.Errorf("%+v", values)
	}
	if err := HelmValues(io.Discard, r, "a..b"); err == nil {
		t.Error("an empty key was taken")
	}
}

func TestNoPatchOfACustomResource(t *testing.T) {
	r := fixtureRun()
	r.File.Workload.Object = "rollout/harbour"
	if err := Kustomize(io.Discard, r); err == nil {
		t.Error("kustomize would replace the containers of a Rollout")
	}
	if _, err := Kubectl(r); err == nil {
		t.Error("kubectl would replace the containers of a Rollout")
	}
}

// A patch has what was derived and nothing else, and each container in its own list: a second one without an image would be refused.
func TestPatchHasOnlyWhatWasDerived(t *testing.T) {
	f := fixtureFile()
	f.Workload.Containers[0].Sidecar, f.Tuning.CPU = true, false
	r := searched(f, newHarbour())
	var body struct {
		Spec struct {
			Template struct {
				Spec struct {
					Containers     []patched
					InitContainers []patched `yaml:"initContainers"`
				}
			}
		}
	}
	if err := yaml.Unmarshal(render(t, Patch, r), &body); err != nil {
		t.Fatal(err)
	}
	pod := body.Spec.Template.Spec
	if len(pod.Containers) != 0 || len(pod.InitContainers) != 1 {
		t.Fatalf("%+v, want the sidecar alone among the initContainers", pod)
	}
	x := pod.InitContainers[0].Resources
	if len(x.Limits) != 1 || len(x.Requests) != 1 || x.Limits["memory"] == nil || *x.Limits["memory"] != r.Result.Result.Settings[0].MemoryLimit.String() {
		t.Errorf("%+v, want only memory", x)
	}
}

func annotations(w io.Writer, r Run) error {
	return errors.Join(GitHubAnnotations(w, r, "a,b: c.yaml"), GitLabAnnotations(w, r, "https://ci.example/1"))
}

// patchBody is a patch read back.
type patchBody struct {
	Spec struct {
		Template struct {
			Spec struct{ Containers []patched }
		}
	}
}

// patch is the patch and the command, or why there is none.
func patch(w io.Writer, r Run) error {
	if err := Patch(w, r); err != nil {
		return err
	}
	command, err := Kubectl(r)
	if err != nil {
		command = err.Error()
	}
	_, err = io.WriteString(w, "# "+command+"\n")
	return err
}

func TestFormats(t *testing.T) {
	for suffix, format := range formats {
		for name, r := range fixtures() {
			t.Run(name+"."+suffix, func(t *testing.T) {
				golden.Check(t, "testdata/"+name+"."+suffix, render(t, format, r))
			})
		}
	}
}

func TestMarkdownKeepsItsTables(t *testing.T) {
	for _, r := range []Run{hostileRun(), hostileCheck()} {
		before := 0
		for _, line := range strings.Split(unfenced(string(render(t, Markdown, r))), "\n") {
			bars := strings.Count(line, "|")
			if bars > 0 && (!strings.HasPrefix(line, "| ") || before > 0 && bars != before) {
				t.Errorf("%d bars in %q, and %d in the line before", bars, line, before)
			}
			before = bars
			if strings.Contains(line, "::") || strings.Contains(line, "<img") {
				t.Errorf("markup or a workflow command in %q", line)
			}
			for _, r := range line {
				if unicode.IsControl(r) {
					t.Errorf("%U in %q", r, line)
				}
			}
		}
	}
}

// A name can't end a workflow command or begin another.
func TestAnnotationsAreOneCommandPerLine(t *testing.T) {
	for _, r := range []Run{hostileRun(), hostileCheck()} {
		text := string(render(t, func(w io.Writer, r Run) error { return GitHubAnnotations(w, r, "") }, r))
		for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
			if !strings.HasPrefix(line, "::error title=") && !strings.HasPrefix(line, "::notice title=") && !strings.HasPrefix(line, "::warning title=") {
				t.Errorf("not one of ours: %q", line)
			}
		}
	}
}

func TestAnnotationsStayWithinTheCaps(t *testing.T) {
	r := checkedRun()
	for len(r.Check.Findings) < 30 {
		r.Check.Findings = append(r.Check.Findings, r.Check.Findings[0])
	}
	text := string(render(t, func(w io.Writer, r Run) error { return GitHubAnnotations(w, r, "") }, r))
	if n := strings.Count(text, "::error "); n != 10 || !strings.Contains(text, "and 20 more") {
		t.Errorf("%d errors:\n%s", n, text)
	}
	var b strings.Builder
	if err := GitHubSummary(&b, r, githubSummary-200); err != nil || !strings.Contains(b.String(), "too large") || b.Len() > 200 {
		t.Errorf("%v %q", err, b.String())
	}
}

func TestJUnitIsXML(t *testing.T) {
	for name, r := range fixtures() {
		var s suites
		if err := xml.Unmarshal(render(t, JUnit, r), &s); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestPatchSaysWhatIsRecommended(t *testing.T) {
	for _, r := range []Run{fixtureRun(), hostileRun()} {
		var body patchBody
		if err := yaml.Unmarshal(render(t, Patch, r), &body); err != nil {
			t.Fatal(err)
		}
		c := body.Spec.Template.Spec.Containers
		if len(c) != 1 || c[0].Name != r.Goal.Before[0].Container || *c[0].Resources.Limits["cpu"] != r.Result.Result.Settings[0].CPULimit.String() {
			t.Errorf("patch: %+v", c)
		}
	}
}

func TestPatchRemovesALimit(t *testing.T) {
	r := fixtureRun()
	r.Result.Result.Settings[0].CPULimit = 0
	text := string(render(t, Patch, r))
	if !strings.Contains(text, "cpu: null") {
		t.Errorf("a limit that goes must be null:\n%s", text)
	}
}

func TestKubectlCommandIsOneWordPerArgument(t *testing.T) {
	r := fixtureRun()
	r.File.Workload.Object = `deploy/it's; $(touch x) "y"`
	command, err := Kubectl(r)
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("sh", "-c", strings.Replace(command, "kubectl", `printf '%s\0'`, 1)).Output()
	if err != nil {
		t.Skipf("needs a shell: %v", err)
	}
	words := strings.Split(string(out), "\x00")
	if len(words) != 7 || words[1] != "deployment/"+strings.TrimPrefix(r.File.Workload.Object, "deploy/") {
		t.Fatalf("%d words: %q", len(words), words)
	}
	var body patchBody
	if err := json.Unmarshal([]byte(words[5]), &body); err != nil {
		t.Error(err)
	}
	if _, err := Kubectl(hostileRun()); err == nil {
		t.Error("a command with control characters was made")
	}
}

func TestSecretsReachNoFormat(t *testing.T) {
	const canary = "hunter2-canary"
	secret := scenarios.Variable{Name: "Authorization", Value: scenarios.NewSecret(canary), Marked: true}
	r := fixtureRun()
	r.File.Workload.Containers[0].Env = []scenarios.Variable{secret}
	r.File.Traffic.Hits[0].Headers, r.File.Traffic.Hits[0].Body = []scenarios.Variable{secret}, secret.Value
	r.File.Traffic.Hits[0].Data = &scenarios.Data{Columns: []string{"token"}, Rows: [][]string{{canary}}}
	all := map[string]func(io.Writer, Run) error{"txt": screen, "json": JSON, "html": HTML}
	maps.Copy(all, formats)
	for name, format := range all {
		if strings.Contains(string(render(t, format, r)), canary) {
			t.Errorf("%s holds a secret", name)
		}
	}
}

func TestOutcomeIsNeverPassedInDoubt(t *testing.T) {
	for outcome, want := range map[trial.Outcome]string{trial.NotConfirmed: "doubt", trial.NotMeasured: "doubt", trial.Infeasible: "bad",
		trial.Unexplained: "bad", trial.Interrupted: "doubt", trial.BudgetSpent: "doubt", trial.Outcome("of a later version"): "doubt"} {
		r := fixtureRun()
		r.Result.Result.Outcome, r.Result.Result.Verified = outcome, false
		if got := outcomeTone(r).String(); got != want {
			t.Errorf("%s is %s, want %s", outcome, got, want)
		}
	}
}

func TestOnlyAnInconclusiveTrialCannotBeJudged(t *testing.T) {
	r := healthyRun()
	tr := r.Trials[0]
	tr.Observation.Invalid = []trial.Doubt{{Kind: trial.GeneratorBound, Text: "the load was late"}}
	for _, judgement := range []trial.Judgement{trial.Fail, trial.Inconclusive} {
		tr.Verdict.Judgement = judgement
		view, err := newTrialView(r, tr)
		isNoted := strings.Contains(strings.Join(view.Notes, "\n"), "the load was late")
		if err != nil || (len(view.Doubts) > 0) == isNoted || isNoted != (judgement == trial.Fail) {
			t.Errorf("%s: doubts %q, notes %q, error %v", judgement, view.Doubts, view.Notes, err)
		}
	}
}

func TestTheFirstLineOfAnEarlierSearchSaysWhatItsLeakTestLeftOpen(t *testing.T) {
	growth := func(trend trial.Trend) []trial.Leak {
		return []trial.Leak{{Container: "app", Kind: trial.MemoryLeak, Trend: trend, PerHit: 500, PerHour: 9e7}}
	}
	for want, test := range map[string]*trial.LeakTest{
		"it leaks":                {Growth: growth(trial.Grows)},
		"a leak is not ruled out": {Growth: growth(trial.Unclear)},
		"leak is not ruled out":   {Untested: "the heap of app could not be read"},
	} {
		r := healthyRun()
		r.Result.Result.LeakTest = test
		d := documentOf(r)
		if !strings.Contains(d.Verdict, want) || strings.Contains(strings.Join(d.Why, " "), "No leak showed") {
			t.Errorf("%s: %s; %q", want, d.Verdict, d.Why)
		}
	}
}

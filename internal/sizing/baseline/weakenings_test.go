package baseline

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const strongFile = `
workload:
  kind: simulated
  name: web
  simulated: {memory_base: 50Mi, cpu_per_hit: 2ms}
  containers: [{name: app}]
traffic: {timeout: 5s, hits: [{name: a, path: /a}, {name: b, path: /b}]}
scenarios:
  - {name: short, kind: ramp, from: 50/s, warmup: 5s, stages: [{to: 50/s, for: 60s}]}
  - {name: soak, kind: soak, rate: 40/s, warmup: 9s, for: auto}
  - {name: night, kind: soak, rate: 5/s, warmup: 1s, for: 30s}
slos: [errors < 1%, p99 < 200ms]
check: {fail_on_change: true, accepted_growth: 10Mi, max_speedup: 10}
`

func fileOf(t *testing.T, text string) scenarios.File {
	t.Helper()
	file, err := scenarios.Read("scenarios.yaml", []byte(text), scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestWeakenings(t *testing.T) {
	for _, c := range []struct{ from, to, key, says string }{
		{"2ms", "9ms", "", ""},
		{"rate: 40/s", "rate: 80/s", "", ""},
		{"name: soak", "name: peak", "", ""},
		{"p99 < 200ms", "p99 < 100ms", "", ""},
		{"path: /b}", "path: /b}, {name: c, path: /c}", "", ""},
		{"rate: 40/s", "rate: 10/s", "scenarios", "falls from 40/s to 10/s"},
		{"for: auto", "for: 20s", "scenarios", "turns the leak test off"},
		{"for: 60s", "for: 20s", "scenarios", "short is judged for"},
		{"  - {name: night", "#", "scenarios", "night is removed"},
		{"p99 < 200ms", "p99 < 2s", "slos", "p99 < 200ms"},
		{"errors < 1%, ", "", "slos", "errors < 1%"},
		{", {name: b, path: /b}", "", "traffic.hits", "b is removed"},
		{"path: /a}", "path: /a, weight: 100}", "traffic.hits", "b is sent far less often"},
		{"path: /b}", "path: /b, expect: {status: [200, 500]}}", "traffic.hits", "b accepts other replies"},
		{"path: /b}", "path: /b, body: short}", "traffic.hits", "b has another body"},
		{"timeout: 5s", "timeout: 50s", "traffic.timeout", "rises"},
		{"slos:", "tuning: {limits: [cpu]}\nslos:", "tuning.limits", "memory of app"},
		{"fail_on_change: true", "fail_on_change: false", "check.fail_on_change", "turned off"},
		{"10Mi", "1Gi", "check.accepted_growth", "1Gi"},
		{"max_speedup: 10", "max_speedup: 1", "check.max_speedup", "slow the leak test down"},
	} {
		got := Weakenings(fileOf(t, strongFile), fileOf(t, strings.Replace(strongFile, c.from, c.to, 1)))
		keys := strings.Join(lists.Map(got, func(f Finding) string { return f.Key }), " ")
		if keys != c.key || (c.key != "" && !strings.Contains(got[0].Text, c.says)) {
			t.Errorf("%q for %q gives %+v", c.to, c.from, got)
		}
	}
	if got := Weakenings(scenarios.File{}, fileOf(t, strongFile)); len(got) > 0 {
		t.Errorf("a new file gives %+v", got)
	}
}

// passes is a kind of check whose trials show nothing wrong.
type passes struct{ Release }

func (passes) assess(Goal, *Check, []trial.Trial) string { return "" }

func TestWhatIsKnownOfTheVersionBeforeDecides(t *testing.T) {
	weaker := Weakenings(fileOf(t, strongFile), fileOf(t, strings.Replace(strongFile, "40/s", "4/s", 1)))
	for _, c := range []struct {
		versus VersionBefore
		want   trial.Judgement
	}{
		{VersionBefore{Weakened: weaker}, trial.Fail},
		{VersionBefore{Stage: Unusable, WhyAlone: "there is no room"}, trial.Inconclusive},
		{VersionBefore{WhyNotBranch: "it was not built"}, trial.Inconclusive},
		{VersionBefore{Stage: Unusable, WhyAlone: "it did not work", CannotRun: true}, trial.Pass},
	} {
		if got := Conclude(Goal{Kind: passes{}, Versus: c.versus}, nil, nil); got.Judgement != c.want {
			t.Errorf("%+v gives %s: %s", c.versus, got.Judgement, got.Why)
		}
	}
}

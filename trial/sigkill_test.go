package trial

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// sigkilled is a trial in a cluster whose container ended with code 137 and the reason "Error", and held 63% of its limit.
func sigkilled(times int) (Goal, Step, Observation) {
	goal, step := probeGoal()
	goal.Limits = []Searched{{Limit{"app", Memory}, 8 << 20, 2 << 30}}
	o := passing()
	o.Containers[0].Source, o.Containers[0].Restarts = "kubelet", times
	for i := range times {
		o.Kills = append(o.Kills, Kill{Kind: UnknownKill, Container: "app", At: time.Duration(3+i) * time.Second, ExitCode: new(137)})
	}
	return goal, step, o
}

func TestSIGKILLWithoutAReason(t *testing.T) {
	for name, c := range map[string]struct {
		times  int
		change func(*Goal, *Observation)
		want   Mode // empty: inconclusive
		says   string
	}{
		"once, far from the limit": {1, func(*Goal, *Observation) {}, "", "unknown reason"},
		"once, near the limit": {1, func(_ *Goal, o *Observation) { o.Containers[0].WorkingSet = new(93 * scenarios.MiB) },
			OOM, "it used 97% of that limit"},
		"twice":                          {2, func(*Goal, *Observation) {}, OOM, "only exit code 137, and it was killed 2 times"},
		"at every start":                 {3, func(_ *Goal, o *Observation) { o.NeverReady, o.Load = true, nil }, OOMStart, "killed 3 times"},
		"twice with generous memory":     {2, func(g *Goal, _ *Observation) { g.Limits[0].Max = 96 << 20 }, "", "unknown reason"},
		"twice on this machine":          {2, func(_ *Goal, o *Observation) { o.Containers[0].Source = "" }, "", "unknown reason"},
		"twice without a code":           {2, func(_ *Goal, o *Observation) { o.Kills[0].ExitCode, o.Kills[1].ExitCode = nil, nil }, "", "unknown reason"},
		"twice on a node without memory": {2, func(_ *Goal, o *Observation) { o.Invalid = []Doubt{{NodeDisturbed, "node a ran out of memory"}} }, "", "node a"},
	} {
		goal, step, o := sigkilled(c.times)
		c.change(&goal, &o)
		v := Judge(goal, step, o)
		if v.Mode != c.want || (v.Judgement == Inconclusive) != (c.want == "") || !strings.Contains(v.Why, c.says) {
			t.Errorf("%s: %s %s: %s", name, v.Judgement, v.Mode, v.Why)
		}
		if c.want != "" && (v.Culprit == nil || v.Culprit.Resource != Memory) {
			t.Errorf("%s: the culprit is %v", name, v.Culprit)
		}
	}
}

type sameObservation Observation

func (o sameObservation) RunTrial(context.Context, Step) (Observation, error) {
	return Observation(o), nil
}

func TestSIGKILLInTwoTrialsIsAnOOMKill(t *testing.T) {
	goal, step, o := sigkilled(1)
	trials, err := RunAll(t.Context(), goal, func(done []Trial) (Step, bool) { return step, len(done) < 2 }, sameObservation(o),
		func() time.Duration { return 0 }, func(Trial) error { return nil })
	if err != nil || trials[0].Verdict.Judgement != Inconclusive || trials[1].Verdict.Mode != OOM {
		t.Fatalf("%v, %+v", err, trials)
	}
	if k := trials[1].Observation.Kills[0]; k.Kind != OOMKill || k.Inferred == "" {
		t.Errorf("the record has %+v", k)
	}
	step.Settings = step.Settings.With(Limit{"app", Memory}, 200<<20)
	if got := step.After(trials[0]).KilledBefore; got != nil {
		t.Errorf("a kill at another limit counts: %v", got)
	}
}

func TestAKillThatTheCounterMissedIsCounted(t *testing.T) {
	goal, step, o := sigkilled(1)
	o.Kills[0].Kind, o.Containers[0].OOMKills = OOMKill, new(int64)
	got, err := RunTrial(t.Context(), goal, step, 1, sameObservation(o), func() time.Duration { return 0 })
	if err != nil {
		t.Fatal(err)
	}
	if kills := *got.Observation.Containers[0].OOMKills; kills != 1 {
		t.Errorf("%d OOM kills, want 1", kills)
	}
}

package reports

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

func TestAnUnfinishedSearchSuggestsTheTypedCommand(t *testing.T) {
	const typed = "plimsoll tune deploy/web -n shop --resume"
	for outcome, flags := range map[trial.Outcome]string{
		trial.Interrupted: "",
		trial.BudgetSpent: " --max-time 1h0m0s --max-trials 14",
	} {
		r := fixtures()["interrupted"]
		r.Saved.Resume, r.Result.Result.Outcome = typed, outcome
		r.Goal.Tuning.MaxTime, r.Goal.Tuning.MaxTrials = 30*time.Minute, 7
		if steps := nextSteps(r); len(steps) != 1 || steps[0].Command != typed+flags {
			t.Errorf("%v: %+v", outcome, steps)
		}
	}
}

func TestValuesThatStayAreNotRolledOut(t *testing.T) {
	p := proposed(1)
	for i, v := range p.Values {
		p.Values[i].New = v.Now
	}
	r := fixtures()["interrupted"]
	r.Result.Result.Settings, r.Result.Result.Untested = nil, &p
	text := string(render(t, textOnly, r))
	if !strings.Contains(text, "your values stay") || strings.Contains(text, "SETTING") ||
		strings.Contains(text, "plimsoll apply") {
		t.Error(text)
	}
}

func TestAnErrorIsNoInterruption(t *testing.T) {
	r := fixtures()["interrupted"]
	r.Result.Result.ByError, r.Result.Result.Why = true, "the cluster refuses the Pods"
	text := string(render(t, textOnly, r))
	if !strings.HasPrefix(text, "Stopped by an error") || !strings.Contains(text, "Next: correct the cause above") {
		t.Error(text)
	}
}

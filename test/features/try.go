package features

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// Outcome is what a place did with a feature.
type Outcome struct {
	Code    int
	Printed string
	// Report has no trials if the run wrote none.
	Report reports.Run
	// Created names what the run has made in that place, also if it is gone by now.
	Created string
}

const refusedCode, unconfirmedCode = 2, 3

func (o Outcome) blamesMachine() bool {
	return o.Code == unconfirmedCode && tier.Busy(o.Printed) && !strings.Contains(o.Printed, "can't be judged")
}

// Try tests each cell of a place. The refusals come first and alone, so that all that is created is theirs.
func Try(t *testing.T, place Place, run func(*testing.T, Feature) Outcome) {
	t.Helper()
	var machine sync.RWMutex
	for _, f := range table() {
		cell := f.cells[place]
		if cell.notOffered || cell.testedBy != "" {
			continue
		}
		t.Run(f.Name, func(t *testing.T) {
			if cell.refusal != "" {
				checkRefused(t, run(t, f), cell.refusal)
				return
			}
			if f.slow {
				tier.E2E(t)
			}
			t.Parallel()
			try := func(turn sync.Locker) Outcome {
				turn.Lock()
				defer turn.Unlock()
				return run(t, f)
			}
			o := try(machine.RLocker())
			if !f.isJudged(o) && o.blamesMachine() {
				t.Log("the other cells may have been the cause, so it runs again alone")
				o = try(&machine)
			}
			checkRan(t, f, o)
		})
	}
}

func checkRefused(t *testing.T, o Outcome, refusal string) {
	t.Helper()
	t.Log(o.Printed)
	if o.Code != refusedCode || !strings.Contains(o.Printed, refusal) {
		t.Errorf("exit code %d; want %d and %q", o.Code, refusedCode, refusal)
	}
	if o.Created != "" || len(o.Report.Trials) > 0 {
		t.Errorf("it ran %d trials, and created: %s", len(o.Report.Trials), o.Created)
	}
}

func checkRan(t *testing.T, f Feature, o Outcome) {
	t.Helper()
	t.Log(o.Printed)
	trials := o.Report.Trials
	if !slices.ContainsFunc(trials, func(x trial.Trial) bool { return f.worked(x.Observation) }) {
		t.Fatalf("exit code %d, and in none of %d trials did every request succeed", o.Code, len(trials))
	}
	if !strings.Contains(o.Printed, f.prints) {
		t.Errorf("it does not print %q", f.prints)
	}
	if f.resumes && o.Report.Goal.ResumedAt == 0 {
		t.Error("the search began anew")
	}
	switch {
	case f.isJudged(o):
	case o.blamesMachine():
		tier.SkipBusy(t, "the requests succeeded, but the run has no verdict")
	default:
		t.Errorf("exit code %d; a trial passed: %t", o.Code, slices.ContainsFunc(trials, hasPassed))
	}
}

func (f Feature) isJudged(o Outcome) bool {
	outOfBudget := o.Code == unconfirmedCode && f.Command != "" // a search has too small a one to end
	return (o.Code == 0 || outOfBudget) && slices.ContainsFunc(o.Report.Trials, hasPassed)
}

func (f Feature) worked(o trial.Observation) bool {
	if f.IsJob() {
		return o.Job != nil
	}
	if f.SecondContainer && len(o.Containers) < 2 {
		return false
	}
	if o.Load == nil || o.Load.Hits == 0 || o.Load.Outcomes["ok"] != o.Load.Hits {
		return false
	}
	return !slices.ContainsFunc(o.Load.Kinds, func(k trial.KindLoad) bool { return k.OK == 0 })
}

// skipIfBusy is for a first run, on which the second one rests.
func skipIfBusy(t *testing.T, o Outcome) {
	t.Helper()
	if !slices.ContainsFunc(o.Report.Trials, hasPassed) && tier.Busy(o.Printed) {
		tier.SkipBusy(t, "no trial of the first run passed")
	}
}

func hasPassed(x trial.Trial) bool { return x.Verdict.Judgement == trial.Pass }

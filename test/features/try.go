package features

import (
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/tier"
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

// Try tests each cell of a place. The refusals come first and alone, so that all that is created is theirs.
func Try(t *testing.T, place Place, run func(*testing.T, Feature) Outcome) {
	t.Helper()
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
			checkRan(t, f, run(t, f))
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

// checkRan needs no quiet machine: the replies of picky show that a feature works, whatever the verdict is.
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
	passed := slices.ContainsFunc(trials, hasPassed)
	switch {
	case o.Code == 0 && passed:
	case o.Code == unconfirmedCode && tier.Busy(o.Printed) && !strings.Contains(o.Printed, "can't be judged"):
	case o.Code == unconfirmedCode && passed && f.Command != "": // a search has too small a budget to end
	default:
		t.Errorf("exit code %d; a trial passed: %t", o.Code, passed)
	}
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

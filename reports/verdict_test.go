package reports

import (
	"io"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// healthyRun is a search of one container whose memory has settled, by a user who may not read VPAs.
func healthyRun() Run {
	r := fixtureRun()
	r.Result.Result.Advice, r.Result.Result.Notes = nil, []string{"not checked, because you may not read them: VPAs"}
	r.Compat = &Compat{Report: autoscaling.Report{Findings: []autoscaling.Finding{{Rule: "R14", Severity: autoscaling.Info, Why: "a resize in place"}},
		Unchecked: []autoscaling.Unchecked{{Rule: "R1", Kind: autoscaling.VPAs, Why: "forbidden", Matters: true}}}}
	setGrowth(r, trial.Flat)
	return r
}

func setGrowth(r Run, trend trial.Trend) {
	for i := range r.Trials {
		r.Trials[i].Verdict.Growth = []trial.Growth{{Metric: metric.MemoryUse, Container: "app", Trend: trend}}
	}
}

func wantFits(t *testing.T, text string, lines, columns int) {
	t.Helper()
	for line := range strings.Lines(text) {
		if lines--; lines < 0 || ansi.StringWidth(strings.TrimSuffix(line, "\n")) > columns {
			t.Fatalf("%q is beyond the last line, or wider than %d columns:\n%s", line, columns, text)
		}
	}
}

func TestAHealthyResultIsShortAndHasNoWarning(t *testing.T) {
	for _, r := range []Run{healthyRun(), firstRun(t, 512<<20), capacityRun(t)} {
		text := string(render(t, textOnly, r))
		wantFits(t, text, 14, 100) // the program adds the path of the report
		if strings.Contains(text, "warning") || !strings.Contains(text, " a month") && r.Capacity == nil || !strings.Contains(text, "\nNext: ") {
			t.Errorf("want the money and the next step, and no warning:\n%s", text)
		}
	}
}

func TestDetailsAreInEveryLongFormat(t *testing.T) {
	for name, format := range map[string]func(io.Writer, Run) error{"verbose": verbose, "markdown": Markdown, "html": HTML, "json": JSON} {
		for _, detail := range []string{"you may not read them: VPAs", "a resize in place", "forbidden", "other kinds of nodes"} {
			if !strings.Contains(string(render(t, format, healthyRun())), detail) {
				t.Errorf("%s lacks %q", name, detail)
			}
		}
	}
}

func TestWhatWeakensAVerdictIsInItsFirstLine(t *testing.T) {
	for want, weaken := range map[string]func(*Run){
		"a memory leak is not ruled out":         func(r *Run) { setGrowth(*r, trial.Unclear) },
		"memory still grows":                     func(r *Run) { setGrowth(*r, trial.Grows) },
		"only for assumed traffic":               func(r *Run) { r.File.Traffic.Assumed = []string{scenarios.AssumedRate} },
		"they may be larger than needed":         func(r *Run) { r.Result.Result.Outcome = trial.BudgetSpent },
		"the load above the peak was not tested": addUnjudgedTrialAbovePeak,
		"the trial with the autoscalers": func(r *Run) {
			r.Compat.Coexistence = &autoscaling.Coexistence{Judgement: trial.Fail}
		},
		"production was not compared": func(r *Run) { r.Production = &trial.Production{Lines: []string{"not compared"}} },
		"the cluster's settings have": func(r *Run) { r.Result.Result.Conflicts = []trial.Conflict{{Rule: "R15"}} },
	} {
		r := healthyRun()
		weaken(&r)
		if first, _, _ := strings.Cut(string(render(t, textOnly, r)), "\n"); !strings.Contains(first, ", but "+want) {
			t.Errorf("%q lacks %q", first, want)
		}
	}
}

func TestOnlyUsableValuesLeadToApply(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Run)
		apply  bool
	}{
		"confirmed":     {func(*Run) {}, true},
		"not confirmed": {func(r *Run) { r.Result.Result.Verified, r.Result.Result.Outcome = false, trial.NotConfirmed }, false},
		"assumed":       {func(r *Run) { r.File.Traffic.Assumed = []string{scenarios.AssumedPath} }, false},
		"a conflict":    {func(r *Run) { r.Result.Result.Conflicts = []trial.Conflict{{New: true}} }, false},
		"it grows":      {func(r *Run) { setGrowth(*r, trial.Grows) }, false},
		"the HPA fails": {func(r *Run) {
			r.Compat.Coexistence = &autoscaling.Coexistence{Judgement: trial.Fail}
		}, false},
	} {
		r := healthyRun()
		r.File.Workload.Kind = scenarios.Kubernetes
		c.change(&r)
		if text := string(render(t, textOnly, r)); strings.Contains(text, "Next: plimsoll apply") != c.apply || !strings.Contains(text, "Next: ") {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}

func TestTheLinesOfATrialAreShort(t *testing.T) {
	for _, r := range []Run{fixtureRun(), hostileRun()} {
		for _, tr := range r.Trials {
			tr.Verdict.Why = "the cause;" + strings.Repeat(" 試験", 100)
			wantFits(t, TrialSummary(r.Goal, tr, nil), 7, 120)
		}
	}
}

func addUnjudgedTrialAbovePeak(r *Run) {
	above := trial.Trial{Step: trial.Step{Purpose: trial.Scaling}, Verdict: trial.Verdict{Judgement: trial.Inconclusive}}
	r.Trials = append(r.Trials, above)
}

func TestEachTroubleStandsOnce(t *testing.T) {
	for fact, trouble := range map[string]func(*Run){
		"above the peak": addUnjudgedTrialAbovePeak,
		"web-2 was resized": func(r *Run) {
			r.Compat.Coexistence = &autoscaling.Coexistence{Judgement: trial.Fail,
				Checks: []autoscaling.Check{{Judgement: trial.Fail, Why: "Pod web-2 was resized"}}}
		},
		"drift": func(r *Run) {
			r.Envelope = &envelope.Envelope{Judgement: trial.Pass,
				Drift: &envelope.Drift{Point: envelope.Point{Hits: new(75.0)}, First: 100, Change: new(-0.25)}}
		},
	} {
		r := healthyRun()
		trouble(&r)
		if text := string(render(t, textOnly, r)); strings.Count(text, fact) != 1 || strings.Contains(text, "warning") {
			t.Errorf("want %q once, and no warning:\n%s", fact, text)
		}
	}
}

func TestWarningsAreWrappedAtSpaces(t *testing.T) {
	r := healthyRun()
	r.Warnings = []string{strings.Repeat("試験 with --ignore-production ", 12)}
	text := string(render(t, textOnly, r))
	if wantFits(t, text, 20, 100); strings.Count(text, "--ignore-production") != 12 {
		t.Errorf("a flag was split:\n%s", text)
	}
}

func TestTheSavingOfFewerPodsDependsOnTheHPA(t *testing.T) {
	r := healthyRun()
	r.Envelope = &envelope.Envelope{Judgement: trial.Pass, Trial: 1, ScaledBy: "HorizontalPodAutoscaler web",
		Rows:  []envelope.Row{{Choice: &envelope.Choice{Shape: envelope.Shape{Replicas: 1}, Price: new(3.0)}}},
		Today: &envelope.Choice{Shape: envelope.Shape{Replicas: 2}, Price: new(4.0)}}
	if text := string(render(t, textOnly, r)); !strings.Contains(text, "if minReplicas allows 1. Apply leaves the replicas to HPA web.") {
		t.Error(text)
	}
}

func TestTheVerdictNamesWhatAWorkerOrAJobMayHide(t *testing.T) {
	worker, job := healthyRun(), healthyRun()
	worker.File.Traffic.Queue, job.Goal.Job = &scenarios.Queue{TakenIsDone: true}, &scenarios.Job{MayLackData: true}
	for want, r := range map[string]Run{"but failed messages may count as done": worker, "but the copy may have had no work": job} {
		if verdict := documentOf(r).Verdict; !strings.Contains(verdict, want) {
			t.Errorf("%q lacks %q", verdict, want)
		}
	}
}

func TestCheckOfLevelMemoryHasNoCaveatInItsHeadline(t *testing.T) {
	for perHour, wantsCaveat := range map[float64]bool{0: false, 2 * trial.LeastLeak: true} {
		r := checkedRun()
		r.Check.Judgement = trial.Pass
		r.Check.Findings = nil
		setGrowth(r, trial.Unclear)
		for i := range r.Trials {
			r.Trials[i].Step.Settle = &trial.Settle{}
			r.Trials[i].Verdict.Growth[0].PerHour = &perHour
		}
		if got := headline(r); strings.Contains(got, "leak") != wantsCaveat {
			t.Errorf("with a growth of %.0f bytes an hour, the headline is %q", perHour, got)
		}
	}
}

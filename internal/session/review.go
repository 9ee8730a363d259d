package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// review is what a run knows of its answer besides the verdicts of its trials. verdict.go decides from it.
type review struct {
	// live compares the values with the usage of the live Pods.
	live live.Review
	// cost compares the cost of a request with production. It is nil if that cost is not known.
	cost *trial.Production
	// historyFailure says why the Prometheus that the user has named has not answered, or is empty.
	historyFailure string
	// rareFailure says how a rare request has failed at the values, or is empty.
	rareFailure string
	// unjudgedAbovePeak says why the trial above the peak rate was inconclusive, or is empty.
	unjudgedAbovePeak string
	// addedPods is how many more Pods the HPA would have run with the values.
	addedPods int
	// lacksAdviceSoak is true if an error has ended the soak with other settings of the runtimes.
	lacksAdviceSoak bool
	// application is the result of the application that the workload belongs to. It is nil until that is decided.
	application *trial.Result
}

// reviewValues holds recommended values against what their trials can't show: drift, the machines, and the workload
// that serves users. It adds warnings and notes to values, and changes no value. The testbed has to be open.
func (r *run) reviewValues(ctx context.Context, trials []trial.Trial, values *trial.Result) (v review) {
	if r.bed.Simulated {
		return v
	}
	v.historyFailure = r.evidence.HistoryFailure
	if last := len(trials) - 1; last >= 0 && trials[last].Step.Purpose == trial.Scaling {
		if above := trials[last].Verdict; above.Judgement == trial.Inconclusive {
			v.unjudgedAbovePeak = above.Why
		}
	}
	values.OnlyTested = slices.ContainsFunc(values.Parts, func(p trial.Result) bool { return p.OnlyTested })
	if len(r.members) == 0 {
		addDrift(r.goal(), trials, values)
	}
	if len(r.members) == 0 && values.Settings != nil {
		v.live = r.evidence.Review(trials, *values)
		values.OnlyTested = v.live.OnlyTested
		values.Warnings = append(values.Warnings, v.live.Warnings...)
		values.Notes = append(values.Notes, v.live.Notes...)
		note := r.evidence.DescribeCPUPerRequest(r.bed.Goal, trials)
		if note != "" && values.Verified && v.live.Doubt == "" {
			values.Notes = append(values.Notes, note)
		}
	}
	passed := func(t trial.Trial) bool { return t.Verdict.Judgement == trial.Pass }
	if first, found := lists.Find(trials, passed); found {
		v.rareFailure = runner.RareFailure(first, values.At(trials))
	}
	if r.bed.Deployed != nil {
		machine, warnings := r.describeNodes(ctx, trials)
		v.cost = r.compareRequestCost(trials, values)
		values.Machine = &machine
		values.Production = v.cost
		values.Warnings = append(values.Warnings, warnings...)
	}
	return v
}

// reviewReport is reviewValues for a check or a capacity, which keeps the values that the workload has.
func (r *run) reviewReport(ctx context.Context, trials []trial.Trial, report *reports.Run) review {
	if r.bed.Deployed == nil {
		return review{}
	}
	machine, warnings := r.describeNodes(ctx, trials)
	report.Machine.NodeKind = machine.NodeKind
	report.Machine.Processor = machine.Processor
	report.Production = r.compareRequestCost(trials, nil)
	report.Warnings = slices.Concat(report.Warnings, warnings)
	return review{cost: report.Production, historyFailure: r.evidence.HistoryFailure}
}

// addDrift warns if the same requests have cost more CPU in one trial than in another, by more than the headroom.
func addDrift(goal trial.Goal, trials []trial.Trial, result *trial.Result) {
	d := trial.DriftOf(trials, goal.Before)
	result.Drift = d
	headroom := goal.Tuning.Headroom.CPU
	if d == nil || d.Ratio() <= headroom || !goal.Derives(trial.Limit{Container: d.Container, Resource: trial.CPU}) {
		return
	}
	const text = "the same requests cost %s %s more CPU in trial %d than in trial %d, which is more than the " +
		"headroom of %s: the machine or the service is not steady; raise tuning.headroom.cpu and " +
		"tuning.headroom.cpu_request"
	result.Warnings = append(result.Warnings,
		fmt.Sprintf(text, d.Container, units.Percent(d.Ratio()), d.MostTrial, d.LeastTrial, units.Percent(headroom)))
}

// describeNodes returns the kind of machine that the trials ran on, and a warning if the workload also runs on others.
func (r *run) describeNodes(ctx context.Context, trials []trial.Trial) (machine trial.Machine, warnings []string) {
	machine = r.bed.Machine()
	if nodes := r.bed.Nodes; nodes != nil && len(trials) > 0 {
		machine.NodeKind = strings.Join(nodes.TestedKinds(), ", ")
		machine.Processor = nodes.Processors(ctx)
		if text := nodes.UntestedKinds(ctx); text != "" {
			warnings = append(warnings, text)
		}
	}
	return machine, warnings
}

// compareRequestCost compares what a request has cost in the trials with production. It returns nil if either is not
// known. values is nil unless the command recommends values.
func (r *run) compareRequestCost(trials []trial.Trial, values *trial.Result) *trial.Production {
	if len(trials) == 0 {
		return nil
	}
	test := production.Test{Goal: r.goal(), Trials: trials, Result: values}
	if r.bed.Nodes != nil {
		test.NodeKinds = r.bed.Nodes.TestedKinds()
	}
	return r.evidence.CompareRequestCost(test)
}

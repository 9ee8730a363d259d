package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/trial"
)

// answer is what a command has concluded from its trials.
type answer interface {
	// values is nil if the command recommends none.
	values() *trial.Result
	add(surroundings)
	// doubt takes back a confirmation or a pass.
	doubt(why string)
}

// surroundings are what an answer says of its machine and of production.
type surroundings struct {
	machine    trial.Machine
	production *trial.Production
	warnings   []string
}

// finish holds an answer against what its trials can't show: drift, the machines, and the workload that serves users. It changes no
// value. Every command calls it once, while the testbed is still open.
func (r *run) finish(ctx context.Context, trials []trial.Trial, a answer) {
	b, values := r.bed, a.values()
	if values != nil && !b.simulated && len(r.members) == 0 {
		addDrift(r.contents.Header.Goal, trials, values)
	}
	if values != nil && !b.simulated {
		r.reviewAgainstProduction(trials, a)
		if at := slices.IndexFunc(trials, func(t trial.Trial) bool { return t.Verdict.Judgement == trial.Pass }); at >= 0 {
			if why := runner.RareFailure(trials[at], values.At(trials)); why != "" {
				a.doubt(why)
			}
		}
	}
	if b.deployed == nil {
		return
	}
	s := r.surroundings(ctx, trials, values)
	a.add(s)
	if s.production != nil && s.production.Cause != "" {
		a.doubt(fmt.Sprintf("the trials passed, but production costs more than they did, probably because of the %s", s.production.Cause))
	}
}

func addDrift(goal trial.Goal, trials []trial.Trial, result *trial.Result) {
	result.Drift = trial.DriftOf(trials, goal.Before)
	if d := result.Drift; d != nil && d.Ratio() > goal.Tuning.Headroom.CPU && goal.Derives(trial.Limit{Container: d.Container, Resource: trial.CPU}) {
		result.Warnings = append(result.Warnings, fmt.Sprintf("the same requests cost %s %s more CPU in trial %d than in trial %d, which is more than the headroom of %s: "+
			"the machine or the service is not steady; raise tuning.headroom.cpu and tuning.headroom.cpu_request", d.Container, units.Percent(d.Ratio()), d.MostTrial, d.LeastTrial, units.Percent(goal.Tuning.Headroom.CPU)))
	}
}

func (r *run) surroundings(ctx context.Context, trials []trial.Trial, values *trial.Result) surroundings {
	s := surroundings{machine: r.bed.machine()}
	if len(trials) == 0 {
		return s
	}
	var kinds []string
	if n := r.bed.nodes; n != nil {
		kinds = n.TestedKinds()
		s.machine.NodeKind, s.machine.Processor = strings.Join(kinds, ", "), n.Processors(ctx)
		if text := n.UntestedKinds(ctx); text != "" {
			s.warnings = append(s.warnings, text)
		}
	}
	test := production.Test{Goal: r.contents.Header.Goal, Trials: trials, Result: values, NodeKinds: kinds}
	s.production = r.evidence.CompareRequestCost(test)
	return s
}

// recommended is the answer of tune and envelope.
type recommended struct{ *trial.Result }

func (a recommended) values() *trial.Result { return a.Result }

func (a recommended) add(s surroundings) {
	a.Machine, a.Production, a.Warnings = &s.machine, s.production, append(a.Warnings, s.warnings...)
}

func (a recommended) doubt(why string) {
	if a.Verified {
		unconfirm(a.Result, why)
	}
}

func unconfirm(result *trial.Result, why string) {
	result.Verified, result.Outcome, result.Why, result.Covered, result.NotCovered = false, trial.NotConfirmed, why, "", ""
}

// judged is the answer of check and capacity, which keep the values that the workload has.
type judged struct{ *Result }

func (judged) values() *trial.Result { return nil }

func (a judged) add(s surroundings) {
	report := &a.Report
	report.Machine.NodeKind, report.Machine.Processor = s.machine.NodeKind, s.machine.Processor
	report.Production, report.Warnings = s.production, slices.Concat(report.Warnings, s.warnings)
}

func (a judged) doubt(why string) {
	if a.Judgement != trial.Pass {
		return
	}
	a.Judgement = trial.Inconclusive
	if c := a.Report.Check; c != nil {
		c.Judgement, c.Why = trial.Inconclusive, why
	}
	if c := a.Report.Capacity; c != nil {
		c.Judgement, c.Why = trial.Inconclusive, why
	}
}

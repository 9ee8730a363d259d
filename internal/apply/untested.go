package apply

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// NotTested is the refusal of values from production alone. what is like "the values of deploy/web".
func NotTested(what string) error {
	return fault.WithRemedy(fmt.Errorf("nothing is applied: %s rest on production alone, and are not tested", what),
		fault.Allow("test them with \"plimsoll tune\", or to apply them anyway,", AllowUntested))
}

// FromProposal is Read for values that no test has confirmed. They get the report of a search without trials, so that
// they meet the same checks as tested ones.
func FromProposal(p trial.Proposal, namespace string, allow []string) (Whole, error) {
	if p.Missing != "" {
		return Whole{}, fmt.Errorf("%s has no values: %s", p.Object(), p.Missing)
	}
	if !slices.Contains(allow, AllowUntested) {
		return Whole{}, NotTested("the values of " + p.Object())
	}
	found := trial.Result{Outcome: trial.NotMeasured, Settings: p.Settings(), Untested: &p}
	found.Autoscalers, found.Conflicts = p.Autoscalers, p.Conflicts
	run := reports.Run{Started: p.Made, Origin: p.Origin, Result: &trial.Step{Result: &found}}
	run.File.Workload = scenarios.Workload{Kind: scenarios.Kubernetes, Namespace: p.Namespace, Object: p.Object()}
	run.Goal = trial.Goal{Before: p.Today(), Replicas: 1, Pods: p.Replicas}
	for _, l := range p.Changed() {
		run.Goal.Limits = append(run.Goal.Limits, trial.Searched{Limit: l})
	}
	r := Result{Report: run, Settings: searchedSettings(run), Allow: allow}
	err := r.setTarget("the proposal for "+p.Object(), namespace)
	return Whole{Report: run, Results: []Result{r}}, err
}

// Untested is nil if a test has confirmed the result.
func (r Result) Untested() *trial.Proposal { return r.Report.Result.Result.Untested }

// Proposal has the values of the result, with what they rest on.
func (r Result) Proposal() trial.Proposal {
	if p := r.Untested(); p != nil {
		return *p
	}
	t := r.Target
	p := reports.ProposalOf(r.Report, trial.Proposal{Namespace: t.Namespace, Kind: t.Name, Name: t.Object})
	for i, v := range p.Values {
		if today, isLeft := r.leaves(v); isLeft {
			p.Values[i] = today
		}
	}
	return p
}

// measured is what the targets of autoscalers have to fit.
func (r Result) measured() *autoscaling.Measured {
	if p := r.Untested(); p != nil {
		return autoscaling.FromProposal(*p)
	}
	return autoscaling.FromTrials(r.Report.File, r.Report.Trials, *r.Report.Result.Result)
}

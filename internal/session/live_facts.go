package session

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/trial"
)

// withLiveFacts is a runner that adds to each observation what production has shown so far, so that the confirming
// trials run at values that cover production's usage.
type withLiveFacts struct {
	trial.Runner
	run *run
}

// RunTrial runs the trial, reads the live Pods during and after it, and adds the facts to the observation.
func (w withLiveFacts) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	collectors := w.run.collectorsOfCopies()
	stopPolling := evidence.PollUsage(ctx, collectors)
	o, err := w.Runner.RunTrial(ctx, step)
	stopPolling()
	w.run.addToEvidence(o)
	if ctx.Err() == nil {
		for _, c := range collectors {
			c.ReadAfterTrial(ctx, step)
		}
	}
	o.Live = w.run.liveFacts()
	return o, err
}

// collectorsOfCopies returns the collectors of the workloads that are tested in a copy. The trials leave the live Pods
// of those workloads alone, so the Pods can still be read.
func (r *run) collectorsOfCopies() []*evidence.Collector {
	var collectors []*evidence.Collector
	for _, one := range append([]*run{r}, r.members...) {
		if one.kindOf(one.bed.file.Workload).onePod {
			collectors = append(collectors, one.evidence)
		}
	}
	return collectors
}

// resumedTrials returns the trials of the log, and gives the last of them the facts that production shows today. The
// search may end without a new trial, and the logs of earlier versions know nothing of production.
func (r *run) resumedTrials(ctx context.Context) []trial.Trial {
	trials := slices.Clone(r.contents.Trials)
	for i := range trials {
		r.addToEvidence(trials[i].Observation)
		if r.Uncompared {
			trials[i].Observation.Live = nil
		}
	}
	if len(trials) == 0 {
		return trials
	}
	for _, c := range r.collectorsOfCopies() {
		c.ReadAfterResume(ctx)
	}
	if facts := r.liveFacts(); len(facts) > 0 {
		trials[len(trials)-1].Observation.Live = facts
	}
	return trials
}

// addToEvidence adds what a trial has observed, such as a JVM, to the evidence about production. Each workload of an
// application gets its own part of the observation.
func (r *run) addToEvidence(o trial.Observation) {
	if len(r.members) == 0 {
		r.evidence.Live.AddTrial(o)
	}
	for i, m := range r.members {
		w := r.contents.Header.Goal.Application.Workloads[i]
		m.evidence.Live.AddTrial(trial.Observation{
			Programs: trial.OwnOf(w, o.Programs, func(p *trial.Program) *string { return &p.Container }),
			JVMs:     trial.OwnOf(w, o.JVMs, func(container *string) *string { return container }),
			Live:     trial.OwnOf(w, o.Live, containerOf),
		})
	}
}

// liveFacts returns what production has shown so far. For an application it returns the facts of all workloads.
func (r *run) liveFacts() (all []trial.LiveUse) {
	if len(r.members) == 0 && r.RaiseOnly {
		return r.keepingToday(r.evidence.Live.Facts())
	}
	if len(r.members) == 0 {
		return r.evidence.Live.Facts()
	}
	for i, m := range r.members {
		w := r.contents.Header.Goal.Application.Workloads[i]
		all = append(all, trial.QualifiedIn(w, m.liveFacts(), containerOf)...)
	}
	return all
}

// containerOf returns a pointer to the container name of a fact, through which the workload's name is added or removed.
func containerOf(use *trial.LiveUse) *string { return &use.Container }

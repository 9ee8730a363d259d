package session

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/trial"
)

// newCollector returns the collector that reads production for the workload of bed.
func (s *session) newCollector(tested *subject.Subject, bed *testbed.Testbed) *evidence.Collector {
	return evidence.NewCollector(s.Production(),
		evidence.Tested{Testbed: *bed, FilePath: tested.Path, Pods: tested.Pods, IsRelease: s.Next != nil})
}

// readProduction reads what a request costs in production, and what the live Pods use, before the first trial changes
// anything.
func (r *run) readProduction(ctx context.Context) error {
	remarks, err := r.evidence.ReadRequestCost(ctx, r.plan.Command, r.plan.Search)
	if err != nil {
		return err
	}
	r.bed.Warnings = append(r.bed.Warnings, remarks.Warnings...)
	r.bed.Notes = append(r.bed.Notes, remarks.Notes...)
	if r.comparesWithProduction() && len(r.bed.Members) == 0 {
		r.history = r.evidence.ReadBeforeTrials(ctx, r.plan.Command)
	}
	return r.coverAssumedTraffic(ctx)
}

// coverAssumedTraffic reads what the live Pods use if the traffic is assumed, because that traffic may be far too
// light. A command that is not a search takes that usage as the minimum of each limit.
func (r *run) coverAssumedTraffic(ctx context.Context) (err error) {
	if len(r.bed.File.Traffic.Assumed) == 0 {
		return nil
	}
	if !r.comparesWithProduction() || len(r.bed.Members) > 0 {
		r.evidence.ReadCurrentUsage(ctx)
	}
	if r.bed.Deployed != nil && !r.plan.Search {
		r.bed.Goal, err = r.evidence.RaiseMinimums(r.bed.Goal)
	}
	return fault.BadInput(err)
}

// comparesWithProduction reports whether the run holds its values against what the live Pods have needed.
func (r *run) comparesWithProduction() bool { return r.plan.Recommends() || r.Next != nil }

// collectorsOfCopies returns the collectors of the workloads that are tested in a copy. The trials leave the live Pods
// of those workloads alone, so the Pods can still be read.
func (r *run) collectorsOfCopies() []*evidence.Collector {
	var collectors []*evidence.Collector
	for _, one := range append([]*run{r}, r.members...) {
		if one.TestsCopy(one.bed.File.Workload) {
			collectors = append(collectors, one.evidence)
		}
	}
	return collectors
}

// resumedTrials returns the trials of the log, and gives the last of them the facts that production shows today. The
// search may end without a new trial.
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

// watchedUsage returns what the live Pods have used during the trials.
func (r *run) watchedUsage() (all []trial.LiveUse) {
	for _, l := range r.bed.Goal.Limits {
		if use := r.evidence.Live.Usage(l.Limit); use.Amount > 0 {
			all = append(all, use)
		}
	}
	return all
}

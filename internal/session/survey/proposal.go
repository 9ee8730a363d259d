package survey

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// propose says in Missing what keeps the workload from getting values.
func (w workload) propose(ctx context.Context) (p trial.Proposal, past ranking.Past) {
	t, s := w.Original(), w.around
	p = trial.Proposal{Namespace: t.Namespace, Kind: t.Name, Name: t.Object, Replicas: w.Serving().OriginalReplicas()}
	p.Injected, p.InjectedRequests = w.Injected()
	p.History = w.history.Charts
	p.Values = trial.UnchangedValues(deployed.SettingsIn(w.Template().Spec), "")
	goal, err := w.goal(s)
	if err := cmp.Or(w.unread, err); err != nil {
		p.Missing = err.Error()
		return p, past
	}
	p.Origin, p.Currency = s.Origin, goal.Tuning.Prices.Currency
	evidence := w.readEvidence(ctx, goal, s)
	keepLimitsOfRuntimes(evidence, s)
	keepConfirmedLimits(evidence, w.decision.Confirmed)
	if evidence.KnowsUsage() {
		w.leaveWhatAddsPods(evidence, p)
	}
	untested := evidence.Untested()
	past = ranking.Past{Facts: slices.Concat(untested.Facts, w.history.Peaks), Throttled: w.history.Throttled}
	p.WorthATest, p.Warnings = untested.WorthATest, slices.Concat(untested.Gaps, untested.Warnings)
	if !evidence.KnowsUsage() {
		if p.Missing = w.howToGetEvidence(evidence); p.Missing == w.history.Unusable { // the gaps would repeat it
			p.Warnings = untested.Warnings
		}
		return p, past
	}
	p = w.withValues(p, untested, goal)
	for _, m := range goal.Minimums {
		today := cmp.Or(goal.Before.Request(m.Limit), goal.Before.Limit(m.Limit))
		p.BelowMinimum = p.BelowMinimum || today < min(m.Amount, p.Settings().Request(m.Limit))
	}
	fitted := autoscaling.Fit(s, autoscaling.FromProposal(p))
	p.Conflicts = fitted.Conflicts
	if len(p.Changed()) > 0 {
		p.Autoscalers = fitted.Changes
	}
	w.addSaving(&p, goal, untested.HopedRequests)
	return p, past
}

// lastKill is zero if there was none.
func lastKill(past ranking.Past, now time.Time) (last time.Time) {
	for _, fact := range past.Facts {
		if at := now.Add(-fact.Ago); fact.Kind == trial.LiveKilled && at.After(last) {
			last = at
		}
	}
	return last
}

func (w workload) withValues(p trial.Proposal, untested live.Untested, goal trial.Goal) trial.Proposal {
	p.Values, p.Usage = withUntuned(untested.Values, goal), untested.Usage
	for _, d := range w.history.Demands {
		if slices.Contains(p.Injected, d.Container) {
			p.Usage = append(p.Usage, d.LiveUse)
		}
	}
	return p
}

// leaveWhatAddsPods keeps the values by which the HPA would act earlier, if it then runs more Pods than it did.
func (w workload) leaveWhatAddsPods(e *live.Evidence, p trial.Proposal) {
	values := autoscaling.FromProposal(w.withValues(p, e.Untested(), e.Goal))
	addsPods := Replay(w.history, w.around, values).AddsPods()
	_, moves := autoscaling.Moves(w.around, values)
	for _, m := range moves {
		for _, l := range e.Goal.Limits {
			switch {
			case !m.Counts(l.Limit):
			case m.Before == 0 && m.After > 0:
				e.Leave(l.Limit, "its HPA lacks a request today, and would begin to act")
			case addsPods && m.After < m.Before:
				e.Leave(l.Limit, "with a new value, its HPA would run more Pods")
			}
		}
	}
}

// goal is within the LimitRanges. A quota that the new values would exceed shows as a conflict.
func (w workload) goal(s autoscaling.Snapshot) (trial.Goal, error) {
	goal, err := kube.GoalOf(w.Listed, w.from.File)
	if err != nil {
		return goal, err
	}
	goal.Heaps = w.Heaps(w.configMaps)
	goal.Tuning = w.from.Choices.Over(goal.Tuning)
	goal.Minimums = append(w.decision.Minimums(goal.Before), w.decision.ConfirmedRequests(goal.Before)...)
	return autoscaling.WithDefaults(autoscaling.WithPod(goal, s), s).Within(s.Ranges()...)
}

// keepLimitsOfRuntimes is for settings such as GOMEMLIMIT. They would have to change with a lower limit, and only a
// test can show that the service bears that.
func keepLimitsOfRuntimes(e *live.Evidence, s autoscaling.Snapshot) {
	proposed := trial.Proposal{Values: e.Untested().Values}.Settings()
	for _, c := range s.Workload.Containers {
		limits, _ := proposed.Of(c.Name)
		for _, advice := range runtimes.Overflowing(limits, c.Env, c.Command) {
			e.KeepLimit(c.Name, advice.Setting+" would not fit a lower limit")
		}
	}
}

// keepConfirmedLimits lets no memory limit fall below that of a load test.
func keepConfirmedLimits(e *live.Evidence, confirmed trial.Settings) {
	for _, v := range e.Untested().Values {
		tested := confirmed.Limit(v.Limit)
		if v.Resource == trial.Memory && v.Setting == trial.LimitSetting && v.New < tested && tested <= v.Now {
			e.KeepLimit(v.Container, owners.WhyConfirmed(v.Resource, tested))
		}
	}
}

// withUntuned has all values of all containers, in their order.
func withUntuned(tuned []trial.ProposedValue, goal trial.Goal) []trial.ProposedValue {
	all := trial.UnchangedValues(goal.Before, "not tuned")
	for i, v := range all {
		same := func(other trial.ProposedValue) bool { return other.Limit == v.Limit && other.Setting == v.Setting }
		if proposed, found := lists.Find(tuned, same); found {
			all[i] = proposed
		}
	}
	return all
}

// addSaving counts what the scheduler reserves, for as many Pods as an autoscaler has run on average.
func (w workload) addSaving(p *trial.Proposal, goal trial.Goal, hopedRequests map[string]int64) {
	pods := cmp.Or(Replay(w.history, w.around, autoscaling.FromProposal(*p)).Before, float64(goal.Pods))
	if p.Replicas == 0 { // it is asleep at this hour
		pods = w.history.MeanPods
	}
	saved := func(before, after trial.Settings) (cpu, memory float64) {
		cpuBefore, memoryBefore := policy.Scheduled(goal.Reserved, w.around.Admitted(before)).Requested()
		cpuAfter, memoryAfter := policy.Scheduled(goal.Reserved, w.around.Admitted(after)).Requested()
		gib, prices := float64(memoryBefore-memoryAfter)/float64(scenarios.GiB), goal.Tuning.Prices
		return pods * (cpuBefore - cpuAfter).Cores() * prices.Core, pods * gib * prices.GiB
	}
	cents := func(sum float64) float64 { return math.Round(100*sum) / 100 }
	cpu, memory := saved(p.Today(), p.Settings())
	p.Saving, p.Added = new(cents(cpu+memory)), cents(max(-cpu, 0)+max(-memory, 0))
	if cpu, memory := saved(p.Settings(), withMemoryRequests(p.Settings(), hopedRequests)); cents(cpu+memory) > 0 {
		p.TestCouldSave = new(cents(cpu + memory))
	}
}

// withMemoryRequests takes the requests by container.
func withMemoryRequests(settings trial.Settings, requests map[string]int64) trial.Settings {
	return lists.Map(settings, func(c trial.ContainerSettings) trial.ContainerSettings {
		c.MemoryRequest = cmp.Or(scenarios.Bytes(requests[c.Container]), c.MemoryRequest)
		return c
	})
}

// unlisted is a workload of which only its Pods are known, or one that runs to its end.
func unlisted(w ranking.Workload) trial.Proposal {
	p := trial.Proposal{Namespace: w.Namespace, Kind: w.Kind, Name: w.Name, Replicas: w.Replicas}
	var today trial.Settings
	for _, c := range w.Containers {
		today = append(today, trial.ContainerSettings{Container: c.Name, Resources: c.Resources})
	}
	p.Values = trial.UnchangedValues(today, "")
	switch {
	case ranking.Ends(w.Kind):
		p.Missing = `samples miss the peaks of a Job's runs; "plimsoll tune" measures them (docs/workers.md)`
	case w.Kind == "Node":
		p.Missing, p.Left = "it is a static Pod, which a file on its node defines", trial.LeftToManager
	case slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet", "Rollout", "ReplicaSet", "Pod"}, w.Kind):
		p.Missing = "it is no Deployment, StatefulSet, DaemonSet or Rollout that you may list"
	default:
		p.Missing = fmt.Sprintf("%s %s owns these Pods, so set their requests there", w.Kind, w.Name)
		p.Left = trial.LeftToManager
	}
	return p
}

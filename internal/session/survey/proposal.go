package survey

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// propose says in Missing what keeps the workload from getting values.
func (w workload) propose(ctx context.Context, around snapshot.Around) trial.Proposal {
	t := w.Original()
	p := trial.Proposal{Namespace: t.Namespace, Kind: t.Name, Name: t.Object, Replicas: w.OriginalReplicas()}
	p.Injected, p.InjectedRequests = w.Injected()
	p.History = w.history.Charts
	p.Values = trial.UnchangedValues(kube.SettingsIn(w.Template().Spec), "")
	s, err := around.Of(w.Object(), w.NewestPod())
	if err != nil {
		p.Missing = err.Error()
		return p
	}
	goal, err := w.goal(s)
	if err != nil {
		p.Missing = err.Error()
		return p
	}
	p.Origin, p.Currency = s.Origin, goal.Tuning.Prices.Currency
	evidence := w.readEvidence(ctx, goal, s)
	keepLimitsOfRuntimes(evidence, s)
	untested := evidence.Untested()
	p.WorthATest, p.Warnings = untested.WorthATest, untested.Warnings
	if !evidence.KnowsUsage() {
		p.Missing = w.howToGetEvidence(evidence)
		return p
	}
	p.Values, p.Usage = withUntuned(untested.Values, goal), untested.Usage
	for _, use := range w.history.Usage {
		if slices.Contains(p.Injected, use.Container) {
			p.Usage = append(p.Usage, use)
		}
	}
	fitted := autoscaling.Fit(s, autoscaling.FromProposal(p))
	p.Conflicts = fitted.Conflicts
	if len(p.Changed()) > 0 {
		p.Autoscalers = fitted.Changes
	}
	p.Saving = new(saving(p.Today(), p.Settings(), goal, s))
	if more := saving(p.Settings(), withMemoryRequests(p.Settings(), untested.HopedRequests), goal, s); more > 0 {
		p.TestCouldSave = &more
	}
	return p
}

// goal is within the LimitRanges. A quota that the new values would exceed shows as a conflict.
func (w workload) goal(s autoscaling.Snapshot) (trial.Goal, error) {
	goal, err := w.Goal(w.from.File)
	if err != nil {
		return goal, err
	}
	goal.Tuning.MemoryLimit = cmp.Or(w.from.MemoryLimit, goal.Tuning.MemoryLimit)
	return autoscaling.WithScalers(autoscaling.WithPod(goal, s), s).Within(s.Ranges()...)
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

// saving counts what the scheduler reserves. The replicas stay, because the HPA's new target sees to that.
func saving(before, after trial.Settings, goal trial.Goal, s autoscaling.Snapshot) float64 {
	price := func(settings trial.Settings) float64 {
		cpu, memory := policy.Scheduled(goal.Reserved, s.Admitted(settings)).Requested()
		prices := goal.Tuning.Prices
		return cpu.Cores()*prices.Core + float64(memory)/float64(scenarios.GiB)*prices.GiB
	}
	saved := (price(before) - price(after)) * float64(goal.Pods)
	return math.Round(100*saved) / 100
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
	p.Missing = "it is no Deployment, StatefulSet, DaemonSet or Rollout that you may list"
	if ranking.Ends(w.Kind) {
		p.Missing = `samples miss the peaks of a Job's runs; "plimsoll tune" measures them (docs/jobs.md)`
	}
	return p
}

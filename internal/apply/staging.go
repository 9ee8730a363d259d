package apply

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// TestedElsewhere reports whether the values go to another namespace than that of the test, or to another cluster.
// to is the workload in the cluster that gets them, or nil for a checkout, which does not say where it is deployed.
func (r Result) TestedElsewhere(to *trial.Origin) bool {
	tested := r.Report.File.Workload.Namespace
	if tested != "" && r.Target.Namespace != "" && r.Target.Namespace != tested {
		return true
	}
	was := r.Report.Origin
	return was != nil && to != nil && was.UID != to.UID && was.Server != to.Server
}

// mayLower reports whether the test knows enough of the workload that gets the values to lower any of those that
// its containers have now. A first limit counts as lower.
func (r Result) mayLower(to *trial.Origin, now trial.Settings) bool {
	release := r.Report.Goal.Release
	hasValues := func(c trial.ContainerSettings) bool { return c.Resources != scenarios.Resources{} }
	switch {
	case release == nil:
		return !r.TestedElsewhere(to)
	case len(release.Throwaway) > 0 && (!release.New || slices.ContainsFunc(now, hasValues)):
		return false // little data means little memory
	case release.ProductionHistory && cmp.Or(release.Namespace, r.Report.File.Workload.Namespace) == r.Target.Namespace:
		return true
	case release.Manifests != "" && to == nil:
		return release.New
	}
	return !r.TestedElsewhere(to)
}

const onlyRaises = "the test did not read this workload's history in production, so it only raises values"

// ForProduction returns r as it may be applied to the workload of s, whose containers have now. A test in staging shows
// what a version needs at least, but not what production's users and data add. So a value of the result is taken only
// if it is higher, and the workload keeps its other values. The error says that nothing is left to apply.
func (r Result) ForProduction(s autoscaling.Snapshot, now trial.Settings) (Result, error) {
	if slices.Contains(r.Allow, AllowCluster) || r.Untested() != nil {
		return r, nil
	}
	r.fromStaging = r.TestedElsewhere(s.Origin)
	if r.mayLower(s.Origin, now) {
		return r, nil
	}
	found := *r.Report.Result.Result
	goal := r.Report.Goal
	values := trial.UnchangedValues(r.Settings, "")
	var kept []trial.Limit
	var rising []trial.Searched
	for i, v := range values {
		searched, isSearched := lists.Find(goal.Limits, func(l trial.Searched) bool { return l.Limit == v.Limit })
		rises, limitRises := policy.Rises(goal, r.Settings, now, v.Limit)
		today := now.Request(v.Limit)
		if v.Setting == trial.LimitSetting {
			rises = limitRises
			today = now.Limit(v.Limit)
		}
		switch {
		case !isSearched || v.New == today:
		case rises:
			rising = lists.AppendNew(rising, searched)
		default:
			values[i].Now, values[i].New = today, today
			values[i].Why = "not lowered: " + onlyRaises
			r.left = append(r.left, values[i])
			kept = lists.AppendNew(kept, v.Limit)
		}
	}
	if len(kept) > 0 {
		if len(rising) == 0 {
			refusal := fmt.Errorf("nothing is applied: %s, and none is too low", onlyRaises)
			return r, fault.WithRemedy(refusal, fault.Allow("if production is like the test, to lower them",
				AllowCluster))
		}
		found = withoutWhatCountsOn(kept, found)
		found.Warnings = append(slices.Clone(found.Warnings), fmt.Sprintf("%s; --allow %s also sets %s as tested",
			onlyRaises, AllowCluster, strings.Join(lists.Map(kept, trial.Limit.String), " and ")))
		r.Settings = trial.Proposal{Values: values}.Settings()
		found.Settings = r.Settings
		r.Report.Goal.Limits = rising
	}
	if replicas := s.Workload.Replicas; replicas != nil && *replicas > r.Report.Replicas() && r.Report.Replicas() > 0 {
		found.Launch = nil
		found.Replicas = 0
	}
	r.Report.Result = &trial.Step{Result: &found}
	return r, nil
}

// leaves returns the value that the workload keeps in place of the tested value v, if ForProduction has left one.
func (r Result) leaves(v trial.ProposedValue) (today trial.ProposedValue, isLeft bool) {
	return lists.Find(r.left, func(l trial.ProposedValue) bool { return l.Limit == v.Limit && l.Setting == v.Setting })
}

// Confirms reports whether the workload gets this request or limit from a load test. Only such a value may be recorded
// as confirmed.
func (r Result) Confirms(l trial.Limit, setting string) bool {
	_, isLeft := r.leaves(trial.ProposedValue{Limit: l, Setting: setting})
	return r.Untested() == nil && r.Report.Goal.Derives(l) && !isLeft
}

// withoutWhatCountsOn returns found without the targets of autoscalers and the settings of runtimes that were chosen
// for the tested values of kept.
func withoutWhatCountsOn(kept []trial.Limit, found trial.Result) trial.Result {
	found.Autoscalers = nil
	found.Advice = slices.DeleteFunc(slices.Clone(found.Advice), func(a trial.RuntimeAdvice) bool {
		return slices.Contains(kept, trial.Limit{Container: a.Container, Resource: runtimes.ResourceOf(a)})
	})
	return found
}

// LowersAsNew reports whether r lowers one of the values in now only because the test took the workload for a new
// service, in another namespace than the one that gets the values.
func (r Result) LowersAsNew(now trial.Settings) bool {
	if release := r.Report.Goal.Release; release == nil || !release.New || !r.fromStaging {
		return false
	}
	return slices.ContainsFunc(r.Report.Goal.Limits, func(l trial.Searched) bool {
		return r.Settings.Request(l.Limit) < now.Request(l.Limit) || r.Settings.Limit(l.Limit) < now.Limit(l.Limit)
	})
}

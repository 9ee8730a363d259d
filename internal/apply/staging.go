package apply

import (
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

// Falls reports whether a request or limit of the result is below what the workload has now. A first limit counts as
// lower, unless it goes into a checkout whose container has no values at all.
func (r Result) Falls(l trial.Limit, setting string, now trial.Settings, inCheckout bool) bool {
	if c, _ := now.Of(l.Container); inCheckout && c.Resources == (scenarios.Resources{}) {
		return false
	}
	requestRises, limitRises := policy.Rises(r.Report.Goal, r.Settings, now, l)
	if setting == trial.LimitSetting {
		return !limitRises && r.Settings.Limit(l) != now.Limit(l)
	}
	return !requestRises && r.Settings.Request(l) != now.Request(l)
}

// ForProduction returns r as it may be applied to the workload of s, whose containers have now. unmeasured is nil if
// the result has measured that workload. A test of another workload shows what a version needs at least, but not what
// production's users and data add. So a value of the result is then taken only if it is higher, and the workload keeps
// its other values. The error says that nothing is left to apply. Untested values are left to the caller.
func (r Result) ForProduction(s autoscaling.Snapshot, now trial.Settings, unmeasured error) (Result, error) {
	r.unmeasured = unmeasured
	r = r.keepingReplicas(s)
	if r.WhyOnlyRaises() == nil {
		return r, nil
	}
	if s.Origin == nil && s.Workload.PodLevel != nil { // the edit of a checkout would remove the Pod's own requests
		return r, fmt.Errorf("nothing is applied, because spec.resources of the Pod might fall: %w", unmeasured)
	}
	if r.Untested() != nil {
		return r, nil
	}
	found := *r.Report.Result.Result
	goal := r.Report.Goal
	values := trial.UnchangedValues(r.Settings, "")
	var kept []trial.Limit
	var rising []trial.Searched
	for i, v := range values {
		searched, isSearched := lists.Find(goal.Limits, func(l trial.Searched) bool { return l.Limit == v.Limit })
		today := now.Request(v.Limit)
		if v.Setting == trial.LimitSetting {
			today = now.Limit(v.Limit)
		}
		switch {
		case !isSearched || v.New == today:
		case !r.Falls(v.Limit, v.Setting, now, s.Origin == nil):
			rising = lists.AppendNew(rising, searched)
		default:
			values[i].Now, values[i].New = today, today
			values[i].Why = "not lowered: " + unmeasured.Error()
			r.left = append(r.left, values[i])
			kept = lists.AppendNew(kept, v.Limit)
		}
	}
	if len(kept) > 0 {
		if len(rising) == 0 {
			return r, fmt.Errorf("nothing is applied: no value is too low, and the result only raises values: %w",
				unmeasured)
		}
		found = withoutWhatCountsOn(kept, found)
		found.Warnings = append(slices.Clone(found.Warnings), fmt.Sprintf("the result only raises %s: %s",
			strings.Join(lists.Map(kept, trial.Limit.String), " and "), fault.Message(unmeasured)))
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

// WhyOnlyRaises returns why ForProduction lets no value fall, or nil if values may fall.
func (r Result) WhyOnlyRaises() error {
	if slices.Contains(r.Allow, AllowCluster) {
		return nil
	}
	return r.unmeasured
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

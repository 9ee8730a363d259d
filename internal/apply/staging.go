package apply

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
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

// mayLower reports whether the test knows enough of the workload that gets the values to lower any of them.
func (r Result) mayLower(to *trial.Origin) bool {
	release := r.Report.Goal.Release
	switch {
	case release == nil:
		return !r.TestedElsewhere(to)
	case release.ProductionHistory && cmp.Or(release.Namespace, r.Report.File.Workload.Namespace) == r.Target.Namespace:
		return true
	case release.Manifests != "" && to == nil:
		return release.New
	}
	return !r.TestedElsewhere(to)
}

// ForProduction returns r as it may be applied to the workload of s, whose containers have now. A test in staging shows
// what a version needs at least, but not what production's users and data add. So it raises values, and lowers none.
// The error says that nothing is left to apply.
func (r Result) ForProduction(s autoscaling.Snapshot, now trial.Settings) (Result, error) {
	if slices.Contains(r.Allow, AllowCluster) || r.Untested() != nil {
		return r, nil
	}
	r.fromStaging = r.TestedElsewhere(s.Origin)
	if r.mayLower(s.Origin) {
		return r, nil
	}
	found := *r.Report.Result.Result
	raised := slices.Clone(r.Settings)
	var kept []trial.Limit
	var rising []trial.Searched
	for _, l := range r.Report.Goal.Limits {
		request, limit := raisedValues(found, now, l.Limit)
		setValues(raised, l.Limit, request, limit)
		if request != found.Settings.Request(l.Limit) || limit != found.Settings.Limit(l.Limit) {
			kept = append(kept, l.Limit)
		}
		if request != now.Request(l.Limit) || limit != now.Limit(l.Limit) {
			rising = append(rising, l)
		}
	}
	if len(kept) > 0 {
		const why = "the test did not read this workload's history in production, so it only raises values"
		if len(rising) == 0 {
			refusal := fmt.Errorf("nothing is applied: %s, and none is too low", why)
			return r, fault.WithRemedy(refusal, fault.Allow("if production is like the test, to lower them",
				AllowCluster))
		}
		found = withoutWhatCountsOn(kept, found)
		found.Warnings = append(slices.Clone(found.Warnings), fmt.Sprintf("%s; --allow %s also sets %s as tested",
			why, AllowCluster, strings.Join(lists.Map(kept, trial.Limit.String), " and ")))
		found.Settings = raised
		r.Settings = raised
		r.Report.Goal.Limits = rising
	}
	if replicas := s.Workload.Replicas; replicas != nil && *replicas > r.Report.Replicas() && r.Report.Replicas() > 0 {
		found.Launch = nil
		found.Replicas = 0
	}
	r.Report.Result = &trial.Step{Result: &found}
	return r, nil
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

// raisedValues returns the request and the limit of l that cover both what a workload has now and what the test needed.
// A limit that is not set stays so, because any limit would be lower.
func raisedValues(found trial.Result, now trial.Settings, l trial.Limit) (request, limit int64) {
	request = found.Settings.Request(l)
	limit = found.Settings.Limit(l)
	for _, e := range found.Evidence {
		if e.Limit != l {
			continue
		}
		limit = neededOf(e.Floors, limit)
		request = neededOf(e.RequestFloors, request)
		if len(e.RequestFloors) > 0 && e.RequestFloors[0].Source == trial.FromLimit {
			request = limit
		}
	}
	if today := cmp.Or(now.Request(l), now.Limit(l)); request <= today {
		request = now.Request(l)
	}
	if now.Limit(l) == 0 {
		return request, 0
	}
	return request, max(limit, now.Limit(l), request)
}

// neededOf returns a value without the floors that only keep what the tested workload had. Results of earlier versions
// have no floors, so their value counts as needed.
func neededOf(floors []trial.Floor, value int64) int64 {
	for _, f := range floors { // the highest comes first
		if f.Source != trial.FromToday {
			return min(f.Amount, cmp.Or(value, f.Amount))
		}
	}
	if len(floors) > 0 {
		return 0
	}
	return value
}

// setValues sets the request and the limit of l in settings.
func setValues(settings trial.Settings, l trial.Limit, request, limit int64) {
	for i := range settings {
		switch c := &settings[i]; {
		case c.Container != l.Container:
		case l.Resource == trial.CPU:
			c.CPURequest = scenarios.MilliCPU(request)
			c.CPULimit = scenarios.MilliCPU(limit)
		default:
			c.MemoryRequest = scenarios.Bytes(request)
			c.MemoryLimit = scenarios.Bytes(limit)
		}
	}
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

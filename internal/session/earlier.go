package session

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// earlierResult reads the result of an earlier search from its report.json. It refuses a report that verified nothing or has other
// containers.
func earlierResult(path string, b *testbed.Testbed) (*trial.Result, error) {
	report, err := reportdir.ReadReport(path)
	switch {
	case err != nil:
		return nil, err
	case b.Goal.Application != nil:
		return nil, fmt.Errorf("it is for one workload, and this run tunes %d; choose one with --service",
			len(b.Members))
	case report.Simulated != b.Simulated:
		return nil, fmt.Errorf("%s and this workload are not both simulated, or both real", path)
	case report.Result == nil || !report.Result.Result.Verified:
		return nil, fmt.Errorf("%s has no confirmed limits; run without --from", path)
	case report.File.Workload.Kind == scenarios.Docker:
		return carriedOver(path, report, b.File.Workload.Name, b.Goal)
	}
	for _, c := range b.Goal.Before {
		if _, ok := report.Result.Result.Settings.Of(c.Container); !ok {
			return nil, fmt.Errorf("%s has no container %q; run without --from", path, c.Container)
		}
	}
	return report.Result.Result, nil
}

// carriedOver gives each tuned container the values of the service that has its name. A single container may also take those of the
// service with the workload's name, or of the only service. The other containers begin with their present values.
func carriedOver(path string, report reports.Run, workload string, goal trial.Goal) (*trial.Result, error) {
	services := slices.DeleteFunc(report.Parts(), reports.Run.Kept)
	if report.Goal.Application == nil {
		services = []reports.Run{report}
	}
	named := func(name string) int {
		return slices.IndexFunc(services, func(r reports.Run) bool { return r.File.Workload.Name == name })
	}
	carried := trial.Result{Outcome: trial.Derived, Verified: true, Settings: slices.Clone(goal.Before), Tested: slices.Clone(goal.Before)}
	for i, c := range goal.Before {
		own := func(l trial.Searched) bool { return l.Container == c.Container }
		at, single := named(c.Container), len(slices.DeleteFunc(slices.Clone(goal.Limits), own)) == 0
		if at < 0 && single && report.Goal.Application == nil {
			at = 0
		} else if at < 0 && single {
			at = named(workload)
		}
		if at < 0 || !slices.ContainsFunc(goal.Limits, own) {
			continue
		}
		result := services[at].Result.Result
		carried.Settings[i].Resources, carried.Tested[i].Resources = result.Settings[0].Resources, result.Under()[0].Resources
		for _, e := range result.Evidence {
			e.Container = c.Container
			carried.Evidence = append(carried.Evidence, e)
		}
	}
	for _, l := range goal.Limits {
		if carried.Tested.Limit(l.Limit) == 0 { // it has to be searched, and the other values still count
			carried.Tested = carried.Tested.With(l.Limit, l.Max)
		}
	}
	if len(carried.Evidence) == 0 {
		return nil, fmt.Errorf("%s has values for no service that is named like a container of %s; run without --from", path, workload)
	}
	return &carried, nil
}

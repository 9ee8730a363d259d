package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// floors keep a result above what the live Pods use, because the assumed traffic may be less than theirs. The live Pods are
// read after each trial.
type floors struct {
	steps trial.Steps
	seen  []trial.Range
}

// add raises what was seen, in round values.
func (f *floors) add(used []trial.Range) {
	for i, now := range used {
		if i == len(f.seen) {
			f.seen = append(f.seen, now)
		}
		f.seen[i].Min = max(f.seen[i].Min, f.steps.RoundUp(now.Resource, float64(now.Min)))
	}
}

// Raise lifts a result to what the live Pods use, if the traffic was assumed.
func (b *Testbed) Raise(result *trial.Result) {
	if b.floors != nil {
		b.floors.raise(result)
	}
}

// within makes what was seen the least values of the goal, as far as its bounds allow.
func (f *floors) within(g trial.Goal) (trial.Goal, error) {
	var all []trial.Range
	for _, r := range f.seen {
		for _, l := range g.Limits {
			if l.Container == r.Container && l.Resource == r.Resource {
				r.Min = min(r.Min, l.Max)
			}
		}
		all = append(all, r)
	}
	return g.Within(all...)
}

// raise lifts a result to what the live Pods used during the run. With another limit it is no longer what was tested; a
// larger request changes nothing for the container.
func (f *floors) raise(result *trial.Result) {
	result.Settings = slices.Clone(result.Settings) // a trial shares them
	for _, r := range f.seen {
		for i := range result.Settings {
			c := &result.Settings[i]
			if c.Container != r.Container {
				continue
			}
			raised := false
			if r.Resource == trial.CPU {
				c.CPURequest = max(c.CPURequest, scenarios.MilliCPU(r.Min))
				raised = atLeast(&c.CPULimit, scenarios.MilliCPU(r.Min))
			} else {
				c.MemoryRequest = max(cmp.Or(c.MemoryRequest, c.MemoryLimit), scenarios.Bytes(r.Min)) // a missing request is the limit
				raised = atLeast(&c.MemoryLimit, scenarios.Bytes(r.Min))
			}
			if raised {
				result.Verified = false
				if result.Outcome == trial.Derived {
					result.Outcome, result.Why = trial.NotConfirmed, "the live Pods use more than the trials did, so the assumed traffic is too light"
				}
				result.Warnings = append(result.Warnings, fmt.Sprintf("the live Pods used %s of %s in %s: the limit was raised to that, and not tested again. Tune with --path and --rate",
					r.Resource.Text(r.Min), r.Resource.Name(), r.Container))
			}
		}
	}
}

// atLeast leaves a limit of 0 unset.
func atLeast[T ~int64](limit *T, least T) (raised bool) {
	if raised = *limit > 0 && *limit < least; raised {
		*limit = least
	}
	return raised
}

// Within makes what production has used the least values of a goal, as far as its bounds allow. raise lifts a result that is below them.
func Within(g trial.Goal, used []trial.Range) (_ trial.Goal, raise func(*trial.Result), err error) {
	f := &floors{steps: g.Steps}
	f.add(slices.DeleteFunc(slices.Clone(used), func(r trial.Range) bool { return !g.Derives(trial.Limit{Container: r.Container, Resource: r.Resource}) }))
	g, err = f.within(g)
	return g, f.raise, err
}

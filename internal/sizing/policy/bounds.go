package policy

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// This file is the second step: the bounds of each value.

// bounds are what the scenario file, the cluster and the owners of a workload allow. An amount of 0 is no bound.
type bounds struct {
	// owners are the least requests that annotations ask for.
	owners      []trial.Floor
	least, most int64
	// whyCut ends the sentence of a floor that is cut to most.
	whyCut string
	// mostYields is true if today's value and the owners' minimum may exceed most.
	mostYields bool
}

const cutToBounds = "; cut to the most that is allowed"

// upperBound returns the highest amount that a request or a limit may have, or 0 if there is no maximum. That amount is
// normally b.most. If b.mostYields is true, it is raised to today's value or to a minimum from the workload's
// annotations, if floors contains one that is higher.
func (b bounds) upperBound(floors []trial.Floor) int64 {
	most := b.most
	for _, f := range floors {
		if b.mostYields && (f.Source == trial.FromToday || f.Source == trial.FromOwners) {
			most = max(most, f.Amount)
		}
	}
	return most
}

// searchBounds returns the range within which load tests may choose the container's limit, together with the minimums
// that annotations on the workload ask for. Today's value and those minimums may exceed the top of the range.
func (c container) searchBounds() bounds {
	return bounds{owners: c.ownersMinimums(), least: c.Min, most: c.Max, whyCut: cutToBounds, mostYields: true}
}

// memoryLimitBounds returns the minimum and the maximum of the memory limit. It leaves out the minimum if no load test
// has run and the user has not passed --memory-limit lowest, so that a minimum alone does not raise today's limit.
func (c container) memoryLimitBounds() bounds {
	b := c.searchBounds()
	if c.Untested && !c.asksForLowestLimit() {
		b.owners = nil
		b.least = 0
	}
	return b
}

// testedCPUBounds returns the minimum and the maximum of a CPU request or limit that is found by running load tests
// under different CPU limits. A Job without a deadline gets no more CPU than today, because nobody has asked for the
// Job to be faster.
func (c container) testedCPUBounds() bounds {
	b := c.searchBounds()
	if today := MostForJob(c.goal, c.Limit); today > 0 && today <= c.Max {
		b.most = today
		b.mostYields = false
		b.whyCut = "; cut to today's value, as the Job has no deadline"
	}
	return b
}

// burstLimitBounds returns the highest CPU limit that the namespace's LimitRanges allow for a container with the given
// CPU request, in millicores. The result has no lower bound.
func (c container) burstLimitBounds(request float64) bounds {
	warm := IsWarm(c.goal, c.Limit)
	most := int64(math.MaxInt64)
	if warm {
		most = max(c.Max, c.todaysBurstLimit())
	}
	for _, r := range c.ranges() {
		if r.Max > 0 {
			most = min(most, r.Max)
		}
		if r.MaxRatio > 0 && !warm { // requestBounds raises a warm request instead
			most = min(most, int64(r.MaxRatio*request))
		}
	}
	return bounds{most: c.goal.Steps.Down(trial.CPU, most), whyCut: cutToBounds}
}

// requestBounds returns the minimum and the maximum of a request. The minimum is the argument least, or more if a
// LimitRange demands more. The maximum is the argument limit, which is the container's new limit, or 0 for no maximum.
func (c container) requestBounds(least, limit int64) bounds {
	for _, r := range c.ranges() {
		ofRange := r.Min
		if r.MaxRatio > 0 {
			ofRange = max(ofRange, int64(math.Ceil(float64(limit)/r.MaxRatio)))
		}
		least = max(least, c.goal.Steps.Up(c.Resource, ofRange))
	}
	return bounds{owners: c.ownersMinimums(), least: least, most: limit, whyCut: "; cut to the limit"}
}

// ownersMinimums returns the minimum requests that the people who run the workload have set in annotations for this
// container and resource. The minimums also apply to the limit, because a limit can't be below its request.
func (c container) ownersMinimums() []trial.Floor {
	var floors []trial.Floor
	for _, m := range c.goal.Minimums {
		if m.Limit == c.Limit {
			floors = append(floors, trial.Floor{Source: trial.FromOwners, Amount: m.Amount, Why: m.Why})
		}
	}
	return floors
}

// ranges returns the minimums and maximums that the cluster sets for this container and resource, such as those of a
// LimitRange. A maximum that comes only from the room left in a quota or on a node is raised to today's limit, because
// a lack of room for a load test is no reason to recommend a lower limit.
func (c container) ranges() []trial.Range {
	all := rangesOf(c.goal, c.Limit)
	for i, r := range all {
		if r.Spare && r.Max > 0 {
			all[i].Max = max(r.Max, c.todaysLimit())
		}
	}
	return all
}

// rangesOf returns a copy of the goal's ranges that apply to one resource of a container.
func rangesOf(g trial.Goal, l trial.Limit) []trial.Range {
	return slices.DeleteFunc(slices.Clone(g.Ranges), func(r trial.Range) bool {
		ofAnother := r.Container != "" && r.Container != l.Container
		return r.Resource != l.Resource || ofAnother
	})
}

// Testable returns the given limit, lowered to the highest limit for which the ResourceQuotas and the nodes have room
// in a trial.
func Testable(g trial.Goal, l trial.Limit, limit int64) int64 {
	for _, r := range rangesOf(g, l) {
		if r.Spare && r.Max > 0 && r.Max < limit {
			limit = g.Steps.Down(l.Resource, r.Max)
		}
	}
	return limit
}

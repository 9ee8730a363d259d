// Package envelope finds which numbers of replicas and sizes of Pods carry which rates, and the cheapest of them for a peak.
//
// It does not try a grid. It measures one Pod at several CPU sizes, and several Pods at one size, computes the points between, and tests
// one of those. It is pure: the next trial and the result follow from the plan and the trials so far.
//
//	plan.go     what is asked for
//	walk.go     the order of the points
//	budget.go   which points there is time for
//	point.go    the search for the highest rate at one point
//	model.go    the points between those that were measured
//	choice.go   the cheapest point for a rate
//	result.go   what a run found
package envelope

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Plan is what an envelope is asked for. Rates are hits per second over all replicas.
type Plan struct {
	Peak float64 `json:"peak_hits_per_second"`
	// MaxRate is the most that a trial sends.
	MaxRate float64 `json:"max_hits_per_second"`
	// Headroom is how much more than a rate its point must handle: 0.1 is 10%.
	Headroom float64 `json:"headroom_ratio"`
	// Container gets the CPU sizes; the others keep what they have.
	Container string `json:"container"`
	// CPUs are the sizes to measure, ascending.
	CPUs        []scenarios.MilliCPU `json:"cpu_sizes_millicores"`
	MaxReplicas int                  `json:"max_replicas"`
	// Room is the CPU that all replicas together may have; 0: the scheduler decides.
	Room scenarios.MilliCPU `json:"room_millicores,omitempty"`
	// Zones is how many the replicas are spread over.
	Zones int `json:"zones"`
	// Today is how many replicas the workload has.
	Today int `json:"replicas_today"`
	// Window is the least judged time of a trial, Soak that of a soak.
	Window time.Duration `json:"window_ns"`
	Soak   time.Duration `json:"soak_ns"`
	// Budget is shared out: points are left out so that time remains for the soaks.
	Budget time.Duration `json:"budget_ns"`
	// Reserve of the budget is for the soak of the answer: no other trial uses it. It is 0 in the logs of earlier versions, whose trials
	// have to be read in their order.
	Reserve time.Duration `json:"reserve_ns,omitempty"`
}

// The defaults of a plan.
const (
	DefaultHeadroom = 0.1
	DefaultReplicas = 8
	DefaultZones    = 3
	// DefaultReach is MaxRate over Peak: twice the peak needs its headroom, and a rate above it that fails.
	DefaultReach = 4
)

// ScenarioName is that of the one scenario of an envelope. Each step gives it a rate.
const ScenarioName = "envelope"

// Scenario has the warm-up of the trials, and holds rate.
func (p Plan) Scenario(warmup time.Duration, rate float64) scenarios.Scenario {
	return trial.Step{Rate: rate, For: p.Window}.Load(scenarios.Scenario{Name: ScenarioName, Kind: scenarios.Steps, Warmup: warmup})
}

// Fitted completes the container and the sizes from the goal. Sizes that were asked for must be allowed; default ones are left out if not.
func (p Plan) Fitted(goal trial.Goal) (Plan, error) {
	at := slices.IndexFunc(goal.Limits, func(l trial.Searched) bool {
		return l.Resource == trial.CPU && (p.Container == "" || l.Container == p.Container)
	})
	switch {
	case at < 0 && p.Container != "":
		return p, fmt.Errorf("--container: the file has no container %q whose CPU may change; see its `tune` and tuning.limits", p.Container)
	case at < 0:
		return p, errors.New("an envelope changes CPU, and the file allows that for no container; see their `tune` and tuning.limits")
	}
	l := goal.Limits[at]
	least, most := scenarios.MilliCPU(l.Min), scenarios.MilliCPU(l.Max)
	if p.Room > 0 {
		most = min(most, p.Room)
	}
	outside := func(c scenarios.MilliCPU) bool { return c < least || c > most }
	if at := slices.IndexFunc(p.CPUs, outside); at >= 0 {
		return p, fmt.Errorf("--cpu: %v is outside of %v to %v, which tuning.bounds and the machine or the cluster allow", p.CPUs[at], least, most)
	}
	p.Container = l.Container
	if len(p.CPUs) == 0 { // runtimes choose their threads and collectors by whole cores
		p.CPUs = slices.DeleteFunc([]scenarios.MilliCPU{100, 250, 500, 1000, 1500, 2000, 2500, cpuToday(goal, l.Container)}, outside)
	}
	if p.CPUs = slices.Compact(slices.Sorted(slices.Values(p.CPUs))); len(p.CPUs) < 2 {
		return p, fmt.Errorf("an envelope needs two CPU sizes or more between %v and %v; name them with --cpu, or widen tuning.bounds", least, most)
	}
	return p, nil
}

// cpuToday is what a container can count on: its limit, or else its request; 0 if it has neither.
func cpuToday(goal trial.Goal, container string) scenarios.MilliCPU {
	c, _ := goal.Before.Of(container)
	return cmp.Or(c.CPULimit, c.CPURequest)
}

// Dependencies says in a sentence what load they will get.
func (p Plan) Dependencies() string {
	return fmt.Sprintf("They get the calls of up to %s/s, %s times the peak of %s, and connections from up to %s",
		units.Number(p.MaxRate), units.Number(p.MaxRate/p.Peak), units.Number(p.Peak), units.Count(p.MaxReplicas, "Pod"))
}

// Expect guesses the number of trials: four for each size and number of replicas, and twelve for the first guess, the proof and the drift.
func (p Plan) Expect() int {
	points := len(p.CPUs)
	for n := 1; n < p.MaxReplicas; n *= 2 {
		points++
	}
	return 4*points + 12
}

// mostReplicas of this size that may be tried.
func (p Plan) mostReplicas(cpu scenarios.MilliCPU) int {
	if p.Room == 0 {
		return p.MaxReplicas
	}
	return min(p.MaxReplicas, int(p.Room/cpu))
}

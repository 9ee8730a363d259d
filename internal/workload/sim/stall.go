package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Every request of a simulated service waits for one dependency, and the backlog is gone as soon as a stall ends.

// waiting returns how many requests wait in one replica at this time of the load. It is 0 outside of a stall.
func (t *trialRun) waiting(at time.Duration) float64 {
	since := at - t.scenario.Warmup - trial.StallLead
	if t.step.Purpose != trial.Stalled || since <= 0 || since > t.step.For {
		return 0
	}
	most := cmp.Or(t.goal.Tuning.PileUp.MaxInFlight, scenarios.DefaultPileUp().MaxInFlight)
	return min(t.peakRate()*since.Seconds(), float64(most))
}

// besideUsual returns the bytes that each container has leaked, plus those of the requests that wait at this time.
func (t *trialRun) besideUsual(at time.Duration) []float64 {
	waiting := t.waiting(at)
	if waiting == 0 {
		return t.leaked
	}
	all := slices.Clone(t.leaked)
	for i, c := range t.service.Containers {
		all[i] += waiting * float64(c.PerRequest)
	}
	return all
}

// stall adds the newest second to what o says of the stall, and reports whether the backlog is gone.
func (t *trialRun) stall(o *trial.Observation, at time.Duration) (over bool) {
	from := t.scenario.Warmup + trial.StallLead
	o.Stall = &trial.StallRun{Hung: []string{"a simulated dependency"}, From: from}
	if at >= from+t.step.For {
		o.Stall.To = from + t.step.For
	}
	if waiting := t.waiting(at); waiting > 0 {
		row := &t.seconds[len(t.seconds)-1]
		row.InFlight = int64(waiting) * int64(t.service.Replicas)
		row.Throughput = 0
	}
	o.Planned = at
	o.Window = max(at-o.Warmup, time.Second)
	return o.Stall.IsOver(t.seconds)
}

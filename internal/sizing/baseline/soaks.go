package baseline

import (
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file compares two versions by one soak of each. The noise then comes from the parts of these soaks: each part
// of one version is paired with the same part of the other, so what disturbs both at once cancels out.

const (
	// partLength is the time of one part, unless the merged seconds of a long soak are longer.
	partLength = 10 * time.Second
	// leastParts give a noise.
	leastParts = 3
)

// smallChange is a change that two Pods of one version may show throughout their lives, so no noise within a soak
// covers it. A clear change exceeds both the ratio and the amount, which is in the unit of its figure.
type smallChange struct{ ratio, amount float64 }

// leastChange has the figures that two soaks are compared by. docs/internals/baseline.md gives the reason.
var leastChange = map[string]smallChange{
	P50:        {0.4, 0.0005},
	P99:        {1, 0.05},
	CPUPerHit:  {0.15, 0},
	WorkingSet: {0.25, float64(16 * scenarios.MiB)},
}

// compareSoaks returns the differences between the last soak that both versions have completed, or nil without one.
func (g Goal) compareSoaks(trials []trial.Trial) []Difference {
	for _, after := range slices.Backward(Comparable(trials)) {
		before, _ := g.counterpart(after)
		if !after.Step.Soak() || len(Comparable([]trial.Trial{before})) == 0 {
			continue
		}
		all := []Difference{}
		for _, now := range read(after) {
			was, _ := lists.Find(read(before), func(r reading) bool { return r.Figure == now.Figure })
			if _, isCompared := leastChange[now.Metric]; isCompared && was.value > 0 && now.value > 0 && !was.atLeast {
				all = append(all, pairedDifference(was, now, before, after))
			}
		}
		return all
	}
	return nil
}

// Figures returns the figures of the last whole soak among trials as the After of differences, for a version that was
// judged alone. It returns nil without such a soak.
func Figures(trials []trial.Trial) []Difference {
	return Goal{Versus: VersionBefore{Trials: trials}}.compareSoaks(trials)
}

// pairedDifference returns the difference between two readings of one figure in the soaks before and after.
func pairedDifference(was, now reading, before, after trial.Trial) Difference {
	s := shift{Figure: now.Figure, n: 1, m: 1, atLeast: now.atLeast, weight: 1}
	s.before = s.scaled(was.value)
	s.after = s.scaled(now.value)
	if old, fresh := partsOf(now.Figure, before, after); len(old) >= leastParts {
		if now.Metric == CPUPerHit { // the earlier parts are left out, in which a compiler may still be at work
			s.before = lists.Mean(old)
			s.after = lists.Mean(fresh)
		}
		for i := range old {
			s.squares += math.Pow(fresh[i]-old[i]-(lists.Mean(fresh)-lists.Mean(old)), 2)
		}
		s.weight = float64(len(old))
		s.freedom = s.weight - 1
	}
	d := s.difference(FalseAlarms)
	least := leastChange[now.Metric]
	d.SmallestWorse = max(d.SmallestWorse, least.ratio, least.amount/d.Before)
	d.Noise = d.SmallestWorse
	if d.Change < 0 {
		d.Noise = d.SmallestWorse / (1 + d.SmallestWorse)
	}
	d.Worse = d.Change > d.Noise
	d.Better = d.Change < -d.Noise && !d.AtLeast
	return d
}

// partsOf returns the figure, on its scale, in each part of the later three quarters of two soaks in which both have a
// value.
func partsOf(f Figure, before, after trial.Trial) (old, fresh []float64) {
	end := min(before.Observation.Warmup+before.Observation.Window, after.Observation.Warmup+after.Observation.Window)
	first := after.Observation.Warmup + (end-after.Observation.Warmup)/4
	length := partLength
	for _, s := range slices.Concat(before.Observation.Seconds, after.Observation.Seconds) {
		length = max(length, s.Length()) // each part needs a row of both soaks
	}
	for to := end; to-length >= first-time.Second; to -= length {
		x := f.scaled(valueIn(f, before.Observation, to-length, to))
		y := f.scaled(valueIn(f, after.Observation, to-length, to))
		if sum := x + y; !math.IsNaN(sum) && !math.IsInf(sum, 0) {
			old = append(old, x)
			fresh = append(fresh, y)
		}
	}
	return old, fresh
}

// valueIn returns a response time or the CPU time of a request between two instants of a load. It returns NaN for any
// other figure, and if the figure is not known.
func valueIn(f Figure, o trial.Observation, from, to time.Duration) float64 {
	var times []float64
	var cores, hits float64
	for _, s := range o.Seconds {
		if s.At <= from || s.At > to {
			continue
		}
		hits += s.Throughput
		for i, c := range s.Containers[:min(len(s.Containers), len(o.Containers))] {
			if o.Containers[i].Container == f.Container {
				cores += known(c.CPU)
			}
		}
		if t := map[string]*time.Duration{P50: s.P50, P99: s.P99}[f.Metric]; t != nil {
			times = append(times, t.Seconds())
		}
	}
	slices.Sort(times)
	switch {
	case f.Metric == CPUPerHit:
		return cores / hits
	case len(times) == 0:
		return math.NaN()
	case f.Metric == P99:
		return times[len(times)-1]
	}
	return times[len(times)/2]
}

package trial

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file merges the seconds of a long trial once the trial is judged, so that the size of a run log and of a
// report does not grow with the length of a soak.

const (
	// A long trial keeps mostRows merged rows. With many containers it keeps fewer, so that the rows hold mostReadings
	// in all, but leastRows at least.
	mostRows, mostReadings, leastRows = 1200, 8000, 240
	// A trial is long if it has more than longTrial seconds for each of these rows, which usually is an hour.
	longTrial = 3
	// aroundKill is the time on each side of the first kill in which no seconds are merged.
	aroundKill = 5 * time.Second
)

// Length returns the time that the row covers, which is more than a second only in a long trial.
func (s Second) Length() time.Duration { return time.Duration(max(s.Merged, 1)) * time.Second }

// isMerged reports whether the row covers several seconds.
func (s Second) isMerged() bool { return s.Merged > 0 }

// FailedRate returns the failed hits in each second of the row.
func (s Second) FailedRate() float64 { return float64(s.Failed) / s.Length().Seconds() }

// withMergedSeconds returns the observation of t with a bounded number of rows. The first seconds stay as they are,
// because they show how the service warms up. So do those around the first kill, where the search for a leak ends.
func withMergedSeconds(goal Goal, t Trial) Observation {
	o := t.Observation
	rows := min(mostRows, max(mostReadings/max(len(o.Containers), 1), leastRows))
	if len(o.Seconds) <= longTrial*rows {
		return o
	}
	o.Containers = withWarmUse(goal, t)
	if t.Step.Purpose == Burst {
		o.Recovery = RecoveryOf(goal, t)
	}
	first := rows / 4
	perRow := (len(o.Seconds)-first-1)/rows + 1
	rest := o.Seconds[first:]
	o.Seconds = slices.Clone(o.Seconds[:first])
	for len(rest) > 0 {
		pair := rest[:min(2*perRow, len(rest))]
		mustStay := func(s Second) bool {
			return s.Warmup != pair[0].Warmup || (len(o.Kills) > 0 && (s.At-o.Kills[0].At).Abs() <= aroundKill)
		}
		if at := slices.IndexFunc(pair, mustStay); at >= 0 {
			pair = pair[:max(at, 1)]
		}
		if half := len(pair) / 2; half < 2 {
			o.Seconds = append(o.Seconds, pair...)
		} else {
			o.Seconds = append(o.Seconds, merged(pair[:half], pair, lowest), merged(pair[half:], pair, highest))
		}
		rest = rest[len(pair):]
	}
	return o
}

// withWarmUse returns the containers of t, each with its warm CPU usage, whose p95 merged rows would not show.
func withWarmUse(goal Goal, t Trial) []ContainerUse {
	all := slices.Clone(t.Observation.Containers)
	for i, c := range all {
		goal := goal
		goal.Replicas = goal.ReplicasOf(c.Container)
		all[i].Warm = warmUseAt(goal, t, i)
	}
	return all
}

// extreme chooses one of several readings.
type extreme int

const lowest, highest extreme = -1, 1

// merged returns one row for the seconds, which are one half of pair. Its memory is the extreme reading of the whole
// pair, so that two rows hold both the floor that shows a leak and the peak that a limit has to cover.
func merged(seconds, pair []Second, which extreme) Second {
	last := seconds[len(seconds)-1]
	row := Second{At: last.At, Warmup: last.Warmup, Merged: len(seconds)}
	var medians []float64
	for _, s := range seconds {
		row.Failed += s.Failed
		row.InFlight = max(row.InFlight, s.InFlight)
		if s.P50 != nil {
			medians = append(medians, float64(*s.P50))
		}
	}
	if len(medians) > 0 {
		row.P50 = new(time.Duration(median(medians)))
	}
	row.P99 = extremeOf(seconds, highest, func(s Second) *time.Duration { return s.P99 }).P99
	row.Offered = *meanOf(seconds, func(s Second) *float64 { return &s.Offered })
	row.Achieved = *meanOf(seconds, func(s Second) *float64 { return &s.Achieved })
	row.Throughput = *meanOf(seconds, func(s Second) *float64 { return &s.Throughput })
	longest := slices.MaxFunc(pair, func(a, b Second) int { return len(a.Containers) - len(b.Containers) })
	for i := range longest.Containers {
		row.Containers = append(row.Containers, mergedContainer(readingsOf(seconds, i), readingsOf(pair, i), which))
	}
	return row
}

// mergedContainer is merged for the readings of one container.
func mergedContainer(seconds, pair []ContainerSecond, which extreme) (row ContainerSecond) {
	amount := func(kind LeakKind) ContainerSecond {
		return extremeOf(pair, which, func(c ContainerSecond) *float64 { return c.amount(kind) })
	}
	row.CPU = meanOf(seconds, func(c ContainerSecond) *float64 { return c.CPU })
	row.Throttled = meanOf(seconds, func(c ContainerSecond) *float64 { return c.Throttled })
	row.Memory = extremeOf(pair, which, func(c ContainerSecond) *float64 { return units.Float(c.Memory) }).Memory
	row.Anonymous = amount(MemoryLeak).Anonymous
	row.LiveData = amount(HeapLeak).LiveData
	row.Inventory = amount(DescriptorLeak).Inventory
	for _, c := range seconds {
		row.OOMKills = cmp.Or(c.OOMKills, row.OOMKills)
		row.Restarts = max(row.Restarts, c.Restarts)
	}
	return row
}

// readingsOf returns the readings of the container at this index in those seconds that have one.
func readingsOf(seconds []Second, container int) (all []ContainerSecond) {
	for _, s := range seconds {
		if container < len(s.Containers) {
			all = append(all, s.Containers[container])
		}
	}
	return all
}

// extremeOf returns the element with the lowest or the highest figure, or the zero value if no figure is known.
func extremeOf[T any, N cmp.Ordered](all []T, which extreme, figure func(T) *N) (found T) {
	for _, v := range all {
		if now, best := figure(v), figure(found); now != nil && (best == nil || cmp.Compare(*now, *best) == int(which)) {
			found = v
		}
	}
	return found
}

// meanOf returns the mean of the figures that are known, or nil if none is.
func meanOf[T any](all []T, figure func(T) *float64) *float64 {
	var known []float64
	for _, v := range all {
		if value := figure(v); value != nil {
			known = append(known, *value)
		}
	}
	if len(known) == 0 {
		return nil
	}
	return new(lists.Mean(known))
}

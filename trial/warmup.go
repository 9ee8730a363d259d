package trial

import (
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// warmUp is how long a service under load differed from how it was in the last quarter of a trial.
type warmUp struct {
	// busy: its hits took much more CPU or time. filling: it had much less memory.
	busy, filling time.Duration
}

const (
	// A hit of a warm service costs up to warmFactor times what it does in the end: a shared machine varies by a third.
	warmFactor = 1.5
	// Less than these is no warm-up, however little the service uses.
	noticeableCores, noticeableMemory = 0.02, float64(8 * scenarios.MiB)
	// calmRun is how many seconds are taken together, so that a pause of a compiler does not end a warm-up, and a stall does not prolong it.
	calmRun = 5
)

// warmUpOf ignores response times that differ by less than a tenth of slo.
func warmUpOf(o Observation, slo time.Duration) (w warmUp) {
	w.busy = settles(o, func(s Second) (float64, bool) {
		if s.P50 == nil {
			return 0, false
		}
		return s.P50.Seconds(), slo > 0
	}, func(now, end float64) bool { return now <= max(warmFactor*end, end+slo.Seconds()/10) })
	for i := range o.Containers {
		cpu := settles(o, func(s Second) (float64, bool) {
			if i >= len(s.Containers) || s.Containers[i].CPU == nil || s.Offered <= 0 || o.Load == nil {
				return 0, false
			}
			return *s.Containers[i].CPU * o.Load.Offered / s.Offered, true // at one rate, also on a slope
		}, func(now, end float64) bool { return now <= max(warmFactor*end, end+noticeableCores) })
		memory := settles(o, func(s Second) (float64, bool) {
			if i >= len(s.Containers) || s.Containers[i].Memory == nil {
				return 0, false
			}
			return float64(*s.Containers[i].Memory), true
		}, func(now, end float64) bool { return now >= min(0.9*end, end-noticeableMemory) })
		w.busy, w.filling = max(w.busy, cpu), max(w.filling, memory)
	}
	return w
}

// settles returns the middle of the first calmRun seconds whose median is near that of the last quarter; 0 if these are the first, or if
// too few are known.
func settles(o Observation, read func(Second) (float64, bool), near func(now, end float64) bool) time.Duration {
	var at []time.Duration
	var values []float64
	for _, s := range o.Seconds {
		if v, known := read(s); known {
			at, values = append(at, s.At), append(values, v)
		}
	}
	if len(values) < 2*calmRun {
		return 0
	}
	end := median(values[len(values)*3/4:])
	for i := range len(values) - calmRun + 1 {
		switch {
		case !near(median(values[i:i+calmRun]), end):
		case i == 0:
			return 0
		default:
			return at[i+calmRun/2] - at[0]
		}
	}
	return at[len(at)-1]
}

package ranking

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Past is what a history of a day or more shows of a workload.
type Past struct {
	// Facts are those that its values rest on, and all its OOM kills.
	Facts []trial.LiveUse
	// Throttled is the share of its periods, by container.
	Throttled map[string]float64
}

// withUnreadThrottling returns the reading with UnreadThrottling moved into Unread. Those lines are dropped if the
// histories have the throttling of each container with a CPU limit, because the kubelets would have added nothing.
func (r Reading) withUnreadThrottling() Reading {
	var hasHistory, hasGap bool
	for _, w := range r.Workloads {
		for _, c := range w.Containers {
			_, isKnown := w.Past.Throttled[c.Name]
			hasGap = hasGap || (c.CPULimit > 0 && !isKnown)
			hasHistory = hasHistory || isKnown
		}
	}
	if hasGap || !hasHistory {
		r.Unread = append(slices.Clip(r.Unread), r.UnreadThrottling...)
	}
	r.UnreadThrottling = nil
	return r
}

// A container is at risk if it needs aboveRequest times its request, and by more than an idle one uses.
const aboveRequest, idleCPU, idleMemory = 1.25, 50, int64(16 * scenarios.MiB)

// IsAboveRequest is true if a container that uses so much is at risk.
func IsAboveRequest(r trial.Resource, used, request int64) bool {
	idle := idleMemory
	if r == trial.CPU {
		idle = idleCPU
	}
	return request > 0 && float64(used) >= aboveRequest*float64(request) && used > request+idle
}

// dangersOfUsage go by the history where there is one, and else by the one reading.
func dangersOfUsage(c Container, past Past, add func(kind DangerKind, format string, args ...any)) {
	held := past.fact(c, trial.Memory, trial.LiveUnreclaimable)
	if held.Amount == 0 {
		held = past.fact(c, trial.Memory, trial.LiveSampled)
	}
	switch limit := float64(c.MemoryLimit); {
	case limit == 0:
	case held.Covers > 0 && float64(held.Amount) <= limit:
		if share := float64(held.Amount) / limit; share >= NearLimit {
			add(NearMemoryLimit, "%s used %.0f%% of its memory limit %s", c.Name, 100*share, units.Ago(held.Ago))
		}
	case c.UsedMemory != nil && float64(*c.UsedMemory) >= NearLimit*limit:
		add(NearMemoryLimit, "%s uses %.0f%% of its memory limit", c.Name, 100*float64(*c.UsedMemory)/limit)
	}
	if share, known := past.Throttled[c.Name]; share >= MuchThrottled {
		add(Throttled, "%s was throttled in %.0f%% of its periods", c.Name, 100*share)
	} else if !known && c.Throttled != nil && *c.Throttled >= MuchThrottled {
		add(Throttled, "%s was throttled in %.0f%% of its periods since its start", c.Name, 100**c.Throttled)
	}
	exceeds := func(r trial.Resource, request int64) {
		used := past.fact(c, r, trial.LiveUsage).Amount
		if times := float64(used) / float64(request); IsAboveRequest(r, used, request) {
			add(AboveRequest, "%s needs %.1f times its %s request of %s", c.Name, times, r.Name(), r.Text(request))
		}
	}
	exceeds(trial.CPU, int64(c.CPURequest))
	exceeds(trial.Memory, int64(c.MemoryRequest))
}

// lastKill is the newest that no higher limit has answered since.
func (p Past) lastKill(c Container) (last trial.LiveUse, killed bool) {
	for _, use := range p.Facts {
		answered := use.Amount > 0 && use.Amount < int64(c.MemoryLimit)
		if use.Container == c.Name && use.Kind == trial.LiveKilled && !answered && (!killed || use.Ago < last.Ago) {
			last, killed = use, true
		}
	}
	return last, killed
}

// fact is zero if there is none.
func (p Past) fact(c Container, r trial.Resource, kind trial.LiveKind) trial.LiveUse {
	found, _ := lists.Find(p.Facts, func(u trial.LiveUse) bool {
		return u.Container == c.Name && u.Resource == r && u.Kind == kind
	})
	return found
}

package ranking

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Eviction is a Pod that its node evicted for lack of memory.
type Eviction struct {
	Pod string `json:"pod"`
	// Container used more than its request, and Used is its working set. Both are absent if the kubelet named none.
	Container string          `json:"container,omitempty"`
	Used      scenarios.Bytes `json:"used_memory_bytes,omitempty"`
	// At is nil if it is not known.
	At *time.Time `json:"at"`
}

// evictionDanger is one for all recent evictions of a workload, with the figures of the Pod that used most.
func evictionDanger(w Workload, at time.Time) (Danger, bool) {
	recent := lists.Filter(w.Evictions, func(e Eviction) bool { return e.At == nil || at.Sub(*e.At) <= recentKill })
	if len(recent) == 0 {
		return Danger{}, false
	}
	worst := slices.MaxFunc(recent, func(a, b Eviction) int { return cmp.Compare(a.Used, b.Used) })
	text := fmt.Sprintf("Pod %s was evicted for memory%s", worst.Pod, ago(worst.At, at))
	if worst.Used > 0 {
		text += fmt.Sprintf(": %s used %s, more than its request", worst.Container, units.Memory(worst.Used))
	}
	if len(recent) > 1 {
		text += fmt.Sprintf("; %d Pods in all", len(recent))
	}
	return Danger{Evicted, worst.Container, text}, true
}

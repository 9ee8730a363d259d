package production

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
)

// addHeapErrors fails on any: the process is not killed, so no metric of the container shows that its requests fail.
func (v *Verification) addHeapErrors(heaps runtimes.HeapChange) {
	lines := func(log runtimes.HeapLog) float64 {
		if n, known := log.Lines(); known {
			return float64(n)
		}
		return math.NaN()
	}
	v.log = heaps.LogAfter
	v.add(heapErrorsName, "count", lines(heaps.LogBefore), lines(heaps.LogAfter), math.NaN())
	if unread := heaps.LogAfter.Unread; heaps.Shrunk() {
		v.unreadLog = unread
	} else if unread != "" {
		v.Warnings = append(v.Warnings, "a heap that runs out would go unseen: "+unread)
	}
	if log := heaps.LogAfter; !log.Since.IsZero() {
		const seen = "The logs had %s, and the shortest begins at %s. A kubelet serves only the newest file of a log."
		v.Notes = append(v.Notes, fmt.Sprintf(seen, units.Count(log.Read, "line"), log.Since.UTC().Format(minute)))
	}
	if log := heaps.LogAfter; log.Skipped > 0 {
		v.Notes = append(v.Notes, fmt.Sprintf("The logs of %d of %d Pods were read.", log.Pods, log.Pods+log.Skipped))
	}
	text := heaps.Text()
	if text == "" {
		return
	}
	v.Figures[len(v.Figures)-1].Worse = true
	v.Why = append(v.Why, "a heap ran out: "+text)
	if heaps.Lowered() {
		v.Notes = append(v.Notes, "The new memory limit is too low for the heap. Undo the change, and tune again.")
		return
	}
	v.Notes = append(v.Notes, "The change did not lower the memory limit, so undoing it may not be enough.")
	v.next = "raise the memory limit or the size of the heap"
}

package trial

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

const (
	// Pages read back per second. A database whose files are larger than its limit reads some hundreds, and is quick.
	nearRefaults, fullRefaults = 100, 1000
	// A major fault reads the pages around it too. Measured: 55 to 88 pages for the code of a Go service, 105 to 135 for a mapped file.
	pagesPerFault = 100
)

// thrashing says whether a container is just short of memory: nothing is killed, but its pages are reclaimed and read back again
// and again. With enough memory files are read once; a few hundred KiB short, it is thousands of pages a second.
func thrashing(c ContainerUse, window time.Duration, refaults float64) (text string, ok bool) {
	var signs []string
	rate := func(n *int64, least float64, what string) {
		if often(n, window, least) {
			signs = append(signs, units.Number(float64(*n)/cmp.Or(window.Seconds(), 10))+what)
		}
	}
	held := atLeast(memoryOfLimit(c), reclaimMemory) && atMemoryLimit(c)
	if held {
		rate(c.Refaults, refaults, " pages read back per second")
	}
	if held && c.Refaults == nil {
		rate(c.LimitHits, 50, " allocations per second at the limit")
	}
	if c.Refaults == nil && filled(c) {
		rate(c.MajorFaults, refaults/pagesPerFault, " major page faults per second")
	}
	if (held || c.Refaults == nil && filled(c)) && atLeast(c.MemoryStall, 0.1) {
		signs = append(signs, units.Percent(*c.MemoryStall)+" of the time waiting for memory")
	}
	switch {
	case len(signs) == 0:
		return "", false
	case held:
		return heldText(c) + " with " + strings.Join(signs, " and "), true
	}
	return fmt.Sprintf("%s filled its memory limit of %s with page cache, and had %s", c.Container, Memory.Text(int64(c.MemoryLimit)), signs[0]), true
}

// often is true from least a second. A few in a short window prove nothing: it counts as 10 s.
func often(n *int64, window time.Duration, least float64) bool {
	return n != nil && float64(*n)/max(window.Seconds(), 10) >= least
}

// atMemoryLimit includes the page cache.
func atMemoryLimit(c ContainerUse) bool {
	return atLeast(memoryOfLimit(c), nearMemory) ||
		c.MemoryLimit > 0 && c.MemoryPeak != nil && float64(*c.MemoryPeak) >= 0.98*float64(c.MemoryLimit)
}

// filled is true if memory with its page cache is near the limit. It asks less than atMemoryLimit: pages that are read back stay
// inactive and out of the working set, large folios keep the peak some percent below the limit, and cgroup v2 has no peak before
// Linux 5.19.
func filled(c ContainerUse) bool {
	near := nearMemory * float64(c.MemoryLimit)
	return atMemoryLimit(c) || c.MemoryLimit > 0 &&
		(c.MemoryPeak != nil && float64(*c.MemoryPeak) >= near || c.AnonPeak != nil && c.FilePeak != nil && float64(*c.AnonPeak+*c.FilePeak) >= near)
}

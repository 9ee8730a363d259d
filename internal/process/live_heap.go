package process

import (
	"regexp"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// CountersFiles are the files that the JVMs with these /proc/PID/smaps share their counters in.
func CountersFiles(maps string) []string {
	return lists.Map(countersFile.FindAllStringSubmatch(maps, -1), func(found []string) string { return found[1] })
}

// Heap is that of a JVM that serves users, and so may not be made to collect. Amounts are bytes.
type Heap struct {
	// Data is the most that can be live. It includes the garbage in the old generation.
	Data int64
	// Size is the part of the heap that takes memory.
	Size int64
	// Uncollected: no collection has told data from garbage, so Data is the whole heap.
	Uncollected bool
}

var (
	spaceUsed      = regexp.MustCompile(`^sun\.gc\.generation\.[01]\.space\.\d\.used$`)
	collectorEnded = regexp.MustCompile(`^sun\.gc\.collector\.\d\.lastExitTime$`)
)

// HeapIn reads a file of counters, and the /proc/PID/smaps of its JVM at the time now. known is false if the file is
// none, or if its JVM is still starting.
func HeapIn(file, smaps string, now time.Time) (h Heap, known bool) {
	const eden = "sun.gc.generation.0.space.0.used"
	c := parseCounters(file)
	h.Size = c.numbers["sun.gc.generation.0.capacity"] + c.numbers["sun.gc.generation.1.capacity"]
	if !c.complete() || h.Size <= 0 {
		return Heap{}, false
	}
	h.Size = max(h.Size-untouchedHeap(smaps, int64(c.capacity()), h.Size), 1)
	// Each collection empties eden, so the other spaces hold all that survived it. ZGC and Shenandoah have no eden.
	hasEden := c.texts["sun.gc.policy.name"] != ""
	for name, bytes := range c.numbers {
		if spaceUsed.MatchString(name) && (name != eden || !hasEden) {
			h.Data += bytes
		}
	}
	h.Uncollected = !c.collectedUsersData(now)
	if h.Data <= 0 || h.Data > h.Size || h.Uncollected {
		h.Data = h.Size
	}
	return h, true
}

// manyCollections are more than the start of a JVM with a large eden causes. A small eden can hide little.
const manyCollections = 10

// collectedUsersData is false if all collections may be those of the start, and the users' data still lies in eden.
// It is true after many, or after one in the later half of the JVM's life.
func (c counters) collectedUsersData(now time.Time) bool {
	if c.numbers["sun.gc.collector.0.invocations"] >= manyCollections {
		return true
	}
	var ticks int64
	for name, at := range c.numbers {
		if collectorEnded.MatchString(name) {
			ticks = max(ticks, at)
		}
	}
	ticksPerSecond := c.numbers["sun.os.hrt.frequency"]
	age := now.Sub(time.UnixMilli(c.numbers["sun.rt.createVmBeginTime"]))
	return ticksPerSecond > 0 && float64(ticks)/float64(ticksPerSecond) > age.Seconds()/2
}

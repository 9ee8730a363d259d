package process

import (
	"regexp"
	"strconv"
	"time"
)

// CountersFiles are the files that the JVMs with these /proc/PID/smaps share their counters in.
func CountersFiles(maps string) (paths []string) {
	for _, found := range countersFile.FindAllStringSubmatch(maps, -1) {
		paths = append(paths, found[1])
	}
	return paths
}

// anonymousMapping is writable, and followed by its counters. The groups are its size and its resident part.
var anonymousMapping = regexp.MustCompile(`(?m)^\S+ rw-p 0+ 00:00 0 *(?:\[anon:.*)?\nSize: +(\d+) kB\n(?:\w+: .*\n)*?Rss: +(\d+) kB$`)

// Untouched is the most that a JVM with this /proc/PID/smaps can have taken for its heap, and not yet used. Nothing
// marks the heap, so all mappings count that are larger than a thread's stack.
func Untouched(smaps string) (bytes int64) {
	const largestStack = 8 << 10 // kB
	for _, found := range anonymousMapping.FindAllStringSubmatch(smaps, -1) {
		size, _ := strconv.ParseInt(found[1], 10, 40) // too large is the largest
		resident, _ := strconv.ParseInt(found[2], 10, 40)
		if size > largestStack {
			bytes += max(size-resident, 0) << 10
		}
	}
	return bytes
}

// Heap is that of a JVM that serves users, and so may not be made to collect. Amounts are bytes.
type Heap struct {
	// Data is the most that can be live. It includes the garbage in the old generation.
	Data int64
	// Size is what the JVM has taken from the system.
	Size int64
}

var (
	spaceUsed      = regexp.MustCompile(`^sun\.gc\.generation\.[01]\.space\.\d\.used$`)
	collectorEnded = regexp.MustCompile(`^sun\.gc\.collector\.\d\.lastExitTime$`)
)

// HeapIn reads a file of counters at the time now. known is false if it is none, or if its JVM is still starting.
func HeapIn(file string, now time.Time) (h Heap, known bool) {
	const eden = "sun.gc.generation.0.space.0.used"
	c := parseCounters(file)
	h.Size = c.numbers["sun.gc.generation.0.capacity"] + c.numbers["sun.gc.generation.1.capacity"]
	if !c.complete() || h.Size <= 0 {
		return Heap{}, false
	}
	// Each collection empties eden, so the other spaces hold all that survived it. ZGC and Shenandoah have no eden.
	hasEden := c.texts["sun.gc.policy.name"] != ""
	for name, bytes := range c.numbers {
		if spaceUsed.MatchString(name) && (name != eden || !hasEden) {
			h.Data += bytes
		}
	}
	if h.Data <= 0 || h.Data > h.Size || !c.collectedLately(now) {
		h.Data = h.Size
	}
	return h, true
}

// collectedLately is true if a collection ended in the later half of the JVM's life. The collections of a start tell
// nothing of the data that users have brought since.
func (c counters) collectedLately(now time.Time) bool {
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

// Without leaves out the part that the JVM has never used, which takes no memory, and can't hold data.
func (h Heap) Without(untouched int64) Heap {
	used := max(h.Size-untouched, 1)
	if h.Data == h.Size {
		h.Data = used
	}
	h.Size = used
	return h
}

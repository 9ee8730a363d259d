package process

import (
	"io"
	"net"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	collectEvery = 10 * time.Second
	// restPerPause keeps the pauses below a fifth of the time. Rarer readings would leave a soak with too few.
	restPerPause = 5
	// answerWithin is for a large heap under a small CPU limit.
	answerWithin = 2 * time.Minute
	// longestHistogram has a line for each of 300,000 classes.
	longestHistogram = 32 << 20
)

// collector measures the live data of a heap now and then.
type collector struct {
	// measure makes the runtime collect its garbage. live is nil without an answer, and skipped is true if the runtime
	// has not collected.
	measure func() (live *scenarios.Bytes, skipped bool)
	every   time.Duration

	mu sync.Mutex
	// due is zero during a collection.
	due   time.Time
	live  *scenarios.Bytes
	count int
}

// liveData is that of the last of count collections, and begins the next one if it is due.
func (c *collector) liveData() (_ *scenarios.Bytes, count int) {
	if c == nil {
		return nil, 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.due.IsZero() && time.Now().After(c.due) {
		c.due = time.Time{}
		go c.collect()
	}
	return c.live, c.count
}

// newCollector returns a collector whose first collection is due after the time every.
func newCollector(every time.Duration, measure func() (*scenarios.Bytes, bool)) *collector {
	return &collector{measure: measure, every: every, due: time.Now().Add(every)}
}

// collectsEvery returns the time between two collections. A leak test judges no response time, and is short.
func (p *process) collectsEvery() time.Duration {
	if p.isLeakTest {
		return inventoryEvery
	}
	return collectEvery
}

func (c *collector) collect() {
	began := time.Now()
	live, skipped := c.measure()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.due = began.Add(max(c.every, restPerPause*time.Since(began))); live == nil || !skipped {
		c.live, c.count = live, c.count+1
	}
}

// liveDataOfJVM returns the measure of a collector for a JVM. That JVM has listened on its attach socket from its
// start, so it needs no signal.
func liveDataOfJVM(socket, counters string, heap *heapPlaces) func() (*scenarios.Bytes, bool) {
	const full = "sun.gc.collector.1.invocations"
	return func() (*scenarios.Bytes, bool) {
		before := parseCounters(content(counters))
		live, classes := histogram(socket)
		// While native code holds an array, a JVM skips the collection and counts garbage too. ZGC and Shenandoah,
		// which have no policy, never collect for this: they count only what they can reach.
		hasPolicy := before.texts["sun.gc.policy.name"] != ""
		skipped := hasPolicy && parseCounters(content(counters)).numbers[full] == before.numbers[full]
		if live != nil && !skipped {
			heap.Store(&classes)
		}
		return live, skipped
	}
}

// histogram asks what "jmap -histo:live" asks, and returns nil without an answer. The objects are counted in the pause
// of the collection, so none is newer, whereas the JVM's counters soon include fresh allocation buffers.
func histogram(socket string) (total *scenarios.Bytes, classes places.Amounts) {
	jvm, err := net.DialTimeout("unix", socket, time.Second)
	if err != nil {
		return nil, nil
	}
	defer jvm.Close()
	_ = jvm.SetDeadline(time.Now().Add(answerWithin))                   // fails only once it is closed
	_, _ = io.WriteString(jvm, "1\x00inspectheap\x00-live\x00\x00\x00") // a version, a command and three arguments; a failure gets no answer
	return places.OfJVM(io.LimitReader(jvm, longestHistogram))
}

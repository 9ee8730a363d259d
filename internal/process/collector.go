package process

import (
	"cmp"
	"io"
	"net"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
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

// measure makes a runtime collect its garbage, and returns the live data, or the cause why there is none. It returns
// neither if the runtime has skipped the collection.
type measure func() (live *scenarios.Bytes, cause trial.UnreadHeap)

// collector measures the live data of a heap now and then.
type collector struct {
	measure measure
	every   time.Duration
	// duringFirst is the cause that holds while the first collection runs.
	duringFirst trial.UnreadHeap

	mu sync.Mutex
	// due is zero during a collection.
	due   time.Time
	live  *scenarios.Bytes
	cause trial.UnreadHeap
	count int
}

// liveData returns the result of the last of count collections, and begins the next one if it is due.
func (c *collector) liveData() (_ *scenarios.Bytes, _ trial.UnreadHeap, count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.due.IsZero() && time.Now().After(c.due) {
		c.due = time.Time{}
		if c.count == 0 {
			c.cause = cmp.Or(c.duringFirst, c.cause)
		}
		go c.collect()
	}
	return c.live, c.cause, c.count
}

// newCollector returns a collector whose first collection is due so soon that the shortest trial has its result.
func newCollector(every time.Duration, m measure) *collector {
	return &collector{measure: m, every: every, due: time.Now().Add(inventoryEvery), cause: trial.RuntimeSilent}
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
	live, cause := c.measure()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.due = began.Add(max(c.every, restPerPause*time.Since(began))); live != nil || cause != "" {
		c.live, c.cause = live, cause
		c.count++
	}
}

// liveDataOfJVM returns the measure of a collector for a JVM. That JVM has listened on its attach socket from its
// start, so it needs no signal. counters is "" if the JVM shares none, as when its user has no name.
//
// While native code holds an array, a JVM skips the collection and counts garbage too. The counters show that, and
// without them the lower of two readings is taken. ZGC and Shenandoah, which have no policy, never collect for a
// reading: they count only what they can reach.
func liveDataOfJVM(socket, counters string, heap *heapPlaces) measure {
	const full = "sun.gc.collector.1.invocations"
	return func() (*scenarios.Bytes, trial.UnreadHeap) {
		before := parseCounters(content(counters))
		live, classes := histogram(socket)
		hasPolicy := before.texts["sun.gc.policy.name"] != ""
		switch {
		case live == nil:
			return nil, trial.RuntimeSilent
		case hasPolicy && parseCounters(content(counters)).numbers[full] == before.numbers[full]:
			return nil, ""
		case counters == "":
			if second, itsClasses := histogram(socket); second != nil && *second < *live {
				live, classes = second, itsClasses
			}
		}
		heap.Store(&classes)
		return live, ""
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

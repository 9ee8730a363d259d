package trial

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// LeakTest is what the soak and the trials that followed it up have shown about leaks.
type LeakTest struct {
	// Hits were answered in the longest run of one Pod, at Speedup times the rate of the soak.
	Hits    int64   `json:"hits"`
	Speedup float64 `json:"speedup"`
	// Failed hits were sent in a trial of the leak test, and got an error or no reply.
	Failed int64 `json:"failed_hits,omitempty"`
	// Unsent hits were due in such a trial, and were dropped because the service did not keep up.
	Unsent int64 `json:"unsent_hits,omitempty"`
	// RanOut is true if a container was killed in a trial at a higher rate than that of the soak.
	RanOut bool `json:"ran_out_in_burst,omitempty"`
	// Untested says why the test has not looked for leaks. It is absent if the test has.
	Untested string `json:"untested,omitempty"`
	// UnreadProcesses names the containers whose descriptors, threads and connections could not be counted.
	UnreadProcesses []string `json:"unread_processes,omitempty"`
	// Growth has an entry for each thing that was watched in each container. Leaks come first, the most urgent one
	// before the others.
	Growth []Leak `json:"growth"`
}

// Leak says how one thing grew in one container. It is a leak only if its Trend is Grows.
type Leak struct {
	Container string   `json:"container"`
	Kind      LeakKind `json:"kind"`
	// Trend is Unclear while the growth is not explained, and Slow if the version before grows as fast.
	Trend Trend `json:"trend"`
	// Reused is true if memory grew at first, but a later burst added clearly less, as it does to a cache.
	Reused bool `json:"reused,omitempty"`
	// UnreadHeap says why the container's memory is judged in place of its heap. It is absent if there is no such heap.
	UnreadHeap UnreadHeap `json:"unread_heap,omitempty"`
	// After is the growth with each hit, and Before is that of the version before, if that is known.
	After  float64  `json:"after_per_hit"`
	Before *float64 `json:"before_per_hit,omitempty"`
	// PerHit is what this version adds to the growth of the version before. PerHour is the same at the soak's rate.
	PerHit  float64 `json:"added_per_hit"`
	PerHour float64 `json:"added_per_hour"`
	// Smallest is the slowest leak that would have shown, for each hour at the soak's rate.
	Smallest float64 `json:"smallest_visible_per_hour"`
	// Steady is true if the growth was clearly more than noise, and kept its pace to the end.
	Steady bool `json:"steady"`
	// Level is the amount at the end, and Limit is the most that the container can have, if that is known.
	Level float64 `json:"level"`
	Limit float64 `json:"limit,omitempty"`
	// RunsOut is what a new Pod would run out of first, and TimeToLimit is when. Both are absent without a limit.
	RunsOut     LeakKind      `json:"runs_out,omitempty"`
	TimeToLimit time.Duration `json:"time_to_limit_ns,omitempty"`
	// Trials are the numbers of the trials that show this growth.
	Trials []int `json:"trials"`
	// Language is as in Inventory. Places are the places that grow most beyond the version before, the largest first.
	Language string      `json:"language,omitempty"`
	Places   []LeakPlace `json:"places,omitempty"`
}

// Leak returns the most urgent leak, or false if the test has found none. The test may be nil.
func (t *LeakTest) Leak() (_ Leak, found bool) {
	if t == nil || len(t.Growth) == 0 || t.Growth[0].Trend != Grows {
		return Leak{}, false
	}
	return t.Growth[0], true
}

// Unexplained returns growth of which the test has shown neither that it is a leak nor that it stops. It returns
// false if there is none. The test may be nil.
func (t *LeakTest) Unexplained() (_ Leak, found bool) {
	if t == nil {
		return Leak{}, false
	}
	return lists.Find(t.Growth, func(l Leak) bool { return l.Trend == Unclear })
}

// NoteEnd records why the test has not ruled a leak out, if the cause is in its trials. isCutShort is true if a further
// trial was due.
func (t *LeakTest) NoteEnd(tested []Trial, isCutShort bool) {
	switch {
	case len(tested) > 0 && tested[len(tested)-1].Verdict.Judgement != Pass:
		t.Untested = "the leak test failed: " + tested[len(tested)-1].Verdict.Why
	case isCutShort:
		t.Untested = "the run ended before the leak test did. A larger --max-time may help"
	}
}

// Doubt returns why a test that has found no leak can't rule one out, or "" if it can. The test may be nil.
func (t *LeakTest) Doubt() string {
	l, isOpen := t.Unexplained()
	if !isOpen && t != nil && t.Untested != "" {
		return "leaks were not tested, because " + t.Untested
	} else if !isOpen {
		return ""
	}
	doubt := l.String() + ", and " + cmp.Or(t.Untested, "the leak test could not tell whether that stops")
	if l.UnreadHeap != "" && t.Untested == "" { // a test that was cut short may not have tried to read the heap
		cause, remedy := l.UnreadHeap.Explain()
		doubt += ". The growth may be garbage: the heap could not be read, because " + cause + ". " + remedy
	}
	return doubt
}

// RunsOutSoon reports whether the growth would use up its room within an hour.
func (l Leak) RunsOutSoon() bool { return l.RunsOut != "" && l.TimeToLimit < horizon }

// String returns a clause about the growth, which calls it a leak only if it is one.
func (l Leak) String() string {
	what := map[LeakKind]string{HeapLeak: "heap", NativeLeak: "memory", MemoryLeak: "memory"}[l.Kind]
	if what == "" {
		what = "number of " + string(l.Kind)
	}
	switch l.Trend {
	case Grows:
		return l.Container + " " + l.Clause()
	case Flat:
		return fmt.Sprintf("the %s of %s does not grow", what, l.Container)
	case Slow:
		return fmt.Sprintf("the %s of %s grows by %s with each request", what, l.Container, l.Kind.Text(l.After))
	}
	return fmt.Sprintf("the %s of %s may still be growing, by %s an hour", what, l.Container, l.Kind.Text(l.PerHour))
}

// Clause returns the words about a leak without their subject, such as "leaks 550 bytes with each request (94Mi an
// hour), and would fill its heap in 3 h".
func (l Leak) Clause() string {
	nouns := map[LeakKind]string{DescriptorLeak: "descriptor", ThreadLeak: "thread", ConnectionLeak: "connection"}
	amount := l.Kind.Text(l.PerHit) + " with each request"
	switch {
	case l.Kind == NativeLeak:
		amount = l.Kind.Text(l.PerHit) + " outside its heap with each request"
	case !l.Kind.IsMemory() && l.PerHit > 0.75:
		amount = units.Count(int(math.Round(l.PerHit)), nouns[l.Kind]) + " with each request"
	case !l.Kind.IsMemory():
		amount = fmt.Sprintf("a %s in every %s requests", nouns[l.Kind], l.Kind.Text(1/l.PerHit))
	}
	ends := map[LeakKind]string{HeapLeak: "fill its heap", MemoryLeak: "reach its memory limit",
		DescriptorLeak: "run out of descriptors"}
	database, most := l.database()
	ends[ConnectionLeak] = fmt.Sprintf("use up the %.0f connections that %s allows by default", most, database)
	text := fmt.Sprintf("leaks %s (%s an hour)", amount, l.Kind.Text(l.PerHour))
	if l.RunsOut != "" {
		text += ", and would " + ends[l.RunsOut] + inMinutes(l.TimeToLimit)
	}
	return text
}

// Text returns an amount of this kind, such as "550 bytes", "94Mi" or "450".
func (k LeakKind) Text(amount float64) string {
	switch {
	case !k.IsMemory():
		return units.Number(amount)
	case amount < float64(10*scenarios.KiB):
		return fmt.Sprintf("%.0f bytes", amount)
	}
	return units.Memory(scenarios.Bytes(amount))
}

// AsUnsettled returns the growth in the form in which a search knows it.
func (l Leak) AsUnsettled() Unsettled {
	u := Unsettled{Metric: metric.MemoryUse, Container: l.Container, Level: l.Level, PerHour: l.PerHour}
	u.Steady = l.Steady
	u.LiveData = l.Kind == HeapLeak
	if l.Kind.IsMemory() {
		u.Limit = scenarios.Bytes(l.Limit)
	} else {
		u.Counted = l.Kind
	}
	return u
}

// hidesLeaks reports whether only the live data of this heap can show a leak. The memory of a JVM or of Node.js rises
// and falls with its garbage for much longer than a check lasts.
func (h Heap) hidesLeaks() bool { return h.Fillable || h.NodeJS }

package trial

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// This file says whether the growth of memory at the end of a soak could change a value. The leak test follows up
// what is too slow to matter here.

// Chosen by simulation: go run ./bench/tuner -memory.
const (
	// SteadyHorizon is the time for which a limit covers measured growth. Otherwise a leak would pass once it is small
	// beside all that has leaked.
	SteadyHorizon = 3 * time.Hour
	// In less than leastWritten every service that warms up looks like a leak. A trial that can't go on must last that long to show one.
	leastWritten = 50 * time.Second
	// leastHeadroom lets memory settle that has less than this share of room left, as a page cache or a greedy heap does.
	leastHeadroom = 0.05
	// memoryNoise: the kernel charges memory in batches.
	memoryNoise = float64(scenarios.MiB)
	// fullHeap is the share of a heap that live data may take: the serial collector's old generation has two thirds.
	fullHeap = 0.6
	// A heap that is sized for its live data leaves room for half as much again. Small heaps leave leastHeapRoom.
	heapRoom, leastHeapRoom = 0.5, float64(16 * scenarios.MiB)
)

// memoryTrend is how the memory of one container of one replica went on at the end of a trial.
type memoryTrend struct {
	Unsettled
	course
	// noise is the growth in an hour that the noise of the readings may hide. The kernel's batches are no noise.
	noise   float64
	settled bool
}

// judgeMemory returns the trend of the container at index i, and whether its memory has settled.
//
//   - Under a given limit, memory has settled unless it grows steadily, and would reach the limit within an hour.
//   - If the trial sizes the memory, further growth must fit into the headroom of the values.
//   - The heap of a JVM that is made to collect is full from the start. Its live data has to settle too.
func judgeMemory(goal Goal, step Step, o Observation, i int) memoryTrend {
	c := o.Containers[i]
	m := goal.trendInSoak(step, o, i, MemoryLeak)
	if m.Steady && step.Settle == nil && m.span() < leastWritten.Hours() {
		m.Steady = false
	}
	memory := Limit{c.Container, Memory}
	searched, isSearched := lists.Find(goal.Limits, func(l Searched) bool { return l.Limit == memory })
	if !step.sizes() || !isSearched {
		m.settled = !m.aboutToFill()
		return m
	}
	var ceiling float64
	if data := goal.trendInSoak(step, o, i, HeapLeak); len(data.at) > 0 {
		heap := o.heapOf(c.Container)
		ceiling, data.LiveData, data.Limit = float64(heap.Ceiling(c.MemoryLimit)), true, 0
		if heap.Share > 0 {
			data.Limit = scenarios.Bytes(fullHeap * ceiling)
		}
		if room := max(heapRoom*data.Level, leastHeapRoom); !data.staysWithin(room, room) {
			return data
		}
		if !heap.Fillable { // only a JVM is started with a full heap
			ceiling = 0
		}
	}
	m.settled = m.staysWithin(m.headrooms(goal, step, searched, ceiling))
	return m
}

// headrooms returns by how much the memory may grow before the request is too low, and before the limit is. A full
// heap of the size ceiling can't grow, so it has no headroom.
func (m memoryTrend) headrooms(goal Goal, step Step, l Searched, ceiling float64) (ofRequest, ofLimit float64) {
	headroom := goal.Tuning.Headroom.Memory
	belowLimit := float64(cmp.Or(int64(m.Limit), l.Max)) - m.Level
	ofRequest = max(headroom*(m.Level-ceiling), float64(l.Min)-m.Level)
	ofRequest = max(min(ofRequest, belowLimit), leastHeadroom*m.Level, memoryNoise)
	if slices.Contains(step.KnownLevels, l.Container) {
		ofRequest = max(ofRequest, belowLimit)
	}
	ofRequest = max(ofRequest, step.requestToConfirm(l.Container)-m.Level)
	ofLimit = ofRequest
	if goal.Tuning.PileUp.Stall > 0 && step.Purpose == Confirm {
		ofLimit = max(ofLimit, float64(m.Limit)*headroom/(1+headroom)) // the room for a stall has headroom too
	}
	if slices.Contains(step.KeptLimits, l.Container) {
		ofLimit = max(ofLimit, belowLimit)
	}
	return ofRequest, ofLimit
}

// staysWithin reports whether more growth fits into the headrooms. The values will cover measured growth that is too
// slow to be a leak. Only growth beyond the noise counts against the request. A limit kills, so growth that noise may
// hide counts against the limit too.
func (m memoryTrend) staysWithin(ofRequest, ofLimit float64) bool {
	if m.Level == 0 {
		return false
	}
	certain := m.PerHour - m.noise/2
	exceedsRequest := certain*m.span() > memoryNoise && certain*SteadyHorizon.Hours() > ofRequest
	if m.Steady && m.PerHour < LeastLeak {
		return m.noise*horizon.Hours() <= ofLimit+(SteadyHorizon-horizon).Hours()*m.PerHour
	}
	return (!exceedsRequest || certain < LeastLeak) && (m.PerHour+m.noise)*horizon.Hours() <= ofLimit
}

// requestToConfirm may lie far above what the copy holds, as when production uses more. Growth below it changes no
// value, so no soak waits for that growth to end. It is 0 for a request that only follows the limit.
func (s Step) requestToConfirm(container string) float64 {
	l := Limit{container, Memory}
	if s.Purpose != Confirm || s.Settings.Request(l) == s.Settings.Limit(l) {
		return 0
	}
	return float64(s.Settings.Request(l))
}

// heapOf is zero if the processes of the container showed none.
func (o Observation) heapOf(container string) Heap {
	for _, p := range o.Programs {
		if p.Container == container && p.Heap != nil {
			return *p.Heap
		}
	}
	return Heap{}
}

// trendInSoak returns the one trend of the memory or the heap of the container at index i, over the hours in which the
// load was constant. The judge of leaks takes this trend too. Its Level is 0 if there are too few samples.
func (g Goal) trendInSoak(step Step, o Observation, i int, kind LeakKind) memoryTrend {
	from, to := constantPart(step.Load(g.Scenario(step.Scenario)), step.Settle != nil)
	c := o.overHours(i, func(s Second) *float64 { return s.Containers[i].amount(kind) }).between(from, to)
	use := o.Containers[i]
	m := memoryTrend{course: c}
	m.Unsettled = Unsettled{Metric: metric.MemoryUse, Container: use.Container, Limit: use.MemoryLimit}
	if t, known := c.trend(0); known && len(c.at) >= leastSamples {
		m.Level = slices.Max(c.last(0.25).values)
		m.PerHour = t.slope
		if band := t.noise * c.span() / 2; band > memoryNoise { // a trend is that of the later half
			m.noise = t.noise
		}
		m.Steady = t.steady && m.PerHour*c.span() > memoryNoise
	}
	return m
}

// overHits returns the trend for each hit. A rise by less than leastRise in the later half is noise.
func (m memoryTrend) overHits(hitsPerHour, leastRise float64) trend {
	least := 2 * leastRise / m.span()
	t := trend{slope: m.PerHour / hitsPerHour, noise: max(m.noise, least) / hitsPerHour}
	t.steady = m.Steady && m.PerHour > least/2
	return t
}

// throughput returns the hits that all replicas have answered in a second while the memory was read.
func (m memoryTrend) throughput(o Observation) float64 {
	answered := o.overHours(-1, func(s Second) *float64 { return &s.Throughput })
	return lists.Mean(answered.between(m.at[0], m.at[len(m.at)-1]).values)
}

// growth puts the trend of the container at that index into the words of a verdict.
func (m memoryTrend) growth(step Step, o Observation, i int) Growth {
	g := Growth{Metric: metric.MemoryUse, Container: m.Container, Replica: o.Containers[i].Replica, Trend: Unclear}
	hours := o.Window.Hours()
	if m.Level > 0 {
		hours = m.span()
	}
	least := m.leastGrowth(memoryGrowth, memoryNoise)
	if len(m.at) >= growthSamples {
		g.PerHour = &m.PerHour
	}
	lasts := g.PerHour != nil && m.PerHour*hours > least // as with response times, such a rise deserves a warning
	unsettled := !m.settled && !o.Settled && m.Level > 0
	switch {
	case step.PlateauIn > 0:
		g.Why = fmt.Sprintf("trial %d has shown where %s settles", step.PlateauIn, m.name())
	case step.sizes() && o.Complete && (m.settled || o.Settled):
		g.Trend, g.Why = Flat, fmt.Sprintf("%s had settled after %s", m.name(), units.Time((o.Warmup+o.Window).Round(time.Second)))
	case m.Steady && (unsettled || lasts):
		if len(o.Kills) > 0 {
			m.Limit = 0 // it has reached it
		}
		g.Trend, g.PerHour, g.Why = Grows, &m.PerHour, m.String()
	case unsettled && len(o.Kills) == 0:
		g.PerHour, g.Why = &m.PerHour, m.String()
	default:
		return g.notGrowing("rule out a memory leak of "+m.Container, hours, least)
	}
	if left, reaches := m.TimeToLimit(); reaches && g.Trend == Grows {
		g.TimeToLimit = &left
	}
	return g
}

package trial

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Chosen by simulation: go run ./bench/tuner -memory.
const (
	// steadyHorizon replaces horizon for growth that is certain. Otherwise a leak would pass once it is small beside all that has leaked.
	steadyHorizon = 3 * time.Hour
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
	// overall is the growth per hour through the whole course; nil: too few samples.
	overall *float64
	// lasting: it grew steadily through the whole course, by more than a heap or a cache does that still fills. sloped: its end rises
	// beyond doubt, however little.
	lasting, sloped, settled bool
	// room is how much memory may grow before a value is too low. Only a soak that sizes memory knows it.
	room float64
}

// judgeMemory says whether memory has settled in a trial; i is the index of a container.
// JudgeLeaks says whether that memory leaks.
//
//   - Under a given limit, memory has settled unless it grows steadily, and would reach the limit within an hour.
//     Nor has it while it seems to grow faster than a baseline allows.
//   - If the trial sizes it, even the upper bound of its slope must leave the headroom for an hour,
//     or stay below the memory request. Growth that is certain must leave the headroom for three hours.
//   - If its limit stays, the room below that limit replaces the headroom. See Step.KeptLimits.
//   - Noise is not excused while it may hide a leak: the soak goes on for up to leastSoak to tell.
//     So it does before a rise gets a forecast.
//   - The heap of a JVM that is made to collect is full from the start. Its live data and the memory beside it must both have settled.
func judgeMemory(goal Goal, step Step, o Observation, i int) memoryTrend {
	c := o.Containers[i]
	from, to := constantPart(step.Load(goal.Scenario(step.Scenario)), step.Settle != nil)
	m := trendOf(courseOf(Growth{Metric: metric.MemoryUse, Container: c.Container, Replica: c.Replica}, o, i).between(from, to), c)
	if m.Steady && step.Settle == nil && m.hours() < leastWritten.Hours() {
		m.Steady = false
	}
	at := slices.IndexFunc(goal.Limits, func(l Searched) bool { return l.Limit == Limit{c.Container, Memory} })
	if !step.sizes() || at < 0 {
		m.settled = !m.aboutToFill()
		return m
	}
	var ceiling float64
	if live := liveDataOf(o, i); len(live.at) > 0 {
		data, heap := trendOf(live.between(max(from, o.Warmup.Hours()), to), c), o.heapOf(c.Container)
		ceiling, data.LiveData, data.Limit = float64(heap.Ceiling(c.MemoryLimit)), true, 0
		if heap.Share > 0 {
			data.Limit = scenarios.Bytes(fullHeap * ceiling)
		}
		if room := max(heapRoom*data.Level, leastHeapRoom); data.surelyExceeds(room) || !data.staysWithin(room) {
			return data
		}
	}
	room := max(goal.Tuning.Headroom.Memory*(m.Level-ceiling), float64(goal.Limits[at].Min)-m.Level)
	if m.Limit > 0 {
		room = min(room, float64(m.Limit)-m.Level)
	}
	room = max(room, leastHeadroom*m.Level, memoryNoise)
	rise, sure := m.riseUnderNoise(room)
	forNoise := max(room, step.requestToConfirm(c.Container)-m.Level)
	if headroom := goal.Tuning.Headroom.Memory; goal.Tuning.PileUp.Stall > 0 && step.Purpose == Confirm {
		forNoise = max(forNoise, float64(m.Limit)*headroom/(1+headroom)) // the room for a stall has headroom too
	}
	belowLimit := float64(cmp.Or(int64(m.Limit), goal.Limits[at].Max)) - m.Level
	if slices.Contains(step.KeptLimits, c.Container) {
		forNoise = max(forNoise, belowLimit)
	}
	if slices.Contains(step.KnownLevels, c.Container) {
		room = max(room, belowLimit)
	}
	m.settled = !m.surelyExceeds(room) && m.staysWithin(forNoise)
	switch {
	case !m.settled, rise == 0:
	case sure:
		if !m.sloped {
			m.PerHour, m.sloped = rise, true
		}
		m.settled = rise*steadyHorizon.Hours() <= room
	default:
		m.settled = m.sloped || m.hours() >= leastSoak.Hours()
	}
	m.room = forNoise
	m.settled = m.settled && !m.needsLongerLook(step)
	return m
}

// riseUnderNoise is the growth per hour of the whole course, if that would use up room and the end is too noisy to
// show that it has stopped. Else it is 0. sure: it is more than chance.
func (c course) riseUnderNoise(room float64) (perHour float64, sure bool) {
	if len(c.at) < leastSamples || c.staysWithin(room) {
		return 0, false
	}
	whole, doubt := c.slope()
	end, doubtOfEnd := c.last(0.25).slope()
	if whole*steadyHorizon.Hours() <= room || whole >= flatter*end+wholeDoubts*doubtOfEnd {
		return 0, false
	}
	return whole, whole > 2*doubt
}

// requestToConfirm may lie far above what the copy holds, as when production uses more. Noise below it changes no
// value, so no soak waits for it to calm down. It is 0 for a request that only follows the limit.
func (s Step) requestToConfirm(container string) float64 {
	l := Limit{container, Memory}
	if s.Purpose != Confirm || s.Settings.Request(l) == s.Settings.Limit(l) {
		return 0
	}
	return float64(s.Settings.Request(l))
}

func liveDataOf(o Observation, container int) (c course) {
	for _, s := range o.Seconds {
		if container < len(s.Containers) && s.Containers[container].LiveData != nil {
			c.at, c.values = append(c.at, s.At.Hours()), append(c.values, float64(*s.Containers[container].LiveData))
		}
	}
	return c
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

// trendOf takes the slope from the end of the course. Noise may hide there what the whole course shows: then that counts, unless the end is
// surely flatter. The minimum of a block is what a garbage collector leaves.
func trendOf(c course, use ContainerUse) memoryTrend {
	m := memoryTrend{course: c, Unsettled: Unsettled{Metric: metric.MemoryUse, Container: use.Container, Limit: use.MemoryLimit}}
	if len(c.at) < leastSamples {
		return m
	}
	end := c.last(0.25)
	slope, doubt := end.slope()
	_, steady := riseOf(end.at, end.values, slices.Min[[]float64])
	if len(end.at) < growthSamples { // too few for a test by ranks: a line has to fit them well
		steady = slope > 2*doubt
	}
	m.Level, m.PerHour, m.Steady = slices.Max(end.values), slope, steady && slope > doubt && slope*end.hours() > memoryNoise
	m.sloped = steady && slope > max(2*doubt, memoryNoise)
	if len(c.at) >= growthSamples {
		whole, steady := riseOf(c.at, c.values, slices.Min[[]float64])
		m.overall = &whole
		if m.lasting = steady && whole*c.hours() > m.least() && whole < flatter*slope+wholeDoubts*doubt; m.lasting && !m.Steady {
			m.PerHour, m.Steady = whole, true
		}
	}
	return m
}

// The end of a course is flatter than the whole if their slopes differ by that factor, and by wholeDoubts: noise that wanders makes the end
// look surer than it is. Without the factor, rounding would decide for a leak without noise.
const flatter, wholeDoubts = 1.1, 4

func (m memoryTrend) least() float64 { return m.leastGrowth(memoryGrowth, memoryNoise) }

// surelyExceeds is true if the figure is certain to grow by more than room within steadyHorizon.
func (c course) surelyExceeds(room float64) bool {
	if len(c.at) < leastSamples {
		return false
	}
	end := c.last(0.25)
	slope, doubt := end.slope()
	certain := slope - doubt
	return certain*steadyHorizon.Hours() > room && certain*end.hours() > memoryNoise
}

// staysWithin is true if the figure surely grows by less than room in an hour. Noise may hide that in the last quarter: then a longer
// part may show it, unless the last quarter has grown faster than that.
func (c course) staysWithin(room float64) bool {
	if len(c.at) < leastSamples {
		return false
	}
	allowed := room / horizon.Hours()
	if slope, _ := c.last(0.25).slope(); slope > allowed {
		return false
	}
	return slices.ContainsFunc([]float64{0.25, 0.5, 1}, func(share float64) bool {
		slope, doubt := c.last(share).slope()
		return slope+doubt <= allowed
	})
}

// growth puts the trend of the container at that index into the words of a verdict.
func (m memoryTrend) growth(goal Goal, step Step, o Observation, i int) Growth {
	g, hours := Growth{Metric: metric.MemoryUse, Container: m.Container, Replica: o.Containers[i].Replica, Trend: Unclear, PerHour: m.overall}, o.Window.Hours()
	if m.Level > 0 {
		hours = m.hours()
	}
	unsettled := !m.settled && !o.Settled && m.Level > 0
	switch {
	case step.PlateauIn > 0:
		g.Why = fmt.Sprintf("trial %d has shown where %s settles", step.PlateauIn, m.name())
	case step.sizes() && o.Complete && (m.settled || o.Settled) && m.deservesForecast(goal, o, i):
		m.Steady = true
		g.Trend, g.PerHour, g.Why = Slow, &m.PerHour, m.String()
	case step.sizes() && o.Complete && (m.settled || o.Settled):
		g.Trend, g.Why = Flat, fmt.Sprintf("%s had settled after %s", m.name(), units.Time((o.Warmup+o.Window).Round(time.Second)))
	case m.Steady && (unsettled || m.lasting):
		if len(o.Kills) > 0 {
			m.Limit = 0 // it has reached it
		}
		g.Trend, g.PerHour, g.Why = Grows, &m.PerHour, m.String()
	case unsettled && len(o.Kills) == 0:
		g.PerHour, g.Why = &m.PerHour, m.String()
	default:
		return g.notGrowing("rule out a memory leak of "+m.Container, hours, m.least())
	}
	if left, reaches := m.TimeToLimit(); reaches && (g.Trend == Grows || g.Trend == Slow) {
		g.TimeToLimit = &left
	}
	return g
}

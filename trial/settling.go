package trial

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Settle lets a trial go on past its planned end until the service has settled.
type Settle struct {
	// Most is the judged time after which it ends in any case.
	Most time.Duration `json:"most_ns"`
	// Sizing: memory values will be derived from the trial, so it has to show the level at which memory stays. Otherwise the limits are
	// given, and it goes on only while memory is about to reach one.
	Sizing bool `json:"sizing,omitempty"`
}

// Unsettled is a figure that was still changing at the end of a trial.
type Unsettled struct {
	// Metric is MemoryUse, or CPUUse for the CPU time of each hit.
	Metric    metric.Name `json:"metric"`
	Container string      `json:"container"`
	// Level at the end, and PerHour by how much it changed then, in bytes or seconds of CPU time. Both are 0 if there were too few samples.
	Level   float64 `json:"level"`
	PerHour float64 `json:"per_hour"`
	// Steady is false if the figure only varied too much to rule growth out.
	Steady bool `json:"steady"`
	// InHeap: the memory looks flat, but not for so long that data which grows inside a JVM's heap would have shown.
	InHeap bool `json:"may_grow_in_heap,omitempty"`
	// Limit of the memory; 0: none.
	Limit scenarios.Bytes `json:"memory_limit_bytes,omitempty"`
}

// Chosen by simulation: go run ./bench/tuner -memory.
const (
	// LookEvery is how often a trial that goes on asks whether it may end.
	LookEvery = 10 * time.Second
	// horizon is how long memory must stay within its headroom at the pace that a trial ends with.
	horizon = time.Hour
	// steadyHorizon is the same for growth that is certain. Otherwise a leak would pass once it is small beside all that has leaked.
	steadyHorizon = 3 * time.Hour
	// A trend is taken from the last quarter of a trial, and from leastSpan at least.
	leastSpan = 2 * time.Minute
	// A tight heap still has a tenth to spare, in which data may grow unseen for some minutes.
	tightSpan = 5 * time.Minute
	// In less than leastWritten every service that warms up looks like a leak. A trial that can't go on must last that long to show one.
	leastWritten = 50 * time.Second
	// leastHeadroom lets memory settle that has less than this share of room left, as a page cache or a greedy heap does.
	leastHeadroom = 0.05
	// CPU per hit has settled if it changes by less than cpuChange in that quarter.
	cpuChange = 0.1
	// leastSamples give a slope with a bound. A kubelet has some more in two minutes.
	leastSamples = 6
)

// Longest is the load that a runner offers for the step: least, with its last stage as long as Settle allows.
func (s Step) Longest(least scenarios.Scenario) scenarios.Scenario {
	if s.Settle == nil {
		return least
	}
	return lengthened(least, s.Settle.Most)
}

// lengthened stays in the last stage until so much is judged.
func lengthened(s scenarios.Scenario, window time.Duration) scenarios.Scenario {
	if lacking := window - (s.Duration() - s.Warmup); lacking > 0 && len(s.Stages) > 0 {
		s.Stages = slices.Clone(s.Stages)
		s.Stages[len(s.Stages)-1].For += lacking
	}
	return s
}

// WentOn is true if the trial lasted clearly longer than its planned lengths.
func (t Trial) WentOn() bool {
	return t.Step.Settle != nil && t.Step.Lengths != nil && t.Observation.Window >= t.Step.Lengths.Window+LookEvery
}

// MayGoOn is true if the file leaves the length of this scenario to Plimsoll, and its load ends at a constant rate.
func (g Goal) MayGoOn(scenario string) bool {
	s := g.Scenario(scenario)
	return s.AutoLength && len(s.Stages) > 0 && s.Stages[len(s.Stages)-1].From == s.Stages[len(s.Stages)-1].To
}

// constantPart is when a load is at one rate, in hours: at its end if it may go on, or else for the longest time. Elsewhere memory may
// grow because the load does.
func constantPart(s scenarios.Scenario, goesOn bool) (from, to float64) {
	if len(s.Stages) == 0 {
		return 0, math.Inf(1)
	}
	var at, began time.Duration
	for i, stage := range s.Stages {
		if i > 0 && (s.Stages[i-1].From != stage.From || s.Stages[i-1].To != stage.From) {
			began = at
		}
		if at += stage.For; stage.From == stage.To && (goesOn || (at-began).Hours() > to-from) {
			from, to = began.Hours(), at.Hours()
		}
	}
	if to == at.Hours() {
		to = math.Inf(1)
	}
	return from, to
}

// GoesOn says why a trial that has had its planned time must go on; "" if it may end. It may end unsettled: a limit that memory is about
// to fill will not be recommended, whatever comes later.
func GoesOn(goal Goal, step Step, soFar Observation) (why string, settled bool) {
	if goal.Application != nil && len(step.Parts) > 0 {
		return goal.Application.goesOn(step, soFar)
	}
	all := UnsettledIn(goal, step, soFar)
	if len(all) == 0 || slices.ContainsFunc(all, func(u Unsettled) bool { return u.Outgrows(goal, step) }) {
		return "", len(all) == 0
	}
	return all[0].String(), false
}

// Outgrows is true if memory that a step sizes grows steadily, has used half of its headroom, and may get more.
func (u Unsettled) Outgrows(goal Goal, step Step) bool {
	l := Limit{u.Container, Memory}
	return u.Metric == metric.MemoryUse && u.Steady && step.Settle != nil && step.Settle.Sizing && goal.mayGrow(step.Settings, l) &&
		u.Level*(1+goal.Tuning.Headroom.Memory/2) > float64(step.Settings.Limit(l))
}

// Risk is false for a service that still gets faster.
func (u Unsettled) Risk() bool { return u.Metric != metric.CPUUse || u.PerHour > 0 }

// UnsettledIn returns what had not settled at the end of a trial, memory first. Every command judges by this one rule:
//
//   - Under a given limit, memory has settled unless it grows steadily, and would reach the limit within an hour.
//   - If the trial sizes it, even the upper bound of its slope must leave the headroom for an hour, and CPU per hit must be level too.
func UnsettledIn(goal Goal, step Step, o Observation) (all []Unsettled) {
	if o.Settled || step.PlateauIn > 0 {
		return nil
	}
	load := step.Load(goal.Scenario(step.Scenario))
	from, to := constantPart(load, step.Settle != nil)
	sizing := step.Settle != nil && step.Settle.Sizing
	add := func(u Unsettled, settled bool) {
		if !settled && !slices.ContainsFunc(all, func(known Unsettled) bool { return known.Metric == u.Metric && known.Container == u.Container }) {
			all = append(all, u)
		}
	}
	for i, c := range o.Containers {
		memory := courseOf(Growth{Metric: metric.MemoryUse, Container: c.Container, Replica: c.Replica}, o, i).between(from, to)
		u := memory.asMemory(c)
		if u.Steady && step.Settle == nil && memory.hours() < leastWritten.Hours() {
			u.Steady = false
		}
		at := slices.IndexFunc(goal.Limits, func(l Searched) bool { return l.Limit == Limit{c.Container, Memory} })
		if !sizing || at < 0 {
			add(u, !u.aboutToFill())
			continue
		}
		room := u.headroom(goal.Tuning.Headroom.Memory, goal.Limits[at].Min)
		add(u, memory.staysWithin(room))
		if slices.Contains(step.TightHeaps, c.Container) {
			u.InHeap = true
			add(u, memory.staysLevel(room))
		}
	}
	for i, c := range o.Containers {
		if sizing && load.Kind == scenarios.Soak && atLeast(c.CPU, noticeableCores) {
			add(courseOf(Growth{Metric: metric.CPUUse, Container: c.Container, Replica: c.Replica}, o, i).between(from, to).asCPU(c))
		}
	}
	return all
}

// AboutToFill returns memory that was about to reach its limit when a trial ended. Nothing passes beside it.
func (g Goal) AboutToFill(t Trial) (_ Unsettled, found bool) {
	all := UnsettledIn(g, t.Step, t.Observation)
	if at := slices.IndexFunc(all, Unsettled.aboutToFill); at >= 0 && t.Verdict.Judgement == Pass {
		return all[at], true
	}
	return Unsettled{}, false
}

// TimeToLimit at the pace of the end; false if the memory does not grow, or has no limit.
func (u Unsettled) TimeToLimit() (time.Duration, bool) {
	if u.Metric != metric.MemoryUse || u.PerHour <= 0 || u.Limit == 0 {
		return 0, false
	}
	return time.Duration(min(max(float64(u.Limit)-u.Level, 0)/u.PerHour, 1e6) * float64(time.Hour)), true
}

// aboutToFill is true if steady growth reaches the memory limit within an hour.
func (u Unsettled) aboutToFill() bool {
	left, reaches := u.TimeToLimit()
	return u.Steady && reaches && left < horizon
}

// headroom in bytes: what a limit will leave above this level, or what the limit in force leaves if that is less. No limit is below least.
func (u Unsettled) headroom(ratio float64, least int64) float64 {
	room := max(ratio*u.Level, float64(least)-u.Level)
	if u.Limit > 0 {
		room = min(room, float64(u.Limit)-u.Level)
	}
	return max(room, leastHeadroom*u.Level, memoryNoise)
}

// String is like "the memory of app grows by 300Mi an hour, and would reach a limit of 1024Mi in 2 h 05 min".
func (u Unsettled) String() string {
	g := Growth{Metric: u.Metric, Container: u.Container}
	switch {
	case u.Level == 0:
		return "there are too few samples of " + g.name()
	case u.InHeap:
		return g.name() + " has not been level for long enough to rule out that data grows inside its heap"
	case u.Metric == metric.CPUUse && u.PerHour < 0:
		return g.name() + " is still falling"
	case u.Metric == metric.CPUUse:
		return g.name() + " is rising, as it does when a heap is too small for its live data"
	case u.PerHour <= 0:
		return g.name() + " varies too much to rule out that it grows"
	}
	grows := " grows by "
	if !u.Steady {
		grows = " may still be growing: its rough trend is "
	}
	text := g.name() + grows + g.amount(u.PerHour) + " an hour"
	if left, reaches := u.TimeToLimit(); reaches {
		text += fmt.Sprintf(", and would reach a limit of %s in %s", Memory.Text(int64(u.Limit)), units.Time(max(left.Round(time.Minute), time.Minute)))
	}
	return text
}

// course is a figure over time; at is in hours, ascending.
type course struct{ at, values []float64 }

func courseOf(g Growth, o Observation, container int) course {
	at, values := g.series(o, container)
	return course{at, values}
}

func (c course) between(from, to float64) course {
	i, _ := slices.BinarySearch(c.at, from)
	j, _ := slices.BinarySearch(c.at, to)
	return course{c.at[i:j], c.values[i:j]}
}

func (c course) hours() float64 { return c.at[len(c.at)-1] - c.at[0] }

// last is that share of the course, and leastSpan at least.
func (c course) last(share float64) course {
	return c.between(c.at[len(c.at)-1]-max(share*c.hours(), leastSpan.Hours()), math.Inf(1))
}

func (c course) asMemory(use ContainerUse) Unsettled {
	u := Unsettled{Metric: metric.MemoryUse, Container: use.Container, Limit: use.MemoryLimit}
	if len(c.at) < leastSamples {
		return u
	}
	end := c.last(0.25)
	u.Level = slices.Max(end.values)
	slope, doubt := end.slope()
	_, steady := riseOf(end.at, end.values, slices.Min[[]float64])
	if len(end.at) < growthSamples { // too few for a test by ranks: a line has to fit them well
		steady = slope > 2*doubt
	}
	u.PerHour, u.Steady = slope, steady && slope > doubt && slope*end.hours() > memoryNoise
	return u
}

// staysWithin is true if the figure surely grows by less than room in an hour. Noise may hide that in the last quarter: then a longer
// part may show it, unless the last quarter has grown faster than that.
func (c course) staysWithin(room float64) bool {
	if len(c.at) < leastSamples {
		return false
	}
	allowed := room / horizon.Hours()
	end := c.last(0.25)
	slope, doubt := end.slope()
	if certain := slope - doubt; slope > allowed || certain*steadyHorizon.Hours() > room && certain*end.hours() > memoryNoise {
		return false
	}
	return slices.ContainsFunc([]float64{0.25, 0.5, 1}, func(share float64) bool {
		slope, doubt := c.last(share).slope()
		return slope+doubt <= allowed
	})
}

// staysLevel is true if the figure has changed by less than room an hour for tightSpan or more. A fall counts too: a tight heap shrinks
// after the start, which would hide a rise.
func (c course) staysLevel(room float64) bool {
	if len(c.at) < leastSamples || c.hours() < tightSpan.Hours() {
		return false
	}
	return slices.ContainsFunc([]float64{0.25, 0.5, 1}, func(share float64) bool {
		slope, doubt := c.last(max(share, tightSpan.Hours()/c.hours())).slope()
		return math.Abs(slope)+doubt <= room/horizon.Hours()
	})
}

func (c course) asCPU(use ContainerUse) (_ Unsettled, settled bool) {
	if len(c.at) < growthSamples {
		return Unsettled{}, true // counters that come seldom; the memory has to do
	}
	end := c.last(0.25)
	u := Unsettled{Metric: metric.CPUUse, Container: use.Container, Level: median(end.values)}
	if u.PerHour, u.Steady = riseOf(end.at, end.values, median); u.PerHour < 0 {
		_, u.Steady = riseOf(end.at, end.values, func(block []float64) float64 { return -median(block) })
	}
	return u, !u.Steady || math.Abs(u.PerHour)*end.hours() < cpuChange*u.Level
}

// slope is the least-squares line through the means of 12 blocks, per hour; doubt is twice its standard error. Unlike a median of slopes,
// it does not overlook one late step. Neighbouring seconds are alike, so they would claim more certainty than blocks do.
func (c course) slope() (perHour, doubt float64) {
	n := min(12, len(c.at))
	if n < 3 {
		return 0, math.Inf(1)
	}
	times, levels := make([]float64, n), make([]float64, n)
	for b := range n {
		from, to := b*len(c.at)/n, (b+1)*len(c.at)/n
		times[b], levels[b] = mean(c.at[from:to]), mean(c.values[from:to])
	}
	meanTime, meanLevel := mean(times), mean(levels)
	var tt, tl, ll float64
	for b := range n {
		t, l := times[b]-meanTime, levels[b]-meanLevel
		tt, tl, ll = tt+t*t, tl+t*l, ll+l*l
	}
	perHour = tl / tt
	return perHour, 2 * math.Sqrt(max(ll-perHour*tl, 0)/float64(n-2)/tt)
}

func mean(x []float64) (sum float64) {
	for _, v := range x {
		sum += v
	}
	return sum / float64(len(x))
}

// settled corrects the growth of memory over a whole soak by how the soak ended.
func (g *Growth) settled(step Step, o Observation, unsettled []Unsettled) {
	at := slices.IndexFunc(unsettled, func(u Unsettled) bool { return u.Metric == g.Metric && u.Container == g.Container })
	switch {
	case step.PlateauIn > 0:
		g.Trend, g.TimeToLimit, g.Why = Unclear, nil, fmt.Sprintf("trial %d has shown where %s settles", step.PlateauIn, g.name())
	case at >= 0 && unsettled[at].Level > 0 && len(o.Kills) == 0:
		u := unsettled[at]
		g.Trend, g.PerHour, g.TimeToLimit, g.Why = Unclear, &u.PerHour, nil, u.String()
		if u.Steady {
			g.Trend = Grows
		}
		if left, reaches := u.TimeToLimit(); reaches && u.Steady {
			g.TimeToLimit = &left
		}
	case at < 0 && o.Complete && step.Settle != nil && step.Settle.Sizing:
		g.Trend, g.TimeToLimit, g.Why = Flat, nil, fmt.Sprintf("%s had settled after %s", g.name(), units.Time((o.Warmup+o.Window).Round(time.Second)))
	}
}

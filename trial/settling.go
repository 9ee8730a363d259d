package trial

import (
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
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
	// Leaks is true if the trial does not go on, because a leak test follows up what has grown in it.
	Leaks bool `json:"looks_for_leaks,omitempty"`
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
	// LiveData: the figure is what a heap held after full collections. Then Limit is as much as that heap holds well.
	LiveData bool `json:"live_data,omitempty"`
	// Counted is absent unless the figure counts descriptors, threads or connections instead of bytes.
	Counted LeakKind `json:"counted,omitempty"`
	// Limit of the memory; 0: none.
	Limit scenarios.Bytes `json:"memory_limit_bytes,omitempty"`
}

// Chosen by simulation: go run ./bench/tuner -memory.
const (
	// LookEvery is how often a trial that goes on asks whether it may end.
	LookEvery = 10 * time.Second
	// horizon is how long memory must stay within its headroom at the pace that a trial ends with.
	horizon = time.Hour
	// A trend is taken from the last quarter of a trial, and from leastSpan at least.
	leastSpan = 2 * time.Minute
	// CPU per hit has settled if it changes by less than cpuChange in that quarter.
	cpuChange = 0.1
	// longestWarming is how long a soak waits for a service that still gets faster, whose request is then a little high.
	longestWarming = 5 * time.Minute
	// leastSamples give a slope with a bound. A kubelet has some more in two minutes.
	leastSamples = 6
)

// Longest is the load that a runner offers for the step: least, with its last stage as long as Settle allows.
func (s Step) Longest(least scenarios.Scenario) scenarios.Scenario {
	if s.Settle == nil {
		return least
	}
	return least.Lengthened(s.Settle.Most)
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
	outgrows := func(u Unsettled) bool { return u.Outgrows(goal, step) }
	if len(all) == 0 || slices.ContainsFunc(all, outgrows) || goal.OutlastsSoak(step, soFar) {
		return "", len(all) == 0
	}
	first := all[0]
	if !first.Steady {
		first.Limit = 0 // a rough trend gives no forecast of when the limit is reached
	}
	return first.String(), false
}

// OutlastsSoak reports whether a soak that sizes memory has waited long enough for steady growth to end, so that the
// leak test has to tell what that growth is. A search exists to find where a cache stops growing, so memory gets
// longSoak, or half of the rest of the budget if that is more.
func (g Goal) OutlastsSoak(step Step, o Observation) bool {
	if !step.sizes() || o.Settled || o.Window < leastWatch {
		return false
	}
	hasLasted := o.Window >= max(longSoak, (g.Tuning.MaxTime-longSoak)/2)
	return slices.ContainsFunc(g.growthInSoak(step, o), func(w watched) bool {
		return !w.Kind.IsMemory() || (hasLasted && w.PerHour >= LeastLeak)
	})
}

// growthInSoak returns the steady growth of a running soak that is fast enough for a leak.
func (g Goal) growthInSoak(step Step, o Observation) []watched {
	all := inOrderOfUrgency(leakJudge{Goal: g}.watch(podRun{{Step: step, Observation: o}}, nil))
	return slices.DeleteFunc(all, func(w watched) bool { return !w.Steady || w.Trend == Flat || w.Trend == Slow })
}

// Outgrows is true if memory that a step sizes grows steadily, has used half of its headroom, and may get more.
func (u Unsettled) Outgrows(goal Goal, step Step) bool {
	l := Limit{u.Container, Memory}
	limit := step.Settings.Limit(l)
	var filled float64 // a full heap can't grow, so it has no headroom
	if u.LiveData {
		limit = int64(u.Limit)
	} else if heap, known := goal.HeapOf(u.Container); known && slices.Contains(step.FullHeaps, u.Container) {
		filled = min(u.Level, float64(heap.Ceiling(scenarios.Bytes(limit))))
	}
	return u.Metric == metric.MemoryUse && u.Steady && step.sizes() && goal.mayGrow(step.Settings, l) && limit > 0 &&
		u.Level+(u.Level-filled)*goal.Tuning.Headroom.Memory/2 > float64(limit)
}

// Risk is false for a service that still gets faster.
func (u Unsettled) Risk() bool { return u.Metric != metric.CPUUse || u.PerHour > 0 }

// UnsettledIn returns what had not settled at the end of a trial, memory first. If the trial sizes memory, CPU per hit must be level too.
func UnsettledIn(goal Goal, step Step, o Observation) (all []Unsettled) {
	if o.Settled || step.PlateauIn > 0 || step.looksForLeaks() {
		return nil
	}
	add := func(u Unsettled, settled bool) {
		if !settled && !slices.ContainsFunc(all, func(known Unsettled) bool { return known.Metric == u.Metric && known.Container == u.Container }) {
			all = append(all, u)
		}
	}
	for i := range o.Containers {
		m := judgeMemory(goal, step, o, i)
		add(m.Unsettled, m.settled)
	}
	if step.sizes() {
		for _, w := range goal.growthInSoak(step, o) {
			add(w.AsUnsettled(), w.Kind.IsMemory()) // judgeMemory has said whether that growth matters
		}
	}
	load := step.Load(goal.Scenario(step.Scenario))
	from, to := constantPart(load, step.Settle != nil)
	for i, c := range o.Containers {
		if step.sizes() && load.Kind == scenarios.Soak && atLeast(c.CPU, noticeableCores) {
			perHit := courseOf(Growth{Metric: metric.CPUUse, Container: c.Container, Replica: c.Replica}, o, i)
			u, settled := perHit.between(from, to).asCPU(c)
			add(u, settled || (!u.Risk() && o.Window >= longestWarming))
		}
	}
	return all
}

// sizes is true if memory values will be derived from the step.
func (s Step) sizes() bool { return s.Settle != nil && s.Settle.Sizing }

// looksForLeaks reports whether a leak test may follow the step.
func (s Step) looksForLeaks() bool { return s.Settle != nil && s.Settle.Leaks }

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

// String is like "the memory of app grows by 300Mi an hour, and would reach a limit of 1024Mi in 2 h 05 min".
func (u Unsettled) String() string {
	g, name := Growth{Metric: u.Metric, Container: u.Container}, u.name()
	switch {
	case u.Level == 0:
		return "there are too few samples of " + name
	case u.Counted != "":
		return Leak{Container: u.Container, Kind: u.Counted, PerHour: u.PerHour}.String()
	case u.Metric == metric.CPUUse && u.PerHour < 0:
		return name + " is still falling"
	case u.Metric == metric.CPUUse:
		return name + " is rising, as it does when a heap is too small for its live data"
	case u.PerHour <= 0:
		return name + " varies too much to rule out that it grows"
	}
	grows := " grows by "
	if !u.Steady {
		grows = " may still be growing: its rough trend is "
	}
	text := name + grows + g.amount(u.PerHour) + " an hour"
	if left, reaches := u.TimeToLimit(); reaches {
		end := ", and would reach a limit of " + Memory.Text(int64(u.Limit))
		if u.LiveData {
			end = ", and would outgrow its heap"
		}
		text += end + inMinutes(left)
	}
	return text
}

// inMinutes returns the end of a forecast, such as " in 2 h 05 min".
func inMinutes(left time.Duration) string {
	return " in " + units.Time(max(left.Round(time.Minute), time.Minute))
}

func (u Unsettled) name() string {
	if u.LiveData {
		return "the live data of " + u.Container
	}
	return Growth{Metric: u.Metric, Container: u.Container}.name()
}

// last is that share of the course, and leastSpan and leastSamples at least.
func (c course) last(share float64) course {
	from := c.at[len(c.at)-1] - max(share*c.span(), leastSpan.Hours())
	return c.between(min(from, c.at[max(len(c.at)-leastSamples, 0)]), math.Inf(1))
}

func (c course) asCPU(use ContainerUse) (_ Unsettled, settled bool) {
	if len(c.at) < growthSamples {
		return Unsettled{}, true // counters that come seldom; the memory has to do
	}
	end := c.last(0.25)
	u := Unsettled{Metric: metric.CPUUse, Container: use.Container, Level: median(end.values)}
	levels := end.medians()
	rise, _ := levels.trend(0)
	fall, _ := course{levels.at, lists.Map(levels.values, func(v float64) float64 { return -v })}.trend(0)
	u.PerHour, u.Steady = rise.slope, rise.steady
	if fall.steady {
		u.PerHour, u.Steady = -fall.slope, true
	}
	return u, !u.Steady || math.Abs(u.PerHour)*end.span() < cpuChange*u.Level
}

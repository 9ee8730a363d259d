package envelope

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Search measures an envelope. Goal has one scenario, that of the plan.
type Search struct {
	Goal trial.Goal
	Plan Plan
	// OpenSoak: the file leaves the length of its soak open, so the one at the peak lasts until the service has settled.
	OpenSoak bool
}

// Run continues after the earlier trials, and returns all. Those before an error are returned with it.
func (s Search) Run(ctx context.Context, earlier []trial.Trial, runner trial.Runner, clock func() time.Duration, record trial.Recorder) ([]trial.Trial, error) {
	trials := slices.Clone(earlier)
	for {
		next := s.walk(trials).next
		switch {
		case next == nil:
			return trials, nil
		case ctx.Err() != nil:
			return trials, fmt.Errorf("stopped after %s: %s", units.Count(len(trials), "trial"), trial.Interruption(ctx))
		case len(trials) > 0:
			*next = next.After(trials[len(trials)-1])
		}
		t, err := trial.RunTrial(ctx, s.Goal, *next, len(trials)+1, runner, clock)
		if err != nil {
			return trials, err
		}
		if err := record(t); err != nil {
			return trials, fmt.Errorf("trial %d: record: %w", t.Number, err)
		}
		trials = append(trials, t)
	}
}

// walk goes through the whole method from its beginning, and takes each trial that it asks for from those that were run. It halts at the first
// that was not: that is the next step.
type walk struct {
	Search
	trials []trial.Trial
	// read counts the trials that were taken; last is the last of them, and spent their time.
	read  int
	last  *trial.Trial
	spent time.Duration
	// overhead is the most that one of them took beside its judged time: to start the Pods and to warm them up.
	overhead time.Duration
	// hurried: points were left out, so that the answer can be soaked. soaked: that has been done.
	hurried, soaked bool
	// unwell counts the last trials in a row that did not pass.
	unwell int
	// memory is the limit while points are measured.
	memory scenarios.Bytes
	found  Envelope
	// If the walk halted, it needs the step next, or else is stuck for a reason.
	next  *trial.Step
	stuck string
	ended bool
	// keepsMemory: no answer gets less memory than the points were measured with.
	keepsMemory bool
	// live is what production had shown before the first soak.
	live []trial.LiveUse
	// leak is why a soak that passed confirms nothing.
	leak string
}

func (s Search) walk(trials []trial.Trial) *walk {
	w := &walk{Search: s, trials: trials, memory: s.firstMemory(), found: s.unmeasured()}
	_, w.keepsMemory = s.Goal.HeapOf(s.Plan.Container) // only a search shows which limit has room for a full heap
	measured := w.measureSizes() && w.measureReplicas() && w.prove()
	w.ended = (measured || w.hurried) && w.confirm() && w.repeatFirst()
	return w
}

// mostDoubts in a row end a run.
const mostDoubts = 3

// try returns the trial of step. It is inconclusive only if the generator or the machine gave way twice.
func (w *walk) try(step trial.Step) (_ trial.Trial, ok bool) {
	doubts, outgrown, waits := 0, 0, 0
	if w.Plan.Reserve == 0 { // the report of an old log has to follow its trials, which never waited
		waits = trial.BusyRepeats
	}
	for ; w.read < len(w.trials); w.read++ {
		t := w.trials[w.read]
		if !sameLoad(t.Step, step) || t.Observation.Has(trial.StoppedByUser) {
			continue
		}
		w.last, w.spent = &w.trials[w.read], w.spent+t.Elapsed
		w.overhead = max(w.overhead, t.Elapsed-t.Observation.LostToEvictions-max(t.Step.For, t.Observation.Window))
		if w.unwell++; t.Verdict.Judgement == trial.Pass {
			w.unwell = 0
		}
		switch {
		case t.Verdict.Judgement != trial.Inconclusive:
		case t.OnBusyMachine() && waits < trial.BusyRepeats:
			waits++
		case t.Observation.Has(trial.GeneratorBound) || t.Observation.Has(trial.LittleCPU):
			outgrown++
		case t.Number > w.Goal.ResumedAt:
			doubts++
		}
		switch {
		case t.Verdict.Judgement != trial.Inconclusive || outgrown == 2:
			w.read++
			return t, true
		case doubts == mostDoubts || doubts > 0 && t.Verdict.Fix != "":
			w.stuck = t.Verdict.Why
			return t, false
		}
		step.Reason = "the last trial could not be judged: once more"
	}
	w.next = &step
	return trial.Trial{}, false
}

func sameLoad(a, b trial.Step) bool {
	return a.Purpose == b.Purpose && a.Replicas == b.Replicas && a.Rate == b.Rate && slices.Equal(a.Settings, b.Settings)
}

// ampleReach times the peak leaves room for the headroom and some loss. Below it a larger size is measured even if time is short.
const ampleReach = 1.5

// firstSize is the index of the size nearest to that of today, or to 500m.
func (s Search) firstSize() int {
	today, first := cmp.Or(cpuToday(s.Goal, s.Plan.Container), 500), 0
	distance := func(i int) float64 { return math.Abs(math.Log(float64(s.Plan.CPUs[i]) / float64(today))) }
	for i := range s.Plan.CPUs {
		if distance(i) < distance(first) {
			first = i
		}
	}
	return first
}

// measureSizes measures one Pod: at the first size, and then outwards from there, a larger and a smaller one in turn.
func (w *walk) measureSizes() bool {
	sizes, first := w.Plan.CPUs, w.firstSize()
	if !w.measureSize(sizes[first], w.Plan.Peak/float64(max(w.Plan.Today, 1))) {
		return false
	}
	for away := 1; away < len(sizes); away++ {
		for _, i := range []int{first + away, first - away} {
			if i < 0 || i >= len(sizes) {
				continue
			}
			guess, why := w.guessSize(sizes[i])
			if why != "" {
				w.skip(Shape{1, sizes[i]}, why)
			} else if !w.measureSize(sizes[i], guess) {
				return false
			}
		}
	}
	return true
}

func (w *walk) measureSize(cpu scenarios.MilliCPU, guess float64) bool {
	p, done := w.measure(Shape{1, cpu}, guess, "one Pod of "+trial.CPU.Text(int64(cpu)))
	if done {
		w.found.Sizes = append(w.found.Sizes, p)
		slices.SortFunc(w.found.Sizes, func(a, b Point) int { return int(a.CPU - b.CPU) })
	}
	return done
}

// guessSize is for a size beyond those that were measured. skip says why it is not worth measuring.
func (w *walk) guessSize(cpu scenarios.MilliCPU) (guess float64, skip string) {
	near := w.found.Sizes[len(w.found.Sizes)-1]
	smaller := cpu < near.CPU
	if smaller {
		near = w.found.Sizes[0]
	}
	switch {
	case w.hurried, len(w.found.Sizes) >= 2 && w.late(sizesShare) && (smaller || near.Hits != nil && w.reach(near) > ampleReach*w.Plan.Peak):
		return 0, noTime
	case near.Hits == nil && smaller:
		return 0, "a larger Pod passed no rate"
	case near.Hits == nil:
		return w.Plan.Peak / float64(max(w.Plan.Today, 1)), ""
	case near.GaveWay == "" && !smaller:
		return 0, "a smaller Pod passed the highest rate that was allowed (--max-rate)"
	case !smaller && (near.GaveWay != capacity.CPUGaveWay || near.Who != ""):
		return *near.Hits, "" // it did not lack CPU
	}
	guess = *near.Hits * float64(cpu) / float64(near.CPU)
	switch {
	case smaller && guess < w.allowed(0):
		return 0, "it would handle too few requests to judge the SLOs by"
	case smaller && len(w.found.Sizes) >= 3 && guess*float64(w.Plan.mostReplicas(cpu)) < w.Plan.Peak/2:
		return 0, "even --max-replicas Pods of this size would not carry half the peak"
	}
	return guess, ""
}

// measureReplicas scales one size. If the most Pods of it lose so much that they miss the peak, it scales the size that reaches farthest.
func (w *walk) measureReplicas() bool {
	sizes := slices.DeleteFunc(slices.Clone(w.found.Sizes), func(p Point) bool { return p.Hits == nil || w.Plan.mostReplicas(p.CPU) < 2 })
	if len(sizes) == 0 {
		return true
	}
	farthest := slices.MaxFunc(sizes, func(a, b Point) int { return cmp.Compare(w.reach(a), w.reach(b)) })
	one := w.sizeToScale(sizes, w.reach(farthest))
	if !w.scale(one, 2) {
		return false
	}
	last := w.found.Scaling[len(w.found.Scaling)-1]
	if w.carriesPeak() || w.found.Ceiling != nil || last.AtLeast() || w.reach(farthest) <= w.reach(one) {
		return true
	}
	w.found.Others = w.found.Scaling[1:]
	return w.scale(farthest, max(2, w.Plan.mostReplicas(farthest.CPU)/2))
}

// reach is what the most Pods of a size would handle without any loss.
func (w *walk) reach(one Point) float64 { return *one.Hits * float64(w.Plan.mostReplicas(one.CPU)) }

func (w *walk) carriesPeak() bool { return w.found.highest() >= w.Plan.Peak*(1+w.Plan.Headroom) }

// scale doubles the Pods of one size, from least on, until they stop adding to the rate. The budget ends that only once they carry the peak.
func (w *walk) scale(one Point, least int) bool {
	w.found.Scaling = []Point{one}
	for before, most := one, w.Plan.mostReplicas(one.CPU); before.Replicas < most; {
		shape := Shape{min(max(2*before.Replicas, least), most), one.CPU}
		if before.Replicas > 1 && w.late(replicasShare) && w.carriesPeak() {
			w.skip(shape, noTime)
			return true
		}
		guess := *before.Hits
		if before.ownLimit() || before.Replicas == 1 || before.AtLeast() {
			guess *= float64(shape.Replicas) / float64(before.Replicas)
		}
		p, done := w.measureScale(shape, guess)
		switch {
		case !done:
			return false
		case p.Hits == nil || p.GaveWay == "" || w.hurried:
			return true
		case stalls(before, p):
			w.found.Ceiling = w.ceiling(p)
			return w.measureKnee(one)
		}
		before = p
	}
	return w.measureKnee(one)
}

func (w *walk) measureScale(shape Shape, guess float64) (p Point, done bool) {
	if p, done = w.measure(shape, guess, units.Count(shape.Replicas, "Pod")+" of the same size"); done {
		w.found.Scaling = append(w.found.Scaling, p)
		slices.SortFunc(w.found.Scaling, func(a, b Point) int { return a.Replicas - b.Replicas })
	}
	return p, done
}

// leastGain is the share of their own capacity that more Pods must add, or they do not help.
const leastGain = 0.15

func stalls(before, p Point) bool {
	return *p.Hits / *before.Hits - 1 < leastGain*(float64(p.Replicas)/float64(before.Replicas)-1)
}

// ceiling is nil unless the Pods of p were held up by something that they share. What each Pod has of its own can't be that, so the
// dependency that they waited for most is.
func (w *walk) ceiling(p Point) *Ceiling {
	if p.AtLeast() || p.GaveWay == capacity.CPUGaveWay || p.GaveWay == capacity.MemoryGaveWay {
		return nil
	}
	c := Ceiling{Hits: w.found.highest(), Cause: Cause{GaveWay: capacity.ElseGaveWay}}
	for _, t := range w.trials {
		if peer := mostAwaited(t); slices.Contains(p.Trials, t.Number) && t.Step.Rate == *p.Breaks {
			if c.Trial = t.Number; peer != "" && p.GaveWay != capacity.LockGaveWay {
				c.Cause = Cause{capacity.DependencyGaveWay, peer}
			}
		}
	}
	return &c
}

// measureKnee adds the fewest Pods that could reach the highest rate, if more fell well short of their sum: a line between two doublings
// would cut that corner.
func (w *walk) measureKnee(one Point) bool {
	top, all := w.found.highest(), w.found.Scaling
	last := all[len(all)-1]
	n := int(math.Ceil(top / *one.Hits))
	if last.AtLeast() || last.ownLimit() || n >= last.Replicas || w.late(replicasShare) || !w.carriesPeak() ||
		slices.ContainsFunc(all, func(p Point) bool { return p.Replicas == n }) {
		return true
	}
	_, done := w.measureScale(Shape{n, one.CPU}, top)
	if c := w.found.Ceiling; c != nil {
		c.Hits = w.found.highest()
	}
	return done
}

// sizeToScale is the size with the most hits for its price. It prefers those of which the Pods allowed reach twice the peak, and of those
// the ones that leave room below the highest rate for four Pods.
func (w *walk) sizeToScale(all []Point, farthest float64) Point {
	needed := min(2*w.Plan.Peak*(1+w.Plan.Headroom), farthest/resolution)
	all = slices.DeleteFunc(slices.Clone(all), func(p Point) bool { return w.reach(p) < needed })
	small := slices.DeleteFunc(slices.Clone(all), func(p Point) bool { return 4**p.Hits > w.Plan.MaxRate })
	if len(small) == 0 {
		return all[0]
	}
	worth := func(p Point) float64 { return *p.Hits / w.found.Cost(p.Shape, w.memoryFor(p.Memory)) }
	return slices.MaxFunc(small, func(a, b Point) int { return cmp.Compare(worth(a), worth(b)) })
}

// prove measures a point that was only computed: the cheapest for the peak, or the one nearest to it in rate. If it handles less than was
// computed, all computed points are lowered by as much.
func (w *walk) prove() bool {
	e, ok := w.toProve()
	if !ok {
		return true
	}
	p, done := w.measure(e.Shape, e.Hits, fmt.Sprintf("the proof: %s was only computed, to handle %s", e.Shape, units.Rate(e.Hits)))
	if !done {
		return false
	}
	w.found.Proof = newProof(w.allowed(e.Hits), p)
	if chosen, ok := w.cheapest(w.Plan.Peak); p.Hits == nil || ok && chosen.Shape == p.Shape || w.outOfTime(0) {
		return true // confirm soaks it
	}
	t, done := w.try(w.soakStep(p.Shape, w.memory, threeDigits(*p.Hits/(1+w.Plan.Headroom)), "a soak of the point that was only computed"))
	if done {
		w.found.Proof.Soak, w.found.Proof.Soaked = t.Number, passes(t)
	}
	return done
}

func (w *walk) soakStep(shape Shape, memory scenarios.Bytes, rate float64, reason string) trial.Step {
	return trial.Step{Purpose: trial.Confirm, Scenario: ScenarioName, Settings: w.settings(shape.CPU, memory), Replicas: shape.Replicas,
		Rate: rate, For: w.window(w.Plan.Soak, rate), Fresh: true, Whole: true, Reason: reason}
}

const (
	mostSoaks = 4
	// After a soak has failed, the next has so many times the memory or the capacity.
	moreMemory, moreRate = 1.5, 1.15
)

// confirm soaks the cheapest point for the peak, with the memory that will be printed. If it fails, every answer gets more of what it lacked.
func (w *walk) confirm() bool {
	reason, excused := "the cheapest point at the peak, on fresh replicas and with the memory that it needs", false
	if w.last != nil {
		w.live = w.last.Observation.Live
	}
	for range mostSoaks {
		e, ok := w.cheapest(w.Plan.Peak)
		if !ok {
			return true
		}
		t, done := w.try(w.settling(w.soakStep(e.Shape, w.memoryFor(e.Memory), w.Plan.Peak, reason)))
		if !done {
			return false
		}
		if p := w.found.Proof; p != nil && p.Shape == e.Shape && !p.Soaked {
			p.Soak, p.Soaked = t.Number, passes(t)
		}
		unsettled := slices.DeleteFunc(trial.UnsettledIn(w.Goal, t.Step, t.Observation), func(u trial.Unsettled) bool { return !u.Risk() })
		outgrown := slices.ContainsFunc(unsettled, func(u trial.Unsettled) bool { return u.Container == w.Plan.Container && u.Outgrows(w.Goal, t.Step) })
		switch {
		case outgrown && w.memoryFor(e.Memory) < w.memory: // one long soak, instead of one for each raise
			w.keepsMemory, reason = true, "memory grew into its limit: with the memory that the points were measured with"
		case passes(t) && !outgrown:
			bounds, _ := w.memoryBounds()
			if w.leak = cmp.Or(leakOf(t, unsettled), policy.Unmet(w.Goal, bounds, w.productionNeeds(bounds, 1))); w.leak == "" {
				w.found.Trial = t.Number
			}
			return true
		case w.lackedMemory(t) || outgrown:
			w.found.MemoryFactor, reason = w.found.MemoryFactor*moreMemory, "the soak ran out of memory: again with 50% more"
		case usedUp(t):
			w.found.RateFactor, reason = w.found.RateFactor*moreRate, "the soak used up its CPU: a point that handles more"
		case !excused:
			excused, reason = true, "one failure may be chance: once more"
		default: // a runtime with a smaller heap is slower, and no counter shows why
			w.found.MemoryFactor, w.found.RateFactor = w.found.MemoryFactor*moreMemory, w.found.RateFactor*moreRate
			reason = "the soak failed twice: a point that handles more, with more memory"
		}
	}
	return true
}

// leakOf is empty unless the use of a container was seen to grow.
func leakOf(t trial.Trial, unsettled []trial.Unsettled) string {
	switch {
	case len(unsettled) > 0 && t.Step.Settle != nil:
		return unsettled[0].String() + "; a larger --max-time allows a longer soak"
	case len(unsettled) > 0:
		return unsettled[0].String()
	}
	found, _ := lists.Find(t.Verdict.Growth, func(g trial.Growth) bool { return g.Trend == trial.Grows && !g.Metric.OfHits() })
	return found.Why
}

// repeatFirst measures the first point again: a machine or a database may have changed meanwhile.
func (w *walk) repeatFirst() bool {
	first := w.found.Sizes[slices.IndexFunc(w.found.Sizes, func(p Point) bool { return p.CPU == w.Plan.CPUs[w.firstSize()] })]
	if first.Hits == nil {
		return true
	}
	w.soaked = true
	p, done := w.measure(first.Shape, *first.Hits, "the first point again, to show drift")
	if done {
		w.found.Drift = &Drift{Point: p, First: *first.Hits}
		if p.Hits != nil {
			w.found.Drift.Change = new(*p.Hits / *first.Hits - 1)
		}
	}
	return done || w.next == nil && w.stuck == "" // without the time for it
}

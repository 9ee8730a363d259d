package tuner

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// nearlyFull is the share of a heap from which memory may have stopped growing only because the heap can't.
const nearlyFull = 0.9

// jvm is what trials can do with the heap of a container. A JVM's limit is not searched: a trial with a full heap and full collections
// shows its live data and what it holds beside the heap, and the policy computes the limit.
type jvm struct {
	// fills is true if the short confirming trials fill the heap at the start, should the container have a JVM.
	// collects is true if the live data of its heap is to be read.
	fills, collects bool
	// awaitsCollector is true until a trial has shown which collector a JVM chooses under generous first limits.
	awaitsCollector bool
	// readIn is the first trial that read its processes.
	readIn int
	// filled is the trial that has shown what it holds beside a full heap. later is what a long soak has added to that after the start.
	filled *trial.Trial
	later  float64
	// unlimitedHeap is the heap of a container that stays without a memory limit. Only its lowest safe limit counts it.
	unlimitedHeap *trial.Heap
}

// programIn returns what the processes of a container have shown in a trial, unless they hide the size of their heap.
func programIn(t trial.Trial, container string) (_ trial.Program, isRead bool) {
	shows := func(p trial.Program) bool { return p.Container == container && !p.HidesHeap() }
	return lists.Find(t.Observation.Programs, shows)
}

// findHeap trusts the running process most, then the workload's definition.
func (s *search) findHeap(l *limit) {
	lean := false
	if heap, known := s.goal.HeapOf(l.Container); known {
		l.facts.Heap = &heap
	}
	for _, t := range s.trials {
		if p, isRead := programIn(t, l.Container); isRead {
			if p.Heap != nil || (l.readIn == 0 && t.Verdict.Judgement == trial.Pass) { // a start script may die early
				l.facts.Heap, l.readIn = p.Heap, cmp.Or(l.readIn, t.Number)
			}
			if len(t.Step.FullHeaps) == 0 {
				lean = l.facts.Heap != nil && l.facts.Heap.Lean
			}
		}
		if l.facts.Heap == nil && slices.Contains(t.Observation.JVMs, l.Container) {
			l.facts.Heap = policy.DefaultJVM(l.Container)
		}
	}
	if heap := l.facts.Heap; heap == nil {
		l.fills = s.goal.FillsHeaps && l.readIn == 0
	} else {
		// No limit can cover a heap that is larger than the largest. The advice on its runtime tests a smaller one.
		l.fills = s.goal.FillsHeaps && heap.Fillable && l.facts.Ceiling(l.Max) < float64(l.Max)
		l.collects, l.facts.Heap = l.fills && l.readIn > 0, new(*heap)
		l.facts.Heap.Lean = lean
		if heap.Fillable && heap.Share > 0 {
			stays, isTried := s.staysLean(l)
			mayBeFree := policy.MemoryLimitCostsNothing(s.goal, policy.Evidence{Searched: l.Searched})
			l.awaitsCollector = l.collects && !isTried && mayBeFree
			l.facts.FillsLimit = !stays && !l.awaitsCollector
		}
	}
}

// readResidentHeap adds to the facts the most that the container has held in its heap and beside its heap, if the
// resident part of that heap was read. Like the level of the memory, both amounts rise only in steps, because each new
// limit has to be confirmed again.
func (s *search) readResidentHeap(facts *policy.Evidence) {
	isOwn := func(c trial.ContainerUse) bool { return c.Container == facts.Container }
	var smallest scenarios.Bytes // it stands for a replica that could not be read
	for i := range s.trials {
		t := &s.trials[i]
		if t.Number < s.firstPass.Number || t.Verdict.Judgement != trial.Pass || t.Step.Purpose == trial.Stalled {
			continue
		}
		uses := lists.Filter(t.Observation.Containers, isOwn)
		for _, c := range uses {
			if c.InHeap > 0 {
				smallest = min(cmp.Or(smallest, c.InHeap), c.InHeap)
			}
		}
		for _, c := range uses {
			rest := max(heldBy(c)-float64(cmp.Or(c.InHeap, smallest)), 1)
			if smallest > 0 && policy.Outgrew(s.goal, trial.Memory, facts.Rest.Amount, rest) {
				facts.Rest = figureOf(t, rest)
			}
			if c.InHeap > 0 && policy.Outgrew(s.goal, trial.Memory, facts.InHeap, float64(c.InHeap)) {
				facts.InHeap = float64(c.InHeap)
			}
		}
	}
}

// staysLean reports whether a JVM keeps its heap small under the limit that it would get if a higher limit cost
// nothing. A JVM chooses its collector by its limits. So once it has been lean under any, that limit is tried, and a
// trial there has the last word. isTried is true once a trial after the first has run without a filled heap.
func (s *search) staysLean(l *limit) (lean, isTried bool) {
	today := s.goal.Before.Limit(l.Limit)
	for _, t := range s.trials {
		if len(t.Step.FullHeaps) > 0 || t.Verdict.Judgement == trial.Inconclusive {
			continue
		}
		isLater := t.Step.Purpose != trial.Begin
		isTried = isTried || isLater
		switch p, _ := programIn(t, l.Container); {
		case p.Heap == nil:
		case p.Heap.Lean:
			lean = true
		case isLater && (today == 0 || t.Step.Settings.Limit(l.Limit) == today):
			return false, true
		}
	}
	return lean, isTried
}

// awaitsCollector reports whether the next trial has to show the collector of a JVM, because the values depend on it.
func (s *search) awaitsCollector() bool {
	return slices.ContainsFunc(s.limits, func(l limit) bool { return l.awaitsCollector })
}

// hadJVM is true if an earlier result or the workload's definition shows a JVM whose heap can be filled.
func hadJVM(g trial.Goal) bool {
	return g.FillsHeaps && (slices.ContainsFunc(g.Heaps, func(h trial.Heap) bool { return h.Fillable }) ||
		slices.ContainsFunc(g.Earlier.Evidence, func(e trial.Evidence) bool {
			return slices.ContainsFunc(e.RequestFloors, func(f trial.Floor) bool { return f.Source == trial.FromHeap })
		}))
}

// awaitsLiveData is true until a soak that may go on has shown where the live data of each JVM settles.
func (s *search) awaitsLiveData() bool {
	return s.goal.MayGoOn(s.goal.Tuning.Confirm) && slices.ContainsFunc(s.limits, func(l limit) bool { return l.collects }) && !s.plateauHolds(s.printed())
}

// collectedHeaps are the containers whose live data step reads. With a soak of a fixed length, a short trial does.
func (s *search) collectedHeaps(step trial.Step) (containers []string) {
	for _, l := range s.limits {
		if l.collects && (step.Settle != nil && step.Purpose == trial.Room && s.soaks.unexplained < 2 || l.isTriedBy(step) && l.filled == nil) {
			containers = append(containers, l.Container)
		}
	}
	return containers
}

// fullHeaps are the containers whose JVM, if they have one, fills its heap at the start of step: a heap fills sooner or later. Only a soak
// that reads the live data may have one: otherwise a full heap would hide what grows in it.
func (s *search) fullHeaps(step trial.Step) (containers []string) {
	for _, l := range s.limits {
		isRead := l.collects && (l.isTriedBy(step) || slices.Contains(s.collectedHeaps(step), l.Container))
		if l.fills && !l.awaitsCollector && (onTop(step) || isRead) {
			containers = append(containers, l.Container)
		}
	}
	return containers
}

func (l *limit) isTriedBy(step trial.Step) bool {
	return step.Purpose == trial.Probe && step.Change.Limit == l.Limit
}

func (s *search) hadFullHeap(t *trial.Trial, container string) bool {
	return slices.Contains(t.Step.FullHeaps, container) && s.memoryOf(container).facts.Heap != nil
}

// fullHeapProbe is the limit as computed so far, if a trial there may find that much less is kept beside the smaller heap; else 0.
func (s *search) fullHeapProbe(l *limit) int64 {
	value := l.sizes.Limit.Amount
	if s.awaitsLiveData() || l.failed != nil {
		return 0
	}
	if hoped := l.facts; l.filled != nil {
		shrinks := hoped.Ceiling(l.filled.Step.Settings.Limit(l.Limit)) - hoped.Ceiling(value)
		hoped.Rest.Amount = max(hoped.Rest.Amount-trial.Bookkeeping*shrinks, 1)
		if !policy.WorthATrial(s.goal, l.facts, hoped) {
			return 0
		}
	}
	return value
}

func (s *search) readFullHeapProbe(l *limit, t *trial.Trial) {
	s.readUncollected(t)
	if t.Verdict.Judgement == trial.Pass {
		s.readFullHeap(l, t)
		return
	}
	l.failed = t
	if lacked := s.toRaise(t); lacked != nil {
		lacked.raise(t, 1)
	}
}

// readUncollected gives up on a JVM whose live data could not be read. It is then sized like any other heap.
func (s *search) readUncollected(t *trial.Trial) {
	for _, container := range t.Step.CollectedHeaps {
		killed := slices.ContainsFunc(t.Observation.Kills, func(k trial.Kill) bool { return k.Container == container })
		if (t.Verdict.Judgement == trial.Pass || killed) && mostInSeconds(t, container, 0, liveData) == 0 {
			s.memoryOf(container).collects = false
		}
	}
}

// readFullHeap reads a trial that passed with full collections and a full heap. It returns false if the live data
// could not be read.
func (s *search) readFullHeap(l *limit, t *trial.Trial) bool {
	if !l.collects {
		return false
	}
	if live := mostInSeconds(t, l.Container, 0, liveData); live > l.facts.LiveData.Amount {
		l.facts.LiveData = figureOf(t, live)
	}
	rest := max(heldOf(t, l.Container)-l.facts.Ceiling(t.Step.Settings.Limit(l.Limit)), 1)
	if t.Step.Soak() {
		l.later = mostInSeconds(t, l.Container, 0, anonymous) - mostInSeconds(t, l.Container, s.goal.Scenario(s.goal.Tuning.Probe).Duration().Seconds(), anonymous)
	} else {
		rest += l.later
	}
	l.filled, l.facts.Rest = t, figureOf(t, rest)
	return true
}

// readBesideUnreadHeaps learns from a scenario that passed with a filled heap what a JVM holds beside that heap, if its
// live data can't be read. Otherwise the used part of the heap would count twice: in the full heap, and beside it.
// Only the first such trial counts, because each new figure would change the limit and need another trial.
func (s *search) readBesideUnreadHeaps(t *trial.Trial) {
	for _, container := range t.Step.FullHeaps {
		l := s.memoryOf(container)
		if t.Step.Purpose != trial.Shape || l.collects || l.facts.Heap == nil || l.facts.Rest.Amount > 0 {
			continue
		}
		// Outside of these bounds, the heap was not filled, or has another size than Plimsoll assumes.
		rest := heldOf(t, container) - l.facts.Ceiling(t.Step.Settings.Limit(l.Limit))
		if rest > 0 && rest < heldOf(s.firstPass, container) {
			l.facts.Rest = figureOf(t, rest)
		}
	}
}

func liveData(c trial.ContainerSecond) float64  { return known(c.LiveData) }
func anonymous(c trial.ContainerSecond) float64 { return known(cmp.Or(c.Anonymous, c.Memory)) }

// mostInSeconds is the largest figure of a container within so many seconds of the load; 0 seconds: all.
func mostInSeconds(t *trial.Trial, container string, within float64, figure func(trial.ContainerSecond) float64) (most float64) {
	for _, second := range t.Observation.Seconds {
		for i, c := range second.Containers {
			if t.Observation.Containers[i].Container == container && (within == 0 || second.At.Seconds() <= within) {
				most = max(most, figure(c))
			}
		}
	}
	return most
}

// hidesGrowth is true if a soak has touched nearly all the heap that its limit gave it. Live data may then grow unseen, until the heap is
// too small.
func (l *limit) hidesGrowth(soak *trial.Trial) bool {
	value := soak.Step.Settings.Limit(l.Limit)
	return l.facts.Heap != nil && l.facts.Heap.Share > 0 && !l.collects && !l.hadAmple && value < l.Max && heldOf(soak, l.Container) > nearlyFull*l.facts.Ceiling(value)
}

// question says what a short trial of this limit is to show.
func (l *limit) question() string {
	if l.collects {
		return "what does it hold beside its heap?"
	}
	return l.text()
}

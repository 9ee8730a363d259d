package trial

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file turns trials into amounts over the hits that a Pod has answered.

// podRun is a soak, or consecutive trials of a leak test on the same Pods.
type podRun []Trial

// afterPause is the start of a trial whose readings do not count, because they may be from the pause before the load.
const afterPause = 3 * time.Second

// beforeKill is the time before a kill whose readings do not count, because a kill is noticed only after it has freed
// the memory.
const beforeKill = 2 * time.Second

// podRunsOf returns the soaks and the runs of the leak test among the trials, in their order.
func podRunsOf(trials []Trial) (all []podRun) {
	for _, t := range trials {
		n := len(all)
		switch isTest := t.Step.Purpose == LiveData; {
		case t.Step.DumpsGoroutines, len(t.Observation.Seconds) == 0:
		case isTest && n > 0 && all[n-1].isLeakTest() && !t.Observation.Fresh:
			all[n-1] = append(all[n-1], t)
		case isTest, (t.Step.Soak() || t.Step.looksForLeaks()) && t.Verdict.Judgement != Inconclusive:
			all = append(all, podRun{t})
		}
	}
	return all
}

func (r podRun) isLeakTest() bool { return r[0].Step.Purpose == LiveData }

func (r podRun) last() Trial { return r[len(r)-1] }

// wasKilled reports whether a container, or one of its workers, was killed during the run. A worker counts, because
// the worker that replaces it starts small, and would make a leak look flat.
func (r podRun) wasKilled() bool {
	return slices.ContainsFunc(r, func(t Trial) bool { return len(t.Observation.Kills) > 0 })
}

// each calls visit for every second of the container's first replica until a kill, with the hits that this replica
// had answered by then. It returns those hits at the end, and how long they took.
func (r podRun) each(container string, visit func(hits float64, c ContainerSecond)) (hits float64, took time.Duration) {
	for _, t := range r {
		o := t.Observation
		isIt := func(c ContainerUse) bool { return c.Container == container }
		at := slices.IndexFunc(o.Containers, isIt)
		replicas := len(slices.DeleteFunc(slices.Clone(o.Containers), func(c ContainerUse) bool { return !isIt(c) }))
		isKilled := len(o.Kills) > 0
		for _, s := range o.Seconds {
			if at < 0 || (isKilled && s.At >= o.Kills[0].At-beforeKill) {
				break
			}
			if o.Load == nil { // another load tool does not report its hits
				s.Throughput = cmp.Or(s.Throughput, s.Offered, t.Step.Rate)
			}
			hits += s.Throughput * s.Length().Seconds() / float64(replicas)
			took += s.Length()
			if at < len(s.Containers) && s.At > afterPause {
				visit(hits, s.Containers[at])
			}
		}
		if isKilled {
			break
		}
	}
	return hits, took
}

// load returns the hits that the first replica has answered until a kill, and how long they took.
func (r podRun) load() (hits float64, took time.Duration) {
	if len(r) == 0 || len(r[0].Observation.Containers) == 0 {
		return 0, 0
	}
	return r.each(r[0].Observation.Containers[0].Container, func(float64, ContainerSecond) {})
}

// series is one amount of one container through a podRun. The course runs over hits instead of hours.
type series struct {
	course
	hits float64
	took time.Duration
	// limit is 0 if it is not known. ranOut is true if a container was killed, or if the amount has neared its limit.
	limit  float64
	ranOut bool
	// language is as in Inventory, and source as in ContainerUse.
	language, source string
}

// nearlyFull is the share of a heap or of the descriptors from which a service no longer behaves as usual.
const nearlyFull = 0.85

// seriesOf returns the amounts of this kind, up to the point at which they have run out.
func (r podRun) seriesOf(container string, kind LeakKind) (s series) {
	o := r[0].Observation
	use, _ := lists.Find(o.Containers, func(c ContainerUse) bool { return c.Container == container })
	s.source = use.Source
	if kind.IsMemory() {
		s.limit = float64(use.MemoryLimit)
	}
	if heap := o.heapOf(container); kind == HeapLeak && (use.MemoryLimit > 0 || heap.Share == 0) {
		ceiling := cmp.Or(float64(heap.Ceiling(use.MemoryLimit)), s.limit)
		s.limit = min(ceiling, cmp.Or(s.limit, ceiling))
	}
	s.hits, s.took = r.each(container, func(hits float64, c ContainerSecond) {
		if c.Inventory != nil {
			s.language = cmp.Or(c.Inventory.Language, s.language)
		}
		if c.Inventory != nil && kind == DescriptorLeak {
			s.limit = c.Inventory.DescriptorLimit
		}
		if amount := c.amount(kind); amount != nil && !s.ranOut {
			s.at = append(s.at, hits)
			s.values = append(s.values, *amount)
			isBounded := s.limit > 0 && (kind == HeapLeak || kind == DescriptorLeak)
			s.ranOut = isBounded && *amount > nearlyFull*s.limit && s.values[0] < s.limit/2
		}
	})
	s.ranOut = s.ranOut || r.wasKilled()
	return s
}

// amount returns how much of this kind the container held in that second, or nil if that was not read.
func (c ContainerSecond) amount(kind LeakKind) *float64 {
	switch {
	case kind == HeapLeak:
		return units.Float(c.LiveData)
	case kind.IsMemory():
		return units.Float(cmp.Or(c.Anonymous, c.Memory)) // the kernel can drop the pages of files
	case c.Inventory == nil:
		return nil
	}
	return new(c.Inventory.Counts[kind])
}

// Readings returns the hits and the amounts that show the growth l in these trials. For the trials of the version
// before, it returns those with the same numbers.
func (l Leak) Readings(trials []Trial) (hits, amounts []float64) {
	run := slices.DeleteFunc(slices.Clone(trials), func(t Trial) bool {
		return !slices.Contains(l.Trials, t.Number) || t.Step.DumpsGoroutines
	})
	if len(run) == 0 {
		return nil, nil
	}
	s := podRun(run).seriesOf(l.Container, l.Kind)
	return s.at, s.values
}

package tuner

import (
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// fullHeaps are the containers whose JVM, if they have one, fills its heap at the start of step: a heap fills sooner or later. Not in a soak:
// a full heap would hide what grows in it.
func (s *search) fullHeaps(step trial.Step) (containers []string) {
	for i := range s.limits {
		b := &s.limits[i]
		tried := step.Purpose == trial.Probe && step.Change.Limit == b.Limit
		if step.Purpose == trial.Room && !step.Soak() { // it repeats a probe with another limit ample
			tried = s.failedProbe.Step.Change.Limit == b.Limit && step.Change.Limit != b.Limit
		}
		confirms := slices.Contains([]trial.Purpose{trial.Validate, trial.Shape, trial.Quota, trial.Burst}, step.Purpose)
		if b.fills && (tried || confirms) {
			containers = append(containers, b.Container)
		}
	}
	return containers
}

// tightHeaps are the containers whose JVM keeps its heap small while step waits for the plateau. Otherwise garbage touches new pages long
// after the live data has stopped growing, which looks like a leak.
func (s *search) tightHeaps(step trial.Step) (containers []string) {
	for _, l := range s.goal.Limits {
		heap, _ := s.goal.HeapOf(l.Container)
		jvm := heap.Fillable && s.goal.FillsHeaps
		if b := s.bracketOf(l.Limit); b != nil {
			jvm = b.filled()
		}
		if jvm && l.Resource == trial.Memory && step.Settle != nil {
			containers = append(containers, l.Container)
		}
	}
	return containers
}

// looseHeap is a heap of which 60% is live, as by default, over one of which 90% is.
const looseHeap = 1.5

// looseLevel is what a soak held, with the room in its heap that a collector needs.
func (b *bracket) looseLevel(soak *trial.Trial) float64 {
	level := levelOf(soak, b.Container)
	if rest, _ := b.besideHeap(); slices.Contains(soak.Step.TightHeaps, b.Container) {
		return max(level, rest+looseHeap*(level-rest))
	}
	return level
}

// loosened is the memory that a JVM will use in production if it used that much with a tight heap. If its flags are not known, neither is
// what it holds beside the heap: all counts as heap.
func (s *search) loosened(b *bracket, tight float64) float64 {
	if _, known := s.goal.HeapOf(b.Container); !known {
		return looseHeap * tight
	}
	rest, _ := b.besideHeap()
	return max(tight, rest+min(looseHeap*(tight-rest), b.ceiling(b.recommended())))
}

// readJVMs learns of a JVM that neither image nor command line showed. Its flags are not known either, and its default gives the smallest
// heap for a limit, so the limit errs on the large side.
func (s *search) readJVMs(t *trial.Trial) {
	for _, container := range t.Observation.JVMs {
		if b := s.bracketOf(trial.Limit{Container: container, Resource: trial.Memory}); b != nil && b.heap == nil {
			b.heap = &trial.Heap{Container: container, Source: "a JVM", Share: 0.25, Fillable: true}
		}
	}
}

// sizesHeap: a smaller limit makes the heap smaller.
func (b *bracket) sizesHeap() bool { return b.heap != nil && b.heap.Share > 0 }

// filled: the trials of this limit had a full heap.
func (b *bracket) filled() bool { return b.heap != nil && b.heap.Fillable && b.fills }

func (b *bracket) ceiling(limit int64) float64 {
	return float64(b.heap.Ceiling(scenarios.Bytes(limit)))
}

// withFullHeap is the least memory that the container holds under a limit once its heap is full.
func (b *bracket) withFullHeap(limit int64) float64 {
	rest, _ := b.besideHeap()
	return b.ceiling(limit) + rest
}

// besideHeap is the memory that a trial with a full heap held besides it; false if there was no such trial.
func (b *bracket) besideHeap() (float64, bool) {
	t := b.passed
	if !b.filled() || t == nil || !slices.Contains(t.Step.FullHeaps, b.Container) {
		return 0, false
	}
	return levelOf(t, b.Container) - b.ceiling(t.Step.Settings.Limit(b.Limit)), true
}

// nearlyFull is the share of withFullHeap from which memory may have stopped growing only because the heap can't.
const nearlyFull = 0.9

// hidesGrowth is true if a soak has touched nearly all the heap that its limit gave it. Live data may then grow unseen, until the heap is
// too small.
func (b *bracket) hidesGrowth(soak *trial.Trial) bool {
	limit := soak.Step.Settings.Limit(b.Limit)
	return b.sizesHeap() && b.soakNeed == 0 && limit < b.Max && levelOf(soak, b.Container) > nearlyFull*b.withFullHeap(limit)
}

// heapFor is the least limit from least on whose heap has room for what a soak with ample memory held.
func (b *bracket) heapFor(ample *trial.Trial, least int64) int64 {
	for least < b.Max && b.withFullHeap(least) < b.looseLevel(ample) {
		least = b.roundUp(1.02 * float64(least))
	}
	return least
}

// roomForHeap is the least limit from least on that has room for a full heap, and for the rest with headroom. A larger limit may have less
// room: a JVM takes half of a small limit, whatever its share of a larger one is. Without a trial that filled the heap, what a short trial
// needs stands for the rest. fits is false if no limit is large enough.
func (b *bracket) roomForHeap(least int64) (limit int64, fits bool) {
	if b.heap == nil {
		return least, true
	}
	rest, measured := b.besideHeap()
	switch {
	case !measured && b.filled(): // the confirming trials fill it
		return least, true
	case !measured:
		rest = float64(b.high)
	}
	rest = rest*(1+b.headroom) + float64(b.files)
	for limit = least; limit <= b.Max; {
		need := b.ceiling(limit) + rest
		if need <= float64(limit) {
			return limit, true
		}
		limit = b.roundUp(need)
	}
	return least, false
}

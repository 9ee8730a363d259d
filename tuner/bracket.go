package tuner

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// A limit is known well enough if the least value that passed is at most this many times the largest that failed.
	fineRatio = 1.1
	// coarseRatio applies if the budget has fewer than three trials left for each open limit, and in an application.
	coarseRatio = 1.25
	// jointRatio applies to a memory limit of an application that has failed below its usage: each kill ends the trial for all workloads.
	jointRatio = 1.6
)

// bracket is what the trials say about one limit: low is too little, high is enough.
type bracket struct {
	trial.Searched
	steps    trial.Steps
	headroom float64
	ample    int64 // its value while limits before it are searched
	low      int64
	high     int64
	// failed at low, passed at high; nil while that end is only a guess.
	failed, passed *trial.Trial
	// lowIsUsage: low is the CPU that was used, so less can't do.
	lowIsUsage bool
	// retry is a value that failed with no limit near. It is tried again before that counts.
	retry int64
	// raises is how often a trial that should have passed asked for more. soakNeed is the memory that a soak with ample memory used,
	// or the CPU for a heavier scenario, with headroom; 1: it showed nothing.
	raises   int
	soakNeed int64
	// room is the least CPU limit above the request, after one failed.
	room int64
	// warm: this CPU limit is not searched. It stays at high, 0 for none, unless a trial fails for it. The request follows usage.
	warm bool
	// sized: the container needs more memory than it held with ample limits, as a heap does that is sized by the limit.
	sized bool
	// files is memory for mapped files that the first Pod on a node needs, and the one that passed did not.
	files int64
	// shared is memory that forked workers share at first. Each copies it sooner or later, as when its garbage collector first runs.
	shared int64
	// plateau is the memory at which a soak settled that had to go on for it. ranOut: memory has grown into its limit in a soak.
	plateau float64
	ranOut  bool
	// heap is nil if no ceiling is known. fills: trials of this limit fill the heap of a JVM at the start.
	heap  *trial.Heap
	fills bool
	// earlier is what an earlier search found.
	earlier *trial.Evidence
}

// newBracket guesses from usage with ample limits. Twice the CPU used is mostly enough. Memory: the working set holds pages and
// garbage that can be reclaimed, so half of it may do. But it leaves out code and data that are mapped and were not read lately.
func newBracket(l trial.Searched, goal trial.Goal, t *trial.Trial) bracket {
	headroom := goal.Tuning.Headroom
	b := bracket{Searched: l, steps: goal.Steps, headroom: headroom.CPU, ample: t.Step.Settings.Limit(l.Limit)}
	b.low, b.high = l.Min, b.ample
	cpu, memory := usageOf(t, l.Container)
	switch {
	case l.Resource == trial.CPU && cpu > 0:
		b.low, b.high, b.lowIsUsage = b.steps.Down(trial.CPU, trial.CPU.RoundUp(1.05*cpu)), b.roundUp(2.2*cpu), true
	case l.Resource == trial.Memory && memory > 0:
		b.low, b.high = b.roundUp(0.5*memory), b.roundUp(1.06*max(memory, heldOf(t, l.Container)))
	}
	if l.Resource == trial.Memory {
		b.headroom, b.fills, b.shared = headroom.Memory, goal.FillsHeaps, sharedOf(t, l.Container)
		if heap, known := goal.HeapOf(l.Container); known {
			// No limit can cover a heap that is larger than the largest. The advice on its runtime tests a smaller one.
			b.heap, b.fills = &heap, b.fills && int64(heap.Ceiling(scenarios.Bytes(l.Max))) < l.Max
		}
	}
	b.low, b.high = max(b.low, l.Min), min(max(b.high, l.Min), b.ample)
	if b.high == b.ample {
		b.passed = t
	}
	return b
}

func (b *bracket) roundUp(x float64) int64 { return b.steps.RoundUp(b.Resource, x) }

// widen the guess of a memory limit that was not tried yet: code that another process had read before is charged to a later trial.
func (b *bracket) widen(t *trial.Trial) {
	if held := heldOf(t, b.Container); b.Resource == trial.Memory && b.failed == nil && b.passed == nil {
		b.high = min(max(b.high, b.roundUp(1.06*held)), b.ample)
	}
}

// record adds a trial of this limit. If it disproves a guess, the next guess lies beyond.
func (b *bracket) record(t *trial.Trial) {
	value := t.Step.Settings.Limit(b.Limit)
	if t.Verdict.Judgement == trial.Pass {
		b.high, b.passed = value, t
		if value <= b.low {
			b.low, b.failed, b.lowIsUsage = max(b.Min, b.steps.Down(b.Resource, value/2)), nil, false
		}
		return
	}
	b.low, b.failed = value, t
	if value >= b.high {
		b.high, b.passed = min(b.steps.Up(b.Resource, value*3/2+1), b.ample), nil
	}
}

// next is the value to try next: the middle, or an end that is only a guess; 0 if the limit is known within ratio.
func (b *bracket) next(ratio float64) int64 {
	middle := b.roundUp(math.Sqrt(float64(b.low) * float64(b.high)))
	switch {
	case b.warm:
		return 0
	case b.plateau >= float64(b.high):
		return 0 // a short trial can't undercut what a long one has shown
	case b.earlier != nil && b.high == b.earlier.Need && b.failed != nil:
		return 0 // the earlier result holds
	case b.earlier != nil && b.failed == nil && b.low > b.Min:
		return b.low
	case float64(b.high) > ratio*float64(b.low) && middle > b.low && middle < b.high:
		return middle
	case b.passed == nil && b.high < b.ample:
		return b.high
	case b.failed == nil && !b.lowIsUsage && b.low > b.Min && b.low < b.high:
		return b.low
	}
	return 0
}

func (b *bracket) recommended() int64 {
	if b.warm {
		return b.keptLimit()
	}
	limit, _ := b.roomForHeap(b.withHeadroom())
	return limit
}

// withHeadroom is what all trials ask for.
func (b *bracket) withHeadroom() int64 {
	value, files := float64(b.high)*(1+b.headroom), float64(b.files+b.shared)
	if b.earlier != nil && b.high == b.earlier.Need {
		value, files = float64(b.earlier.Recommended), 0
	}
	value = max(value, float64(b.soakNeed))
	if b.plateau*(1+b.headroom/2) > value { // with half of the headroom left, another soak is not worth it
		value = b.plateau * (1 + b.headroom)
	}
	// Each raise adds a step at least: 24m and a quarter more both round up to 30m.
	least := b.roundUp(value+files) + int64(b.raises)*b.steps.Of(b.Resource)
	return min(max(b.roundUp(value*b.raised()+files), least, b.Min), b.Max)
}

// raise follows a failed trial at the recommended values. Its load was that many times the one for which the need is known.
func (b *bracket) raise(t *trial.Trial, heavier float64) {
	limit, need := t.Step.Settings.Limit(b.Limit), int64(float64(b.high)*heavier*(1+b.headroom))
	switch {
	case b.Resource == trial.Memory:
		b.raises++
	case b.warm:
		b.room = b.roundUp(float64(limit) * max(1.5, heavier))
	case limit > t.Step.Settings.Request(b.Limit):
		b.room = min(b.roundUp(float64(max(need, limit*3/2))), b.Max)
	case heavier > fineRatio && need > limit:
		b.soakNeed, b.raises = need, 0
	default:
		b.raises++
	}
}

// raised is a quarter more for the first raise, then half as much again, then twice as much: in a soak, a database may need three times as
// much as in a short trial.
func (b *bracket) raised() float64 {
	return math.Pow(1.25, float64(b.raises*(b.raises+1)/2))
}

// readFiles compares the mapped files of all replicas, under test or not. The kernel charges the pages of a file to whoever reads them
// first: on a node of a cluster that is one Pod, and the next ones find them in the page cache. Local trials each begin without them.
func (b *bracket) readFiles(trials []trial.Trial) {
	if b.Resource != trial.Memory || b.passed == nil {
		return
	}
	var most, covered scenarios.Bytes
	for i := range trials {
		if trials[i].Step.Purpose == trial.Confirm { // a longer trial touches a few more pages, which are not worth another soak
			covered = scenarios.Bytes(float64(b.high) * b.headroom)
		}
		if own, beside := mappedInCluster(&trials[i], b.Container); max(own, beside) > most+covered {
			most = max(own, beside)
		}
	}
	own, _ := mappedInCluster(b.passed, b.Container)
	b.files = int64(max(most-own, 0))
}

// mappedInCluster is 0 if it is not known, or if the trial was local.
func mappedInCluster(t *trial.Trial, container string) (own, beside scenarios.Bytes) {
	for _, c := range t.Observation.Containers {
		if c.Container != container || c.Source == "" {
			continue
		}
		if c.MappedFile != nil {
			own = max(own, *c.MappedFile)
		}
		if c.MappedBeside != nil {
			beside = max(beside, *c.MappedBeside)
		}
	}
	return own, beside
}

func (b *bracket) text() string {
	low, high := b.Resource.Text(b.low), b.Resource.Text(b.high)
	switch {
	case b.earlier != nil && b.failed == nil:
		return fmt.Sprintf("%s failed earlier; does it still?", low)
	case b.failed == nil && b.passed == nil:
		return fmt.Sprintf("its usage suggests a need between %s and %s", low, high)
	case b.failed == nil:
		return fmt.Sprintf("%s passed; does less pass too?", high)
	case b.passed == nil:
		return fmt.Sprintf("%s failed; does more pass?", low)
	}
	return fmt.Sprintf("%s failed, and %s passed", low, high)
}

// usageOf is the mean CPU in millicores and the largest working set in bytes, of the busiest replica; 0 is "not known".
func usageOf(t *trial.Trial, container string) (cpu, memory float64) {
	for i := range t.Observation.Containers {
		c := &t.Observation.Containers[i]
		if c.Container != container {
			continue
		}
		if c.CPU != nil {
			cpu = max(cpu, *c.CPU*1000)
		}
		if c.WorkingSet != nil {
			memory = max(memory, float64(*c.WorkingSet))
		}
	}
	return cpu, memory
}

// heldOf is the anonymous memory and the mapped files of the busiest replica, in bytes; 0 is "not known".
func heldOf(t *trial.Trial, container string) (memory float64) {
	for _, c := range t.Observation.Containers {
		if c.Container == container && c.AnonPeak != nil && c.MappedFile != nil {
			memory = max(memory, float64(*c.AnonPeak+*c.MappedFile))
		}
	}
	return memory
}

// leastShared is more than the kernel's counts of a single process differ by.
const leastShared = 2 * scenarios.MiB

// sharedOf is what the forked processes of the busiest replica share, in bytes; 0 is "none" or "not known".
func sharedOf(t *trial.Trial, container string) (shared int64) {
	for _, c := range t.Observation.Containers {
		if c.Container == container && c.Shared != nil && *c.Shared >= leastShared {
			shared = max(shared, int64(*c.Shared))
		}
	}
	return shared
}

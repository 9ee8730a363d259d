package tuner

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/trial"
)

const (
	// A limit is known well enough if the least value that passed is at most this many times the largest that failed.
	fineRatio = 1.1
	// coarseRatio applies in an application, where a probe that fails costs the other workloads a trial too.
	coarseRatio = 1.25
	// stepDown is how far below its need a memory limit is tried. Most programs are killed there. One that sizes its heap or its cache by
	// the limit passes, and goes down step by step.
	stepDown = 1.15
	// aboveHeld is tried first if the working set is far above what the container holds: the rest may be files that it read once.
	aboveHeld = 1.06
	// farBelow is the share of throttled periods from which a CPU limit that failed is far below the need.
	farBelow = 0.2
	// The need for CPU mostly lies between these multiples of the usage.
	leastOfUsage, mostOfUsage = 1.05, 2.2
)

// bracket is what the short trials say about one limit: low is too little, high is enough.
type bracket struct {
	trial.Searched
	steps     trial.Steps
	ample     int64 // its value while limits before it are searched
	low, high int64
	// failed at low, passed at high; nil while that end has not been tried.
	failed, passed *trial.Trial
	// lowIsUsage: low is the CPU that was used, so less can't do.
	lowIsUsage bool
	// held is the memory that the first trial could not give back; 0: not known. measured: high is what that trial used.
	held     float64
	measured bool
	// throttled is the share of periods that were throttled at low, if it is at least farBelow, and else 0.
	throttled float64
	// retry is a value that failed with no sign of this limit. It is tried again before that counts.
	retry int64
	// earlierNeed is what an earlier search found; 0: none did.
	earlierNeed int64
}

// newBracket begins with the usage in the first trial.
func newBracket(l trial.Searched, steps trial.Steps, first *trial.Trial) bracket {
	b := bracket{Searched: l, steps: steps, ample: first.Step.Settings.Limit(l.Limit)}
	b.low, b.high = l.Min, b.ample
	switch cpu, memory := usageOf(first, l.Container); {
	case l.Resource == trial.CPU && cpu > 0:
		b.low, b.high, b.lowIsUsage = steps.Down(trial.CPU, trial.CPU.RoundUp(leastOfUsage*cpu)), b.roundUp(mostOfUsage*cpu), true
		b.low, b.high = max(b.low, l.Min), max(b.high, l.Min)
	case l.Resource == trial.Memory && memory > 0:
		b.held, b.measured = heldOf(first, l.Container), true
		b.high = b.roundUp(max(memory, b.held))
	}
	if b.high >= b.ample {
		b.high, b.passed = b.ample, first
	}
	return b
}

func (b *bracket) roundUp(x float64) int64 { return b.steps.RoundUp(b.Resource, x) }

// explains is true if a failed trial of this limit points to it. A lack of memory may also show as a garbage collector that needs more CPU.
func (b *bracket) explains(t *trial.Trial) bool {
	if b.Resource == trial.CPU {
		return t.Verdict.Culprit != nil && *t.Verdict.Culprit == b.Limit
	}
	return t.Verdict.Culprit != nil || t.Observation.NeverReady || len(t.Observation.Kills) > 0
}

// record adds a trial of this limit. If it disproves a guess, the next guess lies beyond.
func (b *bracket) record(t *trial.Trial) {
	value := t.Step.Settings.Limit(b.Limit)
	if t.Verdict.Judgement == trial.Pass {
		b.high, b.passed, b.measured = value, t, false
		if value <= b.low {
			b.low, b.failed, b.lowIsUsage = max(b.Min, b.steps.Down(b.Resource, value/2)), nil, false
			b.throttled = 0
		}
		return
	}
	b.low, b.failed = value, t
	b.throttled = mostOf(t, b.Container, func(c trial.ContainerUse) float64 { return known(c.ThrottledRatio()) })
	if b.Resource != trial.CPU || b.throttled < farBelow {
		b.throttled = 0
	}
	if value >= b.high {
		b.high, b.passed, b.measured = min(b.steps.Up(b.Resource, value*3/2+1), b.ample), nil, false
	}
	if b.passed == nil && b.throttled > 0 { // the guess may be just above, and would fail too
		b.high = min(max(b.high, b.roundUp(float64(value)*(1+b.throttled))), b.ample)
	}
}

// next is the value to try next: a step down, the middle, or an end that is only a guess; 0 if the limit is known within ratio.
func (b *bracket) next(ratio float64) int64 {
	middle := b.roundUp(math.Sqrt(float64(b.low) * float64(b.high)))
	if b.throttled > 0 { // a value that is only a little higher would fail too, so the step grows with the throttling
		far := float64(b.low) * max(coarseRatio, 1+b.throttled)
		if b.passed != nil {
			far = min(float64(b.low)*coarseRatio, float64(b.high)/ratio)
		}
		if value := b.roundUp(far); value < b.high || b.passed == nil {
			middle = max(middle, value)
		}
	}
	switch {
	case b.held > 0 && b.failed == nil:
		return b.below()
	case b.earlierNeed > 0 && b.failed == nil && b.low > b.Min:
		return b.low
	case float64(b.high) > ratio*float64(b.low) && middle > b.low && middle < b.high:
		return middle
	case b.passed == nil && !b.measured && b.high < b.ample:
		return b.high
	case b.failed == nil && !b.lowIsUsage && b.low > b.Min && b.low < b.high:
		return b.low
	}
	return 0
}

// below is the next memory limit while none has failed; 0 if none is allowed.
func (b *bracket) below() int64 {
	if value := max(b.roundUp(min(float64(b.high)/stepDown, aboveHeld*b.held)), b.Min); value < b.high {
		return value
	}
	return 0
}

func (b *bracket) text() string {
	low, high := b.Resource.Text(b.low), b.Resource.Text(b.high)
	switch {
	case b.measured && b.failed == nil:
		return fmt.Sprintf("it used %s; can it do with less?", high)
	case b.earlierNeed > 0 && b.failed == nil && b.held == 0:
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

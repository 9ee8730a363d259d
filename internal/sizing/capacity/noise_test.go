package capacity_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// noisy is a service on a machine whose speed changes from trial to trial. Some trials fail by chance, and work that is left behind makes
// the next trial slower.
type noisy struct {
	*rand.Rand
	capacity, spread, chance, leftover float64
	failed                             bool
	took                               time.Duration
}

func (n *noisy) judge(rate float64, step trial.Step, _ int) trial.Verdict {
	limit := n.capacity * math.Exp(n.spread*n.NormFloat64())
	if n.failed && !step.Fresh {
		limit *= 1 - n.leftover*n.Float64()
	}
	length, chance := 25*time.Second, n.chance
	if step.Purpose == trial.Hold {
		length, chance = 75*time.Second, 3*n.chance // as it is longer
	}
	if step.WarmUp > 0 {
		length += 10 * time.Second
	}
	n.failed = rate > limit || rate > n.capacity/2 && n.Float64() < chance
	if n.failed {
		n.took += length / 2 // it ends when the failure is certain
		return trial.Verdict{Judgement: trial.Fail}
	}
	n.took += length
	return trial.Verdict{Judgement: trial.Pass}
}

// A change of the search shows here what it brings.
func TestCapacityOfNoisyServices(t *testing.T) {
	for _, kind := range []noisy{{}, {spread: 0.05}, {spread: 0.05, chance: 0.03}, {spread: 0.05, chance: 0.03, leftover: 0.2},
		{spread: 0.1, chance: 0.05, leftover: 0.2}} {
		const services = 2000
		var near, above float64
		var below, took []float64
		for seed := range uint64(services) {
			n := kind
			n.Rand = rand.New(rand.NewPCG(seed, 1))
			n.capacity = 50 * math.Exp(4*n.Float64()-1)
			c, _ := run(t, 50, 5000, n.judge)
			if c.Hits == nil || !c.Held {
				t.Fatalf("seed %d: %v, held %v", seed, c, c.Held)
			}
			below, took = append(below, 1-*c.Hits/n.capacity), append(took, n.took.Minutes())
			if *c.Hits > n.capacity {
				above += 1.0 / services
			} else if *c.Hits >= 0.8*n.capacity {
				near += 1.0 / services
			}
		}
		slices.Sort(below)
		slices.Sort(took)
		t.Logf("speed ±%.0f%%, %.0f%% disturbed, left-over work %.0f%%: %.0f%% are 0 to 20%% below the capacity, %.0f%% above it; median %.0f%% below, after %.1f minutes",
			100*kind.spread, 100*kind.chance, 100*kind.leftover, 100*near, 100*above, 100*below[services/2], took[services/2])
		if near < 0.8 || above > 0.05 || took[services/2] > 6 {
			t.Error("that is too far off, or takes too long")
		}
	}
}

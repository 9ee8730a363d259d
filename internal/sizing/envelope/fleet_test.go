package envelope

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	fleetSize = flag.Int("services", 50, "simulated services in TestFleet")
	fleetTime = flag.Duration("budget", 20*time.Minute, "of each envelope in TestFleet")
	fleetSeed = flag.Uint64("seed", 1, "seed of TestFleet")
)

var kinds = []string{"linear", "one thread", "shared lock", "shared database", "steps at whole cores"}

// randomService is of one of the kinds.
func randomService(kind int, r *rand.Rand) *service {
	between := func(low, high float64) float64 { return low * math.Pow(high/low, r.Float64()) }
	s := &service{perCore: between(100, 5000), idle: between(0.005, 0.06), base: time.Duration(between(10, 80) * float64(time.Millisecond)),
		memory: between(30, 600), memoryPerCore: between(1, 60), memoryPerUse: between(1, 60), random: r}
	switch kind {
	case 1:
		s.usable = func(float64) float64 { return 1 }
	case 2:
		s.lock = s.perCore * between(2, 20)
	case 3:
		s.database = s.perCore * between(1, 10)
	case 4: // threads by the cores rounded down; or a runtime that does badly until the cores, rounded up, are two
		if small := between(0.5, 0.8); r.IntN(2) == 0 {
			s.usable = func(cores float64) float64 { return max(1, math.Floor(cores)) }
		} else {
			s.yield = func(cores float64) float64 { return map[bool]float64{true: small, false: 1}[cores <= 1] }
		}
	}
	return s
}

// gridTrials is one for each point of 8 CPU sizes, 8 memory sizes and 5 numbers of replicas. cheapestOfGrid has 8 numbers, which is stricter.
const gridTrials = 8 * 8 * 5

// cheapestOfGrid knows the truth, and has no headroom. It is infinite if no point holds.
func cheapestOfGrid(s *service, search Search, rate float64) float64 {
	least, prices := math.Inf(1), search.unmeasured()
	for _, cpu := range []scenarios.MilliCPU{100, 250, 500, 750, 1000, 1500, 2000, 2500} {
		for n := 1; n <= DefaultReplicas; n++ {
			if shape := (Shape{n, cpu}); prices.Cost(shape, 0) < least && s.holds(search, shape, 4*scenarios.GiB, rate) {
				for _, mi := range []scenarios.Bytes{64, 128, 192, 256, 384, 512, 768, 1024} {
					if s.holds(search, shape, mi*scenarios.MiB, rate) {
						least = min(least, prices.Cost(shape, mi*scenarios.MiB))
						break
					}
				}
			}
		}
	}
	return least
}

type outcomes struct {
	answered, held        int
	cost, trials, minutes []float64
}

func quantile(all []float64, q float64) float64 {
	if len(all) == 0 {
		return math.NaN()
	}
	return slices.Sorted(slices.Values(all))[int(q*float64(len(all)-1))]
}

func above(all []float64, bound float64) int {
	return len(slices.DeleteFunc(slices.Clone(all), func(x float64) bool { return x <= bound }))
}

// TestFleet prints the figures of docs/evidence.md with -services 1000 -v. A service without an answer counts as not held.
func TestFleet(t *testing.T) {
	byKind := make([]outcomes, len(kinds)+1)
	for i := range *fleetSize {
		r := rand.New(rand.NewPCG(*fleetSeed, uint64(i)))
		s := randomService(i%len(kinds), r)
		peak := threeDigits(s.perCore * 0.3 * math.Pow(8/0.3, r.Float64())) // the work of 0.3 to 8 cores
		for math.IsInf(cheapestOfGrid(s, searchFor(t, peak), 1.25*peak), 1) {
			peak = threeDigits(0.8 * peak)
		}
		search := searchFor(t, peak)
		search.Plan.Budget = *fleetTime
		found, trials := s.run(t, search)
		c := found.AtPeak().Choice
		for _, o := range []*outcomes{&byKind[i%len(kinds)], &byKind[len(kinds)]} {
			o.trials, o.minutes = append(o.trials, float64(len(trials))), append(o.minutes, s.elapsed.Minutes())
			if found.Trial == 0 || elapsed(trials[:found.Trial]) > *fleetTime { // a real run has ended by then
				continue
			}
			o.answered++
			o.cost = append(o.cost, found.Cost(c.Shape, c.Memory)/cheapestOfGrid(s, search, peak)-1)
			if s.holds(search, c.Shape, c.Memory, peak) {
				o.held++
			}
		}
		if found.Trial == 0 {
			t.Logf("service %d (%s) at %g/s: %s; %s", i, kinds[i%len(kinds)], peak, found.Why, pointsText(found))
		}
	}
	for i, name := range append(slices.Clone(kinds), "all") {
		o := byKind[i]
		t.Logf("%-20s %4d services, %4d answered, %4d held; cost %+.1f%%, p90 %+.0f%%; trials %.0f, most %.0f, %d above a fifth; minutes %.1f, %d above the budget", name, len(o.trials),
			o.answered, o.held, 100*quantile(o.cost, 0.5), 100*quantile(o.cost, 0.9),
			lists.Mean(o.trials), quantile(o.trials, 1),
			above(o.trials, gridTrials/5), quantile(o.minutes, 0.5), above(o.minutes, fleetTime.Minutes()))
	}
	all := byKind[len(kinds)]
	if float64(all.held) < 0.98*float64(*fleetSize) || quantile(all.cost, 0.5) > 0.15 ||
		lists.Mean(all.trials) > gridTrials/5 {
		t.Error("wanted: 98% held, a median cost of 15% above the grid at most, and a fifth of its trials on average")
	}
}

func elapsed(trials []trial.Trial) (sum time.Duration) {
	for _, t := range trials {
		sum += t.Elapsed
	}
	return sum
}

func pointsText(e Envelope) (text string) {
	for _, p := range e.Points() {
		if p.Hits != nil {
			text += fmt.Sprintf("%v: %g, ", p.Shape, *p.Hits)
		}
	}
	return text
}

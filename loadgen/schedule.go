package loadgen

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// schedule yields the planned instants of hits, ascending, as times since the start of the run.
//
// Let Λ(t) be the integral of the rate up to t. Uniform hit k (from 0) is planned at the least t with Λ(t) = k, so no
// error accumulates. For Poisson arrivals Λ(t) is the sum of k+1 exponential variates of mean 1 (time-rescaling
// theorem).
//
// Worked values, uniform: 100/s gives hit 250 at 2.5 s. A ramp from 0 to 100/s over 10 s (Λ = 5t²) gives hit 125 at 5
// s. A ramp from 10 to 20/s over 10 s (Λ = 10t + t²/2) gives hit 78 at 6 s.
//
// A schedule belongs to one goroutine. The same seed gives the same instants, to the nanosecond.
type schedule struct {
	pieces   []piece
	arrivals arrivals
	// hits is the number of uniform arrivals.
	hits int64
	last int64
	// at indexes the piece of the latest hit, and position is Λ at that hit.
	at       int
	position float64
	// stagger is Plan.Stagger.
	stagger uint64
}

// staggeredTogether is how many hits in a row get the same delay, so that nearly all keep their interval.
const staggeredTogether = 16

type piece struct {
	scenarios.Stage
	// before is Λ(start), after is Λ at its end.
	start         time.Duration
	before, after float64
}

func newSchedule(s scenarios.Scenario, a scenarios.Arrivals, seed uint64) *schedule {
	c := &schedule{arrivals: newArrivals(a, seed), last: -1}
	var start time.Duration
	sum := 0.0
	for _, stage := range s.Stages {
		p := piece{Stage: stage, start: start, before: sum, after: sum + hitsIn(stage)}
		c.pieces = append(c.pieces, p)
		start, sum = start+stage.For, p.after
	}
	c.hits = wholeHits(sum)
	return c
}

// share makes c yield only hits k with k mod of = part. Call it before next.
func (c *schedule) share(part, of int) *schedule {
	c.arrivals.part, c.arrivals.of = int64(part), int64(of)
	return c
}

// hit is the number of the latest hit, over all parts.
func (c *schedule) hit() int64 { return c.last }

func (c *schedule) next() (at time.Duration, stage int, ok bool) {
	k, position := c.arrivals.next()
	if !c.before(position) {
		return 0, 0, false
	}
	c.last = k
	if c.stagger != 0 && c.before(position+1) {
		position += float64(splitMix64(c.stagger+uint64(k/staggeredTogether))>>11) / (1 << 53) // from 0 to below 1
	}
	c.position = max(c.position, position) // a random gap may be shorter than the delay of the hit before
	at, stage = c.instant(c.position)
	return at, stage, true
}

// before reports whether Λ reaches position before the end.
func (c *schedule) before(position float64) bool {
	if c.arrivals.random == nil {
		return position < float64(c.hits)
	}
	return len(c.pieces) > 0 && position < c.pieces[len(c.pieces)-1].after
}

// instant returns Λ⁻¹(position). Positions must not descend.
func (c *schedule) instant(position float64) (time.Duration, int) {
	for c.at < len(c.pieces)-1 && position >= c.pieces[c.at].after {
		c.at++
	}
	p := c.pieces[c.at]
	seconds := secondsUntil(p.Stage, max(position-p.before, 0))
	offset := min(time.Duration(math.Round(seconds*1e9)), p.For)
	return p.start + offset, c.at
}

// wholeHits counts the k ≥ 0 with k < sum. It rounds a sum within a millionth of a whole number, as 33.3/s for 30 s
// gives.
func wholeHits(sum float64) int64 {
	if near := math.Round(sum); math.Abs(sum-near) < 1e-6 {
		return int64(near)
	}
	return int64(math.Ceil(sum))
}

func hitsIn(stage scenarios.Stage) float64 { return hitsUntil(stage, stage.For.Seconds()) }

// hitsUntil returns the integral of the rate over the first t seconds of stage:
//
//	linear from r0 to r1 in d seconds, slope s = (r1−r0)/d:   r0·t + s·t²/2
//	sine around m, amplitude a, period p:                     m·t + a·p/2π · (1 − cos(2πt/p))
func hitsUntil(stage scenarios.Stage, t float64) float64 {
	if isSine(stage) {
		omega := 2 * math.Pi / stage.Period.Seconds()
		return stage.From*t + stage.Amplitude/omega*(1-math.Cos(omega*t))
	}
	slope := (stage.To - stage.From) / stage.For.Seconds()
	return stage.From*t + slope*t*t/2
}

func isSine(stage scenarios.Stage) bool { return stage.Amplitude > 0 && stage.Period > 0 }

// secondsUntil is the inverse of hitsUntil.
func secondsUntil(stage scenarios.Stage, hits float64) float64 {
	switch {
	case hits <= 0:
		return 0
	case isSine(stage):
		return secondsUntilOnSine(stage, hits)
	case stage.From == stage.To:
		return hits / stage.From
	}
	// r0·t + s·t²/2 = k has the root (−r0 + √(r0²+2sk))/s, which loses digits for a small s. Its other form, below,
	// does not, and allows s = 0 (Press et al., Numerical Recipes, 5.6). At the end of a ramp to 0, rounding can make
	// the radicand negative.
	slope := (stage.To - stage.From) / stage.For.Seconds()
	return 2 * hits / (stage.From + math.Sqrt(max(stage.From*stage.From+2*slope*hits, 0)))
}

// secondsUntilOnSine uses Newton's method. The sine adds between 0 and a·p/π hits to m·t, so t lies in [(hits −
// a·p/π)/m, hits/m]. If a step leaves this bracket, as it can when the rate is near 0, the bracket is halved instead.
func secondsUntilOnSine(stage scenarios.Stage, hits float64) float64 {
	omega := 2 * math.Pi / stage.Period.Seconds()
	low := max((hits-2*stage.Amplitude/omega)/stage.From, 0)
	high := min(hits/stage.From, stage.For.Seconds())
	t := (low + high) / 2
	for range 64 {
		excess := hitsUntil(stage, t) - hits
		if excess > 0 {
			high = t
		} else {
			low = t
		}
		next := t - excess/(stage.From+stage.Amplitude*math.Sin(omega*t))
		if !(next >= low && next <= high) {
			next = (low + high) / 2
		}
		if math.Abs(next-t) < 1e-11 {
			return next
		}
		t = next
	}
	return t
}

// arrivals yields the hits k with k mod of = part, and their positions on the integral of the rate: k itself for
// uniform arrivals, a sum of k+1 exponential variates of mean 1 for Poisson arrivals.
type arrivals struct {
	part, of int64
	// number of the next hit, over all parts.
	number int64
	// random is nil for uniform arrivals.
	random   *rand.Rand
	position float64
}

func newArrivals(a scenarios.Arrivals, seed uint64) arrivals {
	if a != scenarios.Poisson {
		return arrivals{of: 1}
	}
	// Go documents the output of PCG, so a seed gives the same schedule on every machine.
	return arrivals{of: 1, random: rand.New(rand.NewPCG(seed, 0x506c696d736f6c6c))}
}

func (a *arrivals) next() (k int64, position float64) {
	if a.random == nil {
		k = a.number + (a.part-a.number%a.of+a.of)%a.of
		a.number = k + 1
		return k, float64(k)
	}
	for {
		// −ln(1−U) is exponential with mean 1 for U uniform over [0, 1).
		a.position -= math.Log1p(-a.random.Float64())
		a.number++
		if k = a.number - 1; k%a.of == a.part {
			return k, a.position
		}
	}
}

package capacity

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Search raises the rate until the service fails, at the requests and limits that it has.
type Search struct {
	// Goal has the rates to try as scenarios, ascending.
	trial.Goal
	// Start is the index of the first one.
	Start int
	// Boosts: a long start is tried again with more CPU.
	Boosts bool
}

const (
	rungRatio        = 1.05
	rungsPerDoubling = 14 // rungs that double the rate
	gap              = 2  // rungs between what passed and what failed: they are 10% apart
	// RateTime is enough for counters that are read each second.
	RateTime = 15 * time.Second
	// leastWarmup rises from half the rate, as a Pod that has just started is slow.
	leastWarmup, mostWarmup = 10 * time.Second, 30 * time.Second
	// longestRate is for SLOs that need many hits.
	longestRate = 2 * time.Minute
	// holdTime is that of the last trial, at least.
	holdTime = time.Minute
	// longestHold is how long it goes on while memory is about to reach its limit.
	longestHold = 5 * time.Minute
	mostHolds   = 6 // rates
	// maxDoubts in a row end the test.
	maxDoubts = 3
)

// Rates are a ladder of scenarios from a thirtieth of start to most, in hits per second over all replicas. first is the index of start.
// Each warms up for as long as the scenarios of the file, and is judged for so long at least. Rates that give too few hits for the SLOs
// in longestRate are left out, if most allows more.
func Rates(start, most float64, file scenarios.File, judged time.Duration) (all []scenarios.Scenario, first int) {
	slos, warmup := file.SLOs, leastWarmup
	for _, s := range file.Scenarios {
		warmup = max(warmup, min(s.Warmup, mostWarmup))
	}
	least := 1.02 * trial.EnoughHits(slos) / longestRate.Seconds()
	if least > most {
		least = 0
	}
	start = max(start, least)
	for i := -5 * rungsPerDoubling; ; i++ {
		rate := start * math.Pow(rungRatio, float64(i))
		switch {
		case i > 0 && rate > most*1.001:
			return all, first
		case i < 0 && rate < least:
			continue
		case i == 0:
			first = len(all)
		}
		held := time.Duration(math.Ceil(1.02*trial.EnoughHits(slos)/rate)) * time.Second
		all = append(all, scenarios.Scenario{Name: units.Rate(rate), Kind: scenarios.Steps, Warmup: warmup,
			Stages: []scenarios.Stage{{From: rate / 2, To: rate, For: warmup}, {From: rate, To: rate, For: min(max(held, judged), longestRate)}}})
	}
}

// Expect guesses how many trials a search needs, and the time of their loads: twice the rate three times, a failure with its repeat,
// three halvings and the hold.
func Expect(g trial.Goal) (trials int, load time.Duration) {
	return 10, 10 * g.Scenarios[len(g.Scenarios)-1].Duration()
}

// Run runs and records the trials. Those before an error are returned with it.
func (c Search) Run(ctx context.Context, runner trial.Runner, clock func() time.Duration, record trial.Recorder) ([]trial.Trial, error) {
	return trial.RunAll(ctx, c.Goal, c.Next, runner, clock, record)
}

// rung counts the trials at one rate. The short ones passed or failed, and the majority counts, as one may have been disturbed. The long ones
// held or dropped: two must drop.
type rung struct{ passed, failed, held, dropped int }

func (r rung) passes() bool { return r.dropped < 2 && (r.held > 0 || r.passed > r.failed) }
func (r rung) fails() bool  { return r.dropped >= 2 || r.held == 0 && r.failed > r.passed }
func (r rung) open() bool   { return r.dropped == 0 && r.failed == r.passed && r.failed > 0 }

// climb is what all trials say so far.
type climb struct {
	rungs []rung
	// highest passes, and lowest fails; -1 and len(rungs) if there is none.
	highest, lowest int
	// holds and drops count the rates that were held, and those that failed then; doubts the last trials in a row that were inconclusive.
	holds, drops, doubts int
	// bound: the generator could not send lowest.
	bound bool
	// waits counts the trials in a row that a busy machine spoilt. busy is what kept it busy in the last trial that had no verdict.
	waits int
	busy  string
	// failures in a row.
	failures int
	last     *trial.Trial
}

func (c Search) read(trials []trial.Trial) climb {
	up := climb{rungs: make([]rung, len(c.Scenarios)), highest: -1, lowest: len(c.Scenarios)}
	for i := range trials {
		t := &trials[i]
		if t.Step.Purpose == trial.Boost {
			continue
		}
		up.last = t
		at := c.index(t.Step.Scenario)
		r, hold := &up.rungs[at], t.Step.Purpose == trial.Hold
		switch t.Verdict.Judgement {
		case trial.Inconclusive:
			if up.busy = t.Observation.BusyWith; t.OnBusyMachine() && up.waits < trial.BusyRepeats {
				up.waits, up.doubts = up.waits+1, max(up.doubts, 1)
				continue
			}
			up.doubts++
			if up.doubts >= 2 && t.Observation.Has(trial.GeneratorBound) && at < up.lowest {
				up.lowest, up.bound, up.doubts = at, true, 0
			}
			continue
		case trial.Pass:
			up.failures = 0
			if hold {
				r.held++
			} else {
				r.passed++
			}
		case trial.Fail:
			up.failures++
			if hold {
				r.dropped++
			} else {
				r.failed++
			}
		}
		up.doubts, up.waits = 0, 0
	}
	for i, r := range up.rungs {
		if r.fails() && i < up.lowest {
			up.lowest, up.bound = i, false
		}
		if r.held+r.dropped > 0 {
			up.holds++
		}
		if r.dropped >= 2 {
			up.drops++
		}
	}
	for i := range up.lowest {
		if up.rungs[i].passes() {
			up.highest = i
		}
	}
	return up
}

func (c Search) index(scenario string) int {
	return max(slices.IndexFunc(c.Scenarios, func(s scenarios.Scenario) bool { return s.Name == scenario }), 0)
}

// Next returns the trial after these; more is false at the end.
func (c Search) Next(trials []trial.Trial) (trial.Step, bool) {
	up := c.read(trials)
	step, more := c.nextRate(up)
	if held := up.held(); !more && held >= 0 {
		return c.nextStart(trials, held)
	}
	return step, more
}

// held is the rate that was held for a minute; -1: none was.
func (u climb) held() int {
	for i := u.lowest - 1; i >= 0; i-- {
		if u.rungs[i].held > 0 {
			return i
		}
	}
	return -1
}

// nextRate doubles the rate until it fails, halves the distance between what passed and what failed until that is small, and then holds a
// rate just below.
func (c Search) nextRate(up climb) (trial.Step, bool) {
	top := len(c.Scenarios) - 1
	if up.last == nil {
		return c.step(up, c.Start, "the rate of the file")
	}
	last := c.index(up.last.Step.Scenario)
	switch {
	case up.last.Verdict.Judgement == trial.Inconclusive && up.doubts > 0:
		if up.last.Verdict.Fix != "" || up.doubts >= maxDoubts {
			return trial.Step{}, false
		}
		step := up.last.Step
		step.Reason = "the last trial could not be judged: once more"
		return step, true
	case up.last.Step.Purpose == trial.Hold && up.last.Verdict.Judgement == trial.Fail && up.rungs[last].dropped < 2:
		return c.hold(up, last)
	case up.rungs[last].open():
		return c.step(up, last, "one failure may be chance: once more")
	case up.drops > 0 && up.lowest > 0: // new replicas take less than warm ones
		held := up.held()
		switch {
		case up.holds >= mostHolds || held >= up.lowest-gap:
			return trial.Step{}, false
		case held >= 0:
			return c.hold(up, (held+up.lowest)/2)
		}
		return c.hold(up, max(up.lowest-min(gap<<(up.drops-1), rungsPerDoubling), 0))
	case up.lowest-up.highest <= gap && !up.bound && up.lowest <= top && up.rungs[up.lowest].failed == 1:
		return c.step(up, up.lowest, "one failure may be chance: once more")
	case up.highest < 0 && up.lowest == 0:
		return trial.Step{}, false
	case up.highest < 0:
		return c.step(up, max(up.lowest-rungsPerDoubling, 0), "half the rate")
	case up.lowest == len(c.Scenarios) && up.highest < top:
		return c.step(up, min(up.highest+rungsPerDoubling, top), "twice the rate")
	case up.lowest-up.highest > gap:
		return c.step(up, (up.highest+up.lowest)/2, fmt.Sprintf("%s passed, %s did not", c.Scenarios[up.highest].Name, c.Scenarios[up.lowest].Name))
	case up.held() >= 0:
		return trial.Step{}, false
	case up.lowest > top || up.bound:
		return c.hold(up, up.highest)
	}
	return c.hold(up, max(up.highest-1, 0))
}

// step keeps the replicas after a failure, as a runtime that compiles while it runs needs long to be warm. They finish the work left
// behind at half the rate, or at that of the file if it is lower. If they go on failing, they may hang: then new ones are tried.
func (c Search) step(up climb, at int, reason string) (trial.Step, bool) {
	step := trial.Step{Purpose: trial.Rate, Settings: c.Before, Scenario: c.Scenarios[at].Name, Reason: reason,
		Fresh: up.last == nil || len(up.last.Observation.Kills) > 0 || up.failures >= 3}
	if up.last != nil && up.last.Verdict.Judgement == trial.Fail {
		step.WarmUp = min(c.Scenarios[c.Start].PeakRate(), c.Scenarios[at].PeakRate()/2)
	}
	return step, true
}

// hold is on fresh replicas first, without a warm-up: a new Pod gets its share at once. If it fails, the same replicas get a second chance,
// as they are warm by then.
func (c Search) hold(up climb, at int) (trial.Step, bool) {
	step, more := c.step(up, at, "just below the rates that fail, for longer and on fresh replicas")
	switch {
	case up.rungs[at].dropped > 0:
		step.Fresh, step.Reason = len(up.last.Observation.Kills) > 0, "it may have been chance, or new replicas are slow: once more"
	case up.holds == 0:
		step.Fresh, step.WarmUp = true, 0
	default:
		step.Reason = c.Scenarios[up.lowest].Name + " did not hold: a lower rate"
	}
	scenario := c.Goal.Scenario(step.Scenario)
	length := scenario.Duration() - scenario.Warmup
	step.Purpose, step.Times = trial.Hold, int((holdTime+length-1)/length)
	if c.Shaped {
		step.Settle = &trial.Settle{Most: longestHold}
	}
	return step, more
}

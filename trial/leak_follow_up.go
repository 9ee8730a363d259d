package trial

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file chooses the trials of a leak test, which follows the soak. They keep their Pods, so they add up to one long
// run, and the judge decides after each trial whether that run has to go on.

const (
	// MostSpeedup is the factor on the soak's rate at which an hour's traffic takes three minutes.
	MostSpeedup = 20
	// A trial that begins a faster run lasts firstLeakTrial, and any other lasts leakTrial.
	firstLeakTrial, leakTrial = 45 * time.Second, 70 * time.Second
	// longestRun limits the load of one Pod, and longestLeakTest that of all Pods together.
	longestRun, longestLeakTest = 6 * time.Minute, 8 * time.Minute
	// lifeInLeakTest is how long the room of a container has to last, so that a leak is watched for leastWatch.
	lifeInLeakTest = 4 * time.Minute
	// DumpAfter is the age at which a Go program is made to list its goroutines, which ends that program.
	DumpAfter = 25 * time.Second
	// mostRateOfDump keeps that list below the size at which a kubelet rotates a log.
	mostRateOfDump = 400
)

// NextLeakTrial returns the trial that the leak test needs after these trials, which end with a soak or with that test.
// It returns false if the test is over. before has the trials of the version before, and may be empty.
func (g Goal) NextLeakTrial(trials, before []Trial) (Step, bool) {
	runs := podRunsOf(trials)
	if len(runs) == 0 || !g.MayGoOn(g.Tuning.Confirm) {
		return Step{}, false
	}
	judge := g.judgeOf(runs)
	step, more := judge.followUp(runs, trials, before)
	var spent time.Duration
	var withoutLoad int
	for _, t := range trials {
		if t.Step.Purpose == LiveData {
			for _, s := range t.Observation.Seconds {
				spent += s.Length()
			}
		}
		if t.Step.Purpose == LiveData && len(t.Observation.Seconds) == 0 {
			withoutLoad++
		}
	}
	isBroken := withoutLoad > 1 || (withoutLoad > 0 && trials[len(trials)-1].Verdict.Judgement == Fail)
	if more && spent+step.For <= longestLeakTest+judge.settledAfter && !isBroken {
		return step, true
	}
	return g.trialForPlace(runs, trials, before)
}

// followUp returns the next trial while a suspicion is open, or while a leak might not have shown.
func (g leakJudge) followUp(runs []podRun, trials, before []Trial) (Step, bool) {
	run := runs[len(runs)-1]
	test := g.JudgeLeaks(trials, before, false)
	all := g.watch(run, before, false)
	has := func(is func(watched) bool) bool { return slices.ContainsFunc(all, is) }
	// A search has no version before that would excuse a warm-up. Its soak has also shown that the memory fits into the
	// headroom, so memory that also holds garbage and code has to grow steadily to be worth more time.
	isOpen := slices.ContainsFunc(test.Growth, func(l Leak) bool {
		mayWarmUp := runs[0][0].Step.sizes() && (l.Kind == MemoryLeak || l.Kind == NativeLeak)
		return l.Trend == Unclear && (l.Steady || !mayWarmUp)
	})
	step := run.last().Step
	if _, found := test.Leak(); found || len(all) == 0 {
		return Step{}, false
	}
	hits, took, isFaster := all[0].hits, all[0].took, g.isFaster(step)
	switch {
	case !run.isLeakTest():
		step = g.leakTrialAt(g.speedupAfter(run, all), run[0])
		hasUnreadHeap := len(step.CollectedHeaps) > len(run[0].Step.CollectedHeaps)
		return step, !run.wasKilled() && (isOpen || g.isFaster(step) || hasUnreadHeap)
	case isFaster && all[0].ranOut:
		step = g.leakTrialAt(hits/lifeInLeakTest.Hours()/g.hitsPerHour(run), run[0])
		step.Reason = "it ran out at a higher rate, as a cache with a time to live may: the leak test again, more slowly"
		step.Fresh = true
		return step, took < leastWatch
	case all[0].ranOut:
		return Step{}, false
	case isFaster && (g.mostSpeedup(run.last()) == 1 || (took >= leastWatch && has(watched.mayFollowTime))):
		return g.leakTrialAt(1, run[0]), true
	}
	step.Fresh = false
	step.For = leakTrial
	// The trial that completes an hour's traffic is as long as that takes, with a margin.
	if rest := 1.1 * took.Seconds() * (g.hitsPerHour(run)/hits - 1); rest < 1.4*leakTrial.Seconds() {
		step.For = max(time.Duration(rest)*time.Second, leastWatch-took, 2*LookEvery)
	}
	step.Reason = "it still grows, or is not read yet: the leak test goes on"
	awaitsReadings := has(func(w watched) bool {
		return !w.known && w.Kind.IsMemory() && (len(w.at) > 0 || len(run) == 1)
	})
	return step, (isOpen || awaitsReadings) && !g.hasLasted(run, all[0].series)
}

func (w watched) mayFollowTime() bool { return w.followsTime }

// isFaster reports whether the step belongs to a leak test, and sends more than the soak does.
func (g Goal) isFaster(step Step) bool { return step.Purpose == LiveData && step.Rate > g.soakRate() }

// mostSpeedup returns by which factor the rate may rise after the trial t. A shared dependency must not get more than
// the user has agreed to.
func (g leakJudge) mostSpeedup(t Trial) float64 {
	switch isolated := t.Observation.Isolated; {
	case !g.Shaped, g.settledAfter > 0: // a cache with a time to live would fill anew
		return 1
	case g.Tuning.Check.MaxSpeedup > 0:
		return float64(g.Tuning.Check.MaxSpeedup)
	case isolated != nil && *isolated:
		return MostSpeedup
	}
	return 1
}

// speedupAfter returns the factor on the rate that the soak allows: the containers get about one core or their CPU
// limit, and what has grown steadily does not run out too soon.
func (g leakJudge) speedupAfter(soak podRun, all []watched) float64 {
	const cheaperAtHighRates = 1.25
	speedup := g.mostSpeedup(soak[0])
	for _, c := range soak[0].Observation.Containers {
		if c.CPU != nil && *c.CPU > 0 {
			speedup = min(speedup, cheaperAtHighRates*cmp.Or(float64(c.CPULimit)/1000, 1) / *c.CPU)
		}
	}
	for _, w := range all {
		if w.Steady {
			speedup = min(speedup, w.room/w.After/lifeInLeakTest.Hours()/g.hitsPerHour(soak))
		}
	}
	return speedup
}

// leakTrialAt returns the first trial of a run at this factor on the soak's rate, with the settings of the trial t.
// It needs new Pods if their heaps are to be read. The JVM of a release also fills its heap, as in production.
func (g Goal) leakTrialAt(speedup float64, t Trial) Step {
	step := Step{Purpose: LiveData, Settings: t.Step.Settings, Scenario: g.Tuning.Confirm, ToTheEnd: true}
	step.Rate = g.soakRate()
	step.For = leakTrial
	step.Reason = "does it leak? Its heap, memory, descriptors, threads and connections are watched"
	if speedup >= 1.5 {
		step.Rate *= float64(int(2*speedup)) / 2
		step.For = firstLeakTrial
	}
	for _, c := range t.Step.Settings {
		heap := t.Observation.heapOf(c.Container)
		if g.FillsHeaps && (heap.hidesLeaks() || (podRun{t}).seriesOf(c.Container, MemoryLeak).language == Go) {
			step.CollectedHeaps = append(step.CollectedHeaps, c.Container)
			step.Fresh = true
		}
		if g.FillsHeaps && heap.Fillable && g.Release != nil {
			step.FullHeaps = append(step.FullHeaps, c.Container)
		}
	}
	return step
}

// trialForPlace returns one more trial if a leak of memory is certain, and that trial may show its place. The judge
// takes nothing else from it that could undo the leak.
func (g Goal) trialForPlace(runs []podRun, trials, before []Trial) (Step, bool) {
	leak, found := g.JudgeLeaks(trials, before, true).Leak()
	run := runs[len(runs)-1]
	last := trials[len(trials)-1]
	step := g.leakTrialAt(1, run[0])
	step.Reason = "it leaks: where?"
	step.For = DumpAfter + 10*time.Second
	hasTried := last.Step.DumpsGoroutines || len(last.Observation.Seconds) == 0
	switch {
	case !found || !leak.Kind.IsMemory() || leak.place() != "" || hasTried:
		return Step{}, false
	case leak.Language == Go:
		step.DumpsGoroutines = true
		step.Rate = max(step.Rate, min(run[0].Step.Rate, mostRateOfDump))
		return step, run[0].Observation.Isolated != nil // only a copy in a cluster has a log that can be read
	}
	return step, !run.isLeakTest() && len(step.CollectedHeaps) > 0
}

// ForVersionBefore returns the step of a leak test as the version before gets it, after its own trials so far. It
// returns false if that version needs no further load, because nothing of it grows any more.
func (g Goal) ForVersionBefore(step Step, own []Trial) (_ Step, needed bool) {
	runs := podRunsOf(own)
	if step.Purpose != LiveData || len(runs) == 0 {
		return step, true
	}
	run := runs[len(runs)-1]
	judge := g.judgeOf(runs)
	step.Rate = min(step.Rate, g.soakRate()*judge.mostSpeedup(run.last()))
	_, isOpen := lists.Find(judge.watch(run, nil, false), func(w watched) bool {
		return w.Trend != Flat || (!w.known && w.Kind.IsMemory())
	})
	return step, isOpen || !run.isLeakTest() || step.DumpsGoroutines
}

// leakTestVerdict judges a trial of a leak test. No SLO holds there, because collections and the rate slow the service
// down, and a kill at a higher rate says nothing about the usual one.
func (j *judging) leakTestVerdict() Verdict {
	if j.step.DumpsGoroutines && len(j.o.Seconds) > 0 {
		return Verdict{Judgement: Pass, Why: "Plimsoll has ended it, to list its goroutines"}
	}
	for _, ask := range []func() (Verdict, bool){j.voided, j.killed, j.neverReady} {
		v, answered := ask()
		if answered && v.Judgement == Fail && !j.o.NeverReady && j.goal.isFaster(j.step) {
			v, _ = inconclusive("%s, but at %s, which is more than the scenario asks", v.Why, units.Rate(j.step.Rate))
		}
		if answered {
			return v
		}
	}
	if len(j.o.Seconds) == 0 || len(j.step.Settings) == 0 || j.o.Has(StoppedByUser) {
		v, _ := j.doubted()
		return Verdict{Judgement: Inconclusive, Why: cmp.Or(v.Why, "no load was run")}
	}
	hits, took := podRun{{Step: j.step, Observation: j.o}}.each(j.step.Settings[0].Container,
		func(float64, ContainerSecond) {})
	return Verdict{Judgement: Pass, Why: fmt.Sprintf("it answered %.0f requests in %s", hits, units.Time(took))}
}

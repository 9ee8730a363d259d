package trial

import (
	"cmp"
	"fmt"
	"math"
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
	// A trial that begins or repeats a burst lasts burstTrial, or usualTrial at the usual rate. Most others last
	// leakTrial.
	burstTrial, usualTrial, leakTrial = 45 * time.Second, 90 * time.Second, 70 * time.Second
	// longestBurst limits the time in which a Pod gets more hits to lift its growth out of the noise, or fill a cache.
	longestBurst = 6 * time.Minute
	// The first burst and the usual rate after it may fill roomForBurst of the room, and the repeat roomForRepeat.
	roomForBurst, roomForRepeat = 0.55, 0.2
	// DumpAfter is the age at which a Go program is made to list its goroutines, which ends that program.
	DumpAfter = 25 * time.Second
	// mostRateOfDump keeps that list below the size at which a kubelet rotates a log.
	mostRateOfDump = 400
)

// NextLeakTrial returns the trial that the leak test needs after these trials, which end with a soak or with that test.
// It returns false if the test is over. before has the trials of the version before, and may be empty.
func (g Goal) NextLeakTrial(trials, before []Trial) (Step, bool) {
	runs := podRunsOf(trials)
	if len(runs) == 0 {
		return Step{}, false
	}
	withoutLoad := 0
	for _, t := range trials {
		if t.Step.Purpose == LiveData && len(t.Observation.Seconds) == 0 {
			withoutLoad++
		}
	}
	isBroken := withoutLoad > 1 || (withoutLoad > 0 && trials[len(trials)-1].Verdict.Judgement == Fail)
	if step, more := g.judgeOf(runs).followUp(runs, before); more && !isBroken {
		return step, true
	}
	return g.trialForPlace(runs, trials, before)
}

// followUp returns the next trial while growth is not explained, or while a leak might not have shown.
func (g leakJudge) followUp(runs []podRun, before []Trial) (Step, bool) {
	const mostRuns = 3
	run := runs[len(runs)-1]
	judged, latest := g.watchAll(runs, before), g.watch(run, before)
	has := func(is func(watched) bool) bool { return slices.ContainsFunc(judged, is) }
	isOutOfRuns := len(runs) > mostRuns && runs[len(runs)-1-mostRuns].isLeakTest()
	if len(latest) == 0 || isOutOfRuns || has(func(w watched) bool { return w.Trend == Grows }) {
		return Step{}, false
	}
	isOpen := has(func(w watched) bool { return w.Trend == Unclear })
	// A search has no version before that would excuse a warm-up, so there a mere suspicion has to be steady.
	isSuspect := has(func(w watched) bool { return w.isSuspect && (w.Steady || !runs[0][0].Step.sizes()) })
	followsTime := has(func(w watched) bool { return w.followsTime })
	lasts := g.hitsUntilFull(run, latest)
	switch {
	case !run.isLeakTest():
		step := g.leakTrialAt(g.speedupAfter(run, lasts), run[0])
		isDue := isOpen || isSuspect || g.isFaster(step) || g.hasUnreadHeap(run[0])
		if !g.MayGoOn(g.Tuning.Confirm) { // the user has chosen the length of the test, so only growth adds to it
			isDue = has(func(w watched) bool { return w.Trend == Unclear && w.took >= leastWritten })
		}
		return step, isDue && !run.wasKilled()
	case latest[0].ranOut:
		step := g.leakTrialAt(g.speedupWithin(run, lasts), run[0])
		step.Reason = "it ran out at a higher rate, as a cache may: the leak test again, more slowly"
		step.Fresh = true
		return step, g.isFaster(run[0].Step) && len(g.beforeRepeat(run)) == len(run)
	}
	hasFewHits := len(run) == 1 && latest[0].hits < 0.9*usualTrial.Hours()*g.hitsPerHour(run)
	awaitsReadings := hasFewHits || slices.ContainsFunc(latest, func(w watched) bool {
		return !w.known && w.Kind.IsMemory() && (len(w.at) > 0 || len(run) == 1)
	})
	isBlurred := slices.ContainsFunc(latest, func(w watched) bool { return w.isBlurred })
	hasRested := g.isFaster(run[0].Step) && !g.isFaster(run.last().Step)
	step, goesOn := g.longerBurst(run, lasts)
	switch {
	case goesOn && !hasRested && (isOpen || isSuspect || followsTime || awaitsReadings || isBlurred):
		return step, true
	case followsTime && !isOpen && !hasRested:
		step = g.leakTrialAt(1, run[0])
		step.Reason = "it may grow with the time, and not with the requests: the leak test again, at the usual rate"
		step.Fresh = true
		return step, true
	}
	step, goesOn = g.nextOfExperiment(run, lasts)
	return step, goesOn && (isOpen || (hasRested && len(g.beforeRepeat(run)) == len(run)))
}

// needsMoreHits reports whether the run has had neither an hour's traffic nor longestBurst.
func (g Goal) needsMoreHits(run podRun) bool {
	hits, took := run.load()
	return took+leakTrial <= longestBurst && (took < leastWatch || hits < g.hitsPerHour(run))
}

// longerBurst returns one more trial at the rate that the service has answered so far. It returns false if the run has
// had enough hits, or if the service has no room for a longer burst. lasts is as hitsUntilFull returns it.
func (g leakJudge) longerBurst(run podRun, lasts float64) (Step, bool) {
	hits, took := run.load()
	answered := g.answeredSpeedup(run)
	step := g.onSamePods(run, answered, leakTrial, "it still grows, or is not read yet: the leak test goes on")
	// The trial that completes an hour's traffic is as long as that takes, with a margin.
	if rest := 1.1 * took.Seconds() * (g.hitsPerHour(run)/hits - 1); rest < 1.4*leakTrial.Seconds() {
		step.For = max(time.Duration(rest)*time.Second, leastWatch-took, 2*LookEvery)
	}
	if answered > 1 {
		spareHours := (g.spareHits(run, lasts)-hits)/g.hitsPerHour(run) + took.Hours()
		step.For = time.Duration(min(step.For.Seconds(), spareHours*time.Hour.Seconds()/(answered-1))) * time.Second
	}
	return step, step.For >= 2*LookEvery && g.needsMoreHits(run) && g.mostSpeedup(run.last()) >= answered
}

// nextOfExperiment returns the trial at the usual rate that follows the burst, or the repeat of that burst. It returns
// false once the experiment is over.
func (g leakJudge) nextOfExperiment(run podRun, lasts float64) (Step, bool) {
	const question = "is it a cache or a leak? "
	left := g.repeatsAfter() - run.lasted()
	burst := g.burst(run)
	switch {
	case left > 0 && len(burst) > 0:
		return g.onSamePods(run, 1, left, question+"The usual rate, until the entries of a cache have expired"), true
	case left > 0:
		if left > 2*leakTrial {
			left = leakTrial
		}
		return g.onSamePods(run, 1, left, question+"The leak test goes on until a cache would be full"), true
	}
	speedup := 1.0
	followsClock := func(w watched) bool { return w.growth.followsClock && w.Trend == Unclear }
	if len(burst) > 0 && !slices.ContainsFunc(g.watch(run, nil), followsClock) {
		fits := roomForRepeat * lasts / (burstTrial.Hours() * g.hitsPerHour(run))
		speedup = min(g.answeredSpeedup(burst), g.mostSpeedup(run.last()), fits)
	}
	repeats := len(run) - len(g.beforeRepeat(run))
	if speedup >= 2 && repeats == 0 { // a longer burst than the first would make a cache larger
		return g.onSamePods(run, speedup, burstTrial, question+"The same burst again"), true
	}
	return g.onSamePods(run, 1, usualTrial, question+"A cache would have stopped growing by now"), repeats < 2
}

// onSamePods returns a trial that continues the run, at this factor on the soak's rate.
func (g Goal) onSamePods(run podRun, speedup float64, length time.Duration, reason string) Step {
	step := run.last().Step
	step.Fresh = false
	step.Rate = g.soakRate() * speedup
	step.For = length
	step.Reason = reason
	return step
}

// answeredSpeedup returns the factor on the soak's rate that the last trial of the run has sent. If the service has
// not answered nearly all of those hits, as on a busy node, the factor is a little below what the service has answered.
func (g Goal) answeredSpeedup(run podRun) float64 {
	sent := run.last().Step.Rate / g.soakRate()
	hits, took := podRun{run.last()}.load()
	if answered := hits / took.Hours() / g.hitsPerHour(run); answered < 0.95*sent {
		return max(0.9*answered, 1)
	}
	return sent
}

// hitsUntilFull returns after how many hits something would run out in a new Pod, by the growth in this run.
func (g leakJudge) hitsUntilFull(run podRun, all []watched) float64 {
	lasts := math.Inf(1)
	if burst := g.burst(run); len(burst) > 0 && len(burst) < len(run) {
		all = g.watch(burst, nil) // a cache may have stopped growing since, but a burst would fill it again
	}
	for _, w := range all {
		switch {
		case w.ranOut:
			lasts = min(lasts, w.hits)
		case w.After > w.growth.noise && (w.Steady || w.Kind.IsMemory()):
			lasts = min(lasts, w.room/w.After)
		case !w.known && len(w.at) > 1 && w.limit > 0: // too few readings for a trend still show a steep rise
			lasts = min(lasts, max(w.limit-w.values[0], 1)/max(theilSen(w.at, w.values), 0))
		}
	}
	return lasts
}

// spareHits returns how many hits a burst may add to those of the usual rate, so that a cache which keeps all of them
// until the repeat does not run out.
func (g leakJudge) spareHits(run podRun, lasts float64) float64 {
	return roomForBurst*lasts - g.repeatsAfter().Hours()*g.hitsPerHour(run)
}

// speedupWithin returns the factor on the rate at which the first trial of a burst sends no more than the spare hits.
func (g leakJudge) speedupWithin(run podRun, lasts float64) float64 {
	return min(1+g.spareHits(run, lasts)/(burstTrial.Hours()*g.hitsPerHour(run)), g.mostSpeedup(run.last()))
}

// hasUnreadHeap reports whether a soak has left a heap uncollected whose garbage may hide a leak.
func (g Goal) hasUnreadHeap(soak Trial) bool {
	return g.FillsHeaps && slices.ContainsFunc(soak.Step.Settings, func(c ContainerSettings) bool {
		hides := soak.Observation.heapOf(c.Container).hidesLeaks() || soak.languageOf(c.Container) == Go
		return hides && !slices.Contains(soak.Step.CollectedHeaps, c.Container)
	})
}

// languageOf returns the language of the container's largest process, or "" if that is not known.
func (t Trial) languageOf(container string) string {
	return podRun{t}.seriesOf(container, MemoryLeak).language
}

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
// limit, and what has grown does not run out too soon.
func (g leakJudge) speedupAfter(soak podRun, lasts float64) float64 {
	const cheaperAtHighRates = 1.25
	speedup := g.speedupWithin(soak, lasts)
	for _, c := range soak[0].Observation.Containers {
		if c.CPU != nil && *c.CPU > 0 {
			speedup = min(speedup, cheaperAtHighRates*cmp.Or(float64(c.CPULimit)/1000, 1) / *c.CPU)
		}
	}
	return speedup
}

// leakTrialAt returns the first trial of a run at this factor on the soak's rate, with the settings of the trial t.
// It needs new Pods if their heaps are to be read. The JVM of a release also fills its heap, as in production.
func (g Goal) leakTrialAt(speedup float64, t Trial) Step {
	step := Step{Purpose: LiveData, Settings: t.Step.Settings, Scenario: g.Tuning.Confirm, ToTheEnd: true}
	step.Rate = g.soakRate()
	step.For = usualTrial
	step.Reason = "does it leak? Its heap, memory, descriptors, threads and connections are watched"
	if speedup >= 2 {
		step.Rate *= float64(int(2*speedup)) / 2
		step.For = burstTrial
	}
	for _, c := range t.Step.Settings {
		heap := t.Observation.heapOf(c.Container)
		collectsEarly := slices.Contains([]string{Go, DotNet, Ruby}, t.languageOf(c.Container))
		if g.FillsHeaps && (heap.hidesLeaks() || collectsEarly) {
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
	leak, found := g.JudgeLeaks(trials, before).Leak()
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
		// Only a single copy in a cluster has a log that is read.
		return step, run[0].Observation.Isolated != nil && g.Application == nil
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
	_, isOpen := lists.Find(judge.watch(run, nil), func(w watched) bool {
		return w.Trend != Flat || w.isSuspect || w.followsTime || (!w.known && w.Kind.IsMemory())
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
	hits, took := podRun{{Step: j.step, Observation: j.o}}.load()
	v := Verdict{Judgement: Pass, Why: fmt.Sprintf("it answered %.0f requests in %s", hits, units.Time(took))}
	failed := j.o.Load.unanswered()
	if failed > 0 {
		v.Why += fmt.Sprintf(", and %d failed", failed)
	}
	isUsualRate := j.step.Rate <= j.goal.soakRate() // a higher rate falls in the next trial
	if hits == 0 || (float64(failed) > hits && isUsualRate) {
		v.Judgement = Inconclusive
	}
	return v
}

// unanswered returns how many hits were sent and have failed. The load may be nil.
func (l *Load) unanswered() int64 {
	if l == nil {
		return 0
	}
	return max(l.Hits-l.Outcomes["ok"]-l.Outcomes["dropped"]-l.Outcomes["late"]-l.Outcomes["unfinished"], 0)
}

package trial

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// This file is the one judge of leaks, for every check and for tune. docs/internals/leaks.md gives its reasons.

const (
	// leastWatch is the time for which descriptors, threads or connections have to grow before that is called a leak.
	leastWatch = 150 * time.Second
	// leastLife is the time for which anything has to grow until it runs out at the rate of the soak, to be called so.
	leastLife = 100 * time.Second
	mebibyte  = float64(scenarios.MiB)
	// forecastHorizon is the time within which a leak has to use up its room.
	forecastHorizon = 24 * time.Hour
	// leastBesideGarbage is the slowest leak, in bytes an hour, that shows in memory which also holds garbage.
	leastBesideGarbage = 200 * mebibyte
	// LeastLeak is the slowest growth of memory, in bytes an hour, that a soak of some minutes at its own rate tells
	// from a healthy service.
	LeastLeak = 30 * mebibyte
)

// leakRules has what differs between the kinds. A rise by less than leastRise is noise, and less than leastPerHour is
// no leak. room stands for the room below a limit that is not known. wasted is the share of its first growth that a
// cache may add again, because freed memory is not all used again at once.
var leakRules = map[LeakKind]struct{ leastRise, leastPerHour, room, wasted float64 }{
	HeapLeak:       {0.5 * mebibyte, 0, 480 * mebibyte, 0.1},
	NativeLeak:     {6 * mebibyte, 50 * mebibyte, 480 * mebibyte, 0.5},
	MemoryLeak:     {0.75 * mebibyte, 10 * mebibyte, 480 * mebibyte, 0.5},
	DescriptorLeak: {16, 0, 1024, 0},
	ThreadLeak:     {16, 0, 4096, 0}, // the limit of OpenShift
	ConnectionLeak: {8, 0, 100, 0},   // the default of PostgreSQL
}

// watched is a Leak with what the judge needs besides.
type watched struct {
	Leak
	series
	growth growth
	// known is false if there were too few readings.
	known bool
	// room is how much a new Pod can take.
	room float64
	// isSuspect is true if the growth deserves more hits, although noise may still explain it.
	isSuspect bool
	// isBlurred is true if the noise of a burst would hide a slow leak, which more hits lift out of that noise.
	isBlurred bool
	// followsTime is true if the growth is too slow for each hit, but would be a leak if it followed the clock.
	followsTime bool
}

// leakJudge is a goal, with what its soak has shown about caches.
type leakJudge struct {
	Goal
	// settledAfter is how long the soak of a search has needed for its memory to settle, so a cache has filled in that
	// time. It is 0 for a soak that has settled soon.
	settledAfter time.Duration
}

// judgeOf returns the judge for the runs, which begin with a soak.
func (g Goal) judgeOf(runs []podRun) leakJudge {
	const soon = 4 * time.Minute
	soak := runs[0][0]
	if took := soak.Observation.Window; soak.Step.sizes() && soak.Observation.Settled && took > soon {
		return leakJudge{Goal: g, settledAfter: took}
	}
	return leakJudge{Goal: g}
}

// JudgeLeaks returns what the trials show about leaks, beside the trials of the version before, which may be empty. The
// result is nil without a soak.
func (g Goal) JudgeLeaks(trials, before []Trial) *LeakTest {
	runs := podRunsOf(trials)
	if len(runs) == 0 {
		return nil
	}
	test := &LeakTest{Growth: []Leak{}}
	test.countHits(g, runs)
	for _, w := range inOrderOfUrgency(g.judgeOf(runs).watchAll(runs, before)) {
		if w.Trend == Grows {
			w.Places = w.placesIn(trials, before)
			w = w.withLimitOfDatabase(runs[0])
		}
		if w.UnreadHeap != "" { // nobody knows on which side of the heap the memory grows
			w.Kind = MemoryLeak
		}
		switch {
		case w.known:
			test.Growth = append(test.Growth, w.Leak)
		case w.Kind == DescriptorLeak && w.source != "":
			test.UnreadProcesses = append(test.UnreadProcesses, w.Container)
		case w.Kind == MemoryLeak, w.Kind == NativeLeak:
			test.Untested = "there are too few readings of the memory of " + w.Container
		}
	}
	return test
}

// countHits adds the hits of the longest run, and those of the whole leak test that have failed or were not sent.
func (t *LeakTest) countHits(g Goal, runs []podRun) {
	for _, run := range runs {
		if hits, took := run.load(); hits >= float64(t.Hits) && hits > 0 {
			t.Hits = int64(hits)
			t.Speedup = hits / took.Hours() / g.hitsPerHour(run)
		}
		for _, trial := range run {
			t.RanOut = t.RanOut || (g.isFaster(trial.Step) && len(trial.Observation.Kills) > 0)
			if load := trial.Observation.Load; run.isLeakTest() && load != nil {
				t.Failed += load.unanswered()
				t.Unsent += load.Outcomes["dropped"] + load.Outcomes["late"]
			}
		}
	}
}

// watchAll returns one entry for everything that can run out, from the run that says most about it.
func (g leakJudge) watchAll(runs []podRun, before []Trial) (all []watched) {
	for _, run := range runs {
		for _, w := range g.watch(run, before) {
			at := slices.IndexFunc(all, func(o watched) bool { return o.Container == w.Container && o.Kind == w.Kind })
			if at < 0 {
				all = append(all, w)
				continue
			}
			// A full heap may leave so little room that only the soak could show for how long the growth lasts.
			hasLasted := all[at].isFastEnough() && all[at].took >= leastLife
			if hasLasted && w.isFastEnough() && w.ranOut && !g.isFaster(run[0].Step) {
				w.Trend = Grows
			}
			if all[at].givesWayTo(w) {
				all[at] = w
			}
		}
	}
	return all
}

// isFastEnough reports whether the growth is steady, and would be a leak if it lasted.
func (w watched) isFastEnough() bool { return w.Steady && w.PerHour >= w.Smallest }

// givesWayTo reports whether the later run has more to say about the same thing than w. A leak stays, and growth that
// is not explained gives way only to a run with as many hits, or to the whole experiment.
func (w watched) givesWayTo(later watched) bool {
	switch {
	case w.Trend == Grows, !later.known:
		return false
	case !w.known, w.UnreadHeap != "" && later.UnreadHeap == "": // garbage may explain all that w has shown
		return true
	case later.Trend == Grows, later.growth.isRepeated, later.hits >= w.hits, w.followsTime:
		return true
	}
	return w.Trend != Unclear && later.Trend == Unclear
}

// hitsPerHour returns the hits that one replica gets in an hour at the rate of the soak.
func (g Goal) hitsPerHour(run podRun) float64 {
	replicas := 1
	for _, c := range run[0].Observation.Containers {
		replicas = max(replicas, c.Replica+1)
	}
	return g.soakRate() * time.Hour.Seconds() / float64(replicas)
}

func (g Goal) soakRate() float64 { return g.Scenario(g.Tuning.Confirm).PeakRate() }

// watch returns how everything that can run out has grown in the run.
func (g leakJudge) watch(run podRun, before []Trial) (all []watched) {
	var earlier podRun
	for _, r := range podRunsOf(before) {
		if r.isLeakTest() == run.isLeakTest() || (run.isLeakTest() && len(earlier) == 0) {
			earlier = r
		}
	}
	for _, c := range run[0].Observation.Containers {
		kinds := []LeakKind{ConnectionLeak, ThreadLeak, DescriptorLeak, MemoryLeak}
		if run[0].Observation.heapOf(c.Container).hidesLeaks() {
			kinds = append(kinds[:3], HeapLeak, NativeLeak)
		}
		for _, kind := range kinds {
			if c.Replica == 0 {
				all = append(all, g.watchOne(run, earlier, c.Container, kind))
			}
		}
	}
	ranOut := slices.ContainsFunc(all, func(w watched) bool { return w.ranOut })
	for i := range all {
		all[i].ranOut = ranOut
		if all[i].isFastEnough() && g.hasSeenEnough(run, all[i]) {
			all[i].Trend = Grows
		}
	}
	return all
}

// hasSeenEnough reports whether steady growth has lasted for so long that no cache explains it.
func (g leakJudge) hasSeenEnough(run podRun, w watched) bool {
	ranOut := w.ranOut || (w.Kind == ConnectionLeak && w.PerHit*w.hits > w.room/2)
	switch {
	case ranOut && !g.isFaster(run[0].Step):
		return w.took >= leastLife
	case !run.isLeakTest(): // the later half of such a soak has outlasted a cache
		return !g.MayGoOn(g.Tuning.Confirm) && w.took >= 2*cacheLife
	case !w.Kind.IsMemory():
		return w.took >= leastWatch && (ranOut || !g.needsMoreHits(run))
	}
	return w.growth.isRepeated && !w.growth.mayStillStop
}

// watchOne returns how one thing has grown in the run, beyond its growth in the run of the version before, which may
// be empty. The Trend is not yet Grows.
func (g leakJudge) watchOne(run, before podRun, container string, kind LeakKind) watched {
	w := watched{series: run.seriesOf(container, kind), Leak: Leak{Container: container, Kind: kind, Trend: Flat}}
	if w.growth, w.known = g.growthOf(run, container, w.course, kind); !w.known {
		return w
	}
	hitsPerHour := g.hitsPerHour(run)
	w.Trials = lists.Map(run, func(t Trial) int { return t.Number })
	w.Language = w.language
	w.Level = w.values[len(w.values)-1]
	w.Limit = w.limit
	w.After = w.growth.slope
	w.room = leakRules[kind].room
	hasRealLimit := w.limit > 0 && (run[0].Step.Change == nil || !kind.IsMemory()) // a search may try generous memory
	if hasRealLimit {
		w.room = max(w.limit-w.Level+max(w.After, 0)*w.at[len(w.at)-1], leakRules[kind].leastRise)
	}
	if hasRealLimit && w.After > 0 {
		w.RunsOut = cmp.Or(map[LeakKind]LeakKind{NativeLeak: MemoryLeak}[kind], kind)
		w.TimeToLimit = time.Duration(min(w.room/w.After/hitsPerHour, 1e6) * float64(time.Hour))
	}
	if heap := run.seriesOf(container, HeapLeak); kind == NativeLeak && len(heap.at) <= leastReadings {
		w.UnreadHeap = cmp.Or(run.last().Observation.UnreadHeapOf(container), RuntimeSilent)
	}
	leastSteady := g.leastLeak(w) / hitsPerHour
	least := leastSteady
	if w.UnreadHeap != "" {
		least = max(least, leastBesideGarbage/hitsPerHour)
	}
	w.PerHit = w.After
	noise := w.growth.noise
	if len(before) > 0 {
		asLong := before.seriesOf(container, kind).between(0, 1.1*w.hits)
		if was, known := g.growthOf(before, container, asLong, kind); known {
			w.Before = &was.slope
			if isSuspect(was.slope, was.noise, least) {
				w.PerHit -= was.slope
				noise = math.Hypot(noise, was.noise) + was.slope/10 // two Pods of one version differ too
			}
		}
	}
	w.PerHour = w.PerHit * hitsPerHour
	w.Smallest = max(least, noise) * hitsPerHour
	w.Steady = w.growth.steady
	if g.settledAfter > 0 && !run.isLeakTest() && !w.Steady { // the soak has waited for a cache that fills ever slower
		w.Smallest = max(w.Smallest, 2*w.PerHour)
	}
	w.Reused = w.growth.isReused && w.PerHour < w.Smallest
	hasJumped := kind.IsMemory() && w.hasJumped(leakRules[kind].leastRise)
	w.isSuspect = isSuspect(w.PerHit, noise, least) || hasJumped
	w.isBlurred = (kind == HeapLeak || kind == MemoryLeak) && g.isFaster(run[0].Step) && noise > least
	beyond := w.After - max(*cmp.Or(w.Before, new(0.0)), 0)
	isHiddenByRate := w.PerHour < w.Smallest && len(g.burst(run)) == len(run)
	w.followsTime = (kind == HeapLeak || kind == MemoryLeak) && isHiddenByRate &&
		beyond > noise/2 && beyond*w.hits/w.took.Hours() >= max(LeastLeak, least*hitsPerHour)
	// Garbage may explain steady growth beside an unread heap, and a cache may explain a step. Neither is flat.
	mayBeGarbage := w.UnreadHeap != "" && w.Steady && w.PerHit >= max(leastSteady, noise)
	mayBeStep := hasJumped && run.isLeakTest() && !w.growth.isRepeated && w.PerHit == w.After
	if w.PerHour >= w.Smallest || mayBeGarbage || mayBeStep {
		w.Trend = Unclear
	} else if w.Steady && w.PerHit < w.After && w.After > 2*max(least, w.growth.noise) {
		w.Trend = Slow
	}
	if w.UnreadHeap != "" && slices.Contains(run[0].Step.FullHeaps, container) && w.Trend == Flat {
		// Memory shows nothing of a heap that is full from the start, until that heap runs out.
		w.Smallest = max(w.Smallest, run.seriesOf(container, HeapLeak).limit*hitsPerHour/w.hits)
	}
	return w
}

// leastLeak returns the slowest growth in an hour that counts as a leak: it takes the room within a day. A high memory
// limit must not hide a leak, so the room below it counts only up to the room of leakRules.
func (g Goal) leastLeak(w watched) float64 {
	room := w.room
	if w.Kind.IsMemory() {
		room = min(room, leakRules[w.Kind].room)
	}
	least := max(room/forecastHorizon.Hours(), leakRules[w.Kind].leastPerHour)
	if w.Kind.IsMemory() {
		least = max(least, float64(g.Tuning.Check.AcceptedGrowth))
	}
	return least
}

// isSuspect reports whether growth deserves a follow-up. Its bounds are below those of a leak, which noise may hide.
func isSuspect(perHit, noise, least float64) bool { return perHit >= max(0.6*least, noise/2) }

// inOrderOfUrgency puts the leaks first, and leaves out a leak that only follows from another. Connections and threads
// come first, because they have no known limit, and get the time at which their container runs out of anything.
func inOrderOfUrgency(all []watched) []watched {
	leakOf := func(container string, kind LeakKind) watched {
		found, _ := lists.Find(all, func(w watched) bool {
			return w.Container == container && w.Kind == kind && w.Trend == Grows
		})
		return found
	}
	causes := map[LeakKind]LeakKind{NativeLeak: HeapLeak, DescriptorLeak: ConnectionLeak}
	var sorted []watched
	for _, w := range all {
		for _, other := range all {
			takesTime := (w.Kind == ConnectionLeak || w.Kind == ThreadLeak) && other.Container == w.Container
			if takesTime && other.known && other.PerHour >= other.Smallest && other.RunsOut != "" &&
				(w.RunsOut == "" || other.TimeToLimit < w.TimeToLimit) {
				w.RunsOut = other.RunsOut
				w.TimeToLimit = other.TimeToLimit
			}
		}
		if cause := leakOf(w.Container, causes[w.Kind]); !cause.known || cause.PerHit < w.PerHit/2 {
			sorted = append(sorted, w)
		}
	}
	urgency := func(w watched) time.Duration {
		switch {
		case w.Trend != Grows:
			return math.MaxInt64
		case w.Kind == ConnectionLeak || w.Kind == ThreadLeak:
			return 0
		}
		return cmp.Or(w.TimeToLimit, math.MaxInt64-1)
	}
	slices.SortStableFunc(sorted, func(a, b watched) int { return cmp.Compare(urgency(a), urgency(b)) })
	return sorted
}

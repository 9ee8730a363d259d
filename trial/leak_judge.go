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
	// leakAfter is the time for which a soak that is not followed up has to grow before that is called a leak.
	leakAfter = 4 * time.Minute
	// leastWatch is the same for a leak test. It outlasts a cache whose entries live for two minutes.
	leastWatch = 150 * time.Second
	// leastLife is the same if a container has run out of something at the rate of the soak.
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
// no leak. room stands for the room below a limit that is not known.
var leakRules = map[LeakKind]struct{ leastRise, leastPerHour, room float64 }{
	HeapLeak:       {0.5 * mebibyte, 0, 480 * mebibyte},
	NativeLeak:     {6 * mebibyte, 50 * mebibyte, 480 * mebibyte},
	MemoryLeak:     {0.75 * mebibyte, 10 * mebibyte, 480 * mebibyte},
	DescriptorLeak: {16, 0, 1024},
	ThreadLeak:     {16, 0, 4096}, // the limit of OpenShift
	ConnectionLeak: {8, 0, 100},   // the default of PostgreSQL
}

// watched is a Leak with what the judge needs besides.
type watched struct {
	Leak
	series
	slope slope
	// known is false if there were too few readings.
	known bool
	// room is how much a new Pod can take, and least is the growth with each hit that would take it within a day.
	room, least float64
	// hasGarbage is true if the amount is the memory of a container whose heap hides leaks and was not collected.
	hasGarbage bool
	// followsTime is true if the growth is too slow for each hit, but would be a leak if it followed the clock.
	followsTime bool
}

// leakJudge is a goal, with what its soak has shown about caches.
type leakJudge struct {
	Goal
	// settledAfter is how long the soak of a search has needed for its memory to settle. A leak has to outlast that
	// time, because a cache has filled in it. It is 0 if a leak test would have waited that long anyway.
	settledAfter time.Duration
}

// judgeOf returns the judge for the runs, which begin with a soak.
func (g Goal) judgeOf(runs []podRun) leakJudge {
	soak := runs[0][0]
	if took := soak.Observation.Window; soak.Step.sizes() && soak.Observation.Settled && took > leakAfter {
		return leakJudge{Goal: g, settledAfter: took}
	}
	return leakJudge{Goal: g}
}

// JudgeLeaks returns what the trials show about leaks, beside the trials of the version before, which may be empty. If
// isOver is true, no further trial will follow a suspicion up. A leak that one run has shown stays, and a suspicion
// gives way only to a run that is at least as long. The result is nil without a soak.
func (g Goal) JudgeLeaks(trials, before []Trial, isOver bool) *LeakTest {
	runs := podRunsOf(trials)
	if len(runs) == 0 {
		return nil
	}
	judge := g.judgeOf(runs)
	test := &LeakTest{Growth: []Leak{}}
	var all []watched
	for i, run := range runs {
		for _, w := range judge.watch(run, before, isOver && i == len(runs)-1) {
			if w.hits >= float64(test.Hits) {
				test.Hits = int64(w.hits)
				test.Speedup = w.hits / w.took.Hours() / g.hitsPerHour(run)
			}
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
	for _, w := range inOrderOfUrgency(all) {
		switch {
		case w.Trend == Grows:
			w.Places = w.placesIn(trials, before)
			w = w.withLimitOfDatabase(runs[0])
			if w.hasGarbage { // nobody knows on which side of the heap it leaks
				w.Kind = MemoryLeak
			}
		case !w.known && w.Kind == DescriptorLeak && w.source != "":
			test.Untested = "the processes of " + w.Container + " could not be read"
		case !w.known && w.Kind == HeapLeak:
			test.Untested = "the heap of " + w.Container + " could not be read"
		case !w.known && w.Kind.IsMemory():
			test.Untested = "there are too few readings of the memory of " + w.Container
		}
		if w.known {
			test.Growth = append(test.Growth, w.Leak)
		}
	}
	return test
}

// isFastEnough reports whether the growth is steady, and would be a leak if it lasted.
func (w watched) isFastEnough() bool { return w.Steady && w.PerHour >= w.Smallest }

// givesWayTo reports whether the later run has more to say about the same thing than w.
func (w watched) givesWayTo(later watched) bool {
	switch {
	case w.Trend == Grows, !later.known:
		return false
	case !w.known, later.Trend == Grows, w.ranOut, w.followsTime: // a higher rate leaves these two open
		return true
	}
	return later.hits >= w.hits || (w.Trend != Unclear && later.Trend == Unclear)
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
func (g leakJudge) watch(run podRun, before []Trial, isOver bool) (all []watched) {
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
		if all[i].isFastEnough() && g.hasSeenEnough(run, all[i], isOver) {
			all[i].Trend = Grows
		}
	}
	return all
}

// hasSeenEnough reports whether steady growth has lasted for so long that no cache explains it.
func (g leakJudge) hasSeenEnough(run podRun, w watched, isOver bool) bool {
	ranOut := w.ranOut || (w.Kind == ConnectionLeak && w.PerHit*w.hits > w.room/2)
	switch {
	case ranOut && !g.isFaster(run[0].Step):
		return w.took >= leastLife
	case run.isLeakTest():
		return (w.took >= leastWatch+g.settledAfter && (ranOut || isOver)) || g.hasLasted(run, w.series)
	}
	return isOver && w.took >= leakAfter
}

// hasLasted reports whether a run of the leak test has had all the traffic or all the time that it may get.
func (g leakJudge) hasLasted(run podRun, s series) bool {
	return s.took+leakTrial > longestRun+g.settledAfter || (s.took >= leastWatch && s.hits >= g.hitsPerHour(run))
}

// watchOne returns how one thing has grown in the run, beyond its growth in the run of the version before, which may
// be empty. The Trend is not yet Grows.
func (g Goal) watchOne(run, before podRun, container string, kind LeakKind) watched {
	rules := leakRules[kind]
	w := watched{series: run.seriesOf(container, kind), Leak: Leak{Container: container, Kind: kind, Trend: Flat}}
	if w.slope, w.known = w.slopeAtEnd(rules.leastRise); !w.known {
		return w
	}
	hitsPerHour := g.hitsPerHour(run)
	w.Trials = lists.Map(run, func(t Trial) int { return t.Number })
	w.Language = w.language
	w.Level = w.values[len(w.values)-1]
	w.Limit = w.limit
	w.After = w.slope.perHit
	w.room = rules.room
	hasRealLimit := w.limit > 0 && (run[0].Step.Change == nil || !kind.IsMemory()) // a search may try generous memory
	if hasRealLimit {
		w.room = max(w.limit-w.Level+max(w.After, 0)*w.at[len(w.at)-1], rules.leastRise)
	}
	if w.hasGarbage = kind == NativeLeak && len(run.seriesOf(container, HeapLeak).at) == 0; w.hasGarbage {
		rules.leastPerHour = leastBesideGarbage
	}
	w.least = max(w.room/forecastHorizon.Hours(), rules.leastPerHour) / hitsPerHour
	if kind.IsMemory() {
		w.least = max(w.least, float64(g.Tuning.Check.AcceptedGrowth)/hitsPerHour)
	}
	w.PerHit = w.After
	noise := w.slope.noise
	if len(before) > 0 {
		earlier := before.seriesOf(container, kind).between(0, 1.1*w.hits)
		if was, known := earlier.slopeAtEnd(rules.leastRise); known {
			w.Before = &was.perHit
			if isSuspect(was.perHit, was.noise, w.least) {
				w.PerHit -= was.perHit
				noise = math.Hypot(noise, was.noise) + was.perHit/10 // two Pods of one version differ too
			}
		}
	}
	w.PerHour = w.PerHit * hitsPerHour
	w.Smallest = max(w.least, noise) * hitsPerHour
	w.Steady = w.slope.steady
	beyond := w.After - max(*cmp.Or(w.Before, new(0.0)), 0)
	w.followsTime = (kind == HeapLeak || kind == MemoryLeak) && !isSuspect(w.PerHit, noise, w.least) &&
		beyond > noise/2 && beyond*w.hits/w.took.Hours() >= max(LeastLeak, w.least*hitsPerHour)
	if isSuspect(w.PerHit, noise, w.least) || w.followsTime {
		w.Trend = Unclear
	} else if w.Steady && w.PerHit < w.After && w.After > 2*max(w.least, w.slope.noise) {
		w.Trend = Slow
	}
	if hasRealLimit && w.After > 0 {
		w.RunsOut = kind
		w.TimeToLimit = time.Duration(min(w.room/w.After/hitsPerHour, 1e6) * float64(time.Hour))
	}
	if w.RunsOut == NativeLeak {
		w.RunsOut = MemoryLeak
	}
	return w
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

// growthInSoak returns the steady growth of a running soak that is fast enough for a leak.
func (g Goal) growthInSoak(step Step, o Observation) []watched {
	all := inOrderOfUrgency(leakJudge{Goal: g}.watch(podRun{{Step: step, Observation: o}}, nil, true))
	return slices.DeleteFunc(all, func(w watched) bool { return !w.isFastEnough() })
}

// LeakInSearch returns the leak that a soak which sizes memory has shown, because no limit is to be found for a leak.
// A search exists to find where a cache stops growing, so a soak that has not ended by itself gets longSoak for that,
// or half of the rest of the budget if that is more. Descriptors, threads and connections need no such time.
func (g Goal) LeakInSearch(step Step, o Observation) (_ Unsettled, found bool) {
	if !step.sizes() || o.Window < leastLife {
		return Unsettled{}, false
	}
	hasLasted := o.Window >= max(longSoak, (g.Tuning.MaxTime-longSoak)/2) || o.Settled
	w, found := lists.Find(g.growthInSoak(step, o), func(w watched) bool {
		return w.Trend == Grows && (!w.Kind.IsMemory() || (hasLasted && w.PerHour >= LeastLeak))
	})
	return w.AsUnsettled(), found
}

package trial

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// This file has the experiment that tells a cache from a leak. One Pod gets a burst, then the usual rate until the
// entries of a cache have expired, and then the burst again. A leak adds as much again, and a cache reuses its memory.
// If the rate may not rise, all three parts have the usual rate.

// cacheLife is the time after which the burst is repeated: entries may live for ten minutes, and a cache may look for
// expired entries only once a minute.
const cacheLife = 11 * time.Minute

// burst returns the first trials of the run, which have sent more than the soak does.
func (g Goal) burst(run podRun) podRun {
	if end := slices.IndexFunc(run, func(t Trial) bool { return !g.isFaster(t.Step) }); end >= 0 {
		return run[:end]
	}
	return run
}

// beforeRepeat returns the trials of a leak test that began before the burst was due again.
func (g leakJudge) beforeRepeat(run podRun) podRun {
	for i := range run {
		if run[:i].lasted() >= g.repeatsAfter() {
			return run[:i]
		}
	}
	return run
}

// lasted returns for how long the trials of a leak test have sent load. A trial that ended early counts only that long.
func (r podRun) lasted() (all time.Duration) {
	for _, t := range r {
		length := t.Step.For
		if !t.Observation.Complete {
			_, length = podRun{t}.load()
		}
		all += length
	}
	return all
}

// repeatsAfter returns for how long a Pod gets load before the burst is repeated.
func (g leakJudge) repeatsAfter() time.Duration { return max(cacheLife, g.settledAfter) }

// growth is the trend of one amount over the hits of a run.
type growth struct {
	trend
	// isRepeated is true if the amount was read while the burst was repeated. isReused is true if that burst added
	// less than the hits before it did. Unless noise explains that, the slope is what that burst added.
	isRepeated, isReused bool
	// mayStillStop is true if memory that was reused has to be watched for one more trial, should it still grow: a
	// cache may free its entries late, or waste some memory once.
	mayStillStop bool
	// followsClock is true if each hit has added much more at the usual rate than in the burst. The trend is then that
	// of the usual rate.
	followsClock bool
}

// growthOf returns how the amounts c of a container have grown in the run. It returns false if there are too few
// readings.
func (g leakJudge) growthOf(run podRun, container string, c course, kind LeakKind) (_ growth, known bool) {
	const blocksOfTenSeconds = 72
	rules := leakRules[kind]
	if o := run[0].Observation; kind.IsMemory() && !run.isLeakTest() && len(c.at) > leastReadings {
		i := slices.IndexFunc(o.Containers, func(c ContainerUse) bool { return c.Container == container })
		if m := g.trendInSoak(run[0].Step, o, i, kind); m.Level > 0 { // a load that is never constant has no such trend
			hitsPerHour := cmp.Or(m.throughput(o)*g.hitsPerHour(run)/g.soakRate(), g.hitsPerHour(run))
			return growth{trend: m.overHits(hitsPerHour, rules.leastRise)}, true
		}
	}
	whole, known := c.trend(rules.leastRise)
	if !known || !kind.IsMemory() {
		return growth{trend: whole}, known
	}
	burstEndsAt, _ := g.burst(run).load()
	repeatsAt, _ := g.beforeRepeat(run).load()
	inBurst, hasTrend := c.between(0, burstEndsAt).trend(rules.leastRise)
	if !hasTrend { // a heap is read only a few times in a short burst
		inBurst = c.fit(0, max(len(c.between(0, burstEndsAt).at), 2), rules.leastRise)
	}
	atUsualRate, _ := c.between(burstEndsAt, repeatsAt).trend(rules.leastRise)
	followsClock := burstEndsAt > 0 && atUsualRate.steady && atUsualRate.slope > 2*inBurst.slope
	pace, paceHits := inBurst, burstEndsAt
	if followsClock {
		whole = atUsualRate
	}
	if followsClock || burstEndsAt == 0 {
		pace, paceHits = atUsualRate, repeatsAt-burstEndsAt
	}
	floors := c.floors(blocksOfTenSeconds)
	earlier, later := floors.between(0, repeatsAt+1), floors.between(repeatsAt+1, math.Inf(1))
	if len(earlier.at) == 0 || len(later.at) == 0 {
		return growth{trend: whole, followsClock: followsClock}, true
	}
	if burst := c.between(0, burstEndsAt); !followsClock && len(burst.at) > 1 { // the burst may have ended steeply
		pace.slope = min(pace.slope, (slices.Max(burst.values)-burst.values[0])/max(burst.span(), 1))
	}
	hits := later.at[len(later.at)-1] - earlier.at[len(earlier.at)-1]
	added := max(slices.Max(later.values)-slices.Max(earlier.values), 0)
	isReused := added/hits < 0.8*pace.slope
	mayStillStop := isReused && len(run) == len(g.beforeRepeat(run))+1
	if mayStillStop {
		rules.wasted /= 2
	}
	kept := trend{slope: added / hits, noise: max(rules.wasted*pace.slope, rules.leastRise/hits), steady: true}
	// A trend is that of the later half, so its noise gives half this scatter. What was added rests on two readings.
	scatter := pace.noise * paceHits
	switch {
	case isReused && pace.slope*hits-added > scatter:
		whole = kept
	case !whole.steady && kept.slope > 2*kept.noise: // memory that grows in steps has added as much again too
		whole = trend{slope: max(whole.slope, pace.slope), noise: kept.noise, steady: true}
	}
	return growth{trend: whole, isRepeated: true, isReused: isReused, mayStillStop: mayStillStop}, true
}

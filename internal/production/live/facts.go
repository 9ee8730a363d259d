package live

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Facts are what the policy has to know of production: at most one of each kind for each limit.
func (e *Evidence) Facts() (all []trial.LiveUse) {
	for _, l := range e.Goal.Limits {
		all = append(all, e.factsOf(l.Limit)...)
	}
	return all
}

func (e *Evidence) factsOf(l trial.Limit) (all []trial.LiveUse) {
	add := func(uses ...trial.LiveUse) {
		all = append(all, lists.Filter(uses, func(use trial.LiveUse) bool { return use.Amount > 0 })...)
	}
	unknown := func(kind trial.LiveKind, why string) {
		if why != "" {
			all = append(all, trial.LiveUse{Limit: l, Kind: kind, Source: why})
		}
	}
	needed := e.needOf(l)
	add(needed.use)
	requestGap, limitGap := e.withGapsOfReadings(l, needed.gaps).Sentences(l.Resource)
	unknown(trial.LiveUnknown, requestGap)
	all = append(all, e.ofAutoscalers(l)...)
	if e.Ignored || l.Resource != trial.Memory {
		return all
	}
	held := e.Most(l, trial.LiveUsage)
	held.Age = held.Covers
	held.Kind, held.Covers = trial.LiveHeld, 0
	add(held)
	add(e.peaks(l)...)
	add(e.mostUnreclaimable(l))
	add(e.worstHarm(l, trial.LiveKilled), e.worstHarm(l, trial.LiveEvicted))
	add(e.Most(l, trial.LiveCache), e.Most(l, trial.LiveSaving), e.Most(l, trial.LiveTmpfs))
	if given := e.Most(l, trial.LiveLimit); given.Amount > e.Goal.Before.Limit(l) {
		add(given)
	}
	if e.heapIsMeasured(l) {
		add(e.Most(l, trial.LiveHeapData), e.Most(l, trial.LiveHeapSize), e.Most(l, trial.LiveBesideHeap))
	}
	unknown(trial.LiveUnseen, limitGap)
	return all
}

// Usage is that of the history or of the readings; zero if neither is known. The median reading counts, because a
// request is not for a rare spike. Its memory is without its page cache, if the kernel could be asked.
func (e *Evidence) Usage(l trial.Limit) trial.LiveUse {
	quantile := 0.5
	switch {
	case e.Assumed:
		quantile = 1
	case e.Ignored:
		return trial.LiveUse{}
	}
	use := e.workingSets.at(l, quantile)
	if e.Assumed && use.Amount == 0 { // even a start says more than an assumed test
		use = e.Most(l, trial.LiveUsage)
	}
	if own := e.unreclaimable.at(l, quantile); own.Amount > 0 {
		use = own
	}
	use.Covers = 0 // a reading tells nothing of the container's past
	if l.Resource == trial.CPU {
		use.Rate = e.Rate
	}
	if past := e.demands[l].LiveUse; past.Amount > 0 {
		return larger(past, use)
	}
	return use
}

// Median is that of the readings of the metrics API so far; zero if there is none.
func (e *Evidence) Median(l trial.Limit) trial.LiveUse {
	return e.workingSets.at(l, 0.49) // of two readings the lower, as one may be a spike
}

// peaks are the kernel's peak and the largest sample. If the kernel has watched for a day, it shows what lies between
// two samples, so they need no more room than its own peak.
func (e *Evidence) peaks(l trial.Limit) []trial.LiveUse {
	kernel, sampled := e.Most(l, trial.LivePeak), e.Most(l, trial.LiveSampled)
	if !e.isLongEnough(kernel) {
		return []trial.LiveUse{kernel, sampled}
	}
	both := larger(kernel, sampled)
	both.Kind = trial.LivePeak
	return []trial.LiveUse{both}
}

// peak is the highest of any source, for the longest time of any.
func (e *Evidence) peak(l trial.Limit) trial.LiveUse {
	return larger(e.Most(l, trial.LivePeak), e.Most(l, trial.LiveSampled))
}

// isLongEnough: the source has watched for a day. For a Job, one run is enough. But a figure far below the copy's
// has caught only the start of a run.
func (e *Evidence) isLongEnough(peak trial.LiveUse) bool {
	if e.Goal.Job != nil {
		return peak.Amount > 0 && 2*peak.Amount >= e.tested[peak.Container]
	}
	return peak.Covers >= policy.EnoughPast
}

// PastIsUnknown is true if the workload has a past, and no source shows its memory in it.
func (e *Evidence) PastIsUnknown(l trial.Limit) bool {
	memory := trial.Limit{Container: l.Container, Resource: trial.Memory}
	return e.HasPast && !e.isLongEnough(e.peak(memory))
}

// A kill or an eviction no longer counts if it is older than the history that Prometheus is asked for, and if memory
// has stayed well below it for a week.
const oldHarm, longPeak = 14 * 24 * time.Hour, 7 * 24 * time.Hour

func (e *Evidence) isOutlived(harm trial.LiveUse) bool {
	peak := e.peak(harm.Limit)
	low := float64(peak.Amount)*(1+e.Goal.Tuning.Headroom.Memory) < float64(harm.Amount)
	return harm.Ago > oldHarm && peak.Covers >= longPeak && low
}

// worstHarm is zero if none of that kind counts.
func (e *Evidence) worstHarm(l trial.Limit, kind trial.LiveKind) (worst trial.LiveUse) {
	for _, harm := range e.harms {
		isWorse := harm.Amount > worst.Amount || (harm.Amount == worst.Amount && harm.Ago < worst.Ago)
		if harm.Limit == l && harm.Kind == kind && isWorse && !e.isOutlived(harm) {
			worst = harm
		}
	}
	worst.Covers = 0 // it is an instant
	return worst
}

// withGapsOfReadings returns the gaps with those added that the live Pods and the settings leave. A workload without
// production has none. With --ignore-production, only assumed traffic is a gap.
func (e *Evidence) withGapsOfReadings(l trial.Limit, gaps policy.Gaps) policy.Gaps {
	unread := e.Deployed && e.Usage(l).Amount == 0
	gaps.AssumedTraffic = e.Assumed && unread
	if e.Ignored {
		return gaps
	}
	gaps.UnmeasuredRuns = e.Goal.Job != nil && e.PastIsUnknown(l)
	gaps.UnknownUsage = e.HasPast && unread
	if l.Resource != trial.Memory {
		return gaps
	}
	if e.cacheIsUnsized(l) {
		gaps.UnsizedCache = e.unsized[l.Container]
	}
	gaps.UnknownDay = e.PastIsUnknown(l)
	gaps.NewPods = e.HasPast && e.podsAreNew(l)
	gaps.UnknownLiveData = e.heapIsUnknown(l)
	gaps.UnsizedKill = e.blind != "" && slices.ContainsFunc(e.harms, func(harm trial.LiveUse) bool {
		return harm.Limit == l && harm.Amount == 0
	})
	return gaps
}

// whyLimitStays returns why nothing shows how much memory production may need, or "" if something does.
func (e *Evidence) whyLimitStays(l trial.Limit) string {
	_, why := e.withGapsOfReadings(l, policy.Gaps{}).Sentences(l.Resource)
	return why
}

// whyRequestStays returns why nothing shows what production usually needs, or "" if something does.
func (e *Evidence) whyRequestStays(l trial.Limit) string {
	why, _ := e.withGapsOfReadings(l, policy.Gaps{}).Sentences(l.Resource)
	return why
}

// podsAreNew: their memory may still grow to what the Pods before them held, and no history shows that.
func (e *Evidence) podsAreNew(l trial.Limit) bool {
	age := e.Most(l, trial.LiveUsage).Covers
	return age > 0 && age < time.Hour && e.Usage(l).Covers == 0
}

// cacheIsUnsized: the container has a cache, and neither its settings nor its processes tell the size.
func (e *Evidence) cacheIsUnsized(l trial.Limit) bool {
	return e.unsized[l.Container] != "" && e.Most(l, trial.LiveCache).Amount == 0
}

// policyFacts are those of one limit, for the questions that the policy answers after the trials.
func (e *Evidence) policyFacts(l trial.Searched, trials []trial.Trial) policy.Evidence {
	f := policy.Evidence{Searched: l, Soak: policy.LightestSoak(trials, l.Limit)}
	f.Production = policy.ProductionOf(l.Limit, e.factsOf(l.Limit))
	if l.Resource == trial.Memory {
		f.Heap = e.heaps[l.Container].ceiling
	}
	return f
}

// Package live turns readings of a live workload into the facts that the policy judges, and says what they lack.
// It is pure, and needs no trial: the caller takes the readings.
package live

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Workload is what is known before the first reading.
type Workload struct {
	Goal trial.Goal
	// Deployed: it has live Pods, whose usage can be asked for.
	Deployed bool
	// HasPast: it is older than policy.EnoughPast, or it is a Job that has run.
	HasPast bool
	// Assumed traffic may be far lighter than the real one, so all that the live Pods use counts, even if Ignored.
	Assumed bool
	// Ignored: the user passed --ignore-production.
	Ignored bool
	// HasPrometheus: one is asked, so no warning has to suggest that.
	HasPrometheus bool
}

// Evidence collects what production has shown. It may have run for days, and a trial runs for minutes.
type Evidence struct {
	Workload
	// Rate is the requests a second of one live Pod; 0: not known.
	Rate float64

	// largest has one entry for each limit and kind. Its Covers is the longest of all readings.
	largest []trial.LiveUse
	// harms are the OOM kills and the evictions.
	harms []trial.LiveUse
	// highs are the readings of the kind trial.LiveUnreclaimable.
	highs []trial.LiveUse
	// workingSets and unreclaimable have the busiest Pod of each reading: of the metrics API, and of the kernel.
	workingSets, unreclaimable usages
	// lastOfKernel is its newest reading.
	lastOfKernel []trial.LiveUse
	// heapIsRecorded: a history of a day has shown a JVM's heap.
	heapIsRecorded bool
	// collected has the JVMs whose live data a reading has shown.
	collected map[string]bool
	// tested is the working set of each container in its first trial.
	tested map[string]int64
	// demands are the recorded usage. failed, blind and gaps say what the history lacks, and aims and left are of Past.
	demands map[trial.Limit]Demand
	failed  map[trial.Resource]string
	blind   string
	gaps    []string
	aims    map[trial.Limit]int64
	left    []trial.LiveUse
	// leastTargets are those of VPAs that recommend their minimum.
	leastTargets []trial.LiveUse
	// watched: the demands are those of a test's few minutes.
	watched bool
	// cpuNow is one reading, which can only cast doubt on a history.
	cpuNow map[trial.Limit]int64
	// unsized says, by container, which setting of a cache could not be read.
	unsized map[string]string
	heaps   map[string]heap
	// throttled and keptLimits are by container. The latter count only without a test.
	throttled  map[string]float64
	keptLimits map[string]string
	// These say why a reading failed: of the metrics API, of the kernel, of Prometheus, and of a JVM's counters.
	noMetrics, noKernel, noHistory, noCounters error
}

// heap is what is known of the runtime of one container.
type heap struct {
	// ceiling is nil if none is known. running: a process has told it.
	ceiling *trial.Heap
	running bool
}

// New has no readings yet.
func New(w Workload) *Evidence {
	e := &Evidence{Workload: w, workingSets: usages{}, unreclaimable: usages{}}
	e.unsized, e.heaps = map[string]string{}, map[string]heap{}
	e.tested, e.collected = map[string]int64{}, map[string]bool{}
	e.throttled, e.keptLimits = map[string]float64{}, map[string]string{}
	e.demands, e.cpuNow = map[trial.Limit]Demand{}, map[trial.Limit]int64{}
	for _, h := range w.Goal.Heaps {
		e.heaps[h.Container] = heap{ceiling: &h}
	}
	return e
}

// Add takes what is known without a reading that can fail: settings, the ends of earlier runs, a VPA's figures.
func (e *Evidence) Add(seen ...trial.LiveUse) {
	for _, use := range seen {
		switch use.Kind {
		case trial.LiveUnseen:
			e.unsized[use.Container] = use.Source
		case trial.LiveKilled, trial.LiveEvicted:
			e.addHarm(use)
		case trial.LiveUnreclaimable:
			e.addUnreclaimable(use)
		default:
			e.keepLargest(use)
		}
	}
}

// AddMetrics takes one reading of the metrics API and of the Pods' status. Memory is the working set.
func (e *Evidence) AddMetrics(seen []trial.LiveUse, err error) {
	e.Add(seen...)
	e.workingSets.add(seen)
	e.noMetrics = cmp.Or(e.noMetrics, err)
}

// CacheInPeak is the page cache that a container's peak includes. It is 0 if the container has reached its limit:
// a spike may then have pushed the cache out. The policy never sees this kind.
const CacheInPeak trial.LiveKind = "cache in peak"

// AddKernel takes one reading of the live containers' cgroups. Their usage is the memory that can't be reclaimed.
func (e *Evidence) AddKernel(seen []trial.LiveUse, err error) {
	e.lastOfKernel = seen
	e.Add(seen...)
	e.unreclaimable.add(seen)
	e.noKernel = cmp.Or(e.noKernel, err)
}

// ReadsKernel is false once a reading has brought nothing: the next would only show in the audit log.
func (e *Evidence) ReadsKernel() bool {
	return e.noKernel == nil || len(e.unreclaimable) > 0
}

// AddTrial takes the heaps and caches that the processes of a trial showed. From the log of an earlier run, it also
// takes the peaks and kills of Pods that may be gone since.
func (e *Evidence) AddTrial(o trial.Observation) {
	for _, p := range o.Programs {
		for _, setting := range []*trial.LiveUse{p.Cache, p.Saving} {
			if setting != nil {
				use := *setting
				use.Container = p.Container
				e.Add(use)
			}
		}
		if !p.HidesHeap() && (p.Heap != nil || !e.heaps[p.Container].running) {
			e.heaps[p.Container] = heap{ceiling: p.Heap, running: p.Heap != nil}
		}
	}
	for _, c := range o.Containers {
		if c.WorkingSet != nil && e.tested[c.Container] == 0 {
			e.tested[c.Container] = int64(*c.WorkingSet)
		}
	}
	for _, container := range o.JVMs {
		if e.heaps[container].ceiling == nil {
			e.heaps[container] = heap{ceiling: policy.DefaultJVM(container)}
		}
	}
	lasting := []trial.LiveKind{
		trial.LivePeak, trial.LiveSampled, trial.LiveUnreclaimable, trial.LiveKilled, trial.LiveEvicted,
	}
	for _, use := range o.Live {
		if slices.Contains(lasting, use.Kind) {
			e.Add(use)
		}
	}
}

func (e *Evidence) keepLargest(use trial.LiveUse) {
	at := slices.IndexFunc(e.largest, func(u trial.LiveUse) bool { return u.Limit == use.Limit && u.Kind == use.Kind })
	if at < 0 {
		e.largest = append(e.largest, use)
		return
	}
	e.largest[at] = larger(e.largest[at], use)
}

// larger covers the longer time of the two.
func larger(a, b trial.LiveUse) trial.LiveUse {
	covers := max(a.Covers, b.Covers)
	if b.Amount > a.Amount {
		a = b
	}
	a.Covers = covers
	return a
}

// addHarm keeps the latest of those with one amount: each reading repeats them.
func (e *Evidence) addHarm(use trial.LiveUse) {
	at := slices.IndexFunc(e.harms, func(u trial.LiveUse) bool {
		return u.Limit == use.Limit && u.Kind == use.Kind && u.Amount == use.Amount
	})
	switch {
	case at < 0:
		e.harms = append(e.harms, use)
	case use.Ago < e.harms[at].Ago:
		e.harms[at] = use
	}
}

// Most is the largest reading of that kind; zero if there was none.
func (e *Evidence) Most(l trial.Limit, kind trial.LiveKind) trial.LiveUse {
	found, _ := lists.Find(e.largest, func(u trial.LiveUse) bool { return u.Limit == l && u.Kind == kind })
	return found
}

// usages are readings of usage, by limit.
type usages map[trial.Limit][]trial.LiveUse

// Starting is how long the CPU usage of a container says more about its start than about its traffic.
const Starting = 3 * time.Minute

// add keeps the busiest Pod of one reading.
func (u usages) add(seen []trial.LiveUse) {
	busiest := map[trial.Limit]trial.LiveUse{}
	for _, use := range seen {
		starts := use.Resource == trial.CPU && use.Covers > 0 && use.Covers <= Starting
		if use.Kind == trial.LiveUsage && !starts && use.Amount > busiest[use.Limit].Amount {
			busiest[use.Limit] = use
		}
	}
	for l, use := range busiest {
		u[l] = append(u[l], use)
	}
}

// at is the reading at that quantile; zero if there is none.
func (u usages) at(l trial.Limit, quantile float64) trial.LiveUse {
	all := slices.SortedStableFunc(slices.Values(u[l]), func(a, b trial.LiveUse) int {
		return cmp.Compare(a.Amount, b.Amount)
	})
	if len(all) == 0 {
		return trial.LiveUse{}
	}
	return all[min(int(quantile*float64(len(all))), len(all)-1)]
}

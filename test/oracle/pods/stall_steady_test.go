package pods

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/oracle/apps/gateway"
	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

const (
	// steadyWarmup is the start of a hold, which is not measured. A short hold leaves out its first half instead.
	steadyWarmup = 3 * time.Minute
	// steadyEnd is the end of a hold, over which the CPU usage is averaged.
	steadyEnd = 5 * time.Minute
	// afterLock is how long a service may work off its backlog before the next service gets its lock.
	afterLock = 15 * time.Second
)

// group is the deployed services that share the node. Their holds begin together, so that none is measured while
// another starts or has its lock.
type group struct {
	// starting counts the services that are not Ready yet.
	starting sync.WaitGroup
	locking  sync.Mutex
}

// inTurn calls lock when no other service of the group has a lock, or recovers from one.
func (g *group) inTurn(p *proof, lock func()) {
	g.locking.Lock()
	defer g.locking.Unlock()
	must(p.t, p.ctx.Err())
	lock()
	p.wait(afterLock)
}

// steadyHold measures a deployed service under its visitors, for the time of -hold before its stall.
type steadyHold struct {
	group *group
	// started tells the group that this service is Ready, or never will be. It may be called twice.
	started func()
	// standard has the SLOs that tune derived; nil if it derived none.
	standard *trial.Standard

	// The time between from and to is measured.
	from, to time.Time
	// took has the response time of each hit. A hit that has failed counts with the timeout at least, as in tune.
	took   []time.Duration
	failed int
	load   float64
}

// steadyRecord is what a steadyHold has measured.
type steadyRecord struct {
	Length time.Duration `json:"length_ns"`
	// CPU is the mean during steadyEnd, in cores. WorkingSet is that at the end. Both are 0 if they are not known.
	CPU        float64         `json:"cpu_cores"`
	WorkingSet scenarios.Bytes `json:"working_set"`
	// Throttled is the share of the CPU periods after the warm-up; nil without a CPU limit.
	Throttled *float64 `json:"throttled_ratio,omitempty"`
	Hits      int      `json:"hits"`
	// SLOs are those that visitors can see: response times and errors.
	SLOs []trial.Margin `json:"slos"`
	// Load is the mean of the machine's load average.
	Load float64 `json:"machine_load"`
}

// begin waits until the whole group is Ready, and starts the clock.
func (h *steadyHold) begin() {
	h.started()
	h.group.starting.Wait()
	now := time.Now()
	h.from = now.Add(min(steadyWarmup, *length/2))
	h.to = now.Add(*length)
}

// wait returns when the hold is over.
func (h *steadyHold) wait(p *proof) {
	p.t.Logf("%s %s: visitors until %s", time.Now().Format(time.TimeOnly), p.name, h.to.Format(time.TimeOnly))
	load := machine.WatchLoad()
	p.wait(time.Until(h.to))
	h.load, _ = load()
}

func (h *steadyHold) measures(at time.Time) bool { return !at.Before(h.from) && !at.After(h.to) }

// add counts a hit that has just ended, if the warm-up is over and the hold is not.
func (h *steadyHold) add(hit gateway.Hit) {
	if h.standard == nil || !h.measures(time.Now()) {
		return
	}
	if hit.Err != nil || hit.Took > h.standard.Timeout {
		h.failed++
		hit.Took = max(hit.Took, h.standard.Timeout)
	}
	h.took = append(h.took, hit.Took)
}

// record sums up the hits and the container's samples. The visitors must have ended.
func (h *steadyHold) record(samples []observer.Sample) *steadyRecord {
	r := &steadyRecord{Length: *length, Hits: len(h.took), SLOs: h.margins(), Load: h.load}
	samples = slices.DeleteFunc(slices.Clone(samples), func(s observer.Sample) bool { return !h.measures(s.At) })
	if len(samples) < 2 {
		return r
	}
	first, last := samples[0], samples[len(samples)-1]
	if first.Instance != last.Instance { // a restart has reset the counters
		return r
	}
	late := samples[slices.IndexFunc(samples, func(s observer.Sample) bool { return last.At.Sub(s.At) <= steadyEnd })]
	r.CPU = (*last.CPU - *late.CPU).Seconds() / last.At.Sub(late.At).Seconds()
	r.WorkingSet = *last.WorkingSet
	r.Throttled = throttledBetween(first, last)
	return r
}

// throttledBetween returns the share of the CPU periods that were throttled, or nil if there was no period.
func throttledBetween(first, last observer.Sample) *float64 {
	counters := []*int64{first.Periods, first.ThrottledPeriods, last.Periods, last.ThrottledPeriods}
	if slices.Contains(counters, nil) || *last.Periods == *first.Periods {
		return nil
	}
	return new(float64(*last.ThrottledPeriods-*first.ThrottledPeriods) / float64(*last.Periods-*first.Periods))
}

// margins judges the hits by each SLO on response times or errors. It returns nil if no hit was counted.
func (h *steadyHold) margins() (all []trial.Margin) {
	if len(h.took) == 0 {
		return nil
	}
	slices.Sort(h.took)
	hits := float64(len(h.took))
	for _, slo := range h.standard.SLOs {
		var value, bound float64
		switch slo.Metric {
		case metric.ResponseTime:
			value = h.took[int(math.Ceil(slo.Quantile*hits))-1].Seconds()
			bound = slo.Time.Seconds()
		case metric.ErrorRatio:
			value = float64(h.failed) / hits
			bound = slo.Value
		default:
			continue
		}
		met := value < bound || (value == bound && !slo.Strict)
		all = append(all, trial.Margin{Name: slo.Text, Metric: slo.Metric, Value: &value, Bound: bound, Met: &met})
	}
	return all
}

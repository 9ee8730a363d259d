// Package capacity finds the most hits that one Pod handles within its SLOs: it raises the rate until the service fails.
package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Capacity is the most hits that one Pod handles within its SLOs, at the requests and limits that it has.
type Capacity struct {
	Judgement trial.Judgement `json:"judgement"`
	// Hits per second and Pod; null if no rate passed.
	Hits *float64 `json:"hits_per_second_per_pod"`
	// Held: they passed for a minute, in Trial.
	Held  bool `json:"held"`
	Trial int  `json:"trial"`
	// FailedIn is a trial in which the same rate failed; 0: it never did.
	FailedIn int `json:"also_failed_in_trial,omitempty"`
	// Cold is what a fresh Pod answered at this rate, if it fell behind while a warm one kept up; else null.
	Cold *float64 `json:"fresh_pod_answered_hits_per_second"`
	// Breaks is the lowest rate per Pod that failed; null if none did.
	Breaks *float64 `json:"breaks_at_hits_per_second_per_pod"`
	// GaveWay is what failed first.
	GaveWay GaveWay `json:"gave_way,omitempty"`
	// Why is a clause: what happens at Breaks, or why nothing is known.
	Why      string          `json:"why"`
	Settings trial.Settings  `json:"settings"`
	Replicas int             `json:"replicas"` // under test
	Points   []CapacityPoint `json:"points"`   // in the order of the rates
	Peak     *PeakPods       `json:"peak"`     // null if no peak is known
	Starts   *Starts         `json:"starts"`   // null if no start was measured
	// Autoscalers that fit; null if no rate held for a minute.
	Autoscalers *autoscaling.Combination `json:"autoscalers"`
}

// GaveWay is what a service ran out of first.
type GaveWay string

const (
	CPUGaveWay        GaveWay = "cpu"
	MemoryGaveWay     GaveWay = "memory"
	ThreadGaveWay             = GaveWay(trial.Thread)
	LockGaveWay               = GaveWay(trial.Inside)
	DependencyGaveWay         = GaveWay(trial.Dependency)
	ElseGaveWay       GaveWay = "else"      // no limit explains it, and nobody saw for whom it waits
	UnseenGaveWay     GaveWay = "unseen"    // only a URL was loaded
	GeneratorGaveWay  GaveWay = "generator" // the service may handle more
)

// CapacityPoint is one judged rate. Rates are per Pod.
type CapacityPoint struct {
	Trial      int            `json:"trial"`
	Offered    float64        `json:"offered_hits_per_second"`
	Throughput float64        `json:"throughput_hits_per_second"`
	P50        *time.Duration `json:"p50_ns"`
	P99        *time.Duration `json:"p99_ns"`
	// AtLeast: the true times may be longer, as hits failed.
	AtLeast   bool            `json:"times_at_least,omitempty"`
	CPU       *float64        `json:"cpu_cores"`
	Judgement trial.Judgement `json:"judgement"`
}

// PeakPods is how many Pods a peak needs.
type PeakPods struct {
	Hits float64 `json:"hits_per_second"`
	Pods int     `json:"pods"`
	// OneLess still carries the peak if one Pod is lost, ZoneLess if one of Zones is; 0: not asked for.
	OneLess  int `json:"pods_if_one_is_lost"`
	Zones    int `json:"zones,omitempty"`
	ZoneLess int `json:"pods_if_a_zone_is_lost,omitempty"`
}

// Conclude reads the result from the trials. stopped is the error of Run.
func (c Search) Conclude(trials []trial.Trial, stopped error) Capacity {
	up, n := c.read(trials), float64(max(c.Replicas, 1))
	out := Capacity{Settings: c.Before, Replicas: max(c.Replicas, 1), Points: c.points(trials), Starts: concludeStarts(trials)}
	at := up.highest
	if held := up.held(); held >= 0 {
		at, out.Held = held, true
	}
	if at >= 0 {
		out.Hits = new(c.Scenarios[at].PeakRate() / n)
	}
	if up.lowest < len(c.Scenarios) && !up.bound {
		out.Breaks = new(c.Scenarios[up.lowest].PeakRate() / n)
	}
	for _, t := range trials {
		if at < 0 || t.Step.Purpose == trial.Boost || t.Step.Scenario != c.Scenarios[at].Name {
			continue
		}
		o := t.Observation
		if t.Verdict.Judgement == trial.Fail {
			out.FailedIn = t.Number
		}
		switch {
		case t.Verdict.Judgement == trial.Pass:
			out.Trial = t.Number
		case out.Held && t.Verdict.Judgement == trial.Fail && o.Fresh && len(o.Kills) == 0 && o.Load != nil && o.Load.Throughput/n < 0.9**out.Hits:
			out.Cold = new(o.Load.Throughput / n)
		}
	}
	out.Judgement = trial.Inconclusive
	switch {
	case out.Held:
		out.Judgement = trial.Pass
	case out.Hits == nil && up.lowest == 0 && !up.bound:
		out.Judgement = trial.Fail
	}
	out.GaveWay, out.Why = c.gaveWay(up, trials)
	if out.Judgement == trial.Inconclusive {
		out.Why = c.notMeasured(up, stopped)
	}
	if at := slices.IndexFunc(trials, func(t trial.Trial) bool { return t.Number == out.Trial }); out.Held && at >= 0 {
		if u, found := c.AboutToFill(trials[at]); found {
			out.Held, out.Judgement, out.GaveWay = false, trial.Inconclusive, MemoryGaveWay
			out.Why = fmt.Sprintf("every SLO held at %s, but %s; give it more memory, or try less with --max-rate", trials[at].Step.Scenario, u)
		}
	}
	return out
}

func (u climb) whyBound() string {
	if u.busy != "" {
		return "the machine was too busy to send more (" + u.busy + "), so the service may handle more"
	}
	return "the load generator could not send more, so the service may handle more"
}

func (c Search) notMeasured(up climb, stopped error) string {
	switch {
	case stopped != nil:
		return stopped.Error()
	case up.bound:
		return up.whyBound()
	case up.drops > 0:
		return "no rate held for a minute: the service is too unsteady to say"
	case up.last != nil:
		return up.last.Verdict.Why
	}
	return "no trial was run"
}

// gaveWay explains the last failure at the lowest rate that failed.
func (c Search) gaveWay(up climb, trials []trial.Trial) (GaveWay, string) {
	if up.bound {
		return GeneratorGaveWay, up.whyBound()
	}
	if up.lowest == len(c.Scenarios) {
		return "", "no SLO failed up to the highest rate that was allowed; --max-rate allows more"
	}
	var failed trial.Trial
	for _, t := range trials {
		if t.Step.Scenario == c.Scenarios[up.lowest].Name && t.Verdict.Judgement == trial.Fail {
			failed = t
		}
	}
	switch v := failed.Verdict; {
	case v.Culprit != nil && v.Culprit.Resource == trial.CPU:
		return CPUGaveWay, "it runs out of CPU: " + v.Why
	case v.Culprit != nil:
		return MemoryGaveWay, "it runs out of memory: " + v.Why
	case len(c.Before) == 0:
		return UnseenGaveWay, "it fails: " + v.Why + "; a URL alone does not show what it ran out of"
	}
	cause, text := failed.Blocked()
	return cmp.Or(GaveWay(cause), ElseGaveWay), fmt.Sprintf("it fails, and no limit explains it (%s): %s", text, failed.Verdict.Why)
}

// points has one for each rate, from its last judged trial.
func (c Search) points(trials []trial.Trial) []CapacityPoint {
	all, n := []CapacityPoint{}, float64(max(c.Replicas, 1))
	for _, s := range c.Scenarios {
		var last *trial.Trial
		for i, t := range trials {
			if t.Step.Scenario == s.Name && t.Step.Purpose != trial.Boost && t.Verdict.Judgement != trial.Inconclusive && t.Observation.Load != nil {
				last = &trials[i]
			}
		}
		if last == nil {
			continue
		}
		load := last.Observation.Load
		p := CapacityPoint{Trial: last.Number, Offered: s.PeakRate() / n, Throughput: load.Throughput / n, Judgement: last.Verdict.Judgement}
		if x, ok := load.Quantile(0.5); ok {
			p.P50 = &x.Time
		}
		if x, ok := load.Quantile(0.99); ok {
			p.P99, p.AtLeast = &x.Time, x.AtLeast
		}
		if used, ok := autoscaling.CPUUsed(last.Observation.Containers); ok {
			p.CPU = new(used / n)
		}
		all = append(all, p)
	}
	return all
}

// ForPeak adds how many Pods a peak needs, in hits per second over all of them. zones may be 0.
func (c *Capacity) ForPeak(hits float64, zones int) {
	if c.Hits == nil || hits <= 0 {
		return
	}
	pods := autoscaling.ReplicasFor(hits, *c.Hits, 1, math.MaxInt32)
	c.Peak = &PeakPods{Hits: hits, Pods: pods, OneLess: pods + 1}
	if zones > 1 { // the Pods of the other zones must be enough
		c.Peak.Zones, c.Peak.ZoneLess = zones, zones*int(math.Ceil(float64(pods)/float64(zones-1)))
	}
}

// Measured is what autoscalers need to know; nil if no rate passed. file has the loads that are planned. slow asks for a trigger on
// response time too.
func (c Capacity) Measured(file scenarios.File, trials []trial.Trial, slow bool) *autoscaling.Measured {
	if c.Hits == nil {
		return nil
	}
	m := autoscaling.NewMeasured(c.Settings, c.Replicas, file.Scenarios)
	m.SetTraffic(file)
	if c.Peak != nil {
		m.StatedPeak, m.PeakPods = c.Peak.Hits, max(c.Peak.OneLess, c.Peak.ZoneLess)
	}
	for _, t := range trials {
		if t.Observation.Startup != nil && t.Step.Purpose != trial.Boost && t.Verdict.Judgement != trial.Inconclusive {
			m.Startup = t.Observation.Startup
		}
		if t.Number == c.Trial {
			m.Add(t)
		}
	}
	if c.Starts != nil {
		m.Boost = c.Starts.Boost
	}
	m.HitsPerPod, m.Knee, m.KneeTrial = c.Hits, c.Hits, c.Trial
	for _, slo := range file.SLOs {
		if slow && slo.IsOverall(0.99) && m.P99 != nil {
			m.Slow = &autoscaling.Slow{SLO: slo.Time, Held: *m.P99}
		}
	}
	return m
}

// String is the answer in one sentence.
func (c Capacity) String() string {
	if c.Hits == nil {
		return "one Pod handles no rate within its SLOs"
	}
	text := fmt.Sprintf("one Pod handles %s within its SLOs", units.Rate(*c.Hits))
	if c.GaveWay == GeneratorGaveWay || c.GaveWay == "" {
		text = fmt.Sprintf("one Pod handles at least %s within its SLOs", units.Rate(*c.Hits))
	}
	if c.Breaks != nil {
		text += fmt.Sprintf("; it breaks at %s", units.Rate(*c.Breaks))
	}
	return text
}

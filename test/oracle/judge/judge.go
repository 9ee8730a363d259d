// Package judge judges trials independently of trial.Judge, to check it.
package judge

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Judge says whether a trial met every SLO without a kill, and why not. known is false if the trial can't be judged.
func Judge(slos []scenarios.SLO, o trial.Observation) (pass, known bool, why string) {
	if len(o.Kills) > 0 {
		return false, true, string(o.Kills[0].Kind)
	}
	if o.NeverReady {
		return false, true, "never ready"
	}
	if o.NotBegun != "" {
		return false, true, o.NotBegun
	}
	if collapsed(o) {
		return false, true, "most hits timed out"
	}
	if len(o.Invalid) > 0 {
		return false, false, o.Invalid[0].Text
	}
	if o.Load == nil || !o.Complete {
		return false, false, "not run whole"
	}
	for _, slo := range slos {
		value, known := measured(slo, o)
		if !known {
			return false, false, slo.Text + " is not known"
		}
		if !holds(slo, value) {
			return false, true, fmt.Sprintf("%s: %.4g", slo.Text, value)
		}
	}
	return true, true, ""
}

// collapsed: most hits timed out at the memory limit, and the only doubt is a late generator. A service that thrashes slows down the
// whole machine, so a repeated trial would have the same doubt.
func collapsed(o trial.Observation) bool {
	other := func(d trial.Doubt) bool { return d.Kind != trial.GeneratorBound }
	full := func(c trial.ContainerUse) bool {
		return c.MemoryLimit > 0 && c.MemoryPeak != nil && *c.MemoryPeak >= c.MemoryLimit*98/100
	}
	return o.Has(trial.GeneratorBound) && !slices.ContainsFunc(o.Invalid, other) && slices.ContainsFunc(o.Containers, full) &&
		o.Load != nil && 2*o.Load.Outcomes["timeout"] > o.Load.Hits
}

// measured is in seconds, a ratio or a count.
func measured(slo scenarios.SLO, o trial.Observation) (float64, bool) {
	switch slo.Metric {
	case metric.ResponseTime:
		q, ok := o.Load.Quantile(slo.Quantile)
		return q.Time.Seconds(), ok
	case metric.ErrorRatio:
		return 1 - float64(o.Load.Outcomes["ok"])/float64(o.Load.Hits), o.Load.Hits > 0
	case metric.ThroughputRate:
		return o.Load.Throughput / o.Load.Offered, o.Load.Offered > 0
	case metric.ThrottledRatio:
		worst := 0.0
		for _, c := range o.Containers {
			if c.CPULimit == 0 {
				continue
			}
			if c.Periods == nil || c.ThrottledPeriods == nil || *c.Periods == 0 {
				return 0, false
			}
			worst = max(worst, float64(*c.ThrottledPeriods)/float64(*c.Periods))
		}
		return worst, true
	case metric.OOMKills, metric.Restarts:
		return 0, true // a kill was answered above
	}
	return 0, false
}

func holds(slo scenarios.SLO, value float64) bool {
	bound := slo.Value
	if slo.Metric == metric.ResponseTime {
		bound = slo.Time.Seconds()
	}
	switch {
	case slo.AtLeast && slo.Strict:
		return value > bound
	case slo.AtLeast:
		return value >= bound
	case slo.Strict:
		return value < bound
	}
	return value <= bound
}

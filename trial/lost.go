package trial

import (
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Lost says why a running trial can't pass any more, "" if it can. killed: by kills, which no counter has to confirm. During the
// warm-up only kills are judged.
func Lost(goal Goal, step Step, soFar Observation) (why string, killed bool) {
	j := newJudging(goal, step, soFar)
	if _, void := j.voided(); !void {
		if v, killed := j.killed(); killed && v.Judgement == Fail {
			return v.Why, true
		}
	}
	if !step.ToTheEnd {
		_, why = j.lost()
	}
	return why, false
}

// lost returns the first SLO that not even a perfect rest of the trial could meet. Judge will agree, because the counts only grow.
func (j *judging) lost() (slo scenarios.SLO, why string) {
	plan := j.step.Load(j.goal.Scenario(j.step.Scenario))
	if j.step.Settle != nil { // a trial that is failing does not go on
		plan = plan.Lengthened(j.o.Window)
	}
	hits := mostHits(plan)
	for _, slo := range j.goal.slos(j.step) {
		if slo.Request != "" { // the seconds of a trial do not tell requests apart
			continue
		}
		count, forgiven, what := int64(0), math.Inf(1), ""
		switch slo.Metric {
		case metric.ErrorRatio:
			count, forgiven, what = failedHits(j.o), slo.Value*hits, " failed"
		case metric.ThroughputRate:
			count, forgiven, what = failedHits(j.o), (1-slo.Value)*hits, " failed"
		case metric.ResponseTime:
			count, forgiven, what = slowHits(j.o, slo), (1-slo.Quantile)*hits, " took over "+units.Time(slo.Time)
		case metric.ThrottledRatio:
			if c, most := mostThrottled(j.o, plan.Duration()-plan.Warmup); c != nil && float64(*c.ThrottledPeriods) > slo.Value*most+1 {
				return slo, fmt.Sprintf("%s was throttled in %s, and %q allows %.0f in the whole load",
					c.Container, units.Count(*c.ThrottledPeriods, "period"), slo.Text, math.Floor(slo.Value*most))
			}
		}
		if hits > 0 && float64(count) > forgiven+1 {
			return slo, fmt.Sprintf("%s%s, and %q allows %.0f in the whole load",
				units.Count(count, "request"), what, slo.Text, math.Floor(forgiven))
		}
	}
	return slo, ""
}

// mostHits is more hits than the judged window will have: the planned rate plus four standard deviations of a Poisson count. 30 s
// of 200 hits/s: 6,310. 0 if the plan is not known.
func mostHits(plan scenarios.Scenario) float64 {
	const step = 100 * time.Millisecond
	mean, end := 0.0, plan.Duration()
	for at := plan.Warmup; at < end; at += step {
		mean += plan.RateAt(at+step/2) * step.Seconds()
	}
	return mean + 4*math.Sqrt(mean)
}

// mostThrottled returns the most throttled container, and the most periods it can have in the whole window, at 10 a second.
func mostThrottled(o Observation, window time.Duration) (worst *ContainerUse, periods float64) {
	for i := range o.Containers {
		c := &o.Containers[i]
		if c.Periods != nil && c.ThrottledPeriods != nil && (worst == nil || *c.ThrottledPeriods > *worst.ThrottledPeriods) {
			worst, periods = c, float64(*c.Periods)+10*max(window-o.Window, 0).Seconds()
		}
	}
	return worst, periods
}

// failedHits is the least number of the window; some may be left over from the warm-up.
func failedHits(o Observation) int64 {
	failed, left := int64(0), int64(0)
	for _, s := range o.Seconds {
		if s.Warmup {
			left = s.InFlight
		} else {
			failed += s.Failed
		}
	}
	hits, good, _ := counted(o.Load)
	return max(failed-left, hits-good, 0)
}

// slowHits is the least number of hits slower than the SLO: half of a second's hits if their median was, 1% if only their p99 was,
// and those in flight for longer.
func slowHits(o Observation, slo scenarios.SLO) int64 {
	var last time.Duration
	var slow, most, rate, left float64
	proof := slo.Time + slo.Time/100 // a histogram rounds its last digit
	for _, s := range o.Seconds {
		ended := s.Throughput*(s.At-last).Seconds() + float64(s.Failed)
		last, rate = s.At, max(rate, s.Achieved)
		switch {
		case s.Warmup:
			left = float64(s.InFlight)
			continue
		case s.P50 != nil && *s.P50 > proof:
			slow += ended / 2
		case s.P99 != nil && *s.P99 > proof:
			slow += ended / 100
		}
		young := rate * max(slo.Time.Seconds(), 1) // hits in flight that may still be in time
		most = max(most, slow+max(float64(s.InFlight)-young, 0)-left)
	}
	if _, _, ok := counted(o.Load); ok {
		most = max(most, float64(slowerThanSLO(o.Load, slo)))
	}
	return int64(most)
}

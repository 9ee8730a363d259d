package trial

import (
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// BurstFactor is the rate of a burst over the steady rate.
const BurstFactor = 2

// MostAbovePeak bounds the trial for the loss of a Pod and for an HPA, in times of the highest rate of the file. The
// dependencies really get that load.
const MostAbovePeak = 3

// withBurst has the warm-up of the scenario and a steady rate, with a burst of a tenth of its time. Seven tenths are left to recover:
// with 20% of CPU to spare, the queue of a burst takes four times its length to go.
func withBurst(s scenarios.Scenario, rate float64) scenarios.Scenario {
	window := max(s.Duration()-s.Warmup, 10*time.Second)
	before, burst := (window / 5).Truncate(time.Second), min((window/10).Truncate(time.Second), 5*time.Second)
	s.Stages = []scenarios.Stage{
		{From: rate, To: rate, For: s.Warmup + before},
		{From: BurstFactor * rate, To: BurstFactor * rate, For: burst},
		{From: rate, To: rate, For: window - before - burst},
	}
	return s
}

// slos that a step is judged by. A burst or a stall may miss them: it has to be got over.
func (g Goal) slos(step Step) []scenarios.SLO {
	if step.Purpose == Burst || step.Purpose == Stalled {
		return nil
	}
	if len(step.CollectedHeaps) > 0 { // the pauses are Plimsoll's, and such a trial confirms nothing
		return slices.DeleteFunc(slices.Clone(g.SLOs[step.Scenario]), func(s scenarios.SLO) bool { return s.Metric == metric.ResponseTime })
	}
	return g.SLOs[step.Scenario]
}

// calmSeconds in a row show that a burst is over: in a single one, a queue may just have been dropped.
const calmSeconds = 3

// RecoveryOf a trial with a burst; nil if the workload did not recover. It has once hits are answered within the SLOs, or nearly as
// before the burst.
func RecoveryOf(goal Goal, t Trial) *Recovery {
	if slices.ContainsFunc(t.Observation.Seconds, Second.isMerged) {
		return t.Observation.Recovery
	}
	goal = goal.HeldTo(t.Step.Standard)
	stages := t.Step.Load(goal.Scenario(t.Step.Scenario)).Stages
	began, ended := stages[0].For, stages[0].For+stages[1].For
	allowed, tail := time.Duration(0), true
	for _, slo := range goal.SLOs[t.Step.Scenario] {
		if slo.Metric == metric.ResponseTime && slo.Request == "" && (allowed == 0 || slo.Time < allowed) {
			allowed, tail = slo.Time, slo.Quantile >= 0.99
		}
	}
	took := func(s Second) *time.Duration {
		if tail {
			return s.P99
		}
		return s.P50
	}
	var failed, inFlight int64
	calm := 0
	for _, s := range t.Observation.Seconds {
		switch {
		case s.Warmup:
		case s.At <= began:
			failed, inFlight = max(failed, s.Failed), max(inFlight, s.InFlight)
			if took(s) != nil {
				allowed = max(allowed, 2**took(s))
			}
		case s.At <= ended:
		case took(s) != nil && *took(s) > allowed, float64(s.Failed-failed) > 0.01*s.Offered,
			float64(s.InFlight) > 2*float64(inFlight)+t.Step.Rate*allowed.Seconds()+1, s.Offered >= 1 && s.Throughput == 0:
			calm = 0
		default:
			if calm++; calm == calmSeconds {
				return &Recovery{Trial: t.Number, Rate: stages[1].From, Length: stages[1].For,
					Took: max(s.At-ended-calmSeconds*time.Second, 0).Round(time.Second)}
			}
		}
	}
	return nil
}

// String is like "it recovered 3 s after a burst of 400 hits/s for 2 s".
func (r Recovery) String() string {
	when := "at once"
	if r.Took > 0 {
		when = "within " + units.Time(r.Took)
	}
	return fmt.Sprintf("it recovered %s after a burst of %s/s for %s", when, units.Number(r.Rate), units.Time(r.Length))
}

// recovered judges a trial with a burst in which nothing was killed. Its hits may have been sent a little late: they still came.
func (j *judging) recovered() (Verdict, bool) {
	if j.step.Purpose != Burst || !j.o.Complete || j.o.Load == nil {
		return Verdict{}, false
	}
	r := RecoveryOf(j.goal, Trial{Step: j.step, Observation: j.o})
	came := r != nil && j.o.Load.Achieved >= 0.95*j.o.Load.Offered
	if came {
		j.o.Invalid = slices.DeleteFunc(slices.Clone(j.o.Invalid), func(d Doubt) bool { return d.Kind == GeneratorBound })
	}
	if v, doubted := j.doubted(); doubted {
		return v, true
	}
	if r != nil {
		return Verdict{Judgement: Pass, Why: r.String()}, true
	}
	stages := j.step.Load(j.goal.Scenario(j.step.Scenario)).Stages
	return j.failedBy(nil, fmt.Sprintf("it had not recovered %s after a burst of %s/s for %s",
		units.Time(stages[2].For), units.Number(stages[1].From), units.Time(stages[1].For)))
}

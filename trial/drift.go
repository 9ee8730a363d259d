package trial

import (
	"math"
	"slices"
	"time"
)

// PodUse is the rate of one Pod in a trial, and the mean CPU of one of its containers in cores. ok is false if the trial does not tell
// what a hit costs: the hits were not all answered by the Pods under test, or these were killed.
func (t Trial) PodUse(container string) (rate, cores float64, ok bool) {
	o, replicas := t.Observation, 0.0
	if t.Step.Purpose == Stalled {
		return 0, 0, false
	}
	if o.Load == nil || o.Load.Throughput <= 0 || o.Load.Throughput < 0.9*o.Load.Achieved || len(o.Kills) > 0 {
		return 0, 0, false
	}
	for _, d := range o.Invalid {
		if d.Kind != GeneratorBound && d.Kind != LittleCPU {
			return 0, 0, false
		}
	}
	for _, c := range o.Containers {
		if c.Container != container {
			continue
		}
		if c.CPU == nil {
			return 0, 0, false
		}
		cores, replicas = cores+*c.CPU, replicas+1
	}
	if cores <= 0 {
		return 0, 0, false
	}
	return o.Load.Throughput / replicas, cores / replicas, true
}

// Drift is how much the CPU time of the same hits differed between the trials of a run.
type Drift struct {
	Container string `json:"container"`
	// Least and Most are the CPU time of a hit in the trials of these numbers.
	Least      float64 `json:"least_cpu_seconds_per_hit"`
	Most       float64 `json:"most_cpu_seconds_per_hit"`
	LeastTrial int     `json:"least_trial"`
	MostTrial  int     `json:"most_trial"`
}

// Ratio is 0.3 if the dearest hits cost 30% more than the cheapest.
func (d Drift) Ratio() float64 { return d.Most/d.Least - 1 }

// leastDrifting is the CPU, in cores, below which counters are too coarse to show a drift.
const leastDrifting = 0.01

// DriftOf returns the largest drift of any container; nil if no two trials can be compared. Those can that passed far from
// every limit, at the same rate, and were alike.
func DriftOf(trials []Trial, containers Settings) (largest *Drift) {
	for _, c := range containers {
		for _, a := range trials {
			rateA, coresA, ok := a.PodUse(c.Container)
			if !ok || a.Verdict.Judgement != Pass || coresA < leastDrifting || len(nearLimits(a.Observation, 0)) > 0 {
				continue
			}
			for _, b := range trials {
				rateB, coresB, ok := b.PodUse(c.Container)
				if !ok || b.Number == a.Number || b.Verdict.Judgement != Pass || math.Abs(rateB/rateA-1) > 0.05 || !alike(a, b, c.Container) || len(nearLimits(b.Observation, 0)) > 0 {
					continue
				}
				d := Drift{c.Container, coresA / rateA, coresB / rateB, a.Number, b.Number}
				if d.Ratio() >= 0 && (largest == nil || d.Ratio() > largest.Ratio()) {
					largest = &d
				}
			}
		}
	}
	return largest
}

// alike is true if only the machine can explain why a hit cost more in one trial. A garbage collector works harder in less memory, and a
// service gets faster the longer it has run.
func alike(a, b Trial, container string) bool {
	memory, x, y := Limit{container, Memory}, a.Observation, b.Observation
	return a.Step.Scenario == b.Step.Scenario && x.Fresh == y.Fresh && a.Step.Settings.Limit(memory) == b.Step.Settings.Limit(memory) &&
		slices.Equal(a.Step.FullHeaps, b.Step.FullHeaps) && slices.Equal(a.Step.CollectedHeaps, b.Step.CollectedHeaps) &&
		(x.Warmup-y.Warmup).Abs() <= time.Second && (x.Window-y.Window).Abs() <= x.Window/10
}

package tuner

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// MostScaling limits the trial for an HPA, in times of the highest rate of the file: what the hits do is real.
	MostScaling = 3
	// scalingMargin is added to its rate, because CPU usage grows a little less than the load does.
	scalingMargin = 1.1
	// maxScalings may fail. Then the soak has to do.
	maxScalings = 2
)

// scaling returns a trial at the load at which an HPA acts, plus what the load rises until its new Pod is Ready. A failure raises no limit:
// the next trial is lighter, and the HPA will have to act earlier.
func (s *search) scaling() (step trial.Step, open bool) {
	shown, failed := s.scaled()
	if len(s.goal.Scalers) == 0 || !s.goal.Shaped || shown != s.soaks.passed || failed >= maxScalings || shown.Observation.Load == nil {
		return step, false
	}
	held := shown.Observation.Load.Throughput
	rate := min(s.rateOfScalers(shown), s.mostRate(shown))
	if failed > 0 {
		rate = math.Sqrt(rate * held)
	}
	probe := s.goal.Scenario(s.goal.Tuning.Probe)
	step = trial.Step{Purpose: trial.Scaling, Settings: s.printed(), Scenario: probe.Name, Rate: math.Ceil(rate), For: probe.Duration() - probe.Warmup, Fresh: true,
		Reason: fmt.Sprintf("do the SLOs hold until the autoscaler has added a Pod? One trial at %s hits/s", units.Number(math.Ceil(rate)))}
	return step, rate > 1.02*held && s.fitsBudget(step, false)
}

// scaled returns the trial with the most load that an HPA can rely on, and how many heavier ones did not pass.
func (s *search) scaled() (shown *trial.Trial, failed int) {
	shown, printed := s.soaks.passed, s.printed()
	for i := range s.trials {
		switch t := &s.trials[i]; {
		case t.Step.Purpose != trial.Scaling || !s.sameLimits(t.Step.Settings, printed) || t.Observation.Has(trial.StoppedByUser):
		case t.Verdict.Judgement == trial.Pass:
			shown = t
		default:
			failed++
		}
	}
	return shown, failed
}

// rateOfScalers is what the present targets ask the replicas to hold, by the CPU that each hit took in the soak.
func (s *search) rateOfScalers(soak *trial.Trial) (rate float64) {
	for _, scaler := range s.goal.Scalers {
		used, point := 0.0, float64(scaler.Average)
		for _, c := range s.printed() {
			if scaler.Container == "" || scaler.Container == c.Container {
				cpu, _ := usageOf(soak, c.Container)
				used, point = used+cpu, point+scaler.Utilization*float64(c.CPURequest)
			}
		}
		if used > 0 {
			acts := soak.Observation.Load.Throughput * point / used
			rate = max(rate, scalingMargin*(acts+min(s.rise(soak), acts)))
		}
	}
	return rate
}

// rise is what the load of all replicas grows by until a new Pod is Ready. No more than a doubling is counted: no target is early enough for
// the ramp of a load test.
func (s *search) rise(soak *trial.Trial) (rise float64) {
	for _, scaler := range s.goal.Scalers {
		lead := scaler.Delay
		if soak.Observation.Startup != nil {
			lead += *soak.Observation.Startup
		}
		rise = max(rise, scaler.Rise*lead.Seconds()*float64(max(s.goal.Replicas, 1)))
	}
	return rise
}

// mostRate that is worth a trial: at more, a CPU limit would be below its need.
func (s *search) mostRate(soak *trial.Trial) float64 {
	most := MostScaling * s.peakRate()
	for _, c := range s.printed() {
		if used, _ := usageOf(soak, c.Container); used > 0 && c.CPULimit > 0 {
			most = min(most, soak.Observation.Load.Throughput*float64(c.CPULimit)/(scalingMargin*used))
		}
		if b := s.bracketOf(trial.Limit{Container: c.Container, Resource: trial.CPU}); b != nil && b.failed != nil && c.CPULimit > 0 {
			most = min(most, s.goal.Scenario(s.goal.Tuning.Probe).PeakRate()*float64(c.CPULimit)/float64(b.high))
		}
	}
	return most
}

// scaleOut is nil without an HPA on CPU.
func (s *search) scaleOut() *trial.ScaleOut {
	t, _ := s.scaled()
	if len(s.goal.Scalers) == 0 || t.Observation.Load == nil {
		return nil
	}
	held, n := t.Observation.Load.Throughput, float64(max(s.goal.Replicas, 1))
	return &trial.ScaleOut{Trial: t.Number, Held: held / n, Acts: max(held-s.rise(s.soaks.passed), held/2) / n}
}

// peakRate is the highest of the file.
func (s *search) peakRate() (peak float64) {
	for _, scenario := range s.goal.Scenarios {
		peak = max(peak, scenario.PeakRate())
	}
	return peak
}

package tuner

import (
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// MostScaling limits the trial for an HPA, in times of the highest rate of the file: what the hits do is real.
	MostScaling = 3
	// scalingMargin is added to its rate, because CPU usage grows a little less than the load does.
	scalingMargin = 1.1
	// maxScalings may fail. Then the soak has to do.
	maxScalings = 2
	// maxDoubtfulScalings are repeated. They say nothing about the service.
	maxDoubtfulScalings = 3
)

// scaling returns a trial at the load at which an HPA acts, plus what the load rises until its new Pod is Ready. A failure raises no limit:
// the next trial is lighter, and the HPA will have to act earlier.
func (s *search) scaling() (step trial.Step, open bool) {
	tried := s.scaled()
	shown := tried.shown
	if len(s.goal.Scalers) == 0 || !s.goal.Shaped || shown != s.soaks.passed || tried.failed >= maxScalings || tried.spent() || shown.Observation.Load == nil {
		return step, false
	}
	held := shown.Observation.Load.Throughput
	rate := min(s.rateOfScalers(shown), s.mostRate(shown))
	if tried.failed > 0 {
		rate = math.Sqrt(rate * held)
	}
	probe := s.goal.Scenario(s.goal.Tuning.Probe)
	step = trial.Step{Purpose: trial.Scaling, Settings: s.printed(), Scenario: probe.Name, Rate: math.Ceil(rate), For: probe.Duration() - probe.Warmup, Fresh: true,
		Reason: fmt.Sprintf("do the SLOs hold until the autoscaler has added a Pod? One trial at %s/s", units.Number(math.Ceil(rate)))}
	return step, rate > 1.02*held && s.fitsBudget(step, false)
}

// scalings are what the trials for an HPA have shown.
type scalings struct {
	// shown has the most load that an HPA can rely on. The others are counts of heavier trials.
	shown            *trial.Trial
	failed, doubtful int
	// busy are those of the doubtful trials after which the run waited for a busy node.
	busy int
}

// spent: no further trial is likely to be judged.
func (s scalings) spent() bool {
	return s.doubtful >= maxDoubtfulScalings+min(s.busy, trial.BusyRepeats)
}

// unknown: trials ran, and none could be judged.
func (s scalings) unknown() bool {
	return s.doubtful > 0 && s.failed == 0 && s.shown.Step.Purpose != trial.Scaling
}

func (s *search) scaled() scalings {
	all, printed := scalings{shown: s.soaks.passed}, s.printed()
	for i := range s.trials {
		switch t := &s.trials[i]; {
		case t.Step.Purpose != trial.Scaling || !s.sameLimits(t.Step.Settings, printed) || t.Observation.Has(trial.StoppedByUser):
		case t.Verdict.Judgement == trial.Pass:
			all.shown = t
		case t.Verdict.Judgement == trial.Fail:
			all.failed++
		case t.OnBusyMachine():
			all.doubtful, all.busy = all.doubtful+1, all.busy+1
		default:
			all.doubtful++
		}
	}
	return all
}

// rateOfScalers is what the targets ask the replicas to hold, by the CPU that each hit took in the soak. A target below what a warm Pod
// uses will be raised to that, so that the HPA keeps no more Pods than the stated load needs.
func (s *search) rateOfScalers(soak *trial.Trial) (rate float64) {
	for _, scaler := range s.goal.Scalers {
		used, busiest, warm, point := 0.0, 0.0, false, float64(scaler.Average)
		for _, c := range s.printed() {
			if scaler.Container != "" && scaler.Container != c.Container {
				continue
			}
			mean, _ := usageOf(soak, c.Container)
			p95 := mean
			if use := s.warmUse(c.Container); use != nil && s.isWarm(c.Container) {
				mean, p95, warm = use.Mean*1000, use.P95*1000, true
			}
			used, busiest, point = used+mean, busiest+p95, point+scaler.Utilization*float64(c.CPURequest)
		}
		if warm {
			point = max(point, busiest*(1+scaler.Tolerance))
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
	var warming time.Duration // the HPA will wait that long, or cold Pods would drive it up
	for _, c := range s.coldUses(s.printed()) {
		if s.isWarm(c.Container) {
			warming = max(warming, c.WarmAfter)
		}
	}
	for _, scaler := range s.goal.Scalers {
		lead := scaler.Delay + max(warming-scaler.Window, 0)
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
		if b := s.limitOf(trial.Limit{Container: c.Container, Resource: trial.CPU}); b != nil && b.failed != nil && c.CPULimit > 0 {
			most = min(most, s.goal.Scenario(s.goal.Tuning.Probe).PeakRate()*float64(c.CPULimit)/float64(b.high))
		}
	}
	return most
}

// scaleOut is nil without an HPA on CPU, and if its trials could not be judged: they must not lower a target.
func (s *search) scaleOut() *trial.ScaleOut {
	tried := s.scaled()
	t := tried.shown
	if len(s.goal.Scalers) == 0 || tried.unknown() || t.Observation.Load == nil {
		return nil
	}
	held, n := t.Observation.Load.Throughput, float64(max(s.goal.Replicas, 1))
	return &trial.ScaleOut{Trial: t.Number, Held: held / n, Acts: max(held-s.rise(s.soaks.passed), held/2) / n}
}

// peakRate is the highest of the file.
func (s *search) peakRate() float64 { return scenarios.File{Scenarios: s.goal.Scenarios}.PeakRate() }

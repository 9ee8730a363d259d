package session

import (
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// multipleRate matches 5x, and 5x20/s, which also says what production's peak is.
var multipleRate = regexp.MustCompile(`^(\d+(?:\.\d+)?) *[xX×] *(.*)$`)

// largestFactor bounds the multiple of a peak, and so the number of copies.
const largestFactor = 100

// splitRate returns the factor in c.Rate and the rate that it multiplies. The factor is 0 for a plain rate, and the
// rate is empty if the factor is to multiply production's peak.
func (c Config) splitRate() (factor float64, rate string) {
	parts := multipleRate.FindStringSubmatch(c.Rate)
	if parts == nil {
		return 0, c.Rate
	}
	if factor, _ = strconv.ParseFloat(parts[1], 64); factor < 1 || factor > largestFactor { // it matched as a number
		return 0, c.Rate
	}
	return factor, parts[2]
}

// asksForPeak reports whether the run takes production's peak from Prometheus.
func (c Config) asksForPeak() bool {
	factor, rate := c.splitRate()
	return rate == ProductionRate || (factor > 0 && rate == "")
}

// peakOrNone returns production's peak and the Pods that share it. Unless the user has asked for Prometheus, a launch
// does without: it then returns a rate of 0, and the scenario file or the logs have to know the peak.
func (s *session) peakOrNone(ctx context.Context, w scenarios.Workload) (rate float64, replicas int, err error) {
	s.findPrometheus(ctx, w)
	rate, replicas, err = s.Production().ReadPeakRate(ctx, w, s.kindOf(w).onePod, s.tell)
	_, given := s.splitRate()
	namedPrometheus := s.Prometheus.URL != "" && !s.discovery.Found
	if err != nil && given != ProductionRate && !namedPrometheus {
		return 0, w.Replicas, nil
	}
	return rate, replicas, err
}

// multiply gives the subject the load of a launch, if c.Rate is a multiple.
func (c Config) multiply(s *subject) error {
	factor, _ := c.splitRate()
	if factor == 0 {
		return nil
	}
	if s.file.PeakRate() == 0 || slices.Contains(s.file.Traffic.Assumed, scenarios.AssumedRate) {
		return fault.BadInput(fmt.Errorf("--rate %s multiplies production's peak, which is not known; "+
			"add --prometheus-url, or write the peak after the factor, as in --rate %vx20/s", c.Rate, factor))
	}
	s.launch = &launch{today: max(s.file.Workload.Replicas, 1)}
	s.launch.Factor = factor
	s.launch.Rate = factor * s.file.PeakRate()
	s.file = s.file.WithPeak(s.launch.Rate)
	return nil
}

// launch is the state of a search for a multiple of production's peak.
//
// The first trial gives one Pod the load that a Pod has at today's peak, and so shows what a request costs. The search
// then starts over with the share of each of the Pods that the launch needs. If a Pod can't carry that share as well as
// it carried today's load, the launch gets twice as many Pods. If no limit of the Pod is the cause, each Pod gets
// today's load again, and the trials with several Pods find what gives out.
type launch struct {
	trial.Launch
	// today is the number of Pods that share production's peak.
	today int
	// standard is how the Pod did with today's load. It is nil before that trial, and if the user has given SLOs.
	standard *trial.Standard
	// measured is true once a Pod has carried today's load, and decided once Pods no longer changes.
	measured, decided bool
}

// errOtherShare ends a run, so that it starts over with another number of Pods.
var errOtherShare = errors.New("the launch needs another number of Pods")

// atTodaysLoad returns the number of Pods with which each Pod has the load that it has at today's peak.
func (l *launch) atTodaysLoad() int { return int(math.Ceil(l.Factor*float64(l.today) - 1e-9)) }

// share gives the subject's one Pod its share of the launch.
func (l *launch) share(s *subject) {
	s.pods = l.Pods
	s.file = s.file.WithPeak(l.Rate / float64(l.Pods))
}

// planLaunch prepares the search if the subject has the load of a launch. All Pods are then busy at once, so their
// node has no CPU to spare, and the CPU request has to be tested.
func (c TuneConfig) planLaunch(s *subject) {
	l := s.launch
	if l == nil {
		return
	}
	for _, t := range s.tunings() {
		t.CPURequest = scenarios.FullNode
	}
	if !c.kindOf(s.file.Workload).onePod || s.application != nil {
		s.launch = nil // the workload gets the whole load, with the replicas that it has
		return
	}
	l.Pods = l.atTodaysLoad()
	l.share(s)
}

// resume takes the number of Pods from the search that goes on. The launch may be nil.
func (l *launch) resume(s *subject, begun trial.Goal) {
	if l != nil && begun.Launch != nil {
		l.Launch = *begun.Launch
		l.decided = true
		l.share(s)
	}
}

// planned returns what the goal has to know of the launch. It returns nil for nil.
func (l *launch) planned() *trial.Launch {
	if l == nil {
		return nil
	}
	return new(l.Launch)
}

// sizingLaunch is a runner that ends the run after its first trial if that trial asks for another number of Pods.
type sizingLaunch struct {
	trial.Runner
	run *run
}

// RunTrial implements trial.Runner.
func (s sizingLaunch) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := s.Runner.RunTrial(ctx, step)
	l := s.run.subject.launch
	if err != nil || l.decided || ctx.Err() != nil {
		return o, err
	}
	before := l.Pods
	wasMeasured := l.measured
	l.learnFrom(s.run.contents.Header.Goal, trial.Trial{Number: 1, Step: step, Observation: o}, s.run.bed.snapshot())
	if l.Pods == before {
		return o, nil
	}
	s.run.tell.Notice(fmt.Sprintf("the launch is shared among %s, so the search starts over with %s for one Pod",
		units.Count(l.Pods, "Pod"), units.Rate(l.Rate/float64(l.Pods))))
	if overloaded := wasMeasured && l.Pods > before; overloaded {
		s.run.letDependenciesRecover(ctx)
	}
	return o, errOtherShare
}

// learnFrom chooses the number of Pods after a first trial. A trial that can't be judged changes nothing.
func (l *launch) learnFrom(goal trial.Goal, t trial.Trial, around autoscaling.Snapshot) {
	if l.standard != nil {
		t.Step.Standard = l.standard
	}
	t.Verdict = trial.Judge(goal.HeldTo(t.Step.Standard), t.Step, t.Observation)
	before := l.Pods
	switch {
	case t.Verdict.Judgement == trial.Inconclusive:
		return
	case t.Verdict.Judgement == trial.Fail && l.measured && t.Verdict.Culprit == nil:
		l.Pods = max(l.atTodaysLoad(), l.Pods)
	case t.Verdict.Judgement == trial.Fail && l.measured:
		l.Pods = max(min(2*l.Pods, l.atTodaysLoad()), l.Pods)
	case t.Verdict.Judgement == trial.Pass && !l.measured:
		l.measured = true
		l.standard = trial.StandardOf(goal, []trial.Trial{t})
		l.Pods = l.podsFor(t, goal.Before, around)
	}
	l.decided = l.Pods == before
}

// podsFor returns how many Pods the launch needs if each Pod uses the CPU at which its HPA keeps it, or else the CPU
// that it requests today. t is the trial at today's load.
func (l *launch) podsFor(t trial.Trial, today trial.Settings, around autoscaling.Snapshot) int {
	used := 0.0
	for _, c := range today {
		_, cores, known := t.PodUse(c.Container)
		if !known {
			return l.Pods
		}
		used += 1000 * cores * float64(l.Pods)
	}
	if aim, least := autoscaling.CPUForEachPod(around); aim > 0 {
		return max(int(math.Ceil(used/float64(aim))), least, 1)
	}
	requested, _ := today.Requested()
	if requested == 0 {
		return l.Pods
	}
	return min(max(int(math.Ceil(used/float64(requested))), l.today), l.Pods)
}

package tuner

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Search runs trials until Decide ends the search or ctx is cancelled, and returns all of them with the result. clock is virtual in
// a simulation. If runner or record fails, the trials before are returned with its error.
func Search(ctx context.Context, goal trial.Goal, trials []trial.Trial, runner trial.Runner, clock func() time.Duration, record trial.Recorder) ([]trial.Trial, trial.Step, error) {
	for {
		step := Decide(goal, trials)
		if step.Result == nil && ctx.Err() != nil {
			step = Abandon(goal, trials, trial.Interruption(ctx))
		}
		if step.Result != nil {
			return trials, step, nil
		}
		t, err := trial.RunTrial(ctx, goal, step, len(trials)+1, runner, clock)
		if err != nil {
			return trials, step, err
		}
		if err := record(t); err != nil {
			return trials, step, fmt.Errorf("trial %d: record: %w", t.Number, err)
		}
		trials = append(trials, t)
	}
}

// search is what the trials say so far. Each decision reads them anew, so any search can be replayed.
type search struct {
	// goal has the lengths that the trials ask for, and given those that the caller chose.
	goal, given trial.Goal
	trials      []trial.Trial
	// firstPass shows what the workload uses. ampleFailures counts the trials before it that failed with ample limits.
	firstPass     *trial.Trial
	ampleFailures int
	limits        []limit // in the order of the goal; empty before firstPass
	soaks         soaks
	proofs        proofs
	// stalls are the trials with a stall that passed or failed, or showed that none can be made.
	stalls []*trial.Trial
	// budget is as the user gave it; an application's workload has a part of it in goal. probesSpent: the rest is for confirming.
	budget      scenarios.Tuning
	probesSpent bool
	// together: it is a workload of an application.
	together bool
}

func newSearch(goal trial.Goal, trials []trial.Trial) *search {
	s := &search{goal: goal.Fitted(trials), given: goal, trials: trials}
	for i := range trials {
		t := &trials[i]
		switch {
		case t.Step.Purpose == trial.Stalled && (t.Verdict.Judgement != trial.Inconclusive || t.Verdict.NoStall):
			s.stalls = append(s.stalls, t)
		case t.Verdict.Judgement == trial.Inconclusive, s.onlySetsStandard(t):
		case s.firstPass != nil && t.Step.MeasuresStandard():
		case s.firstPass == nil && t.Step.Purpose == trial.Validate:
		case s.firstPass == nil:
			s.readBegin(t)
		case t.Step.Purpose == trial.Validate && t.Verdict.Judgement == trial.Fail: // an earlier result no longer holds: the search begins anew
			*s = search{goal: s.goal, given: goal, trials: trials}
		case t.Step.Purpose == trial.Validate, t.Step.Purpose == trial.Scaling:
		case t.Step.Purpose == trial.Shape, t.Step.Purpose == trial.Quota, t.Step.Purpose == trial.Burst:
			s.readProof(t)
		case t.Step.Purpose == trial.Probe:
			s.readProbe(t)
		default:
			s.readSoak(t)
		}
		s.readStart(t)
	}
	s.size()
	s.budget = goal.Tuning
	return s
}

func (s *search) last() *trial.Trial {
	if len(s.trials) == 0 {
		return nil
	}
	return &s.trials[len(s.trials)-1]
}

// limitOf returns nil if the limit is not searched.
func (s *search) limitOf(l trial.Limit) *limit {
	for i := range s.limits {
		if s.limits[i].Limit == l {
			return &s.limits[i]
		}
	}
	return nil
}

func (s *search) memoryOf(container string) *limit {
	return s.limitOf(trial.Limit{Container: container, Resource: trial.Memory})
}

func (s *search) readBegin(t *trial.Trial) {
	if t.Verdict.Judgement != trial.Pass {
		if s.goal.AllAtMax(t.Step.Settings) {
			s.ampleFailures++
		}
		return
	}
	s.firstPass = t
	for _, searched := range s.goal.Limits {
		l := s.newLimit(searched)
		if t.Step.Soak() && s.goal.Earlier != nil && !policy.LimitStays(s.goal, l.facts) {
			l.adopt(s.goal.Earlier, t)
		}
		s.limits = append(s.limits, l)
	}
	if t.Step.Soak() {
		s.readSoak(t)
	}
}

// readProbe reads a trial of one limit. If it failed and nothing points to that limit, it is repeated before it counts.
func (s *search) readProbe(t *trial.Trial) {
	l, value := s.limitOf(t.Step.Change.Limit), t.Step.Change.To
	switch other := s.killedBeside(l, t); {
	case l.collects && t.Number < l.readIn: // the limit was bisected before the JVM's process could be read
	case other != nil:
		other.raise(t, 1)
	case t.Verdict.Judgement == trial.Fail && !l.explains(t) && l.retry != value:
		l.retry = value
	case l.collects:
		s.readFullHeapProbe(l, t)
	default:
		l.record(t)
	}
}

// killedBeside is the memory limit that killed a probe of l, if l can't be the cause: it belongs to another container, or the kill came
// before the load. A measured need has not been tried, and may miss a peak at the start. After two raises, l is to blame after all.
func (s *search) killedBeside(l *limit, t *trial.Trial) *limit {
	culprit := t.Verdict.Culprit
	if culprit == nil || *culprit == l.Limit || culprit.Resource != trial.Memory || len(t.Observation.Kills) == 0 {
		return nil
	}
	other := s.limitOf(*culprit)
	if other == nil || t.Step.Settings.Limit(*culprit) >= other.ample || len(other.facts.Failures) >= 2 || other.Container == l.Container && !t.Observation.NeverReady {
		return nil
	}
	return other
}

// values has every limit as recommended so far, with today's requests. A CPU request that is tested as a limit is that limit.
func (s *search) values() trial.Settings {
	settings := base(s.goal)
	for _, l := range s.limits {
		settings = withLimit(settings, l.Limit, l.sizes.Tested.Amount)
	}
	return testable(s.goal, settings)
}

// quotas are the values with their requests: a Pod on a full node gets its CPU request and no more.
func (s *search) quotas() trial.Settings {
	settings := s.values()
	for _, l := range s.limits {
		settings = settings.WithRequest(l.Limit, l.sizes.Request.Amount)
	}
	return s.goal.Allowed(testable(s.goal, settings))
}

// printed are the values of the confirming trials.
func (s *search) printed() trial.Settings {
	settings := s.quotas()
	for _, l := range s.limits {
		settings = withLimit(settings, l.Limit, l.sizes.Limit.Amount)
	}
	return testable(s.goal, settings)
}

// recommended differ from those in what stays as it is: a limit that the cluster has no room to test, and what a VPA
// manages.
func (s *search) recommended() trial.Settings {
	settings := s.printed()
	for _, l := range s.limits {
		sizes := l.recommended
		if sizes.Limit.Amount != settings.Limit(l.Limit) || sizes.Request.Amount != l.sizes.Request.Amount {
			settings = withLimit(settings, l.Limit, sizes.Limit.Amount).WithRequest(l.Limit, sizes.Request.Amount)
		}
	}
	return settings
}

func testable(g trial.Goal, settings trial.Settings) trial.Settings {
	for _, l := range g.Limits {
		settings = withLimit(settings, l.Limit, policy.Testable(g, l.Limit, settings.Limit(l.Limit)))
	}
	return settings
}

// peakRate returns the highest rate of the file.
func (s *search) peakRate() float64 { return scenarios.File{Scenarios: s.goal.Scenarios}.PeakRate() }

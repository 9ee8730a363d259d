package tuner

import (
	"context"
	"fmt"
	"time"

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
	goal   trial.Goal
	trials []trial.Trial
	// firstPass shows what the workload uses. ampleFailures counts the trials before it that failed with ample limits.
	firstPass     *trial.Trial
	ampleFailures int
	limits        []bracket // in the order of the goal; empty before firstPass
	// failedProbe may be the fault of any of suspects, each another limit.
	failedProbe *trial.Trial
	suspects    []trial.Limit
	soaks       soaks
	memory      memory
	proofs      proofs
	// budget is as the user gave it; an application's workload has a part of it in goal. probesSpent: the rest is for confirming.
	budget      scenarios.Tuning
	probesSpent bool
	// together: a probe that fails costs the other workloads of an application a trial too.
	together bool
}

func newSearch(goal trial.Goal, trials []trial.Trial) *search {
	goal = goal.Fitted(trials)
	s := &search{goal: goal, trials: trials}
	for i := range trials {
		t := &trials[i]
		s.readJVMs(t)
		switch {
		case t.Verdict.Judgement == trial.Inconclusive:
		case t.Step.Purpose == "repeat": // an earlier version measured noise with it; it is no soak
		case s.firstPass == nil:
			s.readBegin(t)
		case t.Step.Purpose == trial.Validate && t.Verdict.Judgement == trial.Fail: // an earlier result no longer holds: the search begins anew
			*s = search{goal: goal, trials: trials}
		case t.Step.Purpose == trial.Validate, t.Step.Purpose == trial.Scaling:
		case t.Step.Purpose == trial.Shape, t.Step.Purpose == trial.Quota, t.Step.Purpose == trial.Burst:
			s.readProof(t)
		case t.Step.Purpose == trial.Probe:
			s.readProbe(t)
		case t.Step.Purpose == trial.Room && len(s.suspects) > 0 && !t.Step.Whole:
			s.readRoom(t)
		default:
			s.readSoak(t)
		}
	}
	for i := range s.limits {
		s.limits[i].readFiles(trials)
	}
	s.budget = goal.Tuning
	return s
}

func (s *search) last() *trial.Trial {
	if len(s.trials) == 0 {
		return nil
	}
	return &s.trials[len(s.trials)-1]
}

// bracketOf returns nil if the limit is not searched.
func (s *search) bracketOf(l trial.Limit) *bracket {
	for i := range s.limits {
		if s.limits[i].Limit == l {
			return &s.limits[i]
		}
	}
	return nil
}

func (s *search) readBegin(t *trial.Trial) {
	if t.Verdict.Judgement != trial.Pass {
		if s.goal.AllAtMax(t.Step.Settings) {
			s.ampleFailures++
		}
		return
	}
	s.firstPass = t
	for _, l := range s.goal.Limits {
		b := newBracket(l, s.goal, t)
		if l.Resource == trial.CPU && isWarm(s.goal, l.Container) {
			s.keepLimit(&b, t)
		} else if t.Step.Soak() {
			b.adopt(s.goal.Earlier, t)
		}
		s.limits = append(s.limits, b)
	}
	if t.Step.Soak() {
		s.readSoak(t)
	}
}

// readProbe reads a trial of one limit. If it failed with that limit not near, it is repeated before it counts; if another
// container was near a limit, that one may be to blame.
func (s *search) readProbe(t *trial.Trial) {
	b := s.bracketOf(t.Step.Change.Limit)
	value := t.Step.Change.To
	for i := range s.limits {
		if t.Verdict.Judgement == trial.Pass && s.limits[i].Limit != b.Limit {
			s.limits[i].widen(t)
		}
	}
	switch {
	case s.unlikely(t, b):
		s.failedProbe, s.suspects = t, []trial.Limit{b.Limit}
		return
	case t.Verdict.Judgement == trial.Pass || b.retry == value || s.blames(t, b):
		b.record(t)
		return
	}
	for _, l := range t.Verdict.Suspects {
		other := s.bracketOf(l)
		switch {
		case other == nil || other.recommended() >= other.Max || l == b.Limit:
		case l.Container == b.Container:
			other.raises++
			b.retry = value
			return
		case t.Step.Settings.Limit(l) < other.ample:
			s.failedProbe, s.suspects = t, append(s.suspects, l)
		}
	}
	if len(s.suspects) == 0 {
		b.retry = value
	}
}

// blames says whether a failed trial proves that its limit is too small. A lack of memory ends in a kill, or makes the kernel or a
// garbage collector use more CPU than the load needs.
func (s *search) blames(t *trial.Trial, b *bracket) bool {
	if b.Resource == trial.CPU {
		return t.Verdict.Culprit != nil && *t.Verdict.Culprit == b.Limit
	}
	now, _ := usageOf(t, b.Container)
	then, _ := usageOf(s.firstPass, b.Container)
	return t.Observation.NeverReady || len(t.Observation.Kills) > 0 || t.Verdict.Mode == trial.Thrashing || now == 0 || now > 1.08*then
}

// unlikely: a container ran out of CPU, and had all the memory that it held with ample limits. It may be a burst that the trials of its CPU
// limit did not see, or a garbage collector: ample memory tells.
func (s *search) unlikely(t *trial.Trial, b *bracket) bool {
	c, held := t.Verdict.Culprit, heldOf(s.firstPass, b.Container)
	if b.Resource != trial.Memory || b.sized || held == 0 || float64(t.Step.Change.To) < held || c == nil || *c != (trial.Limit{Container: b.Container, Resource: trial.CPU}) {
		return false
	}
	cpu := s.bracketOf(*c)
	return cpu != nil && cpu.recommended() < cpu.Max
}

// readRoom reads a trial with one limit ample, to see whether it is to blame for a failed probe.
func (s *search) readRoom(t *trial.Trial) {
	b, suspect := s.bracketOf(s.failedProbe.Step.Change.Limit), s.bracketOf(s.suspects[0])
	passed := t.Verdict.Judgement == trial.Pass
	switch {
	case suspect == b && passed:
		s.suspects, b.sized = nil, true
		b.record(s.failedProbe)
	case suspect == b:
		s.suspects = nil
		s.bracketOf(*s.failedProbe.Verdict.Culprit).raises++
	case passed:
		suspect.raises++
		s.suspects = nil
		b.record(t)
	case len(s.suspects) > 1:
		s.suspects = s.suspects[1:]
	default:
		s.suspects = nil
		b.record(s.failedProbe)
	}
}

// values has every limit as recommended so far.
func (s *search) values() trial.Settings {
	settings := base(s.goal)
	for i := range s.limits {
		settings = s.limits[i].set(settings, s.limits[i].recommended())
	}
	return settings
}

package launch

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// Sizing finds how many Pods a launch needs.
//
// The first trial gives one Pod the load that a Pod has at today's peak, and so shows what a request costs. The next
// trial gives that Pod the share of each of the Pods that the launch needs. If a Pod can't carry that share as well as
// it carried today's load, the launch gets twice as many Pods. If no limit of the Pod is the cause, each Pod gets
// today's load again, and the trials with several Pods find what gives out.
type Sizing struct {
	trial.Launch
	// today is the number of Pods that share production's peak.
	today int
	// standard is how the Pod did with today's load. It is nil before that trial, and if the user has given SLOs.
	standard *trial.Standard
	// measured is true once a Pod has carried today's load, and decided once Pods no longer changes.
	measured, decided bool
}

// Begin gives the subject's one Pod the load that a Pod has at today's peak. It returns nil unless the subject is a
// launch. The methods of Sizing do nothing for nil.
func Begin(s *subject.Subject) *Sizing {
	if s.Launch == nil {
		return nil
	}
	l := &Sizing{Launch: *s.Launch, today: s.Pods}
	l.Pods = l.atTodaysLoad()
	l.share(s)
	return l
}

// Resume takes the number of Pods from the search that goes on.
func (l *Sizing) Resume(s *subject.Subject, begun trial.Goal) {
	if l != nil && begun.Launch != nil {
		l.Launch = *begun.Launch
		l.decided = true
		l.share(s)
	}
}

// Planned returns what the plan and the goal have to know of the launch.
func (l *Sizing) Planned() *trial.Launch {
	if l == nil {
		return nil
	}
	return new(l.Launch)
}

// errSized ends the trials at one share of the launch.
var errSized = errors.New("the trials have shown how many Pods the launch needs")

// FindPods runs the first trials of the search until the number of Pods stays, and gives the run the share of one of
// those Pods. It returns the trials that had this share, so that the search need not repeat them.
func (l *Sizing) FindPods(ctx context.Context, r Run) (trials []trial.Trial, err error) {
	for l != nil && !l.decided {
		goal := r.Log.Header.Goal
		before := *l
		trials = nil
		_, _, err = tuner.Search(ctx, goal, nil, r.Runner, r.Bed.Clock, func(t trial.Trial) error {
			trials = append(trials, t)
			if l.learnFrom(goal, t, r.Bed.Snapshot()); l.decided || l.Pods != before.Pods {
				return errSized
			}
			return nil
		})
		if err != nil && !errors.Is(err, errSized) && ctx.Err() == nil {
			return nil, err
		}
		if l.Pods == before.Pods {
			break
		}
		r.Tell.Notice(fmt.Sprintf("the launch is shared among %s, so the next trial gives one Pod %s",
			units.Count(l.Pods, "Pod"), units.Rate(l.Rate/float64(l.Pods))))
		if overloaded := before.measured && l.Pods > before.Pods; overloaded {
			r.letDependenciesRecover(ctx)
		}
		l.share(r.Subject)
		r.Log.Header.Goal.Launch = l.Planned()
		r.SetLoad(r.Bed.File.WithPeak(r.Subject.File.PeakRate()))
	}
	return trials, nil
}

// atTodaysLoad returns the number of Pods with which each Pod has the load that it has at today's peak.
func (l *Sizing) atTodaysLoad() int { return int(math.Ceil(l.Factor*float64(l.today) - 1e-9)) }

// share gives the subject's one Pod its share of the launch.
func (l *Sizing) share(s *subject.Subject) {
	s.Pods = l.Pods
	s.File = s.File.WithPeak(l.Rate / float64(l.Pods))
}

// learnFrom chooses the number of Pods after a first trial. A trial that can't be judged changes nothing.
func (l *Sizing) learnFrom(goal trial.Goal, t trial.Trial, around autoscaling.Snapshot) {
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
func (l *Sizing) podsFor(t trial.Trial, today trial.Settings, around autoscaling.Snapshot) int {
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

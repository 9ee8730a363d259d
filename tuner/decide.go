// Package tuner decides which limit to try next. Decide is pure: trials in, one step out. Search is the loop around it.
package tuner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Decide returns the next step of a search, or its result. The same trials always give the same step.
//
//  1. One trial with ample limits shows what the workload uses, and how long trials have to be if the file leaves that open.
//  2. Each limit that costs money is searched, as long as that can change its value. Memory goes down from what was
//     used, and CPU is bisected.
//  3. internal/sizing/policy turns all that is known into values.
//  4. A stall, every scenario, a soak and a burst confirm exactly these values, on fresh replicas. The soak ages the
//     service first, and lasts until the service has settled. If one of them fails, the limit that was hit goes up.
//
// A trial tries one limit. Those found before it are at their recommended values, the others are ample. Of an application, it tries one
// limit of each workload.
func Decide(goal trial.Goal, trials []trial.Trial) trial.Step {
	standard := trial.StandardOf(goal, trials)
	return searcherOf(goal.HeldTo(standard), trials).decide().HeldTo(standard)
}

// searcher is the search of a service or a worker, of a Job, or of an application, after some trials.
type searcher interface {
	decide() trial.Step
	abandon(why string) trial.Step
	// expect guesses how many trials the whole search needs, and the time of their loads.
	expect() (trials int, load time.Duration)
}

func searcherOf(goal trial.Goal, trials []trial.Trial) searcher {
	switch {
	case goal.Job != nil:
		return newJobSearch(goal, trials)
	case goal.Application != nil:
		return newApplication(goal, trials)
	}
	return newSearch(goal, trials)
}

func (s *search) decide() trial.Step {
	step := s.settling(s.goal.Timed(s.next()))
	step.FullHeaps, step.CollectedHeaps = s.fullHeaps(step), s.collectedHeaps(step)
	step.Settings = s.goal.Allowed(step.Settings)
	return s.onLastReplicas(step)
}

const (
	// One trial in ten is disturbed on a busy cluster.
	maxAmpleFailures = 3
	// maxInconclusive trials in a row end the search.
	maxInconclusive = 5
	// A busy machine is waited for after each trial, so it may have calmed down by the time of maxBusy.
	maxBusy = 12
)

func (s *search) next() trial.Step {
	if last := s.last(); last != nil && isToBeRepeated(last) {
		return s.repeat(last)
	}
	if s.firstPass == nil {
		return s.begin()
	}
	if step, ends := s.belowProduction(); ends {
		return step
	}
	if step, due := s.standardAgain(); due {
		return step
	}
	short := trial.Step{Purpose: trial.Validate, Settings: s.firstPass.Step.Settings, Scenario: s.goal.Tuning.Probe, Fresh: true,
		Reason: "the soak passes at the limits found earlier; does the short scenario?"}
	if s.goal.Earlier != nil && s.firstPass.Step.Soak() && s.passed(short) == nil && s.fitsBudget(short, false) {
		return short
	}
	probe := trial.Step{Purpose: trial.Probe, Scenario: s.goal.Tuning.Probe}
	if i, value := s.nextProbe(); value > 0 && !s.probesSpent && s.fitsBudget(probe, true) {
		return s.probe(i, value)
	}
	return s.confirm()
}

// isToBeRepeated reports whether a trial could not be judged, and another try may do better. A trial above the peak is
// no part of the search.
func isToBeRepeated(t *trial.Trial) bool {
	return t.Verdict.Judgement == trial.Inconclusive && !t.Verdict.NoStall && t.Step.Purpose != trial.Scaling
}

// nextProbe returns the first limit that is not known well enough, and the value to try; 0 if there is none.
func (s *search) nextProbe() (i int, value int64) {
	for i := range s.limits {
		if value := s.toTry(&s.limits[i]); value > 0 {
			return i, value
		}
	}
	return 0, 0
}

// toTry is the next value of l; 0 if the outcome of a trial would hardly change what is printed.
func (s *search) toTry(l *limit) int64 {
	value := l.next(fineRatio)
	if s.together {
		value = l.next(coarseRatio)
	}
	switch decides := l.sizes.Tested.Floors[0].Source; {
	case l.warm, l.awaitsCollector, !l.collects && policy.MemoryLimitCostsNothing(s.goal, l.facts):
		return 0
	case l.facts.Earlier > 0 && l.failed != nil && (l.measured || l.high == l.earlierNeed):
		return 0 // the earlier result holds
	case l.facts.Earlier > 0 && l.awaitsStall():
		return 0 // the stall will show whether less can do
	case l.collects:
		return s.fullHeapProbe(l)
	case l.Resource == trial.CPU && decides != trial.FromTest && decides != trial.FromEarlier:
		return 0
	case l.Resource == trial.Memory && value > 0 && (l.measured || l.passed != nil):
		hoped := l.facts
		if hoped.Need.Amount, hoped.Earlier = float64(value), 0; !policy.WorthATrial(s.goal, l.facts, hoped) {
			return 0
		}
	}
	return value
}

// begin starts with an earlier result, the start that the file asks for, or ample limits.
func (s *search) begin() trial.Step {
	step := trial.Step{Purpose: trial.Begin, Settings: ampleSettings(s.goal), Scenario: s.goal.Tuning.Probe, Fresh: true}
	last := s.last()
	hasValidated := last != nil && last.Step.Purpose == trial.Validate && last.Verdict.Judgement == trial.Pass
	if hasValidated || (last != nil && s.onlySetsStandard(last)) {
		last = nil
	}
	switch earlier := earlierSettings(s.goal); {
	case last == nil && s.goal.AwaitsStandard():
		step.Reason = "generous limits, to see what the workload uses and how fast it is: " + s.textOf(step.Settings)
	case len(s.trials) == 0 && earlier != nil && s.goal.Earlier.Aged != nil: // only a trial shows that it may be aged
		step.Purpose, step.Settings = trial.Validate, earlier
		step.Reason = "does the short scenario still pass at the limits found earlier?"
	case last == nil && earlier != nil:
		step.Settings, step.Scenario, step.Whole = earlier, s.goal.Tuning.Confirm, true
		step.Reason = "do the limits found earlier still hold? The soak at exactly these values"
	case last == nil:
		step.Settings = firstSettings(s.goal)
		step.Reason = fmt.Sprintf("%s limits, to see what the workload uses: %s", s.goal.Tuning.Start, s.textOf(step.Settings))
	case s.ampleFailures >= maxAmpleFailures:
		return s.failsWithAmple(last.Verdict)
	case !s.fitsBudget(step, false):
		return s.end(trial.BudgetSpent, s.budgetText()+" and nothing passed; the last trial: "+last.Verdict.Why)
	case s.ampleFailures == 0:
		step.Reason = last.Verdict.Why + ": now with generous limits"
	default:
		step.Reason = last.Verdict.Why + ": once more with generous limits, to be sure"
	}
	return step
}

// onlySetsStandard is true for the trial with generous limits if the search itself is to begin with others.
func (s *search) onlySetsStandard(t *trial.Trial) bool {
	return t.SetsStandard() && (s.goal.Tuning.Start != scenarios.Ample || earlierSettings(s.goal) != nil)
}

func (s *search) failsWithAmple(v trial.Verdict) trial.Step {
	if v.Mode == trial.Crashed && v.Culprit == nil {
		return s.end(trial.Unexplained, "it fails with generous limits too: "+v.Why)
	}
	if v.Culprit == nil {
		_, why := s.last().Blocked()
		return s.end(trial.Unexplained, fmt.Sprintf("it fails with generous limits, and no limit explains it (%s): %s", why, v.Why))
	}
	return s.end(trial.Infeasible, fmt.Sprintf("it fails even with the largest limits allowed, %s: %s", s.textOf(ampleSettings(s.goal)), v.Why))
}

func (s *search) repeat(last *trial.Trial) trial.Step {
	row, most := 0, maxInconclusive
	if last.OnBusyMachine() {
		most = maxBusy
	}
	for i := len(s.trials) - 1; i >= s.goal.ResumedAt && s.trials[i].Verdict.Judgement == trial.Inconclusive; i-- {
		if !s.trials[i].Observation.Has(trial.StoppedByUser) {
			row++
		}
	}
	why, outcome := last.Verdict.Why, trial.NotConfirmed
	if s.firstPass == nil {
		outcome = trial.NotMeasured
	}
	switch {
	case last.Verdict.Fix != "":
		return s.end(outcome, strings.TrimSuffix(why, ".")+". "+strings.TrimSuffix(last.Verdict.Fix, "."))
	case row >= most:
		return s.end(outcome, fmt.Sprintf("%d trials in a row could not be judged; the last: %s", row, why))
	case !s.fitsBudget(last.Step, false):
		return s.end(outcome, s.budgetText()+" before the last trial could be repeated; that trial could not be judged: "+why)
	}
	step := last.Step.After(*last)
	step.Reason = "the last trial could not be judged (" + why + "): once more"
	return step
}

func (s *search) probe(i int, value int64) trial.Step {
	l := &s.limits[i]
	step := s.step(trial.Probe, s.goal.Tuning.Probe, fmt.Sprintf("%s: %s", l.Limit, l.question()))
	for j := i + 1; j < len(s.limits); j++ {
		if later := &s.limits[j]; !later.warm && !policy.MemoryLimitCostsNothing(s.goal, later.facts) {
			step.Settings = step.Settings.With(later.Limit, later.ample)
		}
	}
	return s.withChange(step, l.Limit, value)
}

// step has every limit as recommended so far.
func (s *search) step(purpose trial.Purpose, scenario, reason string) trial.Step {
	return trial.Step{Purpose: purpose, Settings: s.values(), Scenario: scenario, Fresh: true, Reason: reason}
}

func (s *search) withChange(step trial.Step, l trial.Limit, value int64) trial.Step {
	step.Change = &trial.Change{Limit: l, From: s.last().Step.Settings.Limit(l), To: value}
	step.Settings = step.Settings.With(l, value)
	return step
}

// fitsBudget says whether the budget allows a step, and then the confirming trials if asked.
func (s *search) fitsBudget(step trial.Step, thenConfirm bool) bool {
	spent, overhead := s.spent()
	steps := []trial.Step{step}
	if thenConfirm {
		steps = append(steps, confirmingOf(s.goal)...)
		if s.awaitsLiveData() {
			steps = append(steps, trial.Step{Purpose: trial.Confirm, Scenario: s.goal.Tuning.Confirm})
		}
	}
	count := Counted(s.trials)
	for _, step := range steps {
		if spent += lengthOf(s.goal, step) + overhead; !onTop(step) {
			count++
		}
	}
	return count <= s.goal.Tuning.MaxTrials && spent <= s.goal.Tuning.MaxTime
}

// spent is the time of all trials so far, and overhead the most that one took besides its load.
func (s *search) spent() (all, overhead time.Duration) {
	for i := range s.trials {
		t := &s.trials[i]
		all += t.Elapsed
		if t.Observation.Complete && !t.OnBusyMachine() && t.Step.Ageing == nil { // those include a wait, or more load
			overhead = max(overhead, t.Elapsed-t.Observation.LostToEvictions-t.Observation.Planned)
		}
	}
	return all, overhead
}

// onTop of the number of trials that the budget allows are those that confirm besides the soak: how many there are depends on the file.
func onTop(step trial.Step) bool {
	confirming := []trial.Purpose{trial.Validate, trial.Shape, trial.Quota, trial.Burst, trial.Stalled, trial.Scaling}
	return slices.Contains(confirming, step.Purpose)
}

// OnTopText follows the number of trials in a budget.
func OnTopText(g trial.Goal) string {
	if g.Job != nil {
		return ""
	}
	return ", plus the short ones that confirm,"
}

// Counted is how many of the trials count against the budget's number. Those that a busy machine spoilt cost only time.
func Counted(trials []trial.Trial) int {
	return lists.Count(trials, func(t trial.Trial) bool { return !onTop(t.Step) && !t.OnBusyMachine() })
}

func (s *search) budgetText() string {
	return fmt.Sprintf("the budget (%s, %s) ran short", units.Count(s.budget.MaxTrials, "trial"), units.Time(s.budget.MaxTime))
}

func (s *search) textOf(settings trial.Settings) string {
	var parts []string
	for _, l := range s.goal.Limits {
		parts = append(parts, l.Limit.String()+" "+l.Resource.Text(settings.Limit(l.Limit)))
	}
	return strings.Join(parts, ", ")
}

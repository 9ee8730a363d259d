package tuner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func (s *search) derived() trial.Step {
	soak := s.soaks.passed
	why := fmt.Sprintf("every scenario passed at exactly these limits, on fresh replicas; the soak is trial %d%s", soak.Number, s.memoryEvidence())
	outcome := trial.Derived
	if i, value := s.unsettled(); value > 0 {
		b := &s.limits[i]
		outcome = trial.BudgetSpent
		why = fmt.Sprintf("%s before %s was narrowed down (%s), so it may be larger than needed; %s", s.budgetText(), b.Limit, b.text(), why)
	}
	step := s.end(outcome, why)
	r := step.Result
	r.Verified, r.ScaleOut, r.Cold = true, s.scaleOut(), s.coldUses(r.Settings)
	if s.scaled().unknown() {
		r.Warnings = append(r.Warnings, "the HPA keeps its target, and with these values it may add Pods too early or too late. "+
			"Tune again when the cluster is quiet")
	}
	for _, t := range r.At(s.trials) {
		if t.Step.Purpose == trial.Burst && t.Verdict.Judgement == trial.Pass {
			r.Recovery = trial.RecoveryOf(s.goal, t)
		}
	}
	var slow string
	if r.Startup, slow = s.startup(); slow != "" {
		r.Warnings = append(r.Warnings, slow)
	}
	r.Covered, r.NotCovered = s.covered(soak, s.goal.Scenarios)
	for i := range s.limits {
		b := &s.limits[i]
		if b.raises > 0 && !b.warm {
			r.Notes = append(r.Notes, fmt.Sprintf("%s got %s of headroom: with less, a trial failed that should have passed", b.Limit, units.Percent(float64(b.recommended()-b.files-b.shared)/float64(b.high)-1)))
		}
		if b.Resource == trial.Memory && slices.ContainsFunc(soak.Observation.Containers, func(c trial.ContainerUse) bool {
			return c.Container == b.Container && c.Source != "" && c.MappedFile == nil
		}) {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s has no room for the files that the first Pod on a new node reads: the metrics lack container_memory_mapped_file. Add the size of its programs, or tune with --metrics sidecar", b.Limit))
		}
		if s.goal.Tuning.QoS == scenarios.NoCPULimit && b.Resource == trial.CPU && s.goal.DefaultCPULimit > 0 {
			r.Notes = append(r.Notes, b.Container+" has a CPU limit after all: a LimitRange would give it one")
		}
		if _, fits := b.roomForHeap(b.withHeadroom()); !fits && !b.filled() {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s has no room for a full heap (%s), and more is not allowed: make the heap smaller, or raise tuning.bounds", b.Limit, b.heap.Source))
		}
		if b.files > 0 && b.recommended() == b.Max {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s is the largest allowed, and the first Pod on a new node may need more for the files it reads: raise tuning.bounds", b.Limit))
		}
	}
	if edge := soak.Verdict.UsedUp; edge != "" {
		r.Warnings = append(r.Warnings, edge+", and more is not allowed: raise tuning.bounds, or run more replicas")
	}
	r.AddCaveats(*soak)
	return step
}

// end stops the search with the safest values known.
func (s *search) end(outcome trial.Outcome, why string) trial.Step {
	r := &trial.Result{Outcome: outcome, Why: why}
	if s.firstPass != nil {
		r.Settings = s.printed()
		r.Evidence = s.evidence(s.quotas(), r.Settings)
		if !r.Settings.SameLimits(s.quotas()) {
			r.Tested = s.quotas()
		}
		s.keepMemory(r)
	}
	return trial.Step{Reason: why, Result: r}
}

// slowerStart is how much longer than with ample limits a start may take, and nearAllowed how much of its time, without a warning.
const slowerStart, nearAllowed = 5 * time.Second, 0.7

// startup is nil if the soak did not measure it. It takes the start with the CPU requests as limits, if there was one.
func (s *search) startup() (start *trial.Startup, warning string) {
	t := cmp.Or(s.passed(trial.Step{Scenario: s.goal.Tuning.Confirm, Settings: s.quotas()}), s.soaks.passed)
	if t.Observation.Startup == nil {
		return nil, ""
	}
	start = &trial.Startup{Took: *t.Observation.Startup, Allowed: s.goal.Startup}
	if first := s.firstPass; first.Observation.Startup != nil && s.goal.AllAtMax(first.Step.Settings) {
		start.Ample = *first.Observation.Startup
	}
	mayLackCPU := func(c trial.ContainerUse) bool {
		return c.StartupThrottled == nil || *c.StartupThrottled >= trial.SlowsStart
	}
	switch {
	case start.Allowed > 0 && float64(start.Took) > nearAllowed*float64(start.Allowed):
		warning = fmt.Sprintf("a start takes %s of the %s allowed, and a busy node is slower: raise the CPU, or the time that its probes allow",
			units.Time(start.Took), units.Time(start.Allowed))
	case s.together && !slices.ContainsFunc(t.Observation.Containers, mayLackCPU): // it may have waited for a neighbour
	case start.Ample > 0 && start.Took > 2*start.Ample+slowerStart:
		warning = fmt.Sprintf("a start takes %s instead of %s, so rollouts and new replicas take longer: raise the CPU limit if that matters", units.Time(start.Took), units.Time(start.Ample))
	}
	return start, warning
}

// Abandon ends a search from outside, with the safest values known.
func Abandon(goal trial.Goal, trials []trial.Trial, why string) trial.Step {
	if goal.Job != nil {
		s := newJobSearch(goal, trials)
		return s.completed(s.abandon(why))
	}
	if goal.Application != nil {
		return newApplication(goal, trials).end(why)
	}
	return newSearch(goal, trials).abandon(why)
}

func (s *search) abandon(why string) trial.Step {
	step := s.end(trial.Interrupted, why)
	step.Result.Settings = s.goal.Allowed(step.Result.Settings)
	return step
}

func (s *search) evidence(settings, printed trial.Settings) []trial.Evidence {
	var all []trial.Evidence
	for i := range s.limits {
		b := &s.limits[i]
		e := trial.Evidence{Limit: b.Limit, Recommended: settings.Limit(b.Limit), Request: settings.Request(b.Limit), RequestReason: s.requestReason(b.Limit, settings)}
		if b.passed != nil && b.high < b.ample && !b.warm {
			e.Need = b.high
			if b.passed.Step.Settings.Limit(b.Limit) == b.high { // otherwise an earlier search found it
				e.Passed = b.passed.Number
			}
		}
		if b.failed != nil {
			e.Below = failureAt(b.failed, b.low)
		}
		for j := range s.trials {
			t := &s.trials[j]
			confirms := t.Step.Soak() || t.Step.Purpose == trial.Shape || t.Step.Purpose == trial.Quota || t.Step.Purpose == trial.Burst
			if t == s.firstPass || t.Step.Change != nil && t.Step.Change.Limit == b.Limit || confirms {
				e.Trials = append(e.Trials, t.Number)
			}
			value := t.Step.Settings.Limit(b.Limit)
			if confirms && t.Verdict.Culprit != nil && *t.Verdict.Culprit == b.Limit && value <= e.Recommended && (e.Soak == nil || value > e.Soak.Value) {
				e.Soak = failureAt(t, value)
			}
		}
		e.Files = max(min(b.files, e.Recommended-e.Need), 0) // less if more is not allowed
		if e.LimitReason = b.reason(e); b.warm {
			e.LimitReason, e.Warm = s.keptReason(b, e), s.warmUse(b.Container)
		}
		if limit := printed.Limit(b.Limit); limit != e.Recommended {
			e.LeastSafe, e.Recommended = e.Recommended, limit
			e.LimitReason = fmt.Sprintf("a lower limit would save nothing, and leave less room for bursts. The lowest safe limit is %s: %s", b.Resource.Text(e.LeastSafe), e.LimitReason)
		}
		all = append(all, e)
	}
	return all
}

func failureAt(t *trial.Trial, value int64) *trial.Below {
	return &trial.Below{Value: value, Trial: t.Number, Mode: t.Verdict.Mode, Text: t.Verdict.Why}
}

func (b *bracket) reason(e trial.Evidence) string {
	text := "no lower value passed"
	switch {
	case e.Passed > 0:
		text = fmt.Sprintf("%s passed in trial %d", b.Resource.Text(e.Need), e.Passed)
	case e.Need > 0:
		text = b.Resource.Text(e.Need) + " passed in an earlier search"
	case e.Below == nil:
		text = "no lower value was tried; this is a guess from usage"
	}
	if _, filled := b.besideHeap(); filled && e.Passed > 0 {
		text += " with the heap full"
	}
	if e.Below != nil {
		text += fmt.Sprintf(", %s failed in trial %d", b.Resource.Text(e.Below.Value), e.Below.Trial)
	}
	files := e.Files
	shared := min(b.shared, e.Recommended-e.Need-files)
	if e.Need > 0 {
		text += fmt.Sprintf("; headroom of %s", units.Percent(float64(e.Recommended-files-shared)/float64(e.Need)-1))
	}
	text += b.whyMoreHeadroom(e)
	if shared > 0 {
		text += fmt.Sprintf(", and %s for pages that its workers share until they write to them", b.Resource.Text(b.roundUp(float64(shared))))
	}
	if files > 0 {
		text += fmt.Sprintf(", and %s for files that the first Pod on a node has to read", b.Resource.Text(files))
	}
	return text
}

// whyMoreHeadroom explains a limit that is further above its need than the scenario file asks for.
func (b *bracket) whyMoreHeadroom(e trial.Evidence) string {
	held := "its memory and mapped files reached " + b.Resource.Text(b.roundUp(b.plateau)) + " in a soak"
	switch {
	case b.heap != nil && b.recommended() > b.withHeadroom():
		return fmt.Sprintf(", to leave room for a full heap of %s (%s)", b.Resource.Text(b.roundUp(b.ceiling(e.Recommended))), b.heap.Source)
	case b.plateau*(1+b.headroom/2) > float64(b.high)*(1+b.headroom):
		return ", because " + held
	case e.Soak != nil:
		return fmt.Sprintf(", because %s failed in the confirming trial %d", b.Resource.Text(e.Soak.Value), e.Soak.Trial)
	case b.raises > 0 || b.soakNeed > 1:
		return ", as longer trials needed more"
	case e.Need > 0 && b.plateau > float64(e.Need):
		return " (" + held + ")"
	}
	return ""
}

// covered names the soak t, and the other scenarios that passed at the printed values.
func (s *search) covered(t *trial.Trial, passed []scenarios.Scenario) (covered, not string) {
	length := (t.Observation.Window + t.Observation.Warmup).Round(time.Second)
	peak := s.goal.Scenario(t.Step.Scenario).PeakRate()
	covered = fmt.Sprintf("%s at up to %s/s on fresh replicas", units.Time(length), units.Number(peak))
	for _, other := range passed {
		if other.Name != t.Step.Scenario {
			peak = max(peak, other.PeakRate())
			covered += fmt.Sprintf("; scenario %s at up to %s/s", other.Name, units.Number(other.PeakRate()))
		}
	}
	if p := s.memory.plateau; p != nil {
		length = max(length, (p.Observation.Window + p.Observation.Warmup).Round(time.Second))
	}
	return covered, fmt.Sprintf("other traffic, more than %s/s, longer than %s, other times of day, other kinds of nodes", units.Number(peak), units.Time(length))
}

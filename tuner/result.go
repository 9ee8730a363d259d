package tuner

import (
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func (s *search) derived() trial.Step {
	soak := s.soaks.passed
	limited := ""
	if s.goal.Tuning.QoS == scenarios.NoCPULimit {
		limited = ", with the CPU requests as limits"
	}
	why := fmt.Sprintf("the soak of trial %d passed at exactly these values%s, on fresh replicas", soak.Number, limited)
	outcome := trial.Derived
	if i, value := s.unsettled(); value > 0 {
		b := &s.limits[i]
		outcome = trial.BudgetSpent
		why = fmt.Sprintf("%s before %s was narrowed down (%s), so it may be larger than needed; %s", s.budgetText(), b.Limit, b.text(), why)
	}
	step := s.end(outcome, why)
	r := step.Result
	r.Settings, r.Verified = s.requested(soak.Step.Settings), true
	s.dropCPULimits(r)
	r.Covered, r.NotCovered = s.covered(soak)
	for i := range s.limits {
		b := &s.limits[i]
		if b.raises > 0 {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s got %s of headroom: with less, a trial failed that should have passed", b.Limit, units.Percent(float64(b.recommended()-b.files)/float64(b.high)-1)))
		}
		if b.Resource == trial.Memory && slices.ContainsFunc(soak.Observation.Containers, func(c trial.ContainerUse) bool {
			return c.Container == b.Container && c.Source != "" && c.MappedFile == nil
		}) {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s has no room for the files that the first Pod on a new node reads: the counters lack container_memory_mapped_file", b.Limit))
		}
		if b.files > 0 && b.recommended() == b.Max {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s is the largest allowed, and the first Pod on a new node may need more for the files it reads: raise tuning.bounds", b.Limit))
		}
	}
	if edge := soak.Verdict.UsedUp; edge != "" {
		r.Warnings = append(r.Warnings, edge+", and more is not allowed: raise tuning.bounds, or run more replicas")
	}
	r.Warnings = append(r.Warnings, trial.Caveats(*soak)...)
	for _, g := range soak.Verdict.Growth {
		if g.Trend == trial.Grows {
			r.Warnings = append(r.Warnings, g.Why)
		}
	}
	return step
}

// end stops the search with the safest values known.
func (s *search) end(outcome trial.Outcome, why string) trial.Step {
	r := &trial.Result{Outcome: outcome, Why: why}
	if s.firstPass != nil {
		r.Settings = s.withRequests(s.values())
		r.Evidence = s.evidence(r.Settings)
		s.dropCPULimits(r)
	}
	return trial.Step{Reason: why, Result: r}
}

// dropCPULimits keeps the CPU that was tested as a request only, if the user wants no CPU limits.
func (s *search) dropCPULimits(r *trial.Result) {
	if s.goal.Tuning.QoS != scenarios.NoCPULimit {
		return
	}
	r.Tested = r.Settings
	for i := range r.Evidence {
		if e := &r.Evidence[i]; e.Resource == trial.CPU {
			e.Recommended = 0
		}
	}
	r.Settings = slices.Clone(r.Settings)
	for i := range r.Settings {
		if c := &r.Settings[i]; s.bracketOf(trial.Limit{Container: c.Container, Resource: trial.CPU}) != nil {
			c.CPULimit = 0
		}
	}
}

// Abandon ends a search from outside, with the safest values known.
func Abandon(goal trial.Goal, trials []trial.Trial, why string) trial.Step {
	step := newSearch(goal, trials).end(trial.Interrupted, why)
	step.Result.Settings = goal.Allowed(step.Result.Settings)
	return step
}

func (s *search) evidence(settings trial.Settings) []trial.Evidence {
	var all []trial.Evidence
	for i := range s.limits {
		b := &s.limits[i]
		e := trial.Evidence{Limit: b.Limit, Recommended: settings.Limit(b.Limit), Request: settings.Request(b.Limit), RequestReason: s.requestReason(b.Limit, settings)}
		if b.passed != nil && b.high < b.ample {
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
			if t == s.firstPass || t.Step.Change != nil && t.Step.Change.Limit == b.Limit || t.Step.Soak() {
				e.Trials = append(e.Trials, t.Number)
			}
			value := t.Step.Settings.Limit(b.Limit)
			if t.Step.Soak() && t.Verdict.Culprit != nil && *t.Verdict.Culprit == b.Limit && (e.Soak == nil || value > e.Soak.Value) {
				e.Soak = failureAt(t, value)
			}
		}
		e.LimitReason = b.reason(e)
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
	if e.Below != nil {
		text += fmt.Sprintf(", %s failed in trial %d", b.Resource.Text(e.Below.Value), e.Below.Trial)
	}
	files := min(b.files, e.Recommended-e.Need) // less if more is not allowed
	if e.Need > 0 {
		text += fmt.Sprintf("; headroom of %s", units.Percent(float64(e.Recommended-files)/float64(e.Need)-1))
	}
	if files > 0 {
		text += fmt.Sprintf(", and %s for files that the first Pod on a node has to read", b.Resource.Text(files))
	}
	switch {
	case e.Soak != nil:
		text += fmt.Sprintf(", because %s failed in the soak of trial %d", b.Resource.Text(e.Soak.Value), e.Soak.Trial)
	case b.raises > 0 || b.soakNeed > 1:
		text += ", as longer trials needed more"
	}
	return text
}

func (s *search) covered(t *trial.Trial) (covered, not string) {
	length := (t.Observation.Window + t.Observation.Warmup).Round(time.Second)
	rate := s.goal.Scenario(t.Step.Scenario).PeakRate()
	return fmt.Sprintf("%s at up to %s hits/s on fresh replicas", units.Time(length), units.Number(rate)),
		fmt.Sprintf("other traffic, more than %s hits/s, longer than %s, other times of day, other kinds of nodes", units.Number(rate), units.Time(length))
}

// withRequests sets requests. The CPU request is the limit that was tested, because a Pod on a full node gets its request and no more.
// The memory request is the usage at the stated load, which the scheduler should count; under guaranteed it is the limit. If usage is
// not known, the request is the limit, as in Kubernetes.
func (s *search) withRequests(settings trial.Settings) trial.Settings {
	out := append(trial.Settings(nil), settings...)
	for i := range out {
		c := &out[i]
		if s.goal.Derives(trial.Limit{Container: c.Container, Resource: trial.CPU}) {
			c.CPURequest = scenarios.MilliCPU(s.request(trial.Limit{Container: c.Container, Resource: trial.CPU}, int64(c.CPULimit)))
		}
		if s.goal.Derives(trial.Limit{Container: c.Container, Resource: trial.Memory}) {
			c.MemoryRequest = scenarios.Bytes(s.request(trial.Limit{Container: c.Container, Resource: trial.Memory}, int64(c.MemoryLimit)))
		}
	}
	return s.goal.Allowed(out)
}

// requested has requests that follow from its limits: a soak may have raised one alone, and an earlier report may have other requests.
func (s *search) requested(settings trial.Settings) trial.Settings {
	out := slices.Clone(settings)
	for i := range out {
		c := &out[i]
		if s.goal.Derives(trial.Limit{Container: c.Container, Resource: trial.CPU}) {
			c.CPURequest = c.CPULimit
		}
		if s.goal.Tuning.QoS == scenarios.Guaranteed && s.goal.Derives(trial.Limit{Container: c.Container, Resource: trial.Memory}) {
			c.MemoryRequest = c.MemoryLimit
		}
	}
	return out
}

func (s *search) request(l trial.Limit, limit int64) int64 {
	used := s.medianUsage(l)
	switch {
	case used == 0 || l.Resource == trial.CPU || s.goal.Tuning.QoS == scenarios.Guaranteed:
		return limit
	}
	return min(s.goal.Steps.RoundUp(l.Resource, used), limit)
}

// medianUsage: one busy trial does not decide. The soak does not count.
func (s *search) medianUsage(l trial.Limit) float64 {
	var all []float64
	for i := range s.trials {
		t := &s.trials[i]
		if t.Verdict.Judgement != trial.Pass || t.Step.Purpose == trial.Confirm {
			continue
		}
		cpu, memory := usageOf(t, l.Container)
		if l.Resource == trial.Memory {
			cpu = memory
		}
		if cpu > 0 {
			all = append(all, cpu)
		}
	}
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}

func (s *search) requestReason(l trial.Limit, settings trial.Settings) string {
	request := l.Resource.Text(settings.Request(l))
	switch {
	case l.Resource == trial.CPU:
		return request + ": the CPU that was tested; on a full node a Pod gets no more than its request"
	case s.goal.Tuning.QoS == scenarios.Guaranteed:
		return request + ": equal to the limit (guaranteed)"
	case s.medianUsage(l) == 0:
		return request + ": the limit, because usage is not known"
	}
	return fmt.Sprintf("%s: the usage at the stated load", request)
}

package live

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Untested are the values that production gives without a test.
type Untested struct {
	// Gaps are the warnings about the history itself. If the history is unusable, they only say why.
	Gaps []string
	// Values are those of the limits of the goal.
	Values []trial.ProposedValue
	// Usage is what the requests follow.
	Usage []trial.LiveUse
	// Facts are those of the limits of which a day is known. The usage of the largest Pod comes first.
	Facts      []trial.LiveUse
	WorthATest []trial.TestReason
	// HopedRequests are, by container, the lower memory requests that a test could give by lowering the limit.
	HopedRequests map[string]int64
	Warnings      []string
}

// AddThrottling takes the share of its periods in which a container was throttled. A history replaces it.
func (e *Evidence) AddThrottling(container string, share float64) { e.throttled[container] = share }

// AddCPUOfNow takes one reading of the busiest Pod.
func (e *Evidence) AddCPUOfNow(container string, millicores int64) {
	e.cpuNow[trial.Limit{Container: container, Resource: trial.CPU}] = millicores
}

// AddJVM says that a container runs one. Its heap follows its limit, unless its settings say otherwise.
func (e *Evidence) AddJVM(container string) {
	e.AddTrial(trial.Observation{JVMs: []string{e.memoryOf(Heap{Container: container}).Container}})
}

// KeepLimit says why the memory limit of a container must not be lowered without a test.
func (e *Evidence) KeepLimit(container, why string) { e.keptLimits[container] = why }

// AddWatched takes what the live Pods have used while a test was tried. It counts where no day is known.
func (e *Evidence) AddWatched(used ...trial.LiveUse) {
	e.addUpperBounds()
	if e.KnowsUsage() {
		return
	}
	for _, use := range used {
		d := e.demands[use.Limit]
		d.LiveUse = larger(use, d.LiveUse)
		e.demands[use.Limit], e.watched = d, true
	}
}

// KnowsUsage is true if a request can follow production.
func (e *Evidence) KnowsUsage() bool {
	return e.watched || slices.ContainsFunc(e.Goal.Limits, func(l trial.Searched) bool { return e.isRecorded(l.Limit) })
}

// addUpperBounds lets a VPA's minimum or the kernel's peak stand in for a history. The usage may have been far less,
// so they raise no request, and a test may find a lower one.
func (e *Evidence) addUpperBounds() {
	bounds := slices.Clone(e.leastTargets)
	for _, l := range e.Goal.Limits {
		peak := e.Most(l.Limit, trial.LivePeak)
		peak.Amount -= e.Most(l.Limit, CacheInPeak).Amount
		bounds = append(bounds, peak)
	}
	for _, use := range bounds {
		if today := e.todaysRequest(use.Limit); today == 0 || use.Amount <= today {
			use.Source = "at most, " + use.Source
			e.addInsteadOfHistory(use)
		}
	}
}

// Untested applies the policy to the readings alone.
func (e *Evidence) Untested() Untested {
	e.addUpperBounds()
	u := Untested{Gaps: e.gaps, HopedRequests: map[string]int64{}}
	for _, l := range e.Goal.Limits {
		facts := e.policyFacts(l, nil)
		facts.Untested = true
		facts.WhyKept, _ = e.needOf(l.Limit).gaps.Sentences(l.Resource)
		if !e.isRecorded(l.Limit) {
			facts.WhyKept = cmp.Or(facts.WhyKept, "its usage over a day is not known")
		}
		var sizes policy.Sizes
		if l.Resource == trial.Memory {
			sizes = e.untestedMemory(&u, facts)
		} else {
			sizes = policy.Size(e.Goal, facts)
		}
		u.Values = append(u.Values, e.proposed(l.Limit, sizes)...)
		if use := e.Usage(l.Limit); use.Amount > 0 {
			u.Usage = append(u.Usage, use)
		}
		if e.isRecorded(l.Limit) {
			u.Facts = append(append(u.Facts, e.needOf(l.Limit).largest), e.factsOf(l.Limit)...)
		}
	}
	u.WorthATest = e.reasonsToTest(u.HopedRequests)
	u.Warnings = append(u.Warnings, e.warningsOfPast(trial.Proposal{Values: u.Values}.Settings())...)
	if e.blind != "" {
		u.Warnings = append(u.Warnings, e.blind)
	}
	return u
}

// untestedMemory also adds to u what a test could save, and what the readings leave open.
func (e *Evidence) untestedMemory(u *Untested, facts policy.Evidence) policy.Sizes {
	l := facts.Limit
	hoped := policy.HopedRequest(e.Goal, facts)
	why := e.keptLimits[l.Container]
	if e.blind != "" {
		why = cmp.Or(why, "its history may lack OOM kills or peaks")
	}
	facts.Production.LimitGap = cmp.Or(facts.Production.LimitGap, why)
	sizes := policy.Size(e.Goal, facts)
	request := cmp.Or(sizes.Request.Amount, sizes.Limit.Amount)
	if hoped > 0 && e.isRecorded(l) && policy.Noise*float64(hoped) < float64(request) {
		u.HopedRequests[l.Container] = hoped
	}
	if text := e.nearlyFullWarning(l); text != "" && sizes.Limit.Amount == e.Goal.Before.Limit(l) {
		u.Warnings = append(u.Warnings, text)
	}
	return sizes
}

func (e *Evidence) proposed(l trial.Limit, sizes policy.Sizes) []trial.ProposedValue {
	value := func(setting string, now int64, v policy.Value) trial.ProposedValue {
		p := trial.ProposedValue{Limit: l, Setting: setting, Now: now, New: v.Amount, Why: v.Why()}
		p.RestsOn = trial.OnProduction
		if v.Floors[0].Source == trial.FromToday {
			p.RestsOn = trial.OnToday
		}
		return p
	}
	request := value(trial.RequestSetting, e.Goal.Before.Request(l), sizes.Request)
	limit := value(trial.LimitSetting, e.Goal.Before.Limit(l), sizes.Limit)
	if request.Now == 0 && request.New == limit.New { // Kubernetes takes a missing request for the limit already
		request.New = 0
	}
	if sizes.Request.Floors[0].Source == trial.FromLimit {
		request.RestsOn = limit.RestsOn
	}
	return []trial.ProposedValue{request, limit}
}

// reasonsToTest are the questions that the readings leave open, and a test answers.
func (e *Evidence) reasonsToTest(hopedRequests map[string]int64) (all []trial.TestReason) {
	add := func(kind trial.TestReasonKind, format string, args ...any) {
		all = append(all, trial.TestReason{Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
	guaranteed, ofGuaranteed := policy.IsGuaranteed(e.Goal), "CPU"
	for _, searched := range e.Goal.Limits {
		l, name := searched.Limit, searched.Container
		if l.Resource == trial.CPU {
			if share := e.throttled[name]; share >= policy.MuchThrottled {
				add(trial.ForThrottling, "%s was throttled in %s of its periods, so it may want more CPU than it used",
					name, units.Percent(share))
			}
			if policy.CPUNeedsTest(e.Goal, name) && !guaranteed {
				add(trial.ForLimit, "the CPU request of %s is also its limit, which only a test can lower", name)
			}
			continue
		}
		if killed := e.worstHarm(l, trial.LiveKilled); killed.Amount > 0 {
			add(trial.ForKills, "%s was OOM-killed at %s, and nobody knows how much it wanted",
				name, policy.AmountText(l.Resource, float64(killed.Amount)))
		}
		switch saves := hopedRequests[name] > 0; {
		case e.heapShrinks(name) && (saves || !e.isRecorded(l)):
			add(trial.ForHeap, "the heap of %s follows its memory limit (%s)", name, e.heaps[name].ceiling.Source)
		case saves && guaranteed:
			ofGuaranteed = "CPU and memory"
		case saves:
			add(trial.ForLimit, "the memory request of %s is also its limit, which only a test can lower", name)
		}
	}
	if guaranteed {
		add(trial.ForGuaranteed, "its Pods are Guaranteed, so only a test can lower their %s", ofGuaranteed)
	}
	if !e.KnowsUsage() {
		add(trial.ForEvidence, "no day of its usage is known")
	}
	return all
}

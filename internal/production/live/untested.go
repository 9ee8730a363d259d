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
	// Values are those of the limits of the goal.
	Values []trial.ProposedValue
	// Usage is what the requests follow.
	Usage      []trial.LiveUse
	WorthATest []trial.TestReason
	// HopedRequests are, by container, the lower memory requests that a test could give by lowering the limit.
	HopedRequests map[string]int64
	Warnings      []string
}

// muchThrottled is the share of its periods from which a container's usage may be less than it wanted.
const muchThrottled = 0.1

// AddThrottling takes the share of its periods in which a container was throttled.
func (e *Evidence) AddThrottling(container string, share float64) {
	e.throttled[container] = max(e.throttled[container], share)
}

// AddJVM says that a container runs one. Its heap follows its limit, unless its settings say otherwise.
func (e *Evidence) AddJVM(container string) {
	e.AddTrial(trial.Observation{JVMs: []string{e.memoryOf(Heap{Container: container}).Container}})
}

// KeepLimit says why the memory limit of a container must not be lowered without a test.
func (e *Evidence) KeepLimit(container, why string) { e.keptLimits[container] = why }

// KnowsUsage is true if a request can follow production. Call CompleteUsage first.
func (e *Evidence) KnowsUsage() bool { return len(e.recorded) > 0 }

// CompleteUsage comes after all readings. A request without recorded usage gets that of a VPA which has watched for a
// day, or else the kernel's peak of a day.
func (e *Evidence) CompleteUsage() {
	for _, l := range e.Goal.Limits {
		if e.isRecorded(l.Limit) {
			continue
		}
		use, isUpperBound := e.usageOfVPAs(l.Limit)
		if peak := e.Most(l.Limit, trial.LivePeak); use.Amount == 0 && peak.Covers >= policy.EnoughPast {
			use, isUpperBound = peak, true
			use.Amount -= e.Most(l.Limit, CacheInPeak).Amount
		}
		today := cmp.Or(e.Goal.Before.Request(l.Limit), e.Goal.Before.Limit(l.Limit))
		if isUpperBound && today > 0 && use.Amount > today {
			continue // it may have used far less, so it is no reason to raise the request
		}
		if use.Amount > 0 {
			use.Kind = trial.LiveUsage
			e.AddRecordedUsage(use)
		}
	}
}

// isRecorded is true if a day of its usage is known.
func (e *Evidence) isRecorded(l trial.Limit) bool {
	return slices.ContainsFunc(e.recorded, func(use trial.LiveUse) bool {
		return use.Limit == l && use.Covers >= policy.EnoughPast
	})
}

// Untested applies the policy to the readings alone.
func (e *Evidence) Untested() Untested {
	u := Untested{HopedRequests: map[string]int64{}}
	for _, l := range e.Goal.Limits {
		facts := e.policyFacts(l, nil)
		facts.Keep = e.whyNotLoweredUntested(l.Limit)
		var sizes policy.Sizes
		if l.Resource == trial.Memory {
			sizes = e.untestedMemory(&u, facts)
		} else {
			sizes = policy.SizeUntested(e.Goal, facts)
		}
		u.Values = append(u.Values, e.proposed(l.Limit, sizes)...)
		if use := e.Usage(l.Limit); use.Amount > 0 {
			u.Usage = append(u.Usage, use)
		}
	}
	u.WorthATest = e.reasonsToTest(u.HopedRequests)
	return u
}

// worthATest is the share of a request from which a saving is more than runs differ.
const worthATest = 0.1

// untestedMemory also adds to u what a test could save, and what the readings leave open.
func (e *Evidence) untestedMemory(u *Untested, facts policy.Facts) policy.Sizes {
	l := facts.Limit
	facts = e.withoutPageCache(facts)
	hoped := policy.HopedRequest(e.Goal, facts)
	if why := e.keptLimits[l.Container]; why != "" {
		facts.Live = append(facts.Live, trial.LiveUse{Limit: l, Kind: trial.LiveUnseen, Source: why})
	}
	sizes := policy.SizeUntested(e.Goal, facts)
	if hoped > 0 && e.isRecorded(l) && float64(hoped) < (1-worthATest)*float64(sizes.Request.Amount) {
		u.HopedRequests[l.Container] = hoped
	}
	if text := e.nearlyFullWarning(l); text != "" && sizes.Limit.Amount == e.todaysLimit(l) {
		u.Warnings = append(u.Warnings, text)
	}
	return sizes
}

func (e *Evidence) whyNotLoweredUntested(l trial.Limit) string {
	switch share := e.throttled[l.Container]; {
	case !e.isRecorded(l):
		return "its usage over a day is not known"
	case l.Resource == trial.CPU && share >= muchThrottled:
		return "it was throttled in " + units.Percent(share) + " of its periods"
	}
	return ""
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
	if sizes.Request.Floors[0].Source == trial.FromLimit {
		request.RestsOn = limit.RestsOn
	}
	if limit.RestsOn == trial.OnToday {
		limit.New = limit.Now // a higher one that a LimitRange or a VPA gives the Pods stays theirs to give
		if limit.Now > 0 {
			request.New = min(request.New, limit.Now)
		}
	}
	if request.Now == 0 && request.New == limit.New { // a missing request is the limit already
		request.New = 0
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
			if share := e.throttled[name]; share >= muchThrottled {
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

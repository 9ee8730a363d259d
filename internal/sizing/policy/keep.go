package policy

import (
	"cmp"

	"github.com/plimsoll/plimsoll/trial"
)

// This file is the third step: the reasons to keep today's value. keep_reasons.go has the function of each row.

// reason is one row of the table.
type reason struct {
	// of has the settings to which the reason applies.
	of setting
	// why returns the sentence for the user, or "" if the reason does not hold.
	why func(draft) string
	// unchanged is true if the value may not rise either. Otherwise today's value is only a floor.
	unchanged bool
	// amount returns the value to keep, if that is not simply today's.
	amount func(draft) int64
}

// requests are the settings that today's request is a floor of.
const requests = cpuRequest | cpuRequestAndLimit | memoryRequest

// reasons returns the table of all rules that keep a request or a limit at today's value. If several rules apply, the
// user sees the explanation of the first.
func reasons() []reason {
	return []reason{
		// Somebody else sets the value.
		{of: memoryLimit | cpuLimit | cpuRequestAndLimit, why: draft.limitHasAnOwner, unchanged: true},
		{of: memoryRequest | cpuRequest | requestAsLimit, why: draft.requestHasAnOwner, unchanged: true},

		// Only a test could find another value.
		{of: cpuRequest | cpuLimit, why: draft.untestedCPUIsAlsoALimit, unchanged: true},
		{of: cpuLimit, why: draft.cpuLimitIsUntested, unchanged: true},
		{of: memoryLimit, why: draft.memoryLimitIsUntested},
		{of: memoryRequest, why: draft.historyIsOfALargerHeap, unchanged: true},

		// A lower limit would save nothing.
		{of: memoryLimit, why: draft.memoryLimitIsFree, amount: draft.freeMemoryLimit},
		{of: cpuLimit, why: draft.cpuLimitIsFree, amount: draft.freeCPULimit},

		// The user wants nothing lowered.
		{of: requests | memoryLimit | cpuLimit, why: draft.runOnlyRaises, amount: draft.todaysValue},

		// The usage is not known, or the caller has a reason of its own.
		{of: cpuRequest | memoryRequest, why: draft.historyShowsNoUsage, unchanged: true},
		{of: memoryRequest, why: draft.nothingShowsAFirstRequest, unchanged: true},
		{of: cpuRequest, why: draft.testShowsNoCPUUsage, amount: draft.cpuRequestWithoutUsage},
		{of: requests, why: draft.callerKeepsRequest},
		{of: memoryRequest, why: draft.testShowsNoMemoryUsage},
		{of: memoryRequest, why: draft.untestedRequestWouldBeALimit},
		{of: memoryRequest, why: draft.fargateHasNoOtherLimit},

		// Production may need more than the figures show.
		{of: requests, why: draft.requestLacksEvidence},
		{of: memoryLimit, why: draft.noLimitIsLargeEnough},
		{of: requests | memoryLimit, why: draft.needExceedsToday},
		{of: memoryLimit, why: draft.limitIsCloseToUnreclaimable},
		{of: memoryLimit, why: draft.limitWasRaisedAfterAKill},
		{of: memoryRequest, why: draft.podWasEvicted},
		{of: memoryLimit, why: draft.limitLacksEvidence},
		{of: requests | memoryLimit, why: draft.testIsLighterThanProduction},
		{of: memoryLimit, why: draft.historyShowsNoMemory},

		// A leak may need the limit.
		{of: memoryLimit, why: draft.callerKeepsLimit, amount: draft.limitInManifest},
	}
}

// reasonsToKeep returns today's value once for each rule that forbids lowering the request or limit in d, with the
// rule's explanation. A rule that also forbids raising the value is not in floors: the first such rule is returned as
// unchanged, which is nil if no such rule applies.
func (d draft) reasonsToKeep() (floors []trial.Floor, unchanged *trial.Floor) {
	for _, r := range reasons() {
		if r.of&d.setting == 0 {
			continue
		}
		why := r.why(d)
		if why == "" {
			continue
		}
		floor := trial.Floor{Source: trial.FromToday, Amount: d.amountToKeep(r), Why: why}
		switch {
		case r.unchanged:
			unchanged = cmp.Or(unchanged, &floor)
		case floor.Amount == 0 && d.setting == memoryLimit && quotaDemandsALimit(d.goal, d.Evidence):
		case floor.Amount > 0 || d.setting&requests == 0: // a limit may stay unset, but a request gets its first value
			floors = append(floors, floor)
		}
	}
	return floors, unchanged
}

// amountToKeep returns the amount at which the rule r keeps a request or a limit. The amount is today's value, unless
// the rule computes its own. If the rule forbids any change, the amount is exactly the one in the manifest.
func (d draft) amountToKeep(r reason) int64 {
	isRequest := d.setting&(cpuRequest|memoryRequest|requestAsLimit) != 0
	switch {
	case r.amount != nil:
		return r.amount(d)
	case r.unchanged && isRequest:
		return d.goal.Before.Request(d.Limit)
	case r.unchanged:
		return d.limitInManifest()
	case d.setting&requests != 0:
		return d.todaysRequest()
	}
	return d.todaysLimit()
}

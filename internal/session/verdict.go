package session

import (
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// doubts returns the table of the reasons why a result is not confirmed although its trials have passed. Each row
// returns its reason, or "" if it does not apply. The first reason counts. A check and a capacity use the same table.
func doubts() []func(review) string {
	return []func(review) string{
		review.productionNeedsMore,
		review.historyIsUnread,
		review.rareRequestHasFailed,
		review.peakIsUntested,
		review.productionCostsMore,
		review.hpaWouldAddPods,
		review.adviceIsUntested,
		review.applicationIsUnconfirmed,
	}
}

// doubt returns the first reason of the table that applies, or "" if the trials have the last word.
func (v review) doubt() string {
	for _, row := range doubts() {
		if why := row(v); why != "" {
			return why
		}
	}
	return ""
}

// productionNeedsMore returns a reason if the live Pods contradict the values.
func (v review) productionNeedsMore() string { return v.live.Doubt }

// historyIsUnread returns a reason if the Prometheus that the user has named has not given the workload's history.
func (v review) historyIsUnread() string {
	if v.historyFailure == "" {
		return ""
	}
	return "the trials passed, but production's history could not be read: " + v.historyFailure
}

// rareRequestHasFailed returns a reason if a rare request, which had worked with generous limits, fails at the values.
func (v review) rareRequestHasFailed() string { return v.rareFailure }

// peakIsUntested returns a reason if the trial above the peak rate could not be judged. The replicas and the target of
// the HPA rest on that trial.
func (v review) peakIsUntested() string {
	if v.unjudgedAbovePeak == "" {
		return ""
	}
	return "the values passed, but the load above the peak could not be judged: " + v.unjudgedAbovePeak
}

// productionCostsMore returns a reason if a request costs more in production than it did in the trials.
func (v review) productionCostsMore() string {
	if v.cost == nil || v.cost.Cause == "" {
		return ""
	}
	return "the trials passed, but production costs more than they did, probably because of the " + string(v.cost.Cause)
}

// hpaWouldAddPods returns a reason if the HPA would have run more Pods in its history with these values.
func (v review) hpaWouldAddPods() string {
	if v.addedPods == 0 {
		return ""
	}
	return "the trials passed, but on the usage in its history the HPA would run up to " +
		units.Count(v.addedPods, "Pod") + " more than it did"
}

// adviceIsUntested returns a reason if the values need another setting of the runtime, whose soak has not ended.
func (v review) adviceIsUntested() string {
	if !v.lacksAdviceSoak {
		return ""
	}
	return "a setting of the runtime contradicts these limits, and the soak with another setting did not finish"
}

// applicationIsUnconfirmed returns a reason for a workload of an application that is not confirmed as a whole.
func (v review) applicationIsUnconfirmed() string {
	if v.application == nil || v.application.Verified {
		return ""
	}
	return "its trials passed, but the application as a whole is not confirmed"
}

// decideValues takes back the confirmation of values if the table has a reason. Nothing else does so after the tuner
// has ended.
func (v review) decideValues(values *trial.Result) {
	if why := v.doubt(); why != "" && values.Verified {
		values.Verified = false
		values.Outcome = trial.NotConfirmed
		values.Why = why
		values.Covered = ""
		values.NotCovered = ""
		values.Kept = nil
	}
}

// decideJudgement makes a check or a capacity that has passed inconclusive if the table has a reason.
func (v review) decideJudgement(judgement *trial.Judgement, why *string) {
	if doubt := v.doubt(); doubt != "" && *judgement == trial.Pass {
		*judgement = trial.Inconclusive
		*why = doubt
	}
}

// judgeSearch returns the judgement that decides the exit code of a search.
func judgeSearch(r trial.Result) trial.Judgement {
	switch {
	case r.Verified && r.Breaks():
		return trial.Fail
	case r.Verified && r.Launch != nil:
		return r.Launch.Verdict()
	case r.Verified:
		return trial.Pass
	case r.Outcome == trial.Infeasible, r.Outcome == trial.Unexplained:
		return trial.Fail
	}
	return trial.Inconclusive
}

package baseline

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

type Rule string

const (
	Failed     Rule = "failed"      // an SLO missed, a kill
	Regression Rule = "regression"  // worse than the baseline, beyond the noise
	Growth     Rule = "growth"      // through a soak; an error if it is a new leak; see also Check.Filling
	TooLarge   Rule = "too-large"   // more than twice what was used
	TooSmall   Rule = "too-small"   // a release needs more than a request or a limit
	WeakerTest Rule = "weaker-test" // the change has weakened its own scenario file
)

// Finding fails the check if Error is true.
type Finding struct {
	Rule      Rule   `json:"rule"`
	Error     bool   `json:"error"`
	Container string `json:"container,omitempty"`
	Text      string `json:"text"`
	Trials    []int  `json:"trials"`
	// Resource is absent unless the finding blames a request or a limit.
	Resource trial.Resource `json:"resource,omitempty"`
	// OfLimit is true if a limit is too small, and not a request.
	OfLimit bool `json:"of_limit,omitempty"`
	// Mode says how the trials have failed. It is absent for any other rule.
	Mode trial.Mode `json:"mode,omitempty"`
	// OnlyLimit: of a request and its limit, only the limit is too large. That costs nothing, and tune recommends
	// such limits.
	OnlyLimit bool `json:"only_limit,omitempty"`
	// Key is the key of the scenario file by which the test is weaker. It is absent for any other rule.
	Key string `json:"scenario_key,omitempty"`
	// Shared is true if the version before has the same risk.
	Shared bool `json:"shared_with_version_before,omitempty"`
}

// add adds a finding that rests on these trials. A risk that the version before shares never fails a check.
func (c *Check) add(f Finding, trials ...trial.Trial) {
	f.Trials = lists.Map(trials, func(t trial.Trial) int { return t.Number })
	f.Error = f.Error && !f.Shared
	c.Findings = append(c.Findings, f)
}

// addFailure adds the finding on failed trials, of which the last says how they failed.
func (c *Check) addFailure(isShared bool, failed ...trial.Trial) {
	last := failed[len(failed)-1]
	f := Finding{Rule: Failed, Error: true, Shared: isShared, Mode: last.Verdict.Mode, Text: failureText(last)}
	if culprit := last.Verdict.Culprit; culprit != nil {
		f.Container = culprit.Container
		f.Resource = culprit.Resource
		f.OfLimit = true
	}
	c.add(f, failed...)
}

func (c *Check) note(format string, args ...any) {
	c.Notes = append(c.Notes, fmt.Sprintf(format, args...))
}

// sortFindings puts the errors first, and among them the cause before its effects: a leak also leads to a kill, and
// a kill or a full request also makes a service slower.
func (c *Check) sortFindings() {
	rank := func(f Finding) int {
		if !f.Error {
			return len(errorOrder)
		}
		return slices.Index(errorOrder, f.Rule)
	}
	slices.SortStableFunc(c.Findings, func(a, b Finding) int { return rank(a) - rank(b) })
}

var errorOrder = []Rule{Growth, Failed, TooSmall, Regression, TooLarge, WeakerTest}

// hasError reports whether a finding fails the check.
func (c Check) hasError() bool { return len(c.Findings) > 0 && c.Findings[0].Error }

// FailsBy reports whether the first cause of a failed check is a finding of this rule.
func (c Check) FailsBy(rule Rule) bool { return c.hasError() && c.Findings[0].Rule == rule }

// SharesFailure reports whether the version before has failed in the same way as this version.
func (c Check) SharesFailure() bool {
	return slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Shared && f.Rule == Failed })
}

// NeedsHigherValues reports whether a search may mend the failed check. No limit mends a leak, or errors that no limit
// explains.
func (c Check) NeedsHigherValues(trials []trial.Trial) bool {
	hitALimit := func(t trial.Trial) bool {
		return t.Verdict.Culprit != nil && slices.Contains(c.Findings[0].Trials, t.Number)
	}
	return c.FailsBy(TooSmall) || (c.FailsBy(Failed) && slices.ContainsFunc(trials, hitALimit))
}

// LacksOnlyCPU reports whether CPU requests that are too low are all that has failed the check. A search then has no
// reason to wait until memory has settled. The findings tell that, so the arguments are not used.
func (c Check) LacksOnlyCPU(trial.Goal, []trial.Trial) bool {
	return !slices.ContainsFunc(c.Findings, func(f Finding) bool {
		isOfCPU := f.Rule == TooSmall && f.Resource == trial.CPU
		return f.Error && f.Rule != Regression && f.Rule != WeakerTest && !isOfCPU
	})
}

// AddFailedSearch says why the search that followed the failed check has confirmed no values. If that search has found
// a leak, the leak becomes the cause of the failure.
func (c *Check) AddFailedSearch(r trial.Result) {
	leak, found := r.LeakTest.Leak()
	if !found {
		c.Change.WhyNoDiff = r.Why
		return
	}
	c.LeakTest = r.LeakTest
	c.LeakTest.Growth[0].Trials = nil // they are those of the search
	c.Why = leak.String()
	f := Finding{Rule: Growth, Error: true, Container: leak.Container, Text: c.Why, Trials: c.Findings[0].Trials}
	c.Findings = slices.Insert(c.Findings, 0, f)
}

package baseline

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// leastShare is the part of its share of the traffic that a route has to keep. New routes may take the rest.
const leastShare = 0.2

// weakenings collects the findings on a test that a change has made weaker.
type weakenings []Finding

// add adds a finding on this key of the scenario file if isWeaker is true.
func (w *weakenings) add(isWeaker bool, key, format string, args ...any) {
	f := Finding{Rule: WeakerTest, Error: true, Key: key, Text: fmt.Sprintf(format, args...), Trials: []int{}}
	if isWeaker && !slices.ContainsFunc(*w, func(other Finding) bool { return other.Text == f.Text }) {
		*w = append(*w, f)
	}
}

// Weakenings returns a finding for each way in which the scenario file now tests less than the file before. Such a
// change could hide a fault, so it fails the check, and a maintainer has to accept it.
func Weakenings(before, now scenarios.File) []Finding {
	if len(before.Scenarios) == 0 { // the file is new
		return nil
	}
	var w weakenings
	was, is := trial.NewGoal(before), trial.NewGoal(now)
	for _, s := range was.Scenarios {
		w.addScenario(s, was, is)
	}
	w.addTraffic(before.Traffic, now.Traffic)
	for _, l := range was.Limits {
		_, stays := is.Before.Of(l.Container)
		isJudged := slices.ContainsFunc(is.Limits, func(other trial.Searched) bool { return other.Limit == l.Limit })
		w.add(stays && !isJudged, "tuning.limits", "the %s of %s is no longer judged", l.Resource.Name(), l.Container)
	}
	old, rules := was.Tuning.Check, is.Tuning.Check
	w.add(old.FailOnChange && !rules.FailOnChange, "check.fail_on_change", "check.fail_on_change is turned off")
	w.add(rules.AcceptedGrowth > old.AcceptedGrowth, "check.accepted_growth",
		"check.accepted_growth rises to %v", rules.AcceptedGrowth)
	isSlower := rules.MaxSpeedup < old.MaxSpeedup ||
		(old.MaxSpeedup == 0 && rules.MaxSpeedup > 0 && rules.MaxSpeedup < trial.MostSpeedup)
	w.add(isSlower && old.MaxSpeedup != 1, "check.max_speedup", "check.max_speedup may slow the leak test down")
	return w
}

// addScenario compares a scenario of the goal was with the scenario that has its name or its role in the goal is.
func (w *weakenings) addScenario(old scenarios.Scenario, was, is trial.Goal) {
	const key = "scenarios"
	now := is.Scenario(old.Name)
	if old.Name == was.Tuning.Confirm {
		now = is.Scenario(is.Tuning.Confirm)
	} else if old.Name == was.Tuning.Probe && now.Name == "" {
		now = is.Scenario(is.Tuning.Probe)
	}
	if now.Name == "" {
		w.add(true, key, "scenario %s is removed", old.Name)
		return
	}
	lastRate := func(s scenarios.Scenario) float64 { return s.Stages[len(s.Stages)-1].To }
	for _, rate := range []func(scenarios.Scenario) float64{scenarios.Scenario.PeakRate, lastRate} {
		w.add(rate(now) < rate(old), key, "the rate of scenario %s falls from %s to %s",
			now.Name, units.Rate(rate(old)), units.Rate(rate(now)))
	}
	oldTime, time := old.Duration()-old.Warmup, now.Duration()-now.Warmup
	if old.Name == was.Tuning.Confirm && was.MayGoOn(old.Name) && !is.MayGoOn(now.Name) {
		w.add(true, key, "the soak ends after %s, which turns the leak test off", units.Time(now.Duration()))
	} else {
		w.add(time < oldTime && !now.AutoLength, key, "scenario %s is judged for %s instead of %s",
			now.Name, units.Time(time), units.Time(oldTime))
	}
	for _, slo := range was.SLOs[old.Name] {
		isKept := slices.ContainsFunc(is.SLOs[now.Name], func(other scenarios.SLO) bool { return implies(other, slo) })
		w.add(!isKept, "slos", "the SLO \"%s\" is loosened or removed", slo.Text)
	}
}

// addTraffic compares the requests of two scenario files. A request is known by its method and its path.
func (w *weakenings) addTraffic(before, now scenarios.Traffic) {
	const key = "traffic.hits"
	w.add(len(before.Hits) > 0 && now.Timeout > before.Timeout, "traffic.timeout",
		"traffic.timeout rises to %s", units.Time(now.Timeout))
	for _, old := range before.Hits {
		isSame := func(h scenarios.Hit) bool { return h.Method == old.Method && h.Path == old.Path }
		stays := slices.ContainsFunc(now.Hits, func(h scenarios.Hit) bool { return isSame(h) && expectsAsMuch(h, old) })
		if share := shareOf(now.Hits, isSame); share == 0 {
			w.add(true, key, "request %s is removed, or has another path", old.Name)
		} else {
			w.add(share < leastShare*shareOf(before.Hits, isSame), key, "request %s is sent far less often", old.Name)
			hasSameBody := func(h scenarios.Hit) bool { return isSame(h) && h.Body == old.Body }
			w.add(!slices.ContainsFunc(now.Hits, hasSameBody), key, "request %s has another body", old.Name)
			w.add(!stays, key, "request %s accepts other replies", old.Name)
		}
	}
}

// shareOf returns the share of the traffic that the matching hits get.
func shareOf(hits []scenarios.Hit, matches func(scenarios.Hit) bool) float64 {
	var own, all float64
	for _, h := range hits {
		if all += h.Weight; matches(h) {
			own += h.Weight
		}
	}
	if own == 0 {
		return 0
	}
	return own / all
}

// expectsAsMuch reports whether each reply that fails the hit old also fails the hit now.
func expectsAsMuch(now, old scenarios.Hit) bool {
	isNewStatus := func(status int) bool {
		return !slices.Contains(old.Status, status) && (len(old.Status) > 0 || status/100 != 2)
	}
	isDropped := func(field scenarios.ExpectedField) bool { return !slices.Contains(now.JSON, field) }
	return !slices.Contains([]bool{
		slices.ContainsFunc(now.Status, isNewStatus),
		slices.ContainsFunc(old.JSON, isDropped),
		old.BodyContains != "" && now.BodyContains != old.BodyContains,
		old.BodyNotContains != "" && now.BodyNotContains != old.BodyNotContains,
		now.AllowLoginPage && !old.AllowLoginPage,
		now.AllowGraphQLErrors && !old.AllowGraphQLErrors,
	}, true)
}

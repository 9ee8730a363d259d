package gitops

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const day = 24 * time.Hour

// requestOf changes only the memory request of api, after two weeks of that usage.
func requestOf(now, next int64, saving float64) trial.Proposal {
	p := proposalOf("api", 1000)
	p.Values[0].Now, p.Values[0].New, p.Saving = now<<20, next<<20, &saving
	p.Usage = []trial.LiveUse{{Limit: p.Values[0].Limit, Kind: trial.LiveUsage, Amount: next << 20, Covers: 14 * day}}
	return p
}

func TestAChangeIsWorthItsRollout(t *testing.T) {
	const made, minor = "has the new values of 1 workload", "Not worth a rollout: 1 workload"
	c := cloneOfThree(t)
	c.MinSaving = DefaultMinSaving
	c.week(minor, requestOf(1000, 200, 4))
	young := requestOf(1000, 200, 6)
	young.Usage[0].Covers = 3 * day
	c.week("shorter than a week", young)
	c.week(made, requestOf(1000, 200, 6))
	c.run("merge -q sizes")

	small := requestOf(200, 230, -1)
	c.week(minor, small)
	small.BelowMinimum = true
	c.week(made, small)
	c.week(made, requestOf(200, 600, -3))
	c.run("merge -q sizes")

	lower := requestOf(600, 200, 6)
	lower.Made = time.Now().Add(21 * day)
	c.week("raised it less than four weeks ago", lower)
	lower.Made = time.Now().Add(28 * day)
	c.week(made, lower)
	c.Allow = append(c.Allow, apply.AllowEarly)
	c.week(made, requestOf(600, 200, 6))
}

func TestATestedChangeIsWorthItsRolloutToo(t *testing.T) {
	c := cloneOfThree(t)
	c.MinSaving = DefaultMinSaving
	c.Allow = append(c.Allow, apply.AllowResources) // a price needs a CPU request, which the manifests lack
	priced := func(r *reports.Run) {
		r.Goal.Tuning.Prices = scenarios.DefaultPrices()
		r.Goal.Before[0].CPURequest, r.Result.Result.Settings[0].CPURequest = 100, 100
	}
	small := reportOf(t, "web", 800, priced)
	must(t, Apply(t.Context(), c.Config, []string{small, reportOf(t, "api", 1400, priced)}))
	if got := c.git("log --format=%s main..sizes"); strings.Contains(got, "web") || !strings.Contains(got, "api") {
		t.Errorf("only the raise is worth a commit:\n%s", got)
	}
	c.run("merge -q sizes")
	c.week("a load test confirmed 800Mi", proposalOf("web", 200))
	fleet := c.Config
	fleet.OfMany = true
	if must(t, Apply(t.Context(), fleet, []string{small})); c.git("log --format=%s main..sizes") != "" {
		t.Error("the only test of a fleet got a commit")
	}
	must(t, Apply(t.Context(), c.Config, []string{small}))
	if got := c.git("log --format=%s main..sizes"); !strings.Contains(got, "web") {
		t.Errorf("the one test that the user has named is missing:\n%s", got)
	}
}

func TestATestThatChangesNothingIsRecordedOnce(t *testing.T) {
	c := cloneOfThree(t)
	same := []string{reportOf(t, "web", 1000)}
	must(t, Apply(t.Context(), c.Config, same))
	c.run("merge -q sizes", "branch -d sizes")
	if must(t, Apply(t.Context(), c.Config, same)); c.git("branch --list sizes") != "" {
		t.Error("it was recorded again")
	}
	c.week("a load test confirmed 1000Mi", proposalOf("web", 200))
}

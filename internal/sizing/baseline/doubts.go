package baseline

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Memory may grow by fasterGrowth times as much as in the baseline, and by hourlyGrowth of its size on top: 5% in ten minutes.
const fasterGrowth, hourlyGrowth = 1.5, 0.3

// blindGrowth is allowed while the baseline is still to be measured.
const blindGrowth = float64(30 * scenarios.MiB)

// growthAllowed lacks the containers whose growth the baseline did not measure.
func (g Goal) growthAllowed() map[string]float64 {
	allowed := map[string]float64{}
	if g.Baseline == nil && g.BaselineFollows {
		for _, c := range g.Before {
			allowed[c.Container] = blindGrowth
		}
	}
	for _, t := range Comparable(g.Baseline) {
		for _, was := range t.Verdict.Growth {
			for _, c := range replicas(t.Observation, was.Container) {
				if t.Step.Soak() && was.Metric == metric.MemoryUse && was.PerHour != nil && c.WorkingSet != nil {
					allowed[c.Container] = max(allowed[c.Container], fasterGrowth*max(*was.PerHour, 0)+hourlyGrowth*float64(*c.WorkingSet))
				}
			}
		}
	}
	return allowed
}

// compareGrowth judges the soaks. If one has settled, only steady growth in another is a doubt.
func (c *Check) compareGrowth(g Goal, trials []trial.Trial) (doubt string) {
	settled := false
	for _, t := range Comparable(trials) {
		if !t.Step.Soak() {
			continue
		}
		t.Step.GrowthAllowed = g.growthAllowed()
		growing := trial.UnsettledIn(g.Goal, t.Step, t.Observation)
		if len(growing) == 0 {
			settled, doubt = true, ""
		}
		for _, u := range growing {
			if u.IsNewLeak(t.Step, t.Observation.Window) {
				c.find(Growth, true, u.Container, u.String()+"; that is faster than in the baseline", []trial.Trial{t})
				return ""
			} else if u.Steady || !settled {
				doubt = u.String() + ". To tell whether that is a new leak, the soak needs \"for: auto\" and more time (--max-time)"
			}
		}
	}
	return doubt
}

// mustSee is the change for the worse that a check should be able to rule out; 0: it need not.
func mustSee(d Difference) float64 {
	return map[string]float64{"p99 response time": 1, "CPU per hit": 0.3, "working set": 0.3}[d.Metric]
}

// unseen names the regressions that the trials can't rule out, and how long a run could; "" if there are none. The noise of a mean falls
// with the root of the number of trials.
func unseen(all []Difference, trials []trial.Trial) string {
	var hidden []string
	longer, took := 1.5, time.Duration(0)
	for _, d := range all {
		if most := (1+d.Change)*(1+d.SmallestWorse) - 1; mustSee(d) > 0 && most > mustSee(d) {
			hidden = append(hidden, fmt.Sprintf("%s may be up to %s worse", d.Name(), d.Size(most)))
			longer = max(longer, math.Pow(math.Log1p(max(most, d.SmallestWorse))/math.Log1p(mustSee(d)), 2))
		}
	}
	if hidden == nil {
		return ""
	}
	for _, t := range trials {
		took += t.Elapsed
	}
	needed := "more than a day"
	if all := longer * float64(took); all < float64(24*time.Hour) {
		needed = "about " + units.Time((time.Duration(all) + defaultTime).Round(time.Minute))
	}
	return fmt.Sprintf("The trials varied too much: %s. To rule that out, the baseline and the check each need %s (--max-time)", strings.Join(hidden, ", and "), needed)
}

// wantsMore is true if more trials than usual are worth their time. A baseline gets them only if the user has allowed extra time.
func (g Goal) wantsMore(trials []trial.Trial) bool {
	if len(Comparable(trials)) < len(trials) {
		return false
	}
	extra := g.MaxTime > DefaultTime(g)
	if g.Baseline == nil {
		return extra && unseen(Compare(trials, trials).Differences, nil) != ""
	}
	all := Compare(g.Baseline, trials).Differences
	return (extra || len(trials) < 2*mostTrials) && unseen(all, nil) != "" && !slices.ContainsFunc(all, func(d Difference) bool { return d.Worse })
}

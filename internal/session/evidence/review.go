package evidence

import (
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Review compares the values that a search has found with the readings of production. It returns the warnings and
// notes for the result, and a doubt if production contradicts the trials.
func (c *Collector) Review(trials []trial.Trial, result trial.Result) live.Review {
	return c.Live.Review(live.Tested{
		Trials:  trials,
		Values:  result.Settings,
		Scaled:  result.Replicas > 0,
		Heavier: c.describeMissingRoutes(),
	})
}

// describeMissingRoutes returns a sentence that names production's routes that the test does not send to. Those may
// explain why the test is lighter than production. It returns "" if no such route is known.
func (c *Collector) describeMissingRoutes() string {
	if c.traffic == nil {
		return ""
	}
	missing := c.traffic.Missing(c.tested.File.Traffic.Hits)
	if len(missing) == 0 {
		return ""
	}
	return "It lacks " + strings.Join(missing, ", ") + ": add those that are safe to send to " + c.tested.FilePath
}

// DescribeCPUPerRequest returns a sentence with the CPU time of one request in the soak and in a live Pod. It returns
// "" if either time is not known.
func (c *Collector) DescribeCPUPerRequest(goal trial.Goal, trials []trial.Trial) string {
	var testedCPU, testedRate, liveCPU float64
	for _, l := range goal.Limits {
		if soak := policy.LightestSoak(trials, l.Limit); l.Resource == trial.CPU && soak.Rate > 0 {
			testedCPU += soak.Amount
			liveCPU += float64(c.Live.Median(l.Limit).Amount)
			testedRate = soak.Rate
		}
	}
	isLiveKnown := liveCPU != 0 && c.Live.Rate != 0
	if !isLiveKnown || testedRate == 0 {
		return ""
	}
	return fmt.Sprintf("a request costs %s in CPU time in the test, and %s in a live Pod",
		formatCPUPerRequest(testedCPU, testedRate), formatCPUPerRequest(liveCPU, c.Live.Rate))
}

// formatCPUPerRequest returns the CPU time of one request, followed by the rate in requests per second.
func formatCPUPerRequest(millicores, rate float64) string {
	each := time.Duration(millicores / rate * float64(time.Millisecond))
	return fmt.Sprintf("%s at %s", units.Time(each), units.Rate(rate))
}

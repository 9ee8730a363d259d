package trial

import (
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// CheckEnoughHits returns an error if a scenario sends too few requests to judge one of its SLOs. No trial of that
// scenario could pass, however often it ran.
func (g Goal) CheckEnoughHits() error {
	first := g.Fitted(nil)
	for _, s := range g.Warming(leastWarmup).Scenarios { // the shortest warm-up leaves most requests to judge
		if s.Name == g.Tuning.Probe {
			s = first.Scenario(s.Name)
		}
		sends := judgedHits(s)
		for _, slo := range g.SLOs[s.Name] {
			needs := hitsToJudge(slo)
			if slo.Derived || sends == 0 || sends >= needs { // a scenario without a rate leaves it to a load command
				continue
			}
			remedy := `raise its rate, lengthen it, or give it "for: auto"`
			if s.AutoLength {
				remedy = "raise its rate, or take a lower percentile"
			}
			return fmt.Errorf("the SLO %q needs %d requests, and scenario %s sends %d in the %s after its warm-up: %s",
				slo.Text, needs, s.Name, sends, units.Time(s.Duration()-s.Warmup), remedy)
		}
	}
	return nil
}

// hitsToJudge returns the fewest requests by which an SLO can be judged. It is 0 for an SLO that is not on requests.
func hitsToJudge(slo scenarios.SLO) int {
	switch {
	case slo.Metric == metric.ResponseTime:
		return int(math.Ceil(tailHits/(1-slo.Quantile) - 1e-6))
	case slo.Metric.OfHits():
		return ratioHits
	}
	return 0
}

// judgedHits returns how many requests a scenario plans after its warm-up.
func judgedHits(s scenarios.Scenario) int {
	const slices = 10_000
	slice := (s.Duration() - s.Warmup) / slices
	var hits float64
	for i := range time.Duration(slices) {
		hits += s.RateAt(s.Warmup+i*slice+slice/2) * slice.Seconds()
	}
	return int(math.Round(hits))
}

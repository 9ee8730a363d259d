package subject

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ProductionRate is the value of Config.Rate that asks for the peak rate of the live workload.
const ProductionRate = "production"

// multipleRate matches 5x, and 5x20/s, which also says what production's peak is.
var multipleRate = regexp.MustCompile(`^(\d+(?:\.\d+)?) *[xX×] *(.*)$`)

// largestFactor bounds the multiple of a peak, and so the number of copies.
const largestFactor = 100

// splitRate returns the factor in c.Rate and the rate that it multiplies. The factor is 0 for a plain rate, and the
// rate is empty if the factor is to multiply production's peak.
func (c Config) splitRate() (factor float64, rate string) {
	parts := multipleRate.FindStringSubmatch(c.Rate)
	if parts == nil {
		return 0, c.Rate
	}
	if factor, _ = strconv.ParseFloat(parts[1], 64); factor < 1 || factor > largestFactor { // it matched as a number
		return 0, c.Rate
	}
	return factor, parts[2]
}

// asksForPeak reports whether the run takes production's peak from Prometheus.
func (c Config) asksForPeak() bool {
	factor, rate := c.splitRate()
	return rate == ProductionRate || (factor > 0 && rate == "")
}

// readPeak returns production's peak and the Pods that share it. Unless the user has asked for Prometheus, a launch
// does without: it then returns a rate of 0, and the scenario file or the logs have to know the peak.
func (r *Reader) readPeak(ctx context.Context, w scenarios.Workload) (rate float64, replicas int, err error) {
	r.FindPrometheus(ctx, w)
	rate, replicas, err = r.Production().ReadPeakRate(ctx, w, r.TestsCopy(w), r.Tell)
	_, given := r.splitRate()
	namedPrometheus := r.Prometheus.URL != "" && !r.Discovery.Found
	if err != nil && given != ProductionRate && !namedPrometheus {
		return 0, w.Replicas, nil
	}
	return rate, replicas, err
}

// multiplyForLaunch gives the subject the load of a launch, if c.Rate is a multiple.
func (c Config) multiplyForLaunch(s *Subject) error {
	factor, _ := c.splitRate()
	if factor == 0 {
		return nil
	}
	if s.File.PeakRate() == 0 || slices.Contains(s.File.Traffic.Assumed, scenarios.AssumedRate) {
		return fault.BadInput(fmt.Errorf("--rate %s multiplies production's peak, which is not known; "+
			"add --prometheus-url, or write the peak after the factor, as in --rate %vx20/s", c.Rate, factor))
	}
	s.Launch = &trial.Launch{Factor: factor, Rate: factor * s.File.PeakRate()}
	s.File = s.File.WithPeak(s.Launch.Rate)
	return nil
}

// ConfirmRate marks the rate of t as one that the user has given.
func ConfirmRate(t *scenarios.Traffic) {
	t.Assumed = without(t.Assumed, scenarios.AssumedRate)
	t.RateAccepted = false
}

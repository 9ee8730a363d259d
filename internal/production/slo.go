package production

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// slo is the value that an SLO bounds. needs says what Prometheus lacks to judge it; "": nothing.
func (p *period) slo(ctx context.Context, slo scenarios.SLO) (value float64, needs string) {
	if slo.Request != "" {
		return math.NaN(), "an SLO that is a query for the request " + slo.Request + " alone"
	}
	switch slo.Metric {
	case metric.ResponseTime:
		return p.responseTime(ctx, slo)
	case metric.ErrorRatio:
		return p.errorRatio(ctx)
	case metric.ThroughputRate: // a server can count only what reached it
		failed, needs := p.errorRatio(ctx)
		return 1 - failed, needs
	case metric.ThrottledRatio:
		value, needs = p.throttled(ctx), "the kubelets' series of throttling"
	case metric.MemoryUse:
		value, needs = p.ofLimit(ctx, trial.Memory, "max(max_over_time(container_memory_working_set_bytes{%s}[%s]))"), "a memory limit, and the kubelets' series"
	case metric.CPUUse:
		value, needs = p.ofLimit(ctx, trial.CPU, "1000 * max(rate(container_cpu_usage_seconds_total{%s}[%s]))"), "a CPU limit, and the kubelets' series"
	default:
		extreme := map[bool]string{true: "min(", false: "max("}[slo.AtLeast]
		value, needs = p.worst(ctx, extreme+slo.Query+"\n)", slo.AtLeast), "a result of its query"
	}
	return unlessKnown(value, needs)
}

func unlessKnown(value float64, needs string) (float64, string) {
	if math.IsNaN(value) {
		return value, needs
	}
	return value, ""
}

const needsHistogram = "a histogram of response times: name it with --request-histogram"

// responseTime is not judged if the SLO lies inside the bucket of the quantile: Prometheus only draws a line through that bucket.
func (p *period) responseTime(ctx context.Context, slo scenarios.SLO) (seconds float64, needs string) {
	s := p.judged
	if s.buckets == "" {
		return math.NaN(), needsHistogram
	}
	buckets := fmt.Sprintf("sum by (le) (rate(%s{%s}[%s]))", s.buckets, s.matchers, p.window())
	seconds = s.unit.Seconds() * p.worst(ctx, fmt.Sprintf("histogram_quantile(%g, %s)", slo.Quantile, buckets), false)
	all := p.series(ctx, buckets)
	switch {
	case len(all) < 2 && s.enable != "":
		return math.NaN(), fmt.Sprintf("the buckets of %s: turn on %s", s.buckets, s.enable)
	case len(all) < 2:
		return math.NaN(), fmt.Sprintf("the series %s, or another histogram: name it with --request-histogram", s.buckets)
	case math.IsNaN(seconds):
		return seconds, "requests since the rollout"
	}
	below, above := bucketOf(seconds, all, s.unit.Seconds())
	if bound := slo.Time.Seconds(); below*(1+rounding) < bound && bound*(1+rounding) < above {
		return seconds, fmt.Sprintf("a bucket of %s that ends at %g s", s.buckets, bound)
	}
	if math.IsInf(above, 1) { // it is longer than the end of the last bucket, which "<=" would let pass
		seconds *= 1 + rounding
	}
	return seconds, ""
}

// rounding allows for a bound that was converted between units.
const rounding = 1e-9

// bucketOf returns the ends of the bucket that holds a quantile. For one above the last bucket, Prometheus returns the end of that.
func bucketOf(seconds float64, buckets []prometheus.Series, unit float64) (below, above float64) {
	above = math.Inf(1)
	for _, b := range buckets {
		end, err := strconv.ParseFloat(b.Labels["le"], 64)
		switch end *= unit; {
		case err != nil:
		case end <= seconds*(1+rounding):
			below = max(below, end)
		default:
			above = min(above, end)
		}
	}
	return below, above
}

// errorRatio is known only if the metric has a status: without one, failures look like successes.
func (p *period) errorRatio(ctx context.Context) (ratio float64, needs string) {
	if p.judged.counter == "" {
		return math.NaN(), needsHistogram
	}
	counted := p.judged
	failed := p.failedRates(ctx, counted)
	if len(failed) == 0 { // some libraries have the status on a counter of its own
		counted.counter = strings.Replace(counted.counter, "request_duration_seconds_count", "requests_total", 1)
		counted.statuses = httpStatus("code", "status", "status_code")
		failed = p.failedRates(ctx, counted)
	}
	if len(failed) == 0 {
		return math.NaN(), fmt.Sprintf("a label with the status code on %s, such as code or status", p.judged.counter)
	}
	return unlessKnown(p.worst(ctx, fmt.Sprintf("(sum(%s) or vector(0)) / %s", strings.Join(failed, " or "), counted.RateQuery(Window(p.span.Step))), false),
		"requests since the rollout")
}

// failedRates has PromQL for each status label that the counter has.
func (p *period) failedRates(ctx context.Context, s Source) (all []string) {
	for _, status := range s.statuses {
		if p.err != nil {
			break
		}
		var has bool
		if has, p.err = s.has(ctx, p.history, prometheus.Matches(status.label, status.known), p.span); has {
			all = append(all, fmt.Sprintf("rate(%s{%s,%s}[%s])", s.counter, s.matchers, prometheus.Matches(status.label, status.failed), p.window()))
		}
	}
	return all
}

// misses is false for a value that is not known.
func misses(slo scenarios.SLO, value float64) bool {
	bound := slo.Value
	if slo.Metric == metric.ResponseTime {
		bound = slo.Time.Seconds()
	}
	return slo.Strict && value == bound || slo.AtLeast && value < bound || !slo.AtLeast && value > bound
}

package production

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

// period is the time before a change, or after it. Its figures are NaN if they are not known. The first error stays, and ends all reading.
type period struct {
	*Reader
	span     prometheus.Span
	settings trial.Settings
	// otherRevisions are left out of kills, restarts and evictions.
	otherRevisions []string
	err            error
}

func (p *period) window() string { return prometheus.Range(Window(p.span.Step)) }

func (p *period) series(ctx context.Context, query string) (all []prometheus.Series) {
	if p.err == nil && query != "" {
		all, p.err = p.history(ctx, query, p.span)
	}
	return all
}

func (p *period) values(ctx context.Context, query string) []float64 {
	return prometheus.Sum(p.series(ctx, query), p.span)
}

// rates are those of all Pods together.
func (p *period) rates(ctx context.Context) []float64 {
	if p.source.Name == "" {
		return nil
	}
	return p.values(ctx, p.source.RateQuery(Window(p.span.Step)))
}

// cpuPerHit is all CPU time over all hits, at the instants that have both.
func (p *period) cpuPerHit(ctx context.Context, rates []float64) float64 {
	cores := p.values(ctx, fmt.Sprintf(`sum(max by (pod,container) (rate(container_cpu_usage_seconds_total{%s,image!=""}[%s])))`, p.containers(), p.window()))
	used, hits := 0.0, 0.0
	for i, rate := range rates {
		if !math.IsNaN(rate + cores[i]) {
			used, hits = used+cores[i], hits+rate
		}
	}
	if hits == 0 {
		return math.NaN()
	}
	return used / hits
}

// increase is how much the counters rose in all. A counter that falls has begun again at 0. One that appears later than the others
// is of a new Pod, and began at 0 too.
func increase(all []prometheus.Series) float64 {
	if len(all) == 0 {
		return math.NaN()
	}
	sum := 0.0
	for _, s := range all {
		last := 0.0
		if s.First == 0 {
			last = s.Values[0]
		}
		for _, v := range s.Values {
			switch {
			case math.IsNaN(v):
				continue
			case v < last:
				sum += v
			default:
				sum += v - last
			}
			last = v
		}
	}
	return sum
}

// larger is the larger of what is known.
func larger(a, b float64) float64 { return quantile([]float64{a, b}, 1) }

// worst is what an expression stayed within at 99% of the instants: the busiest hour of a day counts, and one bad scrape in a week does not.
func (p *period) worst(ctx context.Context, query string, smallest bool) float64 {
	if smallest {
		return quantile(p.values(ctx, query), 0.01)
	}
	return quantile(p.values(ctx, query), 0.99)
}

// throttled is that of the most throttled container. Without a CPU limit none can be.
func (p *period) throttled(ctx context.Context) float64 {
	for _, c := range p.settings {
		if c.CPULimit > 0 {
			return p.worst(ctx, fmt.Sprintf("max((rate(container_cpu_cfs_throttled_periods_total{%[1]s}[%[2]s]) / rate(container_cpu_cfs_periods_total{%[1]s}[%[2]s]) >= 0)"+
				" unless on (pod) (time() - container_start_time_seconds{%[1]s} < %[3]d))", p.containers(), p.window(), int(Window(p.span.Step).Seconds())+60), false)
		}
	}
	return 0
}

// ofLimit is the largest use over its limit. The query has places for the matchers and the window.
func (p *period) ofLimit(ctx context.Context, resource trial.Resource, query string) float64 {
	most := math.NaN()
	for _, c := range p.settings {
		if limit := p.settings.Limit(trial.Limit{Container: c.Container, Resource: resource}); limit > 0 {
			matchers := p.Workload.Pods() + "," + prometheus.Is("container", c.Container)
			most = larger(most, p.worst(ctx, fmt.Sprintf(query, matchers, p.window()), false)/float64(limit))
		}
	}
	return most
}

// between is the part of the reader's history from one time to another.
func (r *Reader) between(from, to time.Time, settings trial.Settings) *period {
	step := stepFor(to.Sub(from))
	return &period{Reader: r, settings: settings, span: prometheus.Span{From: from.Add(step - 1).Truncate(step), To: to.Truncate(step), Step: step}}
}

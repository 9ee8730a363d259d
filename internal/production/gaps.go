package production

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// leastCoverage is the share of the time since the rollout that "holds" has to rest on. It leaves room for a restart of Prometheus.
const leastCoverage = 0.8

// gaps names the first metric that covers too little of the period; "" if all cover enough.
func (p *period) gaps(ctx context.Context, slos []scenarios.SLO) string {
	type needed struct{ name, query string }
	all := []needed{{"the Pods' usage", p.PodsQuery()}}
	for _, s := range []Source{p.source, p.judged} {
		if s.Name != "" {
			all = append(all, needed{"the requests", s.RateQuery(Window(p.span.Step))})
		}
	}
	for _, slo := range slos {
		if s := p.judged; slo.Metric == metric.ResponseTime && s.buckets != "" {
			all = append(all, needed{"the response times", fmt.Sprintf(`%s{%s,le="+Inf"}`, s.buckets, s.matchers)})
		} else if slo.Query != "" {
			all = append(all, needed{"the query of " + slo.Text, slo.Query})
		}
	}
	for _, m := range slices.Compact(all) {
		seen := slices.DeleteFunc(p.values(ctx, "count("+m.query+"\n)"), math.IsNaN) // which counts the 0/0 of an idle night too
		if share := float64(len(seen)) / float64(p.span.Len()); share < leastCoverage {
			return fmt.Sprintf("Prometheus has %s for %s of the time since the rollout; a verdict needs %s",
				m.name, units.Percent(share), units.Percent(leastCoverage))
		}
	}
	return ""
}

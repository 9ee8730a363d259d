package scenarios

import (
	"fmt"
	"regexp"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// requestSLOLine splits "checkout p99 < 1s" into the name and the rest.
var requestSLOLine = regexp.MustCompile(`^[ \t]*([A-Za-z0-9._-]+):?[ \t]+([A-Za-z_]+[0-9.]*\s*[<>].*)$`)

func parseRequestSLO(request, rest string) (SLO, error) {
	slo, err := ParseSLO(rest)
	if err != nil {
		return SLO{}, err
	}
	slo.Request = request
	slo.Text = request + " " + slo.Text
	if slo.Metric != metric.ResponseTime && slo.Metric != metric.ErrorRatio {
		return SLO{}, fmt.Errorf("%q: an SLO on one request bounds a percentile, such as p99, or errors", slo.Text)
	}
	return slo, nil
}

// IsOverall reports whether the SLO bounds that quantile of the response times of all requests together.
func (s SLO) IsOverall(quantile float64) bool {
	return s.Metric == metric.ResponseTime && s.Quantile == quantile && s.Request == ""
}

// Resolve returns the SLO with the Share of the request that it names. It fails if the traffic has no such request.
func (t Traffic) Resolve(slo SLO) (SLO, error) {
	if slo.Request == "" || len(t.Command) > 0 { // a command names its requests when it sends them
		return slo, nil
	}
	var all, own float64
	for _, h := range t.Hits {
		all += h.Weight
		if h.Name == slo.Request {
			own = h.Weight
		}
	}
	if own == 0 {
		names := lists.Map(t.Hits, func(h Hit) string { return h.Name })
		return slo, fmt.Errorf("%q: no request is called %q; %s", slo.Text, slo.Request, suggest(slo.Request, names))
	}
	slo.Share = own / all
	return slo, nil
}

// finishRequestSLOs resolves the SLOs of the file and of its scenarios.
func (r *reader) finishRequestSLOs(d *draft) {
	resolve := func(slos []SLO) {
		for i := range slos {
			var err error
			if slos[i], err = d.Traffic.Resolve(slos[i]); err != nil && r.sound(&d.Traffic.Hits) {
				r.problem(r.at(&slos[i]), "%s", err)
			}
			if slos[i].Request != "" && d.Workload.Kind == Simulated {
				r.problem(r.at(&slos[i]), "a simulated workload does not tell requests apart; remove the name")
			}
		}
	}
	resolve(d.SLOs)
	for _, s := range d.Scenarios {
		resolve(s.SLOs)
	}
}

package reports

import (
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// measuredBesideSLOs returns a sentence with the response times and errors of the last soak, each beside its SLO, so
// that the first screen shows how close the verdict was. It returns "" unless a search has confirmed its values, or a
// check has completed a soak.
func measuredBesideSLOs(r Run) string {
	t, _ := deciding(r)
	p99, isMeasured := t.Observation.Load.Quantile(0.99)
	if !isMeasured || !t.Observation.Complete || (r.Check == nil && !(r.searches() && r.result().Verified)) {
		return ""
	}
	var times, others []string
	for _, m := range t.Verdict.Margins {
		switch {
		case m.Met == nil || !m.Metric.OfHits():
		case m.Metric == metric.ResponseTime:
			times = append(times, m.Summary())
		default:
			others = append(others, m.Summary())
		}
	}
	if len(times) == 0 {
		times = []string{"p99 " + units.Time(p99.Time) + " (no SLO)"}
	}
	return fmt.Sprintf("Trial %d measured %s.", t.Number, clean(strings.Join(append(times, others...), ", ")))
}

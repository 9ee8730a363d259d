package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
)

// manifest changes the autoscaler h, which was read as present, to s. Metrics that were not played stay as they are.
func (c Config) manifest(h autoscaling.HPA, present, s Settings) (*autoscaling.Patch, error) {
	h.Min, h.Max, h.Behavior = s.Min, s.Max, s.Behavior
	if h.ByKEDA() && s.Min == present.Min { // its 1 may stand for scaling to zero
		h.Min = 0
	}
	takeOver := s.Forecast() != nil && !h.ByKEDA()
	var metrics []autoscaling.Metric
	for i, written := range h.Metrics {
		played := func(m Metric) bool { return m.index == i && m.Kind != Ahead }
		if slices.ContainsFunc(present.Metrics, func(m Metric) bool { return m.index == i && m.Kind == Ahead }) {
			continue
		}
		at := slices.IndexFunc(s.Metrics, played)
		if at >= 0 && s.Metrics[at].reactive() {
			written = written.WithTarget(s.Metrics[at].Target * cmp.Or(s.Metrics[at].rate.Factor, 1))
		}
		if takeOver {
			var ok bool
			if written, ok = written.AsTrigger(); !ok && at >= 0 && s.Metrics[at].Kind == Total {
				if c.QueryGuessed { // a wrong one would never scale out
					return nil, fmt.Errorf("KEDA needs a query in place of the metric %s; give the PromQL for your requests per second with --rate-query", written.Name)
				}
				written = autoscaling.RateTrigger(c.Address, c.Query, s.Metrics[at].Target)
			} else if !ok {
				return nil, fmt.Errorf("a ScaledObject would take over the HPA, and lose its metric %s", written.Name)
			}
		}
		metrics = append(metrics, written)
	}
	for _, m := range s.Metrics {
		if m.Forecast != nil {
			metrics = append(metrics, c.trigger(m, h, present))
		}
	}
	if h.Metrics = metrics; takeOver {
		return c.Snapshot.TakenOver(h), nil
	}
	return c.Snapshot.Rewritten(h), nil
}

// trigger asks the Prometheus of the reactive trigger if there is one, with its credentials and its query.
func (c Config) trigger(m Metric, h autoscaling.HPA, present Settings) autoscaling.Metric {
	t := autoscaling.RateTrigger(c.Address, m.Forecast.Query(c.Query), m.Target)
	if own := rateTrigger(h, present); own != nil {
		reactive := h.Metrics[own.index].Written
		metadata, query := maps.Clone(object(reactive, "metadata")), queryOf(reactive)
		if strings.Contains(query, "#") { // it may end with a comment
			query += "\n"
		}
		if own.rate.Factor != 1 { // a forecast is always per second
			query = fmt.Sprintf("(%s) / %g", query, own.rate.Factor)
		}
		metadata["query"], metadata["threshold"] = m.Forecast.Query("sum("+query+")"), text(t.Written, "metadata", "threshold")
		t.Written = maps.Clone(reactive)
		t.Written["metadata"] = metadata
	}
	t.Written["name"] = triggerPrefix + string(m.Forecast.Method)
	return t
}

// rateTrigger is the trigger of h that asks Prometheus for the rate of all Pods; nil if it has none.
func rateTrigger(h autoscaling.HPA, present Settings) *Metric {
	for _, m := range present.Metrics {
		if m.Kind == Total && h.Metrics[m.index].Written["type"] == "prometheus" {
			return &m
		}
	}
	return nil
}

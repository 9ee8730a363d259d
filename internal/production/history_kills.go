package production

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// exported is what Prometheus puts before a label of a series if the scraped Pod has that label too.
	exported = "exported_"

	// Each metric begins with ofContainer. For a native sidecar it begins with ofInitContainer.
	ofContainer     = "kube_pod_container_"
	ofInitContainer = "kube_pod_init_container_"
	restartsMetric  = "status_restarts_total"
	lastEndMetric   = "status_last_terminated_reason"
	limitsMetric    = "resource_limits"
)

// readKills asks kube-state-metrics. A workload without its series is not taken for one that was never killed.
func (r historyReader) readKills(ctx context.Context, b batch) {
	for _, prefix := range []string{"", exported} {
		restarts := r.askState(ctx, b, prefix, "max_over_time("+ofContainer+restartsMetric+"{%[1]s}[1d])", oneDay)
		ends := r.askState(ctx, b, prefix, "max_over_time("+ofContainer+lastEndMetric+"{%[1]s}[1d])", oneDay)
		for _, w := range b {
			restarted := func(s prometheus.Series) bool { return quantile(s.Values, 1) > 0 }
			if len(ends[w].series) == 0 && slices.ContainsFunc(restarts[w].series, restarted) {
				w.lacksKills(lastEndMetric)
			}
		}
		r.readEnds(ctx, lists.Filter(b, func(w *member) bool { return len(ends[w].series) > 0 }), prefix)
		b = lists.Filter(b, func(w *member) bool { return len(restarts[w].series)+len(ends[w].series) == 0 })
	}
	for _, w := range b {
		w.lacksKills(restartsMetric)
	}
}

func (w *member) lacksKills(metric string) {
	w.Blind = cmp.Or(w.Blind, "earlier OOM kills are not known: let Prometheus keep "+ofContainer+metric+
		" of kube-state-metrics")
}

// askState asks a query about containers for native sidecars too. It notes a failure in the histories.
func (r historyReader) askState(ctx context.Context, b batch, prefix, query string, step time.Duration,
) map[*member]answer {
	query = "max by (" + stateLabels(prefix) + ") ((" + query + ") or (" +
		strings.ReplaceAll(query, ofContainer, ofInitContainer) + "))"
	answers := r.ask(ctx, b, podQuery{query, r.span(step), prefix})
	for w, a := range answers {
		if a.err != nil {
			w.Blind = "earlier OOM kills are not known: " + unanswered("answer", a.err)
		}
	}
	return answers
}

func stateLabels(prefix string) string { return prefix + strings.Join(podLabels(), ","+prefix) }

// readEnds finds the hours with a kill. The reason of the last end stays for as long as the Pod does, so a restart has
// to confirm it. The lowest limit is the one before a resize.
func (r historyReader) readEnds(ctx context.Context, b batch, prefix string) {
	const oom = ofContainer + lastEndMetric + `{%[1]s,reason="OOMKilled"}`
	kills := r.askState(ctx, b, prefix, "max_over_time("+oom+"[1h]) > 0"+
		" unless on ("+stateLabels(prefix)+") changes("+ofContainer+restartsMetric+"{%[1]s}[65m]) == 0", time.Hour)
	b = lists.Filter(b, func(w *member) bool { return len(kills[w].series) > 0 })
	const memoryLimits = ofContainer + limitsMetric + `{%[1]s,resource="memory"}`
	limits := r.askState(ctx, b, prefix, "min_over_time("+memoryLimits+"[70m])", time.Hour)
	for _, w := range b {
		for _, killed := range kills[w].series {
			limit, _ := lists.Find(limits[w].series, func(s prometheus.Series) bool {
				return maps.Equal(s.Labels, killed.Labels)
			})
			w.addKills(killed, limit, r.span(time.Hour))
		}
	}
}

// addKills has the amount 0 if the container had no limit, or if Prometheus lacks it.
func (w *member) addKills(killed, limit prometheus.Series, hours prometheus.Span) {
	for i := killed.First; i < killed.End(); i++ {
		if math.IsNaN(killed.At(i)) {
			continue
		}
		kill := trial.LiveUse{Limit: memoryOf(killed.Labels["container"]), Kind: trial.LiveKilled, Source: inPrometheus}
		if kill.Ago = hours.To.Sub(hours.At(i)); isBytes(limit.At(i)) {
			kill.Amount = int64(limit.At(i))
		} else {
			w.Blind = cmp.Or(w.Blind,
				"it was OOM-killed without a limit, or Prometheus lacks "+ofContainer+limitsMetric)
		}
		w.Peaks = append(w.Peaks, kill)
	}
}

package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

const (
	month = 30 * 24 * time.Hour
	// step is enough for a rate that is the mean of two minutes.
	step = time.Minute
)

// ask reads a history that ends now. Prometheus itself takes care of counters that begin again.
func (c Config) ask(ctx context.Context, history prometheus.History, w production.Workload, now time.Time) (h replay.History, query string, err error) {
	if w.Namespace == "" && c.RateQuery == "" {
		return h, "", fault.BadInput(errors.New("the manifest names no namespace, so its metrics can't be found; give -n, or --rate-query"))
	}
	span := prometheus.Last(cmp.Or(c.Since, month), now, step)
	source, err := production.Metrics{Prometheus: c.Prometheus, RateQuery: c.RateQuery, Histogram: c.Histogram}.FindSource(ctx, w, span)
	if err != nil {
		return h, "", err
	}
	rates, err := source.Rate(ctx, history, span)
	if err != nil {
		return h, "", err
	}
	// A mean over a window belongs to its middle.
	if h.Rate = seriesOf(rates, span, production.Window(step)/2); len(h.Rate.Samples) == 0 {
		return h, "", fmt.Errorf("the query %s has no result since %s; give another with --rate-query", source.RateQuery(production.Window(step)), span.From.UTC().Format(time.RFC3339))
	}
	h.Notes = append(h.Notes, "the requests per second are read from "+source.RateQuery(production.Window(step)))
	if first := time.Unix(h.Rate.Samples[0].At, 0); first.Sub(span.From) > time.Hour {
		h.Notes = append(h.Notes, "Prometheus has no rate before "+first.UTC().Format(time.RFC3339))
	}
	for _, q := range c.replicasQueries(w) {
		all, err := history(ctx, q, span)
		if err != nil {
			return h, "", err
		}
		if h.Replicas = seriesOf(prometheus.Sum(all, span), span, 0); len(h.Replicas.Samples) > 0 {
			break
		}
	}
	return h, source.RateQuery(time.Minute), nil
}

// replicasQueries are tried in turn: what kube-state-metrics knows, then the Pods that kubelets saw.
func (c Config) replicasQueries(w production.Workload) []string {
	if c.ReplicasQuery != "" {
		return []string{c.ReplicasQuery}
	}
	metric := map[string]string{"Deployment": "kube_deployment_spec_replicas", "StatefulSet": "kube_statefulset_replicas"}[w.Kind]
	if metric == "" {
		return []string{w.PodsQuery()}
	}
	return []string{fmt.Sprintf("max(%s{%s,%s})", metric, prometheus.Is("namespace", w.Namespace), prometheus.Is(strings.ToLower(w.Kind), w.Name)), w.PodsQuery()}
}

// podsOf matches Pods in every namespace if a manifest names none.
func podsOf(w production.Workload) string {
	return strings.TrimPrefix(w.Pods(), prometheus.Is("namespace", "")+",")
}

func seriesOf(values []float64, span prometheus.Span, age time.Duration) replay.Series {
	s := replay.Series{Step: span.Step}
	for i, v := range values {
		if !math.IsNaN(v) && v >= 0 {
			s.Samples = append(s.Samples, replay.Sample{At: span.At(i).Add(-age).Unix(), Value: v})
		}
	}
	return s
}

package production

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// Metrics says where the requests of a workload are counted.
type Metrics struct {
	Prometheus prometheus.Config
	// RateQuery is PromQL for the requests per second. Histogram is one of response times, like NAME or NAME{matchers}. Without them,
	// a usual metric is looked for.
	RateQuery, Histogram string
}

// Source is the metric that counts the hits of a workload.
type Source struct {
	// Name is for people: "OpenTelemetry".
	Name string
	// query is the user's own, in hits per second. Then there is no counter.
	query             string
	counter, matchers string
	// pod and method are labels of the counter; empty: it has none.
	pod, method string
	// routes are labels of routeCounter, or of counter if that is empty. The first that holds a path counts.
	routes       []string
	routeCounter string
	// statuses may tell the hits that failed.
	statuses []status
	// buckets is the histogram of response times, in this unit. enable says how a program that has no buckets gets them.
	buckets, enable string
	unit            time.Duration
}

// ErrNoSource means that Prometheus answers, but knows no hits of the workload.
var ErrNoSource = errors.New("no metric counts its requests")

// QuerySource is the user's own PromQL for hits per second.
func QuerySource(query string) Source {
	return Source{Name: "--rate-query", query: query, pod: "pod", routes: []string{"route"}, method: "method"}
}

func hoursOf(span prometheus.Span) prometheus.Span {
	hours := prometheus.Last(span.To.Sub(span.From), span.To, time.Hour)
	hours.To = hours.To.Add(time.Hour) // the hour that has begun
	return hours
}

// OneCluster fails if the kubelets' series of w come from several clusters.
func (m Metrics) OneCluster(ctx context.Context, w Workload, hours prometheus.Span) error {
	return m.Prometheus.OneCluster(ctx, "container_memory_working_set_bytes{"+w.containers()+"}", hours, prometheus.PlaceLabels())
}

// FindSource returns the metric that has counted hits of w within span. It fails if the series of w are those of several clusters.
func (m Metrics) FindSource(ctx context.Context, w Workload, span prometheus.Span) (Source, error) {
	hours := hoursOf(span)
	if err := m.OneCluster(ctx, w, hours); err != nil {
		return Source{}, err
	}
	if m.RateQuery != "" {
		return QuerySource(m.RateQuery), m.Prometheus.OneClusterIn(ctx, m.RateQuery, hours)
	}
	groups, none := w.sources(), "none of "+usualSources+"; name its histogram of response times with --request-histogram, or give its rate with --rate-query"
	if m.Histogram != "" {
		named, err := w.namedSources(m.Histogram)
		if err != nil {
			return Source{}, err
		}
		groups, none = [][]Source{named}, "--request-histogram matches no series of its Pods; if they have other labels than namespace and pod, write it like NAME{job=\"web\"}"
	}
	// The last hour is cheap to ask for, and most workloads have hits in it.
	for _, at := range []prometheus.Span{prometheus.Instant(span.To), hours} {
		for _, group := range groups {
			s, found, err := busiest(ctx, m.Prometheus.History(), group, at)
			if err != nil {
				return s, err
			}
			if found {
				return s, m.Prometheus.OneCluster(ctx, s.counter+"{"+s.matchers+"}", hours, prometheus.ClusterLabels())
			}
		}
	}
	if s, found := m.prefixed(ctx, w, span); found {
		return s, m.Prometheus.OneCluster(ctx, s.counter+"{"+s.matchers+"}", hours, prometheus.ClusterLabels())
	}
	return Source{}, fmt.Errorf("%s in namespace %s: %w in %s: %s", w.Name, w.Namespace, ErrNoSource, m.Prometheus.Scope(), none)
}

// prefixed finds the usual histogram under the name of a program, such as grafana_http_request_duration_seconds. Some managed services
// refuse a pattern for the name; then there is none.
func (m Metrics) prefixed(ctx context.Context, w Workload, span prometheus.Span) (Source, bool) {
	if m.Histogram != "" {
		return Source{}, false
	}
	now := prometheus.Instant(span.To)
	all, _ := m.Prometheus.History()(ctx, `count by (__name__) ({__name__=~".+_http_request_duration_seconds_count",__name__!~".*client.*",`+w.Pods()+"})", now)
	var group []Source
	for _, series := range all {
		name := strings.TrimSuffix(series.Labels["__name__"], "_count")
		group = append(group, w.ofPods(custom(name, name, time.Second))[0])
	}
	s, found, err := busiest(ctx, m.Prometheus.History(), group, now)
	return s, found && err == nil
}

// Knows returns nil if Prometheus answers, and has series of the Pods of w, from one cluster.
func (m Metrics) Knows(ctx context.Context, w Workload, now time.Time) error {
	all, err := m.Prometheus.History()(ctx, fmt.Sprintf("count(last_over_time(container_memory_working_set_bytes{%s}[1d])) or count(up{%[1]s})", w.Pods()), prometheus.Instant(now))
	if err == nil && len(all) == 0 {
		return errors.New("it has no series of these Pods")
	}
	if err != nil {
		return err
	}
	return m.OneCluster(ctx, w, hoursOf(prometheus.Last(lookBack, now, time.Hour)))
}

// busiest is the source with the most hits: a gRPC server also counts the few HTTP requests of its probes.
func busiest(ctx context.Context, history prometheus.History, group []Source, at prometheus.Span) (best Source, found bool, err error) {
	most := -1.0
	for _, s := range group {
		all, err := history(ctx, fmt.Sprintf("sum(increase(%[1]s{%[2]s}[1h])) or 0 * count(last_over_time(%[1]s{%[2]s}[1h]))", s.counter, s.matchers), at)
		if err != nil {
			return best, false, err
		}
		if hits := quantile(prometheus.Sum(all, at), 1); hits > most {
			best, most = s, hits
		}
	}
	return best, most >= 0, nil
}

// Window is the time that a rate is averaged over, for instants so far apart. It holds two scrapes, also if they are a minute apart.
func Window(step time.Duration) time.Duration { return max(step, 2*time.Minute) }

// RateQuery is PromQL for the hits per second of all Pods. The user's own query has its own window.
// It takes the rate of each series before their sum, so that a counter that begins again is no fall. With labels, the
// query has a sum for each combination of their values.
func (s Source) RateQuery(window time.Duration, labels ...string) string {
	rates := s.query + "\n" // it may end with a comment
	if s.query == "" {
		rates = fmt.Sprintf("rate(%s{%s}[%s])", s.counter, s.matchers, prometheus.Range(window))
		if label := RepeatedBy(s.counter); label != "" {
			rates = fmt.Sprintf("max without (%s) (%s)", label, rates)
		}
	} else if !strings.Contains(s.query, "#") {
		rates = s.query
	}
	if labels = slices.DeleteFunc(labels, func(l string) bool { return l == "" }); len(labels) > 0 {
		return fmt.Sprintf("sum by (%s) (%s)", strings.Join(labels, ","), rates)
	}
	return "sum(" + rates + ")"
}

// Rate returns the hits per second of all Pods at each instant of span; NaN where they are not known.
func (s Source) Rate(ctx context.Context, history prometheus.History, span prometheus.Span) ([]float64, error) {
	all, err := history(ctx, s.RateQuery(Window(span.Step)), span)
	return prometheus.Sum(all, span), err
}

// has is true if a series of the counter matched matcher too, at some time in span.
func (s Source) has(ctx context.Context, history prometheus.History, matcher string, span prometheus.Span) (bool, error) {
	all, err := history(ctx, fmt.Sprintf("count(last_over_time(%s{%s,%s}[%ds]))", s.counter, s.matchers, matcher, int(max(span.To.Sub(span.From), span.Step).Seconds())),
		prometheus.Instant(span.To))
	return len(all) > 0, err
}

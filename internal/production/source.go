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

// Source is the metric that counts the hits of a workload.
type Source struct {
	// Name is for people: "OpenTelemetry".
	Name string
	// query is the user's own, in hits per second. Then there is no counter.
	query             string
	counter, matchers string
	// pod and method are labels of the counter; empty: it has none.
	pod, method string
	// route is a label of routeCounter, or of counter if that is empty.
	route, routeCounter string
	// failed matches the hits that failed.
	failed string
	// buckets is the histogram of response times, in this unit.
	buckets string
	unit    time.Duration
}

// ErrNoSource means that Prometheus answers, but knows no hits of the workload.
var ErrNoSource = errors.New("no metric counts its hits")

// sources are in the order of what they tell. Each has a row for each way in which its labels are usually named.
func (w Workload) sources() []Source {
	otel := func(pod, matchers string) Source {
		return Source{Name: "OpenTelemetry", counter: "http_server_request_duration_seconds_count", matchers: matchers, pod: pod,
			route: "http_route", method: "http_request_method", failed: `http_response_status_code=~"5.."`,
			buckets: "http_server_request_duration_seconds_bucket", unit: time.Second}
	}
	nginx := func(namespace, service string) Source {
		return Source{Name: "ingress-nginx", counter: "nginx_ingress_controller_requests", failed: `status=~"5.."`,
			matchers: prometheus.Is(namespace, w.Namespace) + "," + prometheus.Matches(service, w.servicePattern()),
			buckets:  "nginx_ingress_controller_request_duration_seconds_bucket", unit: time.Second}
	}
	return []Source{
		otel("pod", w.Pods()), // scraped
		otel("k8s_pod_name", w.podsBy("k8s_namespace_name", "k8s_pod_name")),                 // pushed, with the attributes of the resource as labels
		otel("", prometheus.Is("job", w.Namespace+"/"+w.Name)+`,instance!~".*-plimsoll-.*"`), // pushed: service.namespace/service.name, which a copy has too
		// Both ends of a call report it.
		{Name: "Istio", counter: "istio_requests_total", pod: "pod", route: "request_operation", method: "request_method", failed: `response_code=~"5.."`,
			matchers: `reporter="destination",` + prometheus.Is("destination_workload_namespace", w.Namespace) + "," + prometheus.Is("destination_workload", w.Name),
			buckets:  "istio_request_duration_milliseconds_bucket", unit: time.Millisecond},
		// 4191 is the proxy's own port, for probes and scrapes.
		{Name: "Linkerd", counter: "response_total", pod: "pod", route: "rt_route", routeCounter: "route_response_total", failed: `classification="failure"`,
			matchers: `direction="inbound",target_port!="4191",` + w.Pods(), buckets: "response_latency_ms_bucket", unit: time.Millisecond},
		// Prometheus renames the labels that its target has too.
		nginx("exported_namespace", "exported_service"), nginx("exported_namespace", "service"), nginx("namespace", "service"),
	}
}

// FindSource returns the first metric that has counted hits of w within span. query, if it is not empty, is taken instead: PromQL
// for hits per second.
func FindSource(ctx context.Context, history prometheus.History, w Workload, query string, span prometheus.Span) (Source, error) {
	if query != "" {
		return Source{Name: "--rate-query", query: query, pod: "pod", route: "route", method: "method"}, nil
	}
	// The last hour is cheap to ask for, and most workloads have hits in it.
	for _, at := range []prometheus.Span{prometheus.Instant(span.To), prometheus.Last(span.To.Sub(span.From), span.To, time.Hour)} {
		for _, s := range w.sources() {
			found, err := history(ctx, fmt.Sprintf("count(last_over_time(%s{%s}[1h]))", s.counter, s.matchers), at)
			if err != nil || len(found) > 0 {
				return s, err
			}
		}
	}
	return Source{}, fmt.Errorf("%s in namespace %s: %w in this Prometheus: none of OpenTelemetry, Istio, Linkerd or ingress-nginx; "+
		"give its hits per second with --rate-query", w.Name, w.Namespace, ErrNoSource)
}

// Window is the time that a rate is averaged over, for instants so far apart. It holds two scrapes, also if they are a minute apart.
func Window(step time.Duration) time.Duration { return max(step, 2*time.Minute) }

// RateQuery is PromQL for the hits per second of all Pods. The user's own query has its own window.
func (s Source) RateQuery(window time.Duration) string { return s.rateBy(window) }

// rateBy takes the rate of each series before their sum, so that a counter that begins again is no fall.
func (s Source) rateBy(window time.Duration, labels ...string) string {
	rates := s.query + "\n" // it may end with a comment
	if s.query == "" {
		rates = fmt.Sprintf("rate(%s{%s}[%s])", s.counter, s.matchers, prometheus.Range(window))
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

package production

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// usualSources names what sources returns.
const usualSources = "OpenTelemetry, Istio, Linkerd, ingress-nginx, Micrometer, a Prometheus client library, gRPC or Traefik"

// status is a label that tells how a hit ended. It counts only if some value matches known: a label "status" may hold anything.
type status struct{ label, known, failed string }

func httpStatus(labels ...string) []status {
	return lists.Map(labels, func(label string) status { return status{label, "[1-5](?i:[0-9x]{2})", "5.."} })
}

// grpcStatus counts the codes that blame the server, by name or by number, as 5xx does.
func grpcStatus(label string) status {
	return status{label, "(?i:ok)|0|" + grpcFailed, grpcFailed}
}

const grpcFailed = "(?i:unknown|deadline_?exceeded|resource_?exhausted|unimplemented|internal|unavailable|data_?loss)|2|4|8|12|13|14|15"

// histogram is a source whose hits are the count of a histogram.
func histogram(title, name string, unit time.Duration) Source {
	return Source{Name: title, counter: name + "_count", buckets: name + "_bucket", unit: unit}
}

// custom is a histogram whose labels each program names in its own way.
func custom(title, name string, unit time.Duration) Source {
	s := histogram(title, name, unit)
	s.method, s.routes = "method", routeLabels
	s.statuses = append(httpStatus(statusLabels...), grpcStatus("grpc_code"), grpcStatus("grpc_status"))
	return s
}

// ofPods has a copy of each source for each way in which scrapes and collectors name a Pod.
func (w Workload) ofPods(sources ...Source) (all []Source) {
	for _, s := range sources {
		own := s.matchers
		for _, labels := range [][2]string{{"namespace", "pod"}, {"k8s_namespace_name", "k8s_pod_name"}, {"kubernetes_namespace", "kubernetes_pod_name"}} {
			s.pod, s.matchers = labels[1], strings.TrimSuffix(w.podsBy(labels[0], labels[1])+","+own, ",")
			all = append(all, s)
		}
	}
	return all
}

// sources are groups, in the order of what they tell. The first group that has hits counts, with its busiest source.
func (w Workload) sources() [][]Source {
	otel := histogram("OpenTelemetry", "http_server_request_duration_seconds", time.Second)
	otel.routes, otel.method, otel.statuses = []string{"http_route"}, "http_request_method", httpStatus("http_response_status_code")
	older := histogram("OpenTelemetry", "http_server_duration_milliseconds", time.Millisecond)
	older.routes, older.method, older.statuses = otel.routes, "http_method", httpStatus("http_status_code")
	pushed := []Source{otel, older}
	for i := range pushed { // their job is service.namespace/service.name, which a copy has too
		pushed[i].matchers = prometheus.Is("job", w.Namespace+"/"+w.Name) + `,instance!~".*-plimsoll-.*"`
	}

	// 4191 is the proxy's own port, for probes and scrapes.
	linkerd := Source{Name: "Linkerd", counter: "response_total", pod: "pod", routes: []string{"rt_route"}, routeCounter: "route_response_total",
		statuses: []status{{"classification", "success|failure", "failure"}},
		matchers: `direction="inbound",target_port!="4191",` + w.Pods(), buckets: "response_latency_ms_bucket", unit: time.Millisecond}

	// Both ends of a call report it to Istio. In ambient mode a waypoint does, and the label pod names the waypoint.
	return [][]Source{w.ofPods(otel, older), pushed, {w.istio("destination", "pod")}, {w.istio("waypoint", "")},
		{linkerd}, w.nginx(), w.ofPods(libraries()...), w.traefik()}
}

func (w Workload) istio(reporter, pod string) Source {
	return Source{Name: "Istio", counter: "istio_requests_total", pod: pod, routes: []string{"request_operation"}, method: "request_method",
		statuses: append(httpStatus("response_code"), grpcStatus("grpc_response_status")),
		matchers: prometheus.Is("reporter", reporter) + "," + prometheus.Is("destination_workload_namespace", w.Namespace) + "," + prometheus.Is("destination_workload", w.Name),
		buckets:  "istio_request_duration_milliseconds_bucket", unit: time.Millisecond}
}

// nginx has a source for each label that Prometheus renames because its target has it too.
func (w Workload) nginx() (all []Source) {
	for _, labels := range [][2]string{{"exported_namespace", "exported_service"}, {"exported_namespace", "service"}, {"namespace", "service"}} {
		all = append(all, Source{Name: "ingress-nginx", counter: "nginx_ingress_controller_requests", statuses: httpStatus("status"),
			matchers: prometheus.Is(labels[0], w.Namespace) + "," + prometheus.Matches(labels[1], w.servicePattern()),
			buckets:  "nginx_ingress_controller_request_duration_seconds_bucket", unit: time.Second})
	}
	return all
}

// traefik calls the backend of an Ingress NAMESPACE-SERVICE-PORT@kubernetes. Any text as the port would take web-api for web.
func (w Workload) traefik() (all []Source) {
	ports := strings.Join(append([]string{"[0-9]+"}, w.PortNames...), "|") // names of ports hold only letters, digits and dashes
	for _, label := range []string{"exported_service", "service"} {
		s := histogram("Traefik", "traefik_service_request_duration_seconds", time.Second)
		s.statuses = httpStatus("code")
		s.matchers = prometheus.Matches(label, fmt.Sprintf("%s-(%s)-(%s)@kubernetes.*", regexp.QuoteMeta(w.Namespace), w.servicePattern(), ports))
		all = append(all, s)
	}
	return all
}

// libraries are the metrics of a program itself, without those of its health checks where these have a fixed name.
func libraries() []Source {
	micrometer := histogram("Micrometer", "http_server_requests_seconds", time.Second)
	micrometer.matchers, micrometer.routes, micrometer.method, micrometer.statuses = `uri!~"/actuator(/.*)?"`, []string{"uri"}, "method", httpStatus("status")
	micrometer.enable = "management.metrics.distribution.percentiles-histogram.http.server.requests=true"

	// A stream lasts as long as its client wants.
	grpc := Source{Name: "gRPC", counter: "grpc_server_handled_total", matchers: `grpc_service!="grpc.health.v1.Health",grpc_type=~"unary|UNARY"`,
		statuses: []status{grpcStatus("grpc_code")}, buckets: "grpc_server_handling_seconds_bucket", unit: time.Second,
		enable: "the handling time histogram of its interceptor"}
	builtIn := histogram("gRPC", "grpc_server_call_duration_seconds", time.Second)
	builtIn.matchers, builtIn.statuses = `grpc_method!~"grpc.health.v1.Health/.*"`, []status{grpcStatus("grpc_status")}

	return []Source{micrometer, custom("a Prometheus client library", "http_request_duration_seconds", time.Second), grpc, builtIn}
}

var (
	histogramShape = regexp.MustCompile(`(?s)^([a-zA-Z_:][a-zA-Z0-9_:]*?)(?:_bucket|_count)?\s*(?:\{(.*)\})?$`)
	// timeUnits are the ends of a name that tell its unit.
	timeUnits = map[string]time.Duration{"seconds": time.Second, "milliseconds": time.Millisecond, "ms": time.Millisecond, "microseconds": time.Microsecond}
)

// namedSources are those of the user's histogram. Its own matchers replace the ones for the Pods.
func (w Workload) namedSources(text string) ([]Source, error) {
	parts := histogramShape.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return nil, fault.BadInput(fmt.Errorf(`--request-histogram: %q given; write it like api_latency_seconds or api_latency_seconds{job="web"}`, text))
	}
	name := parts[1]
	matchers, err := prometheus.Matchers(parts[2])
	if err != nil {
		return nil, fault.BadInput(fmt.Errorf("--request-histogram: %w", err))
	}
	usual := slices.DeleteFunc(slices.Concat(w.sources()...), func(s Source) bool { return s.buckets != name+"_bucket" })
	if len(usual) > 0 && matchers == "" {
		return usual, nil
	}
	unit, known := timeUnits[name[strings.LastIndex(name, "_")+1:]]
	if !known {
		return nil, fault.BadInput(fmt.Errorf("--request-histogram: the unit of %s is not known, because its name does not end in _seconds, _milliseconds, _ms or "+
			"_microseconds; give the rate with --rate-query, and write the SLOs as queries", name))
	}
	s := custom(name, name, unit)
	if matchers == "" {
		return w.ofPods(s), nil
	}
	s.pod, s.matchers = "pod", matchers
	return []Source{s}, nil
}

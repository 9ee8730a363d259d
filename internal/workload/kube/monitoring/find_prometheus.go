// Package monitoring finds the Services of a cluster that answer PromQL.
package monitoring

import (
	"context"
	"regexp"
	"slices"
	"strconv"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// usualNamespaces are asked one by one, if the user may not list the Services of all.
var usualNamespaces = []string{
	"monitoring", "prometheus", "observability", "kube-prometheus-stack", "cattle-monitoring-system",
	"victoria-metrics", "mimir", "openshift-monitoring",
}

// queryService is a kind of Service that answers PromQL.
type queryService struct {
	// name fits the Services of the usual charts, and not those of their exporters.
	name  *regexp.Regexp
	ports []int32
	// scheme comes before the name, and path after the port.
	scheme, path string
}

var (
	prometheusName = regexp.MustCompile(`(^|-)(prometheus(-server|-k8s|-operated)?|thanos-quer(y|ier)|` +
		`victoria-metrics-single-server)$|^vmsingle-`)
	mimirGateway = queryService{regexp.MustCompile(`mimir.*-(nginx|gateway)$`), []int32{80}, "", "/prometheus"}
	// mimirFrontend wants a header with the tenant, for which the gateway has a default.
	mimirFrontend = queryService{regexp.MustCompile(`mimir.*-query-frontend$`), []int32{8080}, "", "/prometheus"}
	queryServices = []queryService{
		{regexp.MustCompile(`^thanos-querier$`), []int32{9091}, prometheus.WithTLS, ""}, // OpenShift
		{prometheusName, []int32{9090, 8428, 8429, 10902, 80}, "", ""},
		{regexp.MustCompile(`(^|-)vmselect($|-)`), []int32{8481}, "", "/select/0/prometheus"},
		mimirGateway,
		mimirFrontend,
	}
)

// fits also takes the labels of a chart for the name, which its release may have replaced.
func (q queryService) fits(s core.Service) (port string, fits bool) {
	app, component := s.Labels["app.kubernetes.io/name"], s.Labels["app.kubernetes.io/component"]
	named := q.name.MatchString(s.Name) || q.name.MatchString(app) || q.name.MatchString(app+"-"+component)
	for _, p := range s.Spec.Ports {
		if named && slices.Contains(q.ports, p.Port) {
			return strconv.Itoa(int(p.Port)), true
		}
	}
	return "", false
}

// addressOf is the value of --prometheus-url for s, which is one of services; "" if it answers no PromQL.
func addressOf(s core.Service, services []core.Service) (address, port string) {
	isGatewayOfS := func(other core.Service) bool {
		_, fits := mimirGateway.fits(other)
		return fits && other.Namespace == s.Namespace
	}
	for _, q := range queryServices {
		port, fits := q.fits(s)
		if !fits || q.name == mimirFrontend.name && slices.ContainsFunc(services, isGatewayOfS) {
			continue
		}
		return prometheus.ServicePrefix + q.scheme + s.Name + "." + s.Namespace + ":" + port + q.path, port
	}
	return "", ""
}

// PrometheusServices are those that may be a Prometheus, as values of --prometheus-url. Of several with the same Pods, one is listed.
func PrometheusServices(ctx context.Context, client *kubernetes.Client, namespace string) (all []string) {
	var services []core.Service
	for _, in := range slices.Concat([]string{meta.NamespaceAll, namespace}, usualNamespaces) {
		if list, err := kubernetes.Paged(ctx, client.Typed.CoreV1().Services(in).List, ""); err == nil {
			if services = append(services, list.Items...); in == meta.NamespaceAll {
				break
			}
		}
	}
	seen := map[string]bool{}
	for _, s := range services {
		address, port := addressOf(s, services)
		if address == "" {
			continue
		}
		if pod, _, err := client.Backend(ctx, &s, port); err == nil && !seen[string(pod.UID)] {
			seen[string(pod.UID)], all = true, append(all, address)
		}
	}
	return all
}

package cluster

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

var (
	// usualNamespaces are asked one by one, if the user may not list the Services of all.
	usualNamespaces = []string{"monitoring", "prometheus", "observability", "kube-prometheus-stack", "cattle-monitoring-system", "victoria-metrics"}
	// prometheusName fits the Services of the usual charts, and not those of their exporters.
	prometheusName = regexp.MustCompile(`(^|-)(prometheus(-server|-k8s|-operated)?|thanos-quer(y|ier)|victoria-metrics-single-server)$|^vmsingle-`)
	queryPorts     = []int32{9090, 8428, 8429, 10902, 80}
)

// PrometheusServices are those that may be a Prometheus, as values of --prometheus-url. Of several with the same Pods, one is listed.
func (c Config) PrometheusServices(ctx context.Context, namespace string) (all []string, err error) {
	client, err := c.Connect(ctx)
	if err != nil {
		return nil, err
	}
	var services []core.Service
	for _, in := range slices.Concat([]string{meta.NamespaceAll, namespace}, usualNamespaces) {
		if list, err := client.Typed.CoreV1().Services(in).List(ctx, meta.ListOptions{}); err == nil {
			if services = append(services, list.Items...); in == meta.NamespaceAll {
				break
			}
		}
	}
	seen := map[string]bool{}
	for _, s := range services {
		at := slices.IndexFunc(s.Spec.Ports, func(p core.ServicePort) bool { return slices.Contains(queryPorts, p.Port) })
		if at < 0 || !prometheusName.MatchString(s.Name) && s.Labels["app.kubernetes.io/name"] != "prometheus" {
			continue
		}
		port := strconv.Itoa(int(s.Spec.Ports[at].Port))
		if pod, _, err := client.Backend(ctx, &s, port); err == nil && !seen[string(pod.UID)] {
			seen[string(pod.UID)], all = true, append(all, fmt.Sprintf("%s%s.%s:%s", prometheus.ServicePrefix, s.Name, s.Namespace, port))
		}
	}
	return all, nil
}

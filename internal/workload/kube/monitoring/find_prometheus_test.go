package monitoring

import (
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The names and ports are those of each system's own chart or manifests.
func TestTheServicesThatAnswerPromQL(t *testing.T) {
	service := func(name string, port int32, labels ...string) core.Service {
		s := core.Service{ObjectMeta: meta.ObjectMeta{Name: name, Namespace: "m", Labels: map[string]string{}}}
		for i, value := range labels {
			s.Labels["app.kubernetes.io/"+[]string{"name", "component"}[i]] = value
		}
		s.Spec.Ports = []core.ServicePort{{Port: 9095}, {Port: port}}
		return s
	}
	frontend := service("mimir-query-frontend", 8080)
	for want, services := range map[string][]core.Service{
		"svc/prometheus-operated.m:9090": {service("prometheus-operated", 9090)},
		"svc/metrics.m:9090":             {service("metrics", 9090, "prometheus")},
		"svc/vmselect-main.m:8481/select/0/prometheus": {
			service("vmselect-main", 8481), service("vminsert-main", 8480),
		},
		"svc/vm-victoria-metrics-cluster-vmselect.m:8481/select/0/prometheus": {
			service("vm-victoria-metrics-cluster-vmselect", 8481),
		},
		"svc/mimir-query-frontend.m:8080/prometheus": {frontend},
		"svc/mimir-nginx.m:80/prometheus":            {frontend, service("mimir-nginx", 80)},
		"svc/lgtm-gateway.m:80/prometheus":           {service("lgtm-gateway", 80, "mimir", "gateway")},
		"svc/https:thanos-querier.m:9091":            {service("thanos-querier", 9091)},
		"": {
			service("loki-gateway", 80), service("loki-query-frontend", 8080, "loki", "query-frontend"),
			service("prometheus-pushgateway", 9091), service("prometheus-node-exporter", 80),
		},
	} {
		got := ""
		for _, s := range services {
			address, _ := addressOf(s, services)
			got += address
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

package kubernetes

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/client-go/rest"
	metrics "k8s.io/metrics/pkg/client/clientset/versioned"
)

func TestPodMetricsAreReadInEitherVersion(t *testing.T) {
	for _, version := range []string{"v1beta1", "v1"} {
		routes := http.NewServeMux()
		path := "/apis/metrics.k8s.io/" + version + "/namespaces/shop/pods"
		routes.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/%s", "items": [
				{"metadata": {"name": "web-1"}, "containers": [{"name": "app", "usage": {"cpu": "250m"}}]}]}`, version)
		})
		server := httptest.NewServer(routes)
		defer server.Close()
		c := Client{Metrics: metrics.NewForConfigOrDie(&rest.Config{Host: server.URL})}
		list, err := c.PodMetrics(t.Context(), "shop")
		if err != nil || len(list.Items) != 1 || CPU(list.Items[0].Containers[0].Usage) != 250 {
			t.Errorf("%s: %+v, %v", version, list, err)
		}
	}
}

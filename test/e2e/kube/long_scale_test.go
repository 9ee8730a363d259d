package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
)

// rising goes to more than one Pod of 100m can take: 20 hits/s of 5 ms.
const rising = `version: 1
workload: {kind: kubernetes, object: deploy/web, namespace: %s, port: 8080, startup: 20s, containers: [{name: app}]}
traffic: {hits: [{name: main, path: "/?burn=5ms"}], connection_lifetime: 1s}
scenarios:
  - {name: rise, kind: ramp, warmup: 20s, stages: [{to: 8/s, for: 20s}, {to: 32/s, for: 5m}, {to: 32/s, for: 1m}]}
slos: [p99 < 1s, errors < 1%%]
`

// risingSite has a Deployment with one small Pod, and what plimsoll capacity suggests for it in a format.
func risingSite(t *testing.T, format string) (s site, suggested string) {
	t.Helper()
	small := strings.NewReplacer("replicas: 2", "replicas: 1", `limits: {cpu: "1"`, "limits: {cpu: 100m").Replace(workloadOf("Deployment", ""))
	s = newSite(t, "deploy/web", small+withService)
	s.loadPlimsoll(t)
	grantReader(t, s.Clients, s.ns, true)
	if err := os.WriteFile(filepath.Join(s.dir, "scenarios.yaml"), fmt.Appendf(nil, rising, s.ns), 0o644); err != nil {
		t.Fatal(err)
	}
	code, printed := s.run(t, "capacity", "deploy/web", "-f", "scenarios.yaml", "--yes", "--load-from", "here", "--metrics", "reader", "--image", kube.PlimsollImage,
		"--rate", "12/s", "--max-rate", "25/s", "--hits-metric", "hits_per_second", "--latency-trigger", "-o", format+"=suggested.yaml")
	t.Logf("code %d\n%s", code, printed)
	if code != 0 {
		t.FailNow()
	}
	return s, read(t, filepath.Join(s.dir, "suggested.yaml"))
}

// load sends hits to the Service, and returns what plimsoll printed. Its exit code is 0 if the SLOs held.
func (s site) load(t *testing.T, path string, args ...string) (code int, printed string) {
	t.Helper()
	address := s.Kubectl(t, "-n", s.ns, "get", "service/web", "-o", "jsonpath={.spec.clusterIP}")
	cmd := exec.CommandContext(t.Context(), built.Program(t, "cmd/plimsoll"), append([]string{"load", "http://" + address + path}, args...)...)
	cmd.Dir = s.dir
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

func (s site) replicas(t *testing.T) int {
	t.Helper()
	n, err := strconv.Atoi(s.Kubectl(t, "-n", s.ns, "get", "deploy/web", "-o", "jsonpath={.status.readyReplicas}"))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// follows sends the rising load. The SLOs must hold all the time, which they can only with more Pods.
func (s site) follows(t *testing.T) {
	t.Helper()
	code, printed := s.load(t, "", "-f", "scenarios.yaml", "--scenario", "rise")
	n := s.replicas(t)
	t.Logf("%d Pods at the end\n%s", n, printed)
	if code != 0 || n < 2 {
		t.Errorf("code %d with %d Pods; the SLOs should hold, with more Pods than one", code, n)
	}
}

// The suggested HPA on hits per second follows a load for which one Pod is too small, by the custom-metrics API.
func TestLongSuggestedHPA(t *testing.T) {
	whole(t)
	t.Parallel()
	s, hpa := risingSite(t, "hpa-hits")
	s.Apply(t, s.ns, hpa)
	s.follows(t)
}

// The suggested ScaledObject does so too, by KEDA and a Prometheus. Its trigger on response time adds no Pod if only a dependency is slow.
func TestLongSuggestedScaledObject(t *testing.T) {
	whole(t)
	t.Parallel()
	s, scaled := risingSite(t, "keda")
	s.KEDA(t, s.ns)
	prometheus := "http://" + kube.StartPrometheus(t, fmt.Sprintf(scrapingPods, s.listPods(t)))
	s.Apply(t, s.ns, strings.ReplaceAll(scaled, "http://prometheus-operated.monitoring:9090", prometheus))
	kube.Await(t, "the HPA of KEDA", func(ctx context.Context) bool {
		_, err := s.Clients.AutoscalingV2().HorizontalPodAutoscalers(s.ns).Get(ctx, "keda-hpa-web", metav1.GetOptions{})
		return err == nil
	})
	most := regexp.MustCompile(`threshold: "([0-9.]+)"`).FindStringSubmatch(scaled)[1] // that the first trigger leaves to one Pod
	_, printed := s.load(t, "/?wait=2s", "--rate", most+"/s", "--duration", "3m")
	if n := s.replicas(t); n != 1 {
		t.Errorf("%d Pods because a dependency is slow\n%s", n, printed)
	}
	const slow = `histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket[1m]))) > 1`
	if answer := ask(t, prometheus, slow); !strings.Contains(answer, `"value"`) {
		t.Errorf("Prometheus has not seen that it was slow: %s", answer)
	}
	s.follows(t)
}

// KEDA refuses a ScaledObject beside an HPA, but takes over the one that the suggested ScaledObject names.
func TestLongHPAIsTakenOver(t *testing.T) {
	whole(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.KEDA(t, s.ns)
	s.Kubectl(t, "-n", s.ns, "autoscale", "deployment/web", "--min=2", "--max=5", "--cpu-percent=70")
	around, err := snapshot.Read(t.Context(), s.client(t), s.ns, s.object)
	if err != nil {
		t.Fatal(err)
	}
	s.Apply(t, s.ns, autoscaling.Combine(around, &autoscaling.Measured{Replicas: 2, HitsPerPod: new(100.0)}, autoscaling.HitsMetric).OnQuery.YAML)
	kube.Await(t, "KEDA to own the HPA", func(ctx context.Context) bool {
		all, err := s.Clients.AutoscalingV2().HorizontalPodAutoscalers(s.ns).List(ctx, metav1.ListOptions{})
		return err == nil && len(all.Items) == 1 && all.Items[0].Name == "web" && len(all.Items[0].OwnerReferences) == 1
	})
}

// ask returns Prometheus's answer to a query.
func ask(t *testing.T, prometheus, query string) string {
	t.Helper()
	reply, err := http.Get(prometheus + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reply.Body.Close() }()
	text, err := io.ReadAll(reply.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// scrapingPods asks an address for the Pods: Debian's Prometheus can't find them in a cluster by itself.
const scrapingPods = `
global: {scrape_interval: 15s}
scrape_configs:
- job_name: pods
  http_sd_configs: [{url: "%s", refresh_interval: 5s}]
`

// listPods answers with the running Pods as Prometheus reads them, and returns its address.
func (s site) listPods(t *testing.T) string {
	t.Helper()
	type target struct {
		Targets []string          `json:"targets"`
		Labels  map[string]string `json:"labels"`
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		pods, err := s.Clients.CoreV1().Pods(s.ns).List(r.Context(), metav1.ListOptions{LabelSelector: "app=web"})
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		all := []target{}
		for _, pod := range pods.Items {
			if pod.Status.PodIP != "" && pod.DeletionTimestamp == nil {
				all = append(all, target{[]string{pod.Status.PodIP + ":8080"}, map[string]string{"namespace": s.ns, "pod": pod.Name}})
			}
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(all) // Prometheus asks again
	}))
	t.Cleanup(server.Close)
	return server.URL
}

package kube

import (
	"context"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// scraping is what the chart kube-prometheus-stack drops of cAdvisor's series, as of its version 62.
const scraping = `
global: {scrape_interval: 30s}
scrape_configs:
- job_name: kubelet
  scheme: https
  metrics_path: /metrics/cadvisor
  authorization: {credentials_file: %s}
  tls_config: {insecure_skip_verify: true}
  static_configs: [{targets: ["%s:10250"]}]
  metric_relabel_configs:
  - {source_labels: [__name__], action: drop, regex: "container_cpu_(cfs_throttled_seconds_total|load_average_10s|system_seconds_total|user_seconds_total)"}
  - {source_labels: [__name__], action: drop, regex: "container_memory_(mapped_file|swap)"}
  - {source_labels: [__name__], action: drop, regex: "container_(file_descriptors|tasks_state|threads_max)"}
  - {source_labels: [__name__], action: drop, regex: "container_spec.*"}
  - {source_labels: [id, pod], action: drop, regex: ".+;"}
`

// A real Prometheus with the relabelings of kube-prometheus-stack, behind a proxy that asks for a token and a tenant, is
// enough to judge a trial. Neither is printed or saved.
func TestRealPrometheus(t *testing.T) {
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	address := s.prometheus(t)
	asked := 0
	upstream := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer hunter2" || r.Header.Get("X-Scope-OrgID") != "shop" {
			http.Error(w, "who are you?", http.StatusUnauthorized)
			return
		}
		asked++
		upstream.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("hunter2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.write(t, file{Trials: 1, Start: "current", For: 70 * time.Second, Warmup: 10 * time.Second, Time: 10 * time.Minute})
	code, printed := s.run(t, "tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--metrics", "prometheus",
		"--prometheus-url", strings.Replace(proxy.URL, "//", "//me:hunter3@", 1), "--prometheus-token-file", token, "--prometheus-header", "X-Scope-OrgID: shop")
	r := s.report(t, printed)
	if len(r.Trials) != 1 || asked == 0 {
		t.Fatalf("code %d, %d trials, asked %d times\n%s", code, len(r.Trials), asked, printed)
	}
	// A busy machine may make the load late, which is not what this test is about.
	doubts := r.Trials[0].Observation.Invalid
	others := slices.DeleteFunc(slices.Clone(doubts), func(d trial.Doubt) bool { return d.Kind == trial.GeneratorBound })
	if len(others) > 0 || len(doubts) == 0 && r.Trials[0].Verdict.Judgement != trial.Pass {
		t.Errorf("code %d: %+v; doubts %+v\n%s", code, r.Trials[0].Verdict, others, printed)
	}
	if err := filepath.WalkDir(s.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(path)
		if strings.Contains(string(text), "hunter") {
			t.Errorf("%s holds a password", path)
		}
		return err
	}); err != nil || strings.Contains(printed, "hunter") {
		t.Errorf("a password is printed (%v):\n%s", err, printed)
	}
}

// prometheus scrapes the kubelet with the rights of a ServiceAccount, and returns its own address.
func (s site) prometheus(t *testing.T) string {
	t.Helper()
	if s.Machine == "" {
		t.Skip("the node's address is known only on a cluster of ours")
	}
	grantReader(t, s.Clients, s.ns, true)
	token := strings.TrimSpace(s.Kubectl(t, "-n", s.ns, "create", "token", "plimsoll-reader", "--duration", "1h"))
	node := s.Kubectl(t, "get", "nodes", "-o", `jsonpath={.items[0].status.addresses[?(@.type=="InternalIP")].address}`)
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	return startPrometheus(t, fmt.Sprintf(scraping, file, node))
}

// startPrometheus starts a real one until the test ends, and returns its address.
func startPrometheus(t *testing.T, config string) string {
	t.Helper()
	program, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip("there is no prometheus: apt-get install prometheus")
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "prometheus.yml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	address := freeAddress(t)
	cmd := exec.Command(program, "--config.file", filepath.Join(dir, "prometheus.yml"), "--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", address)
	var log strings.Builder
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Log(log.String())
		}
	})
	kube.Await(t, "Prometheus", func(ctx context.Context) bool {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/-/ready", nil)
		if err != nil {
			t.Fatal(err)
		}
		reply, err := http.DefaultClient.Do(request)
		if err != nil {
			return false
		}
		_ = reply.Body.Close()
		return reply.StatusCode == http.StatusOK
	})
	return address
}

func freeAddress(t *testing.T) string {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer free.Close()
	return free.Addr().String()
}

package kube

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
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

// ScrapeKubelet starts a Prometheus that reads the first node with the rights of a ServiceAccount, and returns its address.
func (c *Cluster) ScrapeKubelet(t *testing.T, namespace, account string) string {
	t.Helper()
	return StartPrometheus(t, c.kubeletConfig(t, namespace, account))
}

// ScrapeWithState is ScrapeKubelet, with a real kube-state-metrics for the Pods of the namespace.
// earlier are samples as for ServeSamples, and may be empty.
func (c *Cluster) ScrapeWithState(t *testing.T, namespace, account, earlier string) string {
	t.Helper()
	config, port := c.kubeletConfig(t, namespace, account), freePort(t)
	c.runBeside(t, namespace, filepath.Join(build(t, "kube-state-metrics"), "kube-state-metrics"),
		"--kubeconfig="+c.Kubeconfig, "--namespaces="+namespace, "--resources=pods",
		"--host=127.0.0.1", "--port="+port, "--telemetry-host=127.0.0.1", "--telemetry-port="+freePort(t))
	const job = "- {job_name: kube-state-metrics, honor_labels: true, static_configs: [{targets: ['127.0.0.1:%s']}]}\n"
	return startPrometheus(t, config+fmt.Sprintf(job, port), dataOf(t, earlier))
}

func (c *Cluster) kubeletConfig(t *testing.T, namespace, account string) string {
	t.Helper()
	if c.Machine == "" {
		t.Skip("the node's address is known only on a cluster of ours")
	}
	token := strings.TrimSpace(c.Kubectl(t, "-n", namespace, "create", "token", account, "--duration", "6h"))
	node := c.Kubectl(t, "get", "nodes", "-o", `jsonpath={.items[0].status.addresses[?(@.type=="InternalIP")].address}`)
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(scraping, file, node)
}

// StartPrometheus starts a real one until the test ends, and returns its address.
func StartPrometheus(t *testing.T, config string) string {
	t.Helper()
	return startPrometheus(t, config, filepath.Join(t.TempDir(), "data"))
}

// ServeSamples starts a Prometheus that scrapes nothing, and has the samples of a text in the format OpenMetrics.
func ServeSamples(t *testing.T, samples string) string {
	t.Helper()
	return startPrometheus(t, "", dataOf(t, samples))
}

// dataOf is the folder of a Prometheus that has these samples.
func dataOf(t *testing.T, samples string) string {
	t.Helper()
	file, data := filepath.Join(t.TempDir(), "samples"), filepath.Join(t.TempDir(), "data")
	if samples == "" {
		return data
	}
	if err := os.WriteFile(file, []byte(samples), 0o600); err != nil {
		t.Fatal(err)
	}
	load := exec.CommandContext(t.Context(), "promtool", "tsdb", "create-blocks-from", "openmetrics",
		"--max-block-duration=100h", file, data)
	if out, err := load.CombinedOutput(); err != nil {
		t.Fatalf("promtool: %v\n%s", err, out)
	}
	return data
}

func startPrometheus(t *testing.T, config, data string) string {
	t.Helper()
	program, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip("there is no prometheus: apt-get install prometheus")
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "prometheus.yml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	address := FreeAddress(t)
	cmd := exec.Command(program, "--config.file", filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path", data, "--web.listen-address", address)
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
	Await(t, "Prometheus", func(ctx context.Context) bool {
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

// FreeAddress is one on loopback.
func FreeAddress(t *testing.T) string {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer free.Close()
	return free.Addr().String()
}

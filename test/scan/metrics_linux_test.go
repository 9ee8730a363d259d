package scan

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/plimsoll/plimsoll/test/kube"
)

// startPrometheus keeps all samples in one block, so that it takes those of weeks in any order.
func startPrometheus(t *testing.T) string {
	dir, address := t.TempDir(), kube.FreeAddress(t)
	config := filepath.Join(dir, "prometheus.yml")
	must(t, os.WriteFile(config, nil, 0o600))
	return serve(t, address, "/-/ready", "prometheus", "--config.file", config, "--web.listen-address", address,
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.enable-remote-write-receiver",
		"--storage.tsdb.min-block-duration=1000h", "--storage.tsdb.max-block-duration=1000h",
		"--storage.tsdb.retention.time=1y")
}

// startVictoriaMetrics has no cache of answers, which would serve a repeated scan.
func startVictoriaMetrics(t *testing.T) string {
	address := kube.FreeAddress(t)
	return serve(t, address, "/health", "victoria-metrics", "-httpListenAddr", address,
		"-storageDataPath", t.TempDir(), "-search.disableCache")
}

// serve runs a program until the test ends.
func serve(t *testing.T, address, ready, program string, args ...string) string {
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("there is no %s: apt-get install %[1]s", program)
	}
	server := exec.Command(program, args...)
	must(t, server.Start())
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	kube.Await(t, program, func(ctx context.Context) bool {
		_, err := call(ctx, http.MethodGet, "http://"+address+ready, nil)
		return err == nil
	})
	return "http://" + address
}

func call(ctx context.Context, method, address string, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(reply.Body)
	if reply.StatusCode >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%s: %.300s", reply.Status, text)
	}
	return text, err
}

// series is one of a Pod. value gets the position in the trace, and is called in the order of time.
type series struct {
	name   string
	labels map[string]string
	value  func(step int) float64
}

// seriesOf are those of the kubelet and of kube-state-metrics that plimsoll or KRR read. The kernel keeps no peak, and
// nothing is page cache, so that only the traces decide. Further replicas use a tenth less.
func (w workload) seriesOf(hash string, replica int, scrape time.Duration) []series {
	pod := map[string]string{"namespace": w.namespace, "pod": w.podName(hash, replica)}
	with := func(labels map[string]string, pairs ...string) map[string]string {
		labels = maps.Clone(labels)
		for pair := range slices.Chunk(pairs, 2) {
			labels[pair[0]] = pair[1]
		}
		return labels
	}
	container, share := with(pod, "container", "app"), 1-0.1*float64(min(replica, 1))
	constant := func(value float64) func(int) float64 { return func(int) float64 { return value } }
	counter := func(perSecond func(int) float64) func(int) float64 {
		sum := 0.0
		return func(step int) float64 {
			sum += perSecond(step) * scrape.Seconds()
			return sum
		}
	}
	memory := func(step int) float64 { return math.Round(share * w.bytes[step]) }
	kills := func(step int) float64 {
		if w.killed && step > len(w.bytes)/2 && hash == templateHashes[1] {
			return 1
		}
		return 0
	}
	all := []series{
		{"container_cpu_usage_seconds_total", container, counter(func(i int) float64 { return share * w.cores[i] })},
		{"container_cpu_cfs_periods_total", container, counter(constant(10))},
		{"container_cpu_cfs_throttled_periods_total", container, counter(constant(10 * w.throttled))},
		{"container_memory_working_set_bytes", container, memory},
		{"container_memory_rss", container, memory},
		{"container_memory_mapped_file", container, constant(0)},
		{"container_memory_max_usage_bytes", container, constant(0)},
		{"kube_pod_container_resource_limits", with(container, "resource", "memory"),
			constant(float64(w.today.MemoryLimit))},
		{"kube_pod_container_status_restarts_total", container, kills},
		{"kube_pod_owner", with(pod, "owner_kind", "ReplicaSet", "owner_name", w.name+"-"+hash), constant(1)},
		{"kube_pod_status_phase", with(pod, "phase", "Running"), constant(1)},
	}
	if w.killed {
		labels := with(container, "reason", "OOMKilled")
		all = append(all, series{"kube_pod_container_status_last_terminated_reason", labels, kills})
	}
	if replica == 0 {
		labels := with(map[string]string{"namespace": w.namespace, "replicaset": w.name + "-" + hash},
			"owner_kind", "Deployment", "owner_name", w.name)
		all = append(all, series{"kube_replicaset_owner", labels, constant(1)})
	}
	return all
}

// record sends the history of the workload by remote write, a Pod at a time.
func (w workload) record(ctx context.Context, metrics string, now time.Time, scrape time.Duration) error {
	length := time.Duration(len(w.bytes)) * traceStep
	life := length / time.Duration(len(templateHashes))
	for i, hash := range templateHashes {
		for replica := 0; replica < w.replicas && life > 0; replica++ {
			var request []byte
			for _, s := range w.seriesOf(hash, replica, scrape) {
				encoded := s.encodedLabels()
				for at := time.Duration(i) * life; at < time.Duration(i+1)*life; at += scrape {
					encoded = appendSample(encoded, s.value(int(at/traceStep)), now.Add(at-length))
				}
				request = appendField(request, 1, encoded)
			}
			if _, err := call(ctx, http.MethodPost, metrics+"/api/v1/write", snappy.Encode(nil, request)); err != nil {
				return err
			}
		}
	}
	return nil
}

// The numbers of the fields are those of the specification of remote write 1.0.

func (s series) encodedLabels() []byte {
	label := func(to []byte, name, value string) []byte {
		return appendField(to, 1, appendField(appendField(nil, 1, []byte(name)), 2, []byte(value)))
	}
	encoded := label(nil, "__name__", s.name)
	for _, name := range slices.Sorted(maps.Keys(s.labels)) {
		encoded = label(encoded, name, s.labels[name])
	}
	return encoded
}

func appendSample(to []byte, value float64, at time.Time) []byte {
	sample := protowire.AppendTag(make([]byte, 0, 24), 1, protowire.Fixed64Type)
	sample = protowire.AppendFixed64(sample, math.Float64bits(value))
	sample = protowire.AppendVarint(protowire.AppendTag(sample, 2, protowire.VarintType), uint64(at.UnixMilli()))
	return appendField(to, 2, sample)
}

func appendField(to []byte, number protowire.Number, content []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(to, number, protowire.BytesType), content)
}

package production

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// pod is the life of one Pod in a made-up history. Times are before the end of the history.
type pod struct {
	name, image, node string
	from, to          time.Duration
	// rate is in hits per second; perHit in seconds of CPU, beside 10m when idle. A starting Pod uses a whole core for two minutes.
	rate   func(ago time.Duration) float64
	perHit float64
	// counters are series that count a share of its hits, with %s for its name.
	counters map[string]float64
	// gauges are series with a value for each time, with %s for its name.
	gauges map[string]func(ago time.Duration) float64
	// throttled is the share of its periods. It is killed for memory at restart, and not scraped during gap.
	throttled float64
	restart   time.Duration
	gap       [2]time.Duration
	// leak is in Mi an hour. cluster is a label of the kubelet's series.
	leak    float64
	cluster string
}

const memoryLimitMi = 256

// wave goes from a third of peak to peak and back, once in period.
func wave(peak float64, period time.Duration) func(time.Duration) float64 {
	return func(ago time.Duration) float64 {
		return peak * (2 + math.Sin(2*math.Pi*float64(ago)/float64(period))) / 3
	}
}

func (p pod) write(w io.Writer, end time.Time, scrape time.Duration) {
	kubelet := fmt.Sprintf(`{namespace="shop",pod=%q,container="app",image=%q,node=%q,cluster=%q}`, p.name, p.image, p.node, cmp.Or(p.cluster, "prod"))
	state := fmt.Sprintf(`{namespace="shop",pod=%q,container="app"`, p.name)
	var hits, cpu, periods, restarts float64
	started := p.from
	for ago := p.from; ago >= p.to; ago -= scrape {
		if p.restart > 0 && ago == p.restart {
			hits, cpu, periods, started, restarts = 0, 0, 0, ago, 1
		}
		rate, at := p.rate(ago), end.Add(-ago).Unix()
		hits, periods, cpu = hits+rate*scrape.Seconds(), periods+10*scrape.Seconds(), cpu+(0.01+p.perHit*rate)*scrape.Seconds()
		if started-ago < 2*time.Minute {
			cpu += scrape.Seconds()
		}
		if ago <= p.gap[0] && ago > p.gap[1] {
			continue
		}
		put := func(series string, value float64) { fmt.Fprintf(w, "%s %.3f %d\n", series, value, at) }
		put("container_cpu_usage_seconds_total"+kubelet, cpu)
		put("container_memory_working_set_bytes"+kubelet, (100+rate+p.leak*(p.from-ago).Hours())*(1<<20))
		put("container_start_time_seconds"+kubelet, float64(end.Add(-started).Unix()))
		if p.throttled > 0 {
			put("container_cpu_cfs_periods_total"+kubelet, periods)
			put("container_cpu_cfs_throttled_periods_total"+kubelet, periods*p.throttled)
			put("kube_pod_container_status_restarts_total"+state+"}", restarts)
			put("kube_pod_container_status_last_terminated_reason"+state+`,reason="OOMKilled"}`, restarts)
			put("kube_pod_container_resource_limits"+state+`,resource="memory"}`, memoryLimitMi<<20)
		}
		for series, value := range p.gauges {
			put(fmt.Sprintf(series, p.name), value(ago))
		}
		for series, share := range p.counters {
			put(fmt.Sprintf(series, p.name), hits*share)
		}
	}
}

// serve starts a real Prometheus that holds the history of these Pods until end.
func serve(t testing.TB, end time.Time, scrape time.Duration, pods ...pod) Metrics {
	t.Helper()
	needPrometheus(t)
	dir := t.TempDir()
	text, data := filepath.Join(dir, "history.txt"), filepath.Join(dir, "data")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	file, err := os.Create(text)
	must(err)
	w := bufio.NewWriter(file)
	for _, p := range pods {
		p.write(w, end, scrape)
	}
	fmt.Fprintln(w, "# EOF")
	must(w.Flush())
	must(file.Close())
	if out, err := exec.Command("promtool", "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=1000h", text, data).CombinedOutput(); err != nil {
		t.Fatalf("promtool: %v\n%s", err, out)
	}
	must(os.Remove(text))
	return start(t, data, "")
}

func needPrometheus(t testing.TB) {
	t.Helper()
	tier.Integration(t)
	for _, program := range []string{"prometheus", "promtool"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("there is no %s: apt-get install prometheus", program)
		}
	}
}

// start runs a Prometheus on the folder data until the test ends.
func start(t testing.TB, data, settings string) Metrics {
	t.Helper()
	config := filepath.Join(t.TempDir(), "prometheus.yml")
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := exec.Command("prometheus", "--config.file", config, "--storage.tsdb.path", data, "--storage.tsdb.retention.time=100y", "--web.listen-address", free.Addr().String())
	if err := cmp.Or(os.WriteFile(config, []byte(settings), 0o600), free.Close(), server.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	m := Metrics{Prometheus: prometheus.Config{URL: "http://" + free.Addr().String()}}
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		if _, err := m.Prometheus.History()(t.Context(), "up", prometheus.Instant(time.Now())); err == nil {
			return m
		} else if time.Since(began) > 2*time.Minute {
			t.Fatal(err)
		}
	}
}

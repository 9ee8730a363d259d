package livepage

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/runner"
)

// Metrics serves the newest second of a running load to Prometheus, at /metrics.
type Metrics struct {
	workload string
	server   *http.Server

	mu     sync.Mutex
	now    runner.Progress
	failed int64
}

// NewMetrics listens on an address such as :9464 until Close.
func NewMetrics(address, workload string) (*Metrics, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--listen: %w", err)
	}
	m := &Metrics{workload: workload}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, _ *http.Request) {
		m.mu.Lock()
		defer m.mu.Unlock()
		w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
		write(w, m.workload, m.now, m.failed)
	})
	m.server = &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	go func() { _ = m.server.Serve(listener) }() // it ends by Close
	return m, nil
}

// Progress takes what the running load does.
func (m *Metrics) Progress(e runner.Progress) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now = e
	if e.Second != nil {
		m.failed += e.Second.Failed
	}
}

// Close ends the server.
func (m *Metrics) Close() { _ = m.server.Close() }

// write leaves out what is not known.
func write(w io.Writer, workload string, now runner.Progress, failed int64) {
	family := func(name string, kind dto.MetricType, help string, samples ...*dto.Metric) {
		// The errors are a family without samples, and a scraper that has gone.
		_, _ = expfmt.MetricFamilyToText(w, &dto.MetricFamily{Name: new("plimsoll_" + name), Type: &kind, Help: &help,
			Metric: slices.DeleteFunc(samples, func(m *dto.Metric) bool { return m.Gauge.Value == nil })})
	}
	sample := func(value *float64, labels ...*dto.LabelPair) *dto.Metric {
		return &dto.Metric{Label: append([]*dto.LabelPair{label("workload", workload), label("scenario", now.Step.Scenario)}, labels...),
			Gauge: &dto.Gauge{Value: value}, Counter: &dto.Counter{Value: value}}
	}
	family("failed_hits_total", dto.MetricType_COUNTER, "Requests that failed.", sample(new(float64(failed))))
	s := now.Second
	if s == nil {
		return
	}
	for _, g := range []struct {
		name, help string
		value      float64
	}{
		{"offered_hits_per_second", "Requests planned in the last second.", s.Offered},
		{"achieved_hits_per_second", "Requests started in the last second.", s.Achieved},
		{"throughput_hits_per_second", "Requests that succeeded in the last second.", s.Throughput},
		{"hits_in_flight", "Requests without a reply yet.", float64(s.InFlight)},
	} {
		family(g.name, dto.MetricType_GAUGE, g.help, sample(&g.value))
	}
	family("response_seconds", dto.MetricType_GAUGE, "Response time of the requests that ended in the last second, from their planned start.",
		sample(seconds(s.P50), label("quantile", "0.5")), sample(seconds(s.P99), label("quantile", "0.99")))
	for _, g := range []struct {
		name, help string
		value      func(i int) *float64
	}{
		{"container_cpu_cores", "CPU used.", func(i int) *float64 { return s.Containers[i].CPU }},
		{"container_cpu_limit_cores", "CPU limit under test.", func(i int) *float64 { return limit(now.Containers[i].CPULimit.Cores()) }},
		{"container_throttled_ratio", "Throttled periods over all periods.", func(i int) *float64 { return s.Containers[i].Throttled }},
		{"container_working_set_bytes", "Memory without inactive file pages.", func(i int) *float64 { return units.Float(s.Containers[i].Memory) }},
		{"container_memory_limit_bytes", "Memory limit under test.", func(i int) *float64 { return limit(float64(now.Containers[i].MemoryLimit)) }},
		{"container_restarts", "Restarts in this trial.", func(i int) *float64 { return new(float64(s.Containers[i].Restarts)) }},
	} {
		var samples []*dto.Metric
		for i, c := range now.Containers[:min(len(s.Containers), len(now.Containers))] {
			samples = append(samples, sample(g.value(i), label("container", c.Container), label("replica", strconv.Itoa(c.Replica))))
		}
		family(g.name, dto.MetricType_GAUGE, g.help, samples...)
	}
}

func label(name, value string) *dto.LabelPair { return &dto.LabelPair{Name: &name, Value: &value} }

func seconds(d *time.Duration) *float64 {
	if d == nil {
		return nil
	}
	return new(d.Seconds())
}

// limit is nil if there is none.
func limit(value float64) *float64 {
	if value == 0 {
		return nil
	}
	return &value
}

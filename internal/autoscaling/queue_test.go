package autoscaling

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

func TestKafkaThresholdIsAboveWhatAwaitsItsCommit(t *testing.T) {
	w := worker{Queue: scenarios.Queue{Broker: scenarios.Kafka}, within: 7 * time.Second}
	if got := w.length(100, new(5*time.Second)); got != 600 { // 100/s × 5 s + 100/s × (7 s − 5 s) ÷ 2
		t.Errorf("got %d, want 600", got)
	}
}

func TestScaledObjectOfAWorker(t *testing.T) {
	m := &Measured{Replicas: 1, HitsPerPod: new(40.0), P99: new(500 * time.Millisecond)}
	file := scenarios.File{SLOs: []scenarios.SLO{{Metric: metric.ResponseTime, Quantile: 0.99, Time: 2 * time.Second}},
		Traffic: scenarios.Traffic{Queue: &scenarios.Queue{Broker: scenarios.RedisList, Framework: scenarios.Sidekiq, InPod: true, Name: "default"}}}
	has := func(s Snapshot, lines ...string) {
		t.Helper()
		m.SetTraffic(file)
		c := Combine(s, m, HitsMetric)
		for _, line := range lines {
			if !strings.Contains(c.OnQuery.YAML, line) || strings.Count(c.OnQuery.YAML, "listLength") != 1 || c.OnHits != nil {
				t.Errorf("want %s in one trigger, and no HPA:\n%s", line, c.OnQuery.YAML)
			}
		}
	}
	has(Snapshot{}, `listLength: "30"`, "queue:default") // 40/s × (2 s − 0.5 s) ÷ 2
	file.SLOs = append(file.SLOs, scenarios.SLO{Metric: metric.Backlog, Value: 20})
	own := Metric{Written: object{"type": "redis", "metadata": object{"addressFromEnv": "REDIS", "listLength": "500"}}}
	has(Snapshot{ScaledObjects: []ScaledObject{{HPA: HPA{Metrics: []Metric{own}}}}}, `listLength: "10"`, "addressFromEnv")
}

package watch

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	// A kubelet has a new sample of a container every 10 to 20 seconds.
	countEvery = 10 * time.Second
	// countWithin is enough for hundreds of nodes.
	countWithin = 30 * time.Second
)

// counts are one round of all counters.
type counts struct {
	samples map[string]observer.Sample // by Container.key
	points  map[string]Point           // of the metrics API, likewise
	scalers []Scaler
	source  string
	unread  []string
}

func newCounts() counts {
	return counts{samples: map[string]observer.Sample{}, points: map[string]Point{}, source: "no metrics yet"}
}

func (n counts) into(h *history) {
	for key, s := range n.samples {
		h.sample(key, s)
	}
	for key, p := range n.points {
		h.point(key, p)
	}
}

// count reads all counters, again and again.
func (c Cluster) count(ctx context.Context, now func() []Container, out chan<- counts) {
	for range sleep.Ticks(ctx, countEvery) {
		n := newCounts()
		limited, cancel := context.WithTimeout(ctx, countWithin)
		c.readSource(limited, now(), &n)
		if len(n.samples) == 0 {
			c.readMetrics(limited, &n)
		}
		c.readScalers(limited, &n)
		cancel()
		select {
		case <-ctx.Done():
			return
		case out <- n:
		}
	}
}

func (c Cluster) readSource(ctx context.Context, all []Container, n *counts) {
	if c.Source == nil {
		return
	}
	known := map[string]Container{}
	var targets []observer.Target
	for _, x := range all {
		known[x.key()] = x
		targets = append(targets, observer.Target{Container: x.Name, Pod: observer.Pod{Namespace: x.Namespace, Name: x.Pod, Node: x.Node}})
	}
	rows, err := c.Source.Read(ctx, targets)
	if err != nil {
		n.unread = append(n.unread, "throttling: "+err.Error())
	}
	n.source = c.Source.Name()
	for _, r := range rows {
		key := Container{Namespace: r.Namespace, Pod: r.Pod, Name: r.Container}.key()
		x, wanted := known[key]
		if !wanted || r.ContainerID != "" && x.id != "" && r.ContainerID != x.id || !r.At.After(n.samples[key].At) {
			continue // not ours, of a dead instance, or old
		}
		s := r.Sample
		s.CPULimit, s.MemoryLimit = &x.CPULimit, &x.MemoryLimit
		if x.Restarts != nil {
			s.Instance = *x.Restarts
		}
		n.samples[key] = s
	}
}

func (c Cluster) readMetrics(ctx context.Context, n *counts) {
	list, err := c.Client.PodMetrics(ctx, c.Namespace)
	if err != nil {
		n.source, n.unread = "no metrics", append(n.unread, "usage: "+err.Error())
		return
	}
	n.source = "metrics API: throttling and pressure unknown"
	for _, p := range list.Items {
		for _, x := range p.Containers {
			n.points[Container{Namespace: p.Namespace, Pod: p.Name, Name: x.Name}.key()] = Point{
				At: p.Timestamp.Time, CPU: new(x.Usage.Cpu().AsApproximateFloat64()), Memory: new(scenarios.Bytes(x.Usage.Memory().Value())),
			}
		}
	}
}

func (c Cluster) readScalers(ctx context.Context, n *counts) {
	list, err := c.Client.Typed.AutoscalingV2().HorizontalPodAutoscalers(c.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		n.unread = append(n.unread, "autoscalers: "+err.Error())
		return
	}
	for _, a := range list.Items {
		least := 1
		if a.Spec.MinReplicas != nil {
			least = int(*a.Spec.MinReplicas)
		}
		n.scalers = append(n.scalers, Scaler{
			Namespace: a.Namespace, Workload: short(a.Spec.ScaleTargetRef.Kind) + "/" + a.Spec.ScaleTargetRef.Name,
			Current: int(a.Status.CurrentReplicas), Wanted: int(a.Status.DesiredReplicas), Least: least, Most: int(a.Spec.MaxReplicas),
		})
	}
}

// Series are those of a kubelet that a watch needs.
func Series() []string {
	return []string{
		"container_cpu_usage_seconds_total", "container_cpu_cfs_periods_total", "container_cpu_cfs_throttled_periods_total",
		"container_memory_working_set_bytes", "container_oom_events_total",
		"container_pressure_cpu_waiting_seconds_total", "container_pressure_memory_waiting_seconds_total",
	}
}

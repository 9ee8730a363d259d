package production

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// Usage is what the containers of the present images used, at which rates.
type Usage struct {
	Peak Peak
	To   time.Time
	// Groups by container, then by kind of node.
	Groups []Group
}

// Group is one container on one kind of node.
type Group struct {
	Container, NodeKind string
	Fit                 Fit
	samples             []sample
}

// sample is one container of one Pod at one instant. memory may be NaN.
type sample struct{ rate, cores, memory float64 }

// Usage reads the history of each Pod. It has no groups if Prometheus does not scrape the kubelets, or the Pods are too young.
func (r *Reader) Usage(ctx context.Context) (Usage, error) {
	window := Window(r.span.Step)
	hits, err := r.history(ctx, r.source.RateQuery(window, r.source.pod), r.span)
	if err != nil {
		return Usage{}, err
	}
	u := Usage{To: r.span.To}
	total := prometheus.Sum(hits, r.span)
	if u.Peak, err = r.peakOf(ctx, total); err != nil {
		return u, err
	}
	// "max" takes a container once that two jobs scrape. A series without an image is the kubelet's second copy.
	cpu, err := r.history(ctx, fmt.Sprintf(`max by (pod,container,image,node,instance,%s) (rate(container_cpu_usage_seconds_total{%s,image!=""}[%s]))`+
		` unless on (pod) (time() - container_start_time_seconds{%[2]s} < %[4]d)`,
		typeLabel, r.containers(), prometheus.Range(window), int((window+live.Starting).Seconds())), r.span)
	if err != nil {
		return u, err
	}
	memory, err := r.history(ctx, fmt.Sprintf("max by (pod,container) (max_over_time(container_memory_working_set_bytes{%s}[%s]))",
		r.containers(), prometheus.Range(window)), r.span)
	if err != nil {
		return u, err
	}
	gone, err := r.earlierNodes(ctx)
	if err != nil {
		return u, err
	}
	cpu = r.ofPresentImages(cpu)
	rateOf, err := r.podRates(ctx, hits, total, cpu)
	if err != nil {
		return u, err
	}
	u.Groups = r.group(cpu, memory, rateOf, gone)
	return u, nil
}

// ofPresentImages keeps the series of the images that the present Pods run. A runtime names an image in its own way, so the name is
// taken from their series. If they have none yet, nothing is known of their image.
func (r *Reader) ofPresentImages(cpu []prometheus.Series) []prometheus.Series {
	present := map[[2]string]bool{}
	for _, s := range cpu {
		if slices.Contains(r.Pods, s.Labels["pod"]) || slices.Contains(r.Images, s.Labels["image"]) {
			present[[2]string{s.Labels["container"], s.Labels["image"]}] = true
		}
	}
	return slices.DeleteFunc(cpu, func(s prometheus.Series) bool { return !present[[2]string{s.Labels["container"], s.Labels["image"]}] })
}

// podRates returns the rate of a Pod: its own, or an even share if the metric does not name the Pods.
func (r *Reader) podRates(ctx context.Context, hits []prometheus.Series, total []float64, cpu []prometheus.Series) (func(pod string) prometheus.Series, error) {
	own := map[string]prometheus.Series{}
	for _, s := range hits {
		own[s.Labels[r.source.pod]] = s
	}
	if slices.ContainsFunc(cpu, func(s prometheus.Series) bool { return own[s.Labels["pod"]].Values != nil }) {
		return func(pod string) prometheus.Series { return own[pod] }, nil
	}
	pods, err := r.history(ctx, r.PodsQuery(), r.span)
	share := prometheus.Series{Values: prometheus.Sum(pods, r.span)}
	for i, n := range share.Values {
		share.Values[i] = total[i] / n
	}
	return func(string) prometheus.Series { return share }, err
}

func (r *Reader) group(cpu, memory []prometheus.Series, rateOf func(string) prometheus.Series, gone map[string]string) []Group {
	held := map[[2]string]prometheus.Series{}
	for _, s := range memory {
		held[[2]string{s.Labels["pod"], s.Labels["container"]}] = s
	}
	samples := map[[2]string][]sample{}
	reach := int(Window(r.span.Step) / r.span.Step)
	for _, s := range cpu {
		pod, container := s.Labels["pod"], s.Labels["container"]
		key, rates, bytes := [2]string{container, r.nodeKind(s.Labels, gone)}, rateOf(pod), held[[2]string{pod, container}]
		for i := s.First; i < s.First+len(s.Values); i++ {
			if r.whole(s, i, reach) && r.whole(rates, i, reach) {
				samples[key] = append(samples[key], sample{rates.At(i), s.At(i), bytes.At(i)})
			}
		}
	}
	var groups []Group
	for key, all := range samples {
		if fit, ok := fitOf(all, reach); ok {
			groups = append(groups, Group{key[0], key[1], fit, all})
		}
	}
	slices.SortFunc(groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(a.Container, b.Container), cmp.Compare(a.NodeKind, b.NodeKind))
	})
	return groups
}

// whole is true if the series is known for reach instants on both sides of i. Beside a gap, or the start or end of a Pod, the window of
// a rate is partly empty, and the rate too low.
func (r *Reader) whole(s prometheus.Series, i, reach int) bool {
	for at := max(i-reach, 0); at <= min(i+reach, r.span.Len()-1); at++ {
		if math.IsNaN(s.At(at)) {
			return false
		}
	}
	return true
}

// memoryAt is the most that the container has used at this rate for one Pod, or a lower one; NaN without such a sample.
func (g Group) memoryAt(rate float64) float64 {
	var all []float64
	for _, s := range g.samples {
		if s.rate <= rate {
			all = append(all, s.memory)
		}
	}
	return quantile(all, 1)
}

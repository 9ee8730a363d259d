package production

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// Live is what the cluster says of a workload now.
type Live struct {
	Workload
	// Images are those of its Pod template, and Pods the names of the Pods that run them.
	Images, Pods []string
	// NodeKinds are by the name and by the address of each node.
	NodeKinds map[string]string
	// Probes are the paths that its probes ask for.
	Probes []string
	// Autoscaled: its number of Pods follows the load.
	Autoscaled bool
}

// Reader reads the history of one workload.
type Reader struct {
	Live
	history prometheus.History
	// source counts the hits. judged has their times and statuses; it is set only by Verify.
	source, judged Source
	span           prometheus.Span
}

// lookBack holds each day of the week twice.
const lookBack = 14 * 24 * time.Hour

// Open finds the history of the two weeks before now, and the metric that counts the hits. With ErrNoSource
// there is a Reader too, which knows no hits.
func Open(ctx context.Context, m Metrics, live Live, now time.Time) (*Reader, error) {
	history := m.Prometheus.History()
	r := &Reader{Live: live, history: history}
	hours := prometheus.Last(lookBack, now, time.Hour)
	source, missing := m.FindSource(ctx, live.Workload, prometheus.Span{From: hours.From, To: now, Step: time.Hour})
	if missing != nil && !errors.Is(missing, ErrNoSource) {
		return nil, missing
	}
	r.source = source
	oldest := live.PodsQuery()
	if missing == nil {
		oldest += " or " + source.RateQuery(Window(0))
	}
	found, err := history(ctx, oldest, hours)
	if err != nil {
		return nil, err
	}
	length := 2 * time.Hour
	if len(found) > 0 {
		length = min(now.Sub(hours.At(found[0].First))+time.Hour, lookBack)
	}
	r.span = prometheus.Last(length, now, stepFor(length))
	return r, missing
}

// stepFor gives a few thousand instants at most.
func stepFor(length time.Duration) time.Duration {
	switch {
	case length <= 6*time.Hour:
		return 30 * time.Second
	case length <= 48*time.Hour:
		return time.Minute
	}
	return 5 * time.Minute
}

// Peak is the highest rate of all Pods together, as a mean over Window.
type Peak struct {
	Rate float64
	// Last is the newest rate that is known.
	Last   float64
	At     time.Time
	Window time.Duration
	// Pods ran then; 0: not known.
	Pods int
	// Since is the first instant whose rate is known.
	Since  time.Time
	Source string
}

// Peak reads the highest rate.
func (r *Reader) Peak(ctx context.Context) (Peak, error) {
	rates, err := r.source.Rate(ctx, r.history, r.span)
	if err != nil {
		return Peak{}, err
	}
	return r.peakOf(ctx, rates)
}

func (r *Reader) peakOf(ctx context.Context, rates []float64) (Peak, error) {
	p := Peak{Window: Window(r.span.Step), Source: r.source.Name}
	for i, rate := range rates {
		if p.Since.IsZero() && !math.IsNaN(rate) {
			p.Since = r.span.At(i)
		}
		if !math.IsNaN(rate) {
			p.Last = rate
		}
		if rate > p.Rate {
			p.Rate, p.At = rate, r.span.At(i)
		}
	}
	if p.Rate == 0 {
		return p, fmt.Errorf("%s in namespace %s: Prometheus has no requests of it in the last two weeks (%s)", r.Name, r.Namespace, r.source.Name)
	}
	// The fewest around then: during a rollout, old and new Pods both run.
	around := prometheus.Span{From: p.At.Add(-p.Window - 5*time.Minute), To: p.At, Step: time.Minute}
	pods, err := r.history(ctx, r.PodsQuery(), around)
	if n := quantile(prometheus.Sum(pods, around), 0); n > 0 {
		p.Pods = int(n)
	}
	return p, err
}

// Tested is the rate for a scenario file: two digits, rounded up.
func (p Peak) Tested() float64 {
	digits := 1 - int(math.Floor(math.Log10(p.Rate)))
	if digits <= 0 {
		return math.Ceil(p.Rate/math.Pow10(-digits)-1e-9) * math.Pow10(-digits)
	}
	return math.Ceil(p.Rate*math.Pow10(digits)-1e-9) / math.Pow10(digits)
}

// Sharing is the number of Pods that share the peak: those of that time if an autoscaler sets it, else as many as there are now.
func (r *Reader) Sharing(p Peak, now int) int {
	if r.Autoscaled {
		return cmp.Or(p.Pods, now)
	}
	return now
}

// typeLabel is the instance type of a node, as relabelings and kube-state-metrics name it.
const typeLabel = "node_kubernetes_io_instance_type"

// nodeKind is that of the node of a kubelet's series; empty if it is not known.
func (r *Reader) nodeKind(labels, gone map[string]string) string {
	host, _, err := net.SplitHostPort(labels["instance"])
	if err != nil {
		host = labels["instance"]
	}
	return cmp.Or(labels[typeLabel], r.NodeKinds[labels["node"]], gone[labels["node"]], r.NodeKinds[host], gone[host])
}

// earlierNodes are the types of nodes by their names, if kube-state-metrics was told to keep that label.
func (r *Reader) earlierNodes(ctx context.Context) (map[string]string, error) {
	all, err := r.history(ctx, fmt.Sprintf(`max by (node,label_%s) (last_over_time(kube_node_labels{label_%[1]s!=""}[6h]))`, typeLabel),
		prometheus.Last(r.span.To.Sub(r.span.From), r.span.To.Add(6*time.Hour), 6*time.Hour))
	types := map[string]string{}
	for _, s := range all {
		types[s.Labels["node"]] = s.Labels["label_"+typeLabel]
	}
	return types, err
}

// quantile leaves out what is not known; NaN if that is everything.
func quantile(values []float64, q float64) float64 {
	known := slices.DeleteFunc(slices.Clone(values), math.IsNaN)
	if len(known) == 0 {
		return math.NaN()
	}
	slices.Sort(known)
	return known[max(0, int(math.Ceil(q*float64(len(known))))-1)]
}

// mean leaves out what is not known; NaN if that is everything.
func mean(values []float64) float64 {
	return lists.Mean(slices.DeleteFunc(slices.Clone(values), math.IsNaN))
}

// Package kube observes containers in a cluster: why they ended and what they use. It changes nothing there.
package kube

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Source of containers' usage
type Source interface {
	// Name in reports
	Name() string
	// Every is the longest interval between two samples of a container.
	Every() time.Duration
	// Read returns rows by this machine's clock, duplicates included. Rows may come with an error about others.
	Read(ctx context.Context, targets []observer.Target) ([]Row, error)
	// Note is a caveat for readers of the figures; may be empty. Call it after Read.
	Note() string
	// Place is where the source is read, with its clock; nil: in this process. Call it after Read.
	Place() *trial.Place
}

// Reading configures a Watch.
type Reading struct {
	// Source may be nil: then only the metrics API is left.
	Source Source
	// Metrics asks the metrics API; may be nil.
	Metrics func(ctx context.Context, targets []observer.Target) ([]PodMetrics, error)
	// Pace is the interval between readings. Settle limits how long Stop waits for final samples.
	Pace, Settle time.Duration
}

// A kubelet samples every 10 to 20 seconds, up to 30 if the container is idle. No pace is a whole second, so that Date
// headers reveal fractions.
const (
	defaultPace   = 4700 * time.Millisecond
	closingPace   = 1900 * time.Millisecond
	defaultSettle = 35 * time.Second
)

// Watch reads the counters of Pods until it is stopped.
type Watch struct {
	reading Reading
	targets func() []observer.Target
	stop    context.CancelFunc
	done    chan struct{}
	once    sync.Once

	mu       sync.Mutex
	readings readings
	last     []observer.Series
}

// Start reads once, and then at the pace until Stop.
func Start(r Reading, targets func() []observer.Target) *Watch {
	if r.Pace <= 0 {
		r.Pace = defaultPace
	}
	if r.Settle <= 0 {
		r.Settle = defaultSettle
		if r.Source != nil {
			r.Settle = max(r.Settle, r.Source.Every()+closingPace)
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	w := &Watch{reading: r, targets: targets, stop: stop, done: make(chan struct{})}
	go func() {
		defer close(w.done)
		for range sleep.Ticks(ctx, r.Pace) {
			w.read(ctx)
		}
	}()
	return w
}

func (w *Watch) read(ctx context.Context) {
	targets := w.targets()
	if len(targets) == 0 {
		return
	}
	var rows []Row
	var err error
	note := ""
	var place *trial.Place
	if w.reading.Source != nil {
		rows, err = w.reading.Source.Read(ctx, targets)
		note, place = w.reading.Source.Note(), w.reading.Source.Place()
	}
	var metrics []PodMetrics
	var metricsErr error
	if w.reading.Metrics != nil {
		metrics, metricsErr = w.reading.Metrics(ctx, targets)
	}
	if ctx.Err() != nil {
		err, metricsErr = nil, nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readings.add(rows, metrics)
	if err != nil {
		w.readings.problems = lists.AppendNew(w.readings.problems, err.Error())
	}
	w.readings.note, w.readings.place = note, place
	if metricsErr != nil {
		w.readings.notes = lists.AppendNew(w.readings.notes, "the metrics API was not recorded: "+metricsErr.Error())
	}
}

// Stop waits until every running container has a sample from after the call, limited by Settle and ctx. Further calls
// return the same.
func (w *Watch) Stop(ctx context.Context) []observer.Series {
	w.once.Do(func() {
		w.stop()
		<-w.done
		w.settle(ctx, time.Now())
		w.last = w.Series()
	})
	return w.last
}

func (w *Watch) settle(ctx context.Context, end time.Time) {
	ctx, cancel := context.WithTimeout(ctx, w.reading.Settle)
	defer cancel()
	for {
		w.read(ctx)
		if w.settled(end) || !sleep.For(ctx, closingPace) {
			return
		}
	}
}

func (w *Watch) settled(end time.Time) bool {
	if w.reading.Source == nil {
		return true
	}
	for _, s := range w.Series() {
		if n := len(s.Samples); s.Pod.ContainerID != "" && (n == 0 || s.Samples[n-1].At.Before(end)) {
			return false
		}
	}
	return true
}

// Series returns what was read so far, in the order of the current targets.
func (w *Watch) Series() []observer.Series {
	targets := w.targets()
	w.mu.Lock()
	defer w.mu.Unlock()
	var all []observer.Series
	for _, t := range targets {
		s := w.readings.series(t)
		if w.reading.Source == nil {
			s.Problems = append(slices.Clip(s.Problems), "only the metrics API answers: it reports no throttling, peaks or OOM kills")
		} else {
			s.Source, s.Every = w.reading.Source.Name(), w.reading.Source.Every()
		}
		all = append(all, s)
	}
	return all
}

// cgroup identifies an instance of a container, a Pod or a node.
type cgroup struct{ pod, container, id, node string }

// readings collects rows without duplicates.
type readings struct {
	rows map[cgroup][]Row
	// order of first appearance
	order    []cgroup
	metrics  map[cgroup][]observer.MetricsSample
	problems []string
	notes    []string
	note     string
	place    *trial.Place
}

func (s *readings) add(rows []Row, metrics []PodMetrics) {
	if s.rows == nil {
		s.rows, s.metrics = map[cgroup][]Row{}, map[cgroup][]observer.MetricsSample{}
	}
	for _, r := range rows {
		g := cgroup{cmp.Or(r.UID, r.Pod), r.Container, r.ContainerID, ""}
		if g.pod == "" {
			g = cgroup{node: r.Node}
		}
		if _, known := s.rows[g]; !known {
			s.order = append(s.order, g)
		}
		s.rows[g] = insert(s.rows[g], r, func(r Row) time.Time { return r.At }, func(r Row) time.Time { return r.Taken })
	}
	for _, m := range metrics {
		g := cgroup{pod: m.Pod, container: m.Container}
		at := func(m observer.MetricsSample) time.Time { return m.At }
		s.metrics[g] = insert(s.metrics[g], m.MetricsSample, at, at)
	}
}

// insert keeps all in order of time. own, the original time, reveals duplicates.
func insert[T any](all []T, x T, at, own func(T) time.Time) []T {
	if slices.ContainsFunc(all, func(y T) bool { return own(y).Equal(own(x)) }) {
		return all
	}
	i, _ := slices.BinarySearchFunc(all, x, func(a, b T) int { return at(a).Compare(at(b)) })
	return slices.Insert(all, i, x)
}

// series returns the samples of all instances of a target in sequence.
func (s *readings) series(t observer.Target) observer.Series {
	out := observer.Series{Target: t, Reader: s.place, Problems: slices.Clip(s.problems), Notes: slices.Clip(s.notes)}
	if s.note != "" {
		out.Notes = append(out.Notes, s.note)
	}
	for _, r := range s.ofPod(t.Pod, sandbox) {
		if r.Received != nil {
			out.Network = append(out.Network, observer.NetworkSample{At: r.At, Received: *r.Received})
		}
	}
	ofPod := s.ofPod(t.Pod, "")
	for i, rows := range s.instances(t) {
		if i > 0 {
			out.Notes = append(out.Notes, fmt.Sprintf(
				"container %s of Pod %s restarted: its usage between its last sample and its end is unknown", t.Container, t.Pod.Name))
		}
		for _, r := range rows {
			sample := r.Sample
			sample.Instance = i
			sample.CPULimit = cmp.Or(sample.CPULimit, t.Pod.CPULimit)
			sample.MemoryLimit = cmp.Or(sample.MemoryLimit, t.Pod.MemoryLimit)
			if p := nearest(ofPod, r.At); p != nil {
				sample.PodPeriods, sample.PodThrottledPeriods = p.Periods, p.ThrottledPeriods
			}
			sample.MachineCPU = cpuAt(s.rows[cgroup{node: t.Pod.Node}], r.At)
			out.Samples = append(out.Samples, sample)
		}
	}
	out.KillsUncounted = len(out.Samples) > 0 && !slices.ContainsFunc(out.Samples, func(s observer.Sample) bool { return s.OOMKills != nil })
	out.MappedBeside = s.mappedBeside(t)
	out.Metrics = s.metrics[cgroup{pod: t.Pod.Name, container: t.Container}]
	out.Doubts = s.nodeKills(t.Pod.Node)
	return out
}

// ofPod returns the rows of a Pod's own cgroup, or of its sandbox. A source may know the Pod by its name only.
func (s *readings) ofPod(p observer.Pod, id string) []Row {
	if rows := s.rows[cgroup{pod: p.UID, id: id}]; len(rows) > 0 {
		return rows
	}
	return s.rows[cgroup{pod: p.Name, id: id}]
}

// added is what controllers add to the name of an object for its Pods. Their hashes have no vowels.
var added = regexp.MustCompile(`((-[b-df-hj-np-tv-xz2-9]+)?-[b-df-hj-np-tv-xz2-9]{5}|-[0-9]+)$`)

// keptOfName is how many characters of an object's name its copy keeps at least.
const keptOfName = 39

// beside is true for a Pod of the same object, or of the object whose copy t is.
func beside(t observer.Target, pod string) bool {
	object := added.ReplaceAllString(pod, "-")
	return strings.HasPrefix(t.Pod.Name, object[:min(len(object), keptOfName)])
}

// mappedBeside is the most that another Pod on the node is charged for the files that t maps too; nil: not known.
func (s *readings) mappedBeside(t observer.Target) *scenarios.Bytes {
	var most *scenarios.Bytes
	for g, rows := range s.rows {
		if g.container != t.Container || g.pod == "" || g.pod == t.Pod.UID || g.pod == t.Pod.Name {
			continue
		}
		for _, r := range rows {
			if r.Node == t.Pod.Node && beside(t, r.Pod) && r.MappedFile != nil && (most == nil || *r.MappedFile > *most) {
				most = r.MappedFile
			}
		}
	}
	return most
}

// instances drops samples that a dead cgroup gave after the next instance started.
func (s *readings) instances(t observer.Target) [][]Row {
	var all [][]Row
	for _, g := range s.order {
		if g.container == t.Container && g.pod != "" && (g.pod == t.Pod.UID || g.pod == t.Pod.Name) {
			all = append(all, s.rows[g])
		}
	}
	slices.SortStableFunc(all, func(a, b []Row) int { return cmp.Or(a[0].Started.Compare(b[0].Started), a[0].At.Compare(b[0].At)) })
	for i := range all[:max(len(all)-1, 0)] {
		next := all[i+1][0].At
		all[i] = slices.DeleteFunc(slices.Clone(all[i]), func(r Row) bool { return !r.At.Before(next) })
	}
	return slices.DeleteFunc(all, func(rows []Row) bool { return len(rows) == 0 })
}

// nodeKills returns a doubt if the whole node ran out of memory.
func (s *readings) nodeKills(node string) []trial.Doubt {
	rows := s.rows[cgroup{node: node}]
	if len(rows) < 2 || node == "" {
		return nil
	}
	first, last := rows[0].OOMKills, rows[len(rows)-1].OOMKills
	if first == nil || last == nil || *last <= *first {
		return nil
	}
	return []trial.Doubt{{Kind: trial.NodeDisturbed, Text: fmt.Sprintf("node %s ran out of memory %d times", node, *last-*first)}}
}

// cpuAt is the CPU time of a cgroup at an instant, on the line through the two samples around it or nearest to it; nil: not known.
func cpuAt(rows []Row, at time.Time) *time.Duration {
	if len(rows) < 2 {
		return nil
	}
	i, _ := slices.BinarySearchFunc(rows, at, func(r Row, at time.Time) int { return r.At.Compare(at) })
	i = min(max(i, 1), len(rows)-1)
	a, b := rows[i-1], rows[i]
	if a.CPU == nil || b.CPU == nil || !b.At.After(a.At) {
		return nil
	}
	return new(*a.CPU + time.Duration(float64(*b.CPU-*a.CPU)*at.Sub(a.At).Seconds()/b.At.Sub(a.At).Seconds()))
}

func nearest(rows []Row, at time.Time) *Row {
	var found *Row
	for i := range rows {
		if found == nil || rows[i].At.Sub(at).Abs() < found.At.Sub(at).Abs() {
			found = &rows[i]
		}
	}
	return found
}

// PodMetrics is a reading of one container.
type PodMetrics struct {
	Pod, Container string
	observer.MetricsSample
}

// DecodeMetrics returns the targets' readings. The API omits a Pod for 15 to 60 seconds after each start, and while any
// of its containers has no reading.
func DecodeMetrics(list *metricsv1beta1.PodMetricsList, targets []observer.Target) []PodMetrics {
	var all []PodMetrics
	for _, t := range targets {
		for _, p := range list.Items {
			if p.Name != t.Pod.Name || p.Namespace != t.Pod.Namespace {
				continue
			}
			for _, c := range p.Containers {
				if c.Name != t.Container || strings.TrimSpace(p.Timestamp.String()) == "" {
					continue
				}
				all = append(all, PodMetrics{p.Name, c.Name, observer.MetricsSample{
					At: p.Timestamp.Time, Window: p.Window.Duration,
					CPU: c.Usage.Cpu().AsApproximateFloat64(), WorkingSet: scenarios.Bytes(c.Usage.Memory().Value()),
				}})
			}
		}
	}
	return all
}

package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	prometheus "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Prometheus reads the kubelets' series from a Prometheus server, for users without access to the nodes.
type Prometheus struct {
	Client *http.Client
	// Base URL, e.g. http://prometheus.monitoring:9090
	Base string
	// Headers returns those of each query; may be nil.
	Headers func() (http.Header, error)
	// Rewrite changes each query before it is sent; may be nil.
	Rewrite func(query string) (string, error)
	// AllowPartial takes an answer that lacks the series of some stores. Without it, such an answer is an error.
	AllowPartial bool
	// Scrape interval; 0: Read finds it from the samples, and takes 30 s at least.
	Scrape time.Duration

	// redated: its samples have the times of scrapes.
	redated atomic.Bool
	// byName: it refuses a query for several names.
	byName atomic.Bool
	// scraped is the interval that its samples show; 0: not known yet.
	scraped atomic.Int64
}

const (
	defaultScrape = 30 * time.Second
	// lookBack is how far back the scrape interval is looked for. Prometheus allows little more than two minutes between scrapes.
	lookBack = 10 * time.Minute
)

// Name implements Source.
func (p *Prometheus) Name() string { return "Prometheus" }

// Every is a scrape interval plus the kubelet's own.
func (p *Prometheus) Every() time.Duration { return p.kubeletScrape() + (*Kubelets)(nil).Every() }

// Note implements Source.
func (p *Prometheus) Note() string {
	if p.redated.Load() {
		return "this Prometheus gives samples the time of its scrape (honor_timestamps: false), which is up to 20 s later: usage over a short load may be off"
	}
	return "the clocks of the nodes are unknown: the samples of Prometheus may be off"
}

// Place implements Source.
func (p *Prometheus) Place() *trial.Place { return nil }

func (p *Prometheus) scrape() time.Duration { return cmp.Or(max(p.Scrape, 0), defaultScrape) }

// kubeletScrape may differ from the interval of the user's own series.
func (p *Prometheus) kubeletScrape() time.Duration {
	return max(p.scrape(), time.Duration(p.scraped.Load()))
}

// Read queries the samples of the last three scrapes: all series of the targets, and the mapped files of the Pods beside them.
func (p *Prometheus) Read(ctx context.Context, targets []observer.Target) ([]Row, error) {
	if p.Scrape == 0 && p.scraped.Load() == 0 {
		all, err := p.samples(ctx, rangeOf(cpuSeries, kin(targets), lookBack))
		if err != nil {
			return nil, err
		}
		p.scraped.Store(int64(scrapeInterval(oneScrapePath(all))))
	}
	last := 3 * p.kubeletScrape()
	all, err := p.allSeries(ctx, exactly(targets), last)
	if err != nil {
		return nil, err
	}
	rows, redated := decodePrometheus(oneScrapePath(all))
	p.redated.Store(redated)
	if p.byName.Load() { // a scrape may fall between two queries; the next Read has its whole row
		rows = slices.DeleteFunc(rows, func(r Row) bool { return r.CPU == nil && r.Received == nil })
	}
	all, err = p.samples(ctx, rangeOf(mappedSeries, kin(targets), last))
	others, _ := decodePrometheus(all)
	others = slices.DeleteFunc(others, func(r Row) bool {
		return slices.ContainsFunc(targets, func(t observer.Target) bool { return t.Pod.Name == r.Pod })
	})
	return onNodes(append(rows, others...), targets), err
}

// allSeries asks once if it can. Google's managed Prometheus allows no regular expression for the name.
func (p *Prometheus) allSeries(ctx context.Context, pods string, last time.Duration) (model.Matrix, error) {
	names := slices.Sorted(maps.Keys(series))
	if !p.byName.Load() {
		all, err := p.samples(ctx, rangeOf("", fmt.Sprintf("__name__=~%q,%s", strings.Join(names, "|"), pods), last))
		if _, refused := errors.AsType[*prometheus.Error](err); !refused {
			return all, err
		}
	}
	// CPU time comes first and has the shortest range, so the others have every sample that it has.
	all, err := p.samples(ctx, rangeOf(cpuSeries, pods, last))
	for _, name := range names {
		if err == nil && name != cpuSeries {
			var more model.Matrix
			more, err = p.samples(ctx, rangeOf(name, pods, last+time.Minute))
			all = append(all, more...)
		}
	}
	if err == nil {
		p.byName.Store(true)
	}
	return all, err
}

func rangeOf(name, matchers string, last time.Duration) string {
	return fmt.Sprintf("%s{%s}[%ds]", name, matchers, int(last.Seconds()))
}

// exactly matches the Pods of the targets.
func exactly(targets []observer.Target) string { return podMatchers(targets, regexp.QuoteMeta) }

// kin matches the Pods whose names begin with the same word as a target's. The live Pods of a copy are among them.
func kin(targets []observer.Target) string {
	return podMatchers(targets, func(pod string) string {
		word, _, _ := strings.Cut(pod, "-")
		return regexp.QuoteMeta(word[:min(len(word), keptOfName)]) + ".*"
	})
}

func podMatchers(targets []observer.Target, pattern func(pod string) string) string {
	namespace, pods := "", []string{}
	for _, t := range targets {
		namespace = t.Pod.Namespace
		pods = lists.AppendNew(pods, pattern(t.Pod.Name))
	}
	return fmt.Sprintf("namespace=%q,pod=~%q", namespace, strings.Join(pods, "|"))
}

// scrapeInterval is the median time between two samples; 0 if there are too few. The kubelet's own times scatter around the scrapes,
// so it is rounded to 15 s.
func scrapeInterval(all model.Matrix) time.Duration {
	var gaps []time.Duration
	for _, s := range all {
		for i := 1; i < len(s.Values); i++ {
			gaps = append(gaps, min(s.Values[i].Timestamp.Sub(s.Values[i-1].Timestamp), lookBack))
		}
	}
	if len(gaps) < 3 {
		return 0
	}
	slices.Sort(gaps)
	return max(gaps[len(gaps)/2].Round(15*time.Second), time.Second)
}

// oneScrapePath keeps of each container the series from the scrape that has most of them. Some stacks also scrape the kubelet's
// /metrics/resource, whose CPU time and working set have the same names, and would pass for a second instance of the container.
func oneScrapePath(all model.Matrix) model.Matrix {
	container := func(m model.Metric) string { return string(m["pod"] + "/" + m["container"]) }
	path := func(m model.Metric) string {
		return fmt.Sprint(m["job"], " ", m["metrics_path"], " ", m["id"] == "" && m["name"] == "" && m["image"] == "" && m["container"] != "")
	}
	names := map[[2]string]map[model.LabelValue]bool{}
	best := map[string]string{}
	for _, s := range all {
		c, p := container(s.Metric), path(s.Metric)
		key := [2]string{c, p}
		if names[key] == nil {
			names[key] = map[model.LabelValue]bool{}
		}
		names[key][s.Metric[model.MetricNameLabel]] = true
		if more := len(names[key]) - len(names[[2]string{c, best[c]}]); more > 0 || more == 0 && p < best[c] {
			best[c] = p
		}
	}
	return slices.DeleteFunc(all, func(s *model.SampleStream) bool { return path(s.Metric) != best[container(s.Metric)] })
}

// onNodes gives the rows from a target's kubelet the name of its node. A server may know a kubelet by its address only.
func onNodes(rows []Row, targets []observer.Target) []Row {
	names := map[string]string{}
	for _, r := range rows {
		for _, t := range targets {
			if r.Pod == t.Pod.Name && r.Node != "" {
				names[r.Node] = t.Pod.Node
			}
		}
	}
	for i, r := range rows {
		rows[i].Node = cmp.Or(names[r.Node], r.Node)
	}
	return rows
}

// decodePrometheus returns the rows of a query for raw samples. If the server drops the cgroups' ids, a restart shows
// only as a counter that falls. redated: all samples have the times of scrapes, and not the kubelet's own.
func decodePrometheus(all model.Matrix) (rows []Row, redated bool) {
	byTime, scrapes := map[int64]*decoding{}, map[int64]bool{}
	kubelets := map[string]string{} // by Pod
	var untimed []func(*decoding)
	for _, s := range all {
		label := map[string]string{}
		for name, value := range s.Metric {
			label[string(name)] = string(value)
		}
		name := label[model.MetricNameLabel]
		set, known := series[name]
		if !known {
			continue
		}
		kubelets[label["pod"]] = cmp.Or(label["node"], label["instance"])
		for _, v := range s.Values {
			at, value := v.Timestamp.Time(), float64(v.Value)
			if strings.HasPrefix(name, "container_spec_") || name == "container_start_time_seconds" {
				// These always have the time of the scrape.
				scrapes[at.UnixMilli()] = true
				untimed = append(untimed, func(d *decoding) { d.setUntimed(name, set, label, value) })
				continue
			}
			d := byTime[at.UnixMilli()]
			if d == nil {
				d = newDecoding(Filter{Namespace: label["namespace"]})
				byTime[at.UnixMilli()] = d
			}
			d.value(name, set, label, value, at)
		}
	}
	redated = len(byTime) > 0
	for _, at := range slices.Sorted(maps.Keys(byTime)) {
		redated = redated && scrapes[at]
		for _, put := range untimed {
			put(byTime[at])
		}
		for _, r := range byTime[at].finish() {
			r.Taken, r.Node = r.At, kubelets[r.Pod]
			rows = append(rows, r)
		}
	}
	return rows, redated
}

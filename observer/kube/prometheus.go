package kube

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/common/model"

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
	// Scrape interval; 0: 30 s
	Scrape time.Duration

	// redated: its samples have the times of scrapes.
	redated atomic.Bool
}

const defaultScrape = 30 * time.Second

// Name implements Source.
func (p *Prometheus) Name() string { return "Prometheus" }

// Every is a scrape interval plus the kubelet's own.
func (p *Prometheus) Every() time.Duration { return p.scrape() + (*Kubelets)(nil).Every() }

// Note implements Source.
func (p *Prometheus) Note() string {
	if p.redated.Load() {
		return "this Prometheus gives samples the time of its scrape (honor_timestamps: false), which is up to 20 s later: usage over a short load may be off"
	}
	return "the clocks of the nodes are unknown: the samples of Prometheus may be off"
}

// Place implements Source.
func (p *Prometheus) Place() *trial.Place { return nil }

func (p *Prometheus) scrape() time.Duration {
	if p.Scrape > 0 {
		return p.Scrape
	}
	return defaultScrape
}

// Read queries the samples of the last three scrapes.
func (p *Prometheus) Read(ctx context.Context, targets []observer.Target) ([]Row, error) {
	all, err := p.samples(ctx, query(targets, 3*p.scrape()))
	if err != nil {
		return nil, err
	}
	rows, redated := decodePrometheus(all)
	p.redated.Store(redated)
	return rows, nil
}

func query(targets []observer.Target, last time.Duration) string {
	namespace, pods := "", []string{}
	for _, t := range targets {
		namespace = t.Pod.Namespace
		if name := regexp.QuoteMeta(t.Pod.Name); !slices.Contains(pods, name) {
			pods = append(pods, name)
		}
	}
	return fmt.Sprintf(`{__name__=~%q,namespace=%q,pod=~%q}[%ds]`,
		strings.Join(slices.Sorted(maps.Keys(series)), "|"), namespace, strings.Join(pods, "|"), int(last.Seconds()))
}

// decodePrometheus returns the rows of a query for raw samples. If the server drops the cgroups' ids, a restart shows
// only as a counter that falls. redated: all samples have the times of scrapes, and not the kubelet's own.
func decodePrometheus(all model.Matrix) (rows []Row, redated bool) {
	byTime, scrapes := map[int64]*decoding{}, map[int64]bool{}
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
			r.Taken = r.At
			rows = append(rows, r)
		}
	}
	return rows, redated
}

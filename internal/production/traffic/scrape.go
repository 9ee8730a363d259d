package traffic

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

const (
	// mostBytes of a page of metrics are read.
	mostBytes = 32 << 20
	// readingsApart give the present rate.
	readingsApart = 15 * time.Second
)

var (
	requestCounter = regexp.MustCompile(`^[\w:]*(requests?|response|http_server_duration)_[\w:]*(total|count)[{ ]`)
	otherCounter   = regexp.MustCompile(`^[\w:]*(client|outbound|outgoing|upstream|promhttp|` +
		`size|bytes|error|exception|fail|active|_admin_)`)
	servedCounter = regexp.MustCompile(`http|^istio_requests_total$|^response_total$`)
)

// counts are the requests of a Pod since its start, by route.
type counts map[production.Series]float64

// fromPods reads the Pods' own metrics twice. all Pods get so many times their requests. It may return rates with an
// error: the metric has no routes.
func (w Workload) fromPods(ctx context.Context, pods []Pod, all float64) (metric, *rates, error) {
	at, name, err := w.findCounter(ctx, pods)
	if err != nil {
		return metric{}, nil, err
	}
	var readings [2]counts
	var times [2]time.Time
	r := &rates{over: time.Since(pods[0].Started)}
	for i := range readings {
		sleep.For(ctx, time.Duration(i)*readingsApart)
		readings[i], r.mean = counts{}, 0
		for _, pod := range pods {
			page, err := w.scrape(ctx, pod, at)
			if err != nil || page == nil {
				return metric{}, nil, cmp.Or(err, fmt.Errorf("the Pod %s does not answer at port %s", pod.Name, at))
			}
			page[name].dropRootProbes(pod)
			for series, n := range page[name] {
				readings[i][series] += n
			}
			r.mean += all * page[name].sum() / max(time.Since(pod.Started), readingsApart).Seconds()
		}
		times[i] = time.Now()
	}
	r.lately = all * (readings[1].sum() - readings[0].sum()) / times[1].Sub(times[0]).Seconds()
	if r.lately < 0 { // a Pod has restarted
		r.lately = r.mean
	}
	r.highest = r.lately
	mix := production.MixOf(readings[1], w.Probes)
	if mix == nil {
		return metric{}, r, fmt.Errorf("%s names no routes", name)
	}
	return metric{mix, fmt.Sprintf("/metrics of %s (%s)", units.Count(len(pods), "Pod"), name), r.over}, r, nil
}

// findCounter tells where the Pods count their requests, and in which metric. One with routes is the best.
func (w Workload) findCounter(ctx context.Context, pods []Pod) (at, metric string, err error) {
	if len(pods) == 0 || len(pods[0].Metrics) == 0 {
		return "", "", errors.New("no Ready Pod has a port")
	}
	var refused error
	places := withQuarkus(pods[0].Metrics)
	for _, where := range places {
		page, err := w.scrape(ctx, pods[0], where)
		if name, routed := busiest(page); name != "" && (routed || metric == "") {
			if at, metric = where, name; routed {
				break
			}
		}
		refused = cmp.Or(refused, err)
	}
	if metric == "" {
		ports := strings.Join(places, " or ")
		return "", "", cmp.Or(refused, fmt.Errorf("no metric at port %s counts requests", ports))
	}
	return at, metric, nil
}

// withQuarkus adds its path at each port at which Spring's is tried.
func withQuarkus(places []string) []string {
	all := slices.Clone(places)
	for _, where := range places {
		if port, is := strings.CutSuffix(where, "/actuator/prometheus"); is {
			all = lists.AppendNew(all, port+"/q/metrics")
		}
	}
	return all
}

// dropRootProbes takes as many requests from "/" as the probes of pod have sent there. Users ask for it too.
func (c counts) dropRootProbes(pod Pod) {
	var probed, all float64
	for _, p := range pod.Probes {
		if p.Path == "/" && p.Period > 0 {
			probed += time.Since(pod.Started).Seconds() / p.Period.Seconds()
		}
	}
	isRoot := func(s production.Series) bool { return s.Path == "/" && recorded.Reads(s.Method) }
	for series, n := range c {
		if isRoot(series) {
			all += n
		}
	}
	for series := range c {
		if !isRoot(series) {
			continue
		}
		if c[series] *= 1 - probed/all; c[series] <= 0 {
			delete(c, series)
		}
	}
}

func (c counts) sum() (all float64) {
	for _, n := range c {
		all += n
	}
	return all
}

// busiest is the metric with the most requests, of those that have routes if any does.
func busiest(page map[string]counts) (metric string, routed bool) {
	for _, name := range slices.Sorted(maps.Keys(page)) {
		has := production.MixOf(page[name], nil) != nil
		if (has || servedCounter.MatchString(name)) && (has && !routed || has == routed && page[name].sum() > page[metric].sum()) {
			metric, routed = name, has
		}
	}
	return metric, routed
}

// scrape returns the counters of inbound requests, by their names. A port that serves no metrics has none.
func (w Workload) scrape(ctx context.Context, pod Pod, where string) (map[string]counts, error) {
	body, err := pod.Get(ctx, where)
	if err != nil || body == nil {
		return nil, err
	}
	defer body.Close()
	page, lines := newMetricsPage(), bufio.NewScanner(io.LimitReader(body, mostBytes))
	for lines.Buffer(nil, 1<<20); lines.Scan(); {
		if !requestCounter.Match(lines.Bytes()) || otherCounter.Match(lines.Bytes()) {
			continue
		}
		parser := expfmt.NewTextParser(model.UTF8Validation)
		families, _ := parser.TextToMetricFamilies(strings.NewReader(lines.Text() + "\n")) // one broken line spoils no other
		for name, family := range families {
			for _, m := range family.GetMetric() {
				labels := map[string]string{}
				for _, l := range m.GetLabel() {
					labels[l.GetName()] = l.GetValue()
				}
				page.add(name, labels, m.GetUntyped().GetValue(), w.Probes)
			}
		}
	}
	return page.counters, nil
}

// metricsPage adds up the lines of one scrape.
type metricsPage struct {
	counters map[string]counts
	// repeated has the most that one of the lines has counted that count the same requests.
	repeated map[string]float64
}

func newMetricsPage() metricsPage { return metricsPage{map[string]counts{}, map[string]float64{}} }

func (p metricsPage) add(name string, labels map[string]string, n float64, probes []string) {
	series := production.SeriesIn(labels)
	outgoing := labels["reporter"] == "source" || labels["direction"] == "outbound"
	isCount := n > 0 && n < 1e18
	if !isCount || outgoing || series.Monitoring(probes) {
		return
	}
	if label := production.RepeatedBy(name); label != "" {
		delete(labels, label)
		key := fmt.Sprint(name, labels)
		n, p.repeated[key] = max(n-p.repeated[key], 0), max(n, p.repeated[key])
	}
	if p.counters[name] == nil {
		p.counters[name] = counts{}
	}
	p.counters[name][series] += n
}

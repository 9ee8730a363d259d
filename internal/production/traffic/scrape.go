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
	requestCounter = regexp.MustCompile(`^[\w:]*(requests?|response)_[\w:]*(total|count)[{ ]`)
	otherCounter   = regexp.MustCompile(`^[\w:]*(client|outbound|outgoing|upstream|promhttp|size|bytes|error|exception|fail|active)`)
	servedCounter  = regexp.MustCompile(`http|^istio_requests_total$|^response_total$`)
)

// counts are the requests of a Pod since its start, by route.
type counts map[production.Route]float64

// fromPods reads the Pods' own metrics twice. The mix is nil if they have no routes. all Pods get so many times their requests.
func (w Workload) fromPods(ctx context.Context, pods []Pod, all float64, s *Seen) (production.Mix, error) {
	if len(pods) == 0 || len(pods[0].Metrics) == 0 {
		return nil, errors.New("no Ready Pod has a port")
	}
	var at, metric string
	var refused error
	for _, where := range pods[0].Metrics {
		page, err := w.scrape(ctx, pods[0], where)
		if name, routed := busiest(page); name != "" && (routed || metric == "") {
			if at, metric = where, name; routed {
				break
			}
		}
		refused = cmp.Or(refused, err)
	}
	if metric == "" {
		return nil, cmp.Or(refused, fmt.Errorf("no metric at port %s counts requests", strings.Join(pods[0].Metrics, " or ")))
	}
	var readings [2]counts
	var times [2]time.Time
	for i := range readings {
		sleep.For(ctx, time.Duration(i)*readingsApart)
		readings[i] = counts{}
		for _, pod := range pods {
			page, err := w.scrape(ctx, pod, at)
			if err != nil || page == nil {
				return nil, cmp.Or(err, fmt.Errorf("the Pod %s does not answer at port %s", pod.Name, at))
			}
			for route, n := range page[metric] {
				readings[i][route] += n
			}
		}
		times[i] = time.Now()
	}
	if lately := all * (readings[1].sum() - readings[0].sum()) / times[1].Sub(times[0]).Seconds(); lately >= 0 && s.Peak == nil { // else one has restarted
		s.Lately, s.Highest = lately, max(s.Highest, lately)
	}
	mix := production.MixOf(readings[1], w.Probes)
	if mix == nil {
		return nil, fmt.Errorf("%s names no routes", metric)
	}
	s.Source, s.Over = fmt.Sprintf("/metrics of %s (%s)", units.Count(len(pods), "Pod"), metric), time.Since(pods[0].Started)
	return mix, nil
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
	page, lines := map[string]counts{}, bufio.NewScanner(io.LimitReader(body, mostBytes))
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
				route := production.RouteIn(labels)
				if n := m.GetUntyped().GetValue(); n > 0 && n < 1e18 && labels["reporter"] != "source" && labels["direction"] != "outbound" && !route.Monitoring(w.Probes) {
					if page[name] == nil {
						page[name] = counts{}
					}
					page[name][route] += n
				}
			}
		}
	}
	return page, nil
}

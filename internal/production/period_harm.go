package production

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

// ownPods returns the matchers of the Pods that have the settings of the period, as far as their names tell.
func (p *period) ownPods() string {
	if len(p.otherRevisions) == 0 {
		return p.Workload.Pods()
	}
	others := "(" + strings.Join(lists.Map(p.otherRevisions, regexp.QuoteMeta), "|") + ")-" + hashed + "{5}"
	return fmt.Sprintf("%s,pod!~%q", p.Workload.Pods(), others)
}

// ofSidecarsToo returns a query of kube-state-metrics for containers and for native sidecars. query has %[1]s for the
// prefix of the metrics, and %[2]s for their matchers. Other init containers may restart until a dependency is up.
func (p *period) ofSidecarsToo(query string) string {
	names := lists.Map(p.settings, func(c trial.ContainerSettings) string { return regexp.QuoteMeta(c.Container) })
	sidecars := p.ownPods() + "," + prometheus.Matches("container", strings.Join(names, "|"))
	return fmt.Sprintf("(%s) or (%s)",
		fmt.Sprintf(query, ofContainer, p.ownPods()), fmt.Sprintf(query, ofInitContainer, sidecars))
}

// restartSeries has two sources of restarts, with a series for each container of each Pod.
type restartSeries struct {
	// starts are the kubelet's start times, and counters those of kube-state-metrics.
	starts, counters []prometheus.Series
}

// restarts asks for the UID in the path of the cgroup too. The Pods of a StatefulSet keep their names, so only that UID
// tells a new Pod from a restart.
func (p *period) restarts(ctx context.Context) restartSeries {
	starts := p.series(ctx, `max by (pod,uid,container) (label_replace(container_start_time_seconds{`+
		p.ownPods()+onlyContainers+`}, "uid", "$1", "id", ".*pod([0-9a-f_-]{36}).*"))`)
	if strings.EqualFold(p.Kind, "StatefulSet") {
		starts = slices.DeleteFunc(starts, func(s prometheus.Series) bool { return s.Labels["uid"] == "" })
	}
	counters := p.series(ctx, "max by (pod,uid,container) ("+p.ofSidecarsToo("%[1]s"+restartsMetric+"{%[2]s}")+")")
	return restartSeries{starts, counters}
}

// count returns the larger count of the two sources. A container that has started again has another start time.
func (r restartSeries) count() float64 {
	seen := math.NaN()
	for _, s := range r.starts {
		seen = larger(seen, 0)
		last := s.Values[0]
		for _, v := range s.Values {
			if v > last+1 {
				seen++
				last = v
			}
		}
	}
	return larger(seen, increase(r.counters))
}

// where returns the series for which keep is true.
func (r restartSeries) where(keep func(prometheus.Series) bool) restartSeries {
	return restartSeries{starts: lists.Filter(r.starts, keep), counters: lists.Filter(r.counters, keep)}
}

// oomKills returns their number, and the names of the killed containers. It has two sources: the kubelet's counter
// mostly ends with its container, and kube-state-metrics sees no child process.
func (p *period) oomKills(ctx context.Context) (kills float64, containers []string) {
	counters := p.series(ctx, "max by (pod,container) (container_oom_events_total{"+p.ownPods()+onlyContainers+"})")
	for _, s := range counters {
		if increase([]prometheus.Series{s}) > 0 {
			containers = lists.AppendNew(containers, s.Labels["container"])
		}
	}
	const restarts = "%[1]s" + restartsMetric + "{%[2]s}"
	inStep := restarts + " - " + restarts + " offset " + prometheus.Range(p.span.Step)
	query := "max by (pod,container) (" + inStep + " > 0)" +
		" and on (pod,container) (%[1]s" + lastEndMetric + `{%[2]s,reason="OOMKilled"} == 1)`
	ended := math.NaN()
	for _, s := range p.series(ctx, p.ofSidecarsToo(query)) {
		for i := max(s.First, 1); i < s.End(); i++ { // the first step reaches back before the period
			if n := s.At(i); n > 0 {
				ended = larger(ended, 0) + n
				containers = lists.AppendNew(containers, s.Labels["container"])
			}
		}
	}
	return larger(increase(counters), ended), containers
}

// evictions counts the Pods that their nodes have evicted, for whatever cause.
func (p *period) evictions(ctx context.Context) float64 {
	const query = `max by (pod,uid) (max_over_time(kube_pod_status_reason{%s,reason="Evicted"}[%s]))`
	return increase(p.series(ctx, fmt.Sprintf(query, p.ownPods(), p.window())))
}

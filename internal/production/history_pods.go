package production

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

const (
	workingSet = "container_memory_working_set_bytes"
	// A Pod that has run for surelyScraped has series in any Prometheus that watches its cluster.
	surelyScraped = 10 * time.Minute

	otherCluster = "Prometheus has none of its running Pods, so it may be that of another cluster. " +
		"Check --prometheus-url and --prometheus-selector"
)

// recognise compares the series of the last hour with the Pods that run. It returns the longest time between two
// scrapes, or 0 if no series shows it. The error is for series of several clusters.
func (r historyReader) recognise(ctx context.Context, b batch) (scrape time.Duration, mixed error) {
	lastHour := prometheus.Span{From: r.now.Add(-time.Hour), To: r.now, Step: time.Minute}
	answers := r.ask(ctx, b, podQuery{text: "count_over_time(" + workingSet + ofContainers + "[1m]) > 0", span: lastHour})
	for _, w := range b {
		a := answers[w]
		if a.err != nil {
			w.History = live.Unread(unanswered("answer", a.err))
			continue
		}
		if err := r.OneClusterAmong(a.series, prometheus.PlaceLabels()); err != nil {
			w.Unusable, mixed = fault.Message(err), err
			continue
		}
		for _, s := range a.series {
			scrape = max(scrape, shortestGap(s)*lastHour.Step)
		}
		r.compare(w, a.series)
	}
	return scrape, mixed
}

// oneClusterEver finds a cluster whose Pods don't run now. A label that was added on some day is no sign of one.
func (r historyReader) oneClusterEver(all []prometheus.Series) (err error) {
	for _, label := range prometheus.PlaceLabels() {
		with := slices.DeleteFunc(slices.Clone(all), func(s prometheus.Series) bool { return s.Labels[label] == "" })
		err = cmp.Or(err, r.OneClusterAmong(with, []string{label}))
	}
	return err
}

// shortestGap is in steps; 0 for a single value.
func shortestGap(s prometheus.Series) (shortest time.Duration) {
	var gap time.Duration
	for _, value := range s.Values[1:] {
		if gap++; !math.IsNaN(value) {
			shortest, gap = min(cmp.Or(shortest, gap), gap), 0
		}
	}
	return shortest
}

func (r historyReader) compare(w *member, all []prometheus.Series) {
	own := slices.DeleteFunc(slices.Clone(all), func(s prometheus.Series) bool { return !w.runs(s) })
	if w.recognised = len(own) > 0; !w.recognised {
		w.missed = slices.ContainsFunc(w.Pods, func(p Pod) bool { return p.Age >= surelyScraped })
		return
	}
	newest := slices.Max(lists.Map(own, prometheus.Series.End))
	others := slices.DeleteFunc(slices.Clone(all), func(s prometheus.Series) bool {
		return w.runs(s) || s.End() < newest-max(int(shortestGap(s)), 1)
	})
	if len(others) == 0 {
		return
	}
	switch labels := labelsBetween(own, others); {
	case slices.ContainsFunc(labels, r.Chooses):
	case len(labels) > 0:
		w.Unusable = fmt.Sprintf("Prometheus mixes its Pods with those of another cluster, which the label %s "+
			"tells apart. Pass --prometheus-selector '%s'", labels[0], prometheus.Is(labels[0], own[0].Labels[labels[0]]))
	case slices.ContainsFunc(others, func(s prometheus.Series) bool { return !w.mayJustHaveLost(s.Labels["pod"]) }):
		w.onlyOwn = true
		w.Warnings = append(w.Warnings, "other Pods in Prometheus have names like its own. "+
			"Those that are gone can't be told apart, so only its running Pods count")
	}
}

// podUID is in the path of a cgroup. systemd writes it with underscores.
var podUID = regexp.MustCompile(`pod([0-9a-f]{8}[-_][-_0-9a-f]{27})`)

// lists is true if one of its Pods has the name that the series has.
func (w *member) lists(s prometheus.Series) bool {
	return slices.ContainsFunc(w.Pods, func(p Pod) bool { return p.Name == s.Labels["pod"] })
}

// runs is true for a series of one of its Pods. Those of a StatefulSet have the same names in every cluster.
func (w *member) runs(s prometheus.Series) bool {
	pod, listed := lists.Find(w.Pods, func(p Pod) bool { return p.Name == s.Labels["pod"] })
	if !listed || w.Kind != "StatefulSet" {
		return listed
	}
	if uid := podUID.FindStringSubmatch(s.Labels["id"]); uid != nil && strings.ReplaceAll(uid[1], "_", "-") != pod.UID {
		return false
	}
	return cmp.Or(s.Labels["node"], pod.Node) == pod.Node
}

// mayJustHaveLost is true if the Pod may have ended since its last scrape: in a rollout, a scale-in, or with its node.
func (w *member) mayJustHaveLost(pod string) bool {
	if prefix, _ := w.podName(); len(prefix) >= keptOfName && w.Kind != "StatefulSet" {
		return false
	}
	shrinks := w.Autoscaled || w.Kind == "DaemonSet"
	isSibling := func(p Pod) bool { return w.revisionOf(p.Name) == w.revisionOf(pod) }
	return w.HasNewPods() || shrinks && slices.ContainsFunc(w.Pods, isSibling)
}

// ofPodOrNode matches the labels that differ within a cluster.
var ofPodOrNode = regexp.MustCompile(`^(id|name)$|pod|uid|container|image|` +
	`node|host|instance|zone|pool|role|lifecycle|_(io|com|sh|aws)_`)

// labelsBetween are those that have one value in all own series, and another in one of the others.
func labelsBetween(own, others []prometheus.Series) (labels []string) {
	names := map[string]string{}
	for _, s := range slices.Concat(own, others) {
		maps.Copy(names, s.Labels)
	}
	for _, label := range slices.Sorted(maps.Keys(names)) {
		differs := func(s prometheus.Series) bool { return s.Labels[label] != own[0].Labels[label] }
		if !ofPodOrNode.MatchString(label) && !slices.ContainsFunc(own, differs) && slices.ContainsFunc(others, differs) {
			labels = append(labels, label)
		}
	}
	return labels
}

// distrustUnchecked drops the histories of other Pods. A workload whose Pods are new, or that has none, can't be
// checked: it counts unless all that could be checked have failed.
func distrustUnchecked(all []*member) {
	missed := slices.ContainsFunc(all, func(w *member) bool { return w.missed })
	recognised := slices.ContainsFunc(all, func(w *member) bool { return w.recognised })
	for _, w := range all {
		if len(w.Demands) > 0 && (w.missed || missed && !recognised) {
			w.History = live.History{Unusable: otherCluster}
		}
	}
}

// whyNoSeries looks at the labels that cAdvisor's series have.
func (r historyReader) whyNoSeries(ctx context.Context) string {
	var failed error
	has := func(label string) bool {
		query := fmt.Sprintf(`count(last_over_time(%s{%s!=""}[15m]))`, workingSet, label)
		if label == "" {
			query = "count(last_over_time(" + workingSet + "[15m]))"
		}
		all, err := r.History()(ctx, query, prometheus.Instant(r.now))
		failed = cmp.Or(failed, err)
		return len(all) > 0
	}
	if !has("") && failed == nil {
		return fmt.Sprintf("there is no %s in %s. Let it scrape the kubelets' cAdvisor for a day", workingSet, r.Scope())
	}
	for _, label := range podLabels() {
		switch {
		case failed != nil:
		case has(exported + label):
			return fmt.Sprintf("Prometheus renames cAdvisor's label %s to %s. Scrape it with honor_labels: true",
				label, exported+label)
		case !has(label) && failed == nil:
			if other, found := lists.Find([]string{label + "_name", "k8s_" + label + "_name"}, has); found {
				return fmt.Sprintf("cAdvisor's series lack the label %s. Let Prometheus copy it from %s", label, other)
			}
			return fmt.Sprintf("cAdvisor's series lack the label %s. Check the relabelings, and the nodes' runtime", label)
		}
	}
	return "Prometheus has no series of its containers, although it has those of others"
}

package production

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

const (
	// One query reads two weeks of batchPods, or a shorter time of more. With a scrape every 15 s these are 8 million
	// samples, of the 50 million that Prometheus allows.
	batchPods = 100
	// batchNames keeps the address of a query below the 8 KiB that proxies allow.
	batchNames = 950
)

// batch is the workloads of one query. The names of their Pods all end in the same pattern.
type batch []*member

func batchesOf(all []*member) (batches []batch) {
	open := map[string]int{}
	for _, w := range all {
		_, suffix := w.podName()
		if at, isOpen := open[suffix]; isOpen && append(slices.Clip(batches[at]), w).fits() {
			batches[at] = append(batches[at], w)
		} else {
			open[suffix], batches = len(batches), append(batches, batch{w})
		}
	}
	return batches
}

func (b batch) fits() bool {
	names := lists.Sum(b, func(w *member) int { return len(w.Namespace + "/" + w.Name) })
	return names <= batchNames && b.pods() <= batchPods
}

func (b batch) pods() int { return lists.Sum(b, func(w *member) int { return max(len(w.Pods), 1) }) }

// podQuery has a series for each container of each Pod.
type podQuery struct {
	// text has %[1]s for the matchers of the Pods.
	text string
	span prometheus.Span
	// prefix is before the labels namespace, pod and container. The answer has them without it.
	prefix string
}

// byContainer takes a container once that two jobs scrape.
func byContainer(query string) string { return "max by (namespace,pod,container) (" + query + ")" }

// ofContainers are the matchers of a podQuery for cAdvisor's series.
const ofContainers = "{%[1]s" + onlyContainers + "}"

func (b batch) matchers(prefix string) string {
	var namespaces, names []string
	for _, w := range b {
		name, _ := w.podName()
		namespaces = lists.AppendNew(namespaces, regexp.QuoteMeta(w.Namespace))
		names = lists.AppendNew(names, regexp.QuoteMeta(name))
	}
	_, suffix := b[0].podName()
	return prometheus.Matches(prefix+"namespace", strings.Join(namespaces, "|")) + "," +
		prometheus.Matches(prefix+"pod", "("+strings.Join(names, "|")+")"+suffix)
}

// answer is what a query gave for one workload.
type answer struct {
	series []prometheus.Series
	err    error
}

// ask has an answer for each workload. If the query is too large, it asks for half of them at a time.
func (r historyReader) ask(ctx context.Context, b batch, q podQuery) map[*member]answer {
	answers := map[*member]answer{}
	if len(b) == 0 {
		return answers
	}
	piece := (lookBack + 24*time.Hour) / time.Duration(1+(b.pods()-1)/batchPods)
	all, err := r.HistoryInPieces(piece)(ctx, fmt.Sprintf(q.text, b.matchers(q.prefix)), q.span)
	if errors.Is(err, prometheus.ErrTooLarge) && len(b) > 1 {
		for half := range slices.Chunk(b, (len(b)+1)/2) {
			maps.Copy(answers, r.ask(ctx, half, q))
		}
		return answers
	}
	for _, s := range all {
		for _, label := range podLabels() {
			s.Labels[label] = s.Labels[q.prefix+label]
		}
	}
	for _, w := range b {
		answers[w] = answer{w.seriesAmong(all), err}
	}
	return answers
}

func podLabels() []string { return []string{"namespace", "pod", "container"} }

func (w *member) seriesAmong(all []prometheus.Series) []prometheus.Series {
	names := regexp.MustCompile("^" + w.podPattern() + "$")
	return lists.Filter(all, func(s prometheus.Series) bool {
		return s.Labels["namespace"] == w.Namespace && names.MatchString(s.Labels["pod"]) && (!w.onlyOwn || w.lists(s))
	})
}

// by groups the series by a label, in the order of its values.
func (a answer) by(label string) iter.Seq2[string, []prometheus.Series] {
	groups := map[string][]prometheus.Series{}
	for _, s := range a.series {
		groups[s.Labels[label]] = append(groups[s.Labels[label]], s)
	}
	return func(yield func(string, []prometheus.Series) bool) {
		for _, value := range slices.Sorted(maps.Keys(groups)) {
			if !yield(value, groups[value]) {
				return
			}
		}
	}
}

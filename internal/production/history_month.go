package production

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// wholeMonth holds a monthly run, also one on the first Monday of each month.
	wholeMonth = 35 * oneDay
	// Usage before the last two weeks counts if it was olderBy times theirs. docs/internals/scan.md has the cost.
	olderBy = 1.5
)

// readMonth looks at the hours between wholeMonth and lookBack ago, so that no request is cut between two monthly runs.
func (r historyReader) readMonth(ctx context.Context, b batch) {
	hours := prometheus.Span{From: r.now.Add(-wholeMonth), To: r.now.Add(-lookBack), Step: time.Hour}
	queries := map[trial.Resource]string{
		trial.CPU:    "1000 * rate(container_cpu_usage_seconds_total" + ofContainers + "[1h])",
		trial.Memory: "max_over_time(" + workingSet + ofContainers + "[1h])",
	}
	for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
		for w, a := range r.ask(ctx, b, podQuery{text: byContainer(queries[resource]), span: hours}) {
			if a.err != nil {
				why := "a monthly peak may be missing: " + unanswered("usage before the last two weeks", a.err)
				w.Warnings = lists.AppendNew(w.Warnings, why)
			}
			for container, pods := range a.by("container") {
				w.addOlder(olderUse(trial.Limit{Container: container, Resource: resource}, prometheus.Max(pods, hours)))
			}
		}
	}
}

// olderUse returns what a scan would have gone by in those hours: the peak of memory, and the CPU that lasted long
// enough for a p95 of two weeks. Its Amount is 0 if too few hours are known.
func olderUse(l trial.Limit, hours []float64) trial.LiveUse {
	use := trial.LiveUse{Limit: l, Kind: trial.LiveSampled, Source: inPrometheus}
	isUnknown := func(amount float64) bool { return !isBytes(amount) }
	sorted := slices.DeleteFunc(slices.Sorted(slices.Values(hours)), isUnknown)
	rank := 1
	if l.Resource == trial.CPU {
		rank = int(math.Ceil((1 - usualShare) * lookBack.Hours()))
	}
	if len(sorted) < rank {
		return use
	}
	amount := sorted[len(sorted)-rank]
	for i := range hours {
		if hours[i] >= amount {
			use.Ago = lookBack + time.Duration(len(hours)-1-i)*time.Hour
		}
	}
	use.Amount = int64(amount)
	return use
}

// addOlder lets usage that is far above that of the two weeks keep a request or a limit from falling.
func (w *member) addOlder(use trial.LiveUse) {
	for i := range w.Demands {
		d := &w.Demands[i]
		if d.Limit != use.Limit || float64(use.Amount) < olderBy*float64(d.Amount) || use.Amount <= d.Busy.Amount {
			continue
		}
		d.Busy = trial.LiveUse{Amount: use.Amount, Source: units.Ago(use.Ago) + ", a Pod"}
		if use.Resource == trial.Memory {
			w.Peaks = append(w.Peaks, use)
		}
	}
}

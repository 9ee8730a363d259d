package replay

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// note says each thing once.
func (r *Result) note(notes ...string) { r.Notes = lists.AppendNew(r.Notes, notes...) }

// metricNotes say what a metric on requests is taken for.
func (w *world) metricNotes(m Metric, name string) []string {
	if m.rate.Factor == 0 {
		return nil
	}
	notes := []string{fmt.Sprintf("the metric %s is read as %s", name, m.rate)}
	if m.Kind == MeanAverage {
		notes = append(notes, fmt.Sprintf("the autoscaler divides the mean of %s by the replicas again, and so adds too few Pods; "+
			"take the sum, or the target type Value (metricType in KEDA)", name))
	}
	if age := m.rate.Window / 2; age > w.pod.MetricDelay+30*time.Second {
		notes = append(notes, fmt.Sprintf("the metric %s averages over %s, so it reacts later than simulated; give --metric-delay %s",
			name, units.Time(m.rate.Window), age))
	}
	return notes
}

const roomyNodes = "the nodes are taken to have room for every Pod; if new Pods wait for a node, give --node-wait"

func (r Result) servedOnly() string {
	return fmt.Sprintf("a history holds only the requests that were served, and its means over %s hide shorter bursts",
		units.Time(r.History.Step))
}

// UsualNotes are true of almost every replay, so a summary leaves them out.
func (r Result) UsualNotes() []string { return []string{r.servedOnly(), roomyNodes} }

// historyNotes name what the history can't show.
func (r *Result) historyNotes() []string {
	h := r.History
	notes := []string{r.servedOnly()}
	if h.Step > r.Lead {
		notes = append(notes, "the history's steps are longer than the lead time, so the replay finds too little risk")
	}
	if h.Gaps > 0 {
		notes = append(notes, fmt.Sprintf("the history has %s of %s in all; no figure counts that time", units.Count(h.Gaps, "gap"), units.Time(time.Duration(h.GapMinutes*float64(time.Minute)))))
	}
	for at := h.From; ; {
		if _, at = at.ZoneBounds(); at.IsZero() || at.After(h.To) {
			return notes
		}
		notes = append(notes, fmt.Sprintf("the clocks of %s changed on %s; the replay counts real time, so a season is an hour off for one period after that, as it is in Prometheus",
			at.Location(), at.Format(time.DateOnly)))
	}
}

// suggestionNotes say what to look at before the suggestion is applied. ownQuery: the forecast is built on a trigger that works already.
func (r *Result) suggestionNotes(ownQuery bool) {
	s := r.Suggested.Settings
	if !r.Suggested.Later.within(r.Bound) {
		r.note("the suggested settings miss the bound too on the later days")
	}
	if s.Min < r.Present.Settings.Min {
		r.note("the suggested minimum is lower than yours; if you need more Pods to survive the loss of a node or a zone, give --min-replicas")
	}
	f := s.Forecast()
	if f == nil {
		return
	}
	if !ownQuery {
		r.note("the ScaledObject needs KEDA; check that KEDA reaches its serverAddress, and that its query answers with your rate there")
	}
	if period := f.Method.period(); period > 0 {
		r.note(fmt.Sprintf("Prometheus has to keep more than %s for this forecast; without that, and for as long after a change to or from daylight saving time, "+
			"count on the reactive trigger alone", units.Count(int(period/day), "day")))
	}
}

package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// replayVersion is that of ReplayJSON. Within a version, fields are only added.
const replayVersion = 1

// ReplayJSON has all that the page shows.
func ReplayJSON(w io.Writer, r replay.Result) error {
	return indented(w, struct {
		SchemaVersion int `json:"schema_version"`
		replay.Result
	}{replayVersion, r})
}

// ReplayManifest writes the suggested HPA or ScaledObject, or nothing if there is none.
func ReplayManifest(w io.Writer, r replay.Result) error {
	if r.Manifest == nil {
		return nil
	}
	return write(w, WithCommand(*r.Manifest))
}

// ReplayText writes a replay for a terminal, with its details.
func ReplayText(w io.Writer, r replay.Result, style Style) error {
	return write(w, replayDocument(r).Verbose(style))
}

// ReplaySummary writes what ReplayText does, without the details.
func ReplaySummary(w io.Writer, r replay.Result, style Style) error {
	return write(w, replayDocument(r).Text(style))
}

func replayDocument(r replay.Result) document.Document {
	d := document.Document{Verdict: replayHeadline(r), Tone: toneOf(r.Judgement), Why: []string{replaySetting(r), replayCheck(r)},
		Tables: []document.Table{outcomeGrid(r)}, Next: advice(r.Advice)}
	h := r.History
	simulated := []string{fmt.Sprintf("From %s to %s. One Pod %s; metrics are %s old.",
		h.From.Format(minuteFormat), h.To.Format(minuteFormat), r.Pod, units.Time(r.Pod.MetricDelay))}
	for _, x := range rehearsals(r) {
		simulated = append(simulated, fmt.Sprintf("%s: %s", x.name, x.Settings))
	}
	for _, note := range r.Notes {
		if slices.Contains(r.UsualNotes(), note) {
			simulated = append(simulated, note)
		} else {
			d.Facts = append(d.Facts, note)
		}
	}
	d.Detail(document.Section{Title: "What was simulated", Lines: simulated})
	if r.Manifest != nil {
		d.Next = append(d.Next, advice("-o manifest writes it")...)
	}
	if r.Reactive != nil {
		d.Detail(document.Section{Title: "Forecasts", Lines: []string{forecastLead(r), forecastVerdict(r)}, Tables: []document.Table{forecastGrid(r)}})
	}
	return d
}

func minutesText(minutes float64) string {
	if minutes == 0 {
		return "0 min"
	}
	return units.Time(time.Duration(minutes * float64(time.Minute)).Round(time.Second))
}

func replayHeadline(r replay.Result) string {
	if r.Judgement == trial.Inconclusive {
		return "The replay does not match what really happened"
	}
	who, whole := "The present autoscaler", cmp.Or(r.Proposed, r.Present).Whole
	if r.Proposed != nil {
		who = "The proposed autoscaler"
	}
	switch {
	case whole.MinutesOver == 0:
		return who + " is never over capacity"
	case whole.Days < 1:
		return fmt.Sprintf("%s is over capacity for %s of %s", who, minutesText(whole.MinutesOver), minutesText(whole.Days*24*60))
	}
	return fmt.Sprintf("%s is over capacity for %s a day", who, minutesText(whole.MinutesOver/whole.Days))
}

const minuteFormat = "2006-01-02 15:04 MST"

func replaySetting(r replay.Result) string {
	return fmt.Sprintf("%s a day are allowed. %s was simulated with a peak of %s.",
		minutesText(r.Bound.Minutes()), clean(shortKind(r.Autoscaler.String())), units.Rate(r.History.Peak))
}

func replayCheck(r replay.Result) string {
	c := r.Check
	if c == nil {
		return "Not checked: the real replicas are not known. Give them with --replicas-csv or --replicas-query."
	}
	return fmt.Sprintf("Checked against %s hours of real replicas: off by %.2f Pods on average, or %s (allowed: %s).",
		units.Number(c.Hours), c.Pods, units.Percent(c.Error), units.Percent(replay.LargeError))
}

type namedRehearsal struct {
	name string
	*replay.Rehearsal
}

func rehearsals(r replay.Result) []namedRehearsal {
	all := []namedRehearsal{{"present", r.Present}, {"proposed", r.Proposed}, {"suggested", r.Suggested}}
	return lists.Filter(all, func(x namedRehearsal) bool { return x.Rehearsal != nil })
}

// outcomeGrid also has the later days alone, since the suggested settings were fitted to the others.
func outcomeGrid(r replay.Result) document.Table {
	g := document.Table{Head: []string{"Settings", "Days", "Minutes over", "Requests at risk", "Pod-hours", "Money", "Changes", "Flaps"}, Amounts: true}
	add := func(name string, o replay.Outcome) {
		money := orUnknown(o.Money, func(x float64) string { return clean(units.Money(x, r.Pod.Currency)) })
		g.Rows = append(g.Rows, []string{name, units.Number(o.Days), units.Number(o.MinutesOver), fmt.Sprintf("%.0f", o.HitsAtRisk), units.Number(o.PodHours),
			money, fmt.Sprint(o.Changes), fmt.Sprint(o.Flaps)})
	}
	for _, x := range rehearsals(r) {
		add(x.name, x.Whole)
	}
	if r.Reactive != nil {
		for _, x := range rehearsals(r) {
			add(x.name+", later days", *x.Later)
		}
	}
	return g
}

func forecastLead(r replay.Result) string {
	return fmt.Sprintf("Forecasts look %s ahead. All settings were chosen on the days before %s; these figures are of the days after that.",
		units.Time(r.Lead), r.History.Split.Format(minuteFormat))
}

func forecastGrid(r replay.Result) document.Table {
	best := r.Reactive.Later
	g := document.Table{Head: []string{"Forecast", "Pod-hours", "Minutes over", "Without it, at equal cost", "Verdict"},
		Rows: [][]string{{"none (best reactive)", units.Number(best.PodHours), units.Number(best.MinutesOver), "", ""}}}
	for _, f := range r.Forecasts {
		row := []string{string(f.Method), "", "", "", f.Why}
		if f.Best != nil {
			row[1], row[2], row[3] = units.Number(f.Best.Later.PodHours), units.Number(f.Best.Later.MinutesOver), units.Number(f.Reactive.MinutesOver)
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func forecastVerdict(r replay.Result) string {
	var winners []string
	for _, f := range r.Forecasts {
		if f.Wins {
			winners = append(winners, string(f.Method))
		}
	}
	if len(winners) == 0 {
		return "No forecast beats the best reactive settings on days that it has not seen."
	}
	return "On days that they have not seen, these beat the best reactive settings: " + strings.Join(winners, ", ") + "."
}

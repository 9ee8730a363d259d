package reports

import (
	"fmt"
	"html/template"
	"io"
	"math"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

type replayPage struct {
	inlined
	Title, Subtitle string
	Document        document.Document
	Manifest        *copyable
	Rehearsals      []rehearsalView
	// Cost is nil if nothing was searched.
	Cost *figure
	Data template.JS
}

type rehearsalView struct {
	Name, Settings string
	Figures        []figure
}

type replayData struct {
	// T and Split are in seconds since 1970.
	T     []int64                  `json:"t"`
	Split *int64                   `json:"split"`
	Zone  string                   `json:"zone"`
	Lines map[string]rehearsalData `json:"lines"`
	// Costs are by the kind of settings, and Bound is the minutes that the later days allow.
	Costs map[string][][2]float64 `json:"costs"`
	Bound float64                 `json:"bound"`
}

type rehearsalData struct {
	Load     column `json:"load"`
	Capacity column `json:"capacity"`
	Replicas column `json:"replicas"`
	Real     column `json:"real"`
	Over     column `json:"over"`
}

// ReplayHTML writes the page of a replay, which needs no network.
func ReplayHTML(w io.Writer, r replay.Result) (err error) {
	p := replayPage{Title: clean(r.Workload.String()), Subtitle: "replay", Document: replayDocument(r), Manifest: copied(r.Manifest)}
	d := replayData{Zone: r.History.From.Location().String(), Lines: map[string]rehearsalData{}}
	for _, m := range r.Present.Timeline {
		d.T = append(d.T, m.At.Unix())
	}
	for _, x := range rehearsals(r) {
		p.Rehearsals, d.Lines[x.name] = append(p.Rehearsals, viewOf(x)), linesOfRehearsal(x.Timeline)
	}
	if r.Reactive != nil {
		d.Split, d.Bound = new(r.History.Split.Unix()), r.Bound.Minutes()*r.Reactive.Later.Days
		p.Cost, d.Costs = costFigure(r)
	}
	p.inlined = inline("replay.js")
	n := len(p.Scripts)
	p.Scripts[n-2], p.Scripts[n-1] = p.Scripts[n-1], p.Scripts[n-2] // report.js begins to draw, so it comes last
	if p.Data, err = packed(d); err != nil {
		return fmt.Errorf("render the replay: %w", err)
	}
	return writePage(w, "replay.html", p)
}

func viewOf(x namedRehearsal) rehearsalView {
	longest := document.Table{Head: []string{"Longest times over capacity", "For", "Load", "Capacity"}, Amounts: true}
	for _, o := range x.Longest {
		longest.Rows = append(longest.Rows, []string{o.From.Format(minuteFormat), minutesText(o.Minutes), units.Rate(o.Load), units.Rate(o.Capacity)})
	}
	replicas := document.Table{Head: []string{"Time", "Replicas"}, Amounts: true}
	for i := 0; i < len(x.Timeline); i += len(x.Timeline)/50 + 1 {
		if m := x.Timeline[i]; m.Replicas != nil {
			replicas.Rows = append(replicas.Rows, []string{m.At.Format(minuteFormat), units.Number(*m.Replicas)})
		}
	}
	over := "The load is never over the capacity."
	if x.Whole.MinutesOver > 0 {
		over = fmt.Sprintf("Red marks the %s in which the load is over the capacity.", minutesText(x.Whole.MinutesOver))
	}
	return rehearsalView{x.name, x.Settings.String(), []figure{
		{Kind: "replay-load", Key: x.name, Title: "Load and capacity", Sentence: over, Table: longest},
		{Kind: "replay-replicas", Key: x.name, Title: "Replicas", Table: replicas,
			Sentence: fmt.Sprintf("%s and %s.", units.Count(x.Whole.Changes, "change"), units.Count(x.Whole.Flaps, "flap"))},
	}}
}

func linesOfRehearsal(timeline []replay.Moment) (d rehearsalData) {
	for _, m := range timeline {
		d.Load = append(d.Load, scaled(m.Load, 1))
		d.Capacity = append(d.Capacity, scaled(m.Capacity, 1))
		d.Replicas = append(d.Replicas, scaled(m.Replicas, 1))
		d.Real = append(d.Real, scaled(m.Real, 1))
		d.Over = append(d.Over, m.MinutesOver)
	}
	return d
}

// costFigure has a point of Pod-hours and minutes over capacity for all settings that were played.
func costFigure(r replay.Result) (*figure, map[string][][2]float64) {
	points := map[string][][2]float64{}
	table := document.Table{Head: []string{"Settings", "Pod-hours", "Minutes over"}}
	add := func(kind string, s replay.Settings, o replay.Outcome) {
		points[kind] = append(points[kind], [2]float64{math.Round(100*o.PodHours) / 100, o.MinutesOver})
		table.Rows = append(table.Rows, []string{kind + ": " + s.String(), units.Number(o.PodHours), units.Number(o.MinutesOver)})
	}
	for _, x := range rehearsals(r) {
		add(x.name, x.Settings, *x.Later)
	}
	for _, c := range r.Candidates {
		if c.Settings.Forecast() != nil {
			add("with a forecast", c.Settings, c.Later)
		} else {
			add("reactive", c.Settings, c.Later)
		}
	}
	return &figure{Kind: "replay-cost", Title: "Minutes over capacity against Pod-hours", Table: table,
		Sentence: fmt.Sprintf("%s on the later days. Lower is safer, and further left is cheaper.", units.Count(len(r.Candidates), "candidate"))}, points
}

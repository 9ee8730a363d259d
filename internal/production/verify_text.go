package production

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Document is what people read: the verdict, the figures, the money, and what to do.
func (v Verification) Document() document.Document {
	d := document.Document{Verdict: map[Verdict]string{Holds: "Holds", TooEarly: "Too early to tell", Unknown: "Not known", Undo: "Undo"}[v.Verdict] + ": " + v.headline,
		Facts: slices.Clone(v.Notes), Next: []document.Step{{Text: v.next}}}
	d.Warn(v.Warnings...)
	if v.Verdict != Undo {
		for _, why := range v.Why[1:] {
			d.Why = append(d.Why, strings.TrimSuffix(why, ".")+".")
		}
	}
	if v.RolledOut == nil {
		d.Why = append(d.Why, "It was changed at "+v.Changed.Format(minute)+".")
	} else {
		d.Why = append(d.Why, fmt.Sprintf("Compared: %s since %s, and %s from %s.", units.Time(v.After[1].Sub(v.After[0]).Round(time.Second)),
			v.After[0].Format(minute), units.Time(max(v.Before[1].Sub(v.Before[0]), 0)), v.Before[0].Format(minute)))
		d.Facts = slices.Insert(d.Facts, 0, v.Saved.text())
	}
	if v.Source != "" {
		d.Detail(document.Section{Title: "Metrics", Lines: []string{"Response times and errors are from " + v.Source + "."}})
	}
	t := document.Table{Head: []string{"Figure", "Before", "After", "Predicted"}, Amounts: true}
	for _, f := range v.Figures {
		predicted := "–"
		if f.Predicted != nil {
			predicted = f.text(f.Predicted)
		}
		if t.Add(f.label(), f.text(f.Before), f.text(f.After), predicted); f.Worse {
			t.Mark(2, document.Bad)
		}
	}
	d.Tables = []document.Table{t}
	switch d.Tone = document.Doubt; v.Verdict {
	case Holds:
		d.Tone, d.Next = document.Good, []document.Step{{Text: "keep the new values"}}
		if v.noSLOs {
			d.Verdict = "Holds, but only kills and throttling were judged: there is no scenario file with SLOs"
			d.Next = []document.Step{{Text: "keep the new values; to judge response times and errors too, name a scenario file with -f"}}
		}
		if len(v.missed) > 0 {
			d.Verdict, d.Tone = "No worse than before, but "+strings.Join(v.missed, " and ")+" is still missed", document.Doubt
		}
	case Undo:
		d.Tone, d.Facts = document.Bad, append(d.Facts, "To undo it: "+v.Undo)
		next := cmp.Or(v.next, "run that command, and undo the change in the manifest and the autoscalers too")
		d.Next = []document.Step{{Text: next}}
	}
	return d
}

// cpuPerHit names a figure in JSON, so it never changes.
const cpuPerHit = "CPU per hit"

func (f Figure) label() string {
	if f.Name == cpuPerHit {
		return "CPU per request"
	}
	return printable.Line(f.Name)
}

func (f Figure) text(x *float64) string {
	switch {
	case x == nil:
		return "not known"
	case f.Unit == "ratio":
		return units.Percent(*x)
	case f.Unit == "seconds":
		return seconds(*x)
	case f.Unit == "hits_per_second":
		return units.Rate(*x)
	}
	return units.Number(*x)
}

func (s *Saved) text() string {
	if s == nil {
		return "The saving is not known: it needs resource requests, prices and Pod counts, before and after."
	}
	money := func(x float64) string { return units.Money(x, s.Currency) }
	amount := func(x float64) string {
		if x < 0 {
			return money(-x) + " more"
		}
		return money(x) + " less"
	}
	text := fmt.Sprintf("The Pods that ran cost %s a month, %s so far", amount(s.Month), money(math.Abs(s.SoFar)))
	if s.Predicted != nil {
		text += "; predicted: " + amount(*s.Predicted)
	}
	return text + "."
}

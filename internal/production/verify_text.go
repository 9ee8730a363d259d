package production

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Text is for a terminal: the verdict, the figures, the money, and how to undo the change.
func (v Verification) Text() string {
	var b strings.Builder
	headline := map[Verdict]string{Holds: "Holds", TooEarly: "Too early to tell", Unknown: "Not known", Undo: "Undo"}[v.Verdict]
	fmt.Fprintf(&b, "%s: %s\n", headline, printable.Line(strings.Join(v.Why, "; ")))
	fmt.Fprintf(&b, "Changed %s. %s since then, against %s from %s.\n\n", v.Changed.Format(minute), units.Time(v.After[1].Sub(v.After[0])),
		units.Time(max(v.Before[1].Sub(v.Before[0]), 0)), v.Before[0].Format(minute))
	table := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "Figure\tBefore\tAfter\tPredicted")
	for _, f := range v.Figures {
		predicted := "-"
		if f.Predicted != nil {
			predicted = f.text(f.Predicted)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", printable.Line(f.Name), f.text(f.Before), f.text(f.After), predicted)
	}
	_ = table.Flush() // into memory
	fmt.Fprintf(&b, "\n%s\n", printable.Line(v.Saved.text()))
	for _, note := range v.Notes {
		fmt.Fprintf(&b, "note: %s\n", printable.Line(note))
	}
	if v.Verdict == Undo {
		fmt.Fprintf(&b, "To undo it: %s\nUndo it in its manifest too, with what changed in its autoscalers.\n", printable.Line(v.Undo))
	}
	return b.String()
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
		return "The saving is not known: that needs requests, prices and the number of Pods, before and after."
	}
	money := func(x float64) string {
		if len(s.Currency) == 3 && s.Currency[0] < 0x80 { // a code such as EUR
			return strconv.FormatFloat(x, 'f', 2, 64) + " " + s.Currency
		}
		return s.Currency + strconv.FormatFloat(x, 'f', 2, 64)
	}
	amount := func(x float64) string {
		if x < 0 {
			return money(-x) + " more"
		}
		return money(x) + " less"
	}
	text := fmt.Sprintf("The requests of the Pods that ran cost %s a month, %s so far", amount(s.Month), money(math.Abs(s.SoFar)))
	if s.Predicted != nil {
		text += "; predicted: " + amount(*s.Predicted)
	}
	return text + "."
}

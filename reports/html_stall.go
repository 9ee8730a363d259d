package reports

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// stallDrawings show memory over the requests in flight, for each container that the result has sentences for.
func stallDrawings(r Run) (all []drawing) {
	notable, _ := splitNotable(safeContainers(r))
	sent, found := lastOf(r.Trials, func(t trial.Trial) bool { return t.Observation.PileUp != nil })
	for _, c := range notable {
		if !c.measured() {
			continue
		}
		d := stallDrawing(c)
		if found {
			d.Trials = []link{linkTo(sent)}
		}
		all = append(all, d)
	}
	return all
}

const (
	// The measured points would crowd a linear axis that reaches over so many times as far as they do.
	linearReach = 8
	// A limit so many times as high as all else would flatten the line, and is only named.
	tallestLimit = 4
	// stallLabels is the room for the names of the limits, in pixels.
	stallLabels = 124.0
)

func stallDrawing(c safeContainer) drawing {
	s := c.Stall
	last := s.Line[len(s.Line)-1]
	d := drawing{Width: 640, Height: 300, Legend: []drawnKey{{"passed", "measured"}}}
	d.Title, d.Sentence, d.Table = c.name+": memory over requests in flight", stallSentence(c), stallTable(c)

	x := d.across(0, 1.04*float64(max(s.InFlight, last.InFlight)))
	x.to = float64(d.Width) - stallLabels
	if s.InFlight > linearReach*last.InFlight {
		x.low, x.high, x.logarithmic = 0.8, 1.25*float64(s.InFlight), true
	}
	top := max(c.Least, s.Computed, last.Memory, scenarios.MiB)
	if c.limit <= tallestLimit*top {
		top = max(top, c.limit)
	}
	y := d.up(0, 1.15*float64(top))
	d.stallAxes(x, y)
	d.stallLimits(c, x, y)

	end := x.at(max(float64(s.InFlight), 1))
	d.line("stall", end, y.from, end, y.to+6)
	class := "stall up"
	if end < (x.from+x.to)/2 {
		class = "stall"
	}
	d.label(class, end, y.to, units.Count(s.InFlight, "request")+" in a stall of "+units.Time(s.Length))

	var measured []float64
	for _, p := range s.Line {
		at := drawnMark{X: x.at(float64(p.InFlight)), Y: y.at(float64(p.Memory)), Class: "passed"}
		at.Title = fmt.Sprintf("%s with %d in flight", units.Memory(p.Memory), p.InFlight)
		d.Marks, measured = append(d.Marks, at), append(measured, at.X, at.Y)
	}
	d.line("measured", measured...)
	if s.InFlight > last.InFlight {
		d.line("computed", extension(*s, x, y)...)
		d.Legend = append(d.Legend, drawnKey{"computed", "computed"})
	}
	return d
}

// extension goes from the last measured point to the end of the stall. A logarithmic axis bends it.
func extension(s trial.Stall, x, y axis) (xy []float64) {
	const pieces = 24
	last := s.Line[len(s.Line)-1]
	from, to := float64(last.InFlight), float64(s.InFlight)
	for i := range pieces + 1 {
		n := from * math.Pow(to/from, float64(i)/pieces)
		memory := float64(last.Memory) + float64(s.Computed-last.Memory)*(n-from)/(to-from)
		xy = append(xy, x.at(n), y.at(memory))
	}
	return xy
}

func (d *drawing) stallAxes(x, y axis) {
	unit := float64(scenarios.MiB)
	if y.high > float64(4*scenarios.GiB) {
		unit = float64(scenarios.GiB)
	}
	for _, step := range roundSteps(y.high/unit, 6) {
		d.line("grid", x.from, y.at(step*unit), x.to, y.at(step*unit))
		if step == 0 {
			d.tickUp(y, 0, "0")
		} else {
			d.tickUp(y, step*unit, trial.Memory.Text(int64(step*unit)))
		}
	}
	name, ticks := "requests in flight", roundSteps(x.high, min(8, int(math.Ceil(x.high))))
	if x.logarithmic {
		name, ticks = name+", log scale", nil
		for n := 1.0; n <= x.high; n *= 4 {
			ticks = append(ticks, n)
		}
	}
	for _, n := range ticks {
		d.tickAcross(x, n, fmt.Sprintf("%.0f", n))
	}
	d.nameAcross(x, name)
}

// stallLimits draws the lowest safe limit and the printed one, and keeps their names apart.
func (d *drawing) stallLimits(c safeContainer, x, y axis) {
	const labelHeight = 14
	levels := []level{{"new", "limit", int64(c.limit)}, {"safe", "lowest safe", int64(c.Least)}}
	if c.limit < c.Least {
		levels[0], levels[1] = levels[1], level{"short", "limit", int64(c.limit)}
	}
	below := math.Inf(-1)
	for _, l := range levels {
		at, text := y.at(float64(l.value)), l.name+" "+trial.Memory.Text(l.value)
		switch {
		case l.value == 0:
			continue
		case float64(l.value) > y.high:
			at, text = y.to-4, text+" ↑"
		default:
			d.line(l.class, x.from, at, x.to, at)
		}
		below = max(at+4, below+labelHeight)
		d.label(l.class, x.to+8, below, text)
	}
}

func stallSentence(c safeContainer) string {
	s := c.Stall
	first, last := s.Line[0], s.Line[len(s.Line)-1]
	text := fmt.Sprintf("It used %s with one request in flight, and %s with %d.",
		units.Memory(first.Memory), units.Memory(last.Memory), last.InFlight)
	if s.LevelsOff {
		text += " The line levels off."
	}
	text += fmt.Sprintf(" At %s, a stall of %s leaves %s waiting in a Pod",
		units.Rate(s.Rate), units.Time(s.Length), units.Count(s.InFlight, "request"))
	if s.InFlight > last.InFlight {
		text += ", for which the line gives " + units.Memory(s.Computed)
	}
	return text + ". The lowest safe limit adds a margin and headroom."
}

func stallTable(c safeContainer) document.Table {
	t := document.Table{Head: []string{"Requests in flight", "Memory", "Source"}, Amounts: true, Words: []int{2}}
	for _, p := range c.Stall.Line {
		t.Add(fmt.Sprint(p.InFlight), units.Memory(p.Memory), "measured")
	}
	t.Add(fmt.Sprint(c.Stall.InFlight), units.Memory(c.Stall.Computed), "computed")
	return t
}

package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// callMap draws who calls whom: a box for each workload, right of its nearest caller.
type callMap struct {
	Width, Height int
	Boxes         []*box
	// Arrows are SVG paths.
	Arrows []string
	Table  document.Table
}

type box struct {
	X, Y                          int
	Name, Label, Kind, Cost, Work string
	// Role says why it stands out, if it does.
	Role   string
	column int
}

// Sizes in the units of the drawing.
const boxWidth, boxHeight, boxGapX, boxGapY, boxLabel = 190, 84, 64, 32, 22

// mostShared dependencies are drawn. The table has all.
const mostShared = 12

// newCallMap is nil for one workload, and before the first load.
func newCallMap(r Run) *callMap {
	if r.Goal.Application == nil || mapped(r).Number == 0 {
		return nil
	}
	var calls []trial.Call
	for _, t := range r.Trials {
		calls = lists.AppendNew(calls, t.Observation.Calls...)
	}
	m := &callMap{Boxes: workloadBoxes(r), Table: document.Table{Head: []string{"Workload", "Calls", "Cost", "CPU"}}}
	for _, b := range m.Boxes {
		var called []string
		for _, c := range calls {
			if c.From == b.Name {
				called = append(called, c.To)
			}
		}
		m.Table.Add(b.Name, strings.Join(called, ", "), b.Cost, b.Work)
	}
	for _, c := range calls {
		if c.Shared && m.box(c.To, true) == nil && len(m.Boxes) < len(m.Table.Rows)+mostShared {
			m.Boxes = append(m.Boxes, &box{Name: c.To, Kind: "shared", Cost: "shared, and not tuned"})
		}
	}
	calls = slices.DeleteFunc(calls, func(c trial.Call) bool { return m.box(c.From, false) == nil || m.box(c.To, c.Shared) == nil })
	m.place(calls)
	for _, c := range calls {
		m.Arrows = append(m.Arrows, arrow(m.box(c.From, false), m.box(c.To, c.Shared)))
	}
	return m
}

func workloadBoxes(r Run) (all []*box) {
	o := mapped(r).Observation
	slowest, _ := bottleneck(r)
	for i, part := range r.Parts() {
		w, cost := r.Goal.Application.Workloads[i], priced(part)
		b := &box{Name: w.Name, Cost: units.Count(cost.Replicas, "Pod")}
		if month := cost.After.Month; month != nil {
			b.Cost += ", " + money(*month, r.Goal.Tuning.Prices) + " a month"
		}
		if cores, known := autoscaling.CPUUsed(w.Observation(o).Containers); known && o.Load != nil && o.Load.Throughput > 0 {
			b.Work = units.Time(time.Duration(cores/o.Load.Throughput*float64(time.Second))) + " CPU per request"
		}
		switch {
		case w.Name == slowest:
			b.Kind, b.Role = "bottleneck", "bottleneck"
		case trial.IsUnreached(r.Trials, w.Name):
			b.Kind, b.Role, b.Work = "unreached", "hardly reached", ""
		}
		if i == 0 {
			b.Role = strings.TrimSuffix("entry, "+b.Role, ", ")
		}
		all = append(all, b)
	}
	return all
}

func (m *callMap) box(name string, shared bool) *box {
	found, _ := lists.Find(m.Boxes, func(b *box) bool { return b.Name == name && shared == (b.Kind == "shared") })
	return found
}

// place gives each box the column of its distance from the entry. One that no call leads to stands below the entry.
func (m *callMap) place(calls []trial.Call) {
	var placed []*box
	for _, root := range m.Boxes {
		next := len(placed)
		placed = lists.AppendNew(placed, root)
		for ; next < len(placed); next++ {
			for _, c := range calls {
				if from, to := placed[next], m.box(c.To, c.Shared); m.box(c.From, false) == from && !slices.Contains(placed, to) {
					to.column, placed = from.column+1, append(placed, to)
				}
			}
		}
	}
	rows := map[int]int{}
	for _, b := range placed {
		b.X, b.Y, b.Label = 2+b.column*(boxWidth+boxGapX), 2+rows[b.column]*(boxHeight+boxGapY), ansi.Truncate(clean(b.Name), boxLabel, "…")
		m.Width, m.Height = max(m.Width, b.X+boxWidth+boxGapX), max(m.Height, b.Y+boxHeight+boxGapY)
		rows[b.column]++
	}
}

// arrow leads into the left side of a box in a later column, into the right side of one in the same, and else into its bottom.
func arrow(from, to *box) string {
	const curve = "M%d %dC%d %d %d %d %d %d"
	x, y, toY := from.X+boxWidth, from.Y+boxHeight/2, to.Y+boxHeight/2
	switch {
	case to.column > from.column:
		return fmt.Sprintf(curve, x, y, x+boxGapX/2, y, to.X-boxGapX/2, toY, to.X, toY)
	case to.column == from.column:
		shift := cmp.Compare(toY, y) * boxHeight / 4
		bulge := x + min(boxGapX/3+max(toY-y, y-toY)/6, boxGapX)
		return fmt.Sprintf(curve, x, y+shift, bulge, y+shift, bulge, toY-shift/2, x, toY-shift/2)
	}
	x, y, toY = from.X+boxWidth/4, from.Y+boxHeight, to.Y+boxHeight
	toX := to.X + boxWidth*3/4
	return fmt.Sprintf(curve, x, y, x, y+boxGapY, toX, toY+boxGapY, toX, toY)
}

// aboutLimit gives a trial of an application the change and the blame of the workload that has this limit.
func aboutLimit(a *trial.Application, t trial.Trial, l trial.Limit) trial.Trial {
	for i, v := range t.Verdict.Parts {
		if a == nil || v == nil || i >= min(len(a.Workloads), len(t.Step.Parts)) {
			continue
		}
		if c := t.Step.Parts[i].Change; c != nil && l == (trial.Limit{Container: a.Workloads[i].Qualified(c.Container), Resource: c.Resource}) {
			t.Step.Change, t.Verdict.Judgement = &trial.Change{Limit: l, From: c.From, To: c.To}, v.Judgement
		}
	}
	return t
}

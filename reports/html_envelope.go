package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/scenarios"
)

// envelopeView is the answer and its charts.
type envelopeView struct {
	// Map is nil before the first point is measured.
	Map    *drawing
	Curves []drawing
}

func (p *page) addEnvelope(r Run) {
	e := *r.Envelope
	p.Envelope = &envelopeView{}
	p.Unchanged = "From point to point one thing changes: first the CPU of one Pod, and then the number of Pods."
	if len(e.Sizes) == 0 {
		return
	}
	p.Envelope.Map, p.Envelope.Curves = new(envelopeMap(e)), []drawing{sizesChart(e)}
	if len(e.Scaling) > 1 {
		p.Envelope.Curves = append(p.Envelope.Curves, scalingChart(e))
	}
}

// envelopeMap has replicas across and CPU up.
func envelopeMap(e envelope.Envelope) drawing {
	d := drawing{Width: 1000, Height: 440, figure: figure{Title: "Replicas and CPU per Pod", Table: mapGrid(e),
		Sentence: "On and above a line the Pods handle its rate. The stronger the shade, the higher the price. Hatched: not measured, and not computed."},
		Legend: []drawnKey{{"cheapest", "cheapest for the peak"}, {"other", "for half and twice that"}, {"today", "today"}, {"passed", "measured; leads to its trial"}}}
	least, most, replicas := e.Sizes[0].CPU, e.Sizes[len(e.Sizes)-1].CPU, 2
	for _, p := range e.Points() {
		replicas = max(replicas, p.Replicas)
	}
	if t := e.Today; t != nil {
		least, most, replicas = min(least, t.CPU), max(most, t.CPU), max(replicas, t.Replicas)
	}
	x, y := d.across(0.5, float64(replicas)+0.5), d.up(float64(least)/1.15, float64(most)*1.15)
	y.logarithmic = true
	d.addCells(e, x, y, replicas)
	for n := 1; n <= replicas; n += 1 + replicas/20 {
		d.tickAcross(x, float64(n), fmt.Sprint(n))
	}
	d.nameAcross(x, "replicas")
	for _, p := range e.Sizes {
		d.tickUp(y, float64(p.CPU), cpuAmount(p.CPU))
	}
	mark := func(class string, s envelope.Shape, trial int, text string) {
		d.Marks = append(d.Marks, drawnMark{x.at(float64(s.Replicas)), y.at(float64(s.CPU)), class, s.String() + ": " + text, trial})
	}
	known := e.Known()
	for _, row := range e.Rows {
		d.addEqualRate(known, row.Hits, x, y)
		if c := row.Choice; c != nil && row.Hits == e.Plan.Peak {
			mark("cheapest", c.Shape, e.Trial, "the cheapest for "+units.Rate(row.Hits))
		} else if c != nil {
			mark("other", c.Shape, 0, "the cheapest for "+units.Rate(row.Hits))
		}
	}
	if e.Today != nil {
		mark("today", e.Today.Shape, 0, "today")
	}
	for _, p := range e.Points() {
		if p.Hits == nil {
			mark("failed", p.Shape, slices.Max(append([]int{0}, p.Trials...)), "passed no rate")
		} else {
			mark("passed", p.Shape, p.Trial, "passed "+units.Rate(*p.Hits))
		}
	}
	return d
}

// mapRows is how many cells a column of the map has.
const mapRows = 32

// addCells shades what is known by its price. A cell with a measured size in it stands for that size.
func (d *drawing) addCells(e envelope.Envelope, x, y axis, replicas int) {
	ratio := math.Pow(y.high/y.low, 1.0/mapRows)
	var costs []float64
	for row := range mapRows {
		low := y.low * math.Pow(ratio, float64(row))
		cpu := scenarios.MilliCPU(low * math.Sqrt(ratio))
		if i := slices.IndexFunc(e.Sizes, func(p envelope.Point) bool { return float64(p.CPU) >= low && float64(p.CPU) < low*ratio }); i >= 0 {
			cpu = e.Sizes[i].CPU
		}
		for n := 1; n <= replicas; n++ {
			at, known := e.At(envelope.Shape{Replicas: n, CPU: cpu})
			if !known {
				continue
			}
			left, top := x.at(float64(n)-0.5), y.at(low*ratio)
			d.Cells = append(d.Cells, drawnCell{X: left, Y: top, Width: math.Round(10*(x.at(float64(n)+0.5)-left)) / 10,
				Height: math.Round(10*(y.at(low)-top)) / 10, Title: at.Shape.String() + ": " + estimateText(e, at)})
			costs = append(costs, costOf(e, at))
		}
	}
	for i := range d.Cells {
		d.Cells[i].Shade = fmt.Sprintf("%.2f", 0.04+0.7*math.Sqrt(costs[i]/slices.Max(costs)))
	}
}

// costOf has the memory that is used, without headroom.
func costOf(e envelope.Envelope, at envelope.Estimate) float64 {
	return e.Cost(at.Shape, *cmp.Or(at.Memory, new(scenarios.Bytes)))
}

func estimateText(e envelope.Envelope, at envelope.Estimate) string {
	text := rateAtLeast(at.Hits, at.Cause)
	if !at.Measured {
		text = "about " + text
	}
	if e.Priced() {
		text += ", " + money(costOf(e, at), e.Prices)
	}
	return text
}

// addEqualRate joins the least CPU that handles rate at each number of replicas.
func (d *drawing) addEqualRate(known []envelope.Estimate, rate float64, x, y axis) {
	least := map[int]scenarios.MilliCPU{}
	for _, at := range slices.Backward(known) {
		if at.Hits >= rate {
			least[at.Replicas] = at.CPU
		}
	}
	var xy []float64
	for n := 1; float64(n) < x.high; n++ {
		if cpu, ok := least[n]; ok {
			xy = append(xy, x.at(float64(n)), y.at(float64(cpu)))
			if cpu == known[0].CPU { // smaller Pods may do from here on, and were not measured
				break
			}
		}
	}
	if len(xy) == 0 {
		return
	}
	const stub = 30
	xy = slices.Concat([]float64{xy[0] - stub, xy[1]}, xy)
	d.line("equal", xy...)
	d.label("rate", xy[0], xy[1]-12, units.Rate(rate))
}

func mapGrid(e envelope.Envelope) document.Table {
	g := document.Table{Head: []string{"Replicas"}, Amounts: true}
	most := 1
	for _, p := range e.Points() {
		most = max(most, p.Replicas)
	}
	for _, p := range e.Sizes {
		g.Head = append(g.Head, cpuAmount(p.CPU))
	}
	for n := 1; n <= most; n++ {
		row := []string{fmt.Sprint(n)}
		for _, p := range e.Sizes {
			text := notMeasured
			if at, known := e.At(envelope.Shape{Replicas: n, CPU: p.CPU}); known {
				text = estimateText(e, at)
			}
			row = append(row, text)
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

// rateChart has hits per second up, to most at least, and what passed and failed at each point.
func rateChart(f figure, points []envelope.Point, most float64, across func(envelope.Point) float64) (d drawing, x, y axis) {
	d = drawing{figure: f, Width: 480, Height: 280, Legend: []drawnKey{{"passed", "passed"}, {"failed", "failed"}}}
	for _, p := range points {
		for _, rate := range []*float64{p.Hits, p.Breaks} {
			if rate != nil {
				most = max(most, *rate)
			}
		}
	}
	most = 1.06 * max(most, 1)
	x, y = d.across(0, 1.04*across(points[len(points)-1])), d.up(0, most)
	d.gridLines(x, y, units.Rate, roundSteps(most, 6)...)
	for _, p := range points {
		if p.Breaks != nil {
			d.Marks = append(d.Marks, drawnMark{x.at(across(p)), y.at(*p.Breaks), "failed", fmt.Sprintf("%s failed at %s", p.Shape, units.Rate(*p.Breaks)), 0})
		}
		if p.Hits != nil {
			d.Marks = append(d.Marks, drawnMark{x.at(across(p)), y.at(*p.Hits), passedMark(p), fmt.Sprintf("%s passed %s", p.Shape, units.Rate(*p.Hits)), p.Trial})
		}
	}
	if slices.ContainsFunc(points, envelope.Point.AtLeast) {
		d.Legend = append(d.Legend, drawnKey{"more", "may handle more"})
	}
	return d, x, y
}

func passedMark(p envelope.Point) string {
	if p.AtLeast() {
		return "more"
	}
	return "passed"
}

func sizesChart(e envelope.Envelope) drawing {
	d, x, y := rateChart(figure{Title: "Capacity of one Pod over its CPU", Table: pointsGrid(e, e.Sizes, nil),
		Sentence: "No line crosses a whole core: runtimes change their threads there."}, e.Sizes, 0, func(p envelope.Point) float64 { return float64(p.CPU) })
	for _, cpu := range roundSteps(x.high, 6) {
		d.tickAcross(x, cpu, fmt.Sprintf("%.0fm", cpu))
	}
	d.nameAcross(x, "CPU per Pod")
	var xy []float64
	for _, at := range e.Known() {
		if at.Replicas > 1 {
			continue
		}
		xy = append(xy, x.at(float64(at.CPU)), y.at(at.Hits))
		i := slices.IndexFunc(e.Sizes, func(p envelope.Point) bool { return p.CPU == at.CPU })
		if i >= 0 && (i+1 == len(e.Sizes) || !envelope.Joined(e.Sizes[i], e.Sizes[i+1])) {
			d.line("measured", xy...)
			xy = nil
		}
	}
	return d
}

func scalingChart(e envelope.Envelope) drawing {
	one, last, ideal := e.Scaling[0], e.Scaling[len(e.Scaling)-1], 0.0
	if one.Hits != nil {
		ideal = *one.Hits * float64(last.Replicas)
	}
	d, x, y := rateChart(figure{Title: "Rate over replicas of " + cpuAmount(one.CPU), Table: pointsGrid(e, e.Scaling, &one), Sentence: ceilingText(e)},
		e.Scaling, ideal, func(p envelope.Point) float64 { return float64(p.Replicas) })
	d.nameAcross(x, "replicas")
	d.line("ideal", x.at(0), y.at(0), x.at(float64(last.Replicas)), y.at(ideal))
	d.Legend = append(d.Legend, drawnKey{"ideal", "ideal: each Pod adds as much as the first"})
	var xy []float64
	for _, p := range e.Scaling {
		d.tickAcross(x, float64(p.Replicas), fmt.Sprint(p.Replicas))
		if p.Hits != nil && !p.AtLeast() { // or it would look like a loss
			xy = append(xy, x.at(float64(p.Replicas)), y.at(*p.Hits))
		}
	}
	d.line("measured", xy...)
	return d
}

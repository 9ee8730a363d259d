package reports

import (
	"fmt"
	"math"
	"strings"
)

// drawing is a chart as SVG, for what uPlot can't draw: areas, and marks that are links. It needs no script.
type drawing struct {
	figure
	Width, Height int
	Cells         []drawnCell
	Lines         []drawnLine
	Marks         []drawnMark
	Labels        []drawnLabel
	Legend        []drawnKey
}

// drawnCell is an area with a Shade from 0 to 1. A drawing with cells is hatched where it has none.
type drawnCell struct {
	X, Y, Width, Height float64
	Shade               string
	Title               string
}

type drawnLine struct{ Class, Points string }

// drawnMark has the shape of its Class. Trial is its link; 0: none.
type drawnMark struct {
	X, Y         float64
	Class, Title string
	Trial        int
}

type drawnLabel struct {
	X, Y        float64
	Class, Text string
}

// drawnKey explains a mark or a line.
type drawnKey struct{ Class, Text string }

// The margins around the plot, in pixels.
const (
	plotLeft, plotRight = 62.0, 24.0
	plotTop, plotBottom = 14.0, 44.0
)

// axis maps values from low to high to pixels.
type axis struct {
	low, high, from, to float64
	logarithmic         bool
}

func (a axis) at(value float64) float64 {
	part := (value - a.low) / (a.high - a.low)
	if a.logarithmic {
		part = math.Log(value/a.low) / math.Log(a.high/a.low)
	}
	return math.Round(10*(a.from+part*(a.to-a.from))) / 10
}

func (d drawing) across(low, high float64) axis {
	return axis{low: low, high: high, from: plotLeft, to: float64(d.Width) - plotRight}
}

func (d drawing) up(low, high float64) axis {
	return axis{low: low, high: high, from: float64(d.Height) - plotBottom, to: plotTop}
}

// line takes x and y in turn.
func (d *drawing) line(class string, xy ...float64) {
	var points []string
	for i := 0; i+1 < len(xy); i += 2 {
		points = append(points, fmt.Sprintf("%g,%g", xy[i], xy[i+1]))
	}
	if len(points) > 1 {
		d.Lines = append(d.Lines, drawnLine{class, strings.Join(points, " ")})
	}
}

func (d *drawing) label(class string, x, y float64, text string) {
	d.Labels = append(d.Labels, drawnLabel{x, y, class, text})
}

func (d *drawing) tickAcross(x axis, value float64, text string) {
	d.label("across", x.at(value), float64(d.Height)-plotBottom+17, text)
}

func (d *drawing) nameAcross(x axis, name string) {
	d.label("across", (x.from+x.to)/2, float64(d.Height)-6, name)
}

func (d *drawing) tickUp(y axis, value float64, text string) {
	d.label("up", plotLeft-8, y.at(value)+4, text)
}

// gridLines draws a line across the plot at each value, and names the value.
func (d *drawing) gridLines(x, y axis, text func(float64) string, values ...float64) {
	for _, value := range values {
		d.line("grid", x.from, y.at(value), x.to, y.at(value))
		d.tickUp(y, value, text(value))
	}
}

// roundSteps are at most so many multiples of 1, 2 or 5 times a power of ten, from 0 to most.
func roundSteps(most float64, count int) []float64 {
	step := math.Pow(10, math.Floor(math.Log10(most/float64(count))))
	for i := 0; most/step > float64(count); i++ {
		step *= []float64{2, 2.5, 2}[i%3]
	}
	var all []float64
	for i := 0.0; i*step <= most; i++ {
		all = append(all, i*step)
	}
	return all
}

// Plot is the area within the margins.
func (d drawing) Plot() drawnCell {
	return drawnCell{X: plotLeft, Y: plotTop, Width: float64(d.Width) - plotLeft - plotRight, Height: float64(d.Height) - plotTop - plotBottom}
}

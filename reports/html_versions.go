package reports

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// versionFigure is one figure that is drawn for both versions.
type versionFigure struct {
	title string
	// valueIn returns the figure in one second, for the container at index i. It returns nil if that is not known.
	valueIn func(s trial.Second, i int) *float64
	text    func(float64) string
}

// versionFigures returns the figures of a comparison, in the order of their charts.
func versionFigures() []versionFigure {
	bytes := func(x float64) string { return units.Memory(scenarios.Bytes(x)) }
	return []versionFigure{
		{"Median response time", func(s trial.Second, _ int) *float64 { return units.Float(s.P50) },
			func(x float64) string { return units.Time(time.Duration(x)) }},
		{"CPU", func(s trial.Second, i int) *float64 { return s.Containers[i].CPU }, units.Cores},
		{"Memory", func(s trial.Second, i int) *float64 { return units.Float(s.Containers[i].Memory) }, bytes},
	}
}

// versionDrawings returns a chart of each figure in the last soak, with a line for each version over the same requests.
func versionDrawings(r Run) (all []drawing) {
	container := mainContainer(r)
	after, found := lastOf(r.Trials, func(t trial.Trial) bool { return t.Step.Soak() })
	before, _ := lists.Find(r.Before, func(t trial.Trial) bool { return t.Number == after.Number })
	for _, f := range versionFigures() {
		was := f.samples(before, container)
		is := f.samples(after, container)
		if found && len(was) > 1 && len(is) > 1 {
			all = append(all, f.drawing(after, was, is))
		}
	}
	return all
}

// samples returns the means of the figure over five seconds, or more in a long soak, for the container's first replica.
func (f versionFigure) samples(t trial.Trial, container string) (all []sample) {
	const smoothed = 5
	o := t.Observation
	at := slices.IndexFunc(o.Containers, func(c trial.ContainerUse) bool { return c.Container == container })
	for seconds := range slices.Chunk(o.Seconds, max(len(o.Seconds)/mostSamples+1, smoothed)) {
		var values []float64
		for _, s := range seconds {
			if at >= 0 && at < len(s.Containers) && f.valueIn(s, at) != nil {
				values = append(values, *f.valueIn(s, at))
			}
		}
		if len(values) > 0 {
			all = append(all, sample{seconds[len(seconds)-1].At, lists.Mean(values)})
		}
	}
	return all
}

// drawing returns the chart of the figure in the trial t, from the samples of the version before and of this version.
func (f versionFigure) drawing(t trial.Trial, before, after []sample) drawing {
	d := drawing{Width: 480, Height: 210, figure: figure{Title: f.title, Trials: []link{linkTo(t)},
		Sentence: "Both versions under the same traffic, in trial"}}
	d.Legend = []drawnKey{{"before", "the base version"}, {"after", "this version"}}
	most := slices.MaxFunc(slices.Concat(before, after), func(a, b sample) int { return cmp.Compare(a.used, b.used) })
	end := max(before[len(before)-1].at, after[len(after)-1].at)
	x := d.across(0, end.Seconds())
	y := d.up(0, cmp.Or(1.1*most.used, 1))
	d.gridLines(x, y, f.text, 0, most.used/2, most.used)
	for _, seconds := range roundSteps(end.Seconds(), 5) {
		d.tickAcross(x, seconds, units.Number(seconds))
	}
	d.nameAcross(x, "seconds of load")
	for i, samples := range [][]sample{before, after} {
		var points []float64
		for _, s := range samples {
			points = append(points, x.at(s.at.Seconds()), y.at(s.used))
		}
		d.line(d.Legend[i].Class, points...)
	}
	return d
}

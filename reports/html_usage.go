package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// usageDrawings show what the first tuned container used in the deciding trial, beside its requests and limits: one for CPU, one for
// memory. There are none without samples.
func usageDrawings(r Run) (all []drawing) {
	t, ok := lastOf(r.Trials, func(t trial.Trial) bool { return t.Number == soakOf(r) })
	at := slices.IndexFunc(r.Goal.Before, func(c trial.ContainerSettings) bool { return tuned(r.Goal, c.Container) })
	if !ok || at < 0 || r.work().several { // whose picture is its map
		return nil
	}
	for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
		l := trial.Limit{Container: r.Goal.Before[at].Container, Resource: resource}
		if used := usageOver(t, l); len(used) > 1 {
			all = append(all, usageDrawing(t, l, used, levelsOf(r, l)))
		}
	}
	return all
}

// soakOf is the number of the trial whose usage says most: the one that held a capacity, or the longest soak; 0: none.
func soakOf(r Run) (number int) {
	if r.Capacity != nil {
		return r.Capacity.Trial
	}
	if r.Envelope != nil {
		return r.Envelope.Trial
	}
	var longest time.Duration
	for _, t := range r.Trials {
		if t.Step.Soak() && t.Observation.Window >= longest {
			number, longest = t.Number, t.Observation.Window
		}
	}
	return number
}

// sample is in millicores or bytes.
type sample struct {
	at   time.Duration
	used float64
}

// mostSamples keep a long soak small. Each is the largest of its time.
const mostSamples = 200

// usageOver is that of the busiest replica.
func usageOver(t trial.Trial, l trial.Limit) (all []sample) {
	o := t.Observation
	for seconds := range slices.Chunk(o.Seconds, len(o.Seconds)/mostSamples+1) {
		most := sample{seconds[len(seconds)-1].At, -1}
		for _, s := range seconds {
			for i, c := range s.Containers[:min(len(s.Containers), len(o.Containers))] {
				switch {
				case o.Containers[i].Container != l.Container:
				case l.Resource == trial.CPU && c.CPU != nil:
					most.used = max(most.used, *c.CPU*1000)
				case l.Resource == trial.Memory && c.Memory != nil:
					most.used = max(most.used, float64(*c.Memory))
				}
			}
		}
		if most.used >= 0 {
			all = append(all, most)
		}
	}
	return all
}

// level is a request, a limit or production's peak, as a line.
type level struct {
	class, name string
	value       int64
}

// levelsOf are those that are set, from the top. A value that stays has one line.
func levelsOf(r Run, l trial.Limit) (all []level) {
	result, _ := r.ended()
	add := func(kind string, now, next int64) {
		if now == next || result.Settings == nil {
			all = append(all, level{"now " + kind, kind, now})
			return
		}
		all = append(all, level{"now " + kind, "old " + kind, now}, level{"new " + kind, "new " + kind, next})
	}
	add("limit", r.Goal.Before.Limit(l), result.Settings.Limit(l))
	add("request", r.Goal.Before.Request(l), result.Settings.Request(l))
	if l.Resource == trial.Memory {
		all = append(all, level{"live", "live peak", livePeak(r, l)})
	}
	all = slices.DeleteFunc(all, func(x level) bool { return x.value <= 0 })
	slices.SortStableFunc(all, func(a, b level) int { return cmp.Compare(b.value, a.value) })
	return all
}

// livePeak is 0 if none is known.
func livePeak(r Run, l trial.Limit) (most int64) {
	for _, t := range r.Trials {
		for _, use := range t.Observation.Live {
			if use.Limit == l && (policy.IsUsed(use.Kind) || use.Kind == trial.LiveKilled) {
				most = max(most, use.Amount)
			}
		}
	}
	return most - most%int64(scenarios.MiB) // a label has no room for fractions
}

// highest names the top of a drawing. Tables have other maxima: with the start, without the warm-up, or with the page cache.
var highest = map[trial.Resource]string{trial.CPU: "Highest sample", trial.Memory: "Largest working set"}

// usageDrawing has a logarithmic scale, because an old limit is often twenty times the usage.
func usageDrawing(t trial.Trial, l trial.Limit, used []sample, levels []level) drawing {
	const labelWidth, labelHeight = 160, 14
	most := slices.MaxFunc(used, func(a, b sample) int { return cmp.Compare(a.used, b.used) }).used
	d := drawing{Width: 380, Height: 160, figure: figure{Title: clean(l.Container) + ": " + l.Resource.Name(), Trials: []link{linkTo(t)},
		Sentence: fmt.Sprintf("%s under load: %s. Log scale; trial", highest[l.Resource], usageText(l.Resource, most))}}
	low, high := max(most, 1), max(most, 1)
	for _, x := range levels {
		low, high = min(low, float64(x.value)), max(high, float64(x.value))
	}
	end := used[len(used)-1].at
	x := axis{high: max(end.Seconds(), 1), from: 4, to: float64(d.Width - labelWidth)}
	y := axis{low: low / 2, high: high * 1.1, from: float64(d.Height) - 24, to: 10, logarithmic: true}
	d.line("grid", x.from, y.from, x.to, y.from)
	d.label("", x.from, y.from+17, "start")
	d.label("up", x.to, y.from+17, units.Time(end.Round(time.Second)))
	below := math.Inf(-1)
	for _, level := range levels {
		at := y.at(float64(level.value))
		below = max(at+4, below+labelHeight)
		d.line(level.class, x.from, at, x.to, at)
		d.label(level.class, x.to+6, below, level.name+" "+l.Resource.Text(level.value))
	}
	var points []float64
	for _, s := range used {
		points = append(points, x.at(s.at.Seconds()), y.at(max(s.used, y.low)))
	}
	d.line("measured", points...)
	return d
}

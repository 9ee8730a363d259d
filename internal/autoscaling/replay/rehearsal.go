package replay

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Rehearsal is one autoscaler over the whole history.
type Rehearsal struct {
	Settings Settings `json:"settings"`
	Whole    Outcome  `json:"whole"`
	// Later is the outcome on the days after the split; null without one.
	Later *Outcome `json:"later"`
	// Longest are the ten longest times over capacity.
	Longest  []Overload `json:"longest_overloads"`
	Timeline []Moment   `json:"timeline"`
}

// Overload is an unbroken time over capacity.
type Overload struct {
	From    time.Time `json:"from"`
	Minutes float64   `json:"minutes"`
	// Load and Capacity are hits per second at its worst instant.
	Load     float64 `json:"load"`
	Capacity float64 `json:"capacity"`
}

// Moment stands for an equal part of the history. Its values are those of the instant at which the load was nearest to the capacity, or
// furthest above it; they are null in a gap.
type Moment struct {
	At       time.Time `json:"at"`
	Load     *float64  `json:"load"`
	Capacity *float64  `json:"capacity"`
	Replicas *float64  `json:"replicas"`
	// Real is the replicas that there were, if that is known.
	Real        *float64 `json:"real_replicas,omitempty"`
	MinutesOver float64  `json:"minutes_over_capacity"`
}

// Check is how far the replay of the present settings is from the real replicas.
type Check struct {
	Hours float64 `json:"hours_compared"`
	// Pods is the mean difference, and Error that over the mean of the real replicas.
	Pods  float64 `json:"mean_error_pods"`
	Error float64 `json:"error"`
	// Large is true above LargeError. Nothing is advised then.
	Large bool `json:"large"`
}

const (
	// LargeError is more than the tolerance of an HPA explains.
	LargeError  = 0.15
	mostMoments = 1500
)

// rehearse plays s from the first tick. split is 0 if there is none.
func (w *world) rehearse(s Settings, split int, asItWas bool) (*Rehearsal, *trace) {
	p := w.player(s, 0)
	p.asItWas, p.trace = asItWas, &trace{make([]int32, w.n), make([]float64, w.n)}
	r := &Rehearsal{Settings: s, Whole: p.until(w.n), Longest: w.overloads(p.trace), Timeline: w.timeline(p.trace, asItWas)}
	if split > 0 {
		again := w.player(s, 0)
		again.asItWas = asItWas
		again.until(split)
		r.Later = new(again.until(w.n))
	}
	return r, p.trace
}

func (w *world) overloads(t *trace) []Overload {
	all := []Overload{}
	for i, load := range w.load {
		if !(load > t.capacity[i]) {
			continue
		}
		if i == 0 || !(w.load[i-1] > t.capacity[i-1]) {
			all = append(all, Overload{From: w.at(i)})
		}
		o := &all[len(all)-1]
		o.Minutes += w.tick.Minutes()
		if load-t.capacity[i] > o.Load-o.Capacity {
			o.Load, o.Capacity = load, t.capacity[i]
		}
	}
	slices.SortStableFunc(all, func(a, b Overload) int { return cmp.Compare(b.Minutes, a.Minutes) })
	return slices.Clone(all[:min(len(all), 10)])
}

func (w *world) timeline(t *trace, asItWas bool) []Moment {
	var all []Moment
	each := (w.n + mostMoments - 1) / mostMoments
	for from := 0; from < w.n; from += each {
		m, worst := Moment{At: w.at(from)}, -1
		for i := from; i < min(from+each, w.n); i++ {
			if w.load[i] > t.capacity[i] {
				m.MinutesOver += w.tick.Minutes()
			}
			if !math.IsNaN(w.load[i]) && (worst < 0 || w.load[i]*t.capacity[worst] > w.load[worst]*t.capacity[i]) {
				worst = i
			}
		}
		if worst >= 0 {
			m.Load, m.Capacity, m.Replicas = new(math.Round(1000*w.load[worst])/1000), new(t.capacity[worst]), new(float64(t.replicas[worst]))
			if asItWas && w.actual != nil && !math.IsNaN(w.actual[worst]) {
				m.Real = new(w.actual[worst])
			}
		}
		all = append(all, m)
	}
	return all
}

// check is nil unless the real replicas are known for a tenth of the history.
func (w *world) check(t *trace) *Check {
	var n int
	var off, sum float64
	for i, actual := range w.actual {
		if !math.IsNaN(actual) && !math.IsNaN(w.load[i]) {
			n, off, sum = n+1, off+math.Abs(float64(t.replicas[i])-actual), sum+max(actual, 1)
		}
	}
	if n == 0 || 10*n < lists.Known(w.load) {
		return nil
	}
	return &Check{Hours: w.minutes(n) / 60, Pods: off / float64(n), Error: off / sum, Large: off/sum > LargeError}
}

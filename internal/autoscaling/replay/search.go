package replay

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Candidate is settings that the search has played.
type Candidate struct {
	Settings Settings `json:"settings"`
	// Earlier is the outcome on the days on which the search chooses; a season leaves out its first period. Later is that on the rest.
	Earlier Outcome `json:"earlier"`
	Later   Outcome `json:"later"`
	// excess is the minutes over capacity on the earlier days, beyond what the search allows itself.
	excess float64
}

// Comparison is the best settings with one forecast, against reactive ones on the later days.
type Comparison struct {
	Method Method `json:"method"`
	// Best and Reactive are null if the forecast was not tried.
	Best *Candidate `json:"best"`
	// Reactive is the safest that reactive settings are on the later days, with hindsight, for the Pod-hours of Best.
	Reactive *Outcome `json:"reactive_at_equal_pod_hours"`
	Wins     bool     `json:"wins"`
	Why      string   `json:"why"`
}

const (
	// The targets tried are rungs of a ladder: from the capacity of a Pod down to 8% of it, in steps of 2%.
	rungs    = 127
	rungStep = 0.98
	// spent is the part of the bound that settings may use up on the earlier days. The rest is for days that differ.
	spent = 0.5
	// worthSaving is the least saving that is worth a change.
	worthSaving = 0.02
	// Fewer minutes over capacity count if they are fewer by this share and by this number: less may be chance.
	clearShare, clearMinutes = 0.2, 5
	// safetyNet is the highest reactive target beside a forecast, as a share of the capacity.
	safetyNet = 0.85
)

// search chooses on the ticks before split.
type search struct {
	*world
	split int
	bound time.Duration
	// base has the metrics of the present autoscaler without a forecast, and the lowest minimum that is allowed.
	base  Settings
	tried []Candidate
}

func (s *search) rung(i int) float64 { return s.pod.Capacity * math.Pow(rungStep, float64(i)) }

// try plays settings from a tick on. limit is the minutes over capacity that they may have before the split.
func (s *search) try(settings Settings, from int, limit float64) Candidate {
	p := s.player(settings, from)
	c := Candidate{Settings: settings, Earlier: p.until(s.split), Later: p.until(s.n)}
	c.excess = max(0, c.Earlier.MinutesOver-limit)
	s.tried = append(s.tried, c)
	return c
}

// limit does not count the minutes in which even the maximum of replicas is too few, since no setting changes those.
func (s *search) limit(from int) float64 {
	most := float64(s.base.Max) * s.pod.Capacity
	beyond := lists.Count(s.load[from:s.split], func(rate float64) bool { return rate > most })
	return s.minutes(beyond) + spent*s.bound.Minutes()*s.minutes(lists.Known(s.load[from:s.split]))/day.Minutes()
}

// cheaper orders by the earlier days alone.
func cheaper(a, b Candidate) int {
	return cmp.Or(cmp.Compare(a.excess, b.excess), cmp.Compare(a.Earlier.PodHours, b.Earlier.PodHours))
}

// bisect looks for the highest rung that is enough, and returns the best of what it tried.
func (s *search) bisect(from int, at func(hits float64) Settings, enough func(Candidate) bool) Candidate {
	first, limit := len(s.tried), s.limit(from)
	for low, high := 0, rungs; low < high; {
		if middle := (low + high) / 2; enough(s.try(at(s.rung(middle)), from, limit)) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return slices.MinFunc(s.tried[first:], cheaper)
}

func safe(c Candidate) bool { return c.excess == 0 }

// reactive returns the cheapest target for each minimum and behavior, the best first.
func (s *search) reactive(present Settings) []Candidate {
	var best []Candidate
	for _, least := range s.minimums(present.Min) {
		for _, behavior := range behaviors(present.Behavior) {
			shape := s.base
			shape.Min, shape.Behavior = least, behavior
			best = append(best, s.bisect(0, shape.aimedAt, safe))
		}
	}
	slices.SortStableFunc(best, cheaper)
	return best
}

// minimums are the lowest that is allowed, the present one, what carries half, nine tenths and all of the earlier time, and the
// middle between half and all.
func (s *search) minimums(present int) []int {
	rates := slices.DeleteFunc(slices.Clone(s.load[:s.split]), math.IsNaN)
	slices.Sort(rates)
	all := []int{s.base.Min, present}
	for _, q := range []float64{0.5, 0.9, 1} {
		all = append(all, ceil(rates[int(q*float64(len(rates)-1))]/s.pod.Capacity))
	}
	all = append(all, (all[2]+all[4]+1)/2)
	for i, n := range all {
		all[i] = min(max(n, s.base.Min), s.base.Max)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// behaviors are the present one, and the default with other windows and policies. Tolerances stay, and so does a direction that is disabled.
func behaviors(present *autoscaling.Behavior) []*autoscaling.Behavior {
	all := []*autoscaling.Behavior{present}
	for _, change := range []func(*autoscaling.Behavior){
		func(*autoscaling.Behavior) {},
		func(b *autoscaling.Behavior) { b.Down.Window = 120 },
		func(b *autoscaling.Behavior) { b.Down.Window = 900 },
		func(b *autoscaling.Behavior) { b.Down.Window = 3600 },
		func(b *autoscaling.Behavior) { b.Up.Window = 60 },
		func(b *autoscaling.Behavior) { b.Up.Policies[0].Value, b.Up.Policies[1].Value = 10, 400 },
		func(b *autoscaling.Behavior) { b.Down.Policies[0].Value, b.Down.Policies[0].Period = 10, 120 },
	} {
		b := autoscaling.DefaultBehavior()
		change(&b)
		if present != nil {
			b.Up.Tolerance, b.Down.Tolerance = present.Up.Tolerance, present.Down.Tolerance
			if present.Down.Select == "Disabled" {
				b.Down = present.Down
			}
			if present.Up.Select == "Disabled" {
				b.Up = present.Up
			}
		}
		if !slices.ContainsFunc(all, func(other *autoscaling.Behavior) bool { return reflect.DeepEqual(other, &b) }) {
			all = append(all, &b)
		}
	}
	return all
}

// predictive returns the cheapest settings with f beside the reactive metrics. It starts from the two best reactive shapes and the plainest.
func (s *search) predictive(f Forecast, reactive []Candidate) Candidate {
	ahead, plain := s.ahead(f, 1), s.base.aimedAt(safetyNet*s.pod.Capacity)
	shapes := []Settings{reactive[0].Settings, plain}
	for _, c := range reactive[:min(2, len(reactive))] {
		shapes = append(shapes, c.Settings.aimedAt(safetyNet*s.pod.Capacity))
	}
	var best []Candidate
	for _, shape := range shapes {
		best = append(best, s.bisect(s.ticks(f.Method.period()), func(hits float64) Settings {
			with := shape
			with.Metrics = append(slices.Clone(shape.Metrics), ahead.aimedAt(hits))
			for i, m := range with.Metrics {
				if m.Kind == PerPod { // KEDA has no metrics of Pods
					with.Metrics[i].Kind = Total
				}
			}
			return with
		}, safe))
	}
	return slices.MinFunc(best, cheaper)
}

// atPodHours is the fewest minutes over capacity that any reactive settings have on the later days for at most 1% more Pod-hours. If none
// is as cheap, it is the cheapest.
func (s *search) atPodHours(hours float64, reactive []Candidate) Outcome {
	for _, shape := range []Settings{reactive[0].Settings, reactive[min(1, len(reactive)-1)].Settings, s.base} {
		s.bisect(0, shape.aimedAt, func(c Candidate) bool { return c.Later.PodHours >= hours })
	}
	all := slices.DeleteFunc(slices.Clone(s.tried), func(c Candidate) bool { return c.Settings.Forecast() != nil })
	return slices.MinFunc(all, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(max(a.Later.PodHours, 1.01*hours), max(b.Later.PodHours, 1.01*hours)),
			cmp.Compare(a.Later.MinutesOver, b.Later.MinutesOver), cmp.Compare(b.Later.PodHours, a.Later.PodHours))
	}).Later
}

// compare chooses among the variants of one method on the earlier days, and judges the best on the later ones.
func (s *search) compare(variants []Forecast, reactive []Candidate) Comparison {
	f := variants[0]
	c := Comparison{Method: f.Method}
	if from := s.ticks(f.Method.period()); from > 0 &&
		(from >= s.split || lists.Known(s.load[from:s.split]) < s.ticks(min(f.Method.period(), 2*day))) {
		c.Why = "the history is too short"
		return c
	}
	for _, f := range variants {
		if best := s.predictive(f, reactive); c.Best == nil || cheaper(best, *c.Best) < 0 {
			c.Best = &best
		}
	}
	later := c.Best.Later
	c.Reactive = new(s.atPodHours(later.PodHours, reactive))
	switch {
	case !clearlySafer(later, *c.Reactive):
		c.Why = "not clearly safer at equal Pod-hours"
	case !s.improves(later, reactive[0].Later):
		c.Why = "no better than the best reactive settings"
	default:
		c.Wins, c.Why = true, "beats the best reactive settings"
	}
	return c
}

func clearlySafer(a, b Outcome) bool {
	return b.MinutesOver-a.MinutesOver >= max(clearMinutes, clearShare*b.MinutesOver)
}

// improves is true if a keeps the bound that b does not, is clearly safer while both miss it, or saves without a loss of safety that matters.
func (s *search) improves(a, b Outcome) bool {
	if !b.within(s.bound) && (a.within(s.bound) || clearlySafer(a, b)) {
		return true
	}
	return (a.within(s.bound) || a.MinutesOver <= b.MinutesOver) && a.PodHours <= (1-worthSaving)*b.PodHours
}

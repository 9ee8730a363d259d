package baseline

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/gonum/mathext"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type Comparison struct {
	Differences []Difference // of each figure known in both
	Gone        []string     // containers that only the baseline has
	Notes       []string     // what could not be compared
}

type Figure struct {
	// Metric is "p99 response time", "CPU per hit", …
	Metric    string `json:"metric"`
	Container string `json:"container,omitempty"`
	// Unit is seconds, cpu_seconds, bytes, hits_per_second or ratio (0–1).
	Unit string `json:"unit"`
}

// Difference of a figure between two sets of trials.
type Difference struct {
	Figure
	// Before and After are geometric means; for ratios, means of the roots' arcsines.
	Before float64 `json:"before"`
	After  float64 `json:"after"`
	// Change is relative (0.18 is 18% more); for ratios it is After − Before.
	Change float64 `json:"change"`
	// AtLeast: After is a lower bound, because hits did not complete.
	AtLeast bool `json:"at_least,omitempty"`
	// Noise is the smallest change in this direction that these trials can show, in the unit of Change.
	Noise float64 `json:"noise"`
	// SmallestWorse is the same for a change for the worse.
	SmallestWorse float64 `json:"smallest_worse"`
	// P is the probability of a difference this large, in either direction, if nothing changed.
	P            float64 `json:"p_value"`
	BeforeTrials int     `json:"before_trials"`
	AfterTrials  int     `json:"after_trials"`
	// Worse and Better are false within the noise.
	Worse  bool `json:"worse"`
	Better bool `json:"better"`
}

// FalseAlarms is the probability that a comparison calls any figure worse although nothing changed. The figures share it evenly
// (Bonferroni).
const FalseAlarms = 0.01

// Of returns the trials of an earlier run that can be a baseline: at the limits it derived, or else at those of its last trial.
func Of(result *trial.Result, trials []trial.Trial) []trial.Trial {
	if len(trials) == 0 {
		return nil
	}
	at := trial.Result{Settings: trials[len(trials)-1].Step.Settings}
	if result != nil && len(result.Settings) > 0 {
		at = *result
	}
	// A load of another shape than its scenario's compares with nothing. Nor does a soak that went on: its service was warmer and fuller.
	all := slices.DeleteFunc(at.At(trials), func(t trial.Trial) bool {
		return t.Step.Purpose == trial.Burst || t.Step.Purpose == trial.Scaling ||
			t.Step.Purpose == trial.LiveData || t.WentOn()
	})
	// Nor does one that ran before its lengths were fitted.
	last := map[string]*trial.Lengths{}
	for _, t := range all {
		last[t.Step.Scenario] = t.Step.Lengths
	}
	return slices.DeleteFunc(all, func(t trial.Trial) bool { return !reflect.DeepEqual(t.Step.Lengths, last[t.Step.Scenario]) })
}

func sameLimits(a, b trial.ContainerSettings) bool {
	return a.Container == b.Container && a.CPULimit == b.CPULimit && a.MemoryLimit == b.MemoryLimit
}

// OtherLoad says how the loads of two checks differ; empty if they do not. Lengths that b leaves open will be those of a.
func OtherLoad(a, b trial.Goal) string {
	for _, c := range b.Before {
		if was, is := a.ReplicasOf(c.Container), b.ReplicasOf(c.Container); b.Application != nil && was != is {
			return fmt.Sprintf("%s ran in %d Pods, and now in %d", c.Container, was, is)
		}
	}
	for _, name := range []string{b.Tuning.Probe, b.Tuning.Confirm} {
		x, y := a.Scenario(name), b.Scenario(name)
		if len(x.Stages) > 0 {
			y = y.Lasting(x.Lengths())
		}
		if x.Warmup != y.Warmup || !slices.Equal(x.Stages, y.Stages) {
			return fmt.Sprintf("scenario %s is not the same in both", name)
		}
	}
	switch {
	case a.Traffic == "" || b.Traffic == "":
		return "what was sent is not recorded"
	case a.Traffic != b.Traffic:
		return "what is sent differs"
	case a.Replicas != b.Replicas && a.Replicas > 0 && b.Replicas > 0:
		return fmt.Sprintf("%d replicas and %d", a.Replicas, b.Replicas)
	}
	return ""
}

// Comparable keeps the trials that were judged and ran to their end.
func Comparable(trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool {
		return t.Verdict.Judgement == trial.Inconclusive || !t.Observation.Complete || t.Observation.Load == nil
	})
}

// Compare compares Comparable trials by scenario.
func Compare(before, after []trial.Trial) Comparison {
	c := Comparison{Differences: []Difference{}}
	before, after = Comparable(before), slices.DeleteFunc(Comparable(after), wentFarOn)
	if len(before) == 0 || len(after) == 0 {
		return c
	}
	was, is := before[len(before)-1], after[len(after)-1]
	for _, x := range was.Step.Settings {
		if _, ok := is.Step.Settings.Of(x.Container); !ok {
			c.Gone = append(c.Gone, x.Container)
		}
	}
	for _, x := range is.Step.Settings {
		if _, ok := was.Step.Settings.Of(x.Container); !ok {
			c.Notes = append(c.Notes, "container "+x.Container+" is not in the baseline, so it is not compared")
		}
	}
	c.Notes = append(c.Notes, otherLengths(before, after)...)
	otherCounters := sourceOf(was) != sourceOf(is)
	if otherCounters {
		c.Notes = append(c.Notes, "the baseline's metrics have another source, which sees other peaks, so the working set is not compared; make a new baseline")
	}
	var shifts []shift
	for _, r := range read(is) {
		if otherCounters && r.Metric == WorkingSet {
			continue
		}
		old, unused := values(r.Figure, before)
		now, bounds := values(r.Figure, after)
		if s := shiftOf(r, old, now, bounds); s.weight > 0 {
			shifts = append(shifts, s)
		} else if len(old)+len(unused) > 0 {
			c.Notes = append(c.Notes, r.Name()+" can't be compared: it is not known exactly in both")
		}
	}
	for _, s := range shifts {
		c.Differences = append(c.Differences, s.difference(FalseAlarms/float64(len(shifts))))
	}
	return c
}

// wentFarOn is true of a soak whose service was much warmer and fuller than in one of the planned length.
func wentFarOn(t trial.Trial) bool {
	return t.WentOn() && t.Observation.Window > 2*t.Step.Lengths.Window
}

func sourceOf(t trial.Trial) string {
	if len(t.Observation.Containers) == 0 {
		return ""
	}
	return t.Observation.Containers[0].Source
}

// otherLengths has a note if the counters needed a longer trial than the baseline had.
func otherLengths(before, after []trial.Trial) []string {
	for _, was := range before {
		for _, is := range after {
			if a, b := was.Step.Lengths, is.Step.Lengths; was.Step.Scenario == is.Step.Scenario && a != nil && b != nil && a.Window != b.Window {
				return []string{fmt.Sprintf("scenario %s was judged for %v, and in the baseline for %v: a longer trial sees more peaks", is.Step.Scenario, b.Window, a.Window)}
			}
		}
	}
	return nil
}

// shift is how one figure differs between two sets of trials, by a t test over all scenarios:
//
//	n, m trials before and after     w = 1/(1/n + 1/m)     t = Σ w·(mean after − mean before) / √(Σ w) / s
//
// The noise s² is measured, SS/ν, or (ν₀·σ₀² + SS)/(ν₀ + ν) with an assumed σ₀, because a few trials may agree by luck. The less
// certain answer counts.
//
//	before {1, 1}, after {1.25, 1.25}, σ₀ = 0.03: s² = 3·0.0009/(3+2), s = 0.0232, w = 1, t = ln 1.25/0.0232 = 9.60, ν = 5, p = 0.0002
//
// Cochran, Biometrics 10 (1954), for w; Gelman et al., Bayesian Data Analysis, 3rd ed., §3.3, for σ₀.
type shift struct {
	Figure
	assumed          float64 // σ₀
	before, after    float64 // means
	weight           float64 // Σ w; 0 if no scenario is in both sets
	squares, freedom float64 // SS within groups of equal trials; ν = Σ(size−1)
	n, m             int     // trials
	atLeast          bool    // after is a lower bound
}

const assumedFreedom = 3 // ν₀: the degrees of freedom that σ₀ is worth

// shiftOf compares by scenario. Lower bounds count only after, where they can show that it got worse.
func shiftOf(r reading, before, after, bounds map[string][]float64) shift {
	s := shift{Figure: r.Figure, assumed: r.assumed}
	for _, scenario := range slices.Sorted(maps.Keys(before)) {
		x, y := before[scenario], slices.Concat(after[scenario], bounds[scenario])
		if len(y) == 0 {
			continue
		}
		for _, group := range [][]float64{x, after[scenario]} {
			for _, v := range group {
				s.squares += math.Pow(v-lists.Mean(group), 2)
			}
			s.freedom += float64(max(0, len(group)-1))
		}
		w := 1 / (1/float64(len(x)) + 1/float64(len(y)))
		s.weight, s.before, s.after = s.weight+w, s.before+w*lists.Mean(x), s.after+w*lists.Mean(y)
		s.n, s.m, s.atLeast = s.n+len(x), s.m+len(y), s.atLeast || len(bounds[scenario]) > 0
	}
	s.before, s.after = s.before/s.weight, s.after/s.weight
	return s
}

// difference judges the shift; alpha is the probability of a false alarm in each direction.
func (s shift) difference(alpha float64) Difference {
	by, p, margin := s.after-s.before, 0.0, 0.0 // margin: by may be this far from 0 by chance
	for _, noise := range [][2]float64{{s.squares, s.freedom}, {s.squares + assumedFreedom*s.assumed*s.assumed, s.freedom + assumedFreedom}} {
		if squares, freedom := noise[0], noise[1]; squares > 0 {
			deviation := math.Sqrt(squares / freedom / s.weight)
			p, margin = max(p, tProbability(by/deviation, freedom)), max(margin, deviation*tQuantile(alpha, freedom))
		}
	}
	change := func(by float64) float64 {
		if s.Unit == "ratio" {
			return s.unscaled(s.before+by) - s.unscaled(s.before)
		}
		return math.Expm1(by)
	}
	d := Difference{Figure: s.Figure, Before: s.unscaled(s.before), After: s.unscaled(s.after), Change: change(by), AtLeast: s.atLeast,
		Noise: math.Abs(change(math.Copysign(margin, by))), SmallestWorse: change(margin), P: p, BeforeTrials: s.n, AfterTrials: s.m}
	if s.lessIsWorse() {
		d.SmallestWorse = -change(-margin)
	}
	if math.Abs(d.Change) > d.Noise {
		d.Worse = (by > 0) != s.lessIsWorse()
		d.Better = !d.Worse && !s.atLeast
	}
	return d
}

// tProbability is two-sided (Abramowitz & Stegun 26.7.1), tQuantile one-sided: t(0.05; 5) = 2.015.
func tProbability(t, freedom float64) float64 {
	return mathext.RegIncBeta(freedom/2, 0.5, freedom/(freedom+t*t))
}

func tQuantile(p, freedom float64) float64 {
	x := mathext.InvRegIncBeta(freedom/2, 0.5, 2*p)
	return math.Sqrt(freedom * (1 - x) / x)
}

// ID is "app CPU per hit". Programs read it, so it never changes.
func (f Figure) ID() string { return strings.TrimPrefix(f.Container+" "+f.Metric, " ") }

// Name is what people read: "app CPU per request".
func (f Figure) Name() string {
	names := map[string]string{CPUPerHit: "CPU per request", failedHits: "failed requests"}
	f.Metric = cmp.Or(names[f.Metric], f.Metric)
	return f.ID()
}

func (f Figure) lessIsWorse() bool { return f.Metric == "throughput" }

// String is "p99 response time 18% worse (10 ms → 11.8 ms), beyond the ±11.2% noise".
func (d Difference) String() string {
	word, where := "more", "within"
	switch {
	case d.Worse:
		word, where = "worse", "beyond"
	case d.Better:
		word, where = "better", "beyond"
	case d.Change < 0:
		word = "less"
	}
	before, after := d.Means()
	return d.Name() + " " + d.Size(d.Change) + " " + word + " (" + before + " → " + after + "), " + where + " the " + d.NoiseText() + " noise"
}

// mostPercent is the largest change that is worth its digits.
const mostPercent = 1000

// NoiseText is "±11.2%". A figure can rise further by chance than it can fall, so an unproven change gets the wider bound.
func (d Difference) NoiseText() string {
	noise := d.Noise
	if !d.Better {
		noise = max(noise, d.SmallestWorse)
	}
	if 100*noise > mostPercent {
		return "very large"
	}
	return "±" + d.Size(noise)
}

// Size is "18%", or "2.1 points" of a ratio, without a sign.
func (d Difference) Size(x float64) string {
	switch {
	case d.Unit == "ratio":
		return units.Number(100*math.Abs(x)) + " points"
	case d.IsHuge(x):
		return ">1000%"
	}
	return units.Number(100*math.Abs(x)) + "%"
}

// IsHuge reports whether Size gives only a lower bound for this change.
func (d Difference) IsHuge(x float64) bool { return d.Unit != "ratio" && 100*math.Abs(x) > mostPercent }

// Means writes Before and After with their unit; a lower bound as "≥ 20 ms".
func (d Difference) Means() (before, after string) {
	text := units.Rate
	switch d.Unit {
	case "seconds", "cpu_seconds":
		text = func(x float64) string { return units.Time(time.Duration(x * float64(time.Second))) }
	case "bytes":
		text = func(x float64) string { return units.Memory(scenarios.Bytes(x)) }
	case "ratio":
		text = units.Percent
	}
	if d.AtLeast {
		return text(d.Before), "≥ " + text(d.After)
	}
	return text(d.Before), text(d.After)
}

// Main is true for the figures that a summary shows even if they have not changed.
func (d Difference) Main() bool {
	return slices.Contains([]string{P99, CPUPerHit, WorkingSet}, d.Metric)
}

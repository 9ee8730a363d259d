package scenarios

import (
	"math"
	"slices"
	"time"
)

type ScenarioKind string

const (
	Ramp  ScenarioKind = "ramp"  // short: finds the bottleneck and the order of magnitude
	Soak  ScenarioKind = "soak"  // long and steady: leaks, saturation, confirmation
	Steps ScenarioKind = "steps" // a staircase of rates, each held
	spike ScenarioKind = "spike" // steady, a sudden peak, steady again
	Sine  ScenarioKind = "sine"  // a rate that swings around its mean
)

type Scenario struct {
	Name string       `json:"name"`
	Kind ScenarioKind `json:"kind"`
	// Warmup is the first part of Stages. Its latency, throttling and usage are not judged; kills and restarts count.
	// 0 ≤ Warmup < Duration().
	Warmup time.Duration `json:"warmup_ns"`
	// Stages in order, at least one, whatever the kind.
	Stages []Stage `json:"stages"`
	SLOs   []SLO   `json:"slos,omitempty"`
	// AutoWarmup and AutoLength: the file leaves the warm-up, or the length of the last stage, to Plimsoll.
	AutoWarmup bool `json:"auto_warmup,omitempty"`
	AutoLength bool `json:"auto_length,omitempty"`
}

// Stage is a piece of the load shape. Rates are in hits per second over all replicas.
type Stage struct {
	// From and To are the rates at the start and the end, both ≥ 0; the rate is linear between them.
	From float64 `json:"from_hits_per_second"`
	To   float64 `json:"to_hits_per_second"`
	// Amplitude and Period add a sine to a flat stage (From = To): rate(t) = From + Amplitude·sin(2πt/Period),
	// Amplitude ≤ From. 0: none.
	Amplitude float64       `json:"amplitude_hits_per_second,omitempty"`
	Period    time.Duration `json:"period_ns,omitempty"`
	// For is the length, > 0.
	For time.Duration `json:"for_ns"`
}

// Duration includes the warm-up.
func (s Scenario) Duration() time.Duration {
	var sum time.Duration
	for _, st := range s.Stages {
		sum += st.For
	}
	return sum
}

// Lengthened extends the last stage, so that the load after the warm-up lasts at least as long as window.
func (s Scenario) Lengthened(window time.Duration) Scenario {
	if lacking := window - (s.Duration() - s.Warmup); lacking > 0 && len(s.Stages) > 0 {
		s.Stages = slices.Clone(s.Stages)
		s.Stages[len(s.Stages)-1].For += lacking
	}
	return s
}

// SteadyRate is the rate of a scenario that keeps it from beginning to end.
func (s Scenario) SteadyRate() (rate float64, steady bool) {
	for i, stage := range s.Stages {
		if i == 0 {
			rate = stage.From
		}
		if stage.From != rate || stage.To != rate || stage.Amplitude > 0 {
			return 0, false
		}
	}
	return rate, true
}

// Repeated has the stages n times in a row, and one warm-up. n < 2 changes nothing.
func (s Scenario) Repeated(n int) Scenario {
	if n <= 1 {
		return s
	}
	again := s.Stages
	for warm := s.Warmup; len(again) > 1 && again[0].For <= warm; again = again[1:] {
		warm -= again[0].For
	}
	s.Stages = append(slices.Clone(s.Stages), slices.Repeat(again, n-1)...)
	return s
}

// WarmedAt has a second warm-up of the same length before the first: steadily at this rate, from which the first then rises. 0 changes
// nothing.
func (s Scenario) WarmedAt(rate float64) Scenario {
	if rate == 0 || s.Warmup == 0 {
		return s
	}
	s.Stages = append([]Stage{{From: rate, To: rate, For: s.Warmup}}, s.Stages...)
	s.Stages[1].From = rate
	s.Warmup *= 2
	return s
}

// PeakRate is in hits per second.
func (s Scenario) PeakRate() float64 {
	peak := 0.0
	for _, st := range s.Stages {
		peak = max(peak, st.From, st.To, st.From+st.Amplitude)
	}
	return peak
}

// RateAt is in hits per second; 0 before the start and after the end.
func (s Scenario) RateAt(at time.Duration) float64 {
	if at < 0 {
		return 0
	}
	for _, st := range s.Stages {
		if at < st.For {
			part := at.Seconds() / st.For.Seconds()
			rate := st.From + (st.To-st.From)*part
			if st.Period > 0 {
				rate += st.Amplitude * math.Sin(2*math.Pi*at.Seconds()/st.Period.Seconds())
			}
			return max(rate, 0)
		}
		at -= st.For
	}
	return 0
}

// OnePod is the file for one replica with its share of the load.
func (f File) OnePod() File {
	f = f.scaled(1 / float64(max(f.Workload.Replicas, 1)))
	f.Workload.Replicas = 1
	return f
}

// PeakRate is the largest rate of all scenarios, in hits per second.
func (f File) PeakRate() float64 {
	peak := 0.0
	for _, s := range f.Scenarios {
		peak = max(peak, s.PeakRate())
	}
	return peak
}

// WithPeak scales all rates so that the largest is rate, in hits per second.
func (f File) WithPeak(rate float64) File {
	peak := f.PeakRate()
	if peak == 0 {
		return f
	}
	return f.scaled(rate / peak)
}

func (f File) scaled(factor float64) File {
	f.Scenarios = slices.Clone(f.Scenarios)
	for i := range f.Scenarios {
		stages := slices.Clone(f.Scenarios[i].Stages)
		for j := range stages {
			stages[j].From, stages[j].To, stages[j].Amplitude = stages[j].From*factor, stages[j].To*factor, stages[j].Amplitude*factor
		}
		f.Scenarios[i].Stages = stages
	}
	return f
}

// shapeDraft is a scenario as written, with the keys of every kind.
type shapeDraft struct {
	scenario Scenario
	legs     []leg
	steps    int
	// Rates in hits per second.
	rate, from, to, base, peak, mean, amplitude float64
	each, at, length, total, period             time.Duration
}

// leg is one stage of a ramp as written.
type leg struct {
	to     float64
	length time.Duration
}

func scenarioValue(s *shapeDraft) value {
	return variants(s, "an entry of scenarios", func() []variant { return scenarioVariants(s) })
}

func scenarioVariants(s *shapeDraft) []variant {
	x := &s.scenario
	time := func(to *time.Duration) value { return scalar(to, duration(minStage, longest)) }
	hits := func(to *float64) value { return scalar(to, rate()) }
	length := must(field{key: "for", value: time(&s.length), doc: "The length of the scenario, including the warm-up."})
	kind := func(own ...field) []field {
		fields := []field{
			must(field{key: "name", value: scalar(&x.Name, name()), doc: "Name in reports."}),
			must(field{key: "kind", value: scalar(&x.Kind, choice(Ramp, Soak, Steps, spike, Sine)), doc: "How the rate changes over time."}),
			{key: "warmup", value: scalar(&x.Warmup, durationOrAuto(0, longest)), doc: "Time for the service to " +
				"warm up. During it, only OOM kills and restarts fail a trial. `auto` uses the warm-up measured in " +
				"the first trial, and is the default with `for: auto`."},
		}
		return append(append(fields, own...), field{key: "slos", value: list(&x.SLOs, 1, sloValue), doc: "Extra SLOs for this scenario, besides the top-level `slos`."})
	}
	return []variant{
		{"ramp", "a rate that changes in stages, for short trials", kind(
			field{key: "from", value: hits(&s.from), doc: "The initial rate."},
			must(field{key: "stages", value: ofK6(list(&s.legs, 1, legValue)), doc: "The stages, in order. The rate changes linearly within each stage."}),
		)},
		{"soak", "a constant rate, to confirm values and find leaks", kind(
			must(field{key: "rate", value: hits(&s.rate), doc: "The rate, which stays the same."}),
			must(field{key: "for", value: scalar(&s.length, durationOrAuto(minStage, longest)), doc: "The length of the scenario, including the warm-up. With `auto`, `tune` runs it [until usage levels off](values.md#what-confirmed-means)."}),
		)},
		{"steps", "a staircase of rates, each held", kind(
			must(field{key: "from", value: hits(&s.from), doc: "The rate of the first step."}),
			must(field{key: "to", value: hits(&s.to), doc: "The rate of the last step."}),
			must(field{key: "steps", value: scalar(&s.steps, whole(2, 1000)), doc: "How many steps, first and last included."}),
			must(field{key: "each", value: time(&s.each), doc: "How long each step is held."}),
		)},
		{"spike", "steady, a sudden peak, steady again", kind(
			must(field{key: "base", value: hits(&s.base), doc: "The rate before and after the peak."}),
			must(field{key: "peak", value: hits(&s.peak), doc: "The rate of the peak."}),
			must(field{key: "at", value: time(&s.at), doc: "When the peak begins."}),
			must(field{key: "for", value: time(&s.length), doc: "How long the peak lasts."}),
			must(field{key: "total", value: time(&s.total), doc: "The length of the scenario, including the warm-up."}),
		)},
		{"sine", "a rate that swings around its mean", kind(
			must(field{key: "mean", value: hits(&s.mean), doc: "The mean rate."}),
			must(field{key: "amplitude", value: hits(&s.amplitude), doc: "How far the rate swings above and below the mean."}),
			must(field{key: "period", value: time(&s.period), doc: "The time from one peak to the next."}), length,
		)},
	}
}

const minStage = 100 * time.Millisecond

func legValue(l *leg) value {
	return object(l, "an entry of stages", func() []field {
		return []field{
			must(field{key: "to", value: scalar(&l.to, rate()), doc: "The rate at the end of the stage."}),
			must(field{key: "for", value: scalar(&l.length, durationOrAuto(minStage, longest)), doc: "The length of the stage. With `auto` (last stage only), it lasts past the warm-up, until Plimsoll has enough samples for SLOs such as p99."}),
		}
	})
}

func (s *shapeDraft) stages() []Stage {
	flat := func(rate float64, length time.Duration) Stage { return Stage{From: rate, To: rate, For: length} }
	var stages []Stage
	switch s.scenario.Kind {
	case Ramp:
		from := s.from
		for _, l := range s.legs {
			stages = append(stages, Stage{From: from, To: l.to, For: l.length})
			from = l.to
		}
	case Soak:
		stages = []Stage{flat(s.rate, s.length)}
	case Steps:
		for i := range s.steps {
			stages = append(stages, flat(s.from+(s.to-s.from)*float64(i)/float64(s.steps-1), s.each))
		}
	case spike:
		stages = []Stage{flat(s.base, s.at), flat(s.peak, s.length)}
		if after := s.total - s.at - s.length; after > 0 {
			stages = append(stages, flat(s.base, after))
		}
	case Sine:
		stages = []Stage{{From: s.mean, To: s.mean, Amplitude: s.amplitude, Period: s.period, For: s.length}}
	}
	return stages
}

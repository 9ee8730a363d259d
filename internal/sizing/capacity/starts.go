package capacity

import (
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// PodStart is how long a Pod took to be Ready with a CPU limit of Factor times the present one.
type PodStart struct {
	Trial  int           `json:"trial"`
	Factor int           `json:"cpu_factor"`
	Ready  time.Duration `json:"ready_ns"`
}

// Starts says what a start needs besides the load: more CPU for a while, and probes that wait.
type Starts struct {
	All []PodStart `json:"starts"` // by Factor
	// Boost is the factor that is worth it; 1: none is.
	Boost int `json:"boost_factor"`
	// A startup probe with these waits twice as long as the start took.
	Period   time.Duration `json:"probe_period_ns"`
	Failures int           `json:"probe_failure_threshold"`
}

const (
	// longStart is worth more trials.
	longStart = 5 * time.Second
	// mostBoost is the largest factor tried.
	mostBoost = 4
	// worthIt: a larger factor must make the start a fifth shorter.
	worthIt = 0.8
)

// startsOf reads the starts of fresh Pods: at the present limits from the last trial, at others from trials of their own.
func startsOf(trials []trial.Trial) []PodStart {
	var now *PodStart
	var more []PodStart
	for _, t := range trials {
		o := t.Observation
		switch {
		case !o.Fresh || o.Startup == nil || t.Verdict.Judgement == trial.Inconclusive:
		case t.Step.Purpose == trial.Boost:
			more = append(more, PodStart{t.Number, 1 << (len(more) + 1), *o.Startup})
		default:
			now = &PodStart{t.Number, 1, *o.Startup}
		}
	}
	if now == nil {
		return nil
	}
	return append([]PodStart{*now}, more...)
}

// nextStart tries a long start again with twice and four times the CPU, not above the rate of the file: new Pods are slow.
func (c Search) nextStart(trials []trial.Trial, held int) (trial.Step, bool) {
	starts := startsOf(trials)
	last := trials[len(trials)-1]
	if !c.Boosts || len(starts) == 0 || starts[0].Ready < longStart || last.Step.Purpose == trial.Boost && last.Verdict.Judgement != trial.Pass {
		return trial.Step{}, false
	}
	factor := 1 << len(starts)
	settings, ok := c.boosted(int64(factor))
	if factor > mostBoost || !ok {
		return trial.Step{}, false
	}
	return trial.Step{Purpose: trial.Boost, Settings: settings, Scenario: c.Scenarios[min(held, c.Start)].Name, Fresh: true,
		Reason: fmt.Sprintf("it took %s to start: is that shorter with %d times the CPU?", units.Time(starts[0].Ready), factor)}, true
}

// boosted has factor times the CPU limits; ok is false if there are none, or if they may not be so large.
func (c Search) boosted(factor int64) (settings trial.Settings, ok bool) {
	settings = c.Before
	for _, s := range c.Before {
		l := trial.Limit{Container: s.Container, Resource: trial.CPU}
		now := c.Before.Limit(l)
		if now == 0 {
			continue
		}
		for _, searched := range c.Limits {
			if searched.Limit == l && now*factor > searched.Max {
				return nil, false
			}
		}
		settings, ok = settings.With(l, now*factor), true
	}
	return settings, ok
}

// concludeStarts returns nil if no start was measured.
func concludeStarts(trials []trial.Trial) *Starts {
	all := startsOf(trials)
	if len(all) == 0 {
		return nil
	}
	s := &Starts{All: all, Boost: 1, Period: time.Second}
	best := all[0].Ready
	for _, start := range all[1:] {
		if float64(start.Ready) <= worthIt*float64(best) {
			s.Boost, best = start.Factor, start.Ready
		}
	}
	if all[0].Ready > time.Minute {
		s.Period = 10 * time.Second
	}
	s.Failures = max(3, int(math.Ceil(2*all[0].Ready.Seconds()/s.Period.Seconds())))
	return s
}

package trial

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Standard stands in for SLOs that nobody gave. It is how the service did with generous limits, plus a margin.
type Standard struct {
	// Trial has set it. Until one has, this is 0 and there are no SLOs.
	Trial int             `json:"trial,omitempty"`
	SLOs  []scenarios.SLO `json:"slos,omitempty"`
	// Timeout of a request, unless the scenario file gives one.
	Timeout time.Duration `json:"timeout_ns"`
}

const (
	// A service is clearly slower if it takes slowerFactor times as long, and slowerBy more.
	slowerFactor, slowerBy = 1.5, 50 * time.Millisecond
	// The timeout is timeoutFactor times the slowest reply, and leastTimeout for a slower route that was not drawn.
	timeoutFactor, leastTimeout, firstTimeout = 4, 10 * time.Second, 30 * time.Second
	// leastErrors may fail, as a ratio, although none did with generous limits.
	leastErrors = 0.001
	// A service is no standard if it leaves more than this share of its requests without a good reply.
	mostUnanswered = 0.1
	// inFlightAtEnd requests may lack their reply only because the trial ended.
	inFlightAtEnd = 5
)

// OpenStandard is that of a trial that is to measure one.
func OpenStandard() *Standard { return &Standard{Timeout: firstTimeout} }

// StandardOf a search after these trials; nil if the user has given SLOs.
// If several trials have measured it, the slowest counts.
func StandardOf(g Goal, trials []Trial) *Standard {
	if !g.AutoSLOs {
		return nil
	}
	measured := slices.DeleteFunc(slices.Clone(trials), func(t Trial) bool { return !t.SetsStandard() })
	if len(measured) == 0 {
		return OpenStandard()
	}
	t := slices.MaxFunc(measured, func(a, b Trial) int {
		return cmp.Compare(replyTime(a.Observation.Load, 0.9), replyTime(b.Observation.Load, 0.9))
	})
	slowest := replyTime(t.Observation.Load, 1)
	timeout := max((timeoutFactor * slowest).Round(time.Second), leastTimeout)
	slos := SLOsThatFit(t.Observation.Load)
	if g.Release != nil && slos != nil {
		slos = append(slos, throttlingOfRelease())
	}
	return &Standard{Trial: t.Number, SLOs: slos, Timeout: timeout}
}

// throttlingOfRelease returns the SLO on throttling by which check judges a release without SLOs. A search of a release
// has to meet the same SLO, or the pipeline would reject the values that the search has just confirmed.
func throttlingOfRelease() scenarios.SLO {
	slo, _ := scenarios.ParseSLO(scenarios.GuessedThrottling) // it is a constant
	slo.Derived = true
	return slo
}

// MeasuresStandard is true for a trial with generous limits that is held to no standard.
func (s Step) MeasuresStandard() bool { return s.Standard.open() }

// SetsStandard is true if such a trial passed.
func (t Trial) SetsStandard() bool {
	return t.Step.MeasuresStandard() && t.Verdict.Judgement == Pass
}

// SlowerThanStandard is true if the trial failed, and missed a response time that its standard had set.
func (t Trial) SlowerThanStandard() bool {
	if t.Step.Standard == nil || t.Verdict.Judgement != Fail {
		return false
	}
	return slices.ContainsFunc(t.Step.Standard.SLOs, func(slo scenarios.SLO) bool {
		margin, _ := lists.Find(t.Verdict.Margins, func(m Margin) bool { return m.Name == slo.Text })
		return slo.Quantile > 0 && margin.Met != nil && !*margin.Met
	})
}

func (s *Standard) open() bool { return s != nil && s.Trial == 0 }

// AwaitsStandard is true if the next trial has to set the standard. The goal must be held to the present one.
func (g Goal) AwaitsStandard() bool {
	return g.AutoSLOs && !slices.ContainsFunc(g.SLOs[g.Tuning.Probe], isDerived)
}

func isDerived(s scenarios.SLO) bool { return s.Derived }

// SLOsThatFit a load are missed by a service that is clearly slower, or fails more often; nil if none got a reply.
//
// They bound the median, and the highest percentile for which the load has enough requests. Each bound comes from the
// next higher percentile: among a few requests to fast and slow routes, the same one may fall on either side by chance.
func SLOsThatFit(load *Load) []scenarios.SLO {
	hits, good, known := counted(load)
	if !known || good == 0 {
		return nil
	}
	failed := float64(hits-good) / float64(hits)
	chance := 3 * math.Sqrt(2*failed*(1-failed)/float64(hits)) // by which two loads of this size differ
	errors := math.Min(math.Ceil(1000*(failed+chance+leastErrors)-1e-9)/1000, 0.49)
	percentiles := []float64{0.5, 0.75, 0.9, 0.95, 0.99, 0.999}
	highest := 0
	for i, q := range percentiles[:len(percentiles)-1] {
		if (1-q)*float64(hits) > tailHits-1e-9 && 1-q > 2*errors { // a failed request counts as a slow one
			highest = i
		}
	}
	var lines []string
	for _, i := range slices.Compact([]int{0, highest}) {
		bound := clearlySlower(replyTime(load, percentiles[i+1]))
		lines = append(lines, fmt.Sprintf("p%.0f < %v", 100*percentiles[i], bound))
	}
	lines = append(lines, fmt.Sprintf("errors <= %.3g%%", 100*errors))
	return lists.Map(lines, func(line string) scenarios.SLO {
		slo, _ := scenarios.ParseSLO(line) // they are written above
		slo.Derived = true
		return slo
	})
}

// replyTime is that of the good replies. The times of a command may be known only with the failed ones.
func replyTime(load *Load, q float64) time.Duration {
	found, _ := lists.Find(slices.Concat(load.Service, load.Response), func(x Quantile) bool { return x.Q == q })
	return found.Time
}

// clearlySlower is rounded up to two digits.
func clearlySlower(took time.Duration) time.Duration {
	bound := max(slowerFactor*float64(took), float64(took+slowerBy))
	step := math.Pow10(int(math.Log10(bound)) - 1)
	return min(time.Duration(math.Ceil(bound/step)*step), time.Hour)
}

// HeldTo is g with the SLOs of s in every scenario, in place of those of another standard. s may be nil.
func (g Goal) HeldTo(s *Standard) Goal {
	if s == nil {
		return g
	}
	g.SLOs = maps.Clone(g.SLOs)
	for name, slos := range g.SLOs {
		g.SLOs[name] = append(slices.DeleteFunc(slices.Clone(slos), isDerived), s.SLOs...)
	}
	if g.Application != nil {
		a := *g.Application
		a.Workloads = lists.Map(a.Workloads, func(w Workload) Workload {
			w.Goal = w.Goal.HeldTo(s)
			return w
		})
		g.Application = &a
	}
	return g
}

// HeldTo gives the standard to a trial and its parts, or to the result if a trial has set it.
func (s Step) HeldTo(standard *Standard) Step {
	switch {
	case standard == nil, s.MeasuresStandard() && !standard.open(): // it measures the standard again
	case s.Result == nil:
		s.Standard = standard
		if s.Parts != nil {
			s.Parts = lists.Map(s.Parts, func(part Step) Step { return part.HeldTo(standard) })
		}
	case !standard.open():
		s.Result.Standard = standard
	}
	return s
}

// WithTimeout is f with the timeout of s, unless f has one of its own. s may be nil.
func (s *Standard) WithTimeout(f scenarios.File) scenarios.File {
	if s != nil && f.AutoTimeout {
		f.Traffic.Timeout = s.Timeout
	}
	return f
}

// LagScale is the SLO, at least, by which the delays of the load generator are judged. Those of its latest 1% of
// requests hardly move a lower percentile, and the trial that sets the standard leaves them out. s may be nil.
func (s *Standard) LagScale() time.Duration {
	switch {
	case s == nil:
		return 0
	case slices.ContainsFunc(s.SLOs, func(slo scenarios.SLO) bool { return slo.Quantile >= 0.99 }):
		return 4 * slowerBy
	}
	return time.Second
}

// String is like "p50 < 120ms, p90 < 450ms, errors <= 0.1%".
func (s Standard) String() string {
	return strings.Join(lists.Map(s.SLOs, func(slo scenarios.SLO) string { return slo.Text }), ", ")
}

// noStandard fails the trial that is to set the standard if the service is overloaded or broken. Any limit would
// meet such a standard.
func (j *judging) noStandard() (Verdict, bool) {
	if !j.step.Standard.open() {
		return Verdict{}, false
	}
	hits, good, known := counted(j.o.Load)
	if !known {
		return inconclusive("the outcome of its requests is not known")
	}
	most := mostUnanswered * float64(hits)
	behind := float64(good) - j.o.Load.Throughput*j.o.Window.Seconds()
	switch {
	case float64(hits-good) > most:
		return j.failedBy(nil, fmt.Sprintf("%d of %d requests failed", hits-good, hits))
	case behind > max(most, inFlightAtEnd):
		answered, offered := units.Rate(j.o.Load.Throughput), units.Rate(j.o.Load.Offered)
		return j.failedBy(nil, fmt.Sprintf("it answered only %s of %s", answered, offered))
	}
	return Verdict{}, false
}

package trial

import (
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Judgement is whether a trial passed. The zero value is none of them.
type Judgement string

// Doubt is Inconclusive, never Pass or Fail.
const (
	Pass         Judgement = "pass"
	Fail         Judgement = "fail"
	Inconclusive Judgement = "inconclusive"
)

// Mode names how a trial failed: one of these, or the metric of the SLO that was missed.
type Mode string

const (
	CPUPegged       Mode = "cpu_pegged"       // usage at the CPU limit, throttled
	Throttled       Mode = "throttled"        // bursts use up the quota, and the mean usage is well below the limit
	Errors          Mode = "errors"           // unexpected replies
	HighLatency     Mode = "high_latency"     // slow throughout
	DroppedHits     Mode = "dropped_hits"     // refused, dropped, unfinished
	LatencyVariance Mode = "latency_variance" // the median is fine, the tail is not
	OOM             Mode = "oom"              // for its memory limit, under load
	OOMStart        Mode = "oom_at_start"     // the same before it was Ready
	ChildOOM        Mode = "child_oom"        // a child process; the container lived on
	Thrashing       Mode = "thrashing"        // memory just below need: no kill, but pages are read back again and again
	OutOfHeap       Mode = "out_of_heap"      // its runtime logged that its heap ran out in a stall
	Crashed         Mode = "crash"            // it exited by itself
	Liveness        Mode = "liveness_kill"
	NotReady        Mode = "never_ready" // in time
	NotReadyCPU     Mode = "never_ready_throttled"
	Saturation      Mode = "saturation"  // slow, and no limit is near: a lock, a pool, a dependency
	MemoryHigh      Mode = "memory_high" // only an SLO on memory over its limit is missed
	QueryMissed     Mode = "query"       // an SLO on a Prometheus query is missed
)

// Verdict is what Judge says of one trial.
type Verdict struct {
	Judgement Judgement `json:"judgement"`
	// Mode is empty unless the trial failed.
	Mode Mode `json:"mode,omitempty"`
	// Culprit is the limit that explains the failure; nil if none does.
	Culprit *Limit `json:"culprit,omitempty"`
	// Suspects are all limits that a failed trial was near, Culprit first.
	Suspects []Limit `json:"suspects,omitempty"`
	// Why is one sentence, with the figures.
	Why string `json:"why"`
	// Fix says what to change in the scenario file before another trial makes sense; empty: nothing.
	Fix string `json:"fix,omitempty"`
	// NoStall is true if the trial is inconclusive because no stall can be made. It is not repeated.
	NoStall bool `json:"no_stall,omitempty"`
	// UsedUp says which limit a passed trial used up because it may not be larger.
	UsedUp string `json:"edge,omitempty"`
	// Margins of SLOs in the order of the file, then of limits.
	Margins []Margin `json:"margins,omitempty"`
	// Growth is set for a soak only.
	Growth []Growth `json:"growth,omitempty"`
	// Parts has a verdict for each of Step.Parts; null if the trial says nothing about that workload.
	Parts []*Verdict `json:"parts,omitempty"`
}

// Margin is how far one measured value is from its bound.
type Margin struct {
	// Name as written in the file ("p99 < 200ms"), or "app memory peak / limit".
	Name   string      `json:"name"`
	Metric metric.Name `json:"metric"`
	// Container and Replica with the largest value; empty if the value belongs to none.
	Container string `json:"container,omitempty"`
	Replica   int    `json:"replica,omitempty"`
	// Value and Bound in seconds, 0–1 for ratios, or counts; Value nil: not known.
	Value *float64 `json:"value"`
	Bound float64  `json:"bound"`
	// AtLeast: the true value is this or larger.
	AtLeast bool `json:"value_at_least,omitempty"`
	// Ratio is Value / Bound, inverted for a lower bound: below 1 is met, 1000 at most. For a bound of 0 it is 1 + Value.
	Ratio *float64 `json:"ratio"`
	// Met is nil if the value is not known, rests on too few samples, or has no SLO.
	Met *bool `json:"met"`
	// Unknown says why Met is nil although there is an SLO.
	Unknown string `json:"unknown_reason,omitempty"`
}

// Summary returns the measured value beside its bound, such as "p99 66 ms (SLO 50 ms)".
func (m Margin) Summary() string { return marginText(m) }

// marginText is "p99 66 ms (SLO 50 ms)", "errors 0.4% (SLO 0.1%)".
func marginText(m Margin) string {
	if m.Value == nil {
		return m.Name + " not known"
	}
	// "p99" of "p99 < 200ms", or the container and the metric.
	name, _, _ := strings.Cut(m.Name, " ")
	if m.Metric == metric.Query { // it may hold spaces
		name = strings.TrimSpace(m.Name[:max(strings.LastIndexAny(m.Name, "<>"), 0)])
		return fmt.Sprintf("%s %s (SLO %s)", name, m.Text(*m.Value), m.Text(m.Bound))
	}
	if m.Container != "" {
		name = m.Container + " " + string(m.Metric)
	}
	name = strings.ReplaceAll(name, "_", " ")
	if slo, err := scenarios.ParseSLO(m.Name); err == nil && slo.Request != "" { // "checkout p99"
		name, _, _ = strings.Cut(m.Name, " <")
	}
	if m.AtLeast {
		name += " ≥"
	}
	value, bound := m.Text(*m.Value), m.Text(m.Bound)
	switch {
	case m.Metric.Unit() == metric.Count:
		return fmt.Sprintf("%s %s (%s allowed)", name, value, bound)
	case m.Metric == metric.ThroughputRate:
		return fmt.Sprintf("%s %s of the offered rate (SLO %s)", name, value, bound)
	}
	return fmt.Sprintf("%s %s (SLO %s)", name, value, bound)
}

func secondsText(seconds float64) string {
	return units.Time(time.Duration(seconds * float64(time.Second)))
}

// replica names a container, and its replica if there are several.
func (j *judging) replica(container string, replica int) string {
	if j.goal.ReplicasOf(container) > 1 {
		return fmt.Sprintf("%s (replica %d)", container, replica)
	}
	return container
}

func (j *judging) limitText(container string, r Resource) string {
	return r.Text(j.step.Settings.Limit(Limit{container, r}))
}

// prefixed is empty if text is.
func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

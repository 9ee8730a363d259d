package reports

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// modes follow "failed: ".
var modes = map[trial.Mode]string{
	trial.CPUPegged:       "CPU pegged",
	trial.Throttled:       "throttled",
	trial.Errors:          "errors",
	trial.HighLatency:     "slow",
	trial.DroppedHits:     "requests dropped",
	trial.LatencyVariance: "slow tail",
	trial.OOM:             "OOM-killed",
	trial.OOMStart:        "OOM-killed at start",
	trial.ChildOOM:        "child process OOM-killed",
	trial.Thrashing:       "page cache thrashing",
	trial.Crashed:         "crashed",
	trial.Liveness:        "killed by its liveness probe",
	trial.NotReady:        "never Ready",
	trial.NotReadyCPU:     "never Ready, throttled",
	trial.Saturation:      "saturated, no limit near",
	trial.MemoryHigh:      "memory too near its limit",
	trial.QueryMissed:     "a Prometheus query beyond its bound",
}

var kills = map[trial.KillKind]string{
	trial.OOMKill:      "OOM-killed",
	trial.OOMAtStart:   "OOM-killed before it was Ready",
	trial.OOMChild:     "a child process was OOM-killed",
	trial.Crash:        "crashed",
	trial.LivenessKill: "killed by its liveness probe",
	trial.NodeOOM:      "killed for the node's memory",
	trial.Evicted:      "evicted",
	trial.Deleted:      "its Pod was deleted",
	trial.UnknownKill:  "gone, cause unknown",
}

// named falls back to the key, so that reports of newer searches stay readable.
func named[K ~string](words map[K]string, key K) string {
	if w, ok := words[key]; ok {
		return w
	}
	return clean(strings.ReplaceAll(string(key), "_", " "))
}

// sentence adds a capital, and a full stop if there is none.
func sentence(clause string) string {
	if clause == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(clause)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(clause[size:], ".") + "."
}

func sentences(clauses []string) []string { return lists.Map(clauses, sentence) }

// limitName is like "app CPU limit".
func limitName(l trial.Limit) string {
	return clean(l.Container) + " " + clean(l.Resource.Name()) + " limit"
}

// StepText is like "app CPU limit 100m → 200m", or the purpose of a step that changes no limit.
func StepText(g trial.Goal, s trial.Step) string {
	c := s.Change
	switch {
	case s.Replicas > 0 && s.Rate > 0 && g.Launch != nil:
		return units.Count(s.Replicas, "Pod") + " at " + units.Rate(s.Rate)
	case s.Replicas > 0 && s.Rate > 0:
		return envelopeStep(g, s)
	case s.Purpose == trial.Age:
		return "ageing at up to " + units.Rate(s.Rate)
	case s.Purpose == trial.LiveData && s.Rate > 0:
		return "leak test at " + units.Rate(s.Rate)
	case s.Purpose == trial.LiveData:
		return "soak that looks for a leak"
	case s.Purpose == trial.Begin && s.Whole && g.Earlier == nil && g.Release != nil:
		return "soak at today's limits"
	case s.Purpose == trial.Begin && s.Whole:
		return "soak at the limits found earlier"
	case s.Purpose == trial.Begin && g.AllAtMax(s.Settings):
		return "generous limits"
	case s.Purpose == trial.Begin: // the file asks for others
		return "first limits"
	case s.Purpose == trial.Probe && len(s.Parts) > 0:
		return partsText(g.Application, s)
	case s.Purpose == trial.Room && len(s.CollectedHeaps) > 0:
		return "soak for the heap's live data"
	case s.Purpose == trial.Room && c != nil:
		return "room for " + clean(c.Limit.String())
	case s.Purpose == trial.Room:
		return "soak with generous limits"
	case c != nil:
		return fmt.Sprintf("%s %s → %s", limitName(c.Limit), c.Resource.Text(c.From), c.Resource.Text(c.To))
	case workOf(g).steps[s.Purpose] != "":
		return workOf(g).steps[s.Purpose]
	case s.Purpose == trial.Validate:
		return "short scenario"
	case s.Purpose == trial.Confirm:
		return "confirming soak"
	case s.Purpose == trial.Shape:
		return "scenario " + clean(s.Scenario)
	case s.Purpose == trial.Quota:
		return "soak with requests as limits"
	case s.Purpose == trial.Scaling:
		return "load above the peak"
	case s.Purpose == trial.Rate:
		return clean(s.Scenario)
	case s.Purpose == trial.Hold:
		return "hold " + clean(s.Scenario)
	case s.Purpose == trial.Boost:
		return "start with more CPU"
	}
	return clean(string(s.Purpose))
}

func judgement(j trial.Judgement) string {
	switch j {
	case trial.Pass:
		return "passed"
	case trial.Fail:
		return "failed"
	case trial.Inconclusive:
		return "inconclusive"
	}
	return "not judged"
}

// unknown stands for a value that is not known, never for 0.
const unknown = "unknown"

// multiple prints "72%", and "25×" from ten times on.
func multiple(ratio float64) string {
	if ratio >= 10 {
		return units.Number(ratio) + "×"
	}
	return units.Percent(ratio)
}

const here = "where Plimsoll ran"

func placeOf(p *trial.Place) string {
	if p == nil {
		return here
	}
	return clean(p.Where)
}

// clockOf compares the clock of a place with that of the machine that ran Plimsoll; empty for that machine.
func clockOf(p *trial.Place) string {
	switch {
	case p == nil:
		return ""
	case p.ClockOffset == nil:
		return "its clock could not be compared"
	case p.ClockWithin == nil && *p.ClockOffset >= 0:
		return "its clock at least " + units.Time(*p.ClockOffset) + " ahead"
	case p.ClockWithin == nil:
		return "its clock at most " + units.Time(-*p.ClockOffset) + " behind"
	}
	direction := "ahead"
	if *p.ClockOffset < 0 {
		direction = "behind"
	}
	return "its clock " + units.Time(p.ClockOffset.Abs()) + " " + direction + ", within " + units.Time(*p.ClockWithin)
}

// inCluster relies on counters: only those of a cluster name their source.
func inCluster(o trial.Observation) bool { return sources(o) != "" }

// measuredFrom describes the newest trial in a cluster; empty: none.
func measuredFrom(r Run) string {
	for _, t := range slices.Backward(r.Trials) {
		o := t.Observation
		if o.Load == nil || !inCluster(o) {
			continue
		}
		text := "Load from " + withClock(o.Load.From) + "; metrics: " + sources(o)
		if o.Reader != nil {
			text += ", by " + withClock(o.Reader)
		}
		return text + "."
	}
	return ""
}

// replies is like "orders: 200 ×14980, 503 ×20; …" for each kind of hit of the newest trial that had a load.
func replies(r Run) []string {
	for _, t := range slices.Backward(r.scenarioTrials()) {
		if t.Observation.Load == nil {
			continue
		}
		return lists.Map(t.Observation.Load.Kinds, func(k trial.KindLoad) string {
			k.Name = routeOf(r, k.Name)
			return fmt.Sprintf("%s (trial %d)", clean(k.String()), t.Number)
		})
	}
	return nil
}

func withClock(p *trial.Place) string {
	if text := clockOf(p); text != "" {
		return placeOf(p) + " (" + text + ")"
	}
	return placeOf(p)
}

// Package oldkeys holds the keys of stored files that today's types no longer have. It reads them into their successors, keeps the
// values that have none, and writes them beside today's keys, so that old files open whole and old readers keep working.
// docs/upgrade.md lists them for users.
package oldkeys

import (
	"cmp"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Keys are the deprecated keys of report.json, each in its place. Those without a successor are null, unless the run was saved with them.
type Keys struct {
	Limits []Limit `json:"limits"`
	Result *Result `json:"result"`
	// Advice is now result.advice.
	Advice []trial.RuntimeAdvice `json:"advice"`
	Compat *Compat               `json:"compat"`
	File   File                  `json:"scenario_file"`
	Goal   Goal                  `json:"goal"`
	Trials []Trial               `json:"trials"`
}

type Limit struct {
	// Derived is now recommended.
	Derived    *int64   `json:"derived"`
	Confidence *float64 `json:"confidence_ratio"`
}

type Result struct {
	Evidence   []Evidence `json:"evidence,omitempty"`
	Sigma      *float64   `json:"sigma_ln"`
	Confidence *float64   `json:"confidence_ratio"`
}

type Evidence struct {
	// Derived is now recommended.
	Derived int64 `json:"derived"`
	// Margin is recommended / need − 1.
	Margin     *float64 `json:"margin_ratio"`
	Confidence *float64 `json:"confidence_ratio"`
}

type Compat struct {
	Findings    []Finding    `json:"findings"`
	Combination *Combination `json:"combination"`
}

type Finding struct {
	// Mend is now patch.
	Mend *autoscaling.Patch `json:"mend,omitempty"`
}

type Combination struct {
	OnLatency *autoscaling.Patch `json:"hpa_on_latency"`
}

type File struct {
	Tuning Tuning `json:"tuning"`
}

type Goal struct {
	Tuning  Tuning  `json:"tuning"`
	Earlier *Result `json:"earlier,omitempty"`
}

type Tuning struct {
	// Safety was a probability; headroom does its job.
	Safety *float64 `json:"safety_ratio"`
}

type Trial struct {
	Verdict Verdict `json:"verdict"`
}

type Verdict struct {
	// Leaks are now the rows of growth on memory, Creeps the others.
	Leaks  []Leak  `json:"leaks,omitempty"`
	Creeps []Creep `json:"creeps,omitempty"`
}

type Leak struct {
	Container string         `json:"container"`
	Replica   int            `json:"replica"`
	Growth    trial.Trend    `json:"growth"`
	Slope     *float64       `json:"slope_bytes_per_second"`
	SlopeLow  *float64       `json:"slope_low_bytes_per_second"`
	SlopeHigh *float64       `json:"slope_high_bytes_per_second"`
	PerHit    *float64       `json:"slope_bytes_per_hit"`
	Smallest  *float64       `json:"smallest_leak_bytes_per_second"`
	TimeToOOM *time.Duration `json:"time_to_oom_ns"`
	Why       string         `json:"why"`
}

type Creep struct {
	Metric      metric.Name    `json:"metric"`
	Container   string         `json:"container,omitempty"`
	Replica     int            `json:"replica,omitempty"`
	Growth      trial.Trend    `json:"growth"`
	Rise        *float64       `json:"rise_ratio"`
	RiseLow     *float64       `json:"rise_low_ratio"`
	RiseHigh    *float64       `json:"rise_high_ratio"`
	TimeToBound *time.Duration `json:"time_to_bound_ns"`
	Why         string         `json:"why"`
}

// Current is what today's types hold of the run that the keys belong to. Result, Findings and Limits may be nil.
type Current struct {
	File     *scenarios.File
	Goal     *trial.Goal
	Trials   []trial.Trial
	Result   *trial.Result
	Findings []autoscaling.Finding
	// Limits are the lines of the answer.
	Limits []Line
}

// Line is a request or limit of the answer; Recommended is nil if none was found.
type Line struct {
	trial.Limit
	IsLimit     bool
	Recommended *int64
}

// Upgrade fills what r lacks because it was stored under the old keys k. It leaves a run with today's keys as it is.
func (k Keys) Upgrade(r Current) {
	for _, t := range []*scenarios.Tuning{&r.File.Tuning, &r.Goal.Tuning} {
		if t.Start == "relaxed" {
			t.Start = scenarios.Ample
		}
	}
	k.Result.upgrade(r.Result)
	k.Goal.Earlier.upgrade(r.Goal.Earlier)
	for i := range r.Trials {
		at(k.Trials, i).Verdict.upgrade(&r.Trials[i].Verdict)
	}
	for i := range r.Findings {
		if k.Compat != nil && r.Findings[i].Patch == nil {
			r.Findings[i].Patch = at(k.Compat.Findings, i).Mend
		}
	}
}

// upgrade takes as the need what the old search estimated: the derived value without its margin.
func (stored *Result) upgrade(r *trial.Result) {
	if stored == nil || r == nil {
		return
	}
	for i := range r.Evidence {
		e, was := &r.Evidence[i], at(stored.Evidence, i)
		if e.Recommended != 0 || was.Derived == 0 {
			continue
		}
		e.Recommended = was.Derived
		if was.Margin != nil && *was.Margin > -1 {
			e.Need = min(e.Resource.RoundUp(float64(was.Derived)/(1+*was.Margin)), was.Derived)
		}
	}
}

func (stored Verdict) upgrade(v *trial.Verdict) {
	if v.Suspects == nil && v.Culprit != nil {
		v.Suspects = []trial.Limit{*v.Culprit}
	}
	if v.Growth != nil {
		return
	}
	for _, l := range stored.Leaks {
		v.Growth = append(v.Growth, trial.Growth{Metric: metric.MemoryUse, Container: l.Container, Replica: l.Replica, Trend: l.Growth,
			PerHour: times(l.Slope, 3600), TimeToLimit: l.TimeToOOM, Why: l.Why})
	}
	for _, c := range stored.Creeps {
		v.Growth = append(v.Growth, trial.Growth{Metric: c.Metric, Container: c.Container, Replica: c.Replica, Trend: c.Growth,
			TimeToLimit: c.TimeToBound, Why: c.Why})
	}
}

// For returns the keys to write for r: the stored values k if it has any, else those of their successors.
func (k Keys) For(r Current) Keys {
	all := Keys{Result: k.Result.of(r.Result), Advice: k.Advice, Compat: k.Compat.For(r.Findings), File: k.File,
		Goal: Goal{k.Goal.Tuning, k.Goal.Earlier.of(r.Goal.Earlier)}}
	for _, line := range r.Limits {
		l := Limit{Derived: line.Recommended}
		for i := 0; line.IsLimit && r.Result != nil && i < len(r.Result.Evidence); i++ {
			if r.Result.Evidence[i].Limit == line.Limit {
				l.Confidence = all.Result.Evidence[i].Confidence
			}
		}
		all.Limits = append(all.Limits, l)
	}
	if all.Advice == nil && r.Result != nil {
		all.Advice = r.Result.Advice
	}
	for i, t := range r.Trials {
		all.Trials = append(all.Trials, Trial{at(k.Trials, i).Verdict.of(t.Verdict)})
	}
	return all
}

// For returns the keys to write for a workload with these findings. stored may be nil.
func (stored *Compat) For(findings []autoscaling.Finding) *Compat {
	c := Compat{Combination: &Combination{}}
	if stored != nil && stored.Combination != nil {
		c.Combination = stored.Combination
	}
	for _, f := range findings {
		c.Findings = append(c.Findings, Finding{f.Patch})
	}
	return &c
}

func (stored *Result) of(r *trial.Result) *Result {
	if r == nil {
		return nil
	}
	stored = cmp.Or(stored, &Result{})
	old := Result{Sigma: stored.Sigma, Confidence: stored.Confidence}
	for i, e := range r.Evidence {
		one := at(stored.Evidence, i)
		one.Derived = e.Recommended
		if one.Margin == nil && e.Need > 0 && e.Recommended > 0 {
			one.Margin = new(float64(e.Recommended)/float64(e.Need) - 1)
		}
		old.Evidence = append(old.Evidence, one)
	}
	return &old
}

func (stored Verdict) of(v trial.Verdict) Verdict {
	if stored.Leaks != nil || stored.Creeps != nil {
		return stored
	}
	var old Verdict
	for _, g := range v.Growth {
		if g.Metric == metric.MemoryUse {
			old.Leaks = append(old.Leaks, Leak{Container: g.Container, Replica: g.Replica, Growth: g.Trend,
				Slope: times(g.PerHour, 1.0/3600), TimeToOOM: g.TimeToLimit, Why: g.Why})
		} else {
			old.Creeps = append(old.Creeps, Creep{Metric: g.Metric, Container: g.Container, Replica: g.Replica, Growth: g.Trend,
				TimeToBound: g.TimeToLimit, Why: g.Why})
		}
	}
	return old
}

// Outcomes are headlines for the ways in which a search no longer ends.
func Outcomes() map[trial.Outcome]string {
	return map[trial.Outcome]string{
		"not_monotone": "A larger limit failed where a smaller one passed",
		"too_noisy":    "The service is too noisy to tell limits apart",
		"leak":         "Memory grows without end",
	}
}

// at is zero beyond the end.
func at[T any](all []T, i int) (item T) {
	if i < len(all) {
		return all[i]
	}
	return item
}

func times(x *float64, factor float64) *float64 {
	if x == nil {
		return nil
	}
	return new(*x * factor)
}

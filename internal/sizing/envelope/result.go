package envelope

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Envelope is which replicas and sizes carry which rates. Rates are hits per second over all replicas.
type Envelope struct {
	// Judgement is pass if a soak confirmed a point for the peak, and fail if the service can't reach the peak.
	Judgement trial.Judgement `json:"judgement"`
	// Why is a clause; empty after a pass.
	Why string `json:"why,omitempty"`
	// Ended is false if the run stopped early, and can be resumed.
	Ended bool `json:"ended"`
	Plan  Plan `json:"plan"`
	// Rows are for half the peak, the peak and twice the peak.
	Rows []Row `json:"rows"`
	// Trial is the soak that confirmed the row of the peak; 0: none did.
	Trial int `json:"trial"`
	// Today is the workload as it is, at the peak; null if it has no CPU request or limit.
	Today *Choice `json:"today"`
	// Sizes are of one Pod, by CPU. Scaling are of one of these sizes, by replicas from 1.
	Sizes   []Point `json:"sizes"`
	Scaling []Point `json:"scaling"`
	// Others are of a size that was scaled first, and did not reach the peak.
	Others  []Point   `json:"other_points,omitempty"`
	Skipped []Skipped `json:"skipped,omitempty"`
	// Ceiling is null if more Pods helped as far as they were measured.
	Ceiling *Ceiling `json:"ceiling"`
	// Proof and Drift are null if they were not measured.
	Proof *Proof `json:"proof"`
	Drift *Drift `json:"drift"`
	// RateFactor and MemoryFactor are 1, or more after soaks that failed. They add to the headroom of all rows.
	RateFactor   float64          `json:"rate_factor"`
	MemoryFactor float64          `json:"memory_factor"`
	Prices       scenarios.Prices `json:"prices"`
	Reserved     trial.Reserved   `json:"reserved,omitzero"`
	// OtherCPU and OtherMemory are what the other containers of a Pod request.
	OtherCPU    scenarios.MilliCPU `json:"other_cpu_millicores"`
	OtherMemory scenarios.Bytes    `json:"other_memory_bytes"`
	// ScaledBy is who decides the replicas of the workload, such as an HPA; empty: its manifest does.
	ScaledBy string `json:"scaled_by,omitempty"`
	// Autoscalers that fit the confirmed point; null if there is none.
	Autoscalers *autoscaling.Combination `json:"autoscalers"`
}

// Skipped is a point of the plan that was not measured.
type Skipped struct {
	Shape
	Why string `json:"why"`
}

// Ceiling is the rate above which more Pods do not help.
type Ceiling struct {
	Hits float64 `json:"hits_per_second"`
	Cause
	// Trial failed although it had more Pods.
	Trial int `json:"trial"`
}

// Proof is a point that was first computed, and then measured and soaked.
type Proof struct {
	Point
	Computed float64 `json:"computed_hits_per_second"`
	// Error is Computed over the highest rate that passed, less 1: above 0 the computed rate was too high. Null if no rate passed.
	Error *float64 `json:"error_ratio"`
	// Soak is its trial, 0 if there was none; Soaked is true if that passed.
	Soak   int  `json:"soak_trial"`
	Soaked bool `json:"soak_passed"`
}

func newProof(computed float64, p Point) *Proof {
	proof := Proof{Point: p, Computed: computed}
	if p.Hits != nil {
		proof.Error = new(computed / *p.Hits - 1)
	}
	return &proof
}

// largeError is that of a model that should advise nothing.
const largeError = 0.25

// Refutes is true if the computed rate was far too high. Then only measured or soaked points are advised.
func (p *Proof) Refutes() bool { return p != nil && (p.Error == nil || *p.Error > largeError) }

// Drift is the first point, measured again at the end.
type Drift struct {
	Point
	First float64 `json:"first_hits_per_second"`
	// Change is the rate at the end over First, less 1; null if no rate passed at the end.
	Change *float64 `json:"change_ratio"`
}

func (s Search) unmeasured() Envelope {
	e := Envelope{Plan: s.Plan, RateFactor: 1, MemoryFactor: 1, Prices: s.Goal.Tuning.Prices, Reserved: s.Goal.Reserved}
	for _, c := range s.Goal.Before {
		if c.Container != s.Plan.Container {
			e.OtherCPU += cmp.Or(c.CPURequest, c.CPULimit)
			e.OtherMemory += cmp.Or(c.MemoryRequest, c.MemoryLimit)
		}
	}
	return e
}

// Conclude reads the envelope from the trials, and the row of the peak as a result like that of any search. stopped is the error of Run.
func (s Search) Conclude(trials []trial.Trial, stopped error) (Envelope, trial.Result) {
	w := s.walk(trials)
	e := &w.found
	for _, times := range []float64{0.5, 1, 2} {
		e.Rows = append(e.Rows, w.row(times*s.Plan.Peak))
	}
	if cpu := cpuToday(s.Goal, s.Plan.Container); cpu > 0 {
		c, _ := s.Goal.Before.Of(s.Plan.Container)
		memory := cmp.Or(c.MemoryRequest, c.MemoryLimit)
		e.Today = e.choice(Shape{s.Plan.Today, cpu}, memory, s.Plan.Peak)
		if e.Today.Price != nil { // it pays for its request, and can use its limit
			e.Today.Price = e.choice(Shape{s.Plan.Today, cmp.Or(c.CPURequest, cpu)}, memory, s.Plan.Peak).Price
		}
	}
	var result trial.Result
	e.Ended = w.ended
	e.Judgement, result.Outcome, e.Why = w.judge(stopped)
	result.Why = e.Why
	if e.Judgement == trial.Pass {
		s.confirmed(&result, trials[e.Trial-1])
	}
	return *e, result
}

// NoSparePod is true if the confirmed choice can't carry the peak with one Pod less. That is usual for the cheapest choice.
func (e Envelope) NoSparePod() bool {
	c := e.AtPeak().Choice
	return e.Judgement == trial.Pass && c != nil && c.OneLess != nil && !*c.OneLess
}

// AtPeak is the row of the peak.
func (e Envelope) AtPeak() Row {
	for _, row := range e.Rows {
		if row.Hits == e.Plan.Peak {
			return row
		}
	}
	return Row{Hits: e.Plan.Peak}
}

func (w *walk) judge(stopped error) (trial.Judgement, trial.Outcome, string) {
	e := w.found
	switch c := e.Ceiling; {
	case e.Trial > 0:
		return trial.Pass, trial.Derived, ""
	case w.leak != "":
		return trial.Inconclusive, trial.NotConfirmed, "the soak passed, but " + w.leak
	case w.stuck != "":
		return trial.Inconclusive, trial.NotMeasured, w.stuck
	case !w.ended && stopped != nil:
		return trial.Inconclusive, trial.Interrupted, stopped.Error()
	case !w.ended:
		return trial.Inconclusive, trial.Interrupted, "the run has not ended"
	case e.AtPeak().Choice != nil || w.found.RateFactor > 1:
		return trial.Inconclusive, trial.NotConfirmed, "no soak passed at the peak"
	case c != nil && c.Hits < e.Plan.Peak:
		return trial.Fail, trial.Unexplained, fmt.Sprintf("the peak is above the %s that the Pods reach together", units.Rate(c.Hits))
	case c != nil:
		return trial.Inconclusive, trial.NotMeasured, fmt.Sprintf("the peak leaves no headroom below the %s that the Pods reach together; --headroom sets it", units.Rate(c.Hits))
	case !slices.ContainsFunc(e.Sizes, func(p Point) bool { return p.Hits != nil || p.AtLeast() }):
		return trial.Fail, trial.Infeasible, "no Pod passed even the lowest rate: " + w.last.Verdict.Why
	}
	return trial.Inconclusive, trial.NotMeasured, "no point within the tested sizes and replicas carries the peak; try more with --max-replicas or --cpu"
}

// confirmed fills the result from the soak that passed.
func (s Search) confirmed(r *trial.Result, soak trial.Trial) {
	r.Settings, r.Replicas, r.Verified = slices.Clone(soak.Step.Settings), soak.Step.Replicas, true
	r.Why = fmt.Sprintf("the soak of trial %d passed at exactly these values, on %s", soak.Number, units.Count(r.Replicas, "fresh replica"))
	r.Covered = fmt.Sprintf("%s at %s/s on %s", units.Time(max(soak.Step.For, soak.Observation.Window.Round(time.Second))), units.Number(soak.Step.Rate), units.Count(r.Replicas, "fresh replica"))
	r.NotCovered = "other traffic, spikes, fewer replicas, a longer time, other kinds of nodes"
	r.AddCaveats(soak)
	if s.Goal.Tuning.QoS == scenarios.NoCPULimit {
		r.Tested = soak.Step.Settings
		for i := range r.Settings {
			if r.Settings[i].Container == s.Plan.Container {
				r.Settings[i].CPULimit = 0
			}
		}
	}
}

// Measured is what autoscalers need to know of the confirmed point; nil if there is none. planned are the loads of all replicas.
func (e Envelope) Measured(result trial.Result, trials []trial.Trial, planned []scenarios.Scenario) *autoscaling.Measured {
	c := e.AtPeak().Choice
	if e.Trial == 0 || c == nil || c.Capacity == nil {
		return nil
	}
	m := autoscaling.NewMeasured(result.Settings, c.Replicas, planned)
	m.OfEnvelope = true
	m.StatedPeak = max(e.Plan.Peak, m.Loads.Peak)
	m.Add(trials[e.Trial-1])
	m.Knee, m.KneeTrial = new(*c.Capacity/float64(c.Replicas)), e.Trial
	return m
}

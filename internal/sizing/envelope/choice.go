package envelope

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Row is the answer for one rate.
type Row struct {
	Hits float64 `json:"hits_per_second"`
	// Choice is null if no known point carries the rate; then Why is a clause that says so.
	Choice *Choice `json:"cheapest"`
	Why    string  `json:"why_none,omitempty"`
}

// Choice is a point with its memory, and what it does at a rate.
type Choice struct {
	Shape
	// Memory is the request and the limit; 0: not set.
	Memory scenarios.Bytes `json:"memory_bytes"`
	// Price of a month, to the cent; null without prices.
	Price *float64 `json:"price_month"`
	// Capacity is the most hits per second that it handles; null: not measured.
	Capacity *float64 `json:"capacity_hits_per_second"`
	// Measured is false if Capacity was computed from the points around it.
	Measured bool `json:"measured"`
	// OneLess and ZoneLess say whether the Pods that are left carry the rate, without headroom; null: not measured.
	OneLess  *bool `json:"holds_with_one_pod_less"`
	ZoneLess *bool `json:"holds_with_one_zone_less"`
	Cause
}

// cheapest has the headroom above rate.
func (w *walk) cheapest(rate float64) (best Estimate, ok bool) {
	least := math.Inf(1)
	for _, e := range w.found.Known() {
		if e.Hits < rate*(1+w.Plan.Headroom)*w.found.RateFactor || !e.Measured && w.found.Proof.Refutes() && rate != w.Plan.Peak {
			continue
		}
		if cost := w.found.Cost(e.Shape, w.memoryFor(e.Memory)); cost < least {
			best, least, ok = e, cost, true
		}
	}
	return best, ok
}

// toProve is false if no point was computed.
func (w *walk) toProve() (best Estimate, ok bool) {
	if e, ok := w.cheapest(w.Plan.Peak); ok && !e.Measured {
		return e, true
	}
	distance := func(e Estimate) float64 { return math.Abs(math.Log(e.Hits / w.Plan.Peak)) }
	for _, e := range w.found.Known() {
		if !e.Measured && e.Replicas <= w.Plan.mostReplicas(e.CPU) && (!ok || distance(e) < distance(best)) {
			best, ok = e, true
		}
	}
	return best, ok
}

// memoryFor is the policy's limit for what a container held. If that is not known, it keeps the memory that it was measured with.
func (w *walk) memoryFor(held *scenarios.Bytes) scenarios.Bytes {
	bounds, derived := w.memoryBounds()
	if !derived || held == nil {
		return w.memory
	}
	tested := policy.Evidence{
		Searched: bounds, Need: policy.Figure{Amount: max(float64(*held)*w.found.MemoryFactor, 1)},
	}
	limit := max(policy.Size(w.sizingGoal(), tested).Limit.Amount, w.productionNeeds(bounds, *held).Amount)
	if w.keepsMemory {
		limit = max(limit, int64(float64(w.memory)*w.found.MemoryFactor))
	}
	return scenarios.Bytes(min(limit, bounds.Max))
}

// productionNeeds is the memory limit with the floors of production and of configured sizes.
func (w *walk) productionNeeds(bounds trial.Searched, held scenarios.Bytes) policy.Value {
	f := policy.Evidence{Searched: bounds, Need: policy.Figure{Amount: float64(held)}}
	f.Production = policy.ProductionOf(bounds.Limit, w.live)
	if f.Production == (policy.Production{}) {
		return policy.Value{}
	}
	return policy.Size(w.sizingGoal(), f).Limit
}

// sizingGoal asks for the lowest memory limit, because the Pods of an envelope request all of it.
func (w *walk) sizingGoal() trial.Goal {
	g := w.Goal
	g.Tuning.MemoryLimit = scenarios.LowestLimit
	return g
}

func (w *walk) row(rate float64) Row {
	e, ok := w.cheapest(rate)
	switch c := w.found.Ceiling; {
	case ok:
		return Row{Hits: rate, Choice: w.found.choice(e.Shape, w.memoryFor(e.Memory), rate)}
	case !w.ended:
		return Row{Hits: rate, Why: "not measured yet"}
	case c != nil && c.Hits < rate*(1+w.Plan.Headroom):
		return Row{Hits: rate, Why: fmt.Sprintf("more Pods do not help above %s", units.Rate(c.Hits))}
	case w.found.Proof.Refutes():
		return Row{Hits: rate, Why: "no measured point carries it, and the computed ones proved wrong"}
	}
	return Row{Hits: rate, Why: "it is beyond the sizes and replicas that were measured"}
}

func (e Envelope) choice(s Shape, memory scenarios.Bytes, rate float64) *Choice {
	c := Choice{Shape: s, Memory: memory}
	if e.Priced() {
		c.Price = new(math.Round(100*e.Cost(s, memory)) / 100)
	}
	if at, known := e.At(s); known {
		c.Capacity, c.Measured, c.Cause = &at.Hits, at.Measured, at.Cause
	}
	fullestZone := (s.Replicas + e.Plan.Zones - 1) / e.Plan.Zones
	c.OneLess, c.ZoneLess = e.holds(Shape{s.Replicas - 1, s.CPU}, rate), e.holds(Shape{s.Replicas - fullestZone, s.CPU}, rate)
	return &c
}

// holds is nil if it is not known.
func (e Envelope) holds(s Shape, rate float64) *bool {
	at, known := e.At(s)
	switch {
	case s.Replicas == 0:
		return new(false)
	case !known || at.AtLeast() && at.Hits < rate:
		return nil
	}
	return new(at.Hits >= rate)
}

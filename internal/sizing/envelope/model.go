package envelope

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Estimate is what a shape handles.
type Estimate struct {
	Shape
	// Hits per second over all replicas.
	Hits float64
	// Measured is false if it was computed from the points around it.
	Measured bool
	// Memory that the container holds; nil: not known.
	Memory *scenarios.Bytes
	Cause
}

// At is false for a shape that does not lie between measured points: nothing is extrapolated.
//
// One Pod handles μ(CPU). What several lose is taken from the measured replicas at the same sum, n · μ, and not at the same n: a database
// that they share feels the rate, whatever the size of the Pods.
func (e Envelope) At(s Shape) (_ Estimate, known bool) { return e.at(s, e.Points()) }

func (e Envelope) at(s Shape, points []Point) (_ Estimate, known bool) {
	one, known := e.onePod(s.CPU)
	if !known || s.Replicas < 1 {
		return Estimate{}, false
	}
	for _, p := range points {
		if p.Shape == s && p.Hits == nil {
			return Estimate{}, false
		}
		if p.Shape == s {
			return Estimate{s, *p.Hits, true, larger(p.Memory, one.Memory), p.Cause}, true
		}
	}
	all, known := e.together(one, s.Replicas)
	if p := e.Proof; p != nil && p.Hits != nil && !p.AtLeast() {
		all.Hits *= min(1, *p.Hits/p.Computed)
	}
	return all, known
}

// Points are all that were measured, without the repeat of the first.
func (e Envelope) Points() []Point {
	all := slices.Concat(e.Sizes, e.Others)
	if len(e.Scaling) > 0 {
		all = append(all, e.Scaling[1:]...)
	}
	if e.Proof != nil {
		all = append(all, e.Proof.Point)
	}
	return all
}

// onePod draws a straight line on logarithmic axes between two sizes. That is exact for a capacity that grows as a power of the CPU, and too
// low if a Pod has a fixed overhead.
func (e Envelope) onePod(cpu scenarios.MilliCPU) (_ Estimate, known bool) {
	i, exact := slices.BinarySearchFunc(e.Sizes, cpu, func(p Point, cpu scenarios.MilliCPU) int { return int(p.CPU - cpu) })
	if i == len(e.Sizes) || e.Sizes[i].Hits == nil {
		return Estimate{}, false
	}
	above := e.Sizes[i]
	if exact {
		return Estimate{above.Shape, *above.Hits, true, above.Memory, above.Cause}, true
	}
	if i == 0 || !Joined(e.Sizes[i-1], above) {
		return Estimate{}, false
	}
	below := e.Sizes[i-1]
	part := math.Log(float64(cpu)/float64(below.CPU)) / math.Log(float64(above.CPU)/float64(below.CPU))
	return Estimate{Shape{1, cpu}, *below.Hits * math.Pow(*above.Hits / *below.Hits, part), false, larger(below.Memory, above.Memory), above.Cause}, true
}

// Joined is true if the sizes between two are known. Runtimes round the CPU up or down to whole cores for their threads, so no line
// crosses or touches a whole core, except from below the first.
func Joined(below, above Point) bool {
	if below.Hits == nil || above.Hits == nil {
		return false
	}
	return above.CPU <= 1000 || below.CPU%1000 != 0 && below.CPU/1000 == above.CPU/1000
}

// together draws a straight line between two numbers of replicas. Each further Pod adds less, so the line is too low, if anything.
func (e Envelope) together(one Estimate, replicas int) (_ Estimate, known bool) {
	all := one
	all.Replicas, all.Measured = replicas, false
	if replicas == 1 {
		return all, true
	}
	points := e.Scaling
	if failed := slices.IndexFunc(points, func(p Point) bool { return p.Hits == nil }); failed >= 0 {
		points = points[:failed]
	}
	if len(points) == 0 || replicas > points[len(points)-1].Replicas {
		return Estimate{}, false
	}
	sum, sumBelow, hitsBelow := float64(replicas)*one.Hits, 0.0, 0.0
	for _, p := range points {
		sumAbove := float64(p.Replicas) * *points[0].Hits
		if sum <= sumAbove {
			all.Hits = min(sum, hitsBelow+(*p.Hits-hitsBelow)*(sum-sumBelow)/(sumAbove-sumBelow))
			if p.Replicas > 1 && !p.ownLimit() && sum*resolution > *p.Hits {
				all.Cause = p.Cause
			}
			return all, true
		}
		sumBelow, hitsBelow = sumAbove, *p.Hits
	}
	return Estimate{}, false
}

// leastNoise is more than the 10% to which a search finds each rate.
const leastNoise = 0.15

// Noise is by how much more the Pods of p passed than the sum of as many single ones; 0 unless that is more than a search can be off.
// Pods do not help each other, so one of the two rates was disturbed.
func (e Envelope) Noise(p Point) float64 {
	if len(e.Scaling) == 0 || p.Hits == nil || p.CPU != e.Scaling[0].CPU || e.Scaling[0].AtLeast() {
		return 0
	}
	if more := *p.Hits / *e.Scaling[0].Hits / float64(p.Replicas) - 1; more > leastNoise {
		return more
	}
	return 0
}

// highest is the most that any number of the scaled Pods handled.
func (e Envelope) highest() (most float64) {
	for _, p := range e.Scaling {
		if p.Hits != nil {
			most = max(most, *p.Hits)
		}
	}
	return most
}

// Known are all shapes within the measured points, in steps of 10m and from a core on of 50m, by CPU and then by replicas.
func (e Envelope) Known() []Estimate {
	var all []Estimate
	points := e.Points()
	for i, p := range e.Sizes {
		for cpu := p.CPU; cpu == p.CPU || i+1 < len(e.Sizes) && cpu < e.Sizes[i+1].CPU; cpu = nextCPU(cpu) {
			for n := 1; n <= e.Plan.MaxReplicas; n++ {
				if at, known := e.at(Shape{n, cpu}, points); known {
					all = append(all, at)
				}
			}
		}
	}
	return all
}

func nextCPU(cpu scenarios.MilliCPU) scenarios.MilliCPU {
	step := scenarios.MilliCPU(10)
	if cpu >= 1000 {
		step = 50
	}
	return cpu - cpu%step + step
}

// Cost is the price of a month of the requests of all containers. Without prices it is by the default ones, so that points can be compared.
func (e Envelope) Cost(s Shape, memory scenarios.Bytes) float64 {
	p := e.Prices
	if !e.Priced() {
		p = scenarios.DefaultPrices()
	}
	cpu, memory := policy.Scheduled(e.Reserved, trial.Settings{{Resources: scenarios.Resources{CPURequest: s.CPU + e.OtherCPU, MemoryRequest: memory + e.OtherMemory}}}).Requested()
	return float64(s.Replicas) * (cpu.Cores()*p.Core + float64(memory)/float64(scenarios.GiB)*p.GiB)
}

// Priced is false if the user counts no money.
func (e Envelope) Priced() bool { return e.Prices.Core > 0 || e.Prices.GiB > 0 }

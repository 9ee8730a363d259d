package sim

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Draws are the random part of one run: standard normal values. Zero is fresh replicas without noise.
type Draws struct {
	warm      bool // the replicas served an earlier run
	long      bool // a minute or more
	latency   float64
	usage     float64
	memory    []float64 // one per container
	disturbed bool
	fullHeaps []string // as trial.Step has them
	minutes   float64  // of load so far
	hits      float64  // answered by the replica so far
	drift     float64  // of CPU usage in another hour, as a ratio
}

func (s *Service) draw(r *rand.Rand) Draws {
	d := Draws{latency: r.NormFloat64(), usage: r.NormFloat64(), memory: make([]float64, len(s.Containers))}
	for i := range d.memory {
		d.memory[i] = r.NormFloat64()
	}
	return d
}

// DrawLater is for a run in another hour, which nothing disturbs.
func (s *Service) DrawLater(r *rand.Rand) Draws {
	d := s.draw(r)
	d.long = true
	d.drift = s.Drift * (2*r.Float64() - 1)
	return d
}

type fate int

const (
	fine fate = iota
	killedAtStart
	killed
	thrashing
	outOfHeap
)

// containerRun is one container in one run.
type containerRun struct {
	usage     float64 // millicores
	wanted    float64 // millicores with endless CPU
	throttled float64
	fate      fate
	anon      float64 // bytes, as the next three
	file      float64
	peak      float64
	mapped    float64
	live      float64 // in the heap of a JVM
	starting  float64 // seconds until Ready
}

// outcome is one run at one rate.
type outcome struct {
	containers []containerRun
	p99        float64 // seconds, the timeout at most
	throughput float64 // ok hits over offered, 0–1
	censored   bool    // p99 falls among hits that timed out
}

// at computes a run at rate, in hits per second of one replica, with leaked bytes so far.
func (s *Service) at(settings trial.Settings, d Draws, rate float64, leaked []float64) outcome {
	o := outcome{containers: make([]containerRun, len(s.Containers)), throughput: 1}
	for i := range s.Containers {
		c := &s.Containers[i]
		set, _ := settings.Of(c.Name)
		p := &o.containers[i]
		noise := 0.0
		if d.memory != nil {
			noise = d.memory[i] * s.MemoryNoise
		}
		p.wanted = c.Usage * rate / s.Rate * math.Exp(d.usage*s.UsageNoise) * (1 + d.drift)
		if !d.warm {
			p.wanted *= 1 + c.Warming
		}
		if c.Compiling > 0 {
			p.wanted *= 1 + c.Compiling*math.Exp2(-d.hits/c.CompiledAfter)
		}
		if d.long {
			p.wanted *= 1 + c.Later
		}
		if c.BesideHeap > 0 {
			c.asJVM(p, float64(set.MemoryLimit), math.Exp(noise), leaked[i], d)
		} else {
			p.wanted *= c.gcFactor(float64(set.MemoryLimit), float64(c.Anon))
			c.underMemoryLimit(p, float64(set.MemoryLimit), math.Exp(noise), leaked[i])
		}
		if p.fate == thrashing {
			p.wanted *= 3
		}
		stretch, served := c.underCPULimit(p, float64(set.CPULimit))
		o.throughput = min(o.throughput, served)
		o.p99 += c.Base.Seconds() * stretch
		c.starve(p, float64(set.MemoryLimit), math.Exp(noise), leaked[i])
		if p.fate == killed || p.fate == killedAtStart {
			o.throughput = min(o.throughput, 0.5)
		}
	}
	if s.LockAt > 0 && rate >= s.LockAt {
		o.throughput = min(o.throughput, s.LockAt/rate)
	}
	o.p99 *= math.Exp(d.latency * s.LatencyNoise)
	if d.disturbed {
		o.p99 *= 3
	}
	if o.throughput < 0.99 || o.p99 >= s.Timeout.Seconds() {
		o.p99, o.censored = s.Timeout.Seconds(), true
	}
	return o
}

// underCPULimit returns how much latency stretches and the ratio of hits served, and sets the CPU figures.
func (c *Container) underCPULimit(p *containerRun, limit float64) (stretch, served float64) {
	p.usage = p.wanted
	if p.starting = c.StartCPU; limit > 0 {
		p.starting = max(c.StartCPU, c.StartCPU/(limit/1000))
	}
	if limit == 0 {
		return 1, 1
	}
	depth := limit / p.wanted
	if depth <= 1.003 {
		p.usage, p.throttled = limit*0.995, 0.99
		return 100, min(1, depth) * 0.98
	}
	stretch, p.throttled = c.Curve(depth)
	if c.Cliff > 0 && limit >= c.CliffFrom && limit < c.CliffTo {
		stretch *= c.Cliff
	}
	return stretch, 1
}

// gcFactor is the factor on CPU usage of a garbage collector whose heap is near its limit.
func (c *Container) gcFactor(limit, live float64) float64 {
	if c.HeapShare == 0 || limit == 0 {
		return 1
	}
	room := limit*c.HeapShare/live - 1
	return 1 + 0.02/max(room, 0.01)
}

// underMemoryLimit sets the memory figures and the fate under a memory limit (0: none).
func (c *Container) underMemoryLimit(p *containerRun, limit, noise, leaked float64) {
	anon := float64(c.Anon) * noise
	if c.HeapShare > 0 && limit > 0 {
		most := cmp.Or(c.HeapMost, 2)
		anon = max(anon, min(most*anon, limit*c.HeapShare)) // a heap that is capped is capped in every run
	}
	p.anon = anon + leaked
	p.mapped = float64(c.File) * noise
	need := p.anon + p.mapped
	p.peak = max(need+float64(c.Cache)*noise, float64(c.StartMemory)*noise)
	if limit == 0 {
		p.file = p.mapped + float64(c.Cache)*noise
		return
	}
	switch {
	case float64(c.StartMemory)*noise > limit:
		p.fate = killedAtStart
	case p.anon > limit:
		p.fate = killed
	case need > limit:
		p.fate = thrashing
	}
	p.peak = min(p.peak, limit)
	p.anon = min(p.anon, limit)
	p.file = min(p.peak-p.anon, p.mapped+float64(c.Cache)*noise)
	p.mapped = min(p.mapped, p.file)
}

// asJVM sets the same for a heap that holds the live data and the leak. It has touched half as much again as is live, and its Garbage,
// or all of itself if it is full. Without a limit it has a share of 16Gi.
func (c *Container) asJVM(p *containerRun, limit, noise, leaked float64, d Draws) {
	limit = cmp.Or(limit, float64(16*scenarios.GiB))
	live, heap := float64(c.Anon)*noise+leaked, float64(trial.Heap{Share: c.HeapShare, SmallShare: c.SmallHeapShare}.Ceiling(scenarios.Bytes(limit)))
	touched := min(1.5*live+d.minutes*float64(c.Garbage), heap)
	if slices.Contains(d.fullHeaps, c.Name) {
		touched = heap
	}
	p.wanted *= c.gcFactor(heap/c.HeapShare, live)
	switch p.anon = touched + float64(c.BesideHeap)*noise; {
	case p.anon > limit:
		p.fate, p.anon = killed, limit
	case live > heap:
		p.fate = outOfHeap
	}
	p.peak, p.live = p.anon, live
}

// leak returns what has leaked after one more second at rate. answered has the hits up to the end of each second.
func (c *Container) leak(leaked, rate float64, answered []float64) float64 {
	most, more := float64(c.LeakMost), float64(c.Leak)*rate
	switch now := len(answered) - 1; {
	case c.EntryLife > 0:
		return max(leaked, float64(c.Leak)*(answered[now]-answered[max(now-int(c.EntryLife.Seconds()), 0)]))
	case most == 0:
		return leaked + more
	case c.LeakSlows:
		more *= 1 - leaked/most
	}
	return min(leaked+more, most)
}

// starve kills a container whose collector is throttled so much that its memory outgrows the limit.
func (c *Container) starve(p *containerRun, limit, noise, leaked float64) {
	if p.fate != fine || limit == 0 || c.StarvedMemory == 0 {
		return
	}
	if grown := float64(c.Anon) * noise * c.StarvedMemory * p.throttled; p.anon+grown > limit {
		p.fate, p.anon, p.peak = killed, limit, limit
	} else {
		p.anon += grown
		p.peak = max(p.peak, p.anon)
	}
}

func bytesOf(x float64) *scenarios.Bytes { return new(scenarios.Bytes(x)) }

// Quiet is a long run without noise.
func (s *Service) Quiet() Draws {
	return Draws{memory: make([]float64, len(s.Containers)), long: true}
}

// Passes says whether fresh replicas become Ready in time and serve every hit at the full rate with p99 below bound (seconds), also
// once the memory that fills is full.
func (s *Service) Passes(settings trial.Settings, d Draws, bound float64) bool {
	filled := make([]float64, len(s.Containers))
	for i := range s.Containers {
		filled[i] = float64(s.Containers[i].LeakMost)
	}
	o := s.at(settings, d, s.Rate, filled)
	for i := range o.containers {
		if o.containers[i].fate != fine || o.containers[i].starting+1 > s.startTimeout().Seconds() {
			return false
		}
	}
	return o.throughput > 0.999 && o.p99 < bound
}

// UsesUpCPULimit says whether a container uses up its CPU limit. It passes today, and may not in another hour.
func (s *Service) UsesUpCPULimit(settings trial.Settings, d Draws) bool {
	o := s.at(settings, d, s.Rate, make([]float64, len(s.Containers)))
	for i := range o.containers {
		set, _ := settings.Of(s.Containers[i].Name)
		if set.CPULimit > 0 && (o.containers[i].throttled >= 0.5 || o.containers[i].usage >= 0.95*float64(set.CPULimit)) {
			return true
		}
	}
	return false
}

package trial

import (
	"cmp"
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file ages new replicas before their soak. Compilers, caches and heaps settle by the number of requests, so a
// soak after a short, fast load measures the service as it will be half an hour after a deploy.

const (
	// ageingLength sends half an hour's traffic at MostSpeedup, which is the usual lifetime of a session.
	ageingLength = 90 * time.Second
	// WarmGain is how many times less CPU a warm service may need for a request than a new one.
	WarmGain = 3
	// leastInFlight is the lowest cap on the requests in flight of a replica that is being aged.
	leastInFlight = 4
	// agedWarmup lets a service finish the work of the fast load, and agedWindow is the judged time after that.
	agedWarmup, agedWindow = 10 * time.Second, time.Minute
	// mostAdded is the share of its memory that steady growth may add to a service while the service is aged.
	mostAdded = 0.2
)

// Ageing is the fast load that new replicas get before a soak.
type Ageing struct {
	// Rate is offered for Length, in hits per second over all replicas.
	Rate   float64       `json:"rate_hits_per_second"`
	Length time.Duration `json:"length_ns"`
	// InFlight caps the requests in flight, so that the service sets the pace, and no queue adds to its memory.
	InFlight int `json:"max_in_flight"`
}

// Aged is what came of an Ageing.
type Aged struct {
	// Hits were answered. The soak's own rate would have sent as many in Traffic.
	Hits    int64         `json:"hits"`
	Traffic time.Duration `json:"traffic_ns"`
	// Growth has the bytes that each container would add in a further hour of traffic, if its growth was steady.
	Growth map[string]float64 `json:"growth_per_hour,omitempty"`
	// Discarded says why the soak ran on new replicas instead. It is absent if the soak ran on the aged replicas.
	Discarded string `json:"discarded,omitempty"`
}

// WasAged reports whether the trial has measured replicas that were aged.
func (o Observation) WasAged() bool { return o.Aged != nil && o.Aged.Discarded == "" }

// WithAgeing returns the soak with an Ageing before it. It returns the soak unchanged if a dependency may be shared.
// passed is the last trial that has passed at a scenario's own rate.
func (g Goal) WithAgeing(soak Step, passed Trial) Step {
	most := leakJudge{Goal: g}.mostSpeedup(passed)
	if most < 2 || passed.Observation.Load == nil || passed.Observation.Load.Offered == 0 {
		return soak
	}
	fits := most
	for _, c := range passed.Observation.Containers {
		if limit := soak.Settings.Limit(Limit{c.Container, CPU}); atLeast(c.CPU, noticeableCores/MostSpeedup) {
			used := *c.CPU * g.soakRate() / passed.Observation.Load.Offered
			fits = min(fits, cmp.Or(float64(limit)/1000, max(1, 2*used))/used)
		}
	}
	inFlight := max(2*int(passed.Observation.Load.MaxInFlight), leastInFlight*max(g.Replicas, 1))
	rate := g.soakRate() * float64(int(min(WarmGain*max(fits, 1), most)))
	soak.Ageing = &Ageing{Rate: rate, Length: ageingLength, InFlight: inFlight}
	return soak
}

// Shortened returns a soak with the lengths that suffice for a service whose warm state is already known.
func (g Goal) Shortened(soak Step) Step {
	if l := soak.Lengths; l != nil && g.MayGoOn(soak.Scenario) {
		needed := timeFor(EnoughHits(g.SLOs[soak.Scenario]), g.Scenario(soak.Scenario))
		soak.Lengths = &Lengths{Warmup: l.Warmup, Window: min(l.Window, max(agedWindow, needed, g.LeastWindow))}
	}
	return soak
}

// observe runs the step, after its Ageing if it has one. The observation then has the start of the aged replicas.
func observe(ctx context.Context, goal Goal, step Step, runner Runner) (Observation, error) {
	if step.Ageing == nil {
		return runner.RunTrial(ctx, step)
	}
	fast := Step{
		Purpose: Age, Settings: step.Settings, Scenario: step.Scenario, Standard: step.Standard, Ageing: step.Ageing,
		Rate: step.Ageing.Rate, For: step.Ageing.Length, Fresh: true, ToTheEnd: true,
		FullHeaps: step.FullHeaps, CollectedHeaps: step.CollectedHeaps,
	}
	first, err := runner.RunTrial(ctx, fast)
	if err != nil || first.NeverReady || first.Has(StoppedByUser) {
		return first, err
	}
	aged := goal.agedBy(Trial{Step: fast, Observation: first})
	if aged.Discarded == "" {
		step = goal.Shortened(goal.OnWarmReplicas(step))
		step.Lengths.Warmup = max(step.Lengths.Warmup, agedWarmup, goal.LeastWindow/2)
	}
	o, err := runner.RunTrial(ctx, step)
	if aged.Discarded == "" && o.Fresh {
		aged.Discarded = "its replicas were replaced"
	}
	if o.Aged = &aged; o.WasAged() {
		o.takeStartOf(first)
	}
	return o, err
}

// agedBy returns what the fast load t has done to the replicas. A cache whose entries expire grows far beyond its real
// size under that load, so replicas are discarded whose memory has grown much, and grows still.
func (g Goal) agedBy(t Trial) Aged {
	run := podRun{t}
	hits, _ := run.load()
	if v := Judge(g, t.Step, t.Observation); v.Judgement != Pass {
		return Aged{Hits: int64(hits), Discarded: v.Why}
	}
	aged := Aged{Hits: int64(hits), Growth: map[string]float64{}}
	aged.Traffic = time.Duration(hits / g.hitsPerHour(run) * float64(time.Hour)).Round(time.Second)
	for _, c := range t.Step.Settings {
		perHit := run.steadyGrowthOf(c.Container)
		if perHit == 0 {
			continue
		}
		aged.Growth[c.Container] = perHit * g.hitsPerHour(run)
		if memory := run.seriesOf(c.Container, MemoryLeak).values; perHit*hits > mostAdded*median(memory) {
			aged.Discarded = "the memory of " + c.Container + " kept growing at the higher rate"
		}
	}
	return aged
}

// steadyGrowthOf returns the bytes that each hit has added to a container at the end of the run, or 0 unless that
// growth is steady. It takes the live data of a heap if the run has read that data.
func (r podRun) steadyGrowthOf(container string) float64 {
	kind := MemoryLeak
	if len(r.seriesOf(container, HeapLeak).at) > leastReadings {
		kind = HeapLeak
	}
	if t, _ := r.seriesOf(container, kind).trend(leakRules[kind].leastRise); t.steady {
		return t.slope
	}
	return 0
}

// SlowGrowth returns the bytes that a container would add in an hour after the soak, up to the slowest growth that a
// soak waits for. The fast load before the soak shows slower growth than the soak itself does.
func (g Goal) SlowGrowth(soak Trial, container string) float64 {
	if soak.Observation.WasAged() && !soak.WentOn() {
		return min(soak.Observation.Aged.Growth[container], LeastLeak)
	}
	var most float64
	for i, c := range soak.Observation.Containers {
		m := g.trendInSoak(soak.Step, soak.Observation, i, HeapLeak)
		if m.Level == 0 {
			m = g.trendInSoak(soak.Step, soak.Observation, i, MemoryLeak)
		}
		if c.Container == container && m.Steady {
			most = max(most, m.PerHour)
		}
	}
	return min(most, LeastLeak)
}

// takeStartOf copies the figures of the start from the observation in which the same replicas were started.
func (o *Observation) takeStartOf(first Observation) {
	o.Fresh, o.Startup, o.Startups, o.Applying = first.Fresh, first.Startup, first.Startups, first.Applying
	for i, c := range o.Containers {
		started, _ := lists.Find(first.Containers, func(f ContainerUse) bool {
			return f.Container == c.Container && f.Replica == c.Replica
		})
		o.Containers[i].StartupCPU, o.Containers[i].StartupThrottled = started.StartupCPU, started.StartupThrottled
	}
}

package trial

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// shape is a figure over a soak: u goes from 0 to 1.
type shape func(u float64) float64

// line goes evenly from one value to another.
func line(from, to float64) shape { return func(u float64) float64 { return from + (to-from)*u } }

// collected adds what a garbage collector leaves lying between so many collections.
func (c shape) collected(height, times float64) shape {
	return func(u float64) float64 { return c(u) + height*math.Mod(u*times, 1) }
}

// memorySoak is a soak of app with a memory limit of limit; memory and limit in MiB. A sample is off by some 0.3 %.
func memorySoak(length, every time.Duration, memory shape, limit float64) Observation {
	r := rand.New(rand.NewPCG(3, 4))
	o := Observation{Window: length, Containers: []ContainerUse{{Container: "app", MemoryLimit: scenarios.Bytes(limit * float64(scenarios.MiB))}}}
	for at := every; at <= length; at += every {
		mib := memory(float64(at)/float64(length)) * (1 + 0.003*r.NormFloat64())
		o.Seconds = append(o.Seconds, Second{At: at, Containers: []ContainerSecond{{Memory: new(scenarios.Bytes(mib * float64(scenarios.MiB)))}}})
	}
	return o
}

func TestGrowthOfMemory(t *testing.T) {
	cache := func(full float64) shape { return func(u float64) float64 { return 200 + 60*min(u/full, 1) } }
	for _, c := range []struct {
		name          string
		length, every time.Duration
		memory        shape
		limit         float64
		trend         Trend
		why           string
	}{
		{"constant", time.Hour, time.Second, line(200, 200), 256, Flat, "the memory of app grew by less than 5"},
		{"a leak", time.Hour, time.Second, line(200, 240), 260, Grows, "would reach a limit of 260Mi in 29 min"},
		{"a leak in a soak sampled by a kubelet", 10 * time.Minute, 12 * time.Second, line(200, 240), 0, Grows, "the memory of app grows by 2"},
		{"a collector's sawtooth", 30 * time.Minute, time.Second, line(300, 300).collected(150, 41), 600, Flat, "the memory of app grew by less than"},
		{"a leak under a sawtooth", 30 * time.Minute, time.Second, line(300, 360).collected(150, 41), 600, Grows, "the memory of app grows by 1"},
		{"a cache that is full after a third", 30 * time.Minute, time.Second, cache(0.33), 300, Flat, ""},
		{"a cache that is full after a tenth", 30 * time.Minute, time.Second, cache(0.1), 300, Flat, ""},
		{"one step", 30 * time.Minute, time.Second, func(u float64) float64 { return 200 + 30*math.Floor(u+0.4) }, 300, Unclear, ""},

		// A heap of 600Mi that still fills evenly by 20Mi looks in every sample like a leak of 40Mi an hour, and is the more likely
		// of the two: 3 % is too little to warn. An hour at the same pace is a warning, with the time that is left.
		{"a heap that fills by 20Mi in half an hour", 30 * time.Minute, time.Second, line(600, 620), 720, Unclear, "Mi an hour; only a longer soak"},
		{"the same for an hour", time.Hour, time.Second, line(600, 640), 720, Grows, "would reach a limit of 720Mi"},
		{"a heap that fills by a fifth in the 2 minutes of a default soak", 2 * time.Minute, time.Second, line(300, 360), 4096, Unclear,
			"too short to rule out a memory leak of app: soak for 5 minutes or more"},
		{"a leak that doubles memory in 2 minutes", 2 * time.Minute, time.Second, line(100, 200), 256, Grows, "256Mi in 1 min"},

		{"a small container: 400Ki more", 30 * time.Minute, time.Second, line(3, 3.4), 16, Flat, "the memory of app grew by less than 1Mi an hour"},
		{"too few samples", 2 * time.Minute, 12 * time.Second, line(100, 200), 0, Unclear, "too short to rule out a memory leak of app: soak for 5 minutes or more"},
		{"too few samples in a long soak", 10 * time.Minute, time.Minute, line(100, 200), 0, Unclear, "too few samples to rule out a memory leak of app"},
		{"none", 10 * time.Minute, time.Hour, line(100, 200), 256, Unclear, "too few samples to rule out a memory leak of app"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := memorySoak(c.length, c.every, c.memory, c.limit)
			g := judgeMemory(Goal{}, Step{}, o, 0).growth(Step{}, o, 0)
			t.Log(g.Trend, g.Why)
			if g.Trend != c.trend || !strings.Contains(g.Why, c.why) {
				t.Errorf("%s: %s; want %s: %s", g.Trend, g.Why, c.trend, c.why)
			}
			if (g.TimeToLimit != nil) != (c.trend == Grows && c.limit > 0) || (g.PerHour == nil) != (len(o.Seconds) < growthSamples) {
				t.Errorf("%+v", g)
			}
		})
	}
}

// Of two replicas the one that grows decides, and times are judged only if the rate is constant.
func TestGrowthOfReplicas(t *testing.T) {
	o := memorySoak(10*time.Minute, time.Second, line(200, 200), 0)
	leaking := memorySoak(10*time.Minute, time.Second, line(200, 300), 0)
	o.Containers = append(o.Containers, ContainerUse{Container: "app", Replica: 1})
	for i := range o.Seconds {
		o.Seconds[i].P50 = new(20*time.Millisecond + time.Duration(i)*50*time.Microsecond)
		o.Seconds[i].Containers = append(o.Seconds[i].Containers, leaking.Seconds[i].Containers[0])
	}
	step := Step{Purpose: Confirm, Scenario: "soak", Settings: Settings{{Container: "app"}}}
	for kind, times := range map[scenarios.ScenarioKind]bool{scenarios.Soak: true, scenarios.Sine: false} {
		v := Judge(Goal{Scenarios: []scenarios.Scenario{{Name: "soak", Kind: kind}}}, step, o)
		if g := v.Growing(metric.MemoryUse); g == nil || g.Replica != 1 {
			t.Errorf("%s: memory: %+v", kind, g)
		}
		if g := v.Growing(metric.ResponseTime); (g != nil) != times {
			t.Errorf("%s: response times: %+v", kind, g)
		}
		if g := v.Growing(metric.CPUUse); g != nil {
			t.Errorf("%s: CPU time that is not known: %+v", kind, g)
		}
	}
	step.Purpose = Probe
	if v := Judge(Goal{}, step, o); v.Growth != nil {
		t.Errorf("a probe: %+v", v.Growth)
	}
}

func TestASoakWaitsOnlyForGrowthThatMatters(t *testing.T) {
	wandering := func(u float64) float64 { return 30 + 1.5*math.Sin(5*math.Pi*u) }
	for _, c := range []struct {
		name           string
		memory         shape
		request, limit scenarios.Bytes
		settled        bool
	}{
		{"noise near the request", wandering, 38, 256, false},
		{"noise far below the request", wandering, 400, 512, true},
		{"noise below a request that follows the limit", wandering, 256, 256, false},
		{"growth that would reach the request", line(30, 33), 200, 256, false},
		{"growth that would not", line(30, 33), 400, 512, true},
		{"less than 1Mi in the whole soak", line(30, 30.9), 36, 512, true},
	} {
		resources := scenarios.Resources{MemoryRequest: c.request * scenarios.MiB, MemoryLimit: c.limit * scenarios.MiB}
		step := Step{Purpose: Confirm, Settle: &Settle{Most: time.Hour, Sizing: true}}
		step.Settings = Settings{{Container: "app", Resources: resources}}
		goal := Goal{Limits: []Searched{{Limit: Limit{"app", Memory}}}}
		goal.Tuning = scenarios.DefaultTuning()
		soak := memorySoak(2*time.Minute, time.Second, c.memory, float64(c.limit))
		if why, settled := GoesOn(goal, step, soak); settled != c.settled {
			t.Errorf("%s: settled is %v: %s", c.name, settled, why)
		}
	}
}

func TestSteadyGrowthThatBeginsLate(t *testing.T) {
	var late, step []float64
	for i := range 48 {
		late = append(late, 50+max(float64(i)-20, 0))
		step = append(step, 50+20*float64(i/30))
	}
	if late, step := SteadyGrowth(late, 1), SteadyGrowth(step, 1); late != 1 || step != 0 {
		t.Errorf("a leak in the second half: %v, want 1; a single step: %v, want 0", late, step)
	}
}

func TestAMillisecondMoreIsNoLeak(t *testing.T) {
	for more, want := range map[time.Duration]bool{1500 * time.Microsecond: false, 15 * time.Millisecond: true} {
		var o Observation
		for second := range 300 {
			median := 2*time.Millisecond + more*time.Duration(second)/300
			o.Seconds = append(o.Seconds, Second{At: time.Duration(second) * time.Second, P50: &median})
		}
		if got := judgeTime(Growth{Metric: metric.ResponseTime}, o, -1, nil); (got.Trend == Grows) != want {
			t.Errorf("%v more in five minutes: %s (%s)", more, got.Trend, got.Why)
		}
	}
}

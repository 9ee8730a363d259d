package trial

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

func TestWorkersThatHaveAllStartedAreNoLeak(t *testing.T) {
	// The memory of Apache with WordPress in Mi, every five seconds of a real soak.
	recorded := []float64{
		17.1, 16.9, 19.5, 19.5, 27.5, 27.5, 30.1, 30.8, 30.8, 30.8, 30.9, 30.9, 30.9, 30.9, 30.9, 31.0, 31.0, 33.7,
		33.8, 33.8, 33.8, 36.6, 36.6, 36.6, 37.7, 37.7, 37.7, 37.7, 37.7, 37.7, 37.7, 37.8, 37.8, 37.8, 37.8, 37.8,
		37.8, 37.8, 37.8, 37.8,
	}
	memory := func(u float64) float64 { return recorded[int(u*float64(len(recorded)-1))] }
	o := memorySoak(200*time.Second, time.Second, memory, 1024)
	o.Complete = true
	o.Settled = true
	goal := Goal{Limits: []Searched{{Limit: Limit{"app", Memory}}}}
	step := Step{Settle: &Settle{Sizing: true}, KeptLimits: []string{"app"}, KnownLevels: []string{"app"}}
	m := judgeMemory(goal, step, o, 0)
	if got := m.growth(goal, step, o, 0); !m.sloped || got.Trend != Flat {
		t.Errorf("%s (%s), want flat; its end rises: %v", got.Trend, got.Why, m.sloped)
	}
}

func TestWhichGrowthGetsAForecast(t *testing.T) {
	leak := line(70, 80) // 120Mi an hour
	oneStep := func(u float64) float64 {
		if u < 0.7 {
			return 70 + u/2
		}
		return 76 + u/2
	}
	live := func(age time.Duration, mib, millicores int64) []LiveUse {
		return []LiveUse{
			{Limit: Limit{"app", Memory}, Kind: LiveHeld, Amount: mib << 20, Age: age},
			{Limit: Limit{"app", CPU}, Kind: LiveUsage, Amount: millicores},
		}
	}
	for name, c := range map[string]struct {
		memory  shape
		live    []LiveUse
		release *Release
		want    Trend
	}{
		"a leak":                       {memory: leak, want: Slow},
		"one step":                     {memory: oneStep, want: Flat},
		"old live Pods hold no more":   {memory: leak, live: live(3*time.Hour, 85, 50), want: Flat},
		"old live Pods have grown too": {memory: leak, live: live(3*time.Hour, 250, 50), want: Slow},
		"the live Pods are new":        {memory: leak, live: live(6*time.Minute, 75, 100), want: Slow},
		"the live Pods are idle":       {memory: leak, live: live(3*time.Hour, 70, 1), want: Slow},
		"they run another version": {memory: leak, live: live(3*time.Hour, 85, 50), release: &Release{},
			want: Slow},
	} {
		o := memorySoak(5*time.Minute, time.Second, c.memory, 1024)
		o.Complete = true
		o.Settled = true
		o.Live = c.live
		o.Containers[0].CPU = new(0.1)
		o.Containers[0].WorkingSet = new(80 * scenarios.MiB)
		goal := Goal{Release: c.release, Limits: []Searched{{Limit: Limit{"app", Memory}}}}
		step := Step{Settle: &Settle{Sizing: true}, KeptLimits: []string{"app"}, KnownLevels: []string{"app"}}
		m := judgeMemory(goal, step, o, 0)
		if got := m.growth(goal, step, o, 0); !m.sloped || got.Trend != c.want {
			t.Errorf("%s: %s (%s), want %s; its end rises: %v", name, got.Trend, got.Why, c.want, m.sloped)
		}
	}
}

func TestARiseMustLastFiveMinutesForAForecast(t *testing.T) {
	for name, c := range map[string]struct {
		length, budget time.Duration
		perHour        float64
		goesOn         bool
		want           Trend
	}{
		"two minutes":                     {length: 2 * time.Minute, budget: time.Hour, perHour: 120, goesOn: true},
		"more than five minutes":          {length: 310 * time.Second, budget: time.Hour, perHour: 120, want: Slow},
		"no time to go on":                {length: 2 * time.Minute, budget: 4 * time.Minute, perHour: 120, want: Slow},
		"the limit has room for two days": {length: 2 * time.Minute, budget: time.Hour, perHour: 19, want: Flat},
	} {
		o := memorySoak(c.length, time.Second, line(70, 70+c.perHour*c.length.Hours()), 1024)
		o.Complete = true
		goal := Goal{Limits: []Searched{{Limit: Limit{"app", Memory}}}}
		step := Step{Settle: &Settle{Sizing: true, Most: c.budget}}
		step.KeptLimits = []string{"app"}
		step.KnownLevels = []string{"app"}
		why, _ := GoesOn(goal, step, o)
		if (why != "") != c.goesOn {
			t.Errorf("%s: the soak goes on because %q, want that to be %v", name, why, c.goesOn)
		}
		if got := judgeMemory(goal, step, o, 0).growth(goal, step, o, 0); !c.goesOn && got.Trend != c.want {
			t.Errorf("%s: %s (%s), want %s", name, got.Trend, got.Why, c.want)
		}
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

func TestAForecastNamesTheRecommendedLimit(t *testing.T) {
	limitOf := func(mib scenarios.Bytes) Settings {
		return Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: mib * scenarios.MiB}}}
	}
	const growth = "the memory of app grows by 200Mi an hour"
	g := Growth{
		Container: "app", PerHour: new(float64(200 * scenarios.MiB)), TimeToLimit: new(15 * time.Hour),
		Why: growth + ", and would reach a limit of 4000Mi in 15 h",
	}
	for recommended, want := range map[scenarios.Bytes]string{
		4000: g.Why,
		1500: growth + ", and would reach a limit of 1500Mi in 2 h 30 min",
		0:    growth,
	} {
		if got := g.WhyUnder(limitOf(4000), limitOf(recommended)); got != want {
			t.Errorf("at %dMi: %q, want %q", recommended, got, want)
		}
	}
}

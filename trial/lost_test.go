package trial

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestMostHits(t *testing.T) {
	stage := func(from, to float64, d time.Duration) scenarios.Stage {
		return scenarios.Stage{From: from, To: to, For: d}
	}
	sine := scenarios.Stage{From: 100, To: 100, Amplitude: 50, Period: 10 * time.Second, For: 15 * time.Second}
	for _, c := range []struct {
		name   string
		warmup time.Duration
		stages []scenarios.Stage
		want   float64 // the mean
	}{
		{"steady", 0, []scenarios.Stage{stage(200, 200, 30*time.Second)}, 6000},
		{"ramp: 0 to 100 over 10 s", 0, []scenarios.Stage{stage(0, 100, 10*time.Second)}, 500},
		{"its second half", 5 * time.Second, []scenarios.Stage{stage(0, 100, 10*time.Second)}, 375},
		{"warm-up is a whole stage", 10 * time.Second, []scenarios.Stage{stage(0, 100, 10*time.Second), stage(100, 100, 5*time.Second)}, 500},
		{"one and a half periods: 1500 + 50·10/π", 0, []scenarios.Stage{sine}, 1500 + 500/math.Pi},
		{"no plan", 0, nil, 0},
	} {
		got := mostHits(scenarios.Scenario{Warmup: c.warmup, Stages: c.stages})
		if want := c.want + 4*math.Sqrt(c.want); math.Abs(got-want) > 0.1 {
			t.Errorf("%s: %v, want %v", c.name, got, want)
		}
	}
}

// What Lost says of the first seconds of a trial it says of every longer part, so that Judge agrees in the end.
func TestLostStaysLost(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 9))
	goal, step := probeGoal()
	ended := 0
	for range 3000 {
		o := Observation{Window: 12 * time.Second, Containers: passing().Containers}
		inFlight := 0.0
		was := ""
		for i := 1; i <= 14; i++ {
			ok := min(float64(r.IntN(400)), 200+inFlight)
			inFlight += 200 - ok
			o.Seconds = append(o.Seconds, Second{At: time.Duration(i) * time.Second, Warmup: i <= 2, Offered: 200, Achieved: 200, Throughput: ok,
				InFlight: int64(inFlight), P50: new(time.Duration(r.IntN(60)) * time.Millisecond), P99: new(time.Duration(40+r.IntN(20)) * time.Millisecond)})
			why, _ := Lost(goal, step, o)
			if was != "" && why == "" {
				t.Fatalf("lost after %d s (%s), saved after %d s", i-1, was, i)
			}
			was = why
		}
		if was != "" {
			ended++
			o.Stopped = was
			if v := Judge(goal, step, withLoad(o)); v.Judgement != Fail {
				t.Fatalf("ended because %s, and judged %+v", was, v)
			}
		}
	}
	if ended == 0 || ended == 3000 {
		t.Errorf("not a fair draw: %d lost", ended)
	}
}

func withLoad(o Observation) Observation { o.Load = passing().Load; return o }

func TestTheilSen(t *testing.T) {
	for _, c := range []struct {
		t, y []float64
		want float64
	}{
		{[]float64{0, 1, 2, 3}, []float64{1, 2, 30, 4}, 1},
		{[]float64{0, 2}, []float64{0, 1}, 0.5},
		{[]float64{1, 1}, []float64{0, 5}, 0},
		{nil, nil, 0},
	} {
		if got := theilSen(c.t, c.y); got != c.want {
			t.Errorf("%v %v: %v, want %v", c.t, c.y, got, c.want)
		}
	}
}

// The worked value of mannKendall, and its edges.
func TestMannKendall(t *testing.T) {
	for _, c := range []struct {
		y    []float64
		want float64
	}{
		{[]float64{1, 2, 3, 4}, 1.698},
		{[]float64{4, 3, 2, 1}, -1.698},
		{[]float64{1, 1, 1, 1}, 0},
	} {
		near(t, "Z", mannKendall(c.y), c.want, 0.001)
	}
}

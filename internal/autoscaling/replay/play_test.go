package replay

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
)

const round = 15 * time.Second

// worldOf has a rate for each round.
func worldOf(pod Pod, rates ...float64) *world {
	s := Series{Step: round}
	for i, rate := range rates {
		if !math.IsNaN(rate) {
			s.Samples = append(s.Samples, Sample{int64(15 * i), rate})
		}
	}
	return newWorld(History{Rate: s}, pod, round, time.UTC)
}

func scaler(b *autoscaling.Behavior, metrics ...Metric) Settings {
	return Settings{Min: 1, Max: 50, Metrics: metrics, Behavior: b, UpTolerance: 0.1, DownTolerance: 0.1}
}

func behavior(change func(*autoscaling.Behavior)) *autoscaling.Behavior {
	b := autoscaling.DefaultBehavior()
	change(&b)
	return &b
}

func times(n int, rate float64) []float64 { return slices.Repeat([]float64{rate}, n) }

func TestSequences(t *testing.T) {
	type b = autoscaling.Behavior
	policy := func(kind string, value, period int) autoscaling.ScalingPolicy {
		return autoscaling.ScalingPolicy{Type: kind, Value: value, Period: period}
	}
	hits, jump, drop := onHits(Total, 100), append(times(1, 100), times(5, 3000)...), append(times(1, 1000), times(5, 100)...)
	// A Pod uses 1% of its request for a hit a second, and its limit is its request.
	cpu := Metric{Kind: Utilization, Target: 50, perHit: 1, most: 100}
	for name, c := range map[string]struct {
		settings Settings
		start    time.Duration
		rates    []float64
		want     []int32
	}{
		"without behavior it doubles":    {scaler(nil, hits), 0, jump, []int32{1, 4, 8, 16, 30, 30}},
		"with behavior it adds four":     {scaler(behavior(func(*b) {}), hits), 0, jump, []int32{1, 5, 10, 20, 30, 30}},
		"the tolerance includes its end": {scaler(nil, hits), 0, []float64{1000, 1100, 1101}, []int32{10, 10, 12}},
		"it holds for five minutes":      {scaler(nil, hits), 0, append(times(1, 200), times(20, 100)...), append(slices.Repeat([]int32{2}, 20), 1)},
		"a window up":                    {scaler(behavior(func(x *b) { x.Up.Window = 45 }), hits), 0, jump, []int32{1, 1, 1, 5, 10, 20}},
		"the lesser policy":              {scaler(behavior(func(x *b) { x.Up.Select = "Min" }), hits), 0, jump, []int32{1, 2, 4, 8, 12, 16}},
		// ⌊10·0.75⌋ = 7, ⌊7·0.75⌋ = 5, ⌊5·0.75⌋ = 3
		"a percentage down": {scaler(behavior(func(x *b) {
			x.Down.Window, x.Down.Policies = 0, []autoscaling.ScalingPolicy{policy("Percent", 25, 30)}
		}), hits), 0, drop, []int32{10, 7, 7, 5, 5, 3}},
		"never down":                {scaler(behavior(func(x *b) { x.Down.Window, x.Down.Select = 0, "Disabled" }), hits), 0, drop, []int32{10, 10, 10, 10, 10, 10}},
		"the largest proposal wins": {scaler(nil, hits, onHits(Total, 50)), 0, []float64{100, 200}, []int32{2, 4}},
		// 100% of 50% asks for twice the Ready Pods; with the new ones as 0 that is the target.
		"CPU at its limit only doubles, once the Pods are Ready": {scaler(nil, cpu), 30 * time.Second, append(times(1, 50), times(5, 3000)...), []int32{1, 2, 2, 4, 4, 8}},
		"a utilization is cut to a whole percent":                {scaler(nil, cpu), 0, []float64{50, 54.9, 56}, []int32{1, 1, 2}},
		// 300 of 100 times the one Ready Pod; then times three.
		"a value multiplies the Ready Pods": {scaler(nil, onHits(TotalValue, 100)), 30 * time.Second, []float64{100, 300, 300, 300}, []int32{1, 3, 3, 6}},
		// One Pod shows 10, three have no metric and count as 100: 310 ÷ 100 → 4.
		"missing Pods hold a fall": {scaler(behavior(func(x *b) { x.Down.Window = 0 }), onHits(PerPod, 100)), 45 * time.Second, []float64{100, 400, 10, 10, 10}, []int32{1, 4, 4, 4, 1}},
	} {
		if _, got := worldOf(Pod{Capacity: 100, Start: c.start}, c.rates...).rehearse(c.settings, 0, false); !slices.Equal(got.replicas, c.want) {
			t.Errorf("%s: %v, want %v", name, got.replicas, c.want)
		}
	}
}

// The load is 300 from the second round on. Each delay adds its length to the time over capacity.
func TestDelaysAddUp(t *testing.T) {
	for want, pod := range map[float64]Pod{
		0.25: {},
		1:    {Start: time.Minute},
		1.5:  {Start: time.Minute, MetricDelay: 30 * time.Second},
		3:    {Start: time.Minute, NodeWait: 2 * time.Minute},
		1.75: {Start: time.Minute, WarmUp: 45 * time.Second, Cold: 50},
	} {
		pod.Capacity, pod.HourPrice = 100, new(3.0)
		r, _ := worldOf(pod, append(times(1, 100), times(39, 300)...)...).rehearse(scaler(nil, onHits(Total, 100)), 0, false)
		if o := r.Whole; o.MinutesOver != want || o.HitsAtRisk != want*60*300 || r.Longest[0].Minutes != want || math.Abs(*o.Money-3*o.PodHours) > 0.01 {
			t.Errorf("%+v: %+v, want %g minutes", pod, o, want)
		}
	}
}

func TestANodeIsKeptForAWhile(t *testing.T) {
	quick := scaler(behavior(func(b *autoscaling.Behavior) { b.Down.Window = 0 }), onHits(Total, 100))
	for quiet, want := range map[int]Outcome{8: {MinutesOver: 0.25, Flaps: 1}, 60: {MinutesOver: 2}} {
		r, _ := worldOf(Pod{Capacity: 100, NodeWait: 2 * time.Minute}, slices.Concat(times(4, 300), times(quiet, 100), times(20, 300))...).rehearse(quick, 0, false)
		if o := r.Whole; o.MinutesOver != want.MinutesOver || o.Flaps != want.Flaps || o.Changes != 2 {
			t.Errorf("after %d quiet rounds: %+v", quiet, o)
		}
	}
}

func TestAGapCountsInNothing(t *testing.T) {
	w := worldOf(Pod{Capacity: 100, Start: time.Minute, MetricDelay: 30 * time.Second}, slices.Concat(times(120, 100), times(400, math.NaN()), times(120, 300))...)
	r, _ := w.rehearse(scaler(nil, onHits(Total, 100)), 0, false)
	if s := w.span(w.load, round); r.Whole.MinutesOver != 0 || r.Whole.PodHours != 2 || s.Gaps != 1 || s.GapMinutes != 100 {
		t.Errorf("%+v, %+v", r.Whole, s)
	}
}

// 8:00 in Berlin is 7:00 UTC on the Saturday, and 6:00 on the Sunday.
func TestCronFollowsDaylightSavingTime(t *testing.T) {
	w := &world{clock: clock{time.Date(2026, 3, 28, 0, 0, 0, 0, time.UTC), time.Hour, 48}}
	m, err := w.schedule(map[string]any{"metadata": map[string]any{"timezone": "Europe/Berlin", "start": "0 8 * * *", "end": "0 10 * * *", "desiredReplicas": "5"}})
	want := make([]float64, 48)
	want[7], want[8], want[24+6], want[24+7] = 5, 5, 5, 5
	if err != nil || !slices.Equal(m.values, want) {
		t.Errorf("%v, %v", m.values, err)
	}
}

func TestAForecastOnlyAddsPodsAndReadsNoFuture(t *testing.T) {
	random, rates := rand.New(rand.NewPCG(1, 2)), times(8*24*240, 500)
	for i := 1; i < len(rates); i++ {
		if rates[i] = math.Abs(rates[i-1] + 20*random.NormFloat64()); i%5000 == 0 {
			rates[i] = math.NaN()
		} else if math.IsNaN(rates[i]) {
			rates[i] = 500
		}
	}
	w, reactive := worldOf(Pod{Capacity: 100, Start: time.Minute}, rates...), scaler(nil, onHits(Total, 80))
	reactive.Min, reactive.Max, reactive.UpTolerance, reactive.DownTolerance = 2, 12, 0, 0
	_, alone := w.rehearse(reactive, 0, false)
	for _, method := range methods() {
		f, both := method.variants(2*time.Minute, round)[0], reactive
		both.Metrics = []Metric{reactive.Metrics[0], w.ahead(f, 70)}
		_, with := w.rehearse(both, 0, false)
		for i, n := range with.replicas {
			if n < alone.replicas[i] || n > 12 {
				t.Fatalf("%s: %d Pods in round %d, and %d without it", method, n, i, alone.replicas[i])
			}
		}
		if n := len(rates) - 1000; !slices.Equal(f.Over(rates)[:n], f.Over(rates[:n])) {
			t.Errorf("%s depends on what comes later", method)
		}
		if read, ok := forecastOf(triggerPrefix+string(method), f.Query("sum(x)")); !ok || !slices.Equal(read.Over(rates), f.Over(rates)) {
			t.Errorf("%+v is read back as %+v", f, read)
		}
	}
}

package loadgen

import (
	"math"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// planOf is a plan with one kind of hit, one replica and a timeout of 30 s.
func planOf(stages ...scenarios.Stage) Plan {
	return Plan{
		Addresses: []string{"127.0.0.1:80"},
		Traffic:   scenarios.Traffic{URL: "http://h", Timeout: 30 * time.Second, Hits: []scenarios.Hit{{Name: "a", Weight: 1}}},
		Scenario:  shape(stages...),
	}
}

// offer plans, starts and records one hit.
func (r *recorder) offer(h hitRecord) {
	r.plan(h.planned, h.stage)
	if h.outcome != outcomeDropped && h.outcome != outcomeLate {
		r.start(h.planned)
	}
	r.record(h)
}

// answered is an ok hit that was sent on time and took service.
func answered(at, service time.Duration) hitRecord {
	return hitRecord{status: 200, planned: at, sent: at, firstByte: at + service, done: at + service}
}

// resultOf finishes the recorders and summarizes a whole run.
func resultOf(plan Plan, recorders ...*recorder) Result {
	end := plan.Scenario.Duration()
	for _, r := range recorders {
		go func() { r.finish(end) }()
	}
	return summarize(plan, recorders, runStats{ended: end, complete: true, maxInFlight: forwardSeconds(recorders, nil)})
}

// frozenServer replays rate hits a second for run. The server answers after service, but not for freeze from the middle
// of the run on. So response times of hits planned then are uniform over (0, freeze].
func frozenServer(r *recorder, c *schedule, service, begin, freeze time.Duration) {
	for {
		at, stage, ok := c.next()
		if !ok {
			return
		}
		h := answered(at, service)
		if at >= begin && at < begin+freeze {
			h.done = begin + freeze + service
		}
		h.stage = stage
		r.offer(h)
	}
}

func TestResponseOfAFrozenServerIsTheAnalyticOne(t *testing.T) {
	plan := planOf(constant(100, 100*time.Second))
	r := newRecorder(plan)
	go func() {
		frozenServer(r, newSchedule(plan.Scenario, scenarios.Uniform, 0), time.Millisecond, 40*time.Second, 10*time.Second)
		r.finish(plan.Scenario.Duration())
	}()
	peak := forwardSeconds([]*recorder{r}, nil)
	result := summarize(plan, []*recorder{r}, runStats{ended: plan.Scenario.Duration(), complete: true, maxInFlight: peak})
	// A tenth of the hits waits uniformly over (0, 10 s]: p95 is the middle of it, p99 nine tenths.
	for q, want := range map[float64]time.Duration{0.5: time.Millisecond, 0.95: 5 * time.Second, 0.99: 9 * time.Second, 1: 10 * time.Second} {
		got, _ := result.Response.Quantile(q)
		if got.AtLeast || math.Abs(float64(got.Time-want)) > 0.005*float64(want) {
			t.Errorf("q %v is %v (at least %v), want %v", q, got.Time, got.AtLeast, want)
		}
	}
	if p50, _ := result.Lag.Quantile(0.99); p50.Time > time.Microsecond {
		t.Errorf("lag p99 %v of requests that were all sent in time", p50.Time)
	}
	if result.Hits != 10_000 || result.Outcomes[OK] != 10_000 || len(result.Invalid) > 0 {
		t.Errorf("%d requests, %v, invalid %v", result.Hits, result.Outcomes, result.Invalid)
	}
}

func TestFailedHitsDoNotFlatterPercentiles(t *testing.T) {
	plan := planOf(constant(1000, time.Second))
	for _, tt := range []struct {
		name        string
		outcome     outcomeIndex
		took        time.Duration
		p99         time.Duration
		measuredP50 time.Duration
	}{
		{"refused at once", outcomeRefused, 100 * time.Microsecond, 30 * time.Second, 100 * time.Microsecond},
		{"5xx at once", outcomeUnexpectedStatus, time.Millisecond, 30 * time.Second, time.Millisecond},
		{"reset after longer than the timeout", outcomeReset, 40 * time.Second, 40 * time.Second, 40 * time.Second},
		{"timed out late", outcomeTimeout, 31 * time.Second, 31 * time.Second, 31 * time.Second},
		{"unfinished", outcomeUnfinished, 5 * time.Second, 5 * time.Second, 5 * time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newRecorder(plan)
			for k := range 1000 {
				h := answered(time.Duration(k)*time.Millisecond, 2*time.Millisecond)
				if k%10 == 0 {
					h.outcome, h.done = tt.outcome, h.planned+tt.took
				}
				r.offer(h)
			}
			result := summarize(plan, []*recorder{r}, runStats{ended: time.Second, complete: true})
			p50, _ := result.Response.Quantile(0.5)
			if p50.AtLeast || p50.Time < 2*time.Millisecond || p50.Time > 2010*time.Microsecond {
				t.Errorf("p50 %+v, want 2 ms", p50)
			}
			p99, _ := result.Response.Quantile(0.99)
			if !p99.AtLeast || p99.Time > tt.p99 || float64(p99.Time) < 0.998*float64(tt.p99) {
				t.Errorf("p99 %+v, want at least %v", p99, tt.p99)
			}
			ofOutcome, _ := result.ByOutcome[tt.outcome.outcome()].Quantile(0.5)
			if math.Abs(float64(ofOutcome.Time-tt.measuredP50)) > 0.01*float64(tt.measuredP50) || ofOutcome.AtLeast {
				t.Errorf("of its own outcome %+v, want %v", ofOutcome, tt.measuredP50)
			}
		})
	}
}

func TestWarmupIsCountedBySecondOnly(t *testing.T) {
	plan := planOf(constant(10, 4*time.Second))
	plan.Scenario.Warmup = 2 * time.Second
	r := newRecorder(plan)
	for k := range 40 {
		r.offer(answered(time.Duration(k)*100*time.Millisecond, 10*time.Millisecond))
	}
	r.finish(4 * time.Second)
	var seconds []Second
	forwardSeconds([]*recorder{r}, func(s Second) { seconds = append(seconds, s) })
	result := summarize(plan, []*recorder{r}, runStats{ended: 4 * time.Second, complete: true})
	if result.Hits != 20 || result.Response.Count() != 20 || result.Window != 2*time.Second || result.Throughput != 10 {
		t.Errorf("%d requests, %d response times, window %v, throughput %v", result.Hits, result.Response.Count(), result.Window, result.Throughput)
	}
	if len(seconds) != 4 {
		t.Fatalf("%d seconds", len(seconds))
	}
	for i, s := range seconds {
		if s.At != time.Duration(i+1)*time.Second || s.Warmup != (i < 2) || s.Planned != 10 || s.OK != 10 || *s.P99 < 10*time.Millisecond {
			t.Errorf("second %d: %+v", i, s)
		}
	}
}

func TestThroughputCountsHitsThatEndedInTheWindow(t *testing.T) {
	// A server at half the rate: of 200/s it answers 100/s, the rest in the 10 s of grace after the end.
	plan := planOf(constant(200, 10*time.Second))
	r := newRecorder(plan)
	for k := range 2000 {
		h := answered(time.Duration(k)*5*time.Millisecond, 0)
		h.done = time.Duration(k) * 10 * time.Millisecond
		r.offer(h)
	}
	result := summarize(plan, []*recorder{r}, runStats{ended: 10 * time.Second, complete: true})
	if result.Throughput != 100 || result.Offered != 200 || result.Achieved != 200 || result.Outcomes[OK] != 2000 {
		t.Errorf("throughput %v of %v offered, %v achieved, %v", result.Throughput, result.Offered, result.Achieved, result.Outcomes)
	}
}

func TestStagesKindsAndReplicas(t *testing.T) {
	plan := planOf(constant(10, time.Second), constant(20, time.Second))
	plan.Addresses = []string{"a:1", "b:1"}
	plan.Traffic.Hits = []scenarios.Hit{{Name: "read"}, {Name: "write"}}
	loops := newRecorders(plan, 2)
	c := newSchedule(plan.Scenario, scenarios.Uniform, 0)
	for k := 0; ; k++ {
		at, stage, ok := c.next()
		if !ok {
			break
		}
		h := answered(at, time.Duration(stage+1)*time.Millisecond)
		h.stage, h.kind, h.replica = stage, k%2, k%3/2
		if k == 29 {
			h.outcome = outcomeTimeout
		}
		loops[k%2].offer(h)
	}
	result := resultOf(plan, loops...)
	if len(result.Stages) != 2 || result.Stages[0].Offered != 10 || result.Stages[1].Offered != 20 || result.Stages[1].Throughput != 19 {
		t.Errorf("stages %+v", result.Stages)
	}
	if p50, _ := result.Stages[1].Response.Quantile(0.5); p50.Time < 2*time.Millisecond || p50.Time > 2020*time.Microsecond {
		t.Errorf("stage 1: p50 %v, want 2 ms", p50.Time)
	}
	if p99, _ := result.Stages[1].Response.Quantile(0.99); !p99.AtLeast {
		t.Errorf("stage 1: p99 %v, want a timeout's", p99)
	}
	if k := result.Kinds; len(k) != 2 || k[0].Name != "read" || k[0].Outcomes[OK] != 15 || k[1].Outcomes[OK] != 14 || k[1].Outcomes[Timeout] != 1 {
		t.Errorf("kinds %+v", k)
	}
	if result.ReplicaOK[0] != 20 || result.ReplicaOK[1] != 9 {
		t.Errorf("ok by replica %v", result.ReplicaOK)
	}
}

func TestLagLeavesOutWhatTheServerCaused(t *testing.T) {
	plan := planOf(constant(1, 4*time.Second))
	r := newRecorder(plan)
	slow := answered(0, time.Millisecond)
	slow.sent = 5 * time.Millisecond
	full := hitRecord{outcome: outcomeDropped, sent: notSent, firstByte: notSent}
	late := hitRecord{outcome: outcomeLate, sent: 20 * time.Millisecond, firstByte: notSent, done: 20 * time.Millisecond}
	for _, h := range []hitRecord{slow, full, late} {
		r.offer(h)
	}
	result := summarize(plan, []*recorder{r}, runStats{ended: 4 * time.Second, complete: true})
	if result.Lag.Count() != 2 {
		t.Errorf("lag of %d requests, want of the slow and the late one", result.Lag.Count())
	}
	if most, _ := result.Lag.Quantile(1); most.Time < 20*time.Millisecond || most.Time > 21*time.Millisecond {
		t.Errorf("largest lag %v, want 20 ms", most.Time)
	}
	if result.Response.Count() != 2 {
		t.Errorf("response of %d requests, want of all but the late one, of which the service never knew", result.Response.Count())
	}
	if result.Achieved != 0.25 || result.Outcomes[droppedAtCap] != 1 || result.Outcomes[Late] != 1 {
		t.Errorf("achieved %v/s, %v", result.Achieved, result.Outcomes)
	}
}

func TestRecordingAllocatesNothing(t *testing.T) {
	plan := planOf(constant(1e6, time.Hour))
	r := newRecorder(plan)
	finished := make(chan struct{})
	go func() { defer close(finished); forwardSeconds([]*recorder{r}, nil) }()
	at, k := time.Duration(0), 0
	if n := testing.AllocsPerRun(5000, func() {
		h := answered(at, time.Millisecond)
		h.outcome = outcomeIndex(k % int(outcomeCount))
		r.offer(h)
		at += 10 * time.Millisecond
		k++
	}); n != 0 {
		t.Errorf("%v allocations a request", n)
	}
	r.finish(at)
	<-finished
}

func BenchmarkRecord(b *testing.B) {
	plan := planOf(constant(1e6, 24*time.Hour))
	r := newRecorder(plan)
	finished := make(chan struct{})
	go func() { defer close(finished); forwardSeconds([]*recorder{r}, nil) }()
	at := time.Duration(0)
	b.ReportAllocs()
	for b.Loop() {
		at += 100 * time.Microsecond
		r.offer(answered(at, time.Millisecond+at%time.Millisecond))
	}
	r.finish(at)
	<-finished
}

func TestSecondsMergeOverLoops(t *testing.T) {
	plan := planOf(constant(100, 3*time.Second))
	loops := newRecorders(plan, 2)
	// Loop 0 has one hit that lasts from 0.5 to 2.5 s, loop 1 ten short ones in the third second.
	loops[0].plan(500*time.Millisecond, 0)
	loops[0].start(500 * time.Millisecond)
	loops[0].tick(time.Second)
	loops[0].tick(2 * time.Second)
	loops[0].record(answered(500*time.Millisecond, 2*time.Second))
	for k := range 10 {
		loops[1].offer(answered(2*time.Second+time.Duration(k)*time.Millisecond, time.Millisecond))
	}
	for _, r := range loops {
		r.finish(2700 * time.Millisecond)
	}
	var got []Second
	peak := forwardSeconds(loops, func(s Second) { got = append(got, s) })
	if len(got) != 3 || peak != 2 {
		t.Fatalf("%d seconds, peak %d, want 3 and 2: %+v", len(got), peak, got)
	}
	want := []Second{
		{At: time.Second, Planned: 1, Started: 1, InFlight: 1},
		{From: time.Second, At: 2 * time.Second, InFlight: 1},
		{From: 2 * time.Second, At: 2700 * time.Millisecond, Planned: 10, Started: 10, OK: 11},
	}
	for i, w := range want {
		g := got[i]
		if (g.P50 == nil) != (w.OK == 0) {
			t.Errorf("second %d: p50 %v", i, g.P50)
		}
		g.P50, g.P99, g.Peak = nil, nil, 0
		if !reflect.DeepEqual(g, w) {
			t.Errorf("second %d: %+v, want %+v", i, g, w)
		}
	}
	// Nearest rank of 11: p50 is the 6th, one of the short ones; p99 the 11th, the long one.
	if p50, p99 := *got[2].P50, *got[2].P99; p50 > 2*time.Millisecond || p99 < 1990*time.Millisecond {
		t.Errorf("p50 %v, p99 %v", p50, p99)
	}
}

// A run that is stopped 0.4 ms into its fourth second has three rows and no fourth, and has lost no hit.
func TestAShortEndJoinsTheSecondBefore(t *testing.T) {
	plan := planOf(constant(10, 10*time.Second))
	plan.Scenario.Warmup = 3 * time.Second
	r := newRecorder(plan)
	for k := range 30 {
		r.offer(answered(time.Duration(k)*100*time.Millisecond, time.Millisecond))
	}
	end := 3*time.Second + 400*time.Microsecond
	r.plan(3*time.Second, 0)
	r.start(3 * time.Second)
	r.finish(end)
	rows := map[time.Duration]Second{} // by beginning: a second that comes again replaces the first
	forwardSeconds([]*recorder{r}, func(s Second) { rows[s.From] = s })
	if len(rows) != 3 {
		t.Fatalf("%d rows, want 3: %+v", len(rows), rows)
	}
	last := rows[2*time.Second]
	if last.At != end || last.Planned != 11 || last.Started != 11 || last.OK != 10 || last.InFlight != 1 || !last.Warmup || last.P50 == nil {
		t.Errorf("the last row is %+v", last)
	}
	if first := rows[0]; first.At != time.Second || first.Planned != 10 {
		t.Errorf("the first row is %+v", first)
	}
}

func TestASlowReaderLosesNoHit(t *testing.T) {
	plan := planOf(constant(10, 100*time.Second))
	r := newRecorder(plan)
	// Nobody reads while 100 s go by: the recorder must neither wait nor lose.
	for k := range 1000 {
		r.offer(answered(time.Duration(k)*100*time.Millisecond, time.Millisecond))
	}
	r.finish(100 * time.Second)
	var planned, ok, seconds int64
	last := time.Duration(0)
	forwardSeconds([]*recorder{r}, func(s Second) {
		planned, ok, seconds = planned+s.Planned, ok+s.OK, seconds+1
		if s.At <= last {
			t.Errorf("second at %v after one at %v", s.At, last)
		}
		last = s.At
	})
	if planned != 1000 || ok != 1000 || last != 100*time.Second {
		t.Errorf("%d planned and %d ok in %d seconds up to %v, want 1000 of each up to 100 s", planned, ok, seconds, last)
	}
}

// TestSecondsAddUpWhileLoopsRun runs loops and reader side by side, which is what the race detector is for.
func TestSecondsAddUpWhileLoopsRun(t *testing.T) {
	plan := planOf(constant(1000, 50*time.Second))
	loops := newRecorders(plan, 4)
	for i, r := range loops {
		go func() {
			random := rand.New(rand.NewPCG(uint64(i), 1))
			at := time.Duration(0)
			for at < 50*time.Second {
				at += time.Duration(random.Int64N(int64(2 * time.Millisecond)))
				r.offer(answered(at, time.Duration(random.Int64N(int64(time.Millisecond)))))
			}
			r.finish(at)
		}()
	}
	rows := map[time.Duration]int64{} // the last may come once more, with what came after it
	forwardSeconds(loops, func(s Second) { rows[s.From] = s.OK })
	ok, sum := int64(0), int64(0)
	for _, n := range rows {
		ok += n
	}
	for _, r := range loops {
		sum += r.outcomes[outcomeOK].total()
	}
	if ok != sum || sum == 0 {
		t.Errorf("seconds hold %d requests, the recorders %d", ok, sum)
	}
}

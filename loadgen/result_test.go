package loadgen

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

func lagOf(at time.Duration) Distribution {
	h := newHistogram(fineDigits)
	h.recordTimes(50*time.Microsecond, 900)
	h.recordTimes(at, 100)
	return knownDistribution(h)
}

func TestDoubts(t *testing.T) {
	fine := func() Result {
		return Result{
			Hits: 1000, Outcomes: map[Outcome]int64{OK: 1000}, Lag: lagOf(100 * time.Microsecond),
			Generator: GeneratorUse{CPU: time.Second, Cores: 0.1, Allowed: 2, Periods: new(int64(600)), ThrottledPeriods: new(int64(0))},
		}
	}
	for _, tt := range []struct {
		name   string
		slo    time.Duration
		change func(*Result)
		want   string // "" is valid
	}{
		{"fine", 0, func(*Result) {}, ""},
		{"lag above 1 ms", 0, func(r *Result) { r.Lag = lagOf(1100 * time.Microsecond) }, "lag p99 1.1 ms is above 1 ms"},
		{"lag below 1 ms with a tight SLO", time.Millisecond, func(r *Result) { r.Lag = lagOf(900 * time.Microsecond) }, ""},
		{"lag below a tenth of the SLO", 200 * time.Millisecond, func(r *Result) { r.Lag = lagOf(19 * time.Millisecond) }, ""},
		{"lag above a tenth of the SLO", 200 * time.Millisecond, func(r *Result) { r.Lag = lagOf(21 * time.Millisecond) },
			"lag p99 21 ms is above 20 ms"},
		{"lag while waiting for a CPU", 0,
			func(r *Result) { r.Lag, r.Generator.RunDelay = lagOf(2*time.Millisecond), new(3*time.Second) },
			"its threads waited 3 s for a CPU and ran for 1 s"},
		{"throttled", 0, func(r *Result) { r.Generator.ThrottledPeriods = new(int64(7)) }, "throttled by its own CPU quota in 7 of 600 periods"},
		{"throttled once", 0, func(r *Result) { r.Generator.ThrottledPeriods = new(int64(1)) }, ""},
		{"no quota", 0, func(r *Result) { r.Generator.Periods, r.Generator.ThrottledPeriods = nil, nil }, ""},
		{"out of CPU", 0, func(r *Result) { r.Generator.Cores = 1.95 }, "it used 1.95 of 2 cores"},
		{"closed loop uses all it can", 0, func(r *Result) { r.Generator.Cores, r.ClosedLoop = 1.95, true }, ""},
		{"exhausted", 0, func(r *Result) { r.Outcomes = map[Outcome]int64{OK: 999, generatorExhausted: 1} }, "1 requests could not be sent"},
		{"a few late", 0, func(r *Result) { r.Outcomes = map[Outcome]int64{OK: 995, Late: 5} }, ""},
		{"late", 0, func(r *Result) { r.Outcomes = map[Outcome]int64{OK: 994, Late: 6} },
			"6 of 1,000 requests were not sent because the generator was too late for them"},
		{"lost count", 0, func(r *Result) { r.Outcomes = map[Outcome]int64{OK: 999} }, "1,000 requests were planned but 999 have an outcome"},
		// What a slow or broken server does is its own failure, and a valid run.
		{"all dropped at the cap", 0,
			func(r *Result) { r.Lag, r.Outcomes = Distribution{}, map[Outcome]int64{droppedAtCap: 1000} }, ""},
		{"refused", 0, func(r *Result) {
			r.Outcomes = map[Outcome]int64{connectionRefused: 600, Timeout: 300, unfinishedAtEnd: 100}
		}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := fine()
			tt.change(&r)
			got := strings.Join(invalidReasons(Plan{TightestSLO: tt.slo}, r), "; ")
			if tt.want == "" && got != "" || !strings.Contains(got, tt.want) {
				t.Errorf("%q, want %q", got, tt.want)
			}
		})
	}
}

// fixedRun is a run of which everything is known: n hits over 10 s, each changed by change.
func fixedRun(plan Plan, change func(k int, h *hitRecord)) Result {
	r := newRecorder(plan)
	c := newSchedule(plan.Scenario, scenarios.Uniform, 0)
	for k := 0; ; k++ {
		at, stage, ok := c.next()
		if !ok {
			break
		}
		h := answered(at, time.Duration(1000+k%1000)*time.Microsecond)
		h.sent, h.stage = at+50*time.Microsecond, stage
		change(k, &h)
		r.offer(h)
	}
	end := plan.Scenario.Duration()
	result := summarize(plan, []*recorder{r}, runStats{
		started: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), ended: end, complete: true, maxInFlight: 12,
	})
	result.Generator = GeneratorUse{CPU: 400 * time.Millisecond, Cores: 0.04, Allowed: 2, PeakMemory: 20 * scenarios.MiB}
	result.Invalid = invalidReasons(plan, result)
	return result
}

// examples are the runs whose summaries are golden.
func examples() map[string]Result {
	steady := fixedRun(planOf(constant(500, 10*time.Second)), func(int, *hitRecord) {})

	failing := planOf(constant(10, 2*time.Second), constant(500, 10*time.Second))
	failing.Scenario.Warmup = 2 * time.Second
	failing.Addresses = []string{"10.0.0.1:80", "10.0.0.2:80"}
	failing.Traffic.Hits = []scenarios.Hit{{Name: "read", Weight: 3}, {Name: "write", Weight: 1}}
	failed := fixedRun(failing, func(k int, h *hitRecord) {
		h.kind, h.replica = k%4/3, k%3/2
		switch {
		case k%50 == 0:
			h.outcome, h.done = outcomeTimeout, h.sent+30*time.Second
		case k%1000 == 1:
			h.outcome, h.done = outcomeRefused, h.sent+90*time.Microsecond
		case k%200 == 3:
			h.outcome, h.status = outcomeUnexpectedStatus, 302
		case k > 5000:
			h.outcome, h.sent, h.done = outcomeDropped, notSent, h.planned
		}
	})
	failed.Errors = map[Outcome]string{connectionRefused: "dial tcp 10.0.0.2:80: connect: connection refused"}
	failed.Kinds[0].FirstError = failed.Errors[connectionRefused]
	failed.Kinds[1].Unexpected = &Reply{Status: 302, Location: "/login"}

	invalid := fixedRun(planOf(constant(500, 10*time.Second)), func(k int, h *hitRecord) {
		h.sent += 4 * time.Millisecond
		h.done += 4 * time.Millisecond
	})
	invalid.Complete = false

	closed := planOf(constant(0, 10*time.Second))
	closed.Closed = true
	r := newRecorder(closed)
	for k := range 20_000 {
		r.offer(answered(time.Duration(k)*500*time.Microsecond, 2*time.Millisecond))
	}
	fast := summarize(closed, []*recorder{r}, runStats{ended: 10 * time.Second, complete: true, maxInFlight: 4})
	fast.Generator = GeneratorUse{CPU: 2 * time.Second, Cores: 0.2, Allowed: 2}

	return map[string]Result{"steady": steady, "failed": failed, "invalid": invalid, "closed": fast, "empty": {Complete: true}}
}

func TestWriteText(t *testing.T) {
	for name, result := range examples() {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			if err := WriteText(&out, result); err != nil {
				t.Fatal(err)
			}
			golden.Check(t, "testdata/golden/"+name+".txt", out.Bytes())
		})
	}
}

func TestResultJSON(t *testing.T) {
	result := examples()["failed"]
	text, err := json.MarshalIndent(result, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "testdata/golden/failed.json", append(text, '\n'))
	var back Result
	if err := json.Unmarshal(text, &back); err != nil {
		t.Fatal(err)
	}
	again, err := json.MarshalIndent(back, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(text, again) {
		t.Errorf("the result did not come back whole:\n%s", again)
	}
}

func TestFormats(t *testing.T) {
	for _, tt := range []struct{ got, want string }{
		{formatCount(1_234_567), "1,234,567"},
		{formatCount(-123), "-123"},
		{formatCount(999), "999"},
		{formatRate(99.96), "100.0"},
		{formatRate(12345.6), "12,346"},
	} {
		if tt.got != tt.want {
			t.Errorf("%q, want %q", tt.got, tt.want)
		}
	}
}

package loadgen

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// replayed is a Generator in virtual time. What becomes of hit k depends on k alone, so that the parts of a load have the
// same hits as the whole.
func replayed(ctx context.Context, plan Plan) (Result, error) {
	if plan.Begin != nil {
		if _, err := plan.Begin(ctx); err != nil {
			return Result{}, err
		}
	}
	r := newRecorder(plan)
	peak := make(chan int64)
	go func() { peak <- forwardSeconds([]*recorder{r}, plan.OnSecond) }()
	c := newSchedule(plan.Scenario, plan.Traffic.Arrivals, 1).share(plan.Part, max(plan.Of, 1))
	for {
		at, stage, ok := c.next()
		if !ok {
			break
		}
		for len(r.empty) == 0 { // a real engine waits for no reader, and may tell of two seconds in one
			runtime.Gosched()
		}
		k := uint64(c.hit())
		took := time.Duration(20e3 * math.Exp(7*float64(splitMix64(k)>>11)/(1<<53)))          // 20 µs to 22 ms
		h := answered(at, min(took, at.Truncate(time.Second)+time.Second-time.Nanosecond-at)) // hits are replayed in the order of their beginning
		h.stage, h.kind, h.replica = stage, int(k%3), int(k%2)
		if k%97 == 0 {
			h.outcome, h.status = outcomeUnexpectedStatus, 503
		}
		r.offer(h)
	}
	end := plan.Scenario.Duration()
	r.finish(end + time.Millisecond)
	return summarize(plan, []*recorder{r}, runStats{started: time.Now(), ended: end, complete: true, maxInFlight: <-peak}), nil
}

// Four generators and one have the same result and the same seconds: every count, every percentile.
func TestPartsAreTheWhole(t *testing.T) {
	for _, arrivals := range []scenarios.Arrivals{scenarios.Uniform, scenarios.Poisson} {
		plan := planOf(ramp(100, 900, 8*time.Second), constant(907, 5*time.Second))
		plan.Scenario.Warmup = 2 * time.Second
		plan.Traffic.Arrivals, plan.Addresses = arrivals, []string{"a:1", "b:1"}
		plan.Traffic.Hits = []scenarios.Hit{{Name: "a", Weight: 1}, {Name: "b", Weight: 1}, {Name: "c", Weight: 1}}
		run := func(generators int) (Result, []Second) {
			t.Helper()
			var seconds []Second
			plan.OnSecond = func(s Second) { seconds = append(seconds, s) }
			r, err := RunTogether(t.Context(), plan, slices.Repeat([]Generator{replayed}, generators), 0)
			if err != nil || len(r.Invalid) > 0 {
				t.Fatalf("%v, invalid %q", err, r.Invalid)
			}
			return r, seconds
		}
		one, oneBySecond := run(1)
		four, fourBySecond := run(4)
		if one.Hits < 5000 || one.Response.Censored() == 0 || len(oneBySecond) < 13 {
			t.Fatalf("%d requests, %d censored, %d seconds: too little to compare", one.Hits, one.Response.Censored(), len(oneBySecond))
		}
		same := cmp.Options{
			cmp.Comparer(func(a, b Distribution) bool {
				x, _ := a.MarshalJSON()
				y, _ := b.MarshalJSON()
				return string(x) == string(y)
			}),
			cmpopts.EquateApprox(1e-12, 0), cmpopts.IgnoreFields(Result{}, "Started", "Generator", "MaxInFlight"),
			cmpopts.IgnoreFields(Second{}, "Peak"), // each generator has at least 1 in flight
		}
		if diff := cmp.Diff(one, four, same); diff != "" {
			t.Errorf("%s: - one generator, + four:\n%s", arrivals, diff)
		}
		if diff := cmp.Diff(oneBySecond, fourBySecond, same); diff != "" {
			t.Errorf("%s: seconds of - one generator, + four:\n%s", arrivals, diff)
		}
	}
}

// Real generators begin together, number their hits over all of them, and send setup and teardown once.
func TestGeneratorsShareALoad(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		var mu sync.Mutex
		got := map[string]int{}
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			got[r.URL.Path]++
		}))
		defer server.Close()
		plan := planFor(server.URL, 200, time.Second)
		plan.Traffic.Hits[0].Path = "/{{.run}}/{{.hit}}"
		plan.Traffic.Setup = []scenarios.Hit{{Name: "setup", Weight: 1, Path: "/setup"}}
		plan.Traffic.Teardown = []scenarios.Hit{{Name: "teardown", Weight: 1, Path: "/teardown"}}
		plan.Grace = 100 * time.Millisecond
		choose(&plan)
		asked, began := time.Now(), time.Time{}
		plan.OnStart = func(at time.Time) { began = at }
		r, err := RunTogether(t.Context(), plan, []Generator{Run, Run, Run}, 300*time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		if r.Hits != 200 || sumOf(r.Outcomes) != 200 || !r.Complete || r.Offered < 199.9 || r.Offered > 200.1 {
			t.Errorf("%d requests, %v, offered %v, complete %v", r.Hits, r.Outcomes, r.Offered, r.Complete)
		}
		if !r.Started.Equal(began) || began.Sub(asked) < 300*time.Millisecond {
			t.Errorf("asked at %v, began at %v, started %v", asked, began, r.Started)
		}
		if got["/setup"] != 1 || got["/teardown"] != 1 {
			t.Errorf("setup came %d times, teardown %d", got["/setup"], got["/teardown"])
		}
		runs := map[string]bool{}
		for path, n := range got {
			runs[strings.Split(path, "/")[1]] = true
			if n != 1 {
				t.Errorf("%s came %d times", path, n)
			}
		}
		// On a busy machine, a hit may arrive and get no reply within the grace.
		if unanswered := int64(len(got)) - 2 - r.Outcomes[OK]; len(runs) != 3 || unanswered < 0 || unanswered > r.Outcomes[unfinishedAtEnd] {
			t.Errorf("%d different requests of %d, of %d runs", len(got)-2, r.Outcomes[OK], len(runs)-2)
		}
	})
}

// A generator that does not do its part ends the others, and the reason names it alone.
func TestAGeneratorIsLost(t *testing.T) {
	place := &Remote{Place: "Pod x"}
	for name, c := range map[string]struct {
		lost func(context.Context, Plan) (Result, error)
		err  string
		says []string
	}{
		"never started": {func(context.Context, Plan) (Result, error) { return Result{}, errors.New("no node has room") },
			"load generator 2 of 3: no node has room", nil},
		"in the middle": {func(ctx context.Context, p Plan) (Result, error) {
			_, err := p.Begin(ctx)
			return Result{Remote: place, Invalid: []string{"it was killed"}}, err
		}, "<nil>", []string{"load generator 2 of 3 (Pod x): it was killed"}},
		"without a word": {func(ctx context.Context, p Plan) (Result, error) { _, err := p.Begin(ctx); return Result{}, err },
			"<nil>", []string{"load generator 2 of 3: it ended early"}},
		"log-in failed": {func(context.Context, Plan) (Result, error) {
			return Result{Complete: true, Answers: []Answer{{Hit: LoginName}}, Invalid: []string{"the load did not begin"}}, nil
		}, "<nil>", []string{"the load did not begin"}},
	} {
		t.Run(name, func(t *testing.T) {
			patient := func(ctx context.Context, p Plan) (Result, error) {
				_, _ = p.Begin(ctx)
				<-ctx.Done()
				return Result{Invalid: []string{"it was interrupted"}}, nil
			}
			r, err := RunTogether(t.Context(), planOf(constant(1, time.Hour)), []Generator{patient, c.lost, patient}, 0)
			if got := fmt.Sprint(err); got != c.err {
				t.Errorf("error %s, want %q", got, c.err)
			}
			if !slices.Equal(r.Invalid, c.says) || r.Complete || strings.Contains(strings.Join(c.says, ""), "2 of 3") != slices.Equal(r.Blamed, []int{1}) {
				t.Errorf("invalid %q, want %q; complete %v, blamed %v", r.Invalid, c.says, r.Complete, r.Blamed)
			}
		})
	}
}

// A generator that gets to know too late when to begin sends nothing twice as fast: what it missed is late.
func TestAGeneratorBeginsLate(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	late := func(ctx context.Context, p Plan) (Result, error) {
		begin := p.Begin
		p.Begin = func(ctx context.Context) (time.Time, error) {
			at, err := begin(ctx)
			sleep.For(ctx, 400*time.Millisecond)
			return at, err
		}
		return Run(ctx, p)
	}
	r, err := RunTogether(t.Context(), planFor(server.URL, 200, time.Second), []Generator{Run, late}, 0)
	if err != nil {
		t.Fatal(err)
	}
	if r.Hits != 200 || r.Outcomes[Late] < 38 {
		t.Errorf("%d requests, %v, want 40 late ones of 200", r.Hits, r.Outcomes)
	}
	blamed := regexp.MustCompile(`load generator 2 of 2: it began .* later than planned`)
	if !slices.ContainsFunc(r.Invalid, blamed.MatchString) {
		t.Errorf("invalid %q", r.Invalid)
	}
}

// A slow link is told from a service that answers some hits fast: there the quantiles of generators may differ too.
func TestAGeneratorIsBehindASlowLink(t *testing.T) {
	service := func(fast int, link time.Duration) Distribution { // of 100 hits, so many are fast
		h := newHistogram(fineDigits)
		for i := range 100 {
			took := 100 * time.Millisecond
			if i < fast {
				took = time.Millisecond
			}
			h.record(took + link)
		}
		return knownDistribution(h)
	}
	plan := planOf(constant(30, 10*time.Second))
	plan.TightestSLO = 200 * time.Millisecond
	for _, c := range []struct {
		second Distribution
		blamed []int
	}{
		{service(11, 0), nil}, {service(8, 0), nil}, {service(60, 0), nil}, {service(0, 15*time.Millisecond), nil},
		{service(10, 25*time.Millisecond), []int{1}}, {Distribution{}, nil},
	} {
		j := newJoint(plan, 3, 0)
		for i, d := range []Distribution{service(10, 0), c.second, service(10, 0)} {
			j.over(t.Context(), i, Result{Complete: true, Window: time.Second, Hits: 100, Service: d}, nil)
		}
		if r := j.result(); !slices.Equal(r.Blamed, c.blamed) {
			t.Errorf("blamed %v for %q, want %v", r.Blamed, r.Invalid, c.blamed)
		}
	}
}

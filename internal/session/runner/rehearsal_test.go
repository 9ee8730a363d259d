package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// reading is a Watching that shows a series after a while.
type reading struct {
	began  time.Time
	after  time.Duration
	series observer.Series
}

func (r reading) Series() []observer.Series {
	s := observer.Series{Target: r.series.Target, Problems: r.series.Problems}
	if time.Since(r.began) >= r.after {
		s.Samples = r.series.Samples
	}
	return []observer.Series{s}
}

func (r reading) Stop(context.Context) []observer.Series { return r.Series() }

// A mistake in the file costs one trial, without a load.
func TestRefusedHitsEndTheTrial(t *testing.T) {
	answer := loadgen.Answer{Sent: "POST /orders", Got: "401", Replied: true, Status: 401}
	loads := 0
	load := Rehearsed(func(_ context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		if !plan.Once {
			loads++
		}
		return loadgen.Result{Answers: []loadgen.Answer{answer}}, nil
	})
	plan := loadgen.Plan{Traffic: scenarios.Traffic{Hits: []scenarios.Hit{{Name: "buy"}}}}
	if _, err := load(t.Context(), plan); !errors.Is(err, ErrUnexpected) || loads != 0 {
		t.Errorf("%v after %d loads", err, loads)
	}
	answer.Status = 503 // which a limit may explain
	if _, err := load(t.Context(), plan); err != nil || loads != 1 {
		t.Errorf("%v after %d loads", err, loads)
	}
}

func TestLoadWaitsForTheFirstAnswers(t *testing.T) {
	for _, c := range []struct {
		failsFor, want time.Duration
		exits          []workload.Exit
	}{{0, 0, nil}, {7 * time.Second, 7 * time.Second, nil}, {time.Hour, scenarios.FirstWarmup, nil}, {time.Hour, 0, []workload.Exit{{}}}} {
		synctest.Test(t, func(t *testing.T) {
			ready := time.Now()
			load := AfterAnswers(func(_ context.Context, plan loadgen.Plan) (loadgen.Result, error) {
				if plan.Once {
					return loadgen.Result{Answers: []loadgen.Answer{{Expected: time.Since(ready) >= c.failsFor}}}, nil
				}
				return loadgen.Result{Started: time.Now()}, nil
			}, func() []workload.Exit { return c.exits })
			result, err := load(t.Context(), loadgen.Plan{Traffic: scenarios.Traffic{Hits: []scenarios.Hit{{Name: "buy"}}}})
			if waited := result.Started.Sub(ready); err != nil || waited != c.want {
				t.Errorf("%+v: the load began after %v: %v", c, waited, err)
			}
		})
	}
}

func TestRehearsal(t *testing.T) {
	whole := observer.Sample{CPU: new(time.Second), WorkingSet: new(scenarios.MiB), OOMKills: new(int64(0)), ThrottledPeriods: new(int64(0)),
		CPULimit: new(scenarios.MilliCPU(100)), MemoryLimit: new(scenarios.MiB)}
	blind := whole
	blind.ThrottledPeriods = nil
	free := blind
	free.CPULimit = new(scenarios.MilliCPU(0)) // no quota, so that there is no throttling to know of
	for _, c := range []struct {
		name     string
		answer   loadgen.Answer
		loadErr  error
		after    time.Duration
		sample   observer.Sample
		problems []string
		says     string // of the error; "" is none
		within   time.Duration
	}{
		{"all works", loadgen.Answer{Expected: true}, nil, 10 * time.Second, whole, nil, "", 11 * time.Second},
		{"a Pod that waits for its node", loadgen.Answer{Expected: true}, nil, 4 * time.Minute, whole, nil, "", 5 * time.Minute},
		{"no CPU limit", loadgen.Answer{Expected: true}, nil, 0, free, nil, "", time.Second},
		{"a redirect", loadgen.Answer{Sent: "GET /orders", Got: "302 /login", Replied: true, Status: 302}, nil, time.Hour, whole, nil,
			"GET /orders → 302 /login\n    A load test would measure the redirect", time.Second},
		{"a gRPC error", loadgen.Answer{Sent: "POST /shop.Orders/Add", Got: "3 INVALID_ARGUMENT no item", Replied: true, Status: 3}, nil, time.Hour, whole, nil,
			"3 INVALID_ARGUMENT no item\n    The service refuses this request", time.Second},
		{"no reply", loadgen.Answer{Sent: "GET /orders", Got: "EOF"}, nil, time.Hour, whole, nil, "the service does not answer, or fails:", time.Second},
		{"no load", loadgen.Answer{}, errors.New("no image"), time.Hour, whole, nil, "no image", time.Second},
		{"forbidden metrics", loadgen.Answer{Expected: true}, nil, time.Hour, whole, []string{"403 Forbidden"},
			"container app of Pod web-1: no sample; 403 Forbidden", errorWithin + time.Second},
		{"a source without throttling", loadgen.Answer{Expected: true}, nil, 0, blind, nil, "throttled periods; the source does not provide them", errorWithin + time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				target := observer.Target{Container: "app", Pod: observer.Pod{Name: "web-1"}}
				began := time.Now()
				err := Rehearsal{
					Traffic:   scenarios.Traffic{Hits: []scenarios.Hit{{Name: "hit"}}},
					Instances: []workload.Instance{{Target: target, Address: "10.0.0.1:80"}},
					Load: func(_ context.Context, plan loadgen.Plan) (loadgen.Result, error) {
						if !plan.Once || len(plan.Addresses) != 1 {
							t.Errorf("it sends %+v", plan)
						}
						return loadgen.Result{Answers: []loadgen.Answer{c.answer}}, c.loadErr
					},
					Watch: func(func() []observer.Target) Watching {
						return reading{time.Now(), c.after, observer.Series{Target: target, Samples: []observer.Sample{c.sample}, Problems: c.problems}}
					},
					Say: func(string) {},
				}.Run(t.Context())
				if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
					t.Errorf("error %v, want %q", err, c.says)
				}
				if took := time.Since(began); took > c.within {
					t.Errorf("it took %v, at most %v are wanted", took, c.within)
				}
			})
		})
	}
}

func TestRehearsalFallsBackToAnotherSource(t *testing.T) {
	works := observer.Series{Samples: []observer.Sample{{CPU: new(time.Second), WorkingSet: new(scenarios.MiB), OOMKills: new(int64(0)),
		CPULimit: new(scenarios.MilliCPU(0)), MemoryLimit: new(scenarios.MiB)}}}
	closed, down := observer.Series{Problems: []string{"port 10250 is closed"}}, observer.Series{Problems: []string{"Prometheus is down"}}
	for want, sources := range map[string][]observer.Series{"<nil>": {closed, works}, "Prometheus is down": {closed, down}} {
		synctest.Test(t, func(t *testing.T) {
			var told []error
			err := Rehearsal{
				Instances: []workload.Instance{{}}, Say: func(string) {},
				Watch: func(func() []observer.Target) Watching { return reading{time.Now(), 0, sources[0]} },
				FallBack: func(why error) bool {
					told, sources = append(told, why), sources[1:]
					return len(sources) > 0
				},
			}.Run(t.Context())
			if !strings.Contains(fmt.Sprint(err), want) || len(told) == 0 || !strings.Contains(told[0].Error(), "10250") {
				t.Errorf("error %v, want %s; told %v", err, want, told)
			}
		})
	}
}

// A log-in that gets no answer because the CPU limit is too low is a failure of that limit. If the service refuses it although it worked
// before, nobody knows why.
func TestNoLogInNoLoad(t *testing.T) {
	for _, c := range []struct {
		answer loadgen.Answer
		want   trial.Judgement
	}{
		{loadgen.Answer{Hit: loadgen.LoginName, Sent: "POST /login", Got: "no complete reply within 10 s"}, trial.Fail},
		{loadgen.Answer{Hit: loadgen.LoginName, Sent: "POST /login", Got: "503", Replied: true, Status: 503}, trial.Fail},
		{loadgen.Answer{Hit: loadgen.LoginName, Sent: "POST /login", Got: "401", Replied: true, Status: 401}, trial.Inconclusive},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := (&fake{sample: func(s *observer.Sample) { s.ThrottledPeriods = s.Periods }}).runner()
			r.Load = func(context.Context, loadgen.Plan) (loadgen.Result, error) {
				time.Sleep(30 * time.Second)
				return loadgen.Result{Started: time.Now(), Answers: []loadgen.Answer{c.answer}, Invalid: []string{"traffic.login failed: " + c.answer.String()}}, nil
			}
			step := trial.Step{Purpose: trial.Probe, Settings: settings, Scenario: shape.Name}
			o, err := r.RunTrial(t.Context(), step)
			if err != nil {
				t.Fatal(err)
			}
			v := trial.Judge(r.Goal, step, o)
			if v.Judgement != c.want || (v.Culprit != nil) != (c.want == trial.Fail) || v.Fix != "" || !strings.Contains(v.Why, c.answer.String()) {
				t.Errorf("%s: %+v", c.answer, v)
			}
		})
	}
}

func TestAMistakeIsNoFailureOfTheService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := (&fake{}).runner()
		r.Load = func(context.Context, loadgen.Plan) (loadgen.Result, error) {
			return loadgen.Result{}, fmt.Errorf("%w:\n  GET / → 404\n    Correct the path.", ErrUnexpected)
		}
		step := trial.Step{Purpose: trial.Begin, Settings: settings, Scenario: shape.Name}
		o, err := r.RunTrial(t.Context(), step)
		if err != nil {
			t.Fatal(err)
		}
		if v := trial.Judge(r.Goal, step, o); v.Judgement != trial.Inconclusive || v.Fix == "" || !strings.HasSuffix(v.Why, "expects: GET / → 404. Correct the path.") {
			t.Errorf("%+v", v)
		}
	})
}

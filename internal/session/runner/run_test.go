package runner

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// fake is a workload of one container, and what a trial on it sees.
type fake struct {
	apply      func(context.Context) error
	awaitReady func(context.Context) (ready bool, err error)
	// killed is when the container is killed for its memory; zero: never.
	killed time.Time
	// sample changes a sample in which nothing is wrong.
	sample func(*observer.Sample)
	// address is where it serves; empty: nowhere.
	address string
	doubts  []trial.Doubt
}

func (f *fake) Apply(ctx context.Context, _ trial.Settings, _ bool) (bool, error) {
	if f.apply == nil {
		return true, nil
	}
	return true, f.apply(ctx)
}

func (f *fake) AwaitReady(ctx context.Context) (time.Duration, bool, error) {
	if f.awaitReady == nil {
		return time.Second, true, nil
	}
	ready, err := f.awaitReady(ctx)
	return time.Second, ready, err
}

func (f *fake) Instances() []workload.Instance {
	return []workload.Instance{{Target: observer.Target{Container: "app"}, Address: cmp.Or(f.address, "127.0.0.1:1"), Restarts: len(f.Exits())}}
}

func (f *fake) Exits() []workload.Exit {
	if f.killed.IsZero() || time.Now().Before(f.killed) {
		return nil
	}
	return []workload.Exit{{Container: "app", At: f.killed, Reason: workload.OOMKilled, Code: 137}}
}

func (f *fake) Doubts() []trial.Doubt { return f.doubts }

func (f *fake) WatchPeers(context.Context) func(from, to time.Time) []trial.Peer { return nil }

func (f *fake) Close(context.Context) error { return nil }

// The limits under test, and a load of ten seconds after a warm-up of two.
var (
	limits   = scenarios.Resources{CPULimit: 500, MemoryLimit: 64 * scenarios.MiB}
	shape    = scenarios.Scenario{Name: "ramp", Warmup: 2 * time.Second, Stages: []scenarios.Stage{{From: 10, To: 10, For: 12 * time.Second}}}
	settings = trial.Settings{{Container: "app", Resources: limits}}
)

// read is one reading: half a core, never throttled, 32Mi.
func (f *fake) read(began time.Time) observer.Sample {
	up := time.Since(began)
	s := observer.Sample{
		At: time.Now(), CPU: new(up / 2), Periods: new(int64(up / (100 * time.Millisecond))), ThrottledPeriods: new(int64(0)),
		WorkingSet: new(32 * scenarios.MiB), OOMKills: new(int64(len(f.Exits()))), CPULimit: new(limits.CPULimit), MemoryLimit: new(limits.MemoryLimit),
	}
	if f.sample != nil {
		f.sample(&s)
	}
	return s
}

// offer is a generator without hits: a second of the plan takes a second, until it is over or cancelled.
func offer(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	r := loadgen.Result{Started: time.Now(), Warmup: plan.Scenario.Warmup}
	whole := plan.Scenario.Duration()
	for at := time.Duration(0); at < whole; {
		select {
		case <-ctx.Done():
			r.Window = max(0, at-r.Warmup)
			return r, nil
		case <-time.After(time.Second):
		}
		at += time.Second
		plan.OnSecond(loadgen.Second{From: at - time.Second, At: at, Warmup: at <= r.Warmup, Planned: 10, Started: 10, OK: 10})
	}
	r.Window, r.Complete = whole-r.Warmup, true
	return r, nil
}

// runner runs trials on f.
func (f *fake) runner() *Runner {
	file := scenarios.File{Scenarios: []scenarios.Scenario{shape}}
	began := time.Now()
	return &Runner{
		Workload: f, File: file, Goal: trial.NewGoal(file), Load: offer,
		Watch: func(targets func() []observer.Target) Watching {
			return observer.Start(targets(), func(observer.Target) (observer.Sample, error) { return f.read(began), nil })
		},
	}
}

// run runs one trial on f in virtual time.
func (f *fake) run(ctx context.Context) (trial.Observation, error) {
	return f.runner().RunTrial(ctx, trial.Step{Purpose: trial.Probe, Settings: settings, Scenario: shape.Name})
}

func kinds(o trial.Observation) []trial.DoubtKind {
	var all []trial.DoubtKind
	for _, d := range o.Invalid {
		all = append(all, d.Kind)
	}
	return slices.Compact(all)
}

func TestWholeTrial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, err := (&fake{}).run(t.Context())
		if err != nil || len(o.Invalid) > 0 || !o.Complete || len(o.Seconds) != 12 || o.Window != 10*time.Second {
			t.Fatalf("%v, %+v", err, o)
		}
		use := o.Containers[0]
		if use.CPU == nil || *use.CPU < 0.49 || *use.CPU > 0.51 || *use.WorkingSet != 32*scenarios.MiB || use.CPULimit != 500 {
			t.Errorf("use %+v", use)
		}
		if cpu := o.Seconds[5].Containers[0].CPU; cpu == nil || *cpu < 0.49 || *cpu > 0.51 {
			t.Errorf("the sixth second has a CPU usage of %v, want 0.5", cpu)
		}
	})
}

// What could not be read is missing, and nothing is said of how it differs.
func TestLimitsUnknown(t *testing.T) {
	for name, c := range map[string]struct {
		sample func(*observer.Sample)
		want   []trial.DoubtKind
	}{
		"unreadable":       {func(s *observer.Sample) { s.CPULimit, s.MemoryLimit = nil, nil }, []trial.DoubtKind{trial.CountersMissing}},
		"another CPU":      {func(s *observer.Sample) { s.CPULimit = new(scenarios.MilliCPU(400)) }, []trial.DoubtKind{trial.SettingsDiffer}},
		"another memory":   {func(s *observer.Sample) { s.MemoryLimit = new(63 * scenarios.MiB) }, []trial.DoubtKind{trial.SettingsDiffer}},
		"no memory limit":  {func(s *observer.Sample) { s.MemoryLimit = new(scenarios.Bytes(0)) }, []trial.DoubtKind{trial.SettingsDiffer}},
		"rounded to pages": {func(s *observer.Sample) { s.MemoryLimit = new(64*scenarios.MiB - 4*scenarios.KiB) }, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o, err := (&fake{sample: c.sample}).run(t.Context())
				if err != nil || !slices.Equal(kinds(o), c.want) {
					t.Errorf("%v, doubts %+v, want %v", err, o.Invalid, c.want)
				}
			})
		})
	}
}

// A kill ends the load at the next second, and is one kill however often it was asked about.
func TestKillEndsTrial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{killed: time.Now().Add(4500 * time.Millisecond)}
		o, err := f.run(t.Context())
		if err != nil || o.Stopped == "" || o.Complete || len(o.Seconds) > 6 {
			t.Fatalf("%v, stopped %q after %d seconds, want before the seventh", err, o.Stopped, len(o.Seconds))
		}
		if len(o.Kills) != 1 || o.Kills[0].Kind != trial.OOMKill || o.Containers[0].Restarts != 1 {
			t.Errorf("kills %+v, use %+v", o.Kills, o.Containers[0])
		}
	})
}

// A real load that is stopped between two seconds: no row of it tells a rate that nobody offered, and none loses a hit.
func TestStoppedLoadKeepsItsRates(t *testing.T) {
	failing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) }))
	defer failing.Close()
	f := &fake{address: strings.TrimPrefix(failing.URL, "http://")}
	r := f.runner()
	r.Load = loadgen.Run
	r.File.Traffic = scenarios.Traffic{Protocol: scenarios.HTTP1, Timeout: time.Second, MaxInFlight: 100,
		Hits: []scenarios.Hit{{Name: "any", Method: http.MethodGet, Path: "/", Weight: 1}}}
	r.File.Scenarios = []scenarios.Scenario{{Name: shape.Name, Stages: []scenarios.Stage{{From: 200, To: 200, For: time.Minute}}}}
	r.File.SLOs = []scenarios.SLO{{Metric: metric.ErrorRatio, Strict: true, Value: 0.01, Text: "errors < 1%"}}
	r.Goal = trial.NewGoal(r.File)
	o, err := r.RunTrial(t.Context(), trial.Step{Purpose: trial.Probe, Settings: settings, Scenario: shape.Name})
	if err != nil || o.Stopped == "" || o.Complete {
		t.Fatalf("%v, stopped %q", err, o.Stopped)
	}
	planned, before := 0.0, time.Duration(0)
	for _, s := range o.Seconds {
		planned += s.Offered * (s.At - before).Seconds()
		before = s.At
		if s.Offered > 210 {
			t.Errorf("%.0f requests/s offered in the row up to %v, where 200 were planned", s.Offered, s.At)
		}
	}
	if want := o.Load.Hits + o.Load.Late; math.Round(planned) != float64(want) {
		t.Errorf("the rows hold %.2f requests, the load %d", planned, want)
	}
}

// slowly is a source with a sample every ten seconds of its own.
type slowly struct{ *observer.Watch }

func (s slowly) Series() []observer.Series { return thin(s.Watch.Series()) }

func (s slowly) Stop(ctx context.Context) []observer.Series { return thin(s.Watch.Stop(ctx)) }

func thin(all []observer.Series) []observer.Series {
	for i := range all {
		all[i].Every, all[i].Source = 10*time.Second, "a kubelet"
		var kept []observer.Sample
		for j := 5; j < len(all[i].Samples); j += 10 {
			kept = append(kept, all[i].Samples[j])
		}
		all[i].Samples = kept
	}
	return all
}

// A load that is lost ends once the counters can be read that tell why: not before there are two samples in its window.
func TestLostLoadWaitsForCounters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{}
		r := f.runner()
		r.File.Scenarios[0].Stages = []scenarios.Stage{{From: 10, To: 10, For: time.Minute}}
		r.File.SLOs = []scenarios.SLO{{Metric: metric.ErrorRatio, Strict: true, Value: 0.01, Text: "errors < 1%"}}
		r.Goal = trial.NewGoal(r.File)
		r.Load = func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
			seconds := plan.OnSecond
			plan.OnSecond = func(s loadgen.Second) {
				s.OK, s.Failed = 0, s.Started
				seconds(s)
			}
			return offer(ctx, plan)
		}
		watch := r.Watch
		r.Watch = func(targets func() []observer.Target) Watching { return slowly{watch(targets).(*observer.Watch)} }
		o, err := r.RunTrial(t.Context(), trial.Step{Purpose: trial.Probe, Settings: settings, Scenario: shape.Name})
		if err != nil || o.Stopped == "" || o.Complete || slices.Contains(kinds(o), trial.CountersMissing) {
			t.Fatalf("%v, stopped %q, doubts %v", err, o.Stopped, o.Invalid)
		}
		if n := len(o.Seconds); n < 14 || n > 18 || o.Containers[0].CPU == nil {
			t.Errorf("it ended after %d seconds with a CPU usage of %v: want it soon after the second sample of the window", n, o.Containers[0].CPU)
		}
	})
}

func TestNeverReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{awaitReady: func(context.Context) (bool, error) { time.Sleep(3 * time.Second); return false, nil }}
		o, err := f.run(t.Context())
		if err != nil || !o.NeverReady || o.Load != nil || o.Startup != nil {
			t.Errorf("%v, %+v", err, o)
		}
	})
}

// starving is a container at its memory limit that reads a quarter of it back each second.
func starving(began time.Time) func(*observer.Sample) {
	return func(s *observer.Sample) {
		s.WorkingSet, s.Peak = new(60*scenarios.MiB), new(limits.MemoryLimit)
		s.Refaults = new(int64(time.Since(began).Seconds() * 16 * 1024))
	}
}

// A start that only reads its own pages back is not waited for until its time is up. How it ends is up to the workload.
func TestStarvedStart(t *testing.T) {
	for name, c := range map[string]struct {
		sample func(began time.Time) func(*observer.Sample)
		ends   func(context.Context) (ready bool, err error)
		want   func(o trial.Observation, v trial.Verdict, took time.Duration, err error) bool
	}{
		"it waits": {starving, func(ctx context.Context) (bool, error) { return false, ctx.Err() },
			func(o trial.Observation, v trial.Verdict, took time.Duration, err error) bool {
				return err == nil && o.NeverReady && o.Stopped != "" && v.Mode == trial.Thrashing && took <= 7*time.Second && o.Window == took
			}},
		"Ready at the last moment": {starving, func(context.Context) (bool, error) { return true, nil },
			func(o trial.Observation, _ trial.Verdict, _ time.Duration, err error) bool {
				return err == nil && !o.NeverReady && o.Stopped == "" && o.Complete
			}},
		"something broke": {starving, func(context.Context) (bool, error) { return false, errors.New("no such object") },
			func(_ trial.Observation, _ trial.Verdict, _ time.Duration, err error) bool { return err != nil }},
		"it has room": {func(time.Time) func(*observer.Sample) { return nil }, func(context.Context) (bool, error) { return false, nil },
			func(o trial.Observation, _ trial.Verdict, took time.Duration, err error) bool {
				return err == nil && o.NeverReady && o.Stopped == "" && took == 30*time.Second
			}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				f := &fake{sample: c.sample(began), awaitReady: func(ctx context.Context) (bool, error) {
					select {
					case <-ctx.Done():
					case <-time.After(30 * time.Second):
					}
					return c.ends(ctx)
				}}
				r := f.runner()
				step := trial.Step{Purpose: trial.Probe, Settings: settings, Scenario: shape.Name}
				o, err := r.RunTrial(t.Context(), step)
				took := time.Since(began)
				if v := trial.Judge(r.Goal, step, o); !c.want(o, v, took, err) {
					t.Errorf("after %v: error %v, %+v, %+v", took, err, v, o)
				}
			})
		})
	}
}

// An interrupt is no failure of the service, whenever it comes; an instrument that breaks is an error.
func TestInterrupted(t *testing.T) {
	for name, after := range map[string]time.Duration{"waiting": time.Second, "under load": 8 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), after)
				defer cancel()
				f := &fake{awaitReady: func(ctx context.Context) (bool, error) {
					select {
					case <-ctx.Done():
						return false, ctx.Err()
					case <-time.After(3 * time.Second):
						return true, nil
					}
				}}
				o, err := f.run(ctx)
				if err != nil || o.NeverReady || !slices.Contains(kinds(o), trial.StoppedByUser) {
					t.Errorf("%v, never ready %v, doubts %+v", err, o.NeverReady, o.Invalid)
				}
			})
		})
	}
	f := &fake{apply: func(ctx context.Context) error { return errors.Join(errors.New("no space"), ctx.Err()) }}
	if _, err := f.run(t.Context()); err == nil {
		t.Error("settings that could not be applied are no error")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if o, err := f.run(ctx); err != nil || !slices.Contains(kinds(o), trial.StoppedByUser) {
		t.Errorf("interrupted while applying: %v, %+v", err, o)
	}
}

// Under the systemd cgroup driver runc rounds a quota up to the next 10m. Such a trial is judged, and says what was in force.
func TestQuotaRoundedUpByTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		step := trial.Step{Purpose: trial.Validate, Settings: settings.With(trial.Limit{Container: "app", Resource: trial.CPU}, 625), Scenario: shape.Name}
		for inForce, void := range map[scenarios.MilliCPU]bool{630: false, 640: true, 620: true} {
			f := &fake{sample: func(s *observer.Sample) { s.CPULimit = &inForce }}
			o, err := f.runner().RunTrial(t.Context(), step)
			if err != nil || o.Has(trial.SettingsDiffer) != void {
				t.Errorf("%v in force: %v, %v", inForce, err, o.Invalid)
			}
			said := strings.Join(trial.Caveats(trial.Trial{Step: step, Observation: o}), "")
			if strings.Contains(said, "ran with a CPU limit of 630m") == void {
				t.Errorf("%v in force: %q", inForce, said)
			}
		}
	})
}

func TestATrialGoesOnUntilMemoryHasSettled(t *testing.T) {
	for _, c := range []struct {
		name        string
		fillsFor    time.Duration
		least, most time.Duration
		settled     bool
	}{
		{"flat", 0, 20 * time.Second, 20 * time.Second, true},
		{"fills for 40 s", 40 * time.Second, 40 * time.Second, 150 * time.Second, true},
		{"leaks", time.Hour, 3 * time.Minute, 3 * time.Minute, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			r := (&fake{sample: func(s *observer.Sample) {
				*s.WorkingSet += scenarios.Bytes(min(time.Since(began), c.fillsFor).Seconds() * float64(150*scenarios.KiB))
			}}).runner()
			var last Progress
			r.Progress = func(p Progress) {
				if p.Phase == Loading {
					last = p
				}
			}
			step := trial.Step{Purpose: trial.Confirm, Settings: settings, Scenario: shape.Name, Rate: 10, For: 20 * time.Second,
				Settle: &trial.Settle{Most: 3 * time.Minute}}
			o, err := r.RunTrial(t.Context(), step)
			if err != nil || len(o.Invalid) > 0 || !o.Complete || o.Settled != c.settled || o.Window < c.least || o.Window > c.most || o.Planned != o.Warmup+o.Window {
				t.Errorf("%s: %v, %v, complete %v, settled %v after %v of %v", c.name, err, o.Invalid, o.Complete, o.Settled, o.Window, o.Planned)
			}
			if told := strings.Contains(last.GoesOn, "the memory of app grows") && last.Planned == 182*time.Second; told != (c.fillsFor > 0) {
				t.Errorf("%s: it goes on to %v because %q", c.name, last.Planned, last.GoesOn)
			}
		})
	}
}

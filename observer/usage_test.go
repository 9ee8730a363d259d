package observer

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

var start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// after is the instant that many seconds after start.
func after(seconds float64) time.Time {
	return start.Add(time.Duration(seconds * float64(time.Second)))
}

// steady is a container that uses 0.25 cores, is throttled in 2 of 10 periods a second and grows by 1 MiB a second,
// sampled once a second from start for that many seconds.
func steady(seconds int) Series {
	s := Series{Target: Target{Container: "app", Replica: 1}}
	for i := range seconds + 1 {
		n := int64(i)
		s.Samples = append(s.Samples, Sample{
			At: after(float64(i)), CPU: new(time.Second + time.Duration(i)*250*time.Millisecond),
			Periods: new(10 * n), ThrottledPeriods: new(2 * n), ThrottledTime: new(time.Duration(i) * 30 * time.Millisecond),
			Usage: mib(50 + n), WorkingSet: mib(40 + n), Anon: mib(30 + n), File: mib(10), MappedFile: mib(5), Peak: mib(60 + n),
			OOMKills: new(int64(1)), LimitHits: new(3 * n), Refaults: new(4 * n),
			CPUStall: new(time.Duration(i) * 100 * time.Millisecond), MemoryStall: new(time.Duration(0)),
			CPULimit: new(scenarios.MilliCPU(300)), MemoryLimit: mib(100),
		})
	}
	return s
}

func mib(n int64) *scenarios.Bytes { return new(scenarios.Bytes(n) * scenarios.MiB) }

// The newest samples that span 5 s, and nothing of an instance that is gone.
func TestNewest(t *testing.T) {
	s := steady(15)
	use, span, ok := Newest(s, 5*time.Second)
	if !ok || span != 5*time.Second || *use.Refaults != 20 || *use.WorkingSet != *mib(55) || *use.MemoryPeak != *mib(75) || use.MemoryLimit != *mib(100) {
		t.Errorf("%v over %v: %+v", ok, span, use)
	}
	for i := 12; i < len(s.Samples); i++ {
		s.Samples[i].Instance++
	}
	if _, span, ok := Newest(s, 5*time.Second); ok || span != 3*time.Second {
		t.Errorf("3 s after a restart: %v over %v", ok, span)
	}
	if _, _, ok := Newest(Series{}, time.Second); ok {
		t.Error("no samples have a newest second")
	}
	s = steady(15)
	s.Samples = []Sample{s.Samples[0], s.Samples[12]} // as a kubelet has them
	if use, span, ok := Newest(s, 5*time.Second); !ok || span != 12*time.Second || *use.Refaults != 48 {
		t.Errorf("12 s apart: %v over %v: %+v", ok, span, use)
	}
}

// Seconds 2 to 12 of a steady 15: every figure by hand.
func TestUse(t *testing.T) {
	got, problems := Use(steady(15), after(2), after(12), true)
	if len(problems) > 0 {
		t.Error(problems)
	}
	want := trial.ContainerUse{
		Container: "app", Replica: 1, CPULimit: 300, MemoryLimit: 100 * scenarios.MiB,
		CPU: new(0.25), CPUP95: new(0.25), CPUMax: new(0.25), // 250 ms each second
		Periods: new(int64(100)), ThrottledPeriods: new(int64(20)), ThrottledTime: new(300 * time.Millisecond),
		WorkingSet: mib(52), AnonPeak: mib(42), FilePeak: mib(10), MappedFile: mib(5), // at second 12
		MemoryPeak: mib(75), // at the end of the series
		Refaults:   new(int64(40)), LimitHits: new(int64(30)),
		CPUStall: new(0.1), MemoryStall: new(0.0), // 100 ms each second
		OOMKills: new(int64(1)), // since the start of a fresh container
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("−want +got:\n%s", diff)
	}
	if got, _ := Use(steady(15), after(2), after(12), false); *got.OOMKills != 0 {
		t.Errorf("%d OOM kills since the first sample, want 0", *got.OOMKills)
	}
}

// What is not known is nil. It is a problem if a verdict needs it.
func TestUseOfUnknown(t *testing.T) {
	for _, test := range []struct {
		name    string
		change  func(*Sample)
		from    float64 // of the window, which ends at 12
		problem string  // empty: none
		unknown func(trial.ContainerUse) bool
	}{
		{"no CPU time", func(s *Sample) { s.CPU = nil }, 2, "CPU time could not be read",
			func(u trial.ContainerUse) bool { return u.CPU == nil && u.CPUMax == nil && u.Periods != nil }},
		{"no periods under a limit", func(s *Sample) { s.Periods = nil }, 2, "periods could not be read",
			func(u trial.ContainerUse) bool { return u.Periods == nil && u.ThrottledRatio() == nil }},
		{"no limit, so no periods", func(s *Sample) { s.Periods, s.ThrottledPeriods, *s.CPULimit = nil, nil, 0 }, 2, "",
			func(u trial.ContainerUse) bool { return u.Periods == nil && u.CPULimit == 0 }},
		{"no OOM kills", func(s *Sample) { s.OOMKills = nil }, 2, "OOM kills could not be read",
			func(u trial.ContainerUse) bool { return u.OOMKills == nil }},
		{"no working set", func(s *Sample) { s.WorkingSet = nil }, 2, "working set could not be read",
			func(u trial.ContainerUse) bool { return u.WorkingSet == nil && u.AnonPeak != nil }},
		{"no limits", func(s *Sample) { s.CPULimit, s.MemoryLimit = nil, nil }, 2, "CPU limit could not be read",
			func(u trial.ContainerUse) bool { return u.CPU != nil }},
		{"no pressure, peak or refaults", func(s *Sample) { s.CPUStall, s.MemoryStall, s.Peak, s.Refaults = nil, nil, nil, nil }, 2, "",
			func(u trial.ContainerUse) bool {
				return u.CPUStall == nil && u.MemoryStall == nil && u.MemoryPeak == nil && u.Refaults == nil
			}},
		{"sampling began late", func(*Sample) {}, -4, "no sample within 2s of the window's start",
			func(u trial.ContainerUse) bool { return u.CPU == nil && u.WorkingSet == nil && u.OOMKills != nil }},
	} {
		t.Run(test.name, func(t *testing.T) {
			series := steady(15)
			for i := range series.Samples {
				test.change(&series.Samples[i])
			}
			u, problems := Use(series, after(test.from), after(12), true)
			if text := strings.Join(problems, "\n"); (text == "") != (test.problem == "") || !strings.Contains(text, test.problem) {
				t.Errorf("problems %q, want %q", text, test.problem)
			}
			if !test.unknown(u) {
				t.Errorf("use %+v", u)
			}
		})
	}
}

func TestUseOfACounterThatWentBackwards(t *testing.T) {
	series := steady(15)
	for i := 8; i <= 15; i++ { // the container was replaced
		*series.Samples[i].CPU -= 2 * time.Second
		*series.Samples[i].Periods -= 70
	}
	u, problems := Use(series, after(2), after(12), true)
	text := strings.Join(problems, "\n")
	for _, want := range []string{"container app of replica 1: CPU time went backwards", "periods went backwards, from 70 to 10"} {
		if !strings.Contains(text, want) {
			t.Errorf("problems %q do not say %q", text, want)
		}
	}
	if u.CPU != nil || u.CPUMax != nil || u.Periods != nil {
		t.Errorf("CPU %v, periods %v from a lost counter", u.CPU, u.Periods)
	}
}

func TestUseOfNothing(t *testing.T) {
	u, problems := Use(Series{Target: Target{Container: "app"}, Problems: []string{"connection refused"}}, start, after(10), true)
	if u.CPU != nil || u.OOMKills != nil || u.WorkingSet != nil || !strings.Contains(strings.Join(problems, "\n"), "connection refused") {
		t.Errorf("use %+v, problems %q", u, problems)
	}
}

func TestSecondCountsTheKillsOfEarlierInstances(t *testing.T) {
	series := steady(9)
	for i, kills := range []int64{2, 2, 3, 0, 0, 1, 0, 0, 0} {
		series.Samples[i].Instance, series.Samples[i].OOMKills = i/3, &kills
	}
	for at, want := range map[float64]int64{1: 0, 2: 1, 4: 1, 5: 2, 8: 2} {
		if got := Second(series, after(at)).OOMKills; got == nil || *got != want {
			t.Errorf("second %g: the kills are %v, want %d", at, got, want)
		}
	}
}

func BenchmarkSecondsOfADay(b *testing.B) {
	series := steady(24 * 60 * 60)
	for b.Loop() {
		for _, s := range series.Samples {
			Second(series, s.At)
		}
	}
}

func TestSecond(t *testing.T) {
	series := steady(5)
	got := Second(series, after(3.2))
	want := trial.ContainerSecond{CPU: new(0.25), Throttled: new(0.2), Memory: mib(43), Anonymous: mib(33), OOMKills: new(int64(0))}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("−want +got:\n%s", diff)
	}
	for _, at := range []float64{-2, 0, 8} {
		if diff := cmp.Diff(trial.ContainerSecond{}, Second(series, after(at))); diff != "" {
			t.Errorf("at %g: −want +got:\n%s", at, diff)
		}
	}
}

func TestStartUp(t *testing.T) {
	cpu, throttled := StartUp(steady(5), after(1.9))
	if cpu == nil || *cpu != 1.5 || throttled == nil || *throttled != 0.2 { // 1 s + 2 × 250 ms; 4 of 20
		t.Errorf("CPU %v, throttled %v, want 1.5 and 0.2", cpu, throttled)
	}
	if cpu, throttled := StartUp(steady(5), after(20)); cpu != nil || throttled != nil {
		t.Errorf("CPU %v, throttled %v without a sample near", cpu, throttled)
	}
}

func TestRates(t *testing.T) {
	// One second each: 0.1, 0.2, … 2.0 cores.
	samples := []Sample{{At: start, CPU: new(time.Duration(0))}}
	for i := range 20 {
		before := samples[i]
		samples = append(samples, Sample{At: before.At.Add(time.Second), CPU: new(*before.CPU + time.Duration(i+1)*100*time.Millisecond)})
	}
	p95, most := rates(samples)
	if math.Abs(*p95-1.9) > 1e-9 || math.Abs(*most-2) > 1e-9 {
		t.Errorf("p95 %g, max %g, want 1.9 and 2", *p95, *most)
	}
	// A last sample that came at once makes no rate of its own.
	last := samples[20]
	p95, most = rates(append(samples, Sample{At: last.At.Add(time.Millisecond), CPU: new(*last.CPU + time.Second)}))
	if *most > 2.01 || *p95 > 2 {
		t.Errorf("p95 %g, max %g with a sample 1 ms after another", *p95, *most)
	}
	if p95, most := rates(samples[:1]); p95 != nil || most != nil {
		t.Errorf("p95 %v, max %v of one sample", p95, most)
	}
}

// slow is a source's series at its own pace: half a core, one period in ten throttled; each sample is second, instance.
func slow(samples ...[2]float64) Series {
	s := Series{Target: Target{Container: "app"}, Every: 20 * time.Second, Source: "kubelet"}
	born := map[int]float64{0: 0}
	for _, x := range samples {
		instance := int(x[1])
		if _, known := born[instance]; !known {
			born[instance] = x[0] - 5 // each later one began 5 s before its first sample
		}
		up := x[0] - born[instance]
		s.Samples = append(s.Samples, Sample{
			At: after(x[0]), Instance: instance, CPU: new(time.Duration(up * float64(time.Second) / 2)),
			Periods: new(int64(10 * up)), ThrottledPeriods: new(int64(up)), WorkingSet: mib(32), Peak: mib(40), OOMKills: new(int64(0)),
		})
	}
	return s
}

func TestWindowInside(t *testing.T) {
	for _, c := range []struct {
		name    string
		series  Series
		from    float64
		to      float64
		problem string
		periods int64
	}{
		{"samples before and after do not count", slow([2]float64{5}, [2]float64{15}, [2]float64{30}, [2]float64{50}, [2]float64{65}), 10, 60, "", 350},
		{"just two", slow([2]float64{15}, [2]float64{30}), 10, 40, "", 150},
		{"one is none", slow([2]float64{5}, [2]float64{15}, [2]float64{65}), 10, 60, "1 samples inside the window of 50s, want 2 or more: kubelet has one every 20s or less", 0},
		{"it began late", slow([2]float64{45}, [2]float64{55}), 10, 60, "kubelet has no sample for 35s from the window's start", 0},
		{"it ended early", slow([2]float64{15}, [2]float64{25}), 10, 60, "kubelet has no sample for 35s before the window's end", 0},
		// 15 → 30 is 150 periods, and the second instance had run 5 s and then 20 s: 250.
		{"a restart between", slow([2]float64{15}, [2]float64{30}, [2]float64{40, 1}, [2]float64{60, 1}), 10, 60, "", 400},
	} {
		t.Run(c.name, func(t *testing.T) {
			u, problems := Use(c.series, after(c.from), after(c.to), true)
			text := strings.Join(problems, "\n")
			if c.problem == "" && strings.Contains(text, "window") || !strings.Contains(text, c.problem) {
				t.Fatalf("problems %q, want %q", text, c.problem)
			}
			if c.problem != "" {
				return
			}
			if u.CPU == nil || *u.CPU != 0.5 {
				t.Errorf("CPU %v, want 0.5 cores", u.CPU)
			}
			grown, err := increase(mustWindow(t, c.series, c.from, c.to), periods, "periods")
			if err != nil || *grown != c.periods {
				t.Errorf("%d periods (%v), want %d", *grown, err, c.periods)
			}
			if restarted := len(instances(c.series.Samples)) > 1; restarted != (u.MemoryPeak == nil) {
				t.Errorf("memory peak %v where the container restarted: %v", u.MemoryPeak, restarted)
			}
		})
	}
}

// The Pod's counters go on when a container restarts; those of the container begin at 0 again.
func TestPodThrottlingAcrossARestart(t *testing.T) {
	s := slow([2]float64{10}, [2]float64{20}, [2]float64{31, 1}, [2]float64{40, 1})
	for i, pod := range []int64{100, 200, 210, 300} {
		s.Samples[i].CPULimit = new(scenarios.MilliCPU(500))
		s.Samples[i].PodPeriods, s.Samples[i].PodThrottledPeriods = new(pod), new(pod)
	}
	u, _ := Use(s, after(10), after(40), true)
	if u.Periods == nil {
		t.Fatal("no periods")
	}
	if *u.Periods != 200 {
		t.Errorf("%d periods of the Pod, want 300 − 100 = 200", *u.Periods)
	}
}

func mustWindow(t *testing.T, s Series, from, to float64) []Sample {
	t.Helper()
	samples, err := window(s, after(from), after(to))
	if err != nil {
		t.Fatal(err)
	}
	return samples
}

// The kills of each instance add up; the counter of a new one begins at 0.
func TestOOMKillsOfInstances(t *testing.T) {
	s := slow([2]float64{10}, [2]float64{20}, [2]float64{30, 1}, [2]float64{40, 1})
	for i, n := range []int64{1, 2, 1, 1} {
		s.Samples[i].OOMKills = new(n)
	}
	for fresh, want := range map[bool]int64{true: 3, false: 2} {
		if u, _ := Use(s, after(0), after(50), fresh); u.OOMKills == nil || *u.OOMKills != want {
			t.Errorf("fresh %v: %v OOM kills, want %d", fresh, u.OOMKills, want)
		}
		if kills := Classify(nil, []Series{s}, fresh, start); len(kills) != int(want) {
			t.Errorf("fresh %v: %d kills, want %d", fresh, len(kills), want)
		}
	}
}

// The Pod's own quota can hold back a container that is within its own: the larger ratio counts.
func TestThrottledByThePod(t *testing.T) {
	s := slow([2]float64{10}, [2]float64{30}, [2]float64{50})
	for i := range s.Samples {
		s.Samples[i].PodPeriods, s.Samples[i].PodThrottledPeriods = new(int64(100*i)), new(int64(50*i))
		s.Samples[i].CPULimit = new(scenarios.MilliCPU(300))
	}
	if u, _ := Use(s, after(0), after(60), true); *u.ThrottledRatio() != 0.5 {
		t.Errorf("throttled ratio %v, want the Pod's 0.5", *u.ThrottledRatio())
	}
}

// A second has figures only if a sample was taken in it.
func TestSecondAtTheSourcesPace(t *testing.T) {
	s := slow([2]float64{10}, [2]float64{29.5})
	if c := Second(s, after(30)); c.CPU == nil || *c.CPU != 0.5 || c.Memory == nil {
		t.Errorf("the second of the sample: %+v", c)
	}
	for _, at := range []float64{10, 29, 31} {
		if c := Second(s, after(at)); c.CPU != nil || c.Memory != nil {
			t.Errorf("second %g: %+v, want nothing", at, c)
		}
	}
}

func TestMetricsUse(t *testing.T) {
	s := slow([2]float64{10}, [2]float64{30})
	for _, at := range []float64{20, 40, 55, 70} { // the first begins before the window, the last ends after it
		s.Metrics = append(s.Metrics, MetricsSample{At: after(at), Window: 15 * time.Second, CPU: at / 100, WorkingSet: *mib(int64(at))})
	}
	u, _ := Use(s, after(10), after(60), true)
	if m := u.MetricsServer; m == nil || m.Samples != 2 || math.Abs(m.CPU-0.475) > 1e-9 || m.CPUMax != 0.55 || m.WorkingSet != *mib(55) || m.Window != 15*time.Second {
		t.Errorf("%+v", m)
	}
	if u, _ := Use(s, after(10), after(21), true); u.MetricsServer != nil {
		t.Errorf("%+v, want nothing", u.MetricsServer)
	}
}

// The kernel's high-water mark stays with the replicas, so it may be an earlier trial's.
func TestPeakIsThisTrialsOwn(t *testing.T) {
	mark := func(mib scenarios.Bytes) Sample { return Sample{Peak: new(mib * scenarios.MiB)} }
	for _, c := range []struct {
		name        string
		first, last Sample
		fresh       bool
		want        scenarios.Bytes // 0: not known
	}{
		{"fresh", mark(10), mark(77), true, 77},
		{"fresh, reached at once", mark(77), mark(77), true, 77},
		{"risen", mark(77), mark(90), false, 90},
		{"an earlier trial's", mark(154), mark(154), false, 0},
		{"not read at first", Sample{}, mark(154), false, 0},
		{"not read at last", mark(77), Sample{}, true, 0},
	} {
		got := peakOf(c.first, c.last, c.fresh)
		if (got == nil) != (c.want == 0) || got != nil && *got != c.want*scenarios.MiB {
			t.Errorf("%s: got %v, want %d MiB", c.name, got, c.want)
		}
	}
}

// A container that was killed at once leaves no window, but its limits were read, and a verdict needs them.
func TestLimitsWithoutWindow(t *testing.T) {
	at := time.Now()
	series := Series{Samples: []Sample{{At: at, OOMKills: new(int64(1)), CPULimit: new(scenarios.MilliCPU(100)), MemoryLimit: new(50 * scenarios.MiB)}}}
	use, problems := Use(series, at, at.Add(10*time.Second), true)
	if use.CPULimit != 100 || use.MemoryLimit != 50*scenarios.MiB || *use.OOMKills != 1 {
		t.Errorf("limits %v and %v, kills %v", use.CPULimit, use.MemoryLimit, use.OOMKills)
	}
	if len(problems) == 0 {
		t.Error("a missing window is no problem")
	}
}

package live

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mib, day, week = 1 << 20, 24 * time.Hour, 7 * 24 * time.Hour

var (
	appCPU    = trial.Limit{Container: "app", Resource: trial.CPU}
	appMemory = trial.Limit{Container: "app", Resource: trial.Memory}
	jvmHeap   = trial.Heap{Container: "app", Share: 0.75, SmallShare: 0.5, Fillable: true}
)

// valuesOf has 1 CPU, and half the limit as its memory request.
func valuesOf(limit scenarios.Bytes) trial.Settings {
	r := scenarios.Resources{CPURequest: 1000, MemoryRequest: limit * mib / 2, MemoryLimit: limit * mib}
	return trial.Settings{{Container: "app", Resources: r}}
}

func memory(kind trial.LiveKind, amount int64, covers time.Duration) trial.LiveUse {
	return trial.LiveUse{Limit: appMemory, Kind: kind, Amount: amount * mib, Covers: covers, Source: "it"}
}

func harm(kind trial.LiveKind, amount int64, ago time.Duration) trial.LiveUse {
	use := memory(kind, amount, 0)
	use.Ago = ago
	return use
}

// step is a reading, or something that is known of the workload.
type step func(*Evidence)

func metrics(millicores, workingSet int64, age time.Duration) step {
	cpu := trial.LiveUse{Limit: appCPU, Kind: trial.LiveUsage, Amount: millicores, Covers: age}
	return func(e *Evidence) { e.AddMetrics([]trial.LiveUse{cpu, memory(trial.LiveUsage, workingSet, age)}, nil) }
}

func kernel(uses ...trial.LiveUse) step { return func(e *Evidence) { e.AddKernel(uses, nil) } }
func known(uses ...trial.LiveUse) step  { return func(e *Evidence) { e.Add(uses...) } }

func peak(amount int64, covers time.Duration) step {
	return kernel(memory(trial.LivePeak, amount, covers))
}

func vpa(target int64, age time.Duration) step {
	past := Past{VPAs: []VPA{{Age: age, Targets: map[string]int64{"app": target * mib}}}}
	return func(e *Evidence) { e.AddPast(past) }
}

func counters(data, size int64, age time.Duration) step {
	return func(e *Evidence) {
		e.AddHeaps([]Heap{{Container: "app", Data: data * mib, Size: size * mib, Covers: age, Source: "it"}}, nil)
	}
}

func uncollected(pod string, size int64) step {
	h := Heap{Container: "app", Data: size * mib, Size: size * mib, Covers: week, Source: pod, Uncollected: true}
	return func(e *Evidence) { e.AddHeaps([]Heap{h}, nil) }
}

func runs(h trial.Heap) step {
	return func(e *Evidence) {
		e.AddTrial(trial.Observation{Programs: []trial.Program{{Container: "app", Heap: &h}}})
	}
}

func recorded(workingSet int64) step {
	return demands(Demand{LiveUse: memory(trial.LiveUsage, workingSet, week)})
}

func demands(all ...Demand) step {
	return func(e *Evidence) { e.AddPast(Past{History: History{Demands: all}}) }
}

func copyHeld(amount float64) step {
	return func(e *Evidence) { e.AddTrial(soakThatUsed(1, amount*mib)[0].Observation) }
}

func old(e *Evidence)       { e.HasPast = true }
func assumed(e *Evidence)   { e.Assumed = true }
func ignored(e *Evidence)   { e.Ignored = true }
func noMetrics(e *Evidence) { e.AddMetrics(nil, errors.New("no metrics-server")) }
func cronJob(e *Evidence)   { e.Goal.Job, e.Deployed = &scenarios.Job{}, false }

// after has today's memory limit of 1Gi.
func after(steps ...step) *Evidence {
	limits := []trial.Searched{{Limit: appCPU, Max: 4000}, {Limit: appMemory, Max: 4096 * mib}}
	e := New(Workload{Deployed: true, Goal: trial.Goal{Before: valuesOf(1024), Limits: limits}})
	e.Goal.Tuning.Headroom = scenarios.Headroom{CPU: 0.2, Memory: 0.2}
	for _, step := range steps {
		step(e)
	}
	return e
}

// facts are in millicores or Mi, by kind; that of CPU begins with "cpu".
type facts map[string]int64

func (f facts) with(more facts) facts {
	all := maps.Clone(f)
	maps.Copy(all, more)
	return all
}

func factsIn(e *Evidence) facts {
	all := facts{}
	for _, use := range e.Facts() {
		if use.Resource == trial.CPU {
			all["cpu "+string(use.Kind)] = use.Amount
		} else {
			all[string(use.Kind)] = use.Amount / mib
		}
	}
	return all
}

func TestWhatProductionTellsThePolicy(t *testing.T) {
	calm, usual := metrics(70, 50, week), facts{"cpu usage": 70, "usage": 50, "held": 50}
	spike := func(e *Evidence) {
		calm(e)
		metrics(900, 392, week)(e)
		metrics(90, 60, week)(e)
	}
	fullJVM, full := metrics(70, 800, week), facts{"cpu usage": 70, "usage": 800, "held": 800, "peak": 820}
	unknown := facts{"cpu unknown": 0, "unknown": 0}
	samples := known(memory(trial.LiveSampled, 300, 2*week))
	withPageCache := kernel(memory(trial.LivePeak, 920, week), memory(CacheInPeak, 100, 0))
	unsized := memory(trial.LiveUnseen, 0, 0)
	for name, c := range map[string]struct {
		steps []step
		want  facts
		// warns is a part of each warning, in their order.
		warns []string
	}{
		"a spike counts for the limit alone": {[]step{spike}, facts{"cpu usage": 90, "usage": 60, "held": 392}, nil},
		"the CPU of a start": {[]step{metrics(900, 50, time.Minute)},
			facts{"usage": 50, "held": 50}, nil},
		"assumed traffic": {[]step{assumed, spike},
			facts{"cpu usage": 900, "usage": 392, "held": 392}, nil},
		"assumed, and unread": {[]step{assumed, noMetrics}, unknown, []string{"no metrics-server"}},
		"new, and unread":     {[]step{noMetrics}, facts{}, []string{"its test sizes it"}},
		"old, and unread": {[]step{old, noMetrics}, unknown.with(facts{"unseen": 0}),
			[]string{"no metrics-server", "peak of the last day"}},
		"ignored": {[]step{old, ignored, metrics(70, 900, week)}, facts{}, []string{"--ignore-production"}},
		"page cache": {[]step{metrics(70, 994, week), kernel(memory(trial.LiveUsage, 80, week))},
			facts{"cpu usage": 70, "usage": 80, "held": 994}, nil},

		"page cache in a history": {
			[]step{calm, demands(Demand{LiveUse: memory(trial.LiveUsage, 994, week), Own: 80 * mib})},
			usual.with(facts{"usage": 80, "unknown": 0}), nil},
		"that nothing can tell": {[]step{calm, recorded(994)},
			facts{"cpu usage": 70, "held": 50, "unknown": 0}, []string{"may be page cache"}},
		"more CPU than ever": {
			[]step{metrics(800, 50, week), demands(Demand{LiveUse: trial.LiveUse{Limit: appCPU, Covers: week}})},
			usual.with(facts{"cpu usage": 800, "cpu unknown": 0}), nil},
		"a history that failed": {
			[]step{old, calm, peak(158, week), func(e *Evidence) { e.AddPast(Past{History: Unread("429")}) }},
			usual.with(unknown).with(facts{"peak": 158}), []string{"not compared", "429"}},

		"a peak of a week": {[]step{old, calm, peak(158, week)}, usual.with(facts{"peak": 158}), nil},
		"young Pods": {[]step{old, metrics(70, 50, 2*time.Hour), peak(158, 2*time.Hour)},
			usual.with(facts{"peak": 158, "unseen": 0}), []string{"peak of the last day"}},
		"new Pods": {[]step{old, metrics(70, 50, 10*time.Minute)},
			usual.with(facts{"unknown": 0, "unseen": 0}), []string{"peak of the last day"}},
		"a higher limit": {[]step{calm, known(memory(trial.LiveLimit, 2048, 0))},
			usual.with(facts{"limit": 2048}), nil},
		"only samples": {[]step{old, calm, samples}, usual.with(facts{"sampled": 300}), []string{"only samples"}},
		"samples beside the kernel's peak": {[]step{old, calm, samples, peak(158, week)},
			usual.with(facts{"peak": 300}), nil},

		"a kill": {[]step{calm, known(harm(trial.LiveKilled, 1024, 3*day))},
			usual.with(facts{"killed": 1024}), []string{"at 1024Mi 3 days ago"}},
		"an old kill": {[]step{calm, known(harm(trial.LiveKilled, 1024, 200*day)), peak(300, 200*day)},
			usual.with(facts{"peak": 300}), nil},
		"an old kill before a high peak": {[]step{calm, known(harm(trial.LiveKilled, 1024, 200*day)), peak(999, week)},
			usual.with(facts{"peak": 999, "killed": 1024}), []string{"too low"}},
		"an old kill without a peak": {[]step{calm, known(harm(trial.LiveKilled, 1024, 200*day))},
			usual.with(facts{"killed": 1024}), []string{"too low"}},
		"an eviction": {[]step{calm, known(harm(trial.LiveEvicted, 900, day))}, usual.with(facts{"evicted": 900}), nil},

		"a VPA's target is no peak": {[]step{old, calm, vpa(460, week)},
			usual.with(facts{"usage": 400, "sampled": 400, "unseen": 0}), []string{"peak of the last day", "weekly peak"}},
		"a VPA's least target": {[]step{old, calm, peak(60, week), vpa(250, week)},
			usual.with(facts{"peak": 60}), nil},

		"a cache without a size": {[]step{calm, known(unsized)},
			usual.with(facts{"unseen": 0, "unknown": 0}), []string{"does not fill it"}},
		"whose process tells it": {[]step{calm, known(unsized, memory(trial.LiveCache, 64, 0))},
			usual.with(facts{"cache": 64}), nil},

		"an unmeasured JVM": {[]step{fullJVM, peak(820, week), runs(jvmHeap)},
			full.with(facts{"unseen": 0, "unknown": 0}), []string{"keeps its size"}},
		"a measured JVM": {[]step{old, fullJVM, peak(820, week), runs(jvmHeap), counters(40, 700, week)},
			full.with(facts{"heap_data": 40, "heap_size": 700, "beside_heap": 120}), []string{"is small now"}},
		"that has been idle since": {
			[]step{old, fullJVM, peak(820, week), runs(jvmHeap), counters(40, 700, week), uncollected("it", 700)},
			full.with(facts{"heap_data": 40, "heap_size": 700, "beside_heap": 120}), []string{"is small now"}},
		"beside one that has not collected": {
			[]step{old, fullJVM, peak(820, week), runs(jvmHeap), counters(40, 700, week), uncollected("other", 700)},
			full.with(facts{"heap_data": 700, "heap_size": 700, "beside_heap": 120}), []string{"is small now"}},
		"a heap that is larger than its container": {
			[]step{fullJVM, peak(820, week), runs(jvmHeap), counters(40, 3072, week)},
			full.with(facts{"unseen": 0, "unknown": 0}), []string{"keeps its size"}},
		"with files in its page cache": {[]step{fullJVM, runs(jvmHeap), withPageCache, counters(40, 700, week)},
			full.with(facts{"peak": 920, "heap_data": 40, "heap_size": 700, "beside_heap": 120}), nil},
		"a JVM that has not met yesterday's users": {
			[]step{old, fullJVM, peak(820, week), runs(jvmHeap), counters(40, 700, time.Hour)},
			full.with(facts{"unseen": 0, "unknown": 0}), []string{"keeps its size"}},

		"a CronJob that has not run": {[]step{cronJob}, facts{}, nil},
		"a CronJob that has":         {[]step{cronJob, old}, unknown.with(facts{"unseen": 0}), []string{"real runs"}},
		"of which a sample has the start": {[]step{cronJob, old, copyHeld(300), known(memory(trial.LiveSampled, 6, 0))},
			unknown.with(facts{"unseen": 0, "sampled": 6}), []string{"real runs"}},
		"whose peak is recorded": {[]step{cronJob, old, known(memory(trial.LivePeak, 99, 0))}, facts{"peak": 99}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			e := after(c.steps...)
			if got := factsIn(e); !maps.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
			warnings := e.Review(Tested{Values: valuesOf(512)}).Warnings
			if len(warnings) != len(c.warns) {
				t.Fatalf("warnings: %q, want %q", warnings, c.warns)
			}
			for i, part := range c.warns {
				if !strings.Contains(warnings[i], part) {
					t.Errorf("%q lacks %q", warnings[i], part)
				}
			}
		})
	}
}

func TestALimitThatProductionOutgrowsIsDoubted(t *testing.T) {
	uses, node := metrics(70, 400, week), runs(trial.Heap{Share: 0.524, Least: 262 * mib})
	for name, c := range map[string]struct {
		steps   []step
		limit   scenarios.Bytes
		doubted bool
	}{
		"above":                   {[]step{uses}, 120, true},
		"below":                   {[]step{uses}, 480, false},
		"a late peak":             {[]step{uses, peak(600, week)}, 480, true},
		"a late peak of Node.js":  {[]step{uses, node, peak(900, week)}, 800, true},
		"Node.js grew a little":   {[]step{uses, node, peak(402, week)}, 764, false},
		"the garbage of a JVM":    {[]step{uses, runs(jvmHeap), peak(900, week), counters(40, 768, week)}, 600, false},
		"its late data":           {[]step{uses, runs(jvmHeap), peak(900, week), counters(300, 768, week)}, 600, true},
		"a late kill":             {[]step{uses, known(harm(trial.LiveKilled, 1024, 0))}, 1024, true},
		"a cache":                 {[]step{known(memory(trial.LiveCache, 500, 0))}, 480, true},
		"lowered, past not known": {[]step{old, uses}, 480, true},
		"kept, past not known":    {[]step{old, uses}, 1024, false},
		"ignored":                 {[]step{old, ignored, uses}, 120, false},
	} {
		if why := after(c.steps...).Review(Tested{Values: valuesOf(c.limit)}).Doubt; (why != "") != c.doubted {
			t.Errorf("%s: %q", name, why)
		}
	}
}

func TestALimitWithoutADayCoversOnlyTheTestedTraffic(t *testing.T) {
	for name, c := range map[string]struct {
		steps      []step
		onlyTested bool
	}{
		"a new workload": {[]step{peak(158, time.Hour)}, true},
		"a day":          {[]step{old, peak(158, day)}, false},
		"it stays":       {[]step{old}, false},
		"ignored":        {[]step{old, ignored}, true},
	} {
		if got := after(c.steps...).Review(Tested{Values: valuesOf(1024)}).OnlyTested; got != c.onlyTested {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func soakThatUsed(millicores, bytes float64) []trial.Trial {
	use := trial.ContainerUse{Container: "app", CPU: new(millicores / 1000), WorkingSet: new(scenarios.Bytes(bytes))}
	return []trial.Trial{{
		Step: trial.Step{Purpose: trial.Confirm}, Verdict: trial.Verdict{Judgement: trial.Pass},
		Observation: trial.Observation{Containers: []trial.ContainerUse{use}},
	}}
}

func TestALighterTestIsNamed(t *testing.T) {
	for millicores, count := range map[int64]int{140: 0, 900: 1} {
		tested := Tested{soakThatUsed(100, 50*mib), valuesOf(1024), false, ""}
		review := after(metrics(millicores, 50, week)).Review(tested)
		if len(review.Warnings) != count {
			t.Errorf("100m in the test, %dm in production: %q", millicores, review.Warnings)
		}
	}
}

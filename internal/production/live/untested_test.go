package live

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func untestedOf(e *Evidence) (scenarios.Resources, Untested) {
	u := e.Untested()
	return trial.Proposal{Values: u.Values}.Settings()[0].Resources, u
}

const keep, lowest = scenarios.KeepLimit, scenarios.LowestLimit

// scanned has the goal that scan gives a workload.
func scanned(choice scenarios.MemoryLimit) step {
	return func(e *Evidence) {
		e.HasPast, e.Goal.Tuning.MemoryLimit = true, choice
		e.Goal.Tuning.QoS, e.Goal.Tuning.CPURequest = scenarios.Keep, scenarios.WarmUsage
	}
}

func fixedHeap(size scenarios.Bytes) step {
	return runs(trial.Heap{Least: size * mib, Most: size * mib, Fillable: true})
}

func TestWhatProductionAloneGives(t *testing.T) {
	sampled := known(memory(trial.LiveSampled, 200, week))
	watching := func(cpu, mebibytes int64, age time.Duration) step {
		return func(e *Evidence) {
			e.AddPast(Past{VPAs: []VPA{{Age: age, Targets: map[string]int64{"app": mebibytes * mib},
				CPUTargets: map[string]int64{"app": cpu}}}})
		}
	}
	// Today it requests 1000m and 512Mi, with a limit of 1024Mi. That limit stays, unless the lowest is asked for.
	for name, c := range map[string]struct {
		steps                []step
		cpu, request, lowest int64
	}{
		"nothing":              {nil, 1000, 512, 1024},
		"samples":              {[]step{sampled, recorded(200)}, 1000, 200, 400},
		"the kernel's peak":    {[]step{peak(200, week)}, 1000, 200, 400},
		"a small service":      {[]step{peak(12, week)}, 1000, 12, 128},
		"which is too young":   {[]step{peak(200, time.Hour)}, 1000, 512, 1024},
		"or may be page cache": {[]step{peak(1020, week)}, 1000, 512, 1024},
		"a VPA":                {[]step{watching(115, 460, week)}, 120, 400, 1024}, // less its 15%; CPU plus 20%
		"of an hour":           {[]step{watching(115, 460, time.Hour)}, 1000, 512, 1024},
		"minutes of little usage": {
			[]step{func(e *Evidence) { e.AddWatched(memory(trial.LiveUsage, 90, 0)) }}, 1000, 512, 1024},
		"minutes of much usage": {
			[]step{func(e *Evidence) { e.AddWatched(memory(trial.LiveUsage, 600, 0)) }}, 1000, 600, 1024},
		"a cache": {
			[]step{sampled, recorded(200), known(memory(trial.LiveCache, 400, 0))}, 1000, 440, 720},
		"a fixed heap":      {[]step{sampled, recorded(200), fixedHeap(400)}, 1000, 400, 640},
		"above the request": {[]step{sampled, recorded(200), fixedHeap(600)}, 1000, 512, 840},
		"an unmeasured JVM": {[]step{sampled, recorded(200), runs(jvmHeap)}, 1000, 512, 1024},
		"a setting that needs the limit": {
			[]step{sampled, recorded(200), func(e *Evidence) { e.KeepLimit("app", "GOMEMLIMIT") }}, 1000, 200, 1024},
	} {
		for choice, limit := range map[scenarios.MemoryLimit]int64{keep: 1024, lowest: c.lowest} {
			r, _ := untestedOf(after(append([]step{scanned(choice)}, c.steps...)...))
			got := [3]int64{int64(r.CPURequest), int64(r.MemoryRequest / mib), int64(r.MemoryLimit / mib)}
			if got != [3]int64{c.cpu, c.request, limit} {
				t.Errorf("%s, %s: got %v", name, choice, got)
			}
		}
	}
}

// sizes are a memory request and limit in Mi.
type sizes [2]scenarios.Bytes

func sizesOf(r scenarios.Resources) sizes { return sizes{r.MemoryRequest / mib, r.MemoryLimit / mib} }

func today(s sizes) step {
	return func(e *Evidence) {
		e.Goal.Before[0].MemoryRequest, e.Goal.Before[0].MemoryLimit = s[0]*mib, s[1]*mib
	}
}

func guaranteed(e *Evidence) { e.Goal.Before[0].CPULimit = e.Goal.Before[0].CPURequest }

// history is a week in Prometheus. own is the part of the working set that can't be reclaimed; 0: not known.
func history(workingSet, own int64) step {
	return func(e *Evidence) {
		demands(Demand{LiveUse: memory(trial.LiveUsage, workingSet, week), Own: own * mib})(e)
		e.Add(memory(trial.LiveSampled, workingSet, week), memory(trial.LiveUnreclaimable, own, week))
	}
}

func TestALimitFallsOnlyIfAskedFor(t *testing.T) {
	used := history(200, 190)
	ranged := func(e *Evidence) { e.Goal.Ranges = []trial.Range{{Resource: trial.Memory, MaxRatio: 4}} }
	measured := []step{runs(jvmHeap), history(1600, 1590), counters(100, 1500, week)}
	for name, c := range map[string]struct {
		today        sizes
		steps        []step
		kept, lowest sizes
		// hoped is the request after a test, and reason why one is worth its time.
		hoped  int64
		reason trial.TestReasonKind
	}{
		"above its request": {sizes{512, 1024}, []step{used}, sizes{200, 1024}, sizes{200, 400}, 0, ""},
		"above the bounds":  {sizes{512, 8192}, []step{used}, sizes{200, 8192}, sizes{200, 400}, 0, ""},
		"a small one":       {sizes{70, 100}, []step{history(20, 15)}, sizes{20, 100}, sizes{20, 100}, 0, ""},
		"none":              {sizes{512, 0}, []step{used}, sizes{200, 0}, sizes{200, 400}, 0, ""},
		"none, by the kernel's peak": {sizes{512, 0}, []step{used, peak(250, week)},
			sizes{200, 0}, sizes{200, 500}, 0, ""},
		"none, after a kill at an earlier one": {sizes{512, 0}, []step{used, known(harm(trial.LiveKilled, 200, day))},
			sizes{200, 0}, sizes{200, 400}, 0, trial.ForKills},
		"a LimitRange's ratio": {sizes{512, 1024}, []step{used, ranged}, sizes{256, 1024}, sizes{200, 400}, 0, ""},
		"equal": {sizes{1024, 1024}, []step{used},
			sizes{1024, 1024}, sizes{300, 300}, 300, trial.ForLimit},
		"only a limit":     {sizes{0, 1024}, []step{used}, sizes{0, 1024}, sizes{0, 300}, 300, trial.ForLimit},
		"equal, and tight": {sizes{310, 310}, []step{used}, sizes{310, 310}, sizes{310, 310}, 0, ""},
		"Guaranteed": {sizes{1024, 1024}, []step{used, guaranteed},
			sizes{1024, 1024}, sizes{300, 300}, 300, trial.ForGuaranteed},
		"Node.js": {sizes{512, 4096}, []step{used, runs(trial.Heap{Share: 0.5})},
			sizes{200, 4096}, sizes{200, 480}, 0, ""},
		// 100Mi lie beside the heap: 100 × 1.5 / 0.25 is 600, which gives a heap of 450.
		"a measured JVM": {sizes{1024, 2048}, measured, sizes{1640, 2048}, sizes{550, 600}, 550, trial.ForHeap},
		// 64Mi do not fit into a heap of 1536Mi. A small JVM takes half: 64 × 1.2 × 2.
		"an unmeasured JVM": {sizes{1800, 2048}, measured[:2], sizes{1800, 2048}, sizes{1800, 2048}, 154, trial.ForHeap},
	} {
		scan := func(choice scenarios.MemoryLimit, s sizes) (sizes, Untested) {
			r, u := untestedOf(after(append([]step{scanned(choice), today(s)}, c.steps...)...))
			return sizesOf(r), u
		}
		for choice, want := range map[scenarios.MemoryLimit]sizes{keep: c.kept, lowest: c.lowest} {
			first, u := scan(choice, c.today)
			if second, _ := scan(choice, first); first != want || second != want {
				t.Errorf("%s, %s: got %v and then %v, want %v: %+v", name, choice, first, second, want, u.Values)
			}
		}
		_, u := scan(keep, c.today)
		reason := append(u.WorthATest, trial.TestReason{})[0].Kind
		if hoped := u.HopedRequests["app"] / mib; hoped != c.hoped || reason != c.reason {
			t.Errorf("%s: a test could give %dMi: %v", name, hoped, u.WorthATest)
		}
	}
}

func (s service) scan(today scenarios.Resources, choice scenarios.MemoryLimit) (scenarios.Resources, Untested) {
	goal := s.goal(today)
	goal.Tuning.MemoryLimit = choice
	return untestedOf(s.evidence(goal, week))
}

func TestNoUntestedValueIsBelowWhatProductionNeeds(t *testing.T) {
	for seed := range *services {
		s, today := generate(seed)
		s.hasPast = true
		for _, choice := range []scenarios.MemoryLimit{keep, lowest} {
			values, u := s.scan(today, choice)
			if lacks := s.shortfall(today, values); lacks != "" {
				t.Errorf("seed %d, %s: %s: %+v", seed, choice, lacks, u.Values)
			}
			equal := today.MemoryRequest == today.MemoryLimit
			if values.MemoryRequest > values.MemoryLimit || values.CPULimit != today.CPULimit ||
				equal && values.MemoryRequest != values.MemoryLimit ||
				choice == keep && values.MemoryLimit < today.MemoryLimit {
				t.Errorf("seed %d, %s: %+v becomes %+v", seed, choice, today, values)
			}
		}
	}
}

func TestAVPAIsAFloorWithAndWithoutATest(t *testing.T) {
	past := Past{VPAs: []VPA{{Age: week, CPUTargets: map[string]int64{"app": 920}}}}
	e := after(scanned(keep), metrics(100, 50, week), func(e *Evidence) { e.AddPast(past) })
	tested := factsIn(e)["cpu usage"]
	if values, _ := untestedOf(e); tested != 800 || values.CPURequest != 960 { // plus 20%
		t.Errorf("a search is told %dm, and scan requests %v", tested, values.CPURequest)
	}
}

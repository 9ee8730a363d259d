package live

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func untestedOf(e *Evidence) (scenarios.Resources, Untested) {
	e.CompleteUsage()
	u := e.Untested()
	return trial.Proposal{Values: u.Values}.Settings()[0].Resources, u
}

func TestWhatProductionAloneGives(t *testing.T) {
	sampled := known(memory(trial.LiveSampled, 200, week))
	watching := func(cpu, mebibytes int64, age time.Duration) step {
		return func(e *Evidence) {
			e.AddVPA(VPA{Age: age, Targets: map[string]int64{"app": mebibytes * mib},
				CPUTargets: map[string]int64{"app": cpu}})
		}
	}
	fixedHeap := runs(trial.Heap{Least: 600 * mib, Most: 600 * mib, Fillable: true})
	// Today it requests 1000m and 512Mi, with a limit of 1024Mi.
	for name, c := range map[string]struct {
		steps               []step
		cpu, request, limit int64
	}{
		"nothing":              {nil, 1000, 512, 1024},
		"samples":              {[]step{sampled, recorded(200)}, 1000, 200, 400},
		"the kernel's peak":    {[]step{peak(200, week)}, 1000, 200, 240},
		"which is too young":   {[]step{peak(200, time.Hour)}, 1000, 512, 1024},
		"or may be page cache": {[]step{peak(1020, week)}, 1000, 512, 1024},
		"a VPA":                {[]step{watching(115, 460, week)}, 120, 400, 800}, // less its 15%; CPU plus 20%
		"of an hour":           {[]step{watching(115, 460, time.Hour)}, 1000, 512, 1024},
		"minutes of little usage": {
			[]step{func(e *Evidence) { e.AddRecordedUsage(memory(trial.LiveUsage, 90, 0)) }}, 1000, 512, 1024},
		"minutes of much usage": {
			[]step{func(e *Evidence) { e.AddRecordedUsage(memory(trial.LiveUsage, 600, 0)) }}, 1000, 600, 1024},
		"a cache": {
			[]step{sampled, recorded(200), known(memory(trial.LiveCache, 400, 0))}, 1000, 440, 720},
		"a fixed heap":      {[]step{sampled, recorded(200), fixedHeap}, 1000, 200, 840},
		"an unmeasured JVM": {[]step{sampled, recorded(200), runs(jvmHeap)}, 1000, 512, 1024},
		"a setting that needs the limit": {
			[]step{sampled, recorded(200), func(e *Evidence) { e.KeepLimit("app", "GOMEMLIMIT") }}, 1000, 200, 1024},
	} {
		keep := func(e *Evidence) { e.Goal.Tuning.QoS, e.Goal.Tuning.CPURequest = scenarios.Keep, scenarios.WarmUsage }
		r, _ := untestedOf(after(append([]step{old, keep}, c.steps...)...))
		got := [3]int64{int64(r.CPURequest), int64(r.MemoryRequest / mib), int64(r.MemoryLimit / mib)}
		if got != [3]int64{c.cpu, c.request, c.limit} {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func (s service) scan(today scenarios.Resources) (scenarios.Resources, Untested) {
	return untestedOf(s.evidence(s.goal(today), week))
}

func TestNoUntestedValueIsBelowWhatProductionNeeds(t *testing.T) {
	for seed := range *services {
		s, today := generate(seed)
		s.hasPast = true
		values, u := s.scan(today)
		if lacks := s.shortfall(today, values); lacks != "" {
			t.Errorf("seed %d: %s: %+v", seed, lacks, u.Values)
		}
		guaranteed := today.CPULimit > 0
		if values.MemoryRequest > values.MemoryLimit || guaranteed && values.CPULimit != today.CPULimit ||
			guaranteed && values.MemoryRequest != values.MemoryLimit {
			t.Errorf("seed %d: %+v becomes %+v", seed, today, values)
		}
	}
}

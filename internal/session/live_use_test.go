package session

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// livePods answers with one reading after the other; nil is a failure.
type livePods struct {
	deployed
	readings [][]trial.LiveUse
}

func (p *livePods) LiveUse(context.Context) ([]trial.LiveUse, error) {
	next := p.readings[0]
	if p.readings = p.readings[1:]; next == nil {
		return nil, errors.New("forbidden")
	}
	return next, nil
}

func memoryOf(mib scenarios.Bytes) trial.Settings {
	return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: mib * scenarios.MiB}}}
}

func TestLivePodsAreEvidence(t *testing.T) {
	cpu, memory := trial.Limit{Container: "app", Resource: trial.CPU}, trial.Limit{Container: "app", Resource: trial.Memory}
	use := func(l trial.Limit, kind trial.LiveKind, amount int64) trial.LiveUse {
		return trial.LiveUse{Limit: l, Kind: kind, Amount: amount}
	}
	reading := func(millicores, mib int64) []trial.LiveUse {
		return []trial.LiveUse{use(cpu, trial.LiveUsage, millicores), use(memory, trial.LiveUsage, mib<<20)}
	}
	for name, c := range map[string]struct {
		readings         [][]trial.LiveUse
		assumed, ignored bool
		want             []trial.LiveUse
		warnings         int
	}{
		"the most counts, also after a failure": {readings: [][]trial.LiveUse{reading(70, 392), reading(90, 50), nil}, want: []trial.LiveUse{use(memory, trial.LiveHeld, 392<<20)}},
		"assumed traffic":                       {readings: [][]trial.LiveUse{reading(70, 392), reading(90, 50)}, assumed: true, want: reading(90, 392)},
		"assumed, and unread":                   {readings: [][]trial.LiveUse{nil}, assumed: true, want: []trial.LiveUse{use(cpu, trial.LiveUnknown, 0), use(memory, trial.LiveUnknown, 0)}, warnings: 1},
		"unread":                                {readings: [][]trial.LiveUse{nil}, warnings: 1},
		"ignored, and above the limit":          {readings: [][]trial.LiveUse{reading(70, 392)}, ignored: true, warnings: 1},
		"ignored, and below it":                 {readings: [][]trial.LiveUse{reading(70, 200)}, ignored: true},
	} {
		t.Run(name, func(t *testing.T) {
			goal := trial.Goal{Before: memoryOf(1024), Limits: []trial.Searched{{Limit: cpu}, {Limit: memory}}}
			r := &run{session: &session{Config: Config{Uncompared: c.ignored}}, bed: &testbed{goal: goal, deployed: &livePods{readings: c.readings}}}
			if c.assumed {
				r.bed.file.Traffic.Assumed = append(r.bed.file.Traffic.Assumed, scenarios.AssumedRate)
			}
			for range c.readings {
				r.readLiveUse(t.Context())
			}
			got := r.liveFacts()
			if !slices.EqualFunc(got, c.want, func(a, b trial.LiveUse) bool { a.Source = ""; return a == b }) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
			if said := r.live.warnings(goal, c.ignored, memoryOf(256)); len(said) != c.warnings {
				t.Errorf("warnings: %q", said)
			}
		})
	}
}

func TestAResumedSearchLearnsOfTheLivePods(t *testing.T) {
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	for ignored, want := range map[bool]int{false: 1, true: 0} {
		goal := trial.Goal{Limits: []trial.Searched{{Limit: memory}}}
		reading := []trial.LiveUse{{Limit: memory, Kind: trial.LiveUsage, Amount: 400 << 20}}
		r := &run{session: &session{Config: Config{Uncompared: ignored}}, bed: &testbed{goal: goal, deployed: &livePods{readings: [][]trial.LiveUse{reading, reading}}}}
		r.contents.Trials = []trial.Trial{{Observation: trial.Observation{Live: []trial.LiveUse{{Limit: memory, Amount: 1}}}}}
		r.readLiveUse(t.Context())
		got := r.resumedTrials(t.Context())[0].Observation.Live
		if len(got) != want || want > 0 && got[0].Amount != 400<<20 || r.contents.Trials[0].Observation.Live[0].Amount != 1 {
			t.Errorf("ignored %v: the search sees %+v, and the log has %+v", ignored, got, r.contents.Trials[0].Observation.Live)
		}
	}
}

func TestALivePodAboveTheNewLimitIsNamed(t *testing.T) {
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	live := liveUse{most: []trial.LiveUse{{Limit: memory, Amount: 400 << 20, Source: "live Pod web-1"}}}
	goal := trial.Goal{Limits: []trial.Searched{{Limit: memory}}}
	heap := []trial.Evidence{{Limit: memory, Floors: []trial.Floor{{Source: trial.FromHeap}}}}
	for name, c := range map[string]struct {
		result trial.Result
		named  bool
	}{
		"above":  {trial.Result{Settings: memoryOf(120)}, true},
		"below":  {trial.Result{Settings: memoryOf(480)}, false},
		"a heap": {trial.Result{Settings: memoryOf(120), Evidence: heap}, false},
	} {
		if why := live.outgrown(goal, &c.result); (why != "") != c.named {
			t.Errorf("%s: %q", name, why)
		}
	}
}

package policy

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestMisfits(t *testing.T) {
	heap := func(mib scenarios.Bytes) []trial.Program {
		return []trial.Program{{Container: "app", Heap: &trial.Heap{Source: "-Xmx", Least: mib * mi, Most: mib * mi}}}
	}
	// Today's request is 512Mi, and the limit is 2Gi.
	for name, c := range map[string]struct {
		used     scenarios.Bytes
		live     []trial.LiveUse
		programs []trial.Program
		want     string
	}{
		"it fits":                      {used: 400, programs: heap(1024)},
		"two runs differ by that much": {used: 540},
		"above its request":            {used: 700, want: "the memory request of app is 512Mi, but it used 700Mi"},
		"a heap above the limit":       {used: 400, programs: heap(3000), want: "its heap may grow to 3000Mi"},
		"a cache above the limit":      {used: 400, live: live(trial.LiveCache, 3000), want: "its settings allow"},
		"the live Pods use more": {used: 400, live: live(trial.LiveUsage, 900),
			want: "live Pod web-1 used 900Mi"},
	} {
		goal := today()
		goal.Limits = []trial.Searched{memory}
		soak := trial.Trial{Step: trial.Step{Purpose: trial.Confirm}, Verdict: trial.Verdict{Judgement: trial.Pass}}
		soak.Observation.Containers = []trial.ContainerUse{{Container: "app", WorkingSet: new(c.used * mi)}}
		soak.Observation.Programs = c.programs
		for _, use := range c.live {
			use.Limit = memory.Limit
			soak.Observation.Live = append(soak.Observation.Live, use)
		}
		got := ""
		for _, m := range Misfits(goal, []trial.Trial{soak}) {
			got += m.Why
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestACPURequestMayFitAServiceThatIsStillWarmingUp(t *testing.T) {
	for name, c := range map[string]struct {
		first, last float64 // times the request
		mayBeCold   bool
	}{
		"it falls":          {4, 1.5, true},
		"it stays":          {1.5, 1.5, false},
		"it falls too late": {9, 5, false},
	} {
		goal := today()
		goal.Limits = []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}}
		goal.Before[0].CPURequest = 100
		request := goal.Before[0].CPURequest.Cores()
		soak := trial.Trial{Step: trial.Step{Purpose: trial.Confirm}, Verdict: trial.Verdict{Judgement: trial.Pass}}
		soak.Observation.Containers = []trial.ContainerUse{{Container: "app", CPU: new(c.last * request)}}
		for second := range 120 {
			cores := request * (c.first + (c.last-c.first)*float64(second)/120)
			soak.Observation.Seconds = append(soak.Observation.Seconds, trial.Second{
				At: time.Duration(second) * time.Second, Offered: 50, Throughput: 50,
				Containers: []trial.ContainerSecond{{CPU: &cores}},
			})
		}
		if got := Misfits(goal, []trial.Trial{soak}); len(got) != 1 || got[0].MayBeCold != c.mayBeCold {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

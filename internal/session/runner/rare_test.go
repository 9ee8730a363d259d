package runner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestRareHits(t *testing.T) {
	hit := func(method string, weight float64) scenarios.Hit {
		return scenarios.Hit{Method: method, Weight: weight}
	}
	mix := []scenarios.Hit{hit("GET", 98), hit("HEAD", 1), hit("POST", 1)}
	var falling []scenarios.Hit
	for rank := range 10 {
		falling = append(falling, hit("GET", 100/float64(rank+1)))
	}
	for name, c := range map[string]struct {
		scenarios.Traffic
		rate float64
		// want are the methods of the repeated hits, and of the spared ones.
		want string
	}{
		"ten even routes at 2/s":    {scenarios.Traffic{Hits: slices.Repeat(mix[:1], 10)}, 2, "[] []"},
		"ten falling routes at 2/s": {scenarios.Traffic{Hits: falling}, 2, "[] []"},
		"no write by default":       {scenarios.Traffic{Hits: mix}, 50, "[HEAD] [POST]"}, // 1% of 50/s × 40s = 20
		"a trial sends enough":      {scenarios.Traffic{Hits: mix}, 60, "[] []"},         // 24
		"reads": {scenarios.Traffic{Hits: mix, RepeatRare: scenarios.RepeatReads}, 2,
			"[HEAD] [POST]"},
		"all": {scenarios.Traffic{Hits: mix, RepeatRare: scenarios.RepeatAll}, 2,
			"[HEAD POST] []"},
		"none":                   {scenarios.Traffic{Hits: mix, RepeatRare: scenarios.RepeatNone}, 2, "[] []"},
		"a setup that reads":     {scenarios.Traffic{Hits: mix, Setup: mix[:1]}, 2, "[HEAD] [POST]"},
		"a teardown that writes": {scenarios.Traffic{Hits: mix, Teardown: mix[2:]}, 2, "[] [HEAD POST]"},
		"a log-in that writes": {scenarios.Traffic{Hits: mix, Login: &scenarios.Login{Hit: mix[2]}}, 2,
			"[] [HEAD POST]"},
		"gRPC may write": {scenarios.Traffic{Hits: []scenarios.Hit{hit("a.B/C", 99), hit("a.B/D", 1)}}, 2,
			"[] [a.B/D]"},
	} {
		lasting := func(length time.Duration) scenarios.Scenario {
			return scenarios.Scenario{Stages: []scenarios.Stage{{From: c.rate, To: c.rate, For: length}}}
		}
		file := scenarios.File{Traffic: c.Traffic,
			Scenarios: []scenarios.Scenario{lasting(time.Hour), lasting(40 * time.Second)}}
		method := func(h scenarios.Hit) string { return h.Method }
		repeated, spared := RareHits(file)
		if got := fmt.Sprint(lists.Map(repeated, method), lists.Map(spared, method)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestARareRequestThatStopsWorking(t *testing.T) {
	with := func(ok int64) trial.Trial {
		return trial.Trial{Verdict: trial.Verdict{Judgement: trial.Pass},
			Observation: trial.Observation{Load: &trial.Load{Kinds: []trial.KindLoad{{Name: "usual"}, {Name: "export", ExtraHits: 21, ExtraOK: ok}}}}}
	}
	for _, c := range []struct {
		first, last int64
		fails       bool
	}{{21, 21, false}, {21, 19, false}, {21, 7, true}, {0, 0, false}} {
		if why := RareFailure(with(c.first), []trial.Trial{with(c.last)}); (why != "") != c.fails {
			t.Errorf("%+v: %q", c, why)
		}
	}
}

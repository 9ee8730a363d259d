package trial

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// loadOfHits lasts 20 s. Its percentiles are 100, 200, 400, 600, 800 and 1,000 ms, and its slowest reply took 4 s.
func loadOfHits(hits, failed int64) *Load {
	l := &Load{Hits: hits, Offered: float64(hits) / 20, Throughput: float64(hits-failed) / 20}
	l.Outcomes = map[string]int64{"ok": hits - failed, "unexpected_status": failed}
	for i, q := range []float64{0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 1} {
		took := []time.Duration{100, 200, 400, 600, 800, 1000, 4000}[i] * time.Millisecond
		l.Service = append(l.Service, Quantile{Q: q, Time: took})
	}
	l.Response = l.Service
	return l
}

func TestSLOsThatFit(t *testing.T) {
	for _, c := range []struct {
		hits, failed int64
		want         string
	}{
		{4, 0, "p50 < 300ms, errors <= 0.1%"}, // 1.5 times the p75
		{20, 0, "p50 < 300ms, p75 < 600ms, errors <= 0.1%"},
		{50, 0, "p50 < 300ms, p90 < 900ms, errors <= 0.1%"},
		{499, 0, "p50 < 300ms, p95 < 1.2s, errors <= 0.1%"},
		{500, 0, "p50 < 300ms, p99 < 1.5s, errors <= 0.1%"},
		// 2% + 3 × √(2 × 0.02 × 0.98 / 1000) + 0.1%. With so many failures, no p95 can be judged.
		{1000, 20, "p50 < 300ms, p90 < 900ms, errors <= 4%"},
		{10, 10, ""},
	} {
		if got := (Standard{SLOs: SLOsThatFit(loadOfHits(c.hits, c.failed))}).String(); got != c.want {
			t.Errorf("%d requests, %d failed: %s, want %s", c.hits, c.failed, got, c.want)
		}
	}
}

func TestAFastServiceMayTakeSomeMillisecondsLonger(t *testing.T) {
	if got := clearlySlower(1200 * time.Microsecond); got != 52*time.Millisecond {
		t.Errorf("%v", got)
	}
}

func goalWithoutSLOs() Goal {
	short := scenarios.Scenario{Name: "short", AutoWarmup: true, AutoLength: true}
	short.Stages = []scenarios.Stage{{From: 2, To: 2}}
	g := Goal{AutoSLOs: true, SLOs: map[string][]scenarios.SLO{"short": {}}, Scenarios: []scenarios.Scenario{short}}
	g.Tuning.Probe = "short"
	return g
}

func judgedWithoutSLOs(before []Trial, load *Load) Trial {
	g := goalWithoutSLOs()
	step := Step{Scenario: "short"}.HeldTo(StandardOf(g, before))
	o := Observation{Window: 20 * time.Second, Complete: true, Load: load}
	o.Containers = []ContainerUse{{Container: "app", OOMKills: new(int64(0))}}
	return Trial{Number: len(before) + 1, Step: step, Observation: o, Verdict: Judge(g, step, o)}
}

func TestTheFirstTrialSetsTheStandard(t *testing.T) {
	first := judgedWithoutSLOs(nil, loadOfHits(40, 0))
	standard := StandardOf(goalWithoutSLOs(), []Trial{first})
	if standard.Trial != 1 || standard.Timeout != 16*time.Second {
		t.Fatalf("%+v, after %+v", standard, first.Verdict)
	}
	slower := loadOfHits(40, 0)
	slower.Response = []Quantile{{Q: 0.5, Time: 310 * time.Millisecond}, {Q: 0.75, Time: 400 * time.Millisecond}}
	for name, c := range map[string]struct {
		load *Load
		want Judgement
	}{
		"the same":       {loadOfHits(40, 0), Pass},
		"fewer requests": {loadOfHits(12, 0), Pass},
		"slower":         {slower, Fail},
		"one fails":      {loadOfHits(40, 1), Fail},
	} {
		if v := judgedWithoutSLOs([]Trial{first}, c.load).Verdict; v.Judgement != c.want {
			t.Errorf("%s: %s: %s", name, v.Judgement, v.Why)
		}
	}
}

func TestTheStandardOfAReleaseBoundsThrottlingAsCheckDoes(t *testing.T) {
	trials := []Trial{judgedWithoutSLOs(nil, loadOfHits(40, 0))}
	g := goalWithoutSLOs()
	if standard := StandardOf(g, trials).String(); strings.Contains(standard, "throttled") {
		t.Errorf("the deployed version is held to %s", standard)
	}
	g.Release = &Release{}
	if standard := StandardOf(g, trials).String(); !strings.HasSuffix(standard, ", throttled < 10%") {
		t.Errorf("a release is held to %s", standard)
	}
}

func TestABrokenOrOverloadedServiceIsNoStandard(t *testing.T) {
	behind := loadOfHits(100, 0)
	behind.Throughput = 3
	for why, load := range map[string]*Load{"5 of 40 requests failed": loadOfHits(40, 5), "only 3/s of 5/s": behind} {
		if v := judgedWithoutSLOs(nil, load).Verdict; v.Judgement != Fail || !strings.Contains(v.Why, why) {
			t.Errorf("%+v, want a failure with %q", v, why)
		}
	}
}

func TestAQuietServiceHasShortTrials(t *testing.T) {
	trials := []Trial{judgedWithoutSLOs(nil, loadOfHits(40, 0))}
	warmup, window := goalWithoutSLOs().Fitted(trials).Scenario("short").Lengths()
	if warmup != scenarios.FirstWarmup || window != scenarios.FirstWindow {
		t.Errorf("a warm-up of %v, and %v are judged", warmup, window)
	}
}

// The CPU is 100m, but one 15 s in eight have a heavy route, and 900m.
func TestTheWarmUseOfAQuietServiceIsNoChance(t *testing.T) {
	for rate, isMean := range map[float64]bool{2: true, 100: false} {
		soak := Trial{}
		soak.Observation.Containers = []ContainerUse{{Container: "app", CPU: new(0.2)}}
		for i := range 120 {
			cores := 0.1
			if i/15 == 3 {
				cores = 0.9
			}
			second := Second{At: time.Duration(i+1) * time.Second, Offered: rate}
			second.Containers = []ContainerSecond{{CPU: &cores}}
			soak.Observation.Seconds = append(soak.Observation.Seconds, second)
		}
		got := WarmUseOf(Goal{}, soak, "app", rate)
		if (coresText(got.P95) == "200m") != isMean {
			t.Errorf("at %v/s: %v", rate, got)
		}
	}
}

package autoscaling

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// warmed uses 150m at the stated 100 hits/s, and has held its SLOs at held.
func warmed(held float64) *Measured {
	m := derived(200, 0, 256*mi, 256*mi)
	m.Replicas, m.stated = 1, []statedUse{{container: "app", mean: 150, p95: 160, perHit: 1.5, known: true}}
	m.HitsPerPod, m.Loads.Peak = &held, 100
	m.SetPeak(400)
	return m
}

func TestTheHPAKeepsNoMorePodsThanTheStatedLoadNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		m      *Measured
		target string
		pods   int
	}{
		"a trial covers it":       {warmed(130), "80", 4},
		"it covers only the soak": {warmed(100), "64", 5},
	} {
		s, target := app().limits(500, 0, 256*mi, 256*mi).hpa(trial.CPU, 50), ""
		for _, change := range Fit(s, c.m).Changes {
			target = change.Values[0].To
		}
		if kept := KeptPods(s, c.m); target != c.target || *kept != (trial.KeptPods{Before: 3, After: c.pods}) {
			t.Errorf("%s: target %q, %+v", name, target, kept)
		}
	}
}

func TestAContainerOfUnknownUsageIsNotIdle(t *testing.T) {
	m := warmed(130)
	m.stated = append(m.stated, statedUse{container: "proxy"})
	if kept := KeptPods(app().hpa(trial.CPU, 50), m); kept != nil {
		t.Errorf("%+v", kept)
	}
}

func TestAnHPAWaitsForColdPodsOnlyAfterALowerRequest(t *testing.T) {
	for name, c := range map[string]struct {
		today         scenarios.MilliCPU
		least, window int
		warming       float64
		want          string
	}{
		"a lower request":                      {today: 500, least: 4, warming: 0.6, want: "195"},
		"a first request":                      {least: 4, warming: 0.6},
		"cold Pods within the tolerance":       {today: 500, least: 4, warming: 0.17},
		"an HPA that waits long enough":        {today: 500, least: 4, warming: 0.6, window: 300},
		"no Pod has passed the load meanwhile": {today: 500, least: 2, warming: 0.6},
	} {
		s, m := app().limits(c.today, 0, 256*mi, 256*mi).hpa(trial.CPU, 80), warmed(130)
		s.HPAs[0].Min = c.least
		s.HPAs[0].Behavior = &Behavior{Up: ScalingRules{Window: c.window}}
		m.cold = []trial.ColdUse{
			{Container: "app", Ready: 10 * time.Second, Warming: c.warming, WarmAfter: 2 * time.Minute},
		}
		got := ""
		for _, change := range Fit(s, m).Changes {
			got = change.Values[0].To
		}
		if got != c.want {
			t.Errorf("%s: a window of %q", name, got)
		}
	}
}

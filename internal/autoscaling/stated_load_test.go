package autoscaling

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// warmed uses 150m at the stated 100 hits/s, and has held its SLOs at held.
func warmed(held float64) *Measured {
	m := derived(200, 0, 256*mi, 256*mi)
	m.Replicas, m.stated = 1, []statedUse{{container: "app", mean: 150, p95: 160, perHit: 1.5, known: true, warm: true}}
	m.use, m.scaleOut = []trial.ContainerUse{{Container: "app", CPU: new(0.5)}}, &trial.ScaleOut{Held: held, Acts: held} // its Pod was cold
	return m
}

func TestTheHPAKeepsNoMorePodsThanTheStatedLoadNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		m      *Measured
		target string
		pods   int
	}{
		"a trial covers it":       {warmed(130), "80", 4},
		"it covers only the soak": {warmed(100), "68", 5},
		"no trial was judged":     {func() *Measured { m := warmed(0); m.scaleOut = nil; return m }(), "", 6},
	} {
		s, target := app().limits(500, 0, 256*mi, 256*mi).hpa(trial.CPU, 50), ""
		for _, change := range Fit(s, c.m).Changes {
			target = change.Values[0].To
		}
		if kept := KeptPods(s, c.m, 4); target != c.target || *kept != (trial.KeptPods{Before: 3, After: c.pods}) {
			t.Errorf("%s: target %q, %+v", name, target, kept)
		}
	}
}

func TestAContainerOfUnknownUsageIsNotIdle(t *testing.T) {
	m := warmed(130)
	m.stated = append(m.stated, statedUse{container: "proxy"})
	if kept := KeptPods(app().hpa(trial.CPU, 50), m, 4); kept != nil {
		t.Errorf("%+v", kept)
	}
}

func TestColdPodsDoNotDriveTheHPA(t *testing.T) {
	s, m := app().hpa(trial.CPU, 80), warmed(130)
	m.cold = []trial.ColdUse{{Container: "app", Ready: 10 * time.Second, Warming: 0.6, WarmAfter: 2 * time.Minute}}
	if changes := Fit(s, m).Changes; len(changes) != 1 || !strings.HasSuffix(changes[0].Patch, "spec:\n  behavior:\n    scaleUp:\n      stabilizationWindowSeconds: 195\n") {
		t.Errorf("%+v", changes)
	}
	m.cold[0].Warming = 0.17
	if changes := Fit(s, m).Changes; len(changes) > 0 {
		t.Errorf("Pods within the tolerance: %+v", changes)
	}
	m.cold[0].Warming, s.HPAs[0].Behavior = 0.6, &Behavior{Up: ScalingRules{Window: 300}}
	if changes := Fit(s, m).Changes; len(changes) > 0 {
		t.Errorf("an HPA that waits long enough: %+v", changes)
	}
}

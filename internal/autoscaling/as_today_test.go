package autoscaling

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func requesting(cpu scenarios.MilliCPU, target int) Snapshot {
	return app().limits(cpu, 0, 256*mi, 256*mi).hpa(trial.CPU, target)
}

func keepingPoint(cpu scenarios.MilliCPU) *Measured {
	m := derived(cpu, 0, 256*mi, 256*mi)
	m.asToday.hpas = true
	return m
}

func TestTheKeptPointCountsAnInjectedProxy(t *testing.T) {
	s := requesting(1000, 80)
	proxy := Container{Name: "proxy", Role: App, Resources: scenarios.Resources{CPURequest: 100}}
	s.Pods = []Pod{{Containers: []Container{s.Workload.Containers[0], proxy}}}
	if target := fittedTarget(s, keepingPoint(100)); target != 440 { // 80% of 1100m, over 200m
		t.Errorf("a target of %d%%", target)
	}
}

func TestAHalfAppliedResultGetsItsTarget(t *testing.T) {
	m := keepingPoint(200)
	m.asToday.recorded = Fit(requesting(1000, 80), m).Changes
	for name, c := range map[string]struct {
		now  Snapshot
		want int
	}{
		"only the request":       {requesting(200, 80), 400},
		"only the target":        {requesting(1000, 400), 400},
		"the owner's new target": {requesting(1000, 60), 300},
	} {
		if target := fittedTarget(c.now, m); target != c.want {
			t.Errorf("%s: a target of %d%%", name, target)
		}
	}
}

func TestARaisedTargetBecomesAbsolute(t *testing.T) {
	change := Fit(requesting(1000, 80), keepingPoint(530)).Changes[0]
	want := trial.ChangedValue{
		Name: "CPU target in %", Field: "spec.metrics[0].resource.target.averageUtilization", From: "80", To: "151",
		AbsoluteField: "spec.metrics[0].resource.target.averageValue", AbsoluteTo: "800m", SameLoad: true, OnCPU: true,
	}
	if change.Values[0] != want || !strings.Contains(change.Patch, "type: AverageValue") ||
		strings.Contains(change.Patch, "tilization") {
		t.Errorf("%+v", change)
	}
}

func TestALoweredTargetStaysAPercentage(t *testing.T) {
	got := Fit(requesting(500, 240), keepingPoint(1000)).Changes[0].Values[0]
	if got.To != "120" || got.IsAbsolute() || !got.SameLoad {
		t.Errorf("%+v", got)
	}
}

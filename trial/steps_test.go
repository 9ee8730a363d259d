package trial

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestBoundsInAClusterAreSteps(t *testing.T) {
	for _, c := range []struct{ min, max, wantMin, wantMax scenarios.MilliCPU }{
		{20, 4000, 20, 4000},
		{15, 333, 20, 330},
		{125, 125, 125, 125}, // no step lies between them
		{121, 129, 121, 129},
	} {
		f := scenarios.File{Tuning: scenarios.Tuning{CPU: true}, Workload: scenarios.Workload{Kind: scenarios.Kubernetes,
			Containers: []scenarios.Container{{Name: "app", Tune: true, Bounds: scenarios.Bounds{CPUMin: c.min, CPUMax: c.max}}}}}
		if l := NewGoal(f).Limits[0]; l.Min != int64(c.wantMin) || l.Max != int64(c.wantMax) {
			t.Errorf("%v to %v became %dm to %dm", c.min, c.max, l.Min, l.Max)
		}
		f.Workload.Kind = scenarios.Local
		if l := NewGoal(f).Limits[0]; l.Min != int64(c.min) || l.Max != int64(c.max) {
			t.Errorf("on this machine, %v to %v became %dm to %dm", c.min, c.max, l.Min, l.Max)
		}
	}
}

func TestOtherCPULimit(t *testing.T) {
	for _, c := range []struct {
		limit, inForce scenarios.MilliCPU
		want           string
	}{
		{125, 125, ""}, {125, 130, ""}, {5, 10, ""}, {0, 0, ""},
		{125, 120, "was 120m instead of 125m"},
		{125, 129, "was 129m instead of 125m"},
		{130, 140, "was 140m instead of 130m"},
		{0, 10, "was 10m instead of"},
		{2000, 0, "cpuManagerPolicy: static"},
	} {
		if got := OtherCPULimit(c.limit, c.inForce); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%v under test, %v in force: %q", c.limit, c.inForce, got)
		}
	}
}

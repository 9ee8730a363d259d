package reports

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestAReleaseSuggestsApplyOnlyIfApplyWouldWrite(t *testing.T) {
	for today, suggestsApply := range map[scenarios.Bytes]bool{scenarios.MiB: true, 64 * scenarios.GiB: false} {
		r := healthyRun()
		r.Goal.Release = &trial.Release{Manifests: "k8s", New: true}
		for i := range r.Goal.Before {
			r.Goal.Before[i].Resources = scenarios.Resources{CPURequest: 64000, MemoryRequest: today}
		}
		if text := string(render(t, textOnly, r)); strings.Contains(text, "apply --to k8s") != suggestsApply {
			t.Errorf("with a memory request of %s:\n%s", today, text)
		}
	}
}

func TestAReleaseWithoutValuesIsNotComparedWithThem(t *testing.T) {
	for today, isCompared := range map[scenarios.Bytes]bool{0: false, scenarios.MiB: true} {
		r := healthyRun()
		r.Goal.Release = &trial.Release{Manifests: "k8s"}
		for i := range r.Goal.Before {
			r.Goal.Before[i].Resources = scenarios.Resources{MemoryRequest: today}
		}
		if text := string(render(t, textOnly, r)); strings.Contains(text, "needs more than today's") != isCompared {
			t.Errorf("with a memory request of %s:\n%s", today, text)
		}
	}
}

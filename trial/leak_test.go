package trial

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestOneStepIsNoGrowth(t *testing.T) {
	const mebibyte = float64(scenarios.MiB)
	for name, c := range map[string]struct {
		at    func(time.Duration) float64
		grows bool
	}{
		"a leak": {func(at time.Duration) float64 { return 100 * mebibyte * at.Hours() }, true},
		"a step": {func(at time.Duration) float64 { return 8 * mebibyte * float64(at/(150*time.Second)) }, false},
	} {
		var memory course
		for at := time.Duration(0); at <= LeakAfter; at += time.Second {
			memory.at = append(memory.at, at.Hours())
			memory.values = append(memory.values, 60*mebibyte+c.at(at))
		}
		u, _ := memory.paceOf(Unsettled{}, LeakAfter)
		if u.Steady != c.grows || (u.PerHour >= LeastLeak) != c.grows {
			t.Errorf("%s: %.0fMi an hour, steady: %v", name, u.PerHour/mebibyte, u.Steady)
		}
	}
}

package subject

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestSplitRate(t *testing.T) {
	for given, want := range map[string]struct {
		factor float64
		rate   string
	}{
		"5x": {5, ""}, "2.5X": {2.5, ""}, "5x20/s": {5, "20/s"}, "5 × production": {5, "production"},
		"200/s": {0, "200/s"}, "0.5x": {0, "0.5x"}, "1000x": {0, "1000x"}, "x": {0, "x"},
	} {
		if factor, rate := (Config{Rate: given}).splitRate(); factor != want.factor || rate != want.rate {
			t.Errorf("%q: got %v and %q", given, factor, rate)
		}
	}
}

// peakOf returns a subject whose two replicas share 40 requests a second.
func peakOf(assumed ...string) *Subject {
	s := &Subject{}
	s.File.Workload = scenarios.Workload{Kind: scenarios.Kubernetes, Object: "deploy/web", Replicas: 2}
	stages := []scenarios.Stage{{From: 40, To: 40, For: time.Minute}}
	s.File.Scenarios = []scenarios.Scenario{{Name: "soak", Kind: scenarios.Soak, Stages: stages}}
	s.File.Traffic.Assumed = assumed
	return s
}

func TestLaunchRefusesAnAssumedPeak(t *testing.T) {
	err := Config{Rate: "5x"}.multiplyForLaunch(peakOf(scenarios.AssumedRate))
	if err == nil || !strings.Contains(err.Error(), "--rate 5x20/s") {
		t.Errorf("got the error %v", err)
	}
}

func TestALaunchTestsTheCPURequestUnlessAFlagSaysOtherwise(t *testing.T) {
	for flag, want := range map[string]scenarios.CPURequest{"": scenarios.FullNode, "warm": scenarios.WarmUsage} {
		s := peakOf()
		if err := (Config{Rate: "5x"}).multiplyForLaunch(s); err != nil {
			t.Fatal(err)
		}
		s.ForSearch(choices.Given{"cpu-request": flag})
		if s.Launch.Rate != 200 || s.File.Tuning.CPURequest != want {
			t.Errorf("%q: got the launch %+v and the CPU request %q", flag, s.Launch, s.File.Tuning.CPURequest)
		}
	}
}

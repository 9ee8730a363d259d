package session

import (
	"strings"
	"testing"
	"time"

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
func peakOf(assumed ...string) *subject {
	s := &subject{}
	s.file.Workload = scenarios.Workload{Kind: scenarios.Kubernetes, Object: "deploy/web", Replicas: 2}
	stages := []scenarios.Stage{{From: 40, To: 40, For: time.Minute}}
	s.file.Scenarios = []scenarios.Scenario{{Name: "soak", Kind: scenarios.Soak, Stages: stages}}
	s.file.Traffic.Assumed = assumed
	return s
}

func TestLaunchBeginsWithTodaysLoadForEachPod(t *testing.T) {
	c := TuneConfig{Config: Config{Rate: "5x"}}
	s := peakOf()
	if err := c.multiply(s); err != nil {
		t.Fatal(err)
	}
	c.planLaunch(s)
	if s.launch.Rate != 200 || s.launch.Pods != 10 || s.file.PeakRate() != 20 {
		t.Errorf("got the launch %+v, and %v/s for one Pod", s.launch.Launch, s.file.PeakRate())
	}
	if s.file.Tuning.CPURequest != scenarios.FullNode {
		t.Errorf("the CPU request is %q, and so not tested", s.file.Tuning.CPURequest)
	}
}

func TestLaunchRefusesAnAssumedPeak(t *testing.T) {
	err := Config{Rate: "5x"}.multiply(peakOf(scenarios.AssumedRate))
	if err == nil || !strings.Contains(err.Error(), "--rate 5x20/s") {
		t.Errorf("got the error %v", err)
	}
}

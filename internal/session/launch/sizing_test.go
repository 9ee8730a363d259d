package launch

import (
	"context"
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// modelRun returns a launch of five times 100 requests a second on two Pods, and a run on a model of one Pod. rates
// gets the peak rate of each trial.
func modelRun(t *testing.T, request scenarios.MilliCPU, rates *[]float64) (*Sizing, Run) {
	t.Helper()
	file, _, err := subject.Files{}.Read("../testdata/open_lengths.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file.Workload.Containers[0].Resources.CPURequest = request
	tested := &subject.Subject{File: file, Pods: 2, Launch: &trial.Launch{Factor: 5, Rate: 500}}
	sizing := Begin(tested)
	r := Run{Subject: tested, Bed: opener.Simulate(tested.File), Log: &runlog.Contents{}, Tell: event.All()}
	r.Runner = model{r.Bed, rates}
	r.SetLoad = func(file scenarios.File) {
		r.Bed.SetLoad(file)
		r.Log.Header.Goal.Scenarios = file.Scenarios
	}
	r.Log.Header.Goal = r.Bed.Goal
	r.Log.Header.Goal.Launch = sizing.Planned()
	return sizing, r
}

// model simulates each trial with the load that the testbed has at that time.
type model struct {
	bed   *testbed.Testbed
	rates *[]float64
}

func (m model) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	*m.rates = append(*m.rates, m.bed.File.PeakRate())
	return opener.Simulate(m.bed.File).Runner.RunTrial(ctx, step)
}

func TestFindPods(t *testing.T) {
	for name, c := range map[string]struct {
		request scenarios.MilliCPU
		pods    int
		rates   []float64
	}{
		"today's Pods have CPU to spare": {500, 2, []float64{50, 250}},
		"today's Pods are full":          {50, 10, []float64{50}},
	} {
		var rates []float64
		sizing, r := modelRun(t, c.request, &rates)
		trials, err := sizing.FindPods(t.Context(), r)
		if err != nil || r.Log.Header.Goal.Launch.Pods != c.pods || !slices.Equal(rates, c.rates) {
			t.Errorf("%s: %v, the launch %+v after trials at %v", name, err, r.Log.Header.Goal.Launch, rates)
		}
		if len(trials) != 1 || trials[0].Number != 1 || trials[0].Verdict.Judgement != trial.Pass {
			t.Errorf("%s: the search gets %d trials", name, len(trials))
		}
	}
}

func TestAResumedLaunchKeepsItsPods(t *testing.T) {
	var rates []float64
	sizing, r := modelRun(t, 500, &rates)
	sizing.Resume(r.Subject, trial.Goal{Launch: &trial.Launch{Factor: 5, Rate: 500, Pods: 4}})
	if _, err := sizing.FindPods(t.Context(), r); err != nil || len(rates) > 0 || r.Subject.File.PeakRate() != 125 {
		t.Errorf("%v: trials at %v, and %v/s for one Pod", err, rates, r.Subject.File.PeakRate())
	}
}

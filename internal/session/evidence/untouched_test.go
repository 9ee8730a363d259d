package evidence

import (
	"context"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

type killedPods struct{ *livePods }

func (p killedPods) LivePeaks(ctx context.Context) ([]trial.LiveUse, error) {
	peaks, err := p.livePods.LivePeaks(ctx)
	return append(peaks, memoryUse(trial.LiveKilled, 1024)...), err
}

func TestAnEarlierTestRaisesNoFloor(t *testing.T) {
	for build, want := range map[string][2]int64{"1": {100, 120}, "another": {400, 420}} {
		before := deployed.Reading{
			Build: build, Use: memoryUse(trial.LiveUsage, 100), Peaks: memoryUse(trial.LivePeak, 120),
		}
		tested := Tested{Deployed: killedPods{&livePods{}}, Build: "1", Version: trial.Release{Deployed: true}}
		c := NewCollector(Source{Untouched: &Untouched{Pods: before}}, tested)
		c.ReadBeforeTrials(t.Context(), runlog.Tune)
		for i, kind := range []trial.LiveKind{trial.LiveUsage, trial.LivePeak} {
			if got := c.Live.Most(appMemory, kind).Amount / mib; got != want[i] {
				t.Errorf("build %s: its %s is %dMi, want %dMi", build, kind, got, want[i])
			}
		}
		if peaks, _ := c.tested.Deployed.LivePeaks(t.Context()); len(peaks) != 2 {
			t.Errorf("the kill is lost: %+v", peaks)
		}
	}
}

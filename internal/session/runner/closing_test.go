package runner

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// remote is a source in a cluster. Its Stop waits for one more sample.
type remote struct {
	Watching
	every time.Duration
	ended int
}

func (w remote) Series() []observer.Series {
	all := w.Watching.Series()
	all[0].Source, all[0].Every, all[0].Ended = "a source", w.every, w.ended
	return all
}

func (w remote) Stop(ctx context.Context) []observer.Series {
	w.Watching.Stop(ctx)
	select {
	case <-ctx.Done():
	case <-time.After(w.every):
	}
	return w.Series()
}

func (f *fake) runFrom(t *testing.T, source remote, leastWindow time.Duration) trial.Observation {
	t.Helper()
	r := f.runner()
	local := r.Watch
	r.LeastWindow, r.Watch = leastWindow, func(targets func() []observer.Target) Watching {
		source.Watching = local(targets)
		return source
	}
	o, err := r.RunTrial(t.Context(), trial.Step{Purpose: trial.Probe, Settings: settings, Scenario: shape.Name})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestOnlyAnOpenTrialWaitsForAKubelet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kubelet := remote{every: 20 * time.Second}
		if o := (&fake{}).runFrom(t, kubelet, time.Minute); o.Closing != kubelet.every || o.Window != time.Minute {
			t.Errorf("a trial that may pass: closing %v, window %v", o.Closing, o.Window)
		}
		if o := (&fake{killed: time.Now().Add(time.Second)}).runFrom(t, kubelet, time.Minute); o.Closing != 0 || o.Stopped == "" || len(o.Seconds) > 2 {
			t.Errorf("a kill in the warm-up: closing %v after %d s", o.Closing, len(o.Seconds))
		}
	})
}

// The counters see a container go before its Pod says why.
func TestEndIsAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := (&fake{killed: time.Now().Add(shape.Duration() + 5*time.Second)}).runFrom(t, remote{ended: 1}, 0)
		if len(o.Kills) != 1 || o.Kills[0].Kind != trial.OOMKill || len(o.Invalid) > 0 {
			t.Errorf("kills %+v, doubts %v", o.Kills, o.Invalid)
		}
		cramped := &fake{killed: time.Now().Add(shape.Duration() + 5*time.Second), doubts: []trial.Doubt{{Kind: trial.LittleCPU}}}
		if o := cramped.runFrom(t, remote{ended: 1}, 0); len(o.Kills) != 1 {
			t.Errorf("with a doubt that voids no pass: kills %+v", o.Kills)
		}
		if o := (&fake{}).runFrom(t, remote{ended: 1}, 0); !slices.Equal(kinds(o), []trial.DoubtKind{trial.RestartUnseen}) {
			t.Errorf("never explained: doubts %v", o.Invalid)
		}
	})
}

func TestEverySampleOfASidecarHasTheLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resized := time.Now().Add(5 * time.Second)
		o := (&fake{sample: func(s *observer.Sample) {
			if s.At.Equal(resized) {
				s.MemoryLimit = new(scenarios.GiB)
			}
		}}).runFrom(t, remote{}, 0)
		if !slices.Equal(kinds(o), []trial.DoubtKind{trial.SettingsDiffer}) {
			t.Errorf("doubts %v", o.Invalid)
		}
	})
}

package session

import (
	"context"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mib, week = 1 << 20, 7 * 24 * time.Hour

var appMemory = trial.Limit{Container: "app", Resource: trial.Memory}

func memoryUse(kind trial.LiveKind, amount int64) []trial.LiveUse {
	return []trial.LiveUse{{Limit: appMemory, Kind: kind, Amount: amount * mib, Covers: week, Source: "it"}}
}

// livePods use 400Mi.
type livePods struct{ testbed.Deployed }

func (p *livePods) LiveUse(context.Context) ([]trial.LiveUse, error) {
	return memoryUse(trial.LiveUsage, 400), nil
}

func (p *livePods) LivePeaks(context.Context) ([]trial.LiveUse, error) {
	return memoryUse(trial.LivePeak, 420), nil
}

func (p *livePods) LiveHeaps(_ context.Context, container string) ([]live.Heap, error) {
	return []live.Heap{{Container: container, Covers: week, Data: 30 * mib, Size: 300 * mib}}, nil
}

// liveRun has read production once. Today's memory limit is 1Gi.
func liveRun(t *testing.T, pods *livePods, ignored bool) *run {
	today := trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: scenarios.GiB}}}
	goal := trial.Goal{Before: today, Limits: []trial.Searched{{Limit: appMemory}}}
	s := newSession(Config{Uncompared: ignored}, nil, nil)
	bed := &testbed.Testbed{Goal: goal, Deployed: pods, Version: trial.Release{Deployed: true}}
	r := s.newRun(&subject.Subject{}, opener.Plan{}, bed)
	r.evidence.ReadBeforeTrials(t.Context(), runlog.Tune)
	return r
}

func TestAResumedSearchLearnsOfTheLivePods(t *testing.T) {
	for ignored, want := range map[bool]int{false: 3, true: 0} { // usage, held, and the peak of a Pod that is gone
		r := liveRun(t, &livePods{}, ignored)
		r.contents.Trials = []trial.Trial{{Observation: trial.Observation{Live: memoryUse(trial.LivePeak, 500)}}}
		got := r.resumedTrials(t.Context())[0].Observation.Live
		if len(got) != want || (want > 0 && (got[0].Amount != 400*mib || got[2].Amount != 500*mib)) {
			t.Errorf("ignored %v: the search sees %+v", ignored, got)
		}
		if logged := r.contents.Trials[0].Observation.Live; len(logged) != 1 {
			t.Errorf("ignored %v: the log has %+v", ignored, logged)
		}
	}
}

// The deployed version has a limit of 1Gi and an unknown past. The manifests replace that limit, so it is no doubt.
func TestTheDeployedLimitDoesNotUnconfirmARelease(t *testing.T) {
	c := Config{File: "testdata/simulated.yaml", Reports: reportdir.Dir(t.TempDir())}
	c.Choices = choices.Given{"raise-only": "true"}
	s := newSession(c, nil, nil)
	tested, err := s.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.Next = &release.Release{Source: "k8s"}
	tested.ForSearch(c.Choices)
	bed := opener.Simulate(tested.File)
	bed.Simulated = false
	bed.HasPast = true
	bed.Version.Deployed = true
	bed.Deployed = podsWithALimit{}
	result, err := s.runOn(t.Context(), bed, &tested, &search{})
	if err != nil {
		t.Fatal(err)
	}
	if found := result.Report.Result.Result; !found.Verified || found.Settings.Limit(appMemory) != 512*mib {
		t.Errorf("got %+v: %s", found.Settings, found.Why)
	}
}

// podsWithALimit use little of their memory limit of 1Gi.
type podsWithALimit struct{ testbed.Deployed }

func (podsWithALimit) Replicas() int { return 1 }

func (podsWithALimit) LiveUse(context.Context) ([]trial.LiveUse, error) {
	return append(memoryUse(trial.LiveUsage, 20), memoryUse(trial.LiveLimit, 1024)...), nil
}

func (podsWithALimit) LivePeaks(context.Context) ([]trial.LiveUse, error) { return nil, nil }

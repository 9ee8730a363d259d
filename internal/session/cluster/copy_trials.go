package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/trial"
)

// copyTrials check around each trial that the copy gets our load, and no other.
type copyTrials struct {
	instruments
	copy *copies.Copy
	// inMesh: the load comes from within a service mesh.
	inMesh bool
	peers  peerWatcher
	own    ownCalls
	// fence is nil unless the test has brought something along.
	fence *fencing
	// outside is nil unless the test has brought a workload along.
	outside *outsideCalls
	// unreached are the last trials in a row whose load did not reach the copy.
	unreached []trial.Doubt
	sayUnseen sync.Once
	// dependencies is nil until the first trial of a search has had its load.
	dependencies *dependencies
}

// mayBegin fails if the copy would get other load than ours, or somebody else gets ours.
func (t *copyTrials) mayBegin(ctx context.Context) error {
	if len(t.unreached) >= mostUnreached {
		return fmt.Errorf("the load does not reach the copy, and may go to the live Pods: %s\n  %s", t.unreached[0].Text, t.reachAdvice())
	}
	if err := t.fence.checkClosed(ctx); err != nil {
		return err
	}
	return t.copy.Exposed(ctx)
}

func (t *copyTrials) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if err := t.mayBegin(ctx); err != nil {
		return trial.Observation{}, err
	}
	if step.Purpose == trial.Stalled {
		return t.runStall(ctx, step)
	}
	o, err := t.counters.RunTrial(ctx, step, func(ctx context.Context, step trial.Step) (trial.Observation, error) {
		watch := t.counters.Peers()
		if watch == nil {
			watch = t.peers.watchFor(step)
		}
		t.copy.SeePeers(watch)
		defer t.noteOutsideCalls(ctx)
		return t.runUnderAlarms(ctx, step)
	})
	if err := t.checkThrowaways(ctx); err != nil {
		return trial.Observation{}, err
	}
	if t.fence.stands() && errors.Is(err, copies.ErrCopyUnready) {
		return o, t.fence.explain(err, t.outside.peers)
	}
	if err == nil {
		t.checkReached(&o)
		t.lookForOwnCalls(ctx)
		t.peers.add(t.runner.Goal, step, o)
	}
	if err == nil && ctx.Err() == nil && (step.Soak() || step.Purpose == trial.LiveData) {
		o.Isolated = t.isIsolated(ctx)
	}
	if err == nil && step.DumpsGoroutines {
		o.Goroutines = t.copy.Goroutines(ctx)
		o.Kills = nil // Plimsoll has ended the programs itself, and their last lines have raw memory
	}
	if hadLoad := err == nil && o.Load != nil; hadLoad && step.Purpose == trial.Begin && ctx.Err() == nil {
		t.dependencies = t.findDependencies(ctx)
		o.Dependencies = &t.dependencies.Dependencies
		if d := o.Dependencies; t.runner.Goal.MakesStalls && len(d.Others) > 0 { // the plan has announced a stall
			t.notice("the copy gets no stall: " + d.WhyNoStall())
		}
	}
	return o, err
}

func (t *copyTrials) end() { t.peers.agent.Close() }

// counted is the copy as the runner sees it: its sidecars have a say in when Pods are replaced, and when they are Ready.
type counted struct {
	*copies.Copy
	counters *counters.Counters
}

func (c counted) Apply(ctx context.Context, settings trial.Settings, fresh bool) (bool, error) {
	return c.Copy.Apply(ctx, settings, c.counters.TakeStale() || fresh)
}

func (c counted) AwaitReady(ctx context.Context) (time.Duration, bool, error) {
	return c.counters.AwaitReady(ctx, c.Copy)
}

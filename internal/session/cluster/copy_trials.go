package cluster

import (
	"cmp"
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
	// boundary says what the copy shares.
	boundary *boundary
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
	if err := t.boundary.checkFence(ctx); err != nil {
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
		defer t.notePeers(ctx)
		return t.runUnderAlarms(ctx, step)
	})
	if err := cmp.Or(t.checkThrowaways(ctx), t.boundary.breach()); err != nil {
		return trial.Observation{}, err
	}
	if t.boundary.IsFenced() && errors.Is(err, copies.ErrCopyUnready) {
		return o, t.boundary.explainFence(err)
	}
	if err == nil {
		t.checkReached(&o)
		t.lookForOwnCalls(ctx)
		t.peers.add(t.runner.Goal, step, o)
	}
	if err == nil && ctx.Err() == nil && (t.counters.Peers() != nil || t.boundary.IsFenced()) {
		o.Isolated = new(t.boundary.isIsolated())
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

// notePeers tells the boundary the copy's connections. Call it at the end of a trial, before the Pods are replaced.
func (t *copyTrials) notePeers(ctx context.Context) {
	if t.counters.Peers() == nil || ctx.Err() != nil {
		return
	}
	seen := t.counters.AllContacts()
	if t.boundary.Changed != "" && !seen.Known { // an init container may have kept the Pod from starting
		seen = t.counters.ReadContacts(ctx)
	}
	t.boundary.endTrial(ctx, seen)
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

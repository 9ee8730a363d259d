package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ClaimQueue comes before a worker starts, and fails unless its test queue is unused. release comes after the worker has ended; it is
// nil if there is no queue, or if the broker ends with the worker's Pod.
func ClaimQueue(ctx context.Context, load LoadFunc, t scenarios.Traffic) (release func(context.Context) error, err error) {
	if t.Queue == nil || t.Queue.InPod {
		return nil, nil
	}
	do := func(ctx context.Context, step loadgen.QueuePlan) ([]string, error) {
		r, err := load(ctx, loadgen.Plan{Once: true, Traffic: t, Queue: step, Grace: 30 * time.Second})
		switch {
		case err != nil:
			return nil, err
		case r.Queue == nil:
			return nil, errors.New(strings.Join(r.Invalid, "; "))
		case r.Queue.Problem != "":
			return nil, errors.New(r.Queue.Problem)
		}
		return r.Queue.Absent, nil
	}
	absent, err := do(ctx, loadgen.QueuePlan{Step: loadgen.ClaimQueue})
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) error {
		if _, err := do(ctx, loadgen.QueuePlan{Step: loadgen.ReleaseQueue, Absent: absent}); err != nil {
			return fmt.Errorf("the test queue %s may be left on the broker; delete it there: %w", t.Queue.Name, err)
		}
		return nil
	}, nil
}

func (t *activeTrial) queuePlan(step loadgen.QueueStep) loadgen.QueuePlan {
	plan := loadgen.QueuePlan{Step: step}
	for _, i := range t.Workload.Instances() {
		plan.Replicas = max(plan.Replicas, i.Replica+1)
	}
	return plan
}

// awaitWorker extends the start until the worker reads its queue: without a probe, it is Ready as soon as its process runs.
// With a doubt, the trial is over and says nothing about limits.
func (t *activeTrial) awaitWorker(ctx context.Context) (*trial.Doubt, error) {
	if t.File.Traffic.Queue == nil || !t.ready || ctx.Err() != nil {
		return nil, nil
	}
	plan := loadgen.Plan{Once: true, Traffic: t.File.Traffic, Addresses: addresses(t.Workload.Instances()),
		Queue: t.queuePlan(loadgen.AwaitWorker), Grace: max(t.File.Workload.Startup-t.startup, time.Second)}
	waiting, giveUp := context.WithCancel(ctx)
	var looking sync.WaitGroup
	plan.OnStart = func(time.Time) { // the load Pod may start long after the worker
		looking.Go(func() { t.stopped = t.whyStartLost(waiting); giveUp() })
		looking.Go(func() { t.awaitExitOrRest(waiting); giveUp() })
	}
	r, err := t.Load(waiting, plan)
	giveUp()
	looking.Wait()
	switch {
	case err != nil || ctx.Err() != nil:
		return nil, err
	case r.Queue == nil:
		return &trial.Doubt{Kind: trial.GeneratorBound, Text: strings.Join(r.Invalid, "; ")}, nil
	case r.Queue.Problem == "":
		more := max(r.Started.Sub(t.readyAt), 0)
		t.startup, t.readyAt, t.stopped, t.hasRead = t.startup+more, t.readyAt.Add(more), "", true
		return nil, nil
	case !r.Queue.Unread:
		return &trial.Doubt{Kind: trial.HitsRefused, Text: r.Queue.Problem}, nil
	}
	throttled := func(u trial.ContainerUse) bool { return u.ThrottledRatio() != nil && *u.ThrottledRatio() > 0.25 }
	if t.hasRead || t.stopped != "" || len(t.Workload.Exits()) > 0 || t.anyUse(t.readyAt, throttled) { // a limit may be the cause
		t.ready, t.unread = false, r.Queue.Problem
		return nil, nil
	}
	return &trial.Doubt{Kind: trial.HitsRefused, Text: r.Queue.Problem +
		": point the worker at this broker and queue, or raise workload.startup if it starts slowly"}, nil
}

// awaitExitOrRest returns when a container has ended, or ctx is done. A worker that has never read the queue is also given up once it
// rests: then it has started, and reads another queue.
func (t *activeTrial) awaitExitOrRest(ctx context.Context) {
	rest, began := max(5*time.Second, t.File.Workload.Startup/10), time.Now()
	busy := func(u trial.ContainerUse) bool { return u.CPU == nil || *u.CPU > 0.01 }
	for len(t.Workload.Exits()) == 0 && (t.hasRead || time.Since(began) < rest || t.anyUse(time.Now().Add(-rest), busy)) {
		if !sleep.For(ctx, time.Second) {
			return
		}
	}
}

func (t *activeTrial) anyUse(since time.Time, is func(trial.ContainerUse) bool) bool {
	for _, s := range t.watch.Series() {
		if use, _ := observer.Use(s, since, time.Now(), false); is(use) {
			return true
		}
	}
	return false
}

// isBroker is true for a peer for which an idle worker waits too.
func (t *activeTrial) isBroker(p trial.Peer) bool {
	if t.File.Traffic.Queue == nil {
		return false
	}
	_, port := t.File.Traffic.Queue.HostPort()
	return strings.HasSuffix(p.Address, ":"+port)
}

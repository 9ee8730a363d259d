package cluster

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/group"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// RunTrial implements trial.Runner. It is tested.RunTrial with the alarms of all members.
func (a *application) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	evictions := a.members[0].evictions
	evictions.awaitLive = func(ctx context.Context) error {
		return a.each(func(b *tested) error { return b.evictions.awaitLive(ctx) })
	}
	var always []runner.Alarm
	for _, b := range a.members {
		always = append(always, b.alarms.always...)
	}
	return runner.Alarmed(func(ctx context.Context, step trial.Step) (trial.Observation, error) {
		return evictions.outlast(ctx, step, a.runOnce)
	}, always...)(ctx, step)
}

func (a *application) each(do func(*tested) error) error {
	return a.group.Each(func(i int, _ *group.Member) error { return do(a.members[i]) })
}

func (b *tested) onCopy() *copyTrials { return b.trials.(*copyTrials) }

func (a *application) runOnce(ctx context.Context, step trial.Step) (trial.Observation, error) {
	entry := a.members[0]
	if err := entry.load.Prepare(ctx); err != nil {
		return trial.Observation{}, entry.workload.Explained(err)
	}
	o, err := a.runWithSidecars(ctx, step)
	o.LeastWindow, o.Startups = entry.counters.Traits().LeastWindow, map[string]time.Duration{}
	rest := o.Containers
	for i, b := range a.members {
		m := a.group[i]
		own := m.Observation(o)
		if i == 0 && err == nil {
			b.onCopy().checkReached(&own)
			o.Invalid, o.Notes = own.Invalid, own.Notes
		}
		b.nodes.Add(ctx, &trial.Observation{Containers: rest[:len(own.Containers)]})
		rest = rest[len(own.Containers):]
		if o.Fresh && m.Start.Ready {
			o.Startups[m.Name] = m.Start.Took
		}
	}
	return o, entry.workload.Explained(cmp.Or(a.each(func(b *tested) error { return b.workload.Redeployed(ctx) }), err))
}

// runWithSidecars runs the trial again if the sidecars of a member were in its way.
func (a *application) runWithSidecars(ctx context.Context, step trial.Step) (trial.Observation, error) {
	for {
		if err := a.each(func(b *tested) error { return b.onCopy().mayBegin(ctx) }); err != nil {
			return trial.Observation{}, err
		}
		o, err := a.runUnderAlarms(ctx, step)
		if errors.As(err, new(strayCall)) {
			return o, err
		}
		unreadable := func(m *group.Member) bool { return errors.As(m.Start.Err, new(*sidecar.Unreadable)) }
		again, mending := false, slices.ContainsFunc(a.group, unreadable)
		for i, m := range a.group {
			if mending && !unreadable(m) { // it may have exited only because that neighbour was missing
				continue
			}
			repeat, err := a.members[i].counters.Review(ctx, trial.Step{Settings: m.Settings(step.Settings)}, o, m.Start.Err)
			if again = again || repeat; err != nil {
				return trial.Observation{}, errors.Join(errors.New(m.Name+" needs a sidecar, which sees where its calls go; -l can leave it out"), err)
			}
		}
		if !again {
			return o, err
		}
		step.Fresh = true
	}
}

func (a *application) runUnderAlarms(ctx context.Context, step trial.Step) (trial.Observation, error) {
	calls, r := &calls{application: a}, *a.members[0].runner
	r.Workload, r.Goal, r.Load = a.group, a.Goal(), calls.afterLightLoad(r.Load)
	r.Watch = func(func() []observer.Target) runner.Watching {
		calls.watch = runner.WatchGroup(a.group, func(i int, targets func() []observer.Target) runner.Watching {
			return a.members[i].counters.Watch(targets)
		})
		return calls.watch
	}
	if ofEntry := r.ResidentHeap; ofEntry != nil {
		r.ResidentHeap = func(ctx context.Context, t observer.Target, used int64) (inHeap, anonymous int64) {
			t.Container = path.Base(t.Container) // the Pod knows nothing of the qualified name
			return ofEntry(ctx, t, used)
		}
	}
	alarms := []runner.Alarm{calls.awaitStray}
	for _, b := range a.members {
		alarms = slices.Concat(alarms, []runner.Alarm{b.workload.AwaitEvicted}, b.alarms.onPods, b.alarms.onCopy)
	}
	o, err := runner.Alarmed(r.RunTrial, alarms...)(ctx, step)
	if err == nil && ctx.Err() == nil && o.Has(trial.NodeDisturbed) {
		err = a.each(func(b *tested) error { return b.workload.Evicted() })
	}
	for _, b := range a.members {
		if t := b.onCopy(); t.boundary.Changed != "" {
			t.notePeers(ctx)
			err = cmp.Or(err, t.boundary.breach())
		}
	}
	o.Calls = calls.seen
	namesHost := func(b *tested) bool { return len(b.onCopy().boundary.Named) > 0 }
	o.Isolated = new(!a.hasShared && !slices.ContainsFunc(a.members, namesHost))
	o.Unreached = a.unreached(o)
	return o, err
}

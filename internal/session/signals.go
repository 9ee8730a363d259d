package session

import (
	"context"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/trial"
)

// sparingRunner runs trials, and stops reading a heap once Plimsoll's signal has ended the service in that container.
type sparingRunner struct {
	trial.Runner
	// spared has the names of those containers as its keys. Both versions of a check share it.
	spared *sync.Map
	tell   event.Listener
}

// RunTrial implements trial.Runner. A trial during which the signal has ended either version says nothing about the
// service, so it is repeated without the signal.
func (r sparingRunner) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	isSpared := func(container string) bool { _, is := r.spared.Load(container); return is }
	for {
		step.CollectedHeaps = slices.DeleteFunc(slices.Clone(step.CollectedHeaps), isSpared)
		o, err := r.Runner.RunTrial(ctx, step)
		for i, c := range o.Containers {
			if c.UnreadHeap == trial.EndedBySignal {
				r.spare(c.Container)
			} else if isSpared(c.Container) {
				o.Containers[i].UnreadHeap = trial.EndedBySignal
			}
		}
		if err != nil || ctx.Err() != nil || !slices.ContainsFunc(step.CollectedHeaps, isSpared) {
			return o, err
		}
		step.Fresh = true
	}
}

// spare notes that a container gets no further signal, and tells the user once.
func (r sparingRunner) spare(container string) {
	if _, wasSpared := r.spared.LoadOrStore(container, true); !wasSpared {
		cause, _ := trial.EndedBySignal.Explain()
		r.tell.Notice(cause + ", so the trial is repeated without the signal")
	}
}

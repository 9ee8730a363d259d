package runner

import (
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/trial"
)

// changeHeaps also passes on that there is no change, which ends what an earlier step asked for.
func (r *Runner) changeHeaps(step trial.Step) error {
	changes := runtimes.HeapChanges{Full: step.FullHeaps, Tight: step.TightHeaps}
	if changer, ok := r.Workload.(workload.HeapChanger); ok {
		return changer.ChangeHeaps(changes)
	}
	if changes.Any() {
		return errors.New("the heaps of this workload can't be changed")
	}
	return nil
}

// jvms is empty unless the step fills heaps.
func (t *activeTrial) jvms(ctx context.Context) []string {
	if changer, ok := t.Workload.(workload.HeapChanger); ok && len(t.step.FullHeaps) > 0 {
		return changer.JVMs(ctx)
	}
	return nil
}

package deployed

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/trial"
)

// Reading holds what the live Pods showed about their memory at one moment.
type Reading struct {
	Build   string
	Use     []trial.LiveUse
	Peaks   []trial.LiveUse
	NoPeaks error
	// Heaps are by container.
	Heaps map[string][]live.Heap
}

// Read returns the usage, the memory peaks and the JVM heaps of the live Pods. It runs cat in the containers whose
// memory the goal tunes.
func (p Present) Read(ctx context.Context, goal trial.Goal) Reading {
	r := &Reader{cluster: p.client, original: p.Target, Initial: p.live}
	reading := r.ReadKernel(ctx, goal)
	reading.Use, _ = r.LiveUse(ctx) // the run asks again, and reports a failure
	return reading
}

// ReadKernel returns the memory peaks and the JVM heaps of the live Pods, and leaves Reading.Use empty. It looks for a
// JVM in every container whose memory is tuned, because the name of an image need not reveal a JVM.
func (r *Reader) ReadKernel(ctx context.Context, goal trial.Goal) Reading {
	reading := Reading{Build: r.Build(), Heaps: map[string][]live.Heap{}}
	reading.Peaks, reading.NoPeaks = r.LivePeaks(ctx, goal)
	for _, l := range goal.Limits {
		if l.Resource == trial.Memory && (reading.NoPeaks == nil || len(reading.Peaks) > 0) {
			reading.Heaps[l.Container], _ = r.LiveHeaps(ctx, l.Container) // most have no JVM
		}
	}
	return reading
}

package kube

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/trial"
)

// Reading is what the live Pods have shown at one moment.
type Reading struct {
	Build   string
	Use     []trial.LiveUse
	Peaks   []trial.LiveUse
	NoPeaks error
	// Heaps are by container.
	Heaps map[string][]live.Heap
}

// Read runs cat in the live Pods, for the memory limits of the goal.
func (p Present) Read(ctx context.Context, goal trial.Goal) Reading {
	k := &deployed{cluster: p.client, original: p.Target, live: p.live}
	r := k.ReadKernel(ctx, goal)
	r.Use, _ = k.LiveUse(ctx) // the run asks again, and reports a failure
	return r
}

// ReadKernel leaves out Use. It asks every container for a JVM's counters, because an image need not show its JVM.
func (k *deployed) ReadKernel(ctx context.Context, goal trial.Goal) Reading {
	r := Reading{Build: k.Build(), Heaps: map[string][]live.Heap{}}
	r.Peaks, r.NoPeaks = k.LivePeaks(ctx, goal)
	for _, l := range goal.Limits {
		if l.Resource == trial.Memory && (r.NoPeaks == nil || len(r.Peaks) > 0) {
			r.Heaps[l.Container], _ = k.LiveHeaps(ctx, l.Container) // most have no JVM
		}
	}
	return r
}

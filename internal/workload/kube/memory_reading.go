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

// Read runs cat in the live Pods, for the memory limits of the goal. It looks for JVMs only where a limit may fall.
func (p Present) Read(ctx context.Context, goal trial.Goal, mayFall func(trial.Limit) bool) Reading {
	k := &deployed{cluster: p.client, original: p.Target, live: p.live}
	r := Reading{Build: BuildOf(p.live), Heaps: map[string][]live.Heap{}}
	r.Use, _ = k.LiveUse(ctx) // the run asks again, and reports a failure
	r.Peaks, r.NoPeaks = k.LivePeaks(ctx, goal)
	for _, l := range goal.Limits {
		if r.NoPeaks == nil && mayFall(l.Limit) {
			r.Heaps[l.Container], _ = k.LiveHeaps(ctx, l.Container) // most have no JVM
		}
	}
	return r
}

package evidence

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// usageTimeout limits the time of one reading of the metrics API.
	usageTimeout = 20 * time.Second
	// peaksTimeout limits the time for reading the peaks of all Pods of a workload.
	peaksTimeout = 2 * time.Minute
	// usageInterval is how often metrics-server has new figures.
	usageInterval = 15 * time.Second
)

// ReadCurrentUsage adds what the live Pods use now to the evidence. It does nothing for a workload outside a cluster.
func (c *Collector) ReadCurrentUsage(ctx context.Context) {
	if c.tested.Deployed == nil {
		return
	}
	limited, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	usage, err := c.tested.Deployed.LiveUse(limited)
	if ctx.Err() != nil { // the trial has ended, which is no failure of the metrics
		err = nil
	}
	c.Live.AddMetrics(usage, err)
}

// PollUsage reads the current usage for each collector in the background, as often as metrics-server has new figures.
// The returned function stops the polling and waits for its end. The collectors must not be used until then.
func PollUsage(ctx context.Context, collectors []*Collector) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for sleep.For(ctx, usageInterval) && ctx.Err() == nil {
			for _, c := range collectors {
				c.ReadCurrentUsage(ctx)
			}
		}
	}()
	return func() {
		cancel()
		<-stopped
	}
}

// readPeaksAndHeaps runs cat in the live Pods, to read their memory peaks and the JVM heaps that would shrink with a
// lower memory limit.
func (c *Collector) readPeaksAndHeaps(ctx context.Context) {
	mayRead := c.tested.Deployed != nil && !c.source.Ignored
	if !mayRead || !c.Live.ReadsKernel() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peaksTimeout)
	defer cancel()
	c.Live.AddKernel(c.tested.Deployed.LivePeaks(ctx))
	c.heapsRead = c.Live.ShrinkingHeaps()
	for _, container := range c.heapsRead {
		if c.Live.ReadsKernel() {
			c.Live.AddHeaps(c.tested.Deployed.LiveHeaps(ctx, container))
		}
	}
}

// hasUnreadHeaps reports whether the list of containers whose heap would shrink has changed since the heaps were read.
func (c *Collector) hasUnreadHeaps() bool { return !slices.Equal(c.heapsRead, c.Live.ShrinkingHeaps()) }

// RaiseMinimums returns goal with the minimum of each limit raised to what the live Pods use, but not above the
// maximum of that limit. If the usage is not known, today's request stands in for it.
func (c *Collector) RaiseMinimums(goal trial.Goal) (trial.Goal, error) {
	var ranges []trial.Range
	for _, l := range goal.Limits {
		usage := cmp.Or(c.Live.Most(l.Limit, trial.LiveUsage).Amount, goal.Before.Request(l.Limit))
		rounded := goal.Steps.RoundUp(l.Resource, float64(usage))
		ranges = append(ranges, trial.Range{Container: l.Container, Resource: l.Resource, Min: min(rounded, l.Max)})
	}
	return goal.Within(ranges...)
}

package runner

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// awaitReady ends when every replica is Ready, its time is over, or it can't succeed; then stopped says why. Replicas
// that were not started for this trial were Ready before.
func (t *activeTrial) awaitReady(ctx context.Context) (startup time.Duration, ready bool, err error) {
	if !t.fresh {
		return t.Workload.AwaitReady(ctx)
	}
	waiting, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var looking sync.WaitGroup
	looking.Go(func() {
		if t.stopped = t.whyStartLost(waiting); t.stopped != "" {
			giveUp()
		}
	})
	startup, ready, err = t.Workload.AwaitReady(waiting)
	giveUp()
	looking.Wait()
	switch {
	case ready:
		t.stopped = ""
	case t.stopped != "" && errors.Is(err, context.Canceled):
		err = nil
	}
	return startup, ready, err
}

// whyStartLost returns "" once ctx is done.
func (t *activeTrial) whyStartLost(ctx context.Context) string {
	next := time.Tick(time.Second)
	for {
		select {
		case <-ctx.Done():
			return ""
		case <-next:
		}
		for _, s := range t.watch.Series() {
			use, span, ok := observer.Newest(s, trial.StartSpan)
			if !ok {
				continue
			}
			if why := trial.StartLost(use, span); why != "" {
				return "it would not have become Ready: " + why
			}
		}
	}
}

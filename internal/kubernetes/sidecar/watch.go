package sidecar

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
)

// look is how often those who wait for a row or for a Pod look at what is in memory.
const look = 50 * time.Millisecond

// lastRowWithin is for a log whose connection broke. Otherwise the next row comes within a second.
const lastRowWithin = 20 * time.Second

// Watch has the counters of one trial.
type Watch struct {
	logs    *Logs
	targets func() []observer.Target
	stop    context.CancelFunc
	done    chan struct{}
	once    sync.Once
	last    []observer.Series
}

// Watch begins a trial. It has all samples of new Pods, and those from now on of Pods that were kept.
func (l *Logs) Watch(targets func() []observer.Target) *Watch {
	l.mu.Lock()
	for _, g := range l.logs {
		g.forget()
	}
	l.mu.Unlock()
	ctx, stop := context.WithCancel(context.Background())
	w := &Watch{logs: l, targets: targets, stop: stop, done: make(chan struct{})}
	go func() {
		defer close(w.done)
		for l.follow(targets()); sleep.For(ctx, 4*look); {
			l.follow(targets())
		}
	}()
	return w
}

// Series has the order of the targets.
func (w *Watch) Series() []observer.Series {
	return lists.Map(w.targets(), w.logs.series)
}

// Stop waits for the next row of each sidecar that has written any, as long as ctx allows. Further calls return the same.
func (w *Watch) Stop(ctx context.Context) []observer.Series {
	w.once.Do(func() {
		end := time.Now()
		ctx, cancel := context.WithTimeout(ctx, lastRowWithin)
		defer cancel()
		behind := func(t observer.Target) bool {
			heard := w.logs.heard(t)
			return t.Pod.ContainerID != "" && !heard.IsZero() && heard.Before(end)
		}
		for slices.ContainsFunc(w.targets(), behind) && sleep.For(ctx, look) {
		}
		w.stop()
		<-w.done
		w.last = w.Series()
	})
	return w.last
}

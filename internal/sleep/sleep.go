// Package sleep waits as time.Sleep does, but ends with a context.
package sleep

import (
	"context"
	"iter"
	"sync"
	"time"
)

// For returns false if ctx is done first.
func For(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// Ticks yields 0 at once, and the next number once in each interval, until ctx is done.
func Ticks(ctx context.Context, interval time.Duration) iter.Seq[int] {
	return func(yield func(int) bool) {
		next := time.Tick(interval)
		for n := 0; yield(n); n++ {
			select {
			case <-ctx.Done():
				return
			case <-next:
			}
		}
	}
}

// Every calls do after each interval, in a goroutine of its own. stop ends that, and waits for a call that has begun.
func Every(interval time.Duration, do func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var calling sync.WaitGroup
	calling.Go(func() {
		for n := range Ticks(ctx, interval) {
			if n > 0 {
				do()
			}
		}
	})
	return func() {
		cancel()
		calling.Wait()
	}
}

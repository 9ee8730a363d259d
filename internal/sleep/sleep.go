// Package sleep waits as time.Sleep does, but ends with a context.
package sleep

import (
	"context"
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

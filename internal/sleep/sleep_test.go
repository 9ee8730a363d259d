package sleep

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
		defer cancel()
		if got := slices.Collect(Ticks(ctx, time.Second)); !slices.Equal(got, []int{0, 1, 2}) {
			t.Errorf("got %v, want one at once and one in each second", got)
		}
	})
}

func TestEvery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		stop := Every(time.Second, func() {
			time.Sleep(600 * time.Millisecond)
			calls++
		})
		time.Sleep(2500 * time.Millisecond)
		if stop(); calls != 2 {
			t.Errorf("%d calls have ended, want the one after a second and the one that had begun", calls)
		}
	})
}

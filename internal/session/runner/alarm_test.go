package runner

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
)

// A load or a trial goes on while nothing is wrong, and ends at once with the reason when something is.
func TestAlarmed(t *testing.T) {
	load := func(ctx context.Context, _ loadgen.Plan) (loadgen.Result, error) {
		select {
		case <-ctx.Done():
			return loadgen.Result{}, nil // ended gracefully, with a result
		case <-time.After(time.Minute):
			return loadgen.Result{Complete: true}, nil
		}
	}
	after := func(d time.Duration) Alarm {
		return func(ctx context.Context) error {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(d):
				return errors.New("Pod web-1 restarted")
			}
		}
	}
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		r, err := Alarmed(load, after(time.Hour), after(2*time.Hour))(t.Context(), loadgen.Plan{})
		if err != nil || !r.Complete || time.Since(began) != time.Minute {
			t.Errorf("without an alarm: %+v, %v after %v", r, err, time.Since(began))
		}
		began = time.Now()
		_, err = Alarmed(load, after(time.Hour), after(time.Second))(t.Context(), loadgen.Plan{})
		if err == nil || !strings.Contains(err.Error(), "because Pod web-1 restarted") || time.Since(began) != time.Second {
			t.Errorf("with an alarm: %v after %v", err, time.Since(began))
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err = Alarmed(load, after(time.Hour))(ctx, loadgen.Plan{}); err != nil {
			t.Errorf("interrupted by a person, which is no alarm: %v", err)
		}
	})
}

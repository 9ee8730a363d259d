package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// A call that takes longer than callTime is repeated.
const callTime = 10 * time.Second

// An invalid call is repeated, because the object may have changed meanwhile.
const mostRefusals = 5

// giveUpAfter limits a Retry whose context has no deadline. It outlasts the restart of an API server.
const giveUpAfter = 2 * time.Minute

type persistentKey struct{}

// Persistent lifts that limit, for a Pod whose Job has the deadline.
func Persistent(ctx context.Context) context.Context {
	return context.WithValue(ctx, persistentKey{}, true)
}

// Retry calls change until it succeeds, and returns the last error if change fails permanently or time is up. change
// must read the object anew each time, to follow a conflict or a lost reply. Retry obeys Retry-After.
func Retry(ctx context.Context, change func(context.Context) error) error {
	backoff := wait.Backoff{Duration: 100 * time.Millisecond, Factor: 2, Jitter: 0.2, Steps: 8, Cap: 5 * time.Second}
	_, limited := ctx.Deadline()
	limited = limited || ctx.Value(persistentKey{}) != nil
	began, refusals, wasAway := time.Now(), 0, false
	for {
		one, cancel := context.WithTimeout(ctx, callTime)
		err := change(one)
		cancel()
		switch {
		case wasAway && apierrors.IsForbidden(err): // an API server that has just started knows no roles yet
			refusals++
		case err == nil || permanent(err):
			return err
		case apierrors.IsInvalid(err) || apierrors.IsBadRequest(err):
			refusals++
		}
		wasAway = wasAway || net.IsConnectionRefused(err)
		switch waited := time.Since(began); {
		case refusals >= mostRefusals:
			return err
		case !limited && waited > giveUpAfter:
			return fmt.Errorf("the API server kept failing for %v: %w", giveUpAfter, err)
		case waited > sayAfter:
			sayWaiting(ctx, err.Error())
		}
		pause := backoff.Step()
		if seconds, ok := apierrors.SuggestsClientDelay(err); ok {
			pause = max(pause, time.Duration(seconds)*time.Second)
		}
		if !sleep.For(ctx, pause) {
			return err
		}
	}
}

// Get reads the object with this name by the method Get of a typed client, and tries again as Retry does.
func Get[T any](ctx context.Context, get func(context.Context, string, meta.GetOptions) (T, error), name string,
) (found T, err error) {
	err = Retry(ctx, func(ctx context.Context) (err error) {
		found, err = get(ctx, name, meta.GetOptions{})
		return err
	})
	return found, err
}

// ErrPermanent marks what another try can't fix.
var ErrPermanent = errors.New("")

func permanent(err error) bool {
	return errors.Is(err, ErrPermanent) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) ||
		apierrors.IsUnauthorized(err) || apierrors.IsMethodNotSupported(err) || apierrors.IsAlreadyExists(err)
}

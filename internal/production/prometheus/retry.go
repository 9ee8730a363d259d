package prometheus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

const (
	// A query is asked again mostRetries times, after waits that double from firstWait.
	mostRetries, firstWait = 4, 250 * time.Millisecond
	longestWait            = 30 * time.Second
	// mostHalvings take two weeks down to about an hour.
	mostHalvings = 8
)

// ErrTooLarge marks a query that is too large even for a short time. One for fewer series may pass.
var ErrTooLarge = errors.New("the query is too large")

type tooLarge struct{ error }

func (tooLarge) Is(target error) bool { return target == ErrTooLarge }
func (e tooLarge) Unwrap() error      { return errors.Unwrap(e.error) }

// explained has a remedy in its cause.
type explained struct {
	error
	cause error
}

func (e explained) Unwrap() error { return e.cause }

// overALimit is how Prometheus, Thanos, Mimir, VictoriaMetrics and our own client refuse a large query.
var overALimit = regexp.MustCompile(`(?i)too (many|large|long)|exceed|more than|larger than|time(d )?out|limit`)

// attempts sees the replies to the pieces of one query, and decides what follows a failure.
type attempts struct {
	through           http.RoundTripper
	status            int // of the last reply; 0: there was none
	retryAfter        time.Duration
	retries, halvings int
	// most is the largest piece that is not known to be too large, in instants.
	most int
}

func (a *attempts) RoundTrip(request *http.Request) (*http.Response, error) {
	reply, err := cmp.Or(a.through, http.DefaultTransport).RoundTrip(request)
	a.status, a.retryAfter = 0, 0
	if err == nil {
		seconds, _ := strconv.ParseUint(reply.Header.Get("Retry-After"), 10, 16) // a date gets the usual wait
		a.status, a.retryAfter = reply.StatusCode, time.Duration(seconds)*time.Second
	}
	return reply, err
}

// after returns how many instants to ask for next, once it is time. A server that stays busy gets shorter pieces too.
func (a *attempts) after(ctx context.Context, err error, instants int) (int, error) {
	network, ofNetwork := errors.AsType[net.Error](err)
	timedOut := ofNetwork && network.Timeout()
	switch busy := a.status == http.StatusTooManyRequests || a.status >= http.StatusInternalServerError; {
	case ctx.Err() != nil:
		return 0, err
	case timedOut: // each of these takes minutes
		if a.retries += 2; a.retries > mostRetries || instants == 1 {
			return 0, err
		}
		a.most = (instants + 3) / 4
		return a.most, nil
	case busy, isCutOff(err):
		if a.retries >= mostRetries || !sleep.For(ctx, min(max(a.retryAfter, firstWait<<a.retries), longestWait)) {
			return 0, err
		}
		if a.retries++; a.retries == 1 {
			return instants, nil
		}
		return (instants + 1) / 2, nil
	case a.status == http.StatusUnauthorized, a.status == http.StatusForbidden:
		return 0, explained{err, fmt.Errorf("%w; check --prometheus-token-file or --prometheus-header", Cause(err))}
	case a.status == http.StatusRequestURITooLong:
		return 0, tooLarge{err}
	case a.status != http.StatusRequestEntityTooLarge && !overALimit.MatchString(Cause(err).Error()):
		return 0, err
	case a.halvings == mostHalvings || instants == 1:
		return 0, tooLarge{err}
	}
	a.halvings++
	a.most = (instants + 1) / 2
	return a.most, nil
}

// afterSuccess takes back the halvings of a server that was only busy. A limit on the rate of queries would else make
// ever more of them.
func (a *attempts) afterSuccess() (instants int) {
	a.retries = 0
	return a.most
}

func isCutOff(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
}

// Cause is the error of a History without the query, which may have a thousand characters.
func Cause(err error) error { return cmp.Or(errors.Unwrap(err), err) }

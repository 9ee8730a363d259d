package kubernetes

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/time/rate"
)

const (
	// The user hears of a wait after sayAfter, and then once in sayEvery, however many calls wait.
	sayAfter, sayEvery = 8 * time.Second, 30 * time.Second
	// replyWithin is above the 60 s after which a working API server ends a call itself.
	replyWithin = 70 * time.Second
)

type noticeKey struct{}

// WithNotice makes every call under ctx tell the user if it waits for the API server.
func WithNotice(ctx context.Context, say func(string)) context.Context {
	sometimes := &rate.Sometimes{Interval: sayEvery}
	return context.WithValue(ctx, noticeKey{}, func(text string) { sometimes.Do(func() { say(text) }) })
}

func sayWaiting(ctx context.Context, why string) {
	if say, ok := ctx.Value(noticeKey{}).(func(string)); ok && ctx.Err() == nil {
		say("waiting for the API server: " + why)
	}
}

// bounded ends a call whose reply does not begin in time. The body has no limit, because watches and logs stay open.
type bounded struct{ http.RoundTripper }

func (b bounded) RoundTrip(call *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancel(call.Context())
	slow := time.AfterFunc(sayAfter, func() { sayWaiting(ctx, "no answer yet to "+call.Method+" "+call.URL.Path) })
	defer slow.Stop()
	late := time.AfterFunc(replyWithin, cancel)
	reply, err := b.RoundTripper.RoundTrip(call.WithContext(ctx))
	if !late.Stop() && err != nil {
		err = fmt.Errorf("no answer within %v", replyWithin)
	}
	if err != nil {
		cancel()
		return nil, err
	}
	reply.Body = cancelOnClose{reply.Body, cancel}
	return reply, nil
}

// WrappedRoundTripper lets client-go close idle connections.
func (b bounded) WrappedRoundTripper() http.RoundTripper { return b.RoundTripper }

type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelFunc
}

func (c cancelOnClose) Close() error {
	defer c.cancel()
	return c.ReadCloser.Close()
}

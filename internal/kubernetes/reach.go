package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"k8s.io/client-go/rest"
)

// A person waits less than ten seconds for a server that is gone. A login may wait for a person.
const (
	answerTime = 8 * time.Second
	loginTime  = 5 * time.Minute
)

// Unreachable is the error of Reach.
type Unreachable struct{ error }

func (e Unreachable) Unwrap() error { return e.error }

// Reach fails if the API server does not answer or credentials are missing; Retry would wait for both. A refusal is an
// answer.
func (c *Client) Reach(ctx context.Context) error {
	plain := rest.CopyConfig(c.Config)
	plain.ExecProvider, plain.AuthProvider = nil, nil
	err := answers(ctx, plain, answerTime)
	if err == nil && (c.Config.ExecProvider != nil || c.Config.AuthProvider != nil) {
		err = answers(ctx, c.Config, loginTime)
	}
	if err != nil {
		const text = "no connection to the API server %s: %w; is the VPN on, and the context the right one?"
		return Unreachable{fmt.Errorf(text, c.Config.Host, err)}
	}
	return nil
}

func answers(ctx context.Context, config *rest.Config, within time.Duration) error {
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return err
	}
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("no answer within %v", within))
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.JoinPath("version").String(), nil)
	if err != nil {
		return err
	}
	answer, err := client.Do(request)
	if err == nil {
		return answer.Body.Close()
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if failed, is := errors.AsType[*url.Error](err); is {
		err = failed.Err // the address is said already
	}
	// The server answered: it wants a certificate that the plugin has yet to get.
	if refused, is := errors.AsType[*net.OpError](err); is && refused.Op == "remote error" {
		return nil
	}
	return err
}

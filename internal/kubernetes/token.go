package kubernetes

import "net/http"

// renewing sends a call once more if its token was rejected. The exec plugin of client-go fetches a new token then, but
// still returns that rejection (plugin/pkg/client/auth/exec).
type renewing struct{ http.RoundTripper }

func (r renewing) RoundTrip(call *http.Request) (*http.Response, error) {
	again := call.Clone(call.Context()) // before the plugin adds its header
	reply, err := r.RoundTripper.RoundTrip(call)
	if err != nil || reply.StatusCode != http.StatusUnauthorized {
		return reply, err
	}
	if call.Body != nil && call.Body != http.NoBody {
		if call.GetBody == nil {
			return reply, nil
		}
		if again.Body, err = call.GetBody(); err != nil {
			return reply, nil
		}
	}
	_ = reply.Body.Close() // nothing of it is needed
	return r.RoundTripper.RoundTrip(again)
}

// WrappedRoundTripper lets client-go close idle connections.
func (r renewing) WrappedRoundTripper() http.RoundTripper { return r.RoundTripper }

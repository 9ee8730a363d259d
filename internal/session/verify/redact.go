package verify

import (
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/session/event"
)

// redacted returns a listener that passes events on to listen, which may be nil. It hides what looks like a secret in
// them, such as the password in a URL.
func redacted(listen event.Listener) event.Listener {
	listen = event.All(listen)
	return func(e event.Event) error { return listen(redact.Value(nil, e)) }
}

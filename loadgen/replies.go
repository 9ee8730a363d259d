package loadgen

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Reply is one that the scenario file does not expect, without secrets.
type Reply struct {
	// Status of HTTP, or of gRPC (0–16).
	Status int `json:"status"`
	// Location of a redirect.
	Location string `json:"location,omitempty"`
	// Body holds the first 200 bytes, or the message of gRPC.
	Body string `json:"body,omitempty"`
}

// String is like "302 to /login" or `401 {"error":"token expired"}`.
func (r Reply) String() string {
	text := scenarios.StatusText(r.Status)
	if r.Location != "" {
		text += " to " + r.Location
	}
	if body := strings.Join(strings.Fields(r.Body), " "); body != "" {
		text += " " + body
	}
	return text
}

// keptBody is how much of a body a Reply holds, in bytes.
const keptBody = 200

// replyBody is a body as it came, or its beginning.
type replyBody struct {
	bytes  []byte
	coding coding
}

func newReply(secrets *redact.Filter, status int, location string, body replyBody) Reply {
	text, unpacked := body.coding.unpacked(body.bytes, keptBody)
	text = text[:min(len(text), keptBody)]
	if body.coding != "" && !unpacked && (!utf8.Valid(text) || bytes.ContainsRune(text, 0)) {
		text = fmt.Appendf(nil, "(a body with Content-Encoding %.40q that could not be unpacked)", body.coding)
	}
	return Reply{status, without(secrets, location), without(secrets, string(text))}
}

// failures keeps the first error of each outcome, and the first error and the first unexpected reply of each kind of hit.
type failures struct {
	mu      sync.Mutex
	first   [outcomeCount]string
	kinds   []kindFailures
	secrets func() *redact.Filter
}

type kindFailures struct {
	err   string
	reply *Reply
}

func newFailures(t *traffic) failures {
	return failures{kinds: make([]kindFailures, len(t.kinds)), secrets: t.secrets}
}

func (f *failures) note(kind int, o outcomeIndex, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.first[o] == "" || f.kinds[kind].err == "" {
		text := f.secrets().Foreign(err.Error())
		f.first[o], f.kinds[kind].err = cmp.Or(f.first[o], text), cmp.Or(f.kinds[kind].err, text)
	}
}

// noteReply takes an unexpected reply. It keeps neither location nor body.
func (f *failures) noteReply(kind int, o outcomeIndex, status int, location []byte, body replyBody) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.first[o] != "" && f.kinds[kind].reply != nil {
		return
	}
	r := newReply(f.secrets(), status, string(location), body)
	f.first[o] = cmp.Or(f.first[o], r.String())
	if f.kinds[kind].reply == nil {
		f.kinds[kind].reply = &r
	}
}

func (f *failures) addTo(r *Result) {
	r.Errors = map[Outcome]string{}
	for i, text := range f.first {
		if text != "" {
			r.Errors[outcomeIndex(i).outcome()] = text
		}
	}
	for i, k := range f.kinds {
		r.Kinds[i].Unexpected, r.Kinds[i].FirstError = k.reply, k.err
	}
}

// without replaces secrets in text, and what is not UTF-8.
func without(secrets *redact.Filter, text string) string {
	text = secrets.Foreign(text)
	for len(text) > 0 { // the cut may have split a character
		if r, size := utf8.DecodeLastRuneInString(text); r != utf8.RuneError || size != 1 {
			break
		}
		text = text[:len(text)-1]
	}
	return strings.ToValidUTF8(text, "?")
}

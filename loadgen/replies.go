package loadgen

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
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
	// Why completes "200, but …" for a reply whose status is expected.
	Why string `json:"why,omitempty"`
}

// String is like "302 to /login" or `401 {"error":"token expired"}`.
func (r Reply) String() string {
	text := scenarios.StatusText(r.Status)
	if r.Location != "" {
		text += " to " + r.Location
	}
	separator := " "
	if r.Why != "" {
		text += ", but " + r.Why
		separator = ": "
	}
	if body := strings.Join(strings.Fields(r.Body), " "); body != "" {
		text += separator + body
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
	return Reply{Status: status, Location: without(secrets, location), Body: without(secrets, string(text))}
}

// describe returns what a result tells of an unexpected reply.
func describe(secrets *redact.Filter, r *received, judged verdict) Reply {
	reply := newReply(secrets, r.status, string(r.location), r.body)
	reply.Why = without(secrets, judged.why)
	if judged.errorPage == scenarios.LoginPage { // the beginning of a page says nothing more
		reply.Body = ""
	}
	return reply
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
	// onReusedRow is true if the hit that got reply had the data row of an earlier hit.
	onReusedRow bool
	// errorPages and redirects count in the judged window. redirectedTo is the path that the first redirect led to.
	errorPages   map[string]int64
	redirects    int64
	redirectedTo string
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

// noteReply takes an unexpected reply, and keeps nothing of r. counts is false in the warm-up.
func (f *failures) noteReply(hit *hitState, r *received, judged verdict, counts bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	kind := &f.kinds[hit.kind]
	if judged.errorPage != "" && counts {
		if kind.errorPages == nil {
			kind.errorPages = map[string]int64{}
		}
		kind.errorPages[judged.errorPage]++
	}
	if f.first[judged.outcome] != "" && kind.reply != nil {
		return
	}
	reply := describe(f.secrets().With(hit.visit.hidden()), r, judged)
	f.first[judged.outcome] = cmp.Or(f.first[judged.outcome], reply.String())
	if kind.reply == nil {
		kind.reply = &reply
		kind.onReusedRow = hit.reusesRow
	}
}

// noteRedirect counts a hit whose redirects were followed.
func (f *failures) noteRedirect(hit *hitState, to *url.URL) {
	f.mu.Lock()
	defer f.mu.Unlock()
	kind := &f.kinds[hit.kind]
	if kind.redirects++; kind.redirects == 1 {
		kind.redirectedTo = without(f.secrets().With(hit.visit.hidden()), cmp.Or(to.EscapedPath(), "/"))
	}
}

// notesOnRows names the requests that the service began to refuse only after their data had started over.
func (f *failures) notesOnRows(hits []scenarios.Hit) []string {
	var notes []string
	for i, k := range f.kinds {
		if k.onReusedRow && !(Answer{Status: k.reply.Status}).Failing() {
			notes = append(notes, fmt.Sprintf("%s failed only after the %d rows of %s had started over; "+
				"if a row can be used once, give it more rows, or send {{.uuid}}",
				hits[i].Name, len(hits[i].Data.Rows), filepath.Base(hits[i].Data.File)))
		}
	}
	return notes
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
		r.Kinds[i].ErrorPages = k.errorPages
		r.Kinds[i].Redirected = k.redirects
		r.Kinds[i].RedirectedTo = k.redirectedTo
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

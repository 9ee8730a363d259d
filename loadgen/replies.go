package loadgen

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Reply is one that the scenario file does not expect. It holds nothing that the service wrote, because no filter knows
// personal data. Only a Quote does.
type Reply struct {
	// Status of HTTP, or of gRPC (0–16).
	Status int `json:"status"`
	// Location is set for a redirect to a log-in page, as redact.LoginPage returns it.
	Location string `json:"location,omitempty"`
	// Why completes "200, but …" for a reply whose status is expected.
	Why string `json:"why,omitempty"`
}

// ToLoginPage reports whether the reply is a redirect to a log-in page.
func (r Reply) ToLoginPage() bool { return r.Status/100 == 3 && r.Location != "" }

// String is like "302 to /login" or "200, but it has GraphQL errors".
func (r Reply) String() string {
	text := scenarios.StatusText(r.Status)
	if r.Location != "" {
		text += " to " + r.Location
	}
	if r.Why != "" {
		text += ", but " + r.Why
	}
	return text
}

// Quote is an unexpected reply or an error, with what the service wrote. Show it only on a terminal, and never save it.
type Quote struct {
	// Hit is the name in the scenario file. Brief is what the result says instead of Text, such as "401".
	Hit   string `json:"hit"`
	Brief string `json:"brief"`
	// Text is like `401 {"error":"token expired"}`, without the secrets of the traffic.
	Text string `json:"text"`
}

// ReplyFunc gets quotes, from any goroutine, and must not block.
type ReplyFunc func(Quote)

// tell passes a quote on, unless f is nil or the result says all of it.
func (f ReplyFunc) tell(q Quote) {
	if f != nil && q.Text != q.Brief {
		f(q)
	}
}

// keptBody is how much of a body a Quote holds, in bytes.
const keptBody = 200

// replyBody is a body as it came, or its beginning.
type replyBody struct {
	bytes  []byte
	coding coding
}

// beginning returns the first bytes of the body as one line, unpacked and without secrets.
func (b replyBody) beginning(secrets *redact.Filter) string {
	text, unpacked := b.coding.unpacked(b.bytes, keptBody)
	text = text[:min(len(text), keptBody)]
	if b.coding != "" && !unpacked && (!utf8.Valid(text) || bytes.ContainsRune(text, 0)) {
		text = fmt.Appendf(nil, "(a body with Content-Encoding %.40q that could not be unpacked)", b.coding)
	}
	return strings.Join(strings.Fields(without(secrets, string(text))), " ")
}

// describe returns what a result tells of an unexpected reply to the hit with this name, and gives f the whole of it.
func (f ReplyFunc) describe(secrets *redact.Filter, hit string, r *received, judged verdict) Reply {
	reply := Reply{Status: r.status, Location: redact.LoginPage(string(r.location)), Why: without(secrets, judged.why)}
	text := Reply{r.status, without(secrets, string(r.location)), without(secrets, judged.why+judged.quoted)}.String()
	mayHoldToken := hit == LoginName && judged.why != ""
	switch body := r.body.beginning(secrets); {
	case body == "", mayHoldToken, judged.errorPage == scenarios.LoginPage: // the beginning of a page says nothing more
	case judged.why != "":
		text += ": " + body
	default:
		text += " " + body
	}
	f.tell(Quote{hit, reply.String(), text})
	return reply
}

// quotation is a text that an error has quoted with %q, such as the beginning of a reply that is not HTTP.
var quotation = regexp.MustCompile(`"(\\.|[^"\\])*"`)

// describeError is describe for the text of an error.
func (f ReplyFunc) describeError(secrets *redact.Filter, hit, text string) string {
	brief := secrets.Foreign(quotation.ReplaceAllLiteralString(text, `"…"`))
	f.tell(Quote{hit, brief, secrets.Foreign(text)})
	return brief
}

// failures keeps the first error of each outcome, and the first error and the first unexpected reply of each kind of hit.
type failures struct {
	mu      sync.Mutex
	first   [outcomeCount]string
	kinds   []kindFailures
	secrets func() *redact.Filter
	onReply ReplyFunc
}

type kindFailures struct {
	name  string
	err   string
	reply *Reply
	// onReusedRow is true if the hit that got reply had the data row of an earlier hit.
	onReusedRow bool
	// errorPages and redirects count in the judged window. redirectedTo is as in KindResult.
	errorPages   map[string]int64
	redirects    int64
	redirectedTo string
}

func newFailures(t *traffic, onReply ReplyFunc) failures {
	kinds := lists.Map(t.kinds, func(k hitKind) kindFailures { return kindFailures{name: k.name} })
	return failures{kinds: kinds, secrets: t.secrets, onReply: onReply}
}

func (f *failures) note(kind int, o outcomeIndex, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.first[o] == "" || f.kinds[kind].err == "" {
		text := f.onReply.describeError(f.secrets(), f.kinds[kind].name, err.Error())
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
	reply := f.onReply.describe(f.secrets().With(hit.visit.hidden()), kind.name, r, judged)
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
		path := without(f.secrets().With(hit.visit.hidden()), cmp.Or(to.EscapedPath(), "/"))
		kind.redirectedTo = redact.LoginPage(path)
		f.onReply.tell(Quote{kind.name, "a redirect", "a redirect to " + path + ", which was followed"})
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

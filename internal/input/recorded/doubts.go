package recorded

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// doubts count the signs that a log was misread.
type doubts struct {
	// unread lines gave no request, and suspects are those of them that look like one.
	unread, suspects sampled
	// Lines by what they turned out to be.
	users, monitors, outgoing, repeated int
	// Of the users' requests: those without a status, those that failed, those with a path that may stand for all
	// pages, and those that a second logger has.
	withoutStatus, failed, toOnePath, ofSecondLogger int
	// reads have a status, and pages are those that got neither an error nor a redirect.
	reads, pages int
	// unanswered lines were taken for messages, byOrder statuses were guessed, and wholeURLs taken for outgoing calls.
	unanswered, byOrder, wholeURLs int
}

// sampled counts lines, and keeps the form of the first.
type sampled struct {
	lines  int
	sample string
}

func (s *sampled) add(line string) {
	s.lines++
	if s.lines == 1 {
		s.sample = masked(line)
	}
}

// looksLikeRequest is true for words with a method, or with a path and a status.
func looksLikeRequest(words []lineWord) bool {
	for i, w := range words {
		if isCommonMethod(w.text) && isMethodAt(words, i) {
			return true
		}
	}
	status, numbers := statusAmong(words, 0, 0)
	hasPath := slices.ContainsFunc(words, func(w lineWord) bool { return w.isTarget && w.text[0] == '/' })
	return hasPath && (status != 0 || hasStatusAmong(numbers))
}

func (d *doubts) count(batch []*mention) {
	for _, m := range batch {
		switch m.role {
		case byMonitor:
			d.monitors++
		case outgoing:
			d.outgoing++
		case repeated:
			d.repeated++
		case byUser:
			d.countUser(m)
		}
	}
	loggers := groupsOf(batch, (*mention).isUsers, func(m *mention) voice {
		v := m.voice
		v.from = min(v.from, samePod) // only whether it is known
		return v
	})
	if len(loggers) > 1 {
		d.ofSecondLogger += len(loggers[1])
	}
	d.toOnePath += countStandIn(batch)
}

// countStandIn counts the requests to the most frequent path, if that may be logged in place of the real ones: it
// names a PHP script, or only some of its requests got 404.
func countStandIn(batch []*mention) int {
	path, lead := "", 0 // by Boyer and Moore's vote
	for _, m := range batch {
		switch {
		case !m.isUsers():
		case lead == 0:
			path, lead = m.path(), 1
		case m.path() == path:
			lead++
		default:
			lead--
		}
	}
	asks := func(m *mention) bool { return m.isUsers() && m.path() == path }
	all := lists.Count(batch, asks)
	missing := lists.Count(batch, func(m *mention) bool { return m.status == http.StatusNotFound && asks(m) })
	if strings.HasSuffix(path, ".php") || 50*missing > all && missing < all {
		return all
	}
	return 0
}

func (d *doubts) countUser(m *mention) {
	d.users++
	if m.byOrder {
		d.byOrder++
	}
	if m.status == 0 {
		d.withoutStatus++
	} else if !m.succeeded() {
		d.failed++
	}
	if m.status != 0 && !m.writes() {
		d.reads++
		if m.status/100 == 2 || m.status == http.StatusNotModified {
			d.pages++
		}
	}
}

// many is true for more than a twentieth of the users' requests.
func (d *doubts) many(n int) bool { return 20*n > d.users }

// notUnderstood is empty if the lines that gave no request are unlikely to have one.
func (d *doubts) notUnderstood() string {
	const form = "; with its values masked, the first is: "
	switch {
	case d.many(d.suspects.lines):
		return "no request could be read in " + units.Count(d.suspects.lines, "line") + " that may have one" + form +
			d.suspects.sample
	case d.users+d.monitors == 0 && d.unread.lines >= 10:
		return "no method and path were found in " + units.Count(d.unread.lines, "line") + form + d.unread.sample
	}
	return ""
}

// ofCounting are sentences on requests that may count twice, not at all, or with the wrong status.
func (d *doubts) ofCounting() (all []string) {
	if 4*d.unanswered > d.users {
		all = append(all, units.Count(d.unanswered, "line")+" with a request but no status did not count; "+
			"if those are requests of their own, the rate is too low")
	}
	if d.many(d.byOrder) && d.failed > 0 {
		all = append(all, "statuses come on later lines without a request id, and requests overlap, so some may have "+
			"got another's status; log the id in both lines")
	}
	return all
}

// ofLiveLog are sentences for the plan. A recording does not need them, as its notes list what was read.
func (d *doubts) ofLiveLog() (all []string) {
	of := func(n int) string { return fmt.Sprintf("%d of %s", n, units.Count(d.users, "request")) }
	if d.many(d.withoutStatus) {
		all = append(all, "no status was found for "+of(d.withoutStatus)+", so those that failed are learned too")
	}
	if 2*d.pages < d.reads {
		all = append(all, of(d.reads-d.pages)+" got an error or a redirect; if the log has only those, it does not "+
			"show the traffic")
	}
	if d.many(d.ofSecondLogger) {
		all = append(all, "a second logger wrote "+of(d.ofSecondLogger)+"; if it repeats the first, or logs outgoing "+
			"calls, the shares are wrong and the rate is too high")
	}
	if 10*d.toOnePath > 9*d.users {
		all = append(all, of(d.toOnePath)+" have the same path; it may stand in place of the real ones, as "+
			"index.php does in the log of PHP-FPM")
	}
	if d.many(d.wholeURLs) {
		all = append(all, units.Count(d.wholeURLs, "line")+" with another host's URL and no client did not count, as "+
			"clients log their outgoing calls so")
	}
	return all
}

const longestSample = 200

// masked keeps the form of a line: its punctuation, the names of its fields, its method and its status. Every other
// letter becomes x and every digit 0, as no list would find all that is secret or personal.
func masked(line string) string {
	line = line[:min(len(line), 2*longestSample)]
	shown := []byte(line)
	for i, c := range shown {
		switch {
		case isDigit(c):
			shown[i] = '0'
		case c == '\t':
			shown[i] = ' '
		case isAlphanumeric(rune(c)) || c < ' ' || c > '~':
			shown[i] = 'x'
		}
	}
	for _, w := range appendWords(nil, line) {
		isKnown := isCommonMethod(w.text) || statusOf(w.text) != 0 ||
			isOneOf(w.text, "HTTP/1.0", "HTTP/1.1", "HTTP/2.0", "debug", "info", "warn", "error", "OK", "ms", "bytes")
		if isKnown || isFieldName(w) {
			copy(shown[w.start:], w.text)
		}
	}
	if len(shown) > longestSample {
		return string(shown[:longestSample]) + "..."
	}
	return string(shown)
}

// isFieldName knows names by a list, as a key of JSON may be a user's name, and a token may end with "=".
func isFieldName(w lineWord) bool {
	if !w.isName || w.text != printable(w.text) {
		return false
	}
	name := plainName(w.text)
	has := func(names string) bool { return slices.Contains(strings.Fields(names), name) }
	return slices.ContainsFunc(usualNames[:], has) ||
		has("level route handler endpoint duration latency size user http res")
}

package recorded

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

var endWords = []string{"completed", "finished", "sent", "chunked", "response", "responded", "returned", "outcome",
	"done"}

// readEnding reads a line such as "Completed 200 OK", which gives the status of an earlier one.
func (l *log) readEnding(m *mention, line string) bool {
	*m = mention{}
	var e entry
	if fields, isJSON := l.jsonIn(line); isJSON {
		e, _ = l.pickNamed(fields)
		line = e[partMessage]
	}
	l.words = appendWords(l.words[:0], line)
	words := l.words
	if slices.ContainsFunc(words, func(w lineWord) bool { return w.isTarget && strings.HasPrefix(w.text, "http") }) {
		return false // the reply to a call of its own
	}
	status, numbers := statusAmong(words, 0, 0)
	numbers = slices.DeleteFunc(numbers, func(n number) bool { return n.value == 0 })
	if len(numbers) > 0 && hasOneOf(words, endWords...) {
		status = numbers[len(numbers)-1].value
		for i := len(words) - 1; i > 0; i-- {
			if isOneOf(words[i-1].text, endWords...) && statusOf(words[i].text) != 0 {
				status = statusOf(words[i].text)
			}
		}
	}
	if e[partStatus] != "" {
		status = readStatus(e[partStatus])
	}
	m.id, m.thread = idsAmong(words, indexOfStatus(words, status))
	m.readDirection(words)
	l.addFields(m, e)
	if status <= 0 || m.role == outgoing {
		return false
	}
	m.status, m.role, m.took = status, ending, durationAmong(words)
	return true
}

// durationAmong is the first, such as 12ms or "12 ms"; 0: there is none.
func durationAmong(words []lineWord) time.Duration {
	for i, w := range words {
		if !isDigit(w.text[0]) {
			continue
		}
		text := w.text
		if i+1 < len(words) && isUnit(words[i+1].text) {
			text += words[i+1].text
		}
		if took, err := time.ParseDuration(text); err == nil && took > 0 {
			return took
		}
	}
	return 0
}

// mostOpen requests wait for their status at a time.
const mostOpen = 200

// joinLines gives the status of an ending to the request that it ends, and finds the further lines of a request that
// is open.
func joinLines(all []*mention) {
	var open []*mention
	var latest *mention
	for _, m := range all {
		m.voice.announces = m.status == 0
		if m.role == ending {
			if i, sure := endedBy(open, m); i >= 0 {
				open[i].status, open[i].byOrder = m.status, !sure && open[i] != latest
				open = slices.Delete(open, i, i+1)
			}
			continue
		}
		if !m.received() {
			continue
		}
		switch i := slices.IndexFunc(open, m.continues); {
		case i >= 0 && m.status == 0:
			m.role = repeated
		case i >= 0:
			m.learnFrom(open[i])
			open[i].role = repeated
			open = slices.Delete(open, i, i+1)
		case m.status == 0:
			open, latest = append(open[max(0, len(open)-mostOpen):], m), m
		}
	}
}

// continues is true for a later line of the request that first has opened. An id alone does not show that: each process
// may count its own.
func (m *mention) continues(first *mention) bool {
	if m.id != first.id || m.method != first.method || m.path() != first.path() {
		return false
	}
	return m.id != "" || m.status != 0 || m.voice != first.voice && m.at.Sub(first.at) <= nearTime
}

// learnFrom takes what only the first line of the request has.
func (m *mention) learnFrom(first *mention) {
	if !strings.Contains(m.target, "?") {
		m.target = first.target
	}
	m.client = cmp.Or(m.client, first.client)
	if first.role == byMonitor {
		m.role = byMonitor
	}
}

// endedBy is -1 if the ending fits no request. It goes by the id, the thread, and how long the request took. Without
// those it takes the latest: the oldest may never have ended.
func endedBy(open []*mention, end *mention) (index int, sure bool) {
	const near = 20 * time.Millisecond
	index, best, leastMiss := -1, -1, time.Duration(0)
	for i, m := range slices.Backward(open) {
		rank, miss := 0, (end.at.Sub(m.at) - end.took).Abs()
		if m.id != "" && end.id != "" {
			if m.id != end.id {
				continue
			}
			rank += 2
		}
		if m.thread != "" && m.thread == end.thread {
			rank++
		}
		if rank > best || rank == best && miss < leastMiss {
			index, best, leastMiss = i, rank, miss
		}
	}
	return index, best > 0 || end.took > 0 && !end.at.IsZero() && leastMiss <= near
}

package recorded

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// number may be the status of its line. Its column is negative before the request, and positive after it.
type number struct{ column, value int }

// statusOf is 0 unless the text is a status that servers send.
func statusOf(text string) int {
	if text = strings.TrimSuffix(text, "."); len(text) != 3 || !isDigit(text[0]) {
		return 0
	}
	status, _ := strconv.Atoi(text) // 0 is none
	ofProxies := status == 444 || 494 <= status && status <= 499 || 520 <= status && status <= 527
	if ofProxies || status == 419 || http.StatusText(status) != "" { // 419 is Laravel's
		return status
	}
	return 0
}

func isStatusName(text string) bool {
	return isOneOf(text[strings.LastIndexAny(text, "._-")+1:], "status", "statuscode", "httpstatus", "code")
}

// isUnit is true for what follows a size, a time or a count.
func isUnit(text string) bool {
	return isOneOf(text, "ms", "msec", "msecs", "millis", "milliseconds", "µs", "μs", "us", "ns", "s", "sec", "secs",
		"seconds", "b", "bytes", "kb", "rows", "queries", "items")
}

// namesAmount is true for the name of a number that is no status, such as bytes_out or responseTime.
func namesAmount(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc([]string{"byte", "size", "len", "dur", "time", "latency", "elapsed", "took", "port",
		"line", "level", "count", ".go"}, func(part string) bool { return strings.Contains(name, part) }) ||
		strings.HasSuffix(name, "id") || strings.HasSuffix(name, "ms")
}

// statusAmong returns the status if the words say which number it is, and otherwise the numbers that may be it.
// The request reaches from words[first] to words[last].
func statusAmong(words []lineWord, first, last int) (status int, numbers []number) {
	for i, w := range words {
		value := statusOf(w.text)
		if value == 0 {
			continue
		}
		var before, after lineWord
		if i > 0 {
			before = words[i-1]
		}
		if i+1 < len(words) && !words[i+1].isName {
			after = words[i+1]
		}
		reason, _, _ := strings.Cut(http.StatusText(value), " ")
		switch {
		case isStatusName(before.text), reason != "" && i+1 < len(words) && isOneOf(words[i+1].text, reason):
			return value, nil
		case isUnit(after.text), before.isName && namesAmount(before.text), isOneOf(before.text, "in", "pid", "tid", "port"):
		case i < first:
			numbers = append(numbers, number{w.column - words[first].column - 1, value})
		default:
			numbers = append(numbers, number{w.column - words[last].column + 1, value})
		}
	}
	return 0, numbers
}

// settleStatuses finds the status where a line only has numbers. One line can't tell it from a size or a process's id,
// but all lines of a logger have it in the same column.
func settleStatuses(all []*mention) {
	if !slices.ContainsFunc(all, func(m *mention) bool { return len(m.numbers) > 0 }) {
		return
	}
	for _, lines := range byVoice(all, func(m *mention) bool { return m.role != ending && m.status == 0 }) {
		scores := scoreColumns(lines)
		for _, m := range lines {
			best := 0
			for _, n := range m.numbers {
				if score := scores[n.column]; score > best {
					best, m.status = score, n.value
				}
			}
		}
	}
}

// scoreColumns has those that hold a status in a third of the lines at least: the others may announce requests.
func scoreColumns(lines []*mention) map[int]int {
	type tally struct{ all, ok, successes int }
	tallies := map[int]tally{}
	for _, m := range lines {
		for _, n := range m.numbers {
			t := tallies[n.column]
			t.all++
			if n.value == http.StatusOK {
				t.ok++
			}
			if n.value/100 == 2 || n.value == http.StatusNotModified {
				t.successes++
			}
			tallies[n.column] = t
		}
	}
	scores := map[int]int{}
	for column, t := range tallies {
		besideRequest := -2 <= column && column <= 2
		if 3*t.all < len(lines) || t.successes == 0 && !besideRequest {
			continue
		}
		scores[column] = 4 * t.all
		if t.ok > 0 {
			scores[column] += 2 * t.all
		}
		if 0 < t.ok && t.ok < t.all { // a number that never changes may be anything
			scores[column] += t.all
		}
	}
	return scores
}

var endWords = []string{"completed", "finished", "sent", "chunked", "response", "responded", "returned", "outcome", "done"}

// readEnding reads a line such as "Completed 200 OK", which gives the status of an earlier one.
func (l *log) readEnding(m *mention, line string) bool {
	*m = mention{}
	var e entry
	if fields, isJSON := l.jsonIn(line); isJSON {
		e = l.pick(fields)
		line = e[partMessage]
	}
	l.words = appendWords(l.words[:0], line)
	words := l.words
	if slices.ContainsFunc(words, func(w lineWord) bool { return w.isTarget && strings.HasPrefix(w.text, "http") }) {
		return false // the reply to a call of its own
	}
	status, numbers := statusAmong(words, 0, 0)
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
	m.id, m.thread = idsAmong(words, slices.IndexFunc(words, func(w lineWord) bool { return statusOf(w.text) == status }))
	m.readDirection(words)
	l.addFields(m, e)
	if status <= 0 || m.role == outgoing {
		return false
	}
	m.status, m.role = status, ending
	return true
}

// mostOpen requests wait for their status at a time.
const mostOpen = 200

// joinLines gives the status of an ending to the request that it ends, and finds the further lines that have a request's
// id. It returns how many statuses it had to give by order while requests overlapped.
func joinLines(all []*mention) (guessed int) {
	var open []*mention
	var latest *mention
	for _, m := range all {
		m.voice.announces = m.status == 0
		if m.role == ending {
			if i, sure := endedBy(open, m); i >= 0 {
				if !sure && open[i] != latest {
					guessed++
				}
				open[i].status = m.status
				open = slices.Delete(open, i, i+1)
			}
			continue
		}
		if !m.received() {
			continue
		}
		i := -1
		if m.id != "" {
			i = slices.IndexFunc(open, m.sameRequest)
		}
		switch {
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
	return guessed
}

// sameRequest needs the path too, as each process may count its own ids.
func (m *mention) sameRequest(other *mention) bool {
	return m.id == other.id && m.method == other.method && m.path() == other.path()
}

// learnFrom takes what only the first line of the request has.
func (m *mention) learnFrom(first *mention) {
	if len(first.target) > len(m.target) {
		m.target = first.target
	}
	if m.client == "" {
		m.client = first.client
	}
	if first.role == byMonitor {
		m.role = byMonitor
	}
}

// endedBy is -1 if the ending fits no request. Without an id it takes the latest: the oldest may never have ended.
func endedBy(open []*mention, end *mention) (index int, sure bool) {
	index, best := -1, -1
	for i, m := range slices.Backward(open) {
		rank := 0
		if m.id != "" && end.id != "" {
			if m.id != end.id {
				continue
			}
			rank += 2
		}
		if m.thread != "" && m.thread == end.thread {
			rank++
		}
		if rank > best {
			index, best = i, rank
		}
	}
	return index, best > 0
}

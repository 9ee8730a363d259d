package recorded

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// number may be the status of its line. Its value is 0 if it is none, which speaks against its spot.
type number struct {
	spot
	value int
}

// spot is the nth number in a column. Columns are negative before the request, and positive after it.
type spot struct{ column, nth int }

func appendNumber(numbers []number, column, value int) []number {
	at := spot{column: column}
	if n := len(numbers); n > 0 && numbers[n-1].column == column {
		at.nth = numbers[n-1].nth + 1
	}
	return append(numbers, number{at, value})
}

const mostNumbers = 20

func hasStatusAmong(numbers []number) bool {
	return slices.ContainsFunc(numbers, func(n number) bool { return n.value != 0 })
}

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
		text := w.text
		if verdict, code, has := strings.Cut(text, "/"); has && !w.isTarget && strings.Contains(verdict, "_") {
			text = code // of a cache, as in TCP_MISS/200
		}
		value := statusOf(text)
		if value == 0 && count(text, '0', '9') < len(text) {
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
		hasReason := reason != "" && i+1 < len(words) && isOneOf(words[i+1].text, reason)
		switch {
		case hasReason, value != 0 && isStatusName(before.text):
			return value, nil
		case isUnit(after.text), before.isName && namesAmount(before.text):
		case isOneOf(before.text, "in", "pid", "tid", "port"):
		case len(numbers) == mostNumbers:
		case i < first:
			numbers = appendNumber(numbers, w.column-words[first].column-1, value)
		default:
			numbers = appendNumber(numbers, w.column-words[last].column+1, value)
		}
	}
	return 0, numbers
}

// settleStatuses finds the status where a line only has numbers. One line can't tell it from a size or a process's id,
// but all lines of a logger have it in the same column.
func settleStatuses(all []*mention) {
	if !slices.ContainsFunc(all, func(m *mention) bool { return hasStatusAmong(m.numbers) }) {
		return
	}
	for _, lines := range byVoice(all, func(m *mention) bool { return m.role != ending && m.status == 0 }) {
		scores := scoreSpots(lines)
		for _, m := range lines {
			best := 0
			for _, n := range m.numbers {
				if score := scores[n.spot]; score > best && n.value != 0 {
					best, m.status = score, n.value
				}
			}
		}
	}
}

// scoreSpots rates the spots that hold a status in at least a third of the lines. The other lines may only announce
// requests. The spot with the highest score is the likeliest.
func scoreSpots(lines []*mention) map[spot]int {
	type tally struct{ all, ok, successes, others int }
	tallies := map[spot]tally{}
	for _, m := range lines {
		for _, n := range m.numbers {
			t := tallies[n.spot]
			if n.value == 0 {
				t.others++
			} else {
				t.all++
			}
			if n.value == http.StatusOK {
				t.ok++
			}
			if n.value/100 == 2 || n.value == http.StatusNotModified {
				t.successes++
			}
			tallies[n.spot] = t
		}
	}
	scores := map[spot]int{}
	for at, t := range tallies {
		besideRequest := -2 <= at.column && at.column <= 2
		isStatus := 3*t.all >= len(lines) && 5*t.others <= t.all
		if !isStatus || t.successes == 0 && !besideRequest {
			continue
		}
		scores[at] = 4 * t.all
		if t.ok > 0 {
			scores[at] += 2 * t.all
		}
		if 0 < t.ok && t.ok < t.all { // a number that never changes may be anything
			scores[at] += t.all
		}
	}
	return scores
}

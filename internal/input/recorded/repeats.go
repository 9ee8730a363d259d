package recorded

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

const (
	// mostVoices are compared with each other.
	mostVoices = 8
	// mostMessages about one request are expected of a logger that gives them no id.
	mostMessages = 4
	// Two lines of one request stand at most so far apart.
	nearLines, nearTime = 10, 250 * time.Millisecond
)

// request is what all lines of one have in common.
type request struct {
	method, path string
	status       int
}

// tally leaves out the usual paths of monitors, which one logger may skip and another not.
func tally(lines []*mention, withStatus bool) (counts map[request]int, total int) {
	counts = map[request]int{}
	for _, m := range lines {
		r := request{method: m.method, path: m.path()}
		if withStatus {
			r.status = m.status
		}
		if m.received() && !isMonitorsPath(r.path) {
			counts[r]++
			total++
		}
	}
	return counts, total
}

// findRepeats leaves one line of each request. It compares whole loggers and not single lines: in a busy service, any
// line has one beside it that looks the same.
func findRepeats(all []*mention) {
	voices := byVoice(all, (*mention).received)
	voices = voices[:min(len(voices), mostVoices)]
	for _, lines := range voices {
		if !lines[0].voice.announces && saysAllTwice(lines) {
			dropSeconds(lines)
		}
	}
	if len(voices) < 2 {
		return
	}
	slices.SortStableFunc(voices, func(a, b []*mention) int { return cmp.Compare(detail(a), detail(b)) })
	for _, lines := range voices {
		repeats := func(other []*mention) bool {
			if other[0] == lines[0] || other[0].role == repeated {
				return false
			}
			return hasSameCounts(lines, other) || isBehind(all, lines, other)
		}
		if lines[0].voice.announces && isAnsweredIn(all, lines) || slices.ContainsFunc(voices, repeats) {
			setRole(lines, repeated)
		}
	}
}

// detail is higher for the logger that says more about a request.
func detail(lines []*mention) (score int) {
	for _, has := range []func(*mention) bool{
		func(m *mention) bool { return strings.Contains(m.target, "?") },
		func(m *mention) bool { return m.status != 0 },
		func(m *mention) bool { return m.agent != "" },
		func(m *mention) bool { return m.voice.from == elsewhere },
	} {
		score *= 2
		if slices.ContainsFunc(lines, has) {
			score++
		}
	}
	return score
}

// hasSameCounts is true if nearly all requests of lines come about as often in other, which may have more kinds.
func hasSameCounts(lines, other []*mention) bool {
	withStatus := !lines[0].voice.announces && !other[0].voice.announces
	if !slices.ContainsFunc(other, hasStatus) && slices.ContainsFunc(lines, hasStatus) {
		return false
	}
	counts, total := tally(lines, withStatus)
	others, _ := tally(other, withStatus)
	same := 0
	for r, n := range counts {
		if max(n-others[r], others[r]-n) <= (n+10)/20 { // the log may begin or end between two lines
			same += n
		}
	}
	return total > 0 && 10*same >= 9*total
}

func hasStatus(m *mention) bool { return m.status != 0 }

// isAnsweredIn is true if the requests that lines announce come again with a status.
func isAnsweredIn(all, lines []*mention) bool {
	answers := lists.Filter(all, func(m *mention) bool { return m.status != 0 && m.voice != lines[0].voice })
	answered, _ := tally(answers, false)
	counts, total := tally(lines, false)
	each := mostMessages
	if 2*lists.Count(lines, hasStatus) > len(lines) {
		each = 1
	}
	found := 0
	for r, n := range counts {
		found += min(n, each*answered[r])
	}
	return total > 0 && 10*found >= 8*total
}

// isBehind is true if proxy has passed the requests of lines on within the Pod. It may change their paths, as for
// PHP-FPM.
func isBehind(all, lines, proxy []*mention) bool {
	if lines[0].voice.from == elsewhere || proxy[0].voice.from != elsewhere || 10*len(proxy) < 8*len(lines) {
		return false
	}
	passed := 0
	for i, m := range all {
		passes := func(p *mention) bool {
			isSame := p.method == m.method && p.status == m.status
			return isSame && p.voice == proxy[0].voice && p.at.Sub(m.at).Abs() <= nearTime
		}
		around := all[max(0, i-nearLines):min(len(all), i+nearLines)]
		if m.voice == lines[0].voice && slices.ContainsFunc(around, passes) {
			passed++
		}
	}
	return 10*passed >= 8*len(lines)
}

// instant is a request within a second.
type instant struct {
	method, target string
	status         int
	second         int64
}

func instantOf(m *mention) instant { return instant{m.method, m.target, m.status, m.at.Unix()} }

// saysAllTwice is true if the first requests of a logger come in pairs, which chance does not do.
func saysAllTwice(lines []*mention) bool {
	const sample, ofOneTarget = 100, 30 // a log may begin with hours of one probe
	counts, targets := map[instant]int{}, map[string]int{}
	for _, m := range lines {
		if counts[instantOf(m)] == 0 {
			if targets[m.target] == ofOneTarget {
				continue
			}
			targets[m.target]++
		}
		counts[instantOf(m)]++
		if len(counts) > sample {
			break
		}
	}
	pairs, odd := 0, 0
	for _, n := range counts {
		odd += n % 2
		if n == 2 {
			pairs++
		}
	}
	// By chance, half of the counts or more are odd. A logger that says all twice may still skip some second lines.
	return len(targets) >= 3 && pairs >= 5 && 4*odd <= len(counts)
}

func dropSeconds(lines []*mention) {
	counts := map[instant]int{}
	for _, m := range lines {
		counts[instantOf(m)]++
		if counts[instantOf(m)]%2 == 0 {
			m.role = repeated
		}
	}
}

package recorded

import (
	"cmp"
	"net/netip"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// readParties finds who sent a request in the text before and after its target.
func (m *mention) readParties(before, after string) {
	if strings.Count(before, `"`)%2 == 1 {
		_, after, _ = strings.Cut(after, `"`)
	}
	plain := after
	for rest := after; ; {
		var text string
		var closed bool
		lead, inner, _ := strings.Cut(rest, `"`)
		if text, rest, closed = strings.Cut(inner, `"`); !closed {
			break
		}
		first, _, _ := strings.Cut(text, ",")
		isValue := strings.HasSuffix(lead, "=") || strings.HasSuffix(lead, ":") || strings.HasPrefix(rest, ":")
		switch {
		case isAddress(first):
			m.forwardedFor = cmp.Or(m.forwardedFor, first)
		case m.agent == "" && looksLikeAgent(text, isValue):
			m.agent = text
			plain = after[:len(after)-len(inner)]
		}
	}
	m.sender = cmp.Or(m.sender, findAddress(before), findAddress(plain))
	if m.agent == "" {
		m.agent = cmp.Or(unquotedAgent(after), unquotedAgent(before))
	}
}

// looksLikeAgent wants a version, unless the text stands by itself as in the combined format.
func looksLikeAgent(text string, needsVersion bool) bool {
	isURL := isTarget(text) || strings.Contains(text[:min(len(text), 20)], "://")
	if isURL || len(text) < 3 {
		return false
	}
	if isDigit(text[0]) || isID(text) {
		return false
	}
	_, version, _ := strings.Cut(text, "/")
	if version = strings.TrimPrefix(version, "v"); version != "" && isDigit(version[0]) {
		return !strings.HasPrefix(text, "HTTP/")
	}
	return !needsVersion && isMonitorAgent(text)
}

// unquotedAgent knows only the most frequent, as nothing says where another one begins.
func unquotedAgent(text string) string {
	marks := []string{"Mozilla/", "kube-probe/", "Prometheus/", "ELB-HealthChecker/", "GoogleHC/"}
	found, _ := lists.Find(marks, func(mark string) bool { return strings.Contains(text, mark) })
	return found
}

func isAddress(text string) bool {
	if text == "" || strings.Trim(text, "0123456789abcdef.:") != "" { // ParseAddr is slow to fail
		return false
	}
	_, err := netip.ParseAddr(text)
	return err == nil
}

// findAddress returns the first IP address that is not part of a URL or a version, without its port.
func findAddress(text string) string {
	for start := 0; start < len(text); {
		end := start
		for end < len(text) && (isAlphanumeric(rune(text[end])) || text[end] == '.' || text[end] == ':') {
			end++
		}
		inURL := start > 1 && text[start-1] == '/' && (text[start-2] == '/' || isAlphanumeric(rune(text[start-2])))
		if found := addressIn(text[start:end]); found != "" && !inURL {
			return found
		}
		start = end + 1
	}
	return ""
}

// addressIn takes 10.0.0.1, ::1, and 10.0.0.1 between colons.
func addressIn(text string) string {
	if len(text) < 3 {
		return ""
	}
	if strings.Count(text, ".") >= 3 {
		for piece := range strings.SplitSeq(text, ":") {
			if piece = strings.TrimSuffix(piece, "."); strings.Count(piece, ".") == 3 && isAddress(piece) {
				return piece
			}
		}
		return ""
	}
	if (strings.Contains(text, "::") || strings.Count(text, ":") == 7) && isAddress(text) {
		return text
	}
	return ""
}

// settleClient is the last step of reading a line.
func (m *mention) settleClient() {
	m.client = cmp.Or(m.forwardedFor, m.sender)
	switch m.sender {
	case "":
	case "127.0.0.1", "::1": // not all of 127/8: Istio's sidecar passes every request on from 127.0.0.6
		m.voice.from = samePod
	default:
		m.voice.from = elsewhere
	}
}

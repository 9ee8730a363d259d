package recorded

import (
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// readDirection looks at the words of a message, or of its logger's name, for whether a client or a server wrote it.
func (m *mention) readDirection(words []lineWord) {
	for i, w := range words {
		if len(w.text) < 4 || isDigit(w.text[0]) || w.isTarget {
			continue
		}
		next := ""
		if i+1 < len(words) {
			next = words[i+1].text
		}
		isReply := hasOneOf(words[i+1:min(len(words), i+3)], "response") &&
			isOneOf(w.text, "outgoing", "outbound", "sending")
		if saysOutgoing(w.text, next) && !isReply {
			m.role = outgoing
		}
		m.served = m.served || saysServed(w.text, next)
	}
}

func saysOutgoing(text, next string) bool {
	for piece := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '.' || r == '_' }) {
		if isOneOf(piece, "outgoing", "outbound", "egress") {
			return !strings.HasSuffix(text, "response")
		}
		if isOneOf(piece, "httpclient", "http-client", "httpx", "urllib3", "okhttpclient", "feign", "resttemplate",
			"faraday") {
			return true
		}
	}
	return isOneOf(text, "http_client", "http.client") || isOneOf(text, "http") && isOneOf(next, "client") ||
		isOneOf(text, "sending", "making", "external") && isOneOf(next, "request", "http", "call")
}

func saysServed(text, next string) bool {
	return isOneOf(text, "incoming", "inbound", "handled", "served", "serving") ||
		isOneOf(text, "request") && isOneOf(next, "starting", "finished")
}

// knowsClient is true for a line that only a server would write.
func (m *mention) knowsClient() bool { return m.served || m.client != "" || m.agent != "" }

// findOutgoing marks the calls that name another host than the workload's. It returns how many of them are a guess.
// A server also logs its public names, which nothing in the cluster lists, so its lines have to show them.
func (l *Live) findOutgoing(all []*mention) (guessed int) {
	ownHosts, servers := map[string]bool{}, map[voice]bool{}
	for _, m := range all {
		viaSidecar := strings.Contains(m.line, "outbound|") || strings.Contains(m.line, "PassthroughCluster")
		switch {
		case !m.received():
		case viaSidecar && m.host != inbound:
			m.role = outgoing
		case m.knowsClient():
			ownHosts[m.host] = true
		case l.isService(m.host), m.host == "" && isProbed(l.probes, m.path()):
			servers[m.voice] = true
		}
	}
	isOwn := func(m *mention) bool {
		switch {
		case m.knowsClient(), m.host == inbound, m.host == "" && m.origin == "", l.isService(m.host):
			return true
		case strings.HasSuffix(hostName(m.host), ".svc"):
			return false
		}
		return servers[m.voice] || m.host != "" && ownHosts[m.host]
	}
	own := lists.Count(all, func(m *mention) bool { return m.received() && isOwn(m) })
	logsItsOwn := 10*own >= lists.Count(all, (*mention).received)
	for _, m := range all {
		switch {
		case !m.received() || isOwn(m):
		case logsItsOwn || strings.HasSuffix(hostName(m.host), ".svc"):
			m.role = outgoing
		case m.origin != "": // clients log whole URLs, and few servers do
			m.role = outgoing
			guessed++
		}
	}
	return guessed
}

func (l *Live) isService(host string) bool {
	return host != "" && slices.ContainsFunc(l.own, func(name string) bool { return sameService(name, hostName(host)) })
}

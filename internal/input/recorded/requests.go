package recorded

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// The lines of a log are compared in batches, so that its length does not matter. Twice as much is held, so that the
// last batch is not too short to tell anything.
const batchLines, batchBytes = 10_000, 4 << 20

func (l *log) hold(m mention) {
	l.held = append(l.held, &m)
	l.heldBytes += len(m.line)
	if len(l.held) >= 2*batchLines || l.heldBytes >= 2*batchBytes {
		l.settle((len(l.held) + 1) / 2)
	}
}

// settle turns the first n lines that are held into requests: each once, with its status.
func (l *log) settle(n int) {
	batch, doubts := l.held[:n], l.doubts
	var probes []Probe
	if l.live != nil {
		probes = l.live.probes
	}
	settleStatuses(batch)
	findMonitors(batch, probes)
	if l.live != nil {
		doubts.wholeURLs += l.live.findOutgoing(batch)
	}
	joinLines(batch)
	findRepeats(batch)
	findPeriodic(batch, probes)
	doubts.unanswered += settleUnanswered(batch)
	doubts.count(batch)
	for _, m := range batch {
		l.heldBytes -= len(m.line)
		l.add(m)
	}
	l.held = slices.Delete(l.held, 0, n)
}

// settleUnanswered decides about the lines that still have no status. It returns how many it takes for mere messages.
func settleUnanswered(all []*mention) (messages int) {
	isOpen := func(m *mention) bool { return m.received() && m.status == 0 }
	if !slices.ContainsFunc(all, isOpen) {
		return 0
	}
	for _, lines := range byVoice(all, func(m *mention) bool { return m.received() && m.voice.announces }) {
		if 2*lists.Count(lines, hasStatus) < len(lines) {
			continue
		}
		for _, m := range lines {
			if m.status == 0 { // as in Rails, where a path without a route never gets "Completed"
				m.status = noReply
			}
		}
	}
	successes := lists.Count(all, func(m *mention) bool { return m.received() && m.succeeded() })
	if 10*successes < lists.Count(all, isOpen) {
		return 0 // this log has no statuses, or only those of errors
	}
	for _, m := range all {
		if m.isUsers() && m.status == 0 {
			m.role = repeated
			messages++
		}
	}
	return messages
}

// add gives a request to the traffic. A recording also counts what it leaves out, so that it can say so.
func (l *log) add(m *mention) {
	t, c := l.traffic, m.call
	if l.live != nil && m.voice.format == ingressNginx {
		// Its lines name the upstream, such as shop-web-80. That tells the services in a saved log apart, but it is
		// not the host that an Ingress names.
		c.host = ""
	}
	switch {
	case m.role == ending || m.role == repeated, l.live != nil && m.role != byUser:
		return
	case m.role == byMonitor:
		c.leftOut, c.unsent = monitoring, true
	case m.role == outgoing:
		c.leftOut, c.unsent = ownCalls, true
	case t.takes != nil && !t.takes(&c, m.line):
		return
	case c.writes():
		c.leftOut = noBodies
	case l.live == nil && looksLikeAttack(c.target): // the routes of live Pods weigh attacks among their values
		c.leftOut = attacksLeftOut
	case c.status == 0:
		c.remark(noStatus, "")
	}
	c.headers = nil
	t.formats.add(m.voice.format)
	t.add(c)
}

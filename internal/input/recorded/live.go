package recorded

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Live reads the logs of one container in the live Pods of a workload. Each line begins with the time that the kubelet gave it.
type Live struct {
	traffic *Traffic
	probes  []Probe
	// own are the names of its Services.
	own []string
	// AsServed turns the target in a gateway's log into that of the Pod, or is false to drop the call. It may be nil.
	AsServed func(host, target string) (string, bool)
	// Since is when the shortest of the logs begins.
	Since     time.Time
	first     time.Time
	doubts    doubts
	addresses addresses
}

// NewLive leaves out the requests of probes to these paths, and calls to other hosts than these Services.
func NewLive(probes, services []string) *Live {
	t, _ := newTraffic(Options{}) // which has nothing to be wrong
	l := &Live{traffic: t, own: services}
	l.probes = lists.Map(probes, func(path string) Probe { return Probe{Path: path} })
	t.takes = l.takes
	return l
}

// Expect replaces the paths of the probes with all that is known of them. Their periods tell them from users.
func (l *Live) Expect(probes []Probe) { l.probes = probes }

// Read takes the log of one Pod. A log without calls is no error.
func (l *Live) Read(from io.Reader) error {
	l.first = time.Time{}
	log := &log{traffic: l.traffic, live: l, doubts: &l.doubts}
	err := log.readLines(bufio.NewReaderSize(from, maxLine+1))
	log.settle(len(log.held)) // what came before an error
	if l.first.After(l.Since) {
		l.Since = l.first
	}
	if errors.As(err, &noCallError{}) {
		return nil
	}
	return err
}

// setTime prefers the kubelet's, as the line's own may lack its zone.
func (l *Live) setTime(m *mention, stamp string) {
	if at, err := time.Parse(time.RFC3339Nano, stamp); err == nil {
		m.at, l.first = at, cmp.Or(l.first, at)
	}
}

// Calls counts the requests of users.
func (l *Live) Calls() int64 { return l.traffic.calls }

// LogsRequests is true if the container has an access log, even if only probes are in it.
func (l *Live) LogsRequests() bool { return l.doubts.users+l.doubts.monitors > 0 }

// LeftOut is like "40 requests of probes and scrapes and 2 outgoing calls"; empty: the logs had neither.
func (l *Live) LeftOut() string {
	var parts []string
	if n := l.doubts.monitors; n > 0 {
		parts = append(parts, units.Count(n, "request")+" of probes and scrapes")
	}
	if n := l.doubts.outgoing; n > 0 {
		parts = append(parts, units.Count(n, "outgoing call"))
	}
	return strings.Join(parts, " and ")
}

// Doubts are sentences for the user about what may have been misread. The last names the remedy.
func (l *Live) Doubts() []string {
	all := slices.Concat(l.doubts.ofLiveLog(), l.doubts.ofCounting())
	if text := l.doubts.notUnderstood(); text != "" {
		all = slices.Insert(all, 0, text)
	}
	if len(all) == 0 {
		return nil
	}
	return append(all, `to read it your way, save it with "kubectl logs --timestamps", and give it to `+
		`"plimsoll init --from FILE" with --pattern or --field`)
}

// takes leaves out the requests that Plimsoll itself sent. All others count as calls to one host.
func (l *Live) takes(c *call, line string) bool {
	if strings.Contains(line, `"plimsoll"`) {
		return false
	}
	if l.AsServed != nil {
		var known bool
		if c.target, known = l.AsServed(c.host, c.target); !known {
			return false
		}
	}
	l.addresses.add(c)
	c.host = ""
	return true
}

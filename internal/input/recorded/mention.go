package recorded

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// mention is what one line says of a request. A request may have several, and not every one is about a user's.
type mention struct {
	call
	line  string
	voice voice
	role  role
	// id is that of the request, and thread names what served it. Both lead from a request's first line to its last.
	id, thread string
	// sender is the address that the request came from, and forwardedFor the one that a proxy names.
	sender, forwardedFor string
	agent                string
	// served is true if the line's words say that a server wrote it.
	served bool
	// byOrder is true if the status came from a later line that may have ended another request.
	byOrder bool
	// took is how long the request took, as an ending says; 0: not known.
	took time.Duration
	// numbers may be the status, if the line does not say which is.
	numbers []number
}

type role int

const (
	byUser role = iota
	// ending is a line that has a status, but no request.
	ending
	// byMonitor is a probe, a health check or a scrape.
	byMonitor
	// outgoing is a call that the workload made.
	outgoing
	// repeated is a further line of a request.
	repeated
)

// voice tells the loggers of one log apart by the form of their lines.
type voice struct {
	format string
	// fields are the names of those with the method and the path.
	fields [2]string
	// words stand before the request, and quotes are those of the whole line.
	words, quotes int
	from          place
	namesHost     bool
	// begins is true if a word says that the request has just come.
	begins bool
	// announces is true if the line itself has no status.
	announces bool
}

// place is where a request came from.
type place int

const (
	unknownPlace place = iota
	samePod
	elsewhere
)

func (m *mention) path() string {
	path, _, _ := strings.Cut(m.target, "?")
	return path
}

func (m *mention) succeeded() bool { return 200 <= m.status && m.status < 400 }

func (m *mention) byBrowser() bool { return strings.HasPrefix(m.agent, "Mozilla/") }

// received is true for a line that the request reached the service by: a user's or a monitor's.
func (m *mention) received() bool { return m.role == byUser || m.role == byMonitor }

func (m *mention) isUsers() bool { return m.role == byUser }

// groupsOf keeps the order of the mentions that are wanted. The largest group comes first.
func groupsOf[K comparable](all []*mention, wanted func(*mention) bool, key func(*mention) K) (groups [][]*mention) {
	index := map[K]int{}
	for _, m := range all {
		if !wanted(m) {
			continue
		}
		k := key(m)
		i, known := index[k]
		if !known {
			i = len(groups)
			index[k] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], m)
	}
	slices.SortStableFunc(groups, func(a, b []*mention) int { return cmp.Compare(len(b), len(a)) })
	return groups
}

func byVoice(all []*mention, wanted func(*mention) bool) [][]*mention {
	return groupsOf(all, wanted, func(m *mention) voice { return m.voice })
}

func setRole(all []*mention, r role) {
	for _, m := range all {
		m.role = r
	}
}

package loadgen

import (
	"cmp"
	"hash/maphash"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// NewCookies counts the replies that set a cookie to a value which their hit had not sent, and which no reply had set shortly before.
// A service that does so may keep a session for each.
type NewCookies struct {
	// Replies that set one. With redirects, all replies to a hit are one.
	Replies int64 `json:"replies"`
	// Cookie is the name of the one that was new most often.
	Cookie string `json:"cookie"`
	// SentBack is true if the traffic has users, who send their cookies back.
	SentBack bool `json:"sent_back,omitempty"`
}

// plus changes neither. Either may be nil.
func (n *NewCookies) plus(other *NewCookies) *NewCookies {
	if n == nil || other != nil && other.Replies > n.Replies {
		n, other = other, n
	}
	if other == nil {
		return n
	}
	return &NewCookies{Replies: n.Replies + other.Replies, Cookie: n.Cookie, SentBack: n.SentBack}
}

// cookieWatch finds the new cookies of a run. Its memory is fixed, and it keeps no value. Only replies with cookies take its lock.
type cookieWatch struct {
	mu   sync.Mutex
	seed maphash.Seed
	// recent holds hashes of names with values, so that the few cookies that name a replica or a language are new only once.
	recent  [4096]uint64
	names   []cookieCount
	replies int64
}

type cookieCount struct {
	name    string
	replies int64
}

// Limits of what a cookieWatch keeps of names: some services put an ID into them.
const (
	mostCookieNames   = 32
	longestCookieName = 64
)

func newCookieWatch() *cookieWatch { return &cookieWatch{seed: maphash.MakeSeed()} }

// isNew is false for the first value of a name: that may be the only one.
func (w *cookieWatch) isNew(c *http.Cookie) bool {
	sum := maphash.Comparable(w.seed, [2]string{c.Name, c.Value})
	w.mu.Lock()
	defer w.mu.Unlock()
	slot := &w.recent[sum%uint64(len(w.recent))]
	if *slot == sum {
		return false
	}
	*slot = sum
	if w.find(c.Name) == nil && len(w.names) < mostCookieNames {
		w.names = append(w.names, cookieCount{name: strings.Clone(shortName(c.Name))})
		return false
	}
	return true
}

func shortName(name string) string { return name[:min(len(name), longestCookieName)] }

func (w *cookieWatch) find(name string) *cookieCount {
	for i := range w.names {
		if w.names[i].name == shortName(name) {
			return &w.names[i]
		}
	}
	return nil
}

// count takes a reply with a new cookie of that name.
func (w *cookieWatch) count(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.replies++
	if c := w.find(name); c != nil {
		c.replies++
	}
}

// result is nil if no cookie was new.
func (w *cookieWatch) result(sentBack bool) *NewCookies {
	if w.replies == 0 {
		return nil
	}
	most := slices.MaxFunc(w.names, func(a, b cookieCount) int { return cmp.Compare(a.replies, b.replies) })
	return &NewCookies{Replies: w.replies, Cookie: most.name, SentBack: sentBack}
}

// takeCookies gets the values of a reply's Set-Cookie headers, one a line.
func (run *runState) takeCookies(t *traffic, hit *hitState, lines string) {
	if lines == "" {
		return
	}
	now := time.Now()
	kind := &t.kinds[hit.kind]
	v := t.templateValues(kind, hit.number, hit.row, hit.visit)
	sent := hit.cookie
	if !kind.ofUsers {
		sent = kind.cookie.text(v)
	}
	target := kind.path.text(v)
	if hit.redirectedTo != nil {
		target = hit.redirectedTo.EscapedPath()
	}
	for line := range strings.SplitSeq(lines, "\n") {
		c := parseSetCookie(line, target)
		if c == nil {
			continue
		}
		if hit.visit != nil {
			hit.visit.keep(c, now)
		}
		if kind.isStep { // each visit is meant to have a session of its own
			continue
		}
		if c.Value != "" && !expired(expiry(c, now), now) && !holds(sent, c) && run.cookies.isNew(c) {
			hit.newCookie = cmp.Or(hit.newCookie, c.Name)
		}
	}
}

// expiry is zero for a cookie that lasts as long as the visit (RFC 6265 5.3).
func expiry(c *http.Cookie, now time.Time) time.Time {
	const longest = 400 * 24 * 60 * 60 // seconds, as in browsers; more could overflow
	if c.MaxAge != 0 {
		return now.Add(time.Duration(min(c.MaxAge, longest)) * time.Second)
	}
	return c.Expires
}

func expired(at, now time.Time) bool { return !at.IsZero() && !at.After(now) }

// holds reports whether the value of a Cookie header has c.
func holds(header string, c *http.Cookie) bool {
	for pair := range strings.SplitSeq(header, ";") {
		if name, value, _ := strings.Cut(strings.TrimSpace(pair), "="); name == c.Name && strings.Trim(value, `"`) == c.Value {
			return true
		}
	}
	return false
}

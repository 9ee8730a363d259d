package loadgen

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Limits on the memory of cookies, in bytes: for one user, as servers take no longer header; and for all users of a generator.
const (
	cookiesOfOne = 8 << 10
	cookiesOfAll = 32 << 20
	// cookieOverhead is what a cookie counts beside its name, value and path.
	cookieOverhead = 64
)

func checkUsers(t scenarios.Traffic) error {
	switch u := t.Users; {
	case u == nil:
	case len(t.Command) > 0:
		return errors.New("traffic.users: the command sends the requests, with its own cookies; remove the users")
	case t.Protocol == scenarios.GRPCP:
		return errors.New("traffic.users: gRPC has no cookies; remove the users")
	case u.Count < 1 || u.Count > scenarios.MostUsers || u.HitsPerVisit < 1:
		return fmt.Errorf("traffic.users: %d users with %d requests per visit; allowed: 1 to %d users, and 1 request or more", u.Count, u.HitsPerVisit, scenarios.MostUsers)
	}
	return nil
}

// cookieRoom is the limit that all visits of a run share.
type cookieRoom struct {
	// bytes of one visit.
	bytes    int
	exceeded atomic.Bool
}

func newCookieRoom(plan Plan) *cookieRoom {
	if plan.Traffic.Users == nil {
		return &cookieRoom{bytes: cookiesOfOne}
	}
	here := share(plan.Traffic.Users.Count, 0, max(plan.Of, 1))
	return &cookieRoom{bytes: min(cookiesOfOne, cookiesOfAll/here)}
}

func (r *cookieRoom) notes() []string {
	if !r.exceeded.Load() {
		return nil
	}
	return []string{fmt.Sprintf("some cookies were not sent back: each user or visit keeps at most %s bytes of them",
		formatCount(int64(r.bytes)))}
}

// crowd holds the users that one engine sends to one replica. They stay with it, as behind a balancer with sticky sessions: another
// replica might not know their session, and make a new one.
type crowd struct {
	users        []visitor
	next         int
	hitsPerVisit int
	room         *cookieRoom
}

type visitor struct {
	// number among all users of the load, from 0.
	number int64
	// left is how many hits the visit still has.
	left  int
	visit *visit // nil before its first hit
}

// newCrowd has users part, part + of and so on; at least one.
func newCrowd(u scenarios.Users, part, of int, room *cookieRoom) crowd {
	c := crowd{users: make([]visitor, max(share(u.Count, part, of), 1)), hitsPerVisit: u.HitsPerVisit, room: room}
	for i := range c.users {
		number := int64(part + i*of)
		// First visits differ in length. Else all would end together, and sessions would be made in waves.
		done := number % int64(u.Count) * int64(u.HitsPerVisit) / int64(u.Count)
		c.users[i] = visitor{number: number, left: u.HitsPerVisit - int(done)}
	}
	return c
}

// take returns the visit that the next hit belongs to. Users take turns, whether or not their last hit has ended.
func (c *crowd) take() *visit {
	u := &c.users[c.next]
	c.next = (c.next + 1) % len(c.users)
	if u.left == 0 {
		u.left, u.visit = c.hitsPerVisit, nil
	}
	if u.left--; u.visit == nil {
		u.visit = &visit{user: u.number, room: c.room}
	}
	return u.visit
}

// visit holds the cookies that a user was given, and the values that steps have saved.
// A reply that comes after its end does not reach the next one.
//
// net/http/cookiejar has no limit, and follows Domain and Secure. Those are meant for the public address, not for that of a replica.
type visit struct {
	user int64
	room *cookieRoom

	mu sync.Mutex // the library client has a goroutine for each hit
	// cookies with the latest last.
	cookies []cookie

	// saved has the values by the columns of vocabulary.saved, and secrets those that no output may show. The steps
	// of a visit follow each other, so these need no lock.
	saved, secrets []string
}

// newVisit returns a visit outside of a load. A log-in may set larger cookies than the users of a load have room for.
func newVisit(user int64) *visit { return &visit{user: user, room: &cookieRoom{bytes: maxHead}} }

func (v *visit) remember(column int, value string, secret bool) {
	for len(v.saved) <= column {
		v.saved = append(v.saved, "")
	}
	v.saved[column] = value
	if secret {
		v.secrets = append(v.secrets, value)
	}
}

// value returns a saved value. It is empty for a step that is rendered without its visit.
func (v *visit) value(column int) string {
	if v == nil || column >= len(v.saved) {
		return ""
	}
	return v.saved[column]
}

// hidden returns the secret values and the session cookies of the visit, which may be nil.
func (v *visit) hidden() []string {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	all := slices.Clone(v.secrets)
	for _, c := range v.cookies {
		if name, value, _ := strings.Cut(c.pair, "="); scenarios.SecretName(name) {
			all = append(all, value)
		}
	}
	return all
}

// cookieValue returns the latest cookie of that name, without quotes. Its error completes "200, but …".
func (v *visit) cookieValue(wanted string) ([]byte, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	var others []string
	for _, c := range slices.Backward(v.cookies) {
		name, value, _ := strings.Cut(c.pair, "=")
		if name == wanted {
			return []byte(strings.Trim(value, `"`)), nil
		}
		others = slices.Insert(others, 0, name)
	}
	return nil, fmt.Errorf("without a cookie %s (its cookies: %s)", wanted, strings.Join(others, ", "))
}

type cookie struct {
	// pair is "name=value".
	pair, path string
	// domain only tells two cookies of one name apart.
	domain  string
	expires time.Time
}

func nameOfPair(pair string) string {
	name, _, _ := strings.Cut(pair, "=")
	return name
}

func (c cookie) size() int { return len(c.pair) + len(c.path) + len(c.domain) + cookieOverhead }

// goesTo follows RFC 6265 5.1.4. An empty c.path is every path.
func (c cookie) goesTo(path string) bool {
	rest, below := strings.CutPrefix(path, c.path)
	return below && (rest == "" || rest[0] == '/' || c.path == "" || strings.HasSuffix(c.path, "/"))
}

// keep adds, replaces or deletes a cookie. If there is no room, the oldest go.
func (v *visit) keep(given *http.Cookie, now time.Time) {
	c := cookie{pair: given.Name + "=" + given.Value, domain: strings.Clone(given.Domain), expires: expiry(given, now)}
	if given.Quoted {
		c.pair = given.Name + `="` + given.Value + `"`
	}
	if given.Path != "/" && strings.HasPrefix(given.Path, "/") {
		c.path = strings.Clone(given.Path) // not the whole header
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.cookies = slices.DeleteFunc(v.cookies, func(old cookie) bool {
		isSame := nameOfPair(old.pair) == given.Name && old.path == c.path && old.domain == c.domain
		return isSame || expired(old.expires, now)
	})
	if expired(c.expires, now) {
		return
	}
	free := v.room.bytes - c.size()
	if free < 0 {
		v.room.exceeded.Store(true)
		return
	}
	for i, old := range slices.Backward(v.cookies) {
		if free -= old.size(); free < 0 {
			v.room.exceeded.Store(true)
			v.cookies = slices.Delete(v.cookies, 0, i+1)
			break
		}
	}
	v.cookies = append(v.cookies, c)
}

// header is the value of Cookie for a hit to target, a path with its query; empty: none. It has the cookies of the visit, and those
// of the file whose names the service has not set.
func (v *visit) header(file, target string, now time.Time) string {
	path, _, _ := strings.Cut(target, "?")
	matching := make([]cookie, 0, 16)
	v.mu.Lock()
	for _, c := range v.cookies {
		if c.goesTo(path) && !expired(c.expires, now) {
			matching = append(matching, c)
		}
	}
	v.mu.Unlock()
	slices.SortStableFunc(matching, func(a, b cookie) int { return len(b.path) - len(a.path) }) // RFC 6265 5.4
	pairs := make([]string, 0, 16)
	for _, c := range matching {
		pairs = append(pairs, c.pair)
	}
	given := len(pairs)
	for pair := range strings.SplitSeq(file, ";") {
		pair = strings.TrimSpace(pair)
		if pair != "" && !slices.ContainsFunc(pairs[:given], func(p string) bool { return nameOfPair(p) == nameOfPair(pair) }) {
			pairs = append(pairs, pair)
		}
	}
	return strings.Join(pairs, "; ")
}

// leaveCookiesToUsers takes the Cookie headers of the file out of h: a hit may have only one (RFC 6265 5.4), which values.cookie fills.
func (h *hitKind) leaveCookiesToUsers() {
	h.headers = slices.DeleteFunc(h.headers, func(t headerTemplate) bool { return strings.EqualFold(t.name, "Cookie") })
	h.ofUsers, h.static = true, nil
	h.writeHead()
}

// valuesOf hit, which is about to be sent. It notes in hit the cookies of its user.
func (t *traffic) valuesOf(hit *hitState) values {
	v := t.valuesFor(&t.kinds[hit.kind], hit.number, hit.row, hit.visit)
	hit.cookie = v.cookie
	return v
}

// cookieFor returns the Cookie header of a hit to target. A cookie of the visit wins over one of the log-in, and that
// wins over one of the file.
func (t *traffic) cookieFor(kind *hitKind, v values, target string) string {
	header := kind.cookie.text(v)
	for _, from := range []*visit{t.login.cookiesOf(v.user()), v.visit} {
		if from != nil {
			header = from.header(header, target, time.Now())
		}
	}
	return header
}

package loadgen

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// login keeps the values that log-ins gave: one user for each row of its data. Hits take the users in turn.
type login struct {
	*single
	kind  hitKind
	save  []scenarios.Saved
	every time.Duration
	users []atomic.Pointer[user]
	// late is how the first log-in failed or came too late since the load began; nil: none did.
	late atomic.Pointer[string]
}

// user has the values of its newest log-in, in the order of scenarios.Login.Names.
type user struct {
	values []string
	// since is when the log-in was sent. lifetime is 0 if the reply gives none.
	since    time.Time
	lifetime time.Duration
	// before holds the values that values replaced.
	before []string
}

// LoginName is Answer.Hit of a log-in.
const LoginName = "traffic.login"

// loginWithin is the time for the log-in of one user. A service that has just started may be slow.
const loginWithin = 30 * time.Second

// loginsAtOnce spares the service: hashing a password may take it a core for half a second.
const loginsAtOnce = 4

// newLogin returns nil if the traffic has none.
func newLogin(plan Plan, t *traffic) (*login, error) {
	l := plan.Traffic.Login
	if l == nil {
		return nil, nil
	}
	if l.URL != "" {
		u, err := url.Parse(l.URL)
		if err != nil {
			return nil, err
		}
		port := cmp.Or(u.Port(), defaultPort(u.Scheme))
		plan.Traffic.URL, plan.Traffic.Protocol, plan.Traffic.TLS.ServerName = l.URL, scenarios.HTTP1, ""
		plan.Addresses = []string{net.JoinHostPort(u.Hostname(), port)}
	}
	plan.Traffic.FollowRedirects = false // the reply may be a redirect with the cookie
	hit := l.Hit
	hit.Name, hit.Weight = LoginName, 1
	kinds, err := newKinds(plan.Traffic, []scenarios.Hit{hit}, &vocabulary{run: t.vocabulary.run, unique: t.vocabulary.unique, seed: t.vocabulary.seed})
	if err != nil {
		return nil, err
	}
	made := &login{kind: kinds[0], save: l.Save, every: l.Every, users: make([]atomic.Pointer[user], max(1, len(kinds[0].data)))}
	made.single, err = newSingle(plan, t.secrets)
	return made, err
}

// of returns the values for hit k; nil without a log-in.
func (l *login) of(k int64) []string {
	if l == nil {
		return nil
	}
	if u := l.users[k%int64(len(l.users))].Load(); u != nil {
		return u.values
	}
	return make([]string, len(l.save)+len(l.row(0))) // only for sizes, before the first log-in
}

func (l *login) row(i int) []string {
	if len(l.kind.data) == 0 {
		return nil
	}
	return l.kind.data[i]
}

// taken are the values of the newest replies and those before.
func (l *login) taken() []string {
	var all []string
	if l == nil {
		return nil
	}
	for i := range l.users {
		if u := l.users[i].Load(); u != nil {
			all = append(append(all, u.values[len(l.row(i)):]...), u.before...)
		}
	}
	return slices.DeleteFunc(all, func(s string) bool { return len(s) < 4 })
}

// start logs all users in, and returns the first refusal.
func (l *login) start(ctx context.Context) *Answer {
	next := make(chan int)
	var failed atomic.Pointer[Answer]
	var working sync.WaitGroup
	for range min(loginsAtOnce, len(l.users)) {
		working.Go(func() {
			for i := range next {
				if a := l.logInPatiently(ctx, i); !a.Expected {
					failed.CompareAndSwap(nil, &a)
				}
			}
		})
	}
	for i := 0; i < len(l.users) && failed.Load() == nil; i++ {
		next <- i
	}
	close(next)
	working.Wait()
	return failed.Load()
}

// logInPatiently tries again for a while, unless the service refuses.
func (l *login) logInPatiently(ctx context.Context, i int) Answer {
	within, cancel := context.WithTimeout(ctx, loginWithin)
	defer cancel()
	var last Answer
	for {
		a := l.logIn(within, i)
		if a.Expected || a.refused() {
			return a
		}
		if last.Sent == "" || within.Err() == nil { // an attempt that is cut off says nothing
			last = a
		}
		if ctx.Err() == nil {
			l.noteLate(last.String())
		}
		if !sleep.For(within, time.Second) {
			return last
		}
	}
}

// keep logs users in again before their values expire.
func (l *login) keep(ctx context.Context) {
	l.late.Store(nil) // the load has just begun
	next := make(chan int)
	var working sync.WaitGroup
	defer working.Wait()
	defer close(next)
	for range min(loginsAtOnce, len(l.users)) {
		working.Go(func() {
			for i := range next {
				l.renew(ctx, i)
			}
		})
	}
	for i := 0; ; i = (i + 1) % len(l.users) {
		every := cmp.Or(l.every, l.users[i].Load().lifetime/2)
		if every == 0 || !sleep.For(ctx, every/time.Duration(len(l.users))) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case next <- i:
		}
	}
}

// renew notes if the values of user i expired before there were new ones. Hits show a refusal of the log-in by their own status.
func (l *login) renew(ctx context.Context, i int) {
	old := l.users[i].Load()
	l.logInPatiently(ctx, i)
	if age := time.Since(old.since); old.lifetime > 0 && age > max(old.lifetime, 2*l.every) { // the file may ask for log-ins too seldom
		l.noteLate(fmt.Sprintf("a log-in was valid for %s, and the next one came after %s", units.Time(old.lifetime), units.Time(age)))
	}
}

func (l *login) noteLate(why string) { l.late.CompareAndSwap(nil, &why) }

func (l *login) logIn(ctx context.Context, i int) Answer {
	since := time.Now()
	a, reply, body := l.send(ctx, &l.kind, values{number: int64(i), row: l.row(i)})
	if !a.Expected {
		return a
	}
	saved, lives, err := l.read(reply, body)
	if err != nil {
		a.Expected = false
		a.Got += ", but " + err.Error()
		return a
	}
	u := &user{values: append(slices.Clone(l.row(i)), saved...), since: since, lifetime: lives}
	if old := l.users[i].Load(); old != nil {
		u.before = old.values[len(l.row(i)):]
	}
	l.users[i].Store(u)
	return a
}

// read finds the values to save in a reply, and how long they live; 0: not known.
func (l *login) read(reply *http.Response, body []byte) (saved []string, lives time.Duration, err error) {
	var document any
	in := json.NewDecoder(bytes.NewReader(body))
	in.UseNumber()
	_ = in.Decode(&document) // find tells if there is none
	for _, s := range l.save {
		value, err := find(s, reply, document)
		switch {
		case err != nil:
			return nil, 0, err
		case value == "":
			return nil, 0, errors.New("with an empty " + s.Name)
		case strings.ContainsFunc(value, breaksTarget):
			return nil, 0, errors.New("white space in " + s.Name + ", which can't be sent")
		}
		saved = append(saved, value)
	}
	return saved, lifetime(reply, document, l.save), nil
}

// find quotes no value: it may be another secret.
func find(s scenarios.Saved, reply *http.Response, document any) (string, error) {
	switch {
	case s.Header != "":
		if value := reply.Header.Get(s.Header); value != "" {
			return value, nil
		}
		return "", fmt.Errorf("without a header %s", s.Header)
	case s.Cookie != "":
		var others []string
		for _, c := range slices.Backward(keptCookies(reply)) {
			if c.Name == s.Cookie {
				return c.Value, nil
			}
			others = slices.Insert(others, 0, c.Name)
		}
		return "", fmt.Errorf("without a cookie %s (its cookies: %s)", s.Cookie, strings.Join(others, ", "))
	}
	at := document
	for key := range strings.SplitSeq(s.JSON, ".") {
		switch parent := at.(type) {
		case map[string]any:
			if at = parent[key]; at == nil {
				return "", fmt.Errorf("without %s in its JSON (its keys: %s)", s.JSON, strings.Join(slices.Sorted(maps.Keys(parent)), ", "))
			}
		case []any:
			i, err := strconv.Atoi(key)
			if err != nil || i < 0 || i >= len(parent) {
				return "", fmt.Errorf("without %s in its JSON (a list of %d)", s.JSON, len(parent))
			}
			at = parent[i]
		default:
			return "", fmt.Errorf("without %s: its body is not a JSON object", s.JSON)
		}
	}
	switch value := at.(type) {
	case string:
		return value, nil
	case json.Number, bool:
		return fmt.Sprint(value), nil
	}
	return "", fmt.Errorf("%s in its JSON is neither text nor a number", s.JSON)
}

// keptCookies are those of the reply that a browser keeps: a later one replaces or deletes one of the same name, domain and
// path (RFC 6265 5.3).
func keptCookies(reply *http.Response) (kept []*http.Cookie) {
	now, err := http.ParseTime(reply.Header.Get("Date")) // the clocks may differ
	if err != nil {
		now = time.Now()
	}
	for _, c := range reply.Cookies() {
		kept = slices.DeleteFunc(kept, func(old *http.Cookie) bool { return old.Name == c.Name && old.Domain == c.Domain && old.Path == c.Path })
		if c.MaxAge > 0 || c.MaxAge == 0 && (c.Expires.IsZero() || c.Expires.After(now)) {
			kept = append(kept, c)
		}
	}
	return kept
}

// lifetime is expires_in of OAuth 2.0 (RFC 6749 5.1) or the least Max-Age of the saved cookies; 0: neither.
func lifetime(reply *http.Response, document any, save []scenarios.Saved) time.Duration {
	least := time.Duration(0)
	if object, ok := document.(map[string]any); ok {
		if seconds, err := strconv.ParseFloat(fmt.Sprint(object["expires_in"]), 64); err == nil && seconds > 0 && seconds < 1e9 {
			least = time.Duration(seconds * float64(time.Second))
		}
	}
	for _, c := range keptCookies(reply) {
		saved := slices.ContainsFunc(save, func(s scenarios.Saved) bool { return s.Cookie == c.Name })
		if age := time.Duration(c.MaxAge) * time.Second; saved && age > 0 && (least == 0 || age < least) {
			least = age
		}
	}
	return least
}

// begin logs in and sends the setup. It returns the answers that end the run there.
func (t *traffic) begin(ctx context.Context, plan Plan) (s *single, failed []Answer, err error) {
	if t.login, err = newLogin(plan, t); err != nil {
		return nil, nil, fmt.Errorf("traffic.login: %w", err)
	}
	if s, err = newSingle(plan, t.secrets); err != nil {
		return nil, nil, err
	}
	if t.login != nil {
		if a := t.login.start(ctx); a != nil {
			return nil, []Answer{*a}, nil
		}
	}
	if failed := s.sendAll(ctx, t, t.setup); failed != nil {
		return nil, failed, nil
	}
	return s, nil, nil
}

package loadgen

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// login keeps the values that log-ins gave: one user for each row of its data. Hits take the users in turn.
type login struct {
	*single
	steps []hitKind
	// rows is the data of the log-in, and saves how many values it saves.
	rows  [][]string
	saves int
	// keepsCookies is true if hits send the cookies of the log-in.
	keepsCookies bool
	every        time.Duration
	users        []atomic.Pointer[user]
	// late is how the first log-in failed or came too late since the load began; nil: none did.
	late atomic.Pointer[string]
	// refusal is the first answer by which the service refused a log-in since then; nil: it refused none.
	refusal atomic.Pointer[Answer]
}

// user has the values of its newest log-in, in the order of scenarios.Login.Names.
type user struct {
	values []string
	// since is when the log-in was sent. lifetime is 0 if the reply gives none.
	since    time.Time
	lifetime time.Duration
	// visit has the cookies and the secrets of the log-in, and before has those of the log-in that it replaced.
	visit, before *visit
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
		plan.Traffic.URL, plan.Traffic.Protocol, plan.Traffic.TLS.ServerName = l.URL, scenarios.HTTP1, ""
		plan.Addresses = []string{hostAndPort(u)}
	}
	plan.Traffic.FollowRedirects = false // the reply may be a redirect with the cookie
	own := vocabulary{run: t.vocabulary.run, unique: t.vocabulary.unique, seed: t.vocabulary.seed}
	steps, err := newLoginSteps(plan.Traffic, &own)
	if err != nil {
		return nil, err
	}
	made := &login{steps: steps, rows: steps[0].data, keepsCookies: l.KeepsCookies(), every: l.Every}
	made.saves = len(l.Names()) - len(made.row(0))
	made.users = make([]atomic.Pointer[user], max(1, len(made.rows)))
	made.single, err = newSingle(plan, t.secrets)
	return made, err
}

// newLoginSteps compiles the log-in of the traffic as one visit.
func newLoginSteps(t scenarios.Traffic, n *vocabulary) ([]hitKind, error) {
	steps := t.Login.Steps()
	for i := range steps {
		steps[i].Name = LoginName
		steps[i].Visit = LoginName
		steps[i].Weight = 1
	}
	t.Login = nil
	return newKinds(t, steps, n)
}

// cookiesOf returns the visit with the cookies that hit k sends; nil if hits send none of the log-in.
func (l *login) cookiesOf(k int64) *visit {
	if l == nil || !l.keepsCookies {
		return nil
	}
	if u := l.users[k%int64(len(l.users))].Load(); u != nil {
		return u.visit
	}
	return nil
}

// of returns the values for hit k; nil without a log-in.
func (l *login) of(k int64) []string {
	if l == nil {
		return nil
	}
	if u := l.users[k%int64(len(l.users))].Load(); u != nil {
		return u.values
	}
	return make([]string, l.saves+len(l.row(0))) // only for sizes, before the first log-in
}

func (l *login) row(i int) []string {
	if len(l.rows) == 0 {
		return nil
	}
	return l.rows[i]
}

// taken are the values of the newest replies and those before.
func (l *login) taken() []string {
	var all []string
	if l == nil {
		return nil
	}
	for i := range l.users {
		if u := l.users[i].Load(); u != nil {
			all = append(append(all, u.visit.hidden()...), u.before.hidden()...)
		}
	}
	return slices.DeleteFunc(all, func(s string) bool { return len(s) < 4 })
}

// start logs all users in, and returns the first refusal.
func (l *login) start(ctx context.Context) *Answer {
	var failed atomic.Pointer[Answer]
	var working errgroup.Group
	working.SetLimit(loginsAtOnce)
	for i := 0; i < len(l.users) && failed.Load() == nil; i++ {
		working.Go(func() error {
			if a := l.logInPatiently(ctx, i); !a.Expected {
				failed.CompareAndSwap(nil, &a)
			}
			return nil
		})
	}
	_ = working.Wait() // no log-in returns an error
	return failed.Load()
}

// logInPatiently tries again for a while, unless the service refuses.
func (l *login) logInPatiently(ctx context.Context, i int) Answer {
	within, cancel := context.WithTimeout(ctx, loginWithin)
	defer cancel()
	var last Answer
	for {
		a := l.logIn(within, i)
		if a.Expected || (a.refused() && a.Status != http.StatusTooManyRequests) {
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

// renew notes if the values of user i expired before there were new ones, or if the service refused the log-in.
func (l *login) renew(ctx context.Context, i int) {
	old := l.users[i].Load()
	if a := l.logInPatiently(ctx, i); a.refused() {
		l.refusal.CompareAndSwap(nil, &a)
	}
	if age := time.Since(old.since); old.lifetime > 0 && age > max(old.lifetime, 2*l.every) { // the file may ask for log-ins too seldom
		l.noteLate(fmt.Sprintf("a log-in was valid for %s, and the next one came after %s", units.Time(old.lifetime), units.Time(age)))
	}
}

func (l *login) noteLate(why string) { l.late.CompareAndSwap(nil, &why) }

// logIn sends the steps for user i. It returns the answer to the last step, or to the step that failed.
func (l *login) logIn(ctx context.Context, i int) (a Answer) {
	u := &user{since: time.Now(), visit: newVisit(int64(i))}
	var lives lifetimes
	for s := range l.steps {
		step := &l.steps[s]
		v := values{number: int64(i), row: l.row(i), visit: u.visit}
		v.cookie = u.visit.header(step.cookie.text(v), step.path.text(v), time.Now())
		var reply *http.Response
		var body []byte
		if a, reply, body = l.send(ctx, step, v); !a.Expected {
			return a
		}
		// Only the last reply counts: an earlier one may tell the lifetime of a one-time code.
		if step.stepsLeft == 0 {
			var document any
			in := json.NewDecoder(bytes.NewReader(body))
			in.UseNumber()
			_ = in.Decode(&document) // a body that is no JSON tells no lifetime
			lives.now = serverTime(reply)
			lives.addJSON(document)
		}
	}
	for _, value := range u.visit.saved {
		lives.addToken(value)
	}
	lives.addCookies(u.visit, l.steps, l.keepsCookies)
	u.lifetime = lives.least
	u.values = slices.Concat(l.row(i), u.visit.saved)
	if old := l.users[i].Load(); old != nil {
		u.before = old.visit
	}
	l.users[i].Store(u)
	return a
}

// addTo tells in the result of a load what went wrong with log-ins. l may be nil.
func (l *login) addTo(r *Result) {
	if l == nil {
		return
	}
	if late := l.late.Load(); late != nil {
		r.LateLogin = *late
	}
	if a := l.refusal.Load(); a != nil {
		r.Notes = append(r.Notes, "a log-in during the load was refused: "+a.String())
	}
	loggedInOnce := l.every == 0 && l.users[0].Load().lifetime == 0
	if loggedInOnce && slices.ContainsFunc(r.Kinds, lostItsSession) {
		r.Notes = append(r.Notes, "each user logged in only once, because the reply states no lifetime; "+
			"if the session expired, set traffic.login.every")
	}
}

// lostItsSession reports whether some hits of a kind were ok, and others were answered as if nobody had logged in.
func lostItsSession(k KindResult) bool {
	if k.Outcomes[OK] == 0 || k.Unexpected == nil {
		return false
	}
	status := k.Unexpected.Status
	isDenied := status == http.StatusUnauthorized || status == http.StatusForbidden
	return isDenied || k.ErrorPages[scenarios.LoginPage] > 0 || k.Unexpected.ToLoginPage()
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

package loadgen

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

const passwordForm = `<form><input name="user"><input name="pw" type=password></form>`

// errorPages answers with the page that the path names. It accepts any log-in.
func errorPages(w http.ResponseWriter, r *http.Request) {
	switch to := r.URL.Query().Get("to"); {
	case to != "":
		http.Redirect(w, r, to, http.StatusFound)
	case r.URL.Path == "/session":
		w.Header().Set("Set-Cookie", "sid=guest")
	case r.URL.Path == "/shop":
		http.Redirect(w, r, "/en/shop/", http.StatusFound)
	case r.URL.Path == "/graphql":
		answer(w, `{"data": {"errors": [1]}, "errors": [%s]}`, r.URL.RawQuery)
	case r.URL.Path == "/api":
		answer(w, `[{"data": {}}, {"errors": [{"message": "pool exhausted"}]}]`)
	case r.URL.Path == "/profile":
		answer(w, "%s", passwordForm+passwordForm)
	case r.URL.Path == "/order":
		answer(w, `{"pad": "%s", "state": "failed", "id": 9007199254740993}`, strings.Repeat("x", 300<<10))
	default:
		answer(w, "<h1>Welcome</h1>%s", passwordForm)
	}
}

func TestAnErrorPageNeverPasses(t *testing.T) {
	const follow = "\n  follow_redirects: true"
	const login = "\n  login: {path: /session}"
	const cookie = "\n  headers: {Cookie: sid=expired}"
	cases := []struct{ keys, hit, fails string }{
		{follow, `path: "/account?to=/users/sign_in"`, "redirected to the log-in page /users/sign_in"},
		{follow, `path: "/account?to=/anmelden"`, "redirected to the log-in page /anmelden"},
		{follow, `path: "/account?to=/login", expect: {login_page: true}`, ""},
		{follow, `path: /shop`, ""},
		{follow, `path: "/logout?to=/login"`, ""},
		{login, `path: /account`, "it is a log-in page"},
		{login, `path: /profile`, ""},
		{login, `path: /login`, ""},
		{cookie, `path: /account`, "it is a log-in page"},
		{cookie, `path: /account, expect: {login_page: true}`, ""},
		{cookie, `path: /login`, ""},
		{"", `path: /account`, ""},
		{"", `path: /login, form: {user: ann, password: wrong}`, "it is a log-in page"},
		{"", `path: "/graphql?1"`, "it has GraphQL errors"},
		{"", `path: "/graphql?1", expect: {graphql_errors: true}`, ""},
		{"", `path: /graphql`, ""},
		{"", `path: /api, method: POST, body: '[{"query": "query Q { a }"}]'`, "pool exhausted"},
		{"", `path: /api, method: POST, body: '{"query": "lamps"}'`, ""},
		{"", `path: /order, expect: {body_not_contains: failed}`, `with "failed" in its body`},
		{"", `path: /order, expect: {body_not_contains: error, body_contains: state}`, ""},
		{"", `path: /order, expect: {json: {state: paid}}`, `state in its JSON is not "paid"`},
		{"", `path: /order, expect: {json: {id: 9007199254740992}}`, "id in its JSON is not"},
		{"", `path: /order, expect: {json: {$.state: failed, error: null}}`, ""},
		{"", `path: /account, expect: {json: {error: null}}`, "its body is not JSON"},
	}
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		server := serve(errorPages)
		server.Scenario.Stages = []scenarios.Stage{{From: 1, To: 1, For: 10 * time.Millisecond}}
		server.Closed = false
		for _, c := range cases {
			plan := withTraffic(t, server, c.keys+"\n  hits: [{name: page, "+c.hit+"}]", nil)
			quoted := quotesOf(&plan)
			r := mustRun(t, plan)
			isRight := (r.Outcomes[OK] == 1) == (c.fails == "") && quoted.say(r.Errors[UnexpectedBody], c.fails)
			if !isRight && r.Outcomes[Late] == 0 {
				t.Errorf("%s %s: %v, %v", c.keys, c.hit, r.Outcomes, r.Errors)
			}
			plan.Once = true
			quoted = quotesOf(&plan)
			if a := mustRun(t, plan).Answers[0]; a.Expected != (c.fails == "") || !quoted.say(a.Got, c.fails) {
				t.Errorf("%s %s, rehearsed: %v", c.keys, c.hit, a)
			}
		}
	})
}

func TestAnExpectedRedirectToTheLoginPageFails(t *testing.T) {
	plan := withTraffic(t, planFor(testServer(t, errorPages), 50, 200*time.Millisecond), `
	login: {path: /session}
	hits: [{name: save, path: "/notes?to=/login", expect: {status: [302]}}]`, nil)
	r := wantAll(t, plan, UnexpectedBody, "302 to /login, but that is a log-in page")
	wantText(t, r, fmt.Sprintf("%d answered with a log-in page", r.Outcomes[UnexpectedBody]))
}

func TestRedirectsThatWereFollowedAreCounted(t *testing.T) {
	plan := withTraffic(t, planFor(testServer(t, errorPages), 50, 200*time.Millisecond), `
	follow_redirects: true
	hits: [{name: shop, path: /shop}]`, nil)
	r := wantAll(t, plan, OK, "a redirect to /en/shop/, which was followed")
	wantText(t, r, fmt.Sprintf("%d redirected\n", r.Outcomes[OK]))
}

func TestAStreamIsNamed(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		plan := serve(func(w http.ResponseWriter, r *http.Request) {
			_ = http.NewResponseController(w).Flush() // without it, the test fails
			<-r.Context().Done()
		})
		plan.Traffic.Timeout = 700 * time.Millisecond
		wantAll(t, plan, Timeout, "status 200 had come, and the body had not ended. "+scenarios.NoStreams)
	})
}

func TestRowsThatStartOverAreNamed(t *testing.T) {
	var used sync.Map
	url := testServer(t, func(w http.ResponseWriter, r *http.Request) {
		if _, again := used.LoadOrStore(r.URL.Path, true); again || r.URL.Path == "/bad" {
			w.WriteHeader(http.StatusConflict)
		}
	})
	for rows, isNamed := range map[string]bool{"a\nb\n": true, "bad\nbad\n": false} {
		plan := withTraffic(t, planFor(url, 20, 500*time.Millisecond), `
	hits: [{name: use, path: "/{{.code}}", data: coupons.csv}]`, map[string]string{"coupons.csv": "code\n" + rows})
		r := mustRun(t, plan)
		text := textOf(t, r)
		if strings.Contains(text, "2 rows of coupons.csv had started over") != isNamed && r.Outcomes[Late] == 0 {
			t.Errorf("%q:\n%s", rows, text)
		}
	}
}

func TestCookiesAreReadAsBrowsersReadThem(t *testing.T) {
	for line, want := range map[string]string{
		`state={"id":1,"cart":[]}; Path=/`:                   `state={"id":1,"cart":[]}`,
		`user[id]=a\b; path=/shop`:                           `user[id]=a\b`,
		`app:city = Köln, Süd ; Path=/; Secure`:              `app:city=Köln, Süd`,
		`a=1; Path=/; Expires=Thu, 01-Jan-70 00:00:01 GMT`:   "",
		`a=1; Path=/; expires=Mon, 01 Jan 0001 00:00:00 GMT`: "",
		`a=1; Path=/; Expires=soon; Max-Age=x`:               "a=1",
		`a=1; Path=/; Max-Age=-5`:                            "",
		"a=1":                                                "", // only for /account
		"novalue; Path=/":                                    "",
		"a=\x01; Path=/":                                     "",
	} {
		own := newVisit(0)
		own.keepFrom(&http.Response{Header: http.Header{"Set-Cookie": {line}}}, "/account/login?next=/a/b")
		if got := own.header("", "/shop/cart", time.Now()); got != want {
			t.Errorf("%q is sent back as %q, want %q", line, got, want)
		}
	}
}

func TestAFieldForAPasswordIsFoundInEachSpelling(t *testing.T) {
	for page, want := range map[string]bool{
		`<FORM><INPUT TYPE="PASSWORD" NAME="password"></FORM>`:             true,
		`<form><input type=Password name=Password></form>`:                 true,
		`<form><input type=Password name=a><input type=password name=b>`:   false,
		`<p>Your PASSWORD was changed.</p><input type=text name=Password>`: false,
	} {
		if got := asksForPassword([]byte(page)); got != want {
			t.Errorf("%s: %t, want %t", page, got, want)
		}
	}
}

func TestAPageThatConfirmsAPasswordIsNoLoginPage(t *testing.T) {
	const field = `<input type="password" name="password">`
	for page, want := range map[string]bool{
		`<h1>Orders</h1><dialog><form action=/sudo>` + field + `</form></dialog>`: false,
		`<form><input name=q></form><form>Confirm your password` + field:          false,
		`<div class=modal><input hidden autocomplete=username>` + field:           false,
		`<a href="/users/sign_out">Abmelden</a><form action=/delete>` + field:     false,
		`<h1>Orders</h1><!-- ` + passwordForm + ` -->`:                            false,
		`<!-- old --><!--><form action="/login?logout">` + field + `<!-- end -->`: true,
		`<dialog><FORM><INPUT TYPE=EMAIL>` + field + `</FORM></dialog>`:           true,
		`<a href=/logout>Log out</a><form><input name=user>` + field + `</form>`:  true,
	} {
		if got := asksForPassword([]byte(page)); got != want {
			t.Errorf("%s: %t, want %t", page, got, want)
		}
	}
}

func TestACookieIsNoSessionBeforeALoginOrAfterALogout(t *testing.T) {
	site := func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			answer(w, "%s", passwordForm)
		}
	}
	plan := withTraffic(t, planFor(testServer(t, site), 50, 200*time.Millisecond), `
	headers: {Cookie: consent=yes}
	hits:
		- {name: enter, steps: [{path: /}, {path: /news}, {path: /login, form: {password: right}}]}
		- {name: leave, steps: [{path: /logout}, {path: /}]}`, nil)
	wantAll(t, plan, OK, "")
}

// No page makes the readers of HTML panic, and they find a field that a browser would find at its end.
func FuzzFormValue(f *testing.F) {
	f.Add(`<p>token</p><input name="tokens" value="1"><a href="<token">`)
	f.Add(`<textarea name=token>` + passwordForm)
	f.Fuzz(func(t *testing.T, page string) {
		asksForPassword([]byte(page))
		formValue([]byte(page), "token", &targetForm{&url.URL{Path: "/"}, "/notes"})
		page = strings.NewReplacer(`"`, "", "'", "").Replace(page) // an open quote would swallow the field
		_, found := formValue([]byte(page+`><input name="token" value="7">`), "token", nil)
		if !found && !strings.Contains(page, "<!") {
			t.Errorf("no field after %q", page)
		}
	})
}

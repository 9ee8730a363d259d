package loadgen

import (
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// A service that does not know the user answers with its log-in page, often with status 200. That page costs the
// service almost nothing, so limits that were found with it would be far too low.

var (
	// loginAddress finds the usual addresses of log-in pages in a path.
	loginAddress = regexp.MustCompile(
		`(?i)(^|/)((\w+[-_])?(log[-_]?[io]n|sign[-_]?in)|sso|authorize|auth|sessions?/new)(\.\w+)?/?(;.*)?$`)
	// loginRequest finds the paths that take a password to log in, and accountRequest the other paths that lead to a
	// log-in page when all is well.
	loginRequest = regexp.MustCompile(
		`(?i)log[-_]?[io]n|sign[-_]?in|session|\bo?auth(2|enticate|orize)?\b|\bsso\b|_check\b`)
	accountRequest = regexp.MustCompile(`(?i)sign[-_]?up|regist(er|ration)|password`)
	logoutRequest  = regexp.MustCompile(`(?i)(log|sign)[-_]?(out|off)`)
	passwordField  = regexp.MustCompile(`(?i)(pass(w(or)?d)?|pwd)(\]|%5D)?("|=)`)
)

// longestPage is how much of a reply is searched for a log-in form, in bytes.
const longestPage = 256 << 10

// loginPageCheck says which log-in pages fail a hit. The zero value accepts all.
type loginPageCheck struct {
	// followed fails the page at the end of redirects that were followed, and redirect fails a redirect to the page
	// even if its status is expected. form fails any page that asks for a password.
	followed, redirect, form bool
	// path is that of the hit, without its query.
	path string
}

// sessionState is what the steps of a visit have done so far.
type sessionState struct {
	// loggedIn is true after a log-in, and inCookie is true if the service then knows the user by a cookie.
	loggedIn, inCookie bool
	// loggedOut is true after a log-out, which also ends the session of a cookie that the file gives.
	loggedOut bool
}

// submitsLogin reports whether the hit sends a password in order to log in.
func submitsLogin(hit scenarios.Hit) bool {
	body := hit.Body.Reveal()
	path, _, _ := strings.Cut(hit.Path, "?")
	isLogin := hit.Name == LoginName || (loginRequest.MatchString(path) && !accountRequest.MatchString(path))
	return isLogin && passwordField.MatchString(body[:min(len(body), 4<<10)])
}

// checkFor returns the check for steps[0], which the other steps follow, and moves the session on.
func (s *sessionState) checkFor(steps []scenarios.Hit, sendsCookie bool) loginPageCheck {
	hit := steps[0]
	path, _, _ := strings.Cut(hit.Path, "?")
	// A Cookie header stands for a log-in that was made earlier, unless the visit has yet to log in.
	bringsSession := sendsCookie && !s.loggedOut && !slices.ContainsFunc(steps, submitsLogin)
	loggedIn := s.loggedIn || bringsSession
	check := loginPageCheck{true, loggedIn, loggedIn && (s.inCookie || sendsCookie), path}
	switch {
	case submitsLogin(hit):
		*s = sessionState{loggedIn: true, inCookie: true}
		check = loginPageCheck{true, true, true, path}
	case logoutRequest.MatchString(path):
		*s = sessionState{loggedOut: true}
		return loginPageCheck{}
	case accountRequest.MatchString(path) || loginRequest.MatchString(path):
		return loginPageCheck{}
	case len(steps) > 1 && submitsLogin(steps[1]): // it fetches the form
		return loginPageCheck{}
	}
	if hit.AllowLoginPage {
		return loginPageCheck{}
	}
	return check
}

// find returns a text that completes "200, but …" if the reply is a log-in page or leads to one, and else "".
func (c *loginPageCheck) find(r *received) string {
	if c.redirect && isRedirect(r.status) {
		if path, _, _ := strings.Cut(string(r.location), "?"); loginAddress.MatchString(path) {
			return "that is a log-in page"
		}
	}
	if to := r.redirectedTo; to != nil && c.followed {
		// The same page at a longer path, such as /en/shop/ for /shop, may have a log-in form in its corner.
		isOtherPage := c.form || !strings.Contains(to.Path, c.path) || to.RawQuery != ""
		if loginAddress.MatchString(to.Path) || (isOtherPage && asksForPassword(r.body.bytes)) {
			return "it was redirected to the log-in page"
		}
		return ""
	}
	if c.form && asksForPassword(r.body.bytes) {
		return "it is a log-in page"
	}
	return ""
}

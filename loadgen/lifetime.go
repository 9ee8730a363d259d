package loadgen

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// lifetimes collects what the replies of a log-in say about how long it is valid. The shortest time counts.
type lifetimes struct {
	// now is the time by the clock of the server.
	now time.Time
	// least is 0 if nothing was said.
	least time.Duration
}

func (l *lifetimes) add(d time.Duration) {
	if d > 0 && (l.least == 0 || d < l.least) {
		l.least = d
	}
}

// lifetimeKey finds expires_in of OAuth 2.0 (RFC 6749 5.1) and its relatives, such as expiresAt and token_ttl.
// The lifetime of a refresh token or a password does not match.
var lifetimeKey = regexp.MustCompile(
	`(?i)^(access_?)?(token_?|session_?)?` +
		`(exp|(expir(es?|y|ation))_?(in|at|on|time|date)?(_?seconds)?|ttl|valid_?until)$`)

// addJSON looks at the fields of a reply, and at those of the objects in it.
func (l *lifetimes) addJSON(document any) {
	object, _ := document.(map[string]any)
	for key, value := range object {
		if lifetimeKey.MatchString(key) {
			l.addValue(value)
		} else if !strings.Contains(strings.ToLower(key), "refresh") {
			l.addJSON(value)
		}
	}
}

// addValue takes seconds, a duration such as "15m", a date, or Unix time in seconds or milliseconds.
func (l *lifetimes) addValue(value any) {
	const firstUnixSecond, firstUnixMillisecond = 1e9, 1e12 // both in 2001
	text := fmt.Sprint(value)
	if d, err := time.ParseDuration(text); err == nil {
		l.add(d)
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		l.add(at.Sub(l.now))
	}
	switch number, err := strconv.ParseFloat(text, 64); {
	case err != nil:
	case number >= firstUnixMillisecond:
		l.add(time.UnixMilli(int64(number)).Sub(l.now))
	case number >= firstUnixSecond:
		l.add(time.Unix(int64(number), 0).Sub(l.now))
	case number > 0:
		l.add(time.Duration(number * float64(time.Second)))
	}
}

// jwtPayload finds the claims of a JSON Web Token, also after "Bearer ". Both header and claims begin with `{"`.
var jwtPayload = regexp.MustCompile(`\bey[\w-]+=*\.(ey[\w-]+)=*\.`)

// addToken reads the claim exp if the value holds a JSON Web Token (RFC 7519).
func (l *lifetimes) addToken(value string) {
	found := jwtPayload.FindStringSubmatch(value)
	if found == nil {
		return
	}
	var claims struct{ Exp, Iat float64 }
	payload, err := base64.RawURLEncoding.DecodeString(found[1])
	if err != nil || json.Unmarshal(payload, &claims) != nil || claims.Exp == 0 {
		return
	}
	expires := time.Unix(int64(claims.Exp), 0)
	l.add(expires.Sub(l.now))
	if claims.Iat > 0 { // this holds even if the clocks differ
		l.add(expires.Sub(time.Unix(int64(claims.Iat), 0)))
	}
}

// addCookies reads the cookies that are saved. If all cookies are sent on, it also reads those that are named like a
// session: a cookie with a message for the next page lives for seconds.
func (l *lifetimes) addCookies(of *visit, steps []hitKind, allAreSent bool) {
	for _, c := range of.cookies {
		name := nameOfPair(c.pair)
		isSaved := slices.ContainsFunc(steps, func(step hitKind) bool {
			return slices.ContainsFunc(step.saves, func(s saver) bool { return s.Cookie == name })
		})
		if !isSaved && !(allAreSent && scenarios.SecretName(name)) {
			continue
		}
		if l.addToken(c.pair); !c.expires.IsZero() {
			l.add(time.Until(c.expires).Round(time.Second))
		}
	}
}

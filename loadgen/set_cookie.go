package loadgen

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
)

// parseSetCookie reads a Set-Cookie header as browsers do (RFC 6265 5.2). It returns nil for a header that they ignore.
// target is the path of the request, with or without its query.
//
// net/http follows the stricter grammar for servers, and so drops cookies that hold JSON or UTF-8.
func parseSetCookie(line, target string) *http.Cookie {
	pair, attributes, _ := strings.Cut(line, ";")
	name, value, found := cutTrimmed(pair)
	if !found || name == "" || !httpguts.ValidHeaderFieldValue(pair) {
		return nil
	}
	c := &http.Cookie{Name: name, Value: value}
	if len(value) > 1 && value[0] == '"' && value[len(value)-1] == '"' {
		c.Value = value[1 : len(value)-1]
		c.Quoted = true
	}
	for attribute := range strings.SplitSeq(attributes, ";") {
		switch name, value, _ := cutTrimmed(attribute); strings.ToLower(name) {
		case "path":
			c.Path = value
		case "domain":
			c.Domain = strings.ToLower(strings.TrimPrefix(value, "."))
		case "expires":
			c.Expires = parseCookieDate(value)
		case "max-age":
			c.MaxAge = parseMaxAge(value)
		}
	}
	if !strings.HasPrefix(c.Path, "/") { // the folder of the request (RFC 6265 5.1.4)
		path, _, _ := strings.Cut(target, "?")
		c.Path = path[:max(strings.LastIndexByte(path, '/'), 0)]
	}
	return c
}

func cutTrimmed(pair string) (name, value string, found bool) {
	name, value, found = strings.Cut(pair, "=")
	return strings.Trim(name, " \t"), strings.Trim(value, " \t"), found
}

// parseMaxAge returns the value for http.Cookie.MaxAge: 0 if text is no number, and -1 if it deletes the cookie.
func parseMaxAge(text string) int {
	seconds, err := strconv.Atoi(text)
	switch {
	case err != nil:
		return 0
	case seconds <= 0:
		return -1
	}
	return seconds
}

// parseCookieDate returns the zero time for a date that it can't read.
func parseCookieDate(text string) time.Time {
	if _, afterWeekday, found := strings.Cut(text, ","); found {
		text = strings.TrimSpace(strings.ReplaceAll(afterWeekday, "-", " "))
	}
	layouts := []string{"2 Jan 2006 15:04:05 MST", "2 Jan 06 15:04:05 MST", "2 Jan 2006 15:04:05 -0700", time.ANSIC}
	for _, layout := range layouts {
		if at, err := time.Parse(layout, text); err == nil {
			return at.Add(time.Nanosecond) // some servers delete a cookie with the year 1, which is the zero time
		}
	}
	return time.Time{}
}

// serverTime returns the time of a reply by the clock of its server, which may differ from ours.
func serverTime(reply *http.Response) time.Time {
	if at, err := http.ParseTime(reply.Header.Get("Date")); err == nil {
		return at
	}
	return time.Now()
}

// keepFrom takes the cookies of a reply from net/http. It moves their dates from the clock of the server to ours.
func (v *visit) keepFrom(reply *http.Response, target string) {
	now := time.Now()
	for _, line := range reply.Header["Set-Cookie"] {
		c := parseSetCookie(line, target)
		if c == nil {
			continue
		}
		if !c.Expires.IsZero() {
			c.Expires = now.Add(c.Expires.Sub(serverTime(reply)))
		}
		v.keep(c, now)
	}
}

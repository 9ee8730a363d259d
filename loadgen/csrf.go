package loadgen

import (
	"cmp"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// This file does for a CSRF token what a browser and the scripts of a page would do.

// namesCSRF reports whether the text has the name of a CSRF token, such as csrfmiddlewaretoken or X-XSRF-TOKEN.
func namesCSRF(text string) bool {
	words := []string{"csrf", "Csrf", "CSRF", "xsrf", "Xsrf", "XSRF"}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// addReferer names the site as the Referer of a write that sends a CSRF token, unless the file gives that header.
// Django and Flask-WTF refuse such a write over HTTPS without a Referer. Other requests get none, because Laravel
// demands a CSRF token from every request that has the site as its Referer.
func (h *hitKind) addReferer(hit scenarios.Hit, base *url.URL) {
	if !h.writes() || h.hasHeader("Referer") {
		return
	}
	hasToken := func(header headerTemplate) bool { return namesCSRF(header.name) }
	if !slices.ContainsFunc(h.headers, hasToken) && !namesCSRF(hit.Body.Reveal()) {
		return
	}
	scheme := cmp.Or(h.fixedHeader("X-Forwarded-Proto"), base.Scheme)
	host := cmp.Or(h.fixedHeader("X-Forwarded-Host"), h.host)
	h.headers = append(h.headers, headerTemplate{"Referer", template{}.withText(scheme + "://" + host + "/")})
}

// fixedHeader returns the value of a header that is the same for every hit, or "" if there is no such header.
func (h *hitKind) fixedHeader(name string) string {
	for _, header := range h.headers {
		if strings.EqualFold(header.name, name) && header.value.fixed() {
			return header.value.text(values{})
		}
	}
	return ""
}

// decodedCookie returns the value of a cookie as a script would send it back. Laravel URL-encodes the cookie
// XSRF-TOKEN, and expects the decoded token in a header. The values of other cookies stay as they are.
func decodedCookie(name string, value []byte) []byte {
	if decoded, err := url.PathUnescape(string(value)); err == nil && namesCSRF(name) {
		return []byte(decoded)
	}
	return value
}

// targetForm is the form of a page that a later step submits.
type targetForm struct {
	// page is the address of the page, and action is the path of the later step. Both have * for each variable part.
	page   *url.URL
	action string
}

// has reports whether the form has this action, which may be relative to the page.
func (f *targetForm) has(action string) bool {
	to, err := f.page.Parse(action)
	if err != nil {
		return false
	}
	matches, _ := path.Match(f.action, to.Path) // a path with an open [ matches no form
	return matches
}

// markTargetForms tells each saved form field which step sends the field back first.
func markTargetForms(steps []hitKind) {
	for i := range steps {
		later := steps[i+1:]
		for j := range steps[i].saves {
			s := &steps[i].saves[j]
			sender := slices.IndexFunc(later, func(step hitKind) bool { return step.sendsSaved(s.column) })
			if s.Form == "" || sender < 0 {
				continue
			}
			page := steps[i].path.pattern()
			action := later[sender].path.pattern()
			if page != nil && action != nil {
				s.target = &targetForm{page, action.Path}
			}
		}
	}
}

// sendsSaved reports whether the body or a header of the hit has the saved value of that column.
func (h *hitKind) sendsSaved(column int) bool {
	isValue := func(s segment) bool { return s.kind == savedValue && s.column == column }
	inHeader := func(header headerTemplate) bool { return slices.ContainsFunc(header.value, isValue) }
	return slices.ContainsFunc(h.body, isValue) || slices.ContainsFunc(h.headers, inHeader)
}

// pattern returns the template of a path as a URL with * for each variable part, or nil if that is no URL.
func (t template) pattern() *url.URL {
	var text strings.Builder
	for _, s := range t {
		if s.kind == literal {
			text.WriteString(s.text)
		} else {
			text.WriteByte('*')
		}
	}
	address, _ := url.Parse(text.String()) // nil after an error
	return address
}

package redact

import (
	"encoding/json"
	"html"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// view is a text with escapes undone. Programs differ in which characters they escape and how, so a secret is looked for in the
// decoded text, and not in each of its encodings.
type view struct {
	text string
	// from has where each byte, and the end, is in the original; nil: this is the original.
	from []int
}

func (v view) origin(at int) int {
	if v.from == nil {
		return at
	}
	return v.from[at]
}

// mostLayers: a URL in the query of a URL, in JSON, which an error quotes.
const mostLayers = 4

var (
	// escape is one of URLs, of JSON and Go, or of HTML.
	escape     = regexp.MustCompile(`%[[:xdigit:]]{2}|\\u[dD][89abAB][[:xdigit:]]{2}\\u[[:xdigit:]]{4}|\\u[[:xdigit:]]{4}|\\x[[:xdigit:]]{2}|\\[nrt"'/\\]|&#?\w{2,8};`)
	halfEscape = regexp.MustCompile(`(%[[:xdigit:]]?|\\(u[[:xdigit:]]{0,3})?|&#?\w{0,8})$`)
)

// viewsOf returns text, and what it is with one more layer of escapes undone each.
func viewsOf(text string) []view {
	all := []view{{text: folded(text)}}
	for v := all[0]; len(all) <= mostLayers && strings.ContainsAny(v.text, `%\&`); {
		next := v.decoded()
		if next.text == v.text {
			break
		}
		v, all = next, append(all, next)
	}
	return all
}

// folded makes a space of each +, which a form may mean by it.
func folded(text string) string { return strings.ReplaceAll(text, "+", " ") }

func (v view) decoded() view {
	var text []byte
	var from []int
	done := 0
	keep := func(to int) {
		for ; done < to; done++ {
			text, from = append(text, v.text[done]), append(from, v.origin(done))
		}
	}
	for _, m := range escape.FindAllStringIndex(v.text, -1) {
		keep(m[0])
		for _, b := range []byte(unescaped(v.text[m[0]:m[1]])) {
			text, from = append(text, b), append(from, v.origin(m[0]))
		}
		done = m[1]
	}
	keep(len(v.text))
	return view{folded(string(text)), append(from, v.origin(done))}
}

// unescaped takes a match of escape, so nothing can fail.
func unescaped(e string) (text string) {
	switch {
	case e[0] == '%':
		text, _ = url.PathUnescape(e)
	case e[0] == '&':
		text = html.UnescapeString(e)
	case e[1] == 'x':
		text, _ = strconv.Unquote(`"` + e + `"`)
	case e[1] == '\'':
		text = "'"
	default:
		_ = json.Unmarshal([]byte(`"`+e+`"`), &text)
	}
	return text
}

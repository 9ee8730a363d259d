// Package redact is the one filter for secrets. All that a session tells, logs or returns goes through it, and so does the result of a load.
package redact

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Hidden stands in place of a secret.
const Hidden = "(secret)"

// The shortest secrets that are hidden, in bytes. In Plimsoll's own sentences a PIN would take away amounts such as 1000m.
const leastInForeign, leastInOwn = 4, 8

// longestQuote is how much of a long text an error may quote before it cuts it off.
const longestQuote = 200

// Filter hides known secrets, and values whose name says that they are secret. A nil Filter knows none. It is safe for several goroutines.
type Filter struct {
	// forms of the secrets, ascending.
	forms []string
	// also has further secrets; may be nil.
	also *Filter
	pods ofPods
}

// New returns a filter for these secrets.
func New(secrets []string) *Filter { return (*Filter)(nil).With(secrets) }

// With returns a filter that knows these secrets too.
func (f *Filter) With(secrets []string) *Filter {
	var forms []string
	for _, secret := range secrets {
		forms = append(forms, inBase64(secret)...)
		if strings.ContainsAny(secret, `%+\`) { // the file has it as it is sent, and the service decodes it
			fromURL, _ := url.QueryUnescape(secret)
			var fromJSON string
			_ = json.Unmarshal([]byte(`"`+secret+`"`), &fromJSON) // empty if it is none
			forms = append(append(forms, inBase64(fromURL)...), inBase64(fromJSON)...)
		}
		for _, v := range viewsOf(secret) {
			forms = append(forms, v.text)
		}
		if strings.Contains(secret, "\n") { // output shows a key line by line
			for line := range strings.Lines(secret) {
				forms = append(forms, folded(strings.TrimSpace(line)))
			}
		}
	}
	forms = slices.DeleteFunc(forms, func(form string) bool { return len(form) < leastInForeign })
	slices.Sort(forms)
	return &Filter{forms: slices.Compact(forms), also: f}
}

// inBase64 returns the characters that only the secret decides, for each of the three places at which it may begin in a longer text.
func inBase64(secret string) (all []string) {
	if len(secret) < leastInOwn {
		return nil
	}
	for before := range 3 {
		text := base64.RawStdEncoding.EncodeToString(append(make([]byte, before), secret...))
		text = text[(8*before+5)/6 : 8*(before+len(secret))/6]
		all = append(all, folded(text), strings.ReplaceAll(strings.ReplaceAll(text, "+", "-"), "/", "_"))
	}
	return all
}

// Text is for Plimsoll's own sentences, which may quote others.
func (f *Filter) Text(text string) string { return f.hide(text, leastInOwn, false) }

// Foreign is for what a service or another program wrote. It also hides short secrets, the values of AddForeign, and a
// secret that the end of text or of a quote cuts off.
func (f *Filter) Foreign(text string) string { return f.hide(text, leastInForeign, true) }

func (f *Filter) hide(text string, least int, cut bool) string {
	spans := named(text)
	if f != nil && len(text) >= least {
		chain := f.chain(cut)
		for _, v := range viewsOf(text) {
			whole := v.text
			if cut {
				whole = halfEscape.ReplaceAllLiteralString(whole, "")
			}
			for at := range len(v.text) {
				for _, known := range chain {
					if n := known.longestAt(v.text[at:]); n >= least {
						spans = append(spans, span{v.origin(at), v.origin(at + n)})
					}
					if cut && len(whole)-at >= least && known.beginsWith(whole[at:]) {
						spans = append(spans, span{v.origin(at), len(text)})
					}
					if n := strings.IndexAny(v.text[at:min(at+longestQuote, len(v.text))], `"…`); cut && n >= leastInOwn && known.beginsWith(v.text[at:at+n]) {
						spans = append(spans, span{v.origin(at), v.origin(at + n)})
					}
				}
			}
		}
	}
	return replaced(text, spans)
}

// longestAt is the length of the longest form that text begins with; 0: none.
func (f *Filter) longestAt(text string) int {
	for len(text) >= leastInForeign {
		i, found := slices.BinarySearch(f.forms, text)
		if found {
			return len(text)
		}
		if i == 0 {
			break
		}
		before, n := f.forms[i-1], 0 // any form that text begins with, this one begins with too
		for n < len(before) && n < len(text) && before[n] == text[n] {
			n++
		}
		text = text[:n]
	}
	return 0
}

func (f *Filter) beginsWith(text string) bool {
	i, _ := slices.BinarySearch(f.forms, text)
	return i < len(f.forms) && strings.HasPrefix(f.forms[i], text)
}

// span is a part of a text, in bytes.
type span struct{ from, to int }

var (
	// assignment is a value of a query or of a flag, but no template or variable.
	assignment = regexp.MustCompile(`(?:[?&]|--|-D)([\w.%\[\]-]+)=([^&#\s"'{$][^&#\s"']*)`)
	userInfo   = regexp.MustCompile(`://[^/?#\s:@]*:([^/?#\s]+)@`)
)

// named finds the secrets that nobody has declared: by the name of a parameter, or as the password in a URL.
func named(text string) (all []span) {
	if !strings.ContainsAny(text, "=@") {
		return nil
	}
	for _, m := range assignment.FindAllStringSubmatchIndex(text, -1) {
		if name, _ := url.QueryUnescape(text[m[2]:m[3]]); scenarios.NewHeader(name, text[m[4]:m[5]]).Marked {
			all = append(all, span{m[4], m[4] + len(strings.TrimRight(text[m[4]:m[5]], ",:;"))})
		}
	}
	for _, m := range userInfo.FindAllStringSubmatchIndex(text, -1) {
		all = append(all, span{m[2], m[3]})
	}
	return all
}

// replaced hides spans that overlap as one. What is hidden already stays as it is, even if the secret is the word "secret".
func replaced(text string, spans []span) string {
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	var out strings.Builder
	done := 0
	for _, s := range spans {
		if s.to <= done || s.to-s.from <= len(Hidden) && strings.Contains(text[max(s.to-len(Hidden), 0):min(s.from+len(Hidden), len(text))], Hidden) {
			continue
		}
		if s.from >= done {
			out.WriteString(text[done:s.from] + Hidden)
		}
		done = s.to
	}
	return out.String() + text[done:]
}

package redact

import (
	"net/url"
	"regexp"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Learned hides the values of real URLs in what a service wrote. They are many, and may be usual words, so unlike
// secrets they are not looked for in Plimsoll's own sentences.
type Learned map[string]bool

var (
	wordOrNumber = regexp.MustCompile(`[\pL\pN]+`)
	// pathOrQuery is not in HTTP/1.1, nor in i/o.
	pathOrQuery = regexp.MustCompile(`(^|\W)/[^\s"]+|\?[^\s"]+=[^\s"]*`)
)

// LearnedIn knows the words and numbers in the data of these hits.
func LearnedIn(hits []scenarios.Hit) Learned {
	l := Learned{}
	for _, h := range hits {
		for i := 0; h.Data != nil && i < len(h.Data.Rows); i++ {
			for _, cell := range h.Data.Rows[i] {
				unescaped, _ := url.QueryUnescape(cell) // empty if it is not escaped
				for _, word := range wordOrNumber.FindAllString(cell+" "+unescaped, -1) {
					l[word] = len(word) >= leastInForeign
				}
			}
		}
	}
	return l
}

// Hide replaces each path and query, and the values wherever they stand.
func (l Learned) Hide(text string) string {
	return wordOrNumber.ReplaceAllStringFunc(pathOrQuery.ReplaceAllString(text, "$1…"), func(word string) string {
		if l[word] {
			return "…"
		}
		return word
	})
}

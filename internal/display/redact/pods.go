package redact

import (
	"cmp"
	"regexp"
	"strings"
	"sync"
)

// ofPods is what a Filter knows of the Secrets of the tested Pods.
type ofPods struct {
	mu sync.Mutex
	// known is nil without values. unread names a Secret that could not be read, if there is one.
	known  *Filter
	unread string
}

// innerValue finds the values inside a URL, a connection string, or a file of settings.
var innerValue = regexp.MustCompile(`[:=>][ \t]*["']?([^\s"',;&@:<]+)`)

// AddForeign makes Foreign hide the values of a Pod's Secrets, and the values inside them, such as the password of a
// URL. Text does not hide them, because a Secret often holds a host name or an ordinary word. unread names a Secret of
// the Pod that could not be read, and may be empty. f may not be nil.
func (f *Filter) AddForeign(values []string, unread string) {
	var inner []string
	for _, value := range values {
		inner = append(inner, strings.TrimSpace(value))
		for _, m := range innerValue.FindAllStringSubmatch(value, -1) {
			inner = append(inner, m[1])
		}
	}
	f.pods.mu.Lock()
	defer f.pods.mu.Unlock()
	f.pods.known = f.pods.known.With(append(inner, values...))
	f.pods.unread = cmp.Or(f.pods.unread, unread)
}

// Unread names a Secret of a tested Pod that could not be read, so that Foreign can't hide its values. It returns ""
// if there is none.
func (f *Filter) Unread() string {
	if f == nil {
		return ""
	}
	f.pods.mu.Lock()
	defer f.pods.mu.Unlock()
	return f.pods.unread
}

// chain returns f and the filters that it includes. Those with the Secrets of Pods are only for foreign text.
func (f *Filter) chain(foreign bool) (all []*Filter) {
	for ; f != nil; f = f.also {
		all = append(all, f)
		if foreign {
			f.pods.mu.Lock()
			all = append(all, f.pods.known.chain(false)...)
			f.pods.mu.Unlock()
		}
	}
	return all
}

package loadgen

import (
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
)

// hideLearned takes the values of real URLs out of r. A reply may repeat them in any form, or tell more of the same
// user, so only its status stays, and whether it leads to a log-in.
func (r *Result) hideLearned(hits []scenarios.Hit) {
	routes := map[string]string{} // of the hits that have such values
	for _, h := range hits {
		if h.Data != nil {
			routes[h.Name] = h.Route()
		}
	}
	if len(routes) == 0 {
		return
	}
	values := redact.LearnedIn(hits)
	for i := range r.Answers {
		a := &r.Answers[i]
		if routes[a.Hit] == "" {
			continue
		}
		kept := Reply{Status: a.Status, Location: redact.LoginPageIn(a.Got)}
		a.Sent, a.Got = routes[a.Hit], values.Hide(a.Got)
		if a.Replied {
			a.Got = kept.String()
		}
	}
	for outcome, text := range r.Errors {
		r.Errors[outcome] = values.Hide(text)
	}
	delete(r.Errors, UnexpectedStatus) // these are replies, and each kind has its first
	delete(r.Errors, UnexpectedBody)
	for i := range r.Kinds {
		k := &r.Kinds[i]
		k.FirstError = values.Hide(k.FirstError)
		k.RedirectedTo = values.Hide(k.RedirectedTo)
		if k.Unexpected != nil && routes[k.Name] != "" {
			k.Unexpected = &Reply{Status: k.Unexpected.Status, Location: redact.LoginPageIn(k.Unexpected.String())}
		}
	}
}

package loadgen

import (
	"strings"
	"sync"
)

// quotes has what a terminal would show of the unexpected replies of a plan.
type quotes struct {
	mu  sync.Mutex
	all []Quote
}

// quotesOf makes the plan keep its quotes.
func quotesOf(plan *Plan) *quotes {
	q := &quotes{}
	plan.OnReply = func(quote Quote) {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.all = append(q.all, quote)
	}
	return q
}

// of returns the first quote of the hit with this name, or "" if there is none.
func (q *quotes) of(hit string) string {
	for _, quote := range q.all {
		if quote.Hit == hit {
			return quote.Text
		}
	}
	return ""
}

// say reports whether the text of the result, or else a quote, has this part.
func (q *quotes) say(result, part string) bool {
	for _, quote := range q.all {
		result += "\n" + quote.Text
	}
	return strings.Contains(result, part)
}

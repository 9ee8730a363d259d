package recorded

import "slices"

// LeastCalls make a route, a name in its path or a parameter usual. What users do is done again and again, and by
// several of them; an operator's action and a scanner's trick are not.
const LeastCalls = 5

// evidence counts the requests that have something in common.
type evidence struct {
	calls float64
	// client made all of them, unless there were several or it is not known.
	client  string
	several bool
	// anonymous: a client is not known, so several is only a hope.
	anonymous bool
}

func (e *evidence) add(requests ...Request) {
	for _, r := range requests {
		e.several = e.several || r.Client == "" || e.calls > 0 && r.Client != e.client
		e.anonymous = e.anonymous || r.Client == ""
		e.calls, e.client = e.calls+r.Calls, r.Client
	}
}

// lacks is a reason for Route.Unsent; empty if there is enough.
func (e evidence) lacks() string {
	switch {
	case e.calls < LeastCalls:
		return Seldom
	case !e.several:
		return OneClient
	}
	return ""
}

// Without clients, only its share tells a route of users from that of a nightly task. Below /admin it has to be larger.
const leastShare, leastShareOfOperation = 0.001, 0.05

// lacksForRoute is like lacks, for the route with this path among so many calls.
func (e evidence) lacksForRoute(path string, calls float64) string {
	least := leastShare
	if isOperation(path) {
		least = leastShareOfOperation
	}
	if e.anonymous && e.calls < least*calls {
		return Seldom
	}
	return e.lacks()
}

// A log tells clients apart if it has leastClients. One with proxyShare of the requests, to several URLs, is a proxy.
const leastClients, proxyShare = 3, 1.0 / 3

// withoutProxies forgets each client that may stand for many: behind an ingress, all lines have its address.
func withoutProxies(requests []Request) []Request {
	type client struct {
		calls    float64
		target   string
		hasOther bool
	}
	clients, all := map[string]client{}, 0.0
	for _, r := range requests {
		if r.Client == "" {
			continue
		}
		c := clients[r.Client]
		clients[r.Client] = client{c.calls + r.Calls, r.Target, c.hasOther || c.calls > 0 && r.Target != c.target}
		all += r.Calls
	}
	requests = slices.Clone(requests)
	for i, r := range requests {
		c := clients[r.Client]
		if len(clients) < leastClients || c.hasOther && c.calls >= proxyShare*all {
			requests[i].Client = ""
		}
	}
	return requests
}

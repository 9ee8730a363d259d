package recorded

import (
	"regexp"
	"slices"
	"strings"
)

// LeastCalls make a route, a name in its path or a parameter usual. What users do is done again and again, and by
// several of them; an operator's action and a scanner's trick are not.
const LeastCalls = 5

// evidence counts the requests that have something in common.
type evidence struct {
	calls float64
	// client made all of them, unless there were several or it is not known.
	client  string
	several bool
}

func (e *evidence) add(requests ...Request) {
	for _, r := range requests {
		e.several = e.several || r.Client == "" || e.calls > 0 && r.Client != e.client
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

// A log tells clients apart if it has leastClients. One with proxyShare of the requests, to several routes, is a proxy.
const leastClients, proxyShare = 3, 1.0 / 3

// withoutProxies forgets each client that may stand for many: behind an ingress, all lines have its address.
func withoutProxies(requests []Request) []Request {
	type client struct {
		calls    float64
		route    string
		hasOther bool
	}
	clients, all := map[string]client{}, 0.0
	for _, r := range requests {
		if r.Client == "" {
			continue
		}
		c, route := clients[r.Client], shapeOf(r.Target)
		clients[r.Client] = client{c.calls + r.Calls, route, c.hasOther || c.calls > 0 && route != c.route}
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

// usual returns the requests of one route, without those that have something that too few others have.
func usual(requests []Request) []Request {
	seen := map[string]*evidence{}
	particulars := map[string][]string{} // by target
	for _, r := range requests {
		if _, known := particulars[r.Target]; !known {
			particulars[r.Target] = particularsOf(r.Target)
		}
		for _, p := range particulars[r.Target] {
			if seen[p] == nil {
				seen[p] = &evidence{}
			}
			seen[p].add(r)
		}
	}
	unusual := func(p string) bool { return p == anAttack || seen[p].lacks() != "" }
	return slices.DeleteFunc(slices.Clone(requests), func(r Request) bool {
		return slices.ContainsFunc(particulars[r.Target], unusual)
	})
}

// anAttack is a particular that no evidence makes usual.
const anAttack = "attack"

// particularsOf are the parts of a target that need evidence of their own: the name of each parameter, and each
// value that chooses an action or is more than text and numbers.
func particularsOf(target string) (all []string) {
	if looksLikeAttack(target) {
		return []string{anAttack}
	}
	path, query, _ := strings.Cut(target, "?")
	for segment := range strings.SplitSeq(path, "/") {
		if !isPlain(unescapePercent(segment)) {
			all = append(all, "/"+segment)
		}
	}
	for key, value := range parametersOf(query) {
		if value == "" && isID(key) { // as in /logo.png?1712345678
			key = anyID
		}
		all = append(all, "?"+key)
		if actionKey.MatchString(key) || !isPlain(value) {
			all = append(all, "?"+key+"="+value)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

var plainValue = regexp.MustCompile(`^[\pL\pN\pM_.,:@+~*/ -]*=*$`)

func isPlain(value string) bool {
	return plainValue.MatchString(value) && !strings.Contains(value, "//")
}

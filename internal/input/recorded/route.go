package recorded

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Request is what a live workload was asked, by a line of a log or by a series of a metric.
type Request struct {
	// Target is the path with the query. Client is empty if it is not known.
	Method, Target, Client string
	// Status is 0 if it is not known.
	Status int
	// Calls is how many it stands for.
	Calls float64
	// Bytes of the reply; 0: not known.
	Bytes int
}

// Failed is true if the workload refused it, or gave no reply.
func (r Request) Failed() bool { return r.Status == noReply || r.Status >= 400 }

// IsRedirect is false for 304, which stands for a reply of 200.
func IsRedirect(status int) bool { return status/100 == 3 && status != http.StatusNotModified }

// Route is one kind of call to a live workload.
type Route struct {
	// Path has {id} or the like in place of values.
	Method, Path string
	// Share of all calls, 0–1. Unusual is the share of those that are left out for their query or their values.
	Share, Unusual float64
	// Targets are real paths with their queries, and Statuses what they may be answered with besides 2xx.
	Targets  []string
	Statuses []int
	// LeastBytes is the smallest logged size of a reply with 200; 0: not known.
	LeastBytes int
	// Redirects is true if most calls got a redirect. Targets are then only those, and else only the others.
	Redirects bool
	// Unsent says why a test does not send it; empty: it does.
	Unsent string
	// Name is that of its hit, once NameRoutes has given it one.
	Name string
}

// Reasons for Route.Unsent.
const (
	Seldom    = "it was seen only a few times"
	OneClient = "only one client asks for it"
	Writes    = "only GET and HEAD are sent"
	Streams   = "it opens a stream"
	IsAction  = "it looks like an action"
	IsAttack  = "it looks like an attack"
	OddValues = "its values are unusual"
)

// Proven is false if too little was seen of r to know that Path is a route, and holds no value.
func (r Route) Proven() bool { return r.Unsent != Seldom && r.Unsent != OneClient }

// RoutesOf groups the requests that succeeded, of so many calls in all. The busiest route comes first.
func RoutesOf(requests []Request, calls float64) (routes []Route) {
	requests = withoutProxies(slices.DeleteFunc(slices.Clone(requests), Request.Failed))
	pages := pagesOf(requests)
	joinNames(pages)
	// The requests of a route may be left out for several reasons, and each reason has a route of its own.
	type group struct{ page, refusal string }
	groups, paths := map[group][]Request{}, map[string]string{}
	for _, p := range pages {
		key := p.key()
		paths[key] = withoutValues(p.segments)
		refusals := map[Request]string{}
		for _, r := range p.requests {
			asked := Request{Method: r.Method, Target: r.Target, Status: r.Status}
			if _, known := refusals[asked]; !known {
				refusals[asked] = Refusal(asked)
			}
			g := group{key, refusals[asked]}
			groups[g] = append(groups[g], r)
		}
	}
	for g, alike := range groups {
		routes = append(routes, routeOf(paths[g.page], alike, g.refusal, calls))
	}
	SortRoutes(routes)
	return routes
}

// SortRoutes puts the busiest first.
func SortRoutes(routes []Route) {
	slices.SortStableFunc(routes, func(a, b Route) int {
		return cmp.Or(cmp.Compare(b.Share, a.Share), cmp.Compare(a.Method, b.Method), cmp.Compare(a.Path, b.Path),
			cmp.Compare(a.Unsent, b.Unsent))
	})
}

func pagesOf(requests []Request) (pages []*page) {
	byKey, byPath := map[string]*page{}, map[[2]string]*page{}
	for _, r := range requests {
		path, _, _ := strings.Cut(r.Target, "?")
		p := byPath[[2]string{r.Method, path}]
		if p == nil {
			made := &page{method: r.Method, segments: segmentsOf(path)}
			if p = byKey[made.key()]; p == nil {
				p, byKey[made.key()], pages = made, made, append(pages, made)
			}
			byPath[[2]string{r.Method, path}] = p
		}
		p.requests = append(p.requests, r)
	}
	return pages
}

func routeOf(path string, requests []Request, refusal string, calls float64) Route {
	var all, kept evidence
	all.add(requests...)
	r := Route{Method: requests[0].Method, Path: path, Share: all.calls / calls}
	r.Unsent = cmp.Or(all.lacksForRoute(path, calls), refusal)
	if r.Unsent != "" {
		return r
	}
	sent := usual(requests)
	kept.add(sent...)
	switch {
	case kept.lacks() == "":
		r.Share, r.Unusual = kept.calls/calls, (all.calls-kept.calls)/calls
		r.take(sent)
	case slices.ContainsFunc(requests, func(r Request) bool { return !looksLikeAttack(r.Target) }):
		r.Unsent = OddValues
	default:
		r.Unsent = IsAttack
	}
	return r
}

// take sets the targets and what they are answered with. A page whose visitors are sometimes sent to a log-in must not
// pass a test by sending all of them there.
func (r *Route) take(requests []Request) {
	var all, redirected float64
	for _, one := range requests {
		all += one.Calls
		if IsRedirect(one.Status) {
			redirected += one.Calls
		}
	}
	r.Redirects = 2*redirected > all
	requests = slices.DeleteFunc(requests, func(one Request) bool { return IsRedirect(one.Status) != r.Redirects })
	for _, one := range requests {
		if one.Status >= http.StatusOK {
			r.Statuses = lists.AppendNew(r.Statuses, one.Status)
		}
		if one.Status == http.StatusOK && one.Method == http.MethodGet && one.Bytes > 0 {
			r.LeastBytes = min(cmp.Or(r.LeastBytes, one.Bytes), one.Bytes)
		}
	}
	r.Targets = FewTargets(lists.Map(requests, func(one Request) string { return one.Target }))
	slices.Reverse(r.Targets) // the newest are the likeliest to exist
}

// FewTargets keeps as many as a data file needs, in their order. Each keeps its share.
func FewTargets(targets []string) []string {
	if len(targets) == 0 {
		return nil
	}
	s := sample{}
	for i, target := range targets {
		s.rows = append(s.rows, row{target: target, order: int64(i), draw: float64(i)})
	}
	return lists.Map(s.chosen(), func(r row) string { return r.target })
}

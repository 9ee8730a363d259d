package traffic

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
)

// mostPatterns of a metric are matched with the logs.
const mostPatterns = 200

const noRealPath = "no log has a real path for it"

// routesOf a metric lack the calls that failed. Only routes without parameters have a target.
func routesOf(mix production.Mix) []recorded.Route {
	var calls float64
	for _, m := range mix {
		for _, n := range m.Statuses {
			calls += n
		}
	}
	var patterns []recorded.Route
	var requests []recorded.Request
	for _, m := range mix {
		m.Path = strings.TrimSuffix(m.Path, "(.:format)") // Rails
		if !m.Plain() {
			if m.Succeeded() > 0 {
				patterns = append(patterns, patternOf(m, calls))
			}
			continue
		}
		path, _ := recorded.WithoutSecrets(m.Path, nil) // a label may hold the real path
		for status, n := range m.Statuses {
			requests = append(requests, recorded.Request{Method: m.Method, Target: path, Status: status, Calls: n})
		}
	}
	slices.SortFunc(requests, func(a, b recorded.Request) int { // so that the same metrics give the same files
		return cmp.Or(cmp.Compare(a.Calls, b.Calls), cmp.Compare(a.Target, b.Target), cmp.Compare(a.Status, b.Status))
	})
	all := append(recorded.RoutesOf(requests, calls), patterns...)
	recorded.SortRoutes(all)
	return all
}

// parameter is a part of a segment that a router fills.
var parameter = regexp.MustCompile(`\{[^/]*\}|<[^/]*>|\[[^/]*\]|^:\w+\??|\*+\w*|#val`)

func patternOf(m production.Route, calls float64) recorded.Route {
	segments := strings.Split(m.Path, "/")
	for i, s := range segments {
		if !recorded.IsWords(parameter.ReplaceAllLiteralString(s, "")) { // a real path with unusual characters
			segments[i] = "{id}"
		}
	}
	path := cmp.Or(strings.Join(segments, "/"), "(no route)")
	refusal := recorded.Refusal(recorded.Request{Method: m.Method, Target: literalOf(path)})
	r := recorded.Route{Method: m.Method, Path: path, Share: m.Succeeded() / calls, Unsent: cmp.Or(refusal, noRealPath)}
	if m.Succeeded() < recorded.LeastCalls {
		r.Unsent = recorded.Seldom
	}
	return r
}

// literalOf is a pattern without its parameters.
func literalOf(pattern string) string {
	return strings.Join(lists.Map(strings.Split(pattern, "/"), func(segment string) string {
		return parameter.ReplaceAllLiteralString(segment, "")
	}), "/")
}

// join gives each route of the metrics the logged paths that belong to it. fits is false if most belong to none, as
// under a context path. A pattern vouches for no path: the logs alone decide which are usual.
func join(counted, logged []recorded.Route) (all []recorded.Route, fits bool) {
	find, placed := finderOf(counted), 0.0
	// parts of the logged routes, and why others are not sent, by the index of the counted route.
	parts, refusals := map[int][]recorded.Route{}, map[int]string{}
	for _, l := range logged {
		if l.Unsent == recorded.Writes || l.Unsent == recorded.OneClient { // a metric may know neither
			refusals[find(l.Method, l.Path)] = l.Unsent
		}
		targets := map[int][]string{}
		for _, target := range l.Targets {
			at := find(l.Method, target)
			targets[at] = append(targets[at], target)
		}
		for at, some := range targets {
			part := l
			part.Targets, part.Share = some, l.Share*float64(len(some))/float64(len(l.Targets))
			parts[at] = append(parts[at], part)
			if at < 0 {
				placed -= part.Share
			} else {
				placed += part.Share
			}
		}
	}
	for i, r := range counted {
		switch {
		case r.Unsent != "" && r.Unsent != noRealPath:
			all = append(all, r)
		case len(parts[i]) == 0:
			r.Unsent = cmp.Or(refusals[i], r.Unsent)
			all = append(all, r)
		case r.Path != "/" && strings.Trim(literalOf(r.Path), "/") == "": // such as /** or /{controller}/{action}
			all = append(all, sharing(parts[i], r.Share)...)
		default:
			all = append(all, withParts(r, parts[i]))
		}
	}
	return all, placed >= 0
}

// sharing scales the shares of routes to this sum.
func sharing(routes []recorded.Route, sum float64) []recorded.Route {
	factor := sum / shareOf(routes)
	return lists.Map(routes, func(r recorded.Route) recorded.Route {
		r.Share *= factor
		return r
	})
}

func shareOf(routes []recorded.Route) float64 {
	return lists.Sum(routes, func(r recorded.Route) float64 { return r.Share })
}

// withParts gives r the targets of the parts that are asked and answered as the busiest is.
func withParts(r recorded.Route, parts []recorded.Route) recorded.Route {
	recorded.SortRoutes(parts)
	r.Method, r.Redirects, r.Unsent = parts[0].Method, parts[0].Redirects, ""
	r.Targets, r.Statuses, r.LeastBytes = nil, nil, parts[0].LeastBytes
	for _, part := range parts {
		if part.Method == r.Method && part.Redirects == r.Redirects {
			r.Targets, r.Statuses = append(r.Targets, part.Targets...), lists.AppendNew(r.Statuses, part.Statuses...)
			r.LeastBytes = min(r.LeastBytes, part.LeastBytes)
		}
	}
	r.Targets = recorded.FewTargets(r.Targets)
	return r
}

// guessMethods makes a GET of each route that is sent without a known method, and counts them.
func guessMethods(routes []recorded.Route) (guessed int) {
	for i, r := range routes {
		if r.Unsent == "" && r.Method == "" {
			routes[i].Method = http.MethodGet
			guessed++
		}
	}
	return guessed
}

// finderOf returns the index of the most specific route of a request, or -1.
func finderOf(routes []recorded.Route) func(method, target string) int {
	type pattern struct {
		at, literal int
		matches     func(method, path string) bool
	}
	var patterns []pattern
	plain := map[string]int{} // counts from 1
	for i, r := range routes {
		m := production.Route{Method: r.Method, Path: r.Path}
		if key := r.Method + strings.ToLower(r.Path); m.Plain() {
			plain[key] = cmp.Or(plain[key], i+1)
		} else if len(patterns) < mostPatterns {
			patterns = append(patterns, pattern{i, m.Literal(), m.Matcher()})
		}
	}
	slices.SortStableFunc(patterns, func(a, b pattern) int { return b.literal - a.literal })
	return func(method, target string) int {
		path, _, _ := strings.Cut(strings.ToLower(target), "?")
		if n := cmp.Or(plain[method+path], plain[path]); n > 0 {
			return n - 1
		}
		if p, found := lists.Find(patterns, func(p pattern) bool { return p.matches(method, target) }); found {
			return p.at
		}
		return -1
	}
}

package traffic

import (
	"cmp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/production"
)

// mostPatterns of a metric are matched with the logs, and a route has mostTargets.
const mostPatterns, mostTargets = 200, 1000

// join gives each route of the metrics the logged paths that belong to it. fits is false if most belong to none, as under a context path.
func join(mix production.Mix, logged []recorded.Route) (all []recorded.Route, fits bool) {
	for _, m := range mix {
		path, _ := recorded.WithoutSecrets(m.Path, nil) // a label may hold the real path
		all = append(all, recorded.Route{Method: m.Method, Path: cmp.Or(path, "(no route)"), Share: m.Share})
	}
	find, placed := finderOf(mix), 0.0
	for _, l := range logged {
		if at := find(l.Method, l.Path); at >= 0 && l.Unsent == recorded.Writes { // a metric may name no method
			all[at].Unsent = recorded.Writes
		}
		for _, target := range l.Targets {
			share := l.Share / float64(len(l.Targets))
			at := find(l.Method, target)
			if at < 0 {
				placed -= share
				continue
			}
			r := &all[at]
			r.Targets, r.Statuses = append(r.Targets, target), slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Statuses, l.Statuses))))
			placed += share
		}
	}
	for i := range all {
		r := &all[i]
		switch method := cmp.Or(r.Method, "GET"); {
		case method != "GET" && method != "HEAD", r.Unsent != "" && len(r.Targets) == 0:
			r.Unsent = recorded.Writes
		case recorded.LooksLikeAction(r.Path):
			r.Unsent = recorded.IsAction
		case len(r.Targets) > 0:
			r.Method, r.Unsent = method, ""
		case mix[i].Plain():
			r.Method, r.Targets = method, []string{r.Path}
		default:
			r.Unsent = "no log has a real path for it"
		}
	}
	return all, placed >= 0
}

// finderOf returns the index of the most specific route of a request, or -1.
func finderOf(mix production.Mix) func(method, target string) int {
	plain := map[string]int{}
	var patterns []int
	matches := map[int]func(method, path string) bool{}
	for i, m := range mix {
		if m.Plain() {
			plain[m.Method+m.Path] = i + 1
		} else if m.Path != "" && len(patterns) < mostPatterns {
			patterns, matches[i] = append(patterns, i), m.Matcher()
		}
	}
	slices.SortStableFunc(patterns, func(i, j int) int { return mix[j].Literal() - mix[i].Literal() })
	return func(method, target string) int {
		path, _, _ := strings.Cut(target, "?")
		if n := cmp.Or(plain[method+path], plain[path]); n > 0 {
			return n - 1
		}
		if at := slices.IndexFunc(patterns, func(i int) bool { return matches[i](method, target) }); at >= 0 {
			return patterns[at]
		}
		return -1
	}
}

// joinRarest makes one route of the GETs beyond mostSent: a label with real paths has thousands.
func joinRarest(routes []recorded.Route) []recorded.Route {
	if len(routes) <= mostSent {
		return routes
	}
	rest := recorded.Route{Method: "GET", Path: "/{rarest}"}
	for _, r := range routes[mostSent:] {
		if r.Unsent == "" && r.Method == rest.Method {
			rest.Share, rest.Targets = rest.Share+r.Share, append(rest.Targets, r.Targets[0])
			rest.Statuses = slices.Compact(slices.Sorted(slices.Values(slices.Concat(rest.Statuses, r.Statuses))))
		}
	}
	if rest.Targets = rest.Targets[:min(len(rest.Targets), mostTargets)]; rest.Share == 0 {
		return routes[:mostSent]
	}
	return append(routes[:mostSent], rest)
}

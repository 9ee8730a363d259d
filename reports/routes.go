package reports

import (
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	// namedRoutes is how many routes the comment names before it counts the rest.
	namedRoutes = 6
	// longestRoute is in characters.
	longestRoute = 60
)

// routesLine returns one sentence that names the routes that got traffic, so that a green result claims nothing about
// other routes. It returns "" if no trial has counted the hits of a route. The sentence is not escaped.
func routesLine(r Run) string {
	wasSent := map[string]bool{}
	for _, t := range r.Trials {
		if load := t.Observation.Load; load != nil {
			for _, kind := range load.Kinds {
				wasSent[kind.Name] = wasSent[kind.Name] || kind.Hits+kind.ExtraHits > 0
			}
		}
	}
	var routes []string
	for _, hit := range r.File.Traffic.Hits {
		if wasSent[hit.Name] && r.File.Traffic.Queue == nil {
			routes = lists.AppendNew(routes, shortRoute(hit.Route()))
		}
	}
	if len(routes) == 0 {
		return ""
	}
	return "Only these routes got traffic: " + units.FirstOf(routes, namedRoutes) + "."
}

// routeOf returns the method and the path of the HTTP request with that name. It adds the name if another request has
// the same route, and returns only the name for a message or for the requests of another load tool.
func routeOf(r Run, name string) string {
	hits := r.File.Traffic.Hits
	hit, found := lists.Find(hits, func(h scenarios.Hit) bool { return h.Name == name })
	if !found || hit.Path == "" || r.File.Traffic.Queue != nil {
		return name
	}
	route := shortRoute(hit.Route())
	if lists.Count(hits, func(h scenarios.Hit) bool { return shortRoute(h.Route()) == route }) > 1 {
		return route + " (" + name + ")"
	}
	return route
}

// shortRoute returns a route without its query, which may hold the data of users, and cut to longestRoute.
func shortRoute(route string) string {
	route, _, _ = strings.Cut(route, "?")
	if letters := []rune(route); len(letters) > longestRoute {
		return string(letters[:longestRoute]) + "…"
	}
	return route
}

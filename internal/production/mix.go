package production

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Route is one kind of hit in production.
type Route struct {
	// Method is empty if the metric has none. Path is as the metric has it, such as /orders/{id}; empty for hits without a route.
	Method, Path string
	// Share of all hits, 0–1.
	Share float64
	// Statuses counts its hits by their status of HTTP, or under 0 if that is not known.
	Statuses map[int]float64
}

// Mix are the routes, the busiest first.
type Mix []Route

// Mix reads the shares of the routes, without probes and scrapes. It is nil if the metric has no routes.
func (r *Reader) Mix(ctx context.Context) (Mix, error) {
	s := r.source
	s.counter = cmp.Or(s.routeCounter, s.counter)
	label, err := r.routeLabel(ctx, s)
	if label == "" {
		return nil, err
	}
	span := prometheus.Last(r.span.To.Sub(r.span.From), r.span.To, r.span.Step)
	if span.Len() > 1000 && s.query == "" { // the user's query has a window of its own
		span = prometheus.Last(span.To.Sub(span.From), span.To, 12*span.Step)
	}
	by := lists.AppendNew([]string{label, s.method}, lists.Map(s.statuses, func(s status) string { return s.label })...)
	all, err := r.history(ctx, s.RateQuery(Window(span.Step), by...), span)
	if err != nil {
		return nil, err
	}
	counts := map[Series]float64{}
	for _, series := range all {
		one := seriesOf(series.Labels[s.method], label, series.Labels)
		for _, v := range series.Values {
			if v > 0 {
				counts[one] += v * span.Step.Seconds()
			}
		}
	}
	return MixOf(counts, r.Probes), nil
}

// MixOf leaves out probes and scrapes. It is nil if no route has a path.
func MixOf(counts map[Series]float64, probes []string) Mix {
	var mix Mix
	places := map[Series]int{}
	for series, n := range counts {
		if series.Monitoring(probes) {
			continue
		}
		route := Series{Method: series.Method, Path: series.Path}
		if _, known := places[route]; !known {
			places[route] = len(mix)
			mix = append(mix, Route{Method: route.Method, Path: route.Path, Statuses: map[int]float64{}})
		}
		mix[places[route]].Share += n
		mix[places[route]].Statuses[series.Status] += n
	}
	if !slices.ContainsFunc(mix, func(r Route) bool { return r.Path != "" }) {
		return nil
	}
	slices.SortFunc(mix, func(a, b Route) int {
		return cmp.Or(cmp.Compare(b.Share, a.Share), cmp.Compare(a.String(), b.String()))
	})
	total := lists.Sum(mix, func(r Route) float64 { return r.Share })
	for i := range mix {
		mix[i].Share /= total
	}
	return mix
}

// routeLabel is "" if the source has none. Of several, the first that holds a path counts: "endpoint" also names the port of a scrape.
func (r *Reader) routeLabel(ctx context.Context, s Source) (string, error) {
	if len(s.routes) == 1 {
		return s.routes[0], nil
	}
	for _, label := range s.routes {
		has, err := s.has(ctx, r.history, prometheus.Matches(label, ".*/.*"), r.span)
		if err != nil {
			return "", err
		}
		if has {
			return label, nil
		}
	}
	return "", nil
}

func (r Route) String() string {
	return strings.TrimSpace(r.Method + " " + cmp.Or(r.Path, "(no route)"))
}

// name is one that a hit may have: get-orders-id.
func (r Route) name() string {
	name := strings.Trim(notInName.ReplaceAllString(strings.ToLower(r.String()), "-"), "-")
	return cmp.Or(name[:min(len(name), 58)], "root")
}

var (
	notInName = regexp.MustCompile(`[^a-z0-9]+`)
	// plainPath has none of the ways in which frameworks write a parameter: {id}, :id, <int:id>, [id], *, or a regular expression.
	plainPath = regexp.MustCompile(`^/[\pL\pN/._~@,=-]*$`)
)

// Plain is true if its path can be sent as it is.
func (r Route) Plain() bool { return plainPath.MatchString(r.Path) }

// Succeeded counts its hits that are not known to have failed.
func (r Route) Succeeded() (hits float64) {
	for status, n := range r.Statuses {
		if status < 400 {
			hits += n
		}
	}
	return hits
}

// lacks says what a route needs before it can be sent; empty: nothing.
func (r Route) lacks() string {
	switch {
	case !strings.HasPrefix(r.Path, "/"):
		return "needs a path"
	case r.Succeeded() == 0:
		return "always fails in production"
	case r.Method != "" && r.Method != "GET" && r.Method != "HEAD":
		return "may write, and needs a body"
	case !r.Plain():
		return "needs values"
	}
	return ""
}

// mostRoutes of a file, and of those that are named as missing.
const mostRoutes = 50

// Hits are the entries of traffic.hits, as YAML, and the share of production's hits that they cover. Routes that can't be sent as they
// are stand in comments, and missing names them.
func (m Mix) Hits() (hits string, covered float64, missing []string) {
	var sent, left strings.Builder
	names := map[string]bool{}
	for _, r := range m[:min(len(m), mostRoutes)] {
		name := r.name()
		for n := 2; names[name]; n++ {
			name = fmt.Sprintf("%s-%d", r.name(), n)
		}
		names[name] = true
		entry := fmt.Sprintf("- {name: %q, method: %q, path: %q, weight: %d}", name, cmp.Or(r.Method, "GET"), r.Path, max(1, int(math.Round(1000*r.Share))))
		if why := r.lacks(); why != "" {
			fmt.Fprintf(&left, "    # %s of the requests; %s:\n    # %s\n", units.Percent(r.Share), why, entry)
			missing = append(missing, fmt.Sprintf("%s (%s) %s", strconv.Quote(r.String()), units.Percent(r.Share), why))
			continue
		}
		fmt.Fprintf(&sent, "    %s\n", entry)
		covered += r.Share
	}
	return sent.String() + left.String(), min(math.Round(covered*1e6)/1e6, 1), missing
}

var parameter = regexp.MustCompile(`\(\.:format\)|#val|\{[^/]*\}|<[^/]*>|\[[^/]*\]|:[^/]+|\*+\w*`)

// Matcher tells whether a request goes to the route. Its path may have a query. ASP.NET and Express
// ignore case.
func (r Route) Matcher() func(method, path string) bool {
	required := optionalEnd.ReplaceAllLiteralString(r.Path, "")
	parts := parameter.Split(required, -1)
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	rest := fmt.Sprintf(`(/[^/]*){0,%d}(\?|$)`, strings.Count(r.Path[len(required):], "/"))
	if len(parts) > 1 && wildEnd.MatchString(r.Path) {
		rest = ""
	}
	shape, err := regexp.Compile("(?i)^" + strings.Join(parts, "[^/]*") + rest)
	return func(method, path string) bool {
		return err == nil && (r.Method == "" || r.Method == method) && shape.MatchString(path)
	}
}

// Literal counts the characters of its path that are no parameter.
func (r Route) Literal() int { return len(parameter.ReplaceAllLiteralString(r.Path, "")) }

var (
	// wildEnd takes all that follows, as in /static/**, /static/*filepath, /{**rest}, /{rest...} or /<path:rest>.
	wildEnd = regexp.MustCompile(`/(\*+\w*|\{\*+\w*\}|\{\w+(\.\.\.|:path)\}|<path:\w+>)$`)
	// optionalEnd may be left out, as in /{action=Index}/{id?} or /:id?.
	optionalEnd = regexp.MustCompile(`(/(\{[\w:]+(\?|=\w*)\}|:\w+\?))+$`)
)

// Covered is the share of production's hits whose routes some of these hits go to.
func (m Mix) Covered(hits []scenarios.Hit) (share float64) {
	for _, r := range m {
		if matches := r.Matcher(); slices.ContainsFunc(hits, func(h scenarios.Hit) bool { return matches(cmp.Or(h.Method, "GET"), h.Path) }) {
			share += r.Share
		}
	}
	return min(math.Round(share*1e6)/1e6, 1)
}

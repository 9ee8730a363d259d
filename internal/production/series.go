package production

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
)

// Series is what the labels of a counter say of its hits.
type Series struct {
	// Method and Path are as in Route. Status is 0 if it is not known, and 200 for "2xx".
	Method, Path string
	Status       int
}

// The labels in which libraries have the route and the status.
// Prometheus puts exported_ before one that its target has too.
var (
	routeLabels  = []string{"route", "http_route", "path", "handler", "uri", "endpoint", "exported_endpoint"}
	statusLabels = []string{"code", "status", "status_code", "statusCode", "http_status", "http_status_code",
		"http_response_status_code", "response_code"}
)

// SeriesIn has no path unless a usual label holds one.
func SeriesIn(labels map[string]string) Series {
	method := cmp.Or(labels["method"], labels["http_request_method"], labels["http_method"], labels["request_method"])
	for _, label := range slices.Concat(routeLabels, []string{"rt_route", "request_operation", "url", "url_rule"}) {
		if s := seriesOf(method, label, labels); strings.HasPrefix(s.Path, "/") {
			return s
		}
	}
	return seriesOf(method, "", labels)
}

var (
	// withMethod are Linkerd's names, and Go's patterns.
	withMethod = regexp.MustCompile(`^([A-Z]+) (/.*|\w+/.*)$`)
	// relative are the routes of ASP.NET, Django and Laravel, such as api/items/{id}.
	relative    = regexp.MustCompile(`^[\w{<][^\s/]*/([^\s/]\S*)?$`)
	statusShape = regexp.MustCompile(`^[1-5]\d\d$`)
)

// seriesOf takes the path from this label.
func seriesOf(method, label string, labels map[string]string) Series {
	path := labels[label]
	if parts := withMethod.FindStringSubmatch(path); parts != nil {
		method, path = parts[1], parts[2]
	}
	switch {
	case label == "uri" && path == "root": // Micrometer
		path = "/"
	case label == "http_route" && isRelativeRoute(path), relative.MatchString(path):
		path = "/" + path
	}
	s := Series{Method: strings.ToUpper(method), Path: path}
	for _, label := range statusLabels {
		if text := strings.Replace(strings.ToLower(labels[label]), "xx", "00", 1); statusShape.MatchString(text) {
			s.Status, _ = strconv.Atoi(text) // it has three digits
			break
		}
	}
	return s
}

// isRelativeRoute is for a label that holds only routes, so that even one word is a path.
func isRelativeRoute(text string) bool {
	noRoute := slices.Contains([]string{"", "unknown", "unmatched", "none"}, strings.ToLower(text))
	return !noRoute && !strings.HasPrefix(text, "/") && !strings.Contains(text, " ")
}

// Monitoring is true for a scrape, and for one of these probes.
func (s Series) Monitoring(probes []string) bool {
	return s.Path != "" && recorded.Monitoring(s.Path, probes)
}

// RepeatedBy is the label for each of whose values this metric counts the same hit once more; empty: it has none.
// Caddy counts a hit in every handler that it passes.
func RepeatedBy(metric string) string {
	if strings.HasPrefix(metric, "caddy_http_") {
		return "handler"
	}
	return ""
}

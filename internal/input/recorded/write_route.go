package recorded

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// NameRoutes names the routes that are sent.
func NameRoutes(routes []Route) {
	taken := map[string]bool{}
	for i, r := range routes {
		if r.Unsent == "" {
			k := kind{method: r.Method, name: strings.TrimPrefix(r.Method+" ", "GET ") + r.Path}
			routes[i].Name = k.hitName(taken)
		}
	}
}

// Hit is r as an entry of traffic.hits. The entry has only what r.Path has. All else is in its data file, if it needs
// one, whose name begins with prefix.
func (r Route) Hit(prefix string) (entry string, files map[string][]byte) {
	targets := r.Targets
	if !slices.ContainsFunc(targets, func(t string) bool { return t != targets[0] }) {
		targets = targets[:1]
	}
	h := hit{file: &Written{Files: map[string][]byte{}}}
	for i, target := range targets {
		h.rows = append(h.rows, row{target: target, order: int64(i + 1)})
	}
	lines := []string{"- name: " + scenarios.NameText(r.Name), "weight: " + short(max(0.01, 100*r.Share)),
		"method: " + r.Method, "path: " + strconv.Quote(h.pathOf(r.Path))}
	if len(h.columns) > 0 {
		lines = append(lines, "data: "+h.addFile(prefix+"-"+r.Name+".csv", h.csv()))
	}
	if expected := (&kind{statuses: r.Statuses}).expected(); expected != "" {
		lines = append(lines, "expect: "+expected)
	}
	return "    " + strings.Join(lines, "\n      ") + "\n", h.file.Files
}

// pathOf is the template for the rows of a route. It adds a column for each part that the route does not spell out.
func (h *hit) pathOf(route string) string {
	segmentsIn := func(r row) []string {
		path, _, _ := strings.Cut(r.target, "?")
		return strings.Split(path, "/")
	}
	spelt, rows := strings.Split(route, "/"), lists.Map(h.rows, segmentsIn)
	depth := len(spelt)
	for _, segments := range rows {
		depth = min(depth, len(segments))
	}
	// Under a wildcard, paths differ in length. One column then has their ends.
	uneven := slices.ContainsFunc(rows, func(segments []string) bool { return len(segments) != depth })
	template := ""
	for i := 1; i < depth; i++ {
		differs := slices.ContainsFunc(rows, func(s []string) bool { return !strings.EqualFold(s[i], spelt[i]) })
		switch {
		case uneven && i == depth-1:
			rest := func(r row) string { return strings.SplitN(r.target, "/", depth)[i] }
			return template + "/{{." + h.addColumn("path", rest) + "}}"
		case differs:
			value := func(r row) string { return segmentsIn(r)[i] }
			template += "/{{." + h.addColumn(columnFor(spelt[i]), value) + "}}"
		default:
			template += "/" + scenarios.Literal(rows[0][i])
		}
	}
	query := func(r row) string { return r.target[strings.IndexByte(r.target+"?", '?'):] }
	if slices.ContainsFunc(h.rows, func(r row) bool { return query(r) != "" }) {
		template += "{{." + h.addColumn("query", query) + "}}"
	}
	return template
}

// parameterName is in {id}, {id:int}, :id and <int:id>.
var parameterName = regexp.MustCompile(`(?:<\w+:|[{:<\[*])([A-Za-z]\w*)`)

func columnFor(segment string) string {
	found := parameterName.FindStringSubmatch(segment)
	if found == nil || slices.Contains([]string{scenarios.HitNumber, "query"}, found[1]) {
		return "value"
	}
	return found[1]
}

package recorded

import (
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// mostSegments of a route get a column each. A longer path is one value.
const mostSegments = 50

// path returns the template for the targets of the rows. It adds a column for each part that the route does not spell
// out, and one for the query.
func (h *hit) path() string {
	spelt := strings.Split(h.kind.shape, "/")
	if h.kind.shape == "" || len(spelt) > mostSegments {
		return "/" + h.column("path", func(r row) string { return r.target[1:] })
	}
	rows := lists.Map(h.rows, segmentsIn)
	depth := len(spelt)
	for _, segments := range rows {
		depth = min(depth, len(segments))
	}
	// Under a wildcard, paths differ in length. One column then has their ends.
	uneven := slices.ContainsFunc(rows, func(segments []string) bool { return len(segments) != depth })
	template := ""
	for i := 1; i < depth; i++ {
		spread, isSpread := h.kind.operation.spreadIn(spelt[i])
		differs := slices.ContainsFunc(rows, func(s []string) bool { return !strings.EqualFold(s[i], spelt[i]) })
		switch {
		case uneven && i == depth-1:
			rest := func(r row) string { return strings.SplitN(r.target, "/", depth)[i] }
			return template + "/" + h.column("path", rest)
		case isSpread:
			template += "/" + spread
		case differs:
			template += "/" + h.column(columnFor(spelt[i]), func(r row) string { return segmentsIn(r)[i] })
		default:
			template += "/" + literal(rows[0][i])
		}
	}
	return template + h.query()
}

// query returns the template for the queries of the rows, with its question mark. It is "" if they have none.
func (h *hit) query() string {
	query := func(r row) string { return r.target[strings.IndexByte(r.target+"?", '?'):] }
	template, joint := "", "?"
	if slices.ContainsFunc(h.rows, func(r row) bool { return query(r) != "" }) {
		template, joint = h.column("query", query), "&"
	}
	if o := h.kind.operation; o != nil && len(o.inQuery) > 0 {
		template += joint + strings.Join(o.inQuery, "&")
	}
	return template
}

// segmentsIn returns the segments of the row's path. The first one is empty.
func segmentsIn(r row) []string {
	path, _, _ := strings.Cut(r.target, "?")
	return strings.Split(path, "/")
}

// literal returns the template for a part of a path. A brace at its end is escaped, so that an action may follow.
func literal(text string) string {
	template := scenarios.Literal(text)
	if start, has := strings.CutSuffix(template, "{"); has {
		return start + "%7B"
	}
	return template
}

// parameterName is in {id}, {id:int}, :id and <int:id>.
var parameterName = regexp.MustCompile(`(?:<\w+:|[{:<\[*])([A-Za-z]\w*)`)

// columnFor returns the name of the column for a segment of a route.
func columnFor(segment string) string {
	found := parameterName.FindStringSubmatch(segment)
	if found == nil || slices.Contains([]string{scenarios.HitNumber, "query"}, found[1]) {
		return "value"
	}
	return found[1]
}

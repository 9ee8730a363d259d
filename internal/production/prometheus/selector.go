package prometheus

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/VictoriaMetrics/metricsql"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// unquoted is a matcher as people type it in a shell: cluster=prod.
var unquoted = regexp.MustCompile(`^\s*(\w+)\s*(=~|!~|!=|=)\s*([^"'\x60=~\s][^"'\x60]*?)\s*$`)

// parseMatchers reads a="b",c=~"d", with or without braces, and a=b,c=d. An empty text has none.
func parseMatchers(text string) ([]metricsql.LabelFilter, error) {
	inner := strings.TrimSpace(text)
	if strings.HasPrefix(inner, "{") {
		inner = strings.TrimSuffix(inner[1:], "}")
	}
	if strings.TrimSpace(inner) == "" {
		return nil, nil
	}
	if !strings.ContainsAny(inner, "\"'`") {
		parts := strings.Split(inner, ",")
		for i, part := range parts {
			if m := unquoted.FindStringSubmatch(part); m != nil {
				parts[i] = fmt.Sprintf("%s%s%q", m[1], m[2], m[3])
			}
		}
		inner = strings.Join(parts, ",")
	}
	parsed, _ := metricsql.Parse("{" + inner + "}") // its errors are about braces that the user did not write
	if m, ok := parsed.(*metricsql.MetricExpr); ok && len(m.LabelFilterss) == 1 && !names(m.LabelFilterss[0], "__name__") {
		return m.LabelFilterss[0], nil
	}
	return nil, fmt.Errorf(`%q given; write label matchers, like cluster=prod or 'cluster="prod",region=~"eu-.*"'`, text)
}

func names(matchers []metricsql.LabelFilter, label string) bool {
	return slices.ContainsFunc(matchers, func(m metricsql.LabelFilter) bool { return m.Label == label })
}

// Matchers checks the user's label matchers, and returns them as they are written between the braces of a query.
func Matchers(text string) (string, error) {
	all, err := parseMatchers(text)
	parts := lists.Map(all, func(m metricsql.LabelFilter) string { return string(m.AppendString(nil)) })
	return strings.Join(parts, ","), err
}

// Narrow adds the matchers of Selector to each series of a query, except where the query names that label itself.
func (c Config) Narrow(query string) (string, error) {
	added, err := parseMatchers(c.Selector)
	if len(added) == 0 {
		return query, err
	}
	parsed, err := metricsql.Parse(query)
	if err != nil {
		return "", fmt.Errorf("--prometheus-selector can't be added, because the query can't be read: %w", err)
	}
	metricsql.VisitAll(parsed, func(e metricsql.Expr) {
		series, ok := e.(*metricsql.MetricExpr)
		for i := 0; ok && i < len(series.LabelFilterss); i++ {
			own := series.LabelFilterss[i]
			series.LabelFilterss[i] = slices.Concat(own, slices.DeleteFunc(slices.Clone(added), func(m metricsql.LabelFilter) bool { return names(own, m.Label) }))
		}
	})
	return string(parsed.AppendString(nil)), nil
}

package recorded

import (
	"fmt"
	"slices"
	"strings"
)

// table is a log whose columns are named once: by #Fields in the W3C format, or by the header line of CSV.
type table struct {
	format    string
	columns   []string
	separator byte // 0: tabs if a line has any, and else spaces
}

// tableOf is nil unless the line names columns, among them a path, a request or a message.
func (f *fieldNames) tableOf(line string) *table {
	if len(line) > 8 && strings.EqualFold(line[:8], "#Fields:") {
		return &table{format: "W3C", columns: strings.Fields(line[8:])}
	}
	for _, separator := range []byte("\t,;|") {
		columns := splitQuoted(line, separator, false)
		if len(columns) > 1 && slices.ContainsFunc(columns, func(name string) bool {
			return !strings.ContainsAny(name, "/{=") && slices.ContainsFunc(f.meanings(name), func(m meaning) bool {
				return m.part == partPath || m.part == partRequest || m.part == partMessage
			})
		}) {
			return &table{format: "a table with a header line", columns: columns, separator: separator}
		}
	}
	return nil
}

func (t *table) appendRow(fields []field, line string) ([]field, error) {
	var values []string
	switch {
	case t.separator != 0:
		values = splitQuoted(line, t.separator, false)
	case strings.Contains(line, "\t"):
		values = splitQuoted(line, '\t', false)
	default:
		values = splitQuoted(line, ' ', false)
	}
	// Tabs at the end of a line are lost, and so are the empty values between them.
	if len(values) != len(t.columns) && (len(values) > len(t.columns) || t.separator != '\t') {
		return fields, fmt.Errorf("has %d values, but %d columns are named", len(values), len(t.columns))
	}
	cloudFront := slices.Contains(t.columns, "x-edge-location")
	for i, value := range values {
		if cloudFront {
			value = escapedOnce(value)
		}
		fields = append(fields, field{t.columns[i], strings.TrimSpace(value)})
	}
	return fields, nil
}

// escapedOnce undoes that CloudFront escapes what was escaped already.
func escapedOnce(text string) string { return strings.ReplaceAll(text, "%25", "%") }

// splitQuoted splits a line where the separator stands outside double quotes, and drops those. Within them, a quote is
// written twice, or after a backslash.
func splitQuoted(line string, separator byte, backslash bool) (values []string) {
	if !strings.Contains(line, `"`) {
		return strings.Split(line, string(separator))
	}
	var value []byte
	quoted := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case quoted && i+1 < len(line) && (c == '"' && line[i+1] == '"' || backslash && c == '\\'):
			i++
			value = append(value, line[i])
		case c == '"' && (quoted || len(value) == 0 || backslash && value[len(value)-1] == '='):
			quoted = !quoted
		case c == separator && !quoted:
			values, value = append(values, string(value)), value[:0]
		default:
			value = append(value, c)
		}
	}
	return append(values, string(value))
}

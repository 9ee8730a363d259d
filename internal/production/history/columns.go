package history

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// column is a series of a file: a column of a table, the rows of it that have the same labels, or a series of Prometheus.
type column struct {
	// name is the header, with labels as in PromQL if there are any.
	name string
	// index is its place in the rows of sheet.
	index int
	sheet *sheet
}

// title is the name without labels.
func (c column) title() string {
	if title, _, _ := strings.Cut(c.name, "{"); strings.HasSuffix(c.name, "}") {
		return strings.TrimSpace(title)
	}
	return c.name
}

func withLabels(name string, labels map[string]string) string {
	all := lists.Map(slices.Sorted(maps.Keys(labels)), func(label string) string { return fmt.Sprintf("%s=%q", label, labels[label]) })
	if len(all) == 0 {
		return name
	}
	return name + "{" + strings.Join(all, ",") + "}"
}

// mostSeries is for a file; docs/internals/replay.md states it.
const mostSeries = 10_000

var (
	errManySeries = fmt.Errorf("it has more than %d series; export their sum", mostSeries)
	// numberLabel names the columns whose numbers are labels.
	numberLabel = regexp.MustCompile(`(?i)^(status|code|(status|response).?code)$`)
)

// columns are the series with numbers. If times repeat, the cells with text tell the series apart, as in "time,pod,value".
func (s *sheet) columns() (all []column, err error) {
	numbers, labels := s.kinds()
	repeats := 0
	for i, r := range s.rows[1:] {
		if r.at == s.rows[i].at {
			repeats++
		}
	}
	if 4*repeats <= len(s.rows) {
		labels = slices.DeleteFunc(labels, func(i int) bool { return !s.fromInflux() && !strings.EqualFold(s.name(i), "pod") })
	}
	parts := map[string]*sheet{}
	for _, r := range s.rows {
		key := strings.Join(lists.Map(labels, r.cell), "\x00")
		if parts[key] == nil {
			parts[key] = &sheet{separator: s.separator, header: s.header, units: s.units}
			for _, i := range numbers {
				all = append(all, column{s.seriesName(r, i, labels), i, parts[key]})
			}
		}
		if parts[key].rows = append(parts[key].rows, r); len(all) > mostSeries {
			return nil, errManySeries
		}
	}
	return all, nil
}

func (s *sheet) fromInflux() bool { return slices.Contains(s.header, "_time") }

// kinds looks at every row, since the column of a new Pod is empty at first.
func (s *sheet) kinds() (numbers, labels []int) {
	var numeric []bool
	for _, r := range s.rows {
		for i, cell := range r.cells {
			if i == len(numeric) {
				numeric = append(numeric, false)
			}
			numeric[i] = numeric[i] || cell != "" && !s.when.has(i) && isNumber(cell)
		}
	}
	value := slices.Index(s.header, "_value")
	for i := range numeric {
		switch name := s.name(i); {
		case s.when.has(i), s.fromInflux() && slices.Contains([]string{"result", "table", "_start", "_stop"}, strings.ToLower(name)):
		case numeric[i] && !numberLabel.MatchString(name) && (value < 0 || i == value):
			numbers = append(numbers, i)
		default:
			labels = append(labels, i)
		}
	}
	return numbers, labels
}

// seriesName calls InfluxDB's _value by its measurement and field.
func (s *sheet) seriesName(r row, index int, labels []int) string {
	name, values := s.name(index), map[string]string{}
	for _, i := range labels {
		if r.cell(i) != "" {
			values[s.name(i)] = r.cell(i)
		}
	}
	if name == "_value" {
		name = cmp.Or(strings.TrimSpace(values["_measurement"]+" "+values["_field"]), name)
		delete(values, "_measurement")
		delete(values, "_field")
	}
	return withLabels(name, values)
}

package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
)

var jsonStart = regexp.MustCompile(`^\s*(\[\s*)?\{\s*"`)

// jsonColumns reads the answer of Prometheus to a range query, or the list of series that promtool prints.
func jsonColumns(text []byte) (all []column, err error) {
	var answer struct {
		Error     string
		Warnings  []string
		IsPartial bool
		Data      struct {
			Result []struct {
				Metric map[string]string
				Values [][2]any
			}
		}
	}
	var into any = &answer
	if jsonStart.FindSubmatch(text)[1] != nil {
		into = &answer.Data.Result
	}
	const remedy = "save the answer of Prometheus to /api/v1/query_range, or a CSV file"
	err = json.Unmarshal(text, into)
	switch broken, isBroken := errors.AsType[*json.SyntaxError](err); {
	case isBroken:
		return nil, fmt.Errorf("its JSON breaks off at byte %d; %s", broken.Offset, remedy)
	case answer.Error != "":
		return nil, fmt.Errorf("it holds the error %.200q; correct the query, and export again", answer.Error)
	case answer.IsPartial || len(answer.Warnings) > 0:
		return nil, fmt.Errorf("the answer may be partial (warnings: %.200q); export again, or delete harmless warnings", answer.Warnings)
	case err != nil || len(answer.Data.Result) == 0 || len(answer.Data.Result[0].Values) == 0:
		return nil, errors.New("it is JSON, but has no series with values over time; " + remedy)
	case len(answer.Data.Result) > mostSeries:
		return nil, errManySeries
	}
	for _, series := range answer.Data.Result {
		name := cmp.Or(series.Metric["__name__"], "value")
		delete(series.Metric, "__name__")
		name = withLabels(name, series.Metric)
		s := &sheet{separator: ',', header: []string{name}}
		for i, pair := range series.Values {
			at, _ := pair[0].(float64)
			cell := fmt.Sprint(pair[1])
			if v, _, ok := number(cell, "."); at <= 0 || at > 1e11 || (!ok || v < 0) && !isUnknown(cell) {
				return nil, fmt.Errorf("value %d of %s is not [seconds since 1970, \"a number of 0 or more\"]; %s", i+1, name, remedy)
			}
			s.rows = append(s.rows, row{line: 1, cells: []string{cell}, at: int64(math.Round(at))})
		}
		slices.SortStableFunc(s.rows, func(a, b row) int { return cmp.Compare(a.at, b.at) })
		all = append(all, column{name: name, sheet: s})
	}
	return all, nil
}

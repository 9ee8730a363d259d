package scenarios

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/trial/metric"
)

// SLO is one line such as "p99 < 200ms". An unknown value neither meets nor misses it.
type SLO struct {
	Metric metric.Name `json:"metric"`
	// Quantile of the response time, 0–1; 0 for other metrics.
	Quantile float64 `json:"quantile,omitempty"`
	// AtLeast is true for > and >=, as in "throughput >= 99%".
	AtLeast bool `json:"at_least,omitempty"`
	// Strict is true for < and >, false for <= and >=.
	Strict bool `json:"strict"`
	// Time bounds a response time. Value bounds any other metric: a ratio 0–1, or a count.
	Time  time.Duration `json:"time_ns,omitempty"`
	Value float64       `json:"value,omitempty"`
	// Query is PromQL whose values all have to keep the bound; empty for other metrics.
	Query string `json:"query,omitempty"`
	// Request is the name of the only request that the SLO bounds; empty: it bounds all. Share is the part of all
	// requests, 0–1, that has this name; 0: not known.
	Request string  `json:"request,omitempty"`
	Share   float64 `json:"request_share,omitempty"`
	Text    string  `json:"text"`
	// Derived from a trial, and not given by the user. It is judged on as many requests as there are.
	Derived bool `json:"derived,omitempty"`
}

// SLOsOf returns the SLOs of the file and of the named scenarios; without a name, of all scenarios.
func (f File) SLOsOf(names ...string) []SLO {
	all := slices.Clone(f.SLOs)
	for _, s := range f.Scenarios {
		if len(names) == 0 || slices.Contains(names, s.Name) {
			all = append(all, s.SLOs...)
		}
	}
	return all
}

// sloPattern is for editors; ParseSLO checks the rest.
func sloPattern() string {
	all := []string{`p[0-9]+(\.[0-9]+)?\s*<=?\s*([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|h))+`}
	for _, m := range metric.All {
		compare, bound := "<=?", `[0-9]+(\.[0-9]+)? *%`
		if m.AtLeast {
			compare = ">=?"
		}
		if m.Unit == metric.Count {
			bound = `[0-9]+(\.0+)?`
		}
		all = append(all, m.Key+`\s*`+compare+`\s*`+bound)
	}
	return `^\s*([A-Za-z0-9._-]+:?\s+)?(` + strings.Join(all, "|") + `)\s*$`
}

var sloLine = regexp.MustCompile(`^([A-Za-z_]+[0-9.]*)\s*(<=|>=|<|>)\s*(\S+)$`)

func sloValue(s *SLO) value {
	line, query := sloLineValue(s), querySLO(s)
	both := line
	both.words += ", or a query with its bound"
	both.schema = func() schema { return schema{"anyOf": []schema{line.schema(), query.schema()}} }
	both.parts = query.parts
	both.read = func(r *reader, n node) bool {
		if n.Kind == yaml.MappingNode {
			return query.read(r, n)
		}
		return line.read(r, n)
	}
	return both
}

// querySLO reads {query: PROMQL, below: 1000}.
func querySLO(s *SLO) value {
	var below, above float64
	v := object(nil, "an SLO on a Prometheus query", func() []field {
		bound := number(0, 1e15)
		return []field{
			must(field{key: "query", value: scalar(&s.Query, text()), doc: "PromQL, such as `max(kafka_consumergroup_lag{group=\"orders\"})`; needs --prometheus-url."}),
			{key: "below", value: scalar(&below, bound), doc: "After the warm-up, the query must stay below this value."},
			{key: "above", value: scalar(&above, bound), doc: "After the warm-up, the query must stay above this value."},
		}
	})
	plain := v.read
	v.read = func(r *reader, n node) bool {
		if !plain(r, n) {
			return false
		}
		if r.given(&below) == r.given(&above) {
			return r.problem(n, "write either below or above")
		}
		s.Metric, s.Strict, s.AtLeast, s.Value = metric.Query, true, r.given(&above), max(below, above)
		sign := "<"
		if s.AtLeast {
			sign = ">"
		}
		s.Text = fmt.Sprintf("%s %s %s", strings.Join(strings.Fields(s.Query), " "), sign, strconv.FormatFloat(s.Value, 'f', -1, 64))
		return true
	}
	return v
}

func sloLineValue(s *SLO) value {
	return scalar(s, form[SLO]{
		words:  `a line such as "p99 < 200ms" or "errors < 0.1%"`,
		schema: schema{"type": "string", "pattern": sloPattern()},
		text:   func(s SLO) string { return strconv.Quote(s.Text) },
		parse:  func(n *yaml.Node) (SLO, error) { return ParseSLO(n.Value) },
	})
}

// ParseSLO reads a line such as "p99 < 200ms", "errors < 0.1%", "throughput >= 99%" or "restarts <= 0". With the name
// of a request in front, as in "checkout p99 < 1s", the SLO bounds only that request.
func ParseSLO(line string) (SLO, error) {
	if m := requestSLOLine.FindStringSubmatch(line); m != nil {
		return parseRequestSLO(m[1], m[2])
	}
	m := sloLine.FindStringSubmatch(joined(strings.Trim(line, " \t")))
	if m == nil {
		return SLO{}, fmt.Errorf(`%q is not an SLO; write it like "p99 < 200ms" or "errors < 0.1%%"`, line)
	}
	slo := SLO{AtLeast: m[2][0] == '>', Strict: len(m[2]) == 1, Text: strings.Join(m[1:], " ")}
	if q, err := decimal(strings.TrimPrefix(m[1], "p")); err == nil && strings.HasPrefix(m[1], "p") {
		return responseTimeSLO(slo, q, m[3])
	}
	names := []string{"p99"}
	for _, known := range metric.All {
		if known.Key == m[1] {
			slo.Metric = known.Name
			return boundedSLO(slo, known, m[3])
		}
		names = append(names, known.Key)
	}
	return SLO{}, fmt.Errorf("%q: %q can't be bounded; %s", line, m[1], hint(m[1], names))
}

func responseTimeSLO(slo SLO, percentile float64, bound string) (SLO, error) {
	if percentile <= 0 || percentile >= 100 {
		return SLO{}, fmt.Errorf("%q: a percentile lies between p0 and p100", slo.Text)
	}
	if slo.AtLeast {
		return SLO{}, fmt.Errorf("%q: a response time is bounded by < or <=", slo.Text)
	}
	d, err := parseDuration(bound)
	if err != nil {
		return SLO{}, fmt.Errorf("%q: %w", slo.Text, err)
	}
	if d < time.Microsecond || d > time.Hour {
		return SLO{}, fmt.Errorf("%q: a response time from 1µs to 1h is allowed", slo.Text)
	}
	// Division would make p99.9 0.9990000000000001.
	slo.Metric, slo.Time = metric.ResponseTime, d
	slo.Quantile, err = strconv.ParseFloat(strconv.FormatFloat(percentile, 'f', -1, 64)+"e-2", 64)
	return slo, err
}

// mostCount of kills or restarts; no trial has more.
const mostCount = 1_000_000

func boundedSLO(slo SLO, m metric.Metric, bound string) (SLO, error) {
	amount, isPercent := strings.CutSuffix(bound, "%")
	v, err := decimal(amount)
	switch {
	case m.AtLeast && !slo.AtLeast:
		return SLO{}, fmt.Errorf("%q: it is bounded from below, by > or >=", slo.Text)
	case !m.AtLeast && slo.AtLeast:
		return SLO{}, fmt.Errorf("%q: it is bounded from above, by < or <=", slo.Text)
	case m.Unit == metric.Count && (err != nil || isPercent || v != math.Trunc(v) || v > mostCount):
		return SLO{}, fmt.Errorf("%q: %q is not a whole number up to %d", slo.Text, bound, mostCount)
	case m.Unit == metric.Ratio && err == nil && !isPercent:
		if v < 1 { // a ratio
			v *= 100
		}
		return SLO{}, fmt.Errorf("%q: %q has no unit; did you mean %s%%?", slo.Text, bound, strconv.FormatFloat(v, 'g', 10, 64))
	case m.Unit == metric.Ratio && err != nil:
		return SLO{}, fmt.Errorf("%q: %q is not a percentage; write it like 0.1%%", slo.Text, bound)
	case m.Unit == metric.Ratio && v > 100:
		return SLO{}, fmt.Errorf("%q: more than 100%%", slo.Text)
	case slo.Strict && v == 0 && !slo.AtLeast, slo.Strict && v == 100 && slo.AtLeast:
		return SLO{}, fmt.Errorf("%q: can't be met", slo.Text)
	}
	slo.Value = v
	if m.Unit == metric.Ratio {
		slo.Value = v / 100
	}
	return slo, nil
}

// TightestSLO is the smallest bound on a response time; 0 if there is none.
func TightestSLO(slos []SLO) time.Duration {
	tightest := time.Duration(0)
	for _, s := range slos {
		if s.Metric == metric.ResponseTime && (tightest == 0 || s.Time < tightest) {
			tightest = s.Time
		}
	}
	return tightest
}

package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// form is a way to write a single value.
type form[T comparable] struct {
	// words such as "a duration such as 200ms, 30s or 5m".
	words  string
	schema schema
	parse  func(n *yaml.Node) (T, error)
	// text is the inverse of parse.
	text func(T) string
	// zeroIsValue: zero is a default worth showing, and does not mean "none".
	zeroIsValue bool
}

// text is a string. Numbers and booleans need quotes.
func text() form[string] {
	return form[string]{
		words:  "text",
		schema: schema{"type": "string"},
		text:   func(s string) string { return s },
		parse: func(n *yaml.Node) (string, error) {
			if n.Tag != "!!str" {
				return "", fmt.Errorf("%s is read as %s; put it in quotes to make it text", n.Value, strings.TrimPrefix(n.Tag, "!!"))
			}
			return n.Value, nil
		},
	}
}

// anyText is any scalar as written: 8080 and true need no quotes.
func anyText() form[string] {
	return form[string]{
		words:  "text",
		schema: schema{"type": []string{"string", "number", "boolean"}},
		text:   func(s string) string { return s },
		parse:  func(n *yaml.Node) (string, error) { return n.Value, nil },
	}
}

func matching(words string, shape *regexp.Regexp) form[string] {
	f := text()
	plain := f.parse
	f.words, f.schema = words, schema{"type": "string", "pattern": shape.String()}
	f.parse = func(n *yaml.Node) (string, error) {
		s, err := plain(n)
		if err == nil && !shape.MatchString(s) {
			err = fmt.Errorf("%q is not %s", s, words)
		}
		return s, err
	}
	return f
}

// The schema uses these shapes too, so that editors and Read agree.
var (
	labelShape    = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)
	nameShape     = regexp.MustCompile(`^[A-Za-z0-9][-A-Za-z0-9_.]{0,62}$`)
	objectShape   = regexp.MustCompile(`^(deploy|deployment|sts|statefulset|ds|daemonset|rollout|job|cronjob|cj)/[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$`)
	pathShape     = regexp.MustCompile(`^/[!-~]*$`)
	currencyShape = regexp.MustCompile(`^([A-Z]{3}|[$€£¥₹])$`)
	variableShape = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)
)

func label() form[string] {
	return matching("a name of small letters, digits and -, at most 63", labelShape)
}

func name() form[string] {
	return matching("a name of letters, digits, -, _ and ., at most 63", nameShape)
}

func objectName() form[string] {
	return matching("an object such as deploy/web, sts/db, ds/agent, rollout/web, job/import or cronjob/report", objectShape)
}

func choice[T ~string](words ...T) form[T] {
	plain := lists.Map(words, func(w T) string { return string(w) })
	return form[T]{
		words:  "one of " + strings.Join(plain, ", "),
		schema: schema{"enum": plain},
		text:   func(t T) string { return string(t) },
		parse: func(n *yaml.Node) (T, error) {
			if !slices.Contains(plain, n.Value) {
				return "", fmt.Errorf("%q is not one of %s", n.Value, hint(n.Value, plain))
			}
			return T(n.Value), nil
		},
	}
}

func hint(given string, allowed []string) string {
	list := strings.Join(allowed, ", ")
	if word, ok := Nearest(given, allowed); ok {
		return fmt.Sprintf("%s; did you mean %q?", list, word)
	}
	return list
}

func whole(low, high int) form[int] {
	return form[int]{
		words:       fmt.Sprintf("a whole number from %d to %d", low, high),
		schema:      schema{"type": "integer", "minimum": low, "maximum": high},
		text:        strconv.Itoa,
		zeroIsValue: low == 0,
		parse: func(n *yaml.Node) (int, error) {
			v, err := strconv.Atoi(n.Value)
			if n.Tag == "!!str" && err == nil {
				return 0, fmt.Errorf("%q is text; write it without quotes", n.Value)
			}
			if err != nil || n.Tag != "!!int" || n.Value != strconv.Itoa(v) || v < low || v > high {
				return 0, fmt.Errorf("%q is not a whole number from %d to %d", n.Value, low, high)
			}
			return v, nil
		},
	}
}

func seed() form[uint64] {
	return form[uint64]{
		words:       "a whole number",
		schema:      schema{"type": "integer", "minimum": 0},
		text:        func(v uint64) string { return strconv.FormatUint(v, 10) },
		zeroIsValue: true,
		parse: func(n *yaml.Node) (uint64, error) {
			v, err := strconv.ParseUint(n.Value, 10, 64)
			if err != nil || n.Tag != "!!int" || n.Value != strconv.FormatUint(v, 10) {
				return 0, fmt.Errorf("%q is not a whole number from 0 to %d", n.Value, uint64(math.MaxUint64))
			}
			return v, nil
		},
	}
}

// number is above low, and at most high.
func number(low, high float64) form[float64] {
	return form[float64]{
		words:  fmt.Sprintf("a number above %.0f, up to %.0f", low, high),
		schema: schema{"type": "number", "exclusiveMinimum": low, "maximum": high},
		text:   func(v float64) string { return strconv.FormatFloat(v, 'g', -1, 64) },
		parse: func(n *yaml.Node) (float64, error) {
			v, err := strconv.ParseFloat(n.Value, 64)
			if err != nil || (n.Tag != "!!int" && n.Tag != "!!float") || !(v > low && v <= high) {
				return 0, fmt.Errorf("%q is not a number above %.0f, up to %.0f", n.Value, low, high)
			}
			return v, nil
		},
	}
}

func yesNo() form[bool] {
	return form[bool]{
		words:       "true or false",
		schema:      schema{"type": "boolean"},
		text:        strconv.FormatBool,
		zeroIsValue: true,
		parse: func(n *yaml.Node) (bool, error) {
			if n.Tag != "!!bool" || (n.Value != "true" && n.Value != "false") {
				return false, fmt.Errorf("%q is neither true nor false", n.Value)
			}
			return n.Value == "true", nil
		},
	}
}

// within parses a value, and refuses one that is out of range.
func within[T cmp.Ordered](parse func(string) (T, error), low, high T, show func(T) string) func(*yaml.Node) (T, error) {
	return func(n *yaml.Node) (none T, _ error) {
		v, err := parse(n.Value)
		if err != nil {
			return none, err
		}
		if v < low || v > high {
			err = fmt.Errorf("%q is out of range; from %s to %s is allowed", n.Value, show(low), show(high))
		}
		return v, err
	}
}

var (
	durationShape = regexp.MustCompile(`^([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|h))+$`)
	decimalShape  = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)
	rateShape     = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?( *(/s|/m|/min))?$`)
	percentShape  = regexp.MustCompile(`^[0-9]+(\.[0-9]+)? *%$`)
)

var spaced = regexp.MustCompile(`([0-9]) +([A-Za-zµμ%/])`)

// joined removes spaces before units: "200 ms" is 200ms.
func joined(text string) string { return spaced.ReplaceAllString(text, "$1$2") }

// longest duration in a file: a week, more than any load test lasts.
const longest = 7 * 24 * time.Hour

func duration(low, high time.Duration) form[time.Duration] {
	words := fmt.Sprintf("a duration from %s to %s, such as 200ms, 30s or 5m", shortDuration(low), shortDuration(high))
	return form[time.Duration]{
		words:       words,
		schema:      schema{"type": "string", "pattern": durationShape.String()},
		text:        shortDuration,
		zeroIsValue: low == 0,
		parse: func(n *yaml.Node) (time.Duration, error) {
			if n.Tag == "!!int" || n.Tag == "!!float" {
				return 0, fmt.Errorf("%s has no unit; write it like %sms, %ss or %sm", n.Value, n.Value, n.Value, n.Value)
			}
			return within(parseDuration, low, high, shortDuration)(n)
		},
	}
}

// parseDuration accepts what Go writes, without a sign.
func parseDuration(s string) (time.Duration, error) {
	if _, err := decimal(s); err == nil {
		return 0, fmt.Errorf("%q has no unit; did you mean %sms?", s, s)
	}
	d, err := time.ParseDuration(joined(s))
	if err != nil || !durationShape.MatchString(s) {
		return 0, fmt.Errorf("%q is not a duration; write it like 200ms, 30s or 5m", s)
	}
	return d, nil
}

// shortDuration writes 5m0s as 5m and 1h0m0s as 1h.
func shortDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// fastest rate in a file, in hits per second.
const fastest = 10_000_000

func rate() form[float64] {
	return form[float64]{
		words:       "a rate such as 200/s or 90/min",
		schema:      schema{"anyOf": []schema{{"type": "number", "minimum": 0}, {"type": "string", "pattern": rateShape.String()}}},
		text:        func(v float64) string { return strconv.FormatFloat(v, 'g', -1, 64) + "/s" },
		zeroIsValue: true,
		parse:       within(ParseRate, 0, fastest, func(v float64) string { return fmt.Sprintf("%.0f/s", v) }),
	}
}

// ParseRate reads hits per second from "200/s", "90/m", "90/min" or a number.
func ParseRate(text string) (float64, error) {
	amount, unit, hasUnit := strings.Cut(joined(text), "/")
	per, known := map[string]float64{"s": 1, "m": 60, "min": 60}[unit]
	if !hasUnit {
		per, known = 1, true
	}
	v, err := decimal(amount)
	if err != nil || !known {
		return 0, fmt.Errorf("%q is not a rate; write it like 200/s or 90/min", text)
	}
	return v / per, nil
}

func percent(low, high float64) form[float64] {
	words := fmt.Sprintf("a percentage from %s to %s", percentText(low), percentText(high))
	return form[float64]{
		words:       words,
		schema:      schema{"type": "string", "pattern": percentShape.String()},
		text:        percentText,
		zeroIsValue: low == 0,
		parse: func(n *yaml.Node) (float64, error) {
			amount, isPercent := strings.CutSuffix(joined(n.Value), "%")
			v, err := decimal(amount)
			if err != nil || !isPercent || v/100 < low || v/100 > high {
				return 0, fmt.Errorf("%q is not %s", n.Value, words)
			}
			return v / 100, nil
		},
	}
}

func percentText(ratio float64) string { return strconv.FormatFloat(ratio*100, 'g', 10, 64) + "%" }

func cpu(low, high MilliCPU) form[MilliCPU] {
	return form[MilliCPU]{
		words:  fmt.Sprintf("an amount of CPU from %s to %s, such as 250m, 0.5 or 2", low, high),
		schema: schema{"anyOf": []schema{{"type": "number", "exclusiveMinimum": 0}, {"type": "string", "pattern": quantityShape.String()}}},
		text:   MilliCPU.String,
		parse:  within(ParseMilliCPU, low, high, MilliCPU.String),
	}
}

func memory(low, high Bytes) form[Bytes] {
	return form[Bytes]{
		words:  fmt.Sprintf("an amount of memory from %s to %s, such as 96Mi or 1Gi", low, high),
		schema: schema{"anyOf": []schema{{"type": "number", "minimum": 0}, {"type": "string", "pattern": quantityShape.String()}}},
		text:   Bytes.String,
		parse:  within(ParseBytes, low, high, Bytes.String),
	}
}

func price() form[float64] {
	const most = 1e6
	return form[float64]{
		words:       "a price such as 17 or 2.5",
		schema:      schema{"type": "number", "minimum": 0, "maximum": most},
		text:        func(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) },
		zeroIsValue: true,
		parse: func(n *yaml.Node) (float64, error) {
			v, err := decimal(n.Value)
			if err != nil || (n.Tag != "!!int" && n.Tag != "!!float") || v > most {
				return 0, fmt.Errorf("%q is not a price; write a number from 0 to 1000000, the currency under its own key", n.Value)
			}
			return v, nil
		},
	}
}

// decimal accepts no sign, exponent or infinity.
func decimal(s string) (float64, error) {
	if !decimalShape.MatchString(s) {
		return 0, strconv.ErrSyntax
	}
	return strconv.ParseFloat(s, 64)
}

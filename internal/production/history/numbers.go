package history

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// numberShape has the digits, a factor and a unit as Grafana writes them: "1.2K req/s".
var numberShape = regexp.MustCompile(`^([+-]?[.,]?\d[\d.,]*(?:[eE][+-]?\d{1,2})?)([kK]|Mil|M)?((?i:(?:req|requests|hits|ops|c)?(?:/s|/sec|/m|/min)|rps|rpm|qps))?$`)

// bare has no spaces or apostrophes, which group digits.
func bare(cell string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" '’\u00a0\u202f\u2009", r) {
			return -1
		}
		return r
	}, cell)
}

func isNumber(cell string) bool { return numberShape.MatchString(bare(cell)) }

func isUnknown(cell string) bool {
	return slices.Contains([]string{"", "-", "–", "—", "nan", "null", "none", "undefined", "n/a", "na", "#n/a", "no data"}, strings.ToLower(cell))
}

// grouped is a number whose other mark stands between groups of digits, once that mark is written as "_".
var grouped = regexp.MustCompile(`^[+-]?\d{1,3}(_\d{2,3})*_\d{3}([.,]\d*)?$`)

func number(cell, decimal string) (value float64, suffix string, ok bool) {
	parts := numberShape.FindStringSubmatch(bare(cell))
	if parts == nil {
		return 0, "", false
	}
	digits := strings.ReplaceAll(parts[1], otherMark(decimal), "_")
	if strings.Contains(digits, "_") && !grouped.MatchString(digits) {
		return 0, "", false
	}
	value, err := strconv.ParseFloat(strings.Replace(strings.ReplaceAll(digits, "_", ""), ",", ".", 1), 64)
	switch parts[2] {
	case "k", "K":
		value *= 1e3
	case "M", "Mil":
		value *= 1e6
	}
	return value, parts[3], err == nil && value < 1e18
}

func otherMark(mark string) string {
	if mark == "," {
		return "."
	}
	return ","
}

// thousand may be 1.234 or 1234.
var thousand = regexp.MustCompile(`^[+-]?[1-9]\d{0,2}[.,]\d{3}$`)

// decimalOf finds the decimal mark of a column by the first number that leaves no doubt.
func (s *sheet) decimalOf(column int, given string) (string, error) {
	if given != "" {
		return given, nil
	}
	var doubtful *row
	for i, r := range s.rows {
		cell := bare(r.cell(column))
		last := strings.LastIndexAny(cell, ".,")
		switch {
		case last < 0 || !isNumber(cell):
		case thousand.MatchString(cell):
			if doubtful == nil && (s.separator != ',' || cell[last] != '.') {
				doubtful = &s.rows[i]
			}
		case strings.Count(cell, cell[last:last+1]) > 1:
			return otherMark(cell[last : last+1]), nil
		default:
			return cell[last : last+1], nil
		}
	}
	if doubtful != nil {
		return "", fmt.Errorf("line %d: %q may have thousands or decimals; say which mark is the decimal one, with --decimal . or --decimal ,", doubtful.line, doubtful.cell(column))
	}
	return ".", nil
}

// What the numbers of a column may be.
const (
	perSecond = "per-second"
	perMinute = "per-minute"
	count     = "count"   // the hits of each row's time
	counter   = "counter" // all hits so far
)

// Units are the values of Table.Unit.
func Units() []string { return []string{perSecond, perMinute, count, counter} }

var (
	secondName = regexp.MustCompile(`(?i)rate|[rq]ps|/s\b|/sec|per.?sec`)
	minuteName = regexp.MustCompile(`(?i)rpm|/m\b|/min|per.?min`)
	countName  = regexp.MustCompile(`(?i)count\b|increase`)
)

// rates turns values into hits per second. Without a unit, it goes by the name of their column.
func rates(values replay.Series, unit, name string, notes []string) (replay.Series, []string, error) {
	if unit == "" {
		switch {
		case minuteName.MatchString(name):
			unit = perMinute
		case secondName.MatchString(name):
			unit = perSecond
		case risesOnly(values.Samples) && strings.Contains(strings.ToLower(name), "total"):
			unit, notes = counter, append(notes, "the values are taken for a counter; --unit says otherwise")
		case risesOnly(values.Samples):
			return values, nil, fmt.Errorf("the values hardly ever fall; say whether they are a rate or a counter, with --unit %s or --unit %s", perSecond, counter)
		case countName.MatchString(name):
			unit, notes = count, append(notes, fmt.Sprintf("each value is taken for the hits in %s; --unit says otherwise", units.Time(values.Step)))
		default:
			unit, notes = perSecond, append(notes, "the values are taken for hits per second; --unit says otherwise")
		}
	}
	if unit == counter {
		values, resets := differences(values)
		if resets > 0 {
			notes = append(notes, fmt.Sprintf("the counter began again %s; the rate of those steps is not known", units.Count(resets, "time")))
		}
		return values, notes, nil
	}
	seconds := map[string]float64{perSecond: 1, perMinute: 60, count: values.Step.Seconds()}[unit]
	for i := range values.Samples {
		values.Samples[i].Value /= seconds
	}
	return values, notes, nil
}

// risesOnly is true if twenty times as many values rise as fall.
func risesOnly(samples []replay.Sample) bool {
	rises, falls := 0, 0
	for i := 1; i < len(samples); i++ {
		if samples[i].Value > samples[i-1].Value {
			rises++
		} else if samples[i].Value < samples[i-1].Value {
			falls++
		}
	}
	return rises > 20*max(falls, 1) && 2*rises > len(samples)
}

// differences has no rate where the counter falls: in a sum over Pods, nobody knows how much of it began again. Nor has it one over a gap.
func differences(counted replay.Series) (out replay.Series, resets int) {
	out.Step = counted.Step
	for i := 1; i < len(counted.Samples); i++ {
		a, b := counted.Samples[i-1], counted.Samples[i]
		if seconds := float64(b.At - a.At); b.Value < a.Value {
			resets++
		} else if seconds <= 1.5*out.Step.Seconds() {
			out.Samples = append(out.Samples, replay.Sample{At: (a.At + b.At) / 2, Value: (b.Value - a.Value) / seconds})
		}
	}
	return out, resets
}

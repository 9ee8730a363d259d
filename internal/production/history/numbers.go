package history

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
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

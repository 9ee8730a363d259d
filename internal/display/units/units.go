// Package units writes amounts as people read them: "12.4 ms", "31%", "93.4Mi", "3 trials".
package units

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Number writes three significant digits and no exponent: 0.0123, 1.2, 1234.
func Number(x float64) string {
	if x == math.Trunc(x) || math.IsNaN(x) || math.IsInf(x, 0) {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return trimmed(x, min(6, max(0, 2-int(math.Floor(math.Log10(math.Abs(x)))))))
}

func trimmed(x float64, decimals int) string {
	text := strconv.FormatFloat(x, 'f', decimals, 64)
	if decimals > 0 {
		text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	}
	if text == "-0" {
		return "0"
	}
	return text
}

// Percent writes a ratio: 0.314 is "31%". Only 0 is "0%", and only 1 is "100%".
func Percent(ratio float64) string {
	p := ratio * 100
	switch {
	case p == 0:
		return "0%"
	case p > 0 && p < 0.01:
		return "<0.01%"
	case p >= 99.5 && p < 99.995:
		return strconv.FormatFloat(math.Floor(p*100+1e-6)/100, 'f', 2, 64) + "%"
	case p >= 99.995 && p < 100:
		return ">99.99%"
	case math.Abs(p) >= 10:
		return strconv.FormatFloat(p, 'f', 0, 64) + "%"
	}
	return trimmed(p, min(2, 1-int(math.Floor(math.Log10(math.Abs(p)))))) + "%"
}

// Time writes "340 µs", "12.4 ms", "1.24 s", "3 min 20 s" or "1 h 05 min".
func Time(d time.Duration) string {
	switch a := d.Abs(); {
	case a == 0:
		return "0 s"
	case a < time.Microsecond:
		return fmt.Sprintf("%d ns", d.Nanoseconds())
	case a < time.Millisecond:
		return Number(float64(d)/1e3) + " µs"
	case a < time.Second:
		return Number(float64(d)/1e6) + " ms"
	case a < time.Minute:
		return Number(d.Seconds()) + " s"
	case a.Round(time.Second) < time.Hour:
		return twoUnits(int(math.Round(d.Seconds())), "min", "s")
	}
	return twoUnits(int(math.Round(d.Minutes())), "h", "min")
}

// Startup writes how long a start took. Kubernetes counts that in whole seconds, so a quick one comes as 0.
func Startup(d time.Duration) string {
	if d == 0 {
		return "under 1 s"
	}
	return Time(d)
}

// twoUnits writes n of the small unit: "3 min 20 s", "5 min".
func twoUnits(n int, large, small string) string {
	if n%60 == 0 {
		return fmt.Sprintf("%d %s", n/60, large)
	}
	return fmt.Sprintf("%d %s %02d %s", n/60, large, n%60, small)
}

// Rate writes "120/s".
func Rate(perSecond float64) string { return Number(perSecond) + "/s" }

// Cores writes usage in the unit of limits: 0.2431 is "243m".
func Cores(c float64) string { return strconv.FormatFloat(c*1000, 'f', 0, 64) + "m" }

// Memory rounds: "93.4Mi". b.String() is exact.
func Memory(b scenarios.Bytes) string {
	switch {
	case b == 0:
		return "0Mi"
	case b < scenarios.MiB:
		return Number(float64(b)/float64(scenarios.KiB)) + "Ki"
	case b < scenarios.GiB:
		return Number(float64(b)/float64(scenarios.MiB)) + "Mi"
	}
	return Number(float64(b)/float64(scenarios.GiB)) + "Gi"
}

// FirstOf joins the first names with commas, and counts those beyond most: "api, web and 9 more".
func FirstOf(names []string, most int) string {
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// Count writes "1 trial" or "3 trials".
func Count[N int | int64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Money writes "$390" or "$26.50", and "390 EUR" for a code.
func Money(amount float64, currency string) string {
	if amount <= -0.005 {
		return "−" + Money(-amount, currency)
	}
	text := strconv.FormatFloat(math.Abs(amount), 'f', 2, 64)
	if amount >= 100 || strings.HasSuffix(text, ".00") {
		text = strconv.FormatFloat(math.Abs(amount), 'f', 0, 64)
	}
	if len(currency) == 3 && currency[0] < 0x80 {
		return text + " " + currency
	}
	return currency + text
}

// Float is nil for an amount that is not known.
func Float[T ~int64](amount *T) *float64 {
	if amount == nil {
		return nil
	}
	return new(float64(*amount))
}

// Or is the text of a figure, or otherwise for nil.
func Or[T any](figure *T, text func(T) string, otherwise string) string {
	if figure == nil {
		return otherwise
	}
	return text(*figure)
}

// Ago is like "5 h ago" or "3 days ago".
func Ago(d time.Duration) string {
	switch {
	case d < time.Hour:
		return "in the last hour"
	case d < 48*time.Hour:
		return fmt.Sprintf("%.0f h ago", d.Hours())
	}
	return fmt.Sprintf("%.0f days ago", d.Hours()/24)
}

package replay

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Method of a forecast. Each is a query that Prometheus answers by itself.
type Method string

const (
	LastValue Method = "last-value"        // the rate stays as it is
	Trend     Method = "trend"             // a linear regression over the recent past
	SameDay   Method = "same-time-of-day"  // the rate will rise as it did a day ago
	SameWeek  Method = "same-time-of-week" // or a week ago
)

func methods() []Method { return []Method{LastValue, Trend, SameDay, SameWeek} }

// period is how far the method looks back for a season; 0: it has none.
func (m Method) period() time.Duration {
	return map[Method]time.Duration{SameDay: day, SameWeek: 7 * day}[m]
}

// Forecast says which rate is to be expected after Lead.
type Forecast struct {
	Method Method        `json:"method"`
	Lead   time.Duration `json:"lead_ns"`
	// Window is the past that a Trend is fitted to.
	Window time.Duration `json:"window_ns,omitempty"`
}

// variants has a quick trend and a calm one. Both are fitted to three steps of the history at least: between two samples the replay draws
// a straight line, which a shorter trend would foresee exactly.
func (m Method) variants(lead, step time.Duration) []Forecast {
	if m != Trend {
		return []Forecast{{Method: m, Lead: lead}}
	}
	least := max(3*step, time.Minute)
	return slices.Compact([]Forecast{{m, lead, max((lead / 2).Round(time.Second), least)}, {m, lead, max(2*lead, least)}})
}

// Query is the forecast in PromQL, of a query "sum(…)" for the rate. Without data it answers 0, which adds no Pod and holds none.
func (f Forecast) Query(rate string) string {
	lead, period := int(f.Lead.Seconds()), int(f.Method.period().Seconds())
	switch f.Method {
	case LastValue:
		return rate + " or vector(0)"
	case Trend:
		return fmt.Sprintf("(predict_linear(%s[%ds:15s], %d) > 0) or vector(0)", rate, int(f.Window.Seconds()), lead)
	}
	return fmt.Sprintf("(%[1]s + max_over_time(%[1]s[%[2]ds:15s] offset %[3]ds) - last_over_time(%[1]s[60s:15s] offset %[4]ds) > 0) or vector(0)", rate, lead, period-lead, period)
}

// triggerPrefix begins the name of a trigger with a forecast, by which a later replay knows it.
const triggerPrefix = "plimsoll-"

var (
	trendQuery  = regexp.MustCompile(`\[(\d{1,6}s):15s\], (\d{1,5})\)`)
	seasonQuery = regexp.MustCompile(`\[(\d{1,5}s):15s\] offset`)
)

// forecastOf reads what Query wrote.
func forecastOf(name, query string) (f Forecast, ok bool) {
	method, ours := strings.CutPrefix(name, triggerPrefix)
	f.Method = Method(method)
	duration := func(text string) time.Duration { d, _ := time.ParseDuration(text); return d } // the patterns match only durations
	if found := trendQuery.FindStringSubmatch(query); f.Method == Trend && found != nil {
		f.Window, f.Lead = duration(found[1]), duration(found[2]+"s")
	} else if found := seasonQuery.FindStringSubmatch(query); f.Method.period() > 0 && found != nil {
		f.Lead = duration(found[1])
	}
	return f, ours && slices.Contains(methods(), f.Method) && (f.Method == LastValue || f.Lead > 0 && f.Lead < day)
}

// ahead is the metric of a forecast.
func (w *world) ahead(f Forecast, perPod float64) Metric {
	m := onHits(Ahead, perPod)
	m.Forecast, m.values = &f, f.over(w.seen, w.clock)
	return m
}

// over is what Query answers at each tick. It reads no later tick.
func (f Forecast) over(rate []float64, c clock) []float64 {
	var out []float64
	switch f.Method {
	case LastValue:
		out = slices.Clone(rate)
	case Trend:
		out = trend(rate, c.ticks(f.Window), float64(f.Lead)/float64(c.tick))
	default:
		out = season(rate, c.ticks(f.Method.period()), c.ticks(f.Lead))
	}
	for i, v := range out {
		if !(v > 0) {
			out[i] = 0
		}
	}
	return out
}

// trend fits a line to the last window ticks by least squares, and reads it lead ticks ahead. x is 0 now, and negative before.
func trend(rate []float64, window int, lead float64) []float64 {
	out := make([]float64, len(rate))
	var n, x, xx, y, xy float64
	for i, now := range rate {
		xx, x, xy = xx-2*x+n, x-n, xy-y // every sample is a tick older
		if !math.IsNaN(now) {
			n, y = n+1, y+now
		}
		if age := float64(window); i >= window && !math.IsNaN(rate[i-window]) {
			n, x, xx, y, xy = n-1, x+age, xx-age*age, y-rate[i-window], xy+age*rate[i-window]
		}
		if n >= 2 {
			slope := (n*xy - x*y) / (n*xx - x*x)
			out[i] = (y-slope*x)/n + slope*lead
		}
	}
	return out
}

// season adds to the rate what it rose by within lead ticks, a period ago. So a holiday or a growing business shifts the forecast too.
func season(rate []float64, period, lead int) []float64 {
	out, peak := make([]float64, len(rate)), newHighest(lead)
	for i := max(period-lead, 0); i < len(rate); i++ {
		then := rate[i-period+lead]
		if math.IsNaN(then) {
			then = math.Inf(-1)
		}
		if most := peak.add(i, then); i >= period {
			out[i] = rate[i] + most - rate[i-period]
		}
	}
	return out
}

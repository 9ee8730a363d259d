package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay/meaning"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// What the numbers of a column may be.
const (
	perSecond = "per-second"
	perMinute = "per-minute"
	perHour   = "per-hour"
	count     = "count"   // the requests of each row's time
	counter   = "counter" // all requests so far
)

// Units are the values of Table.Unit.
func Units() []string { return []string{perSecond, perMinute, perHour, count, counter} }

// unit is the seconds whose requests a value counts, or 0 for a counter, and how that is known.
type unit struct {
	seconds float64
	why     string
}

func (u unit) String() string {
	if u.seconds == 0 {
		return "a counter of requests, " + u.why
	}
	return meaning.Rate{Factor: u.seconds}.Unit() + ", " + u.why
}

// unitOf asks unless the file tells the unit. rising: the values look like a counter.
func (t Table) unitOf(c column, step time.Duration, rising bool) (unit, error) {
	if t.Unit != "" {
		return unit{map[string]float64{perSecond: 1, perMinute: 60, perHour: 3600, count: step.Seconds()}[t.Unit], "as --unit says"}, nil
	}
	ask := func(why string) (unit, error) {
		return unit{}, fmt.Errorf("what does the column %s count? %s. Give --unit %s",
			listed([]column{c}), why, strings.Join(Units(), ", --unit "))
	}
	n := meaning.OfName(c.name+" "+c.sheet.units.cell(c.index)+" "+c.sheet.suffix, t.workload)
	switch {
	case queryName.MatchString(c.name) && strings.ContainsAny(c.name, "[*/"):
		rate, err := meaning.Reader{Vouched: true}.Series(c.name)
		if err != nil || n.Seconds == 0 && !strings.Contains(c.name, "[") {
			return ask("Its query tells no unit")
		}
		return unit{rate.Factor, "as its query says"}, nil
	case n.Scale != "":
		return ask(fmt.Sprintf("%q leaves its unit open", n.Scale))
	case n.Seconds > 0:
		return unit{n.Seconds, "as the file says"}, nil
	case rising && (n.Has("counter") || strings.HasSuffix(c.title(), "_total")):
		return unit{0, "as its name and its rising values say"}, nil
	case rising:
		return ask("Its values hardly ever fall")
	}
	return ask("Its name tells no unit")
}

// rate is the sum of the columns in requests per second. Its first note says what was read.
func (t Table) rate(columns []column) (out replay.Series, notes []string, err error) {
	all := make([]replay.Series, len(columns))
	for i := range columns {
		c := &columns[i]
		c.sheet = new(*c.sheet) // for its own suffix
		var more []string
		if all[i], more, err = c.sheet.series(c.index, t.Decimal); err != nil {
			return out, nil, err
		} else if notes == nil {
			notes = more
		}
	}
	longest := slices.MaxFunc(all, func(a, b replay.Series) int { return cmp.Compare(len(a.Samples), len(b.Samples)) })
	if len(longest.Samples) < 2 {
		return out, nil, fmt.Errorf("the column %s has fewer than two values; export a longer time", listed(columns[:1]))
	}
	var read unit
	resets, rising := 0, risesOnly(longest.Samples)
	for i, c := range columns {
		u, err := t.unitOf(c, longest.Step, rising)
		if err != nil {
			return out, nil, err
		}
		if read = cmp.Or(read, u); u.seconds != read.seconds || len(all[i].Samples) > 10 && 2*all[i].Step > 3*longest.Step {
			return out, nil, fmt.Errorf("the columns %s differ in their unit or step; export their sum", listed(columns))
		}
		if all[i].Step = longest.Step; u.seconds == 0 {
			var n int
			all[i], n = differences(all[i])
			resets += n
			continue
		}
		for j := range all[i].Samples {
			all[i].Samples[j].Value /= u.seconds
		}
	}
	if resets > 0 {
		notes = append(notes, fmt.Sprintf("the counter began again %s; its rate in those steps is not known", units.Count(resets, "time")))
	}
	out, what := all[0], "the column"
	if len(all) > 1 {
		out, what = sum(all, longest.Samples[0].At), "the sum of the columns"
	}
	return out, slices.Insert(notes, 0, fmt.Sprintf("%s %s is read as %s", what, listed(columns), read)), nil
}

// sum adds series of the same step at origin and every step from there. Pods are scraped at different seconds, so a value holds until the
// next value. A Pod without a value adds nothing, as in PromQL.
func sum(all []replay.Series, origin int64) replay.Series {
	step, sums := int64(all[0].Step.Seconds()), map[int64]float64{}
	for _, series := range all {
		for i, s := range series.Samples {
			end := s.At + step
			if i+1 < len(series.Samples) && 2*(series.Samples[i+1].At-s.At) <= 3*step {
				end = series.Samples[i+1].At
			}
			for at := s.At + ((origin-s.At)%step+step)%step; at < end; at += step {
				sums[at] += s.Value
			}
		}
	}
	out := replay.Series{Step: all[0].Step}
	for _, at := range slices.Sorted(maps.Keys(sums)) {
		out.Samples = append(out.Samples, replay.Sample{At: at, Value: sums[at]})
	}
	return out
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

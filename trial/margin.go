package trial

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// maxRatio keeps Margin.Ratio finite, as JSON needs.
const maxRatio = 1000

// sloMargin has no slo if it only informs.
type sloMargin struct {
	Margin
	slo *scenarios.SLO
}

func (m sloMargin) missed() bool { return m.slo != nil && m.Met != nil && !*m.Met }

// measure compares an observation with every SLO, then with every limit. Unless an SLO says otherwise, no OOM kill and no restart
// is allowed.
func measure(goal Goal, step Step, o Observation) []sloMargin {
	slos := slices.Clone(goal.slos(step))
	names := func(m metric.Name) bool {
		return slices.ContainsFunc(slos, func(s scenarios.SLO) bool { return s.Metric == m })
	}
	for _, m := range []metric.Name{metric.OOMKills, metric.Restarts} {
		if !names(m) {
			slos = append(slos, scenarios.SLO{Metric: m, Text: string(m) + " <= 0"})
		}
	}
	var margins []sloMargin
	for i := range slos {
		margins = append(margins, marginOf(&slos[i], read(slos[i], goal, step, o)))
	}
	for _, c := range step.Settings {
		replicas := slices.DeleteFunc(slices.Clone(o.Containers), func(u ContainerUse) bool { return u.Container != c.Container })
		add := func(name string, of metric.Name, value func(ContainerUse) *float64) {
			if r := busiest(replicas, value); r.value != nil {
				margins = append(margins, sloMargin{Margin: Margin{Name: c.Container + " " + name, Metric: of,
					Container: c.Container, Replica: r.replica, Value: r.value, AtLeast: r.atLeast, Bound: 1, Ratio: r.value}})
			}
		}
		add("memory peak / limit", metric.MemoryUse, memoryOfLimit)
		add("CPU usage / limit", metric.CPUUse, cpuOfLimit)
		if !names(metric.ThrottledRatio) {
			add("throttled periods / periods", metric.ThrottledRatio, ContainerUse.ThrottledRatio)
		}
	}
	return margins
}

func marginOf(slo *scenarios.SLO, r reading) sloMargin {
	m := sloMargin{slo: slo, Margin: Margin{
		Name: slo.Text, Metric: slo.Metric, Bound: bound(*slo), Container: r.container, Replica: r.replica,
		Value: r.value, AtLeast: r.atLeast,
	}}
	if r.inapplicable != "" {
		m.Name += " (not applicable: " + r.inapplicable + ")"
		m.slo, m.Value = nil, nil
		return m
	}
	if m.Value == nil || math.IsNaN(*m.Value) || math.IsInf(*m.Value, 0) || *m.Value < 0 && slo.Metric != metric.Query {
		m.Value, m.Unknown = nil, cmp.Or(r.unknown, "its value is not a number")
		return m
	}
	m.Ratio = new(ratioOf(*slo, *m.Value))
	met := holds(*slo, *m.Value)
	switch {
	case !met && (r.unknown == "" || r.certain), met && r.unknown == "" && !r.atLeast:
		m.Met = &met
	default:
		m.Unknown = cmp.Or(r.unknown, "it is known only to be at least that")
	}
	return m
}

// Text is a value or bound of m as people read it: "12.4 ms", "2", "0.4%".
func (m Margin) Text(value float64) string {
	switch m.Metric.Unit() {
	case metric.Seconds:
		return secondsText(value)
	case metric.Ratio:
		return units.Percent(value)
	}
	return units.Number(value)
}

// bound is in the unit of Margin.Value.
func bound(s scenarios.SLO) float64 {
	if s.Metric == metric.ResponseTime {
		return s.Time.Seconds()
	}
	return s.Value
}

func holds(s scenarios.SLO, value float64) bool {
	over := value - bound(s)
	if s.AtLeast {
		over = -over
	}
	return over < 0 || over == 0 && !s.Strict
}

// ratioOf is value / bound, or bound / value for a lower bound; for a bound of 0 it is 1 + value.
//
//	60 ms of 50 ms → 1.2     98% of at least 99% → 1.0102     2 kills of 0 → 3     0 of 0 → 0
func ratioOf(s scenarios.SLO, value float64) float64 {
	over, under := value, bound(s)
	if s.AtLeast {
		over, under = under, over
	}
	switch {
	case over == 0:
		return 0
	case under == 0 && !s.AtLeast:
		return min(1+over, maxRatio)
	}
	return min(over/under, maxRatio)
}

// LoadMargins compares a load run with the SLOs on response times, errors and throughput. rest are the other SLOs.
func LoadMargins(slos []scenarios.SLO, load Load) (margins []Margin, rest []scenarios.SLO) {
	for _, slo := range slos {
		if slo.Metric.OfHits() {
			margins = append(margins, marginOf(&slo, readHits(slo, &load)).Margin)
		} else {
			rest = append(rest, slo)
		}
	}
	return margins, rest
}

// JudgeLoad judges a load run by the SLOs of LoadMargins, and says why in one sentence.
func JudgeLoad(slos []scenarios.SLO, load Load) (Judgement, string) {
	margins, _ := LoadMargins(slos, load)
	var met, missed []string
	unknown := ""
	for _, m := range margins {
		switch {
		case m.Met == nil:
			unknown = cmp.Or(unknown, fmt.Sprintf("%s can't be judged: %s", m.Name, m.Unknown))
		case *m.Met:
			met = append(met, marginText(m))
		default:
			missed = append(missed, marginText(m))
		}
	}
	switch {
	case len(missed) > 0:
		return Fail, "missed: " + strings.Join(missed, ", ")
	case unknown != "":
		return Inconclusive, unknown
	case len(met) == 0:
		return Pass, "none of the SLOs is about requests"
	}
	return Pass, "every SLO on requests met: " + strings.Join(met, ", ")
}

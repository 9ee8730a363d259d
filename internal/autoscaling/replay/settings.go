package replay

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay/meaning"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Settings of an autoscaler, as far as they are played.
type Settings struct {
	Min     int      `json:"min_replicas"`
	Max     int      `json:"max_replicas"`
	Metrics []Metric `json:"metrics"`
	// Behavior is null if it has none.
	Behavior      *autoscaling.Behavior `json:"behavior"`
	UpTolerance   float64               `json:"up_tolerance"`
	DownTolerance float64               `json:"down_tolerance"`
}

// Kind says what a metric reads, and by which formula the controller makes a proposal of it.
type Kind string

const (
	Utilization Kind = "cpu-utilization"      // percent of the request
	Millicores  Kind = "cpu-millicores"       // of each Pod
	PerPod      Kind = "hits-of-each-pod"     // a metric of type Pods
	Total       Kind = "hits-over-replicas"   // External or Object, AverageValue
	TotalValue  Kind = "hits-of-all-pods"     // External or Object, Value
	MeanValue   Kind = "mean-hits-of-a-pod"   // a query that takes the mean, Value
	MeanAverage Kind = "mean-over-replicas"   // likewise, AverageValue: the replicas divide it twice
	Cron        Kind = "cron"                 // replicas by a schedule
	Ahead       Kind = "forecast-of-the-hits" // AverageValue
)

// Metric is one metric of an HPA, or one trigger of a ScaledObject.
type Metric struct {
	Kind     Kind      `json:"kind"`
	Target   float64   `json:"target"`
	Forecast *Forecast `json:"forecast,omitempty"`

	// A Pod with a rate of r shows idle + perHit · r, and never more than most.
	idle, perHit, most float64
	// values replace the rate at each tick, for Cron and Ahead.
	values []float64
	// rate is what a metric on requests counts. Its manifest has Target times that factor.
	rate meaning.Rate
	// index is its place in the autoscaler.
	index int
}

func onHits(kind Kind, target float64) Metric {
	return Metric{Kind: kind, Target: target, perHit: 1, most: math.Inf(1)}
}

// reactive is true if the target stands for a rate per Pod now.
func (m Metric) reactive() bool {
	return m.Kind != Cron && m.Kind != Ahead && m.Kind != TotalValue && m.Kind != MeanAverage
}

// aimedAt returns m with the target that a manifest would have for so many hits per Pod.
func (m Metric) aimedAt(hits float64) Metric {
	m.Target = m.idle + m.perHit*hits
	if m.Kind == Utilization || m.Kind == Millicores {
		m.Target = max(1, math.Floor(m.Target))
	} else {
		m.Target, _ = strconv.ParseFloat(units.Number(m.Target), 64) // Number writes a number
	}
	return m
}

// aimedAt returns s with all reactive targets at so many hits per Pod.
func (s Settings) aimedAt(hits float64) Settings {
	s.Metrics = slices.Clone(s.Metrics)
	for i, m := range s.Metrics {
		if m.reactive() {
			s.Metrics[i] = m.aimedAt(hits)
		}
	}
	return s
}

// steady is the replicas for a load that has not changed for long.
func (s Settings) steady(load float64, tick int) int {
	n := s.Min
	for _, m := range s.Metrics {
		switch {
		case m.values != nil:
			n = max(n, ceil(m.values[tick]/m.Target))
		case m.Kind == MeanAverage:
			n = max(n, ceil(math.Sqrt(load/m.Target)))
		case m.reactive() && m.Target > m.idle:
			n = max(n, ceil(load*m.perHit/(m.Target-m.idle)))
		}
	}
	return min(n, s.Max)
}

// Forecast is nil if s has none.
func (s Settings) Forecast() *Forecast {
	found, _ := lists.Find(s.Metrics, func(m Metric) bool { return m.Forecast != nil })
	return found.Forecast
}

// String is "2 to 20 Pods, CPU 60%, up by 4 Pods/15s or 100%/15s, down after 300s by 100%/15s".
func (s Settings) String() string { return strings.Join(s.parts("up", "down"), ", ") }

// parts returns a text for each setting. up and down are the words for the directions of scaling.
func (s Settings) parts(up, down string) []string {
	parts := []string{fmt.Sprintf("%d to %d Pods", s.Min, s.Max)}
	for _, m := range s.Metrics {
		switch m.Kind {
		case Utilization:
			parts = append(parts, fmt.Sprintf("CPU %.0f%%", m.Target))
		case Millicores:
			parts = append(parts, fmt.Sprintf("CPU %.0fm", m.Target))
		case Cron:
			parts = append(parts, "a schedule")
		case Ahead:
			parts = append(parts, fmt.Sprintf("%s a Pod by the forecast %q", units.Rate(m.Target), m.Forecast.Method))
		case MeanAverage:
			parts = append(parts, units.Rate(m.Target)+" a Pod times the replicas")
		case TotalValue:
			parts = append(parts, units.Rate(m.Target)+" in all")
		default:
			parts = append(parts, units.Rate(m.Target)+" a Pod")
		}
	}
	if s.Behavior != nil {
		parts = append(parts, rulesText(up, s.Behavior.Up), rulesText(down, s.Behavior.Down))
	}
	return parts
}

// changedFrom is like "CPU 75% (today: CPU 60%)". It leaves out the parts that stay, unless one side would be empty.
func (s Settings) changedFrom(before Settings) string {
	was, is := before.parts("scale up", "scale down"), s.parts("scale up", "scale down")
	stays := func(part string) bool { return slices.Contains(was, part) && slices.Contains(is, part) }
	if gone, added := slices.DeleteFunc(slices.Clone(was), stays), slices.DeleteFunc(slices.Clone(is), stays); len(gone) > 0 && len(added) > 0 {
		was, is = gone, added
	}
	return strings.Join(is, ", and ") + " (today: " + strings.Join(was, ", ") + ")"
}

func rulesText(direction string, r autoscaling.ScalingRules) string {
	if r.Select == "Disabled" {
		return "never " + direction
	}
	if r.Window > 0 {
		direction += fmt.Sprintf(" after %ds", r.Window)
	}
	var all []string
	for _, p := range r.Policies {
		amount := units.Count(p.Value, "Pod")
		if p.Type == "Percent" {
			amount = fmt.Sprintf("%d%%", p.Value)
		}
		all = append(all, fmt.Sprintf("%s/%ds", amount, p.Period))
	}
	if r.Select == "Min" && len(all) > 1 {
		return direction + " by the lesser of " + strings.Join(all, " and ")
	}
	return direction + " by " + strings.Join(all, " or ")
}

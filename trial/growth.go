package trial

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Growth says whether a figure grew during a soak with constant load, as with a leak or a queue that is never emptied. It is a
// warning and never fails a trial.
type Growth struct {
	// Metric is MemoryUse (without files, if that is known), ResponseTime (median of each second) or CPUUse (CPU time per hit).
	Metric metric.Name `json:"metric"`
	// Container and Replica are empty for response times.
	Container string `json:"container,omitempty"`
	Replica   int    `json:"replica"`
	Trend     Trend  `json:"trend"`
	// PerHour in bytes, seconds, or seconds of CPU time; nil: too few samples.
	PerHour *float64 `json:"per_hour"`
	// TimeToLimit counts from the end of the soak; nil if the figure does not grow or has no limit.
	TimeToLimit *time.Duration `json:"time_to_limit_ns"`
	Why         string         `json:"why"`
}

type Trend string

// Doubt is Unclear, never Flat.
const (
	Grows   Trend = "grows" // steadily, by more than noise or a filling cache
	Flat    Trend = "flat"  // by less than half of that, in a soak of leastSoak or more
	Slow    Trend = "slow"  // memory still rose at the end of a soak, but stays within its headroom for hours
	Unclear Trend = "unclear"
)

// Chosen by simulation; bench/tuner prints how often growth is found, and how often by mistake.
const (
	// The least growth that counts, over the median, in a soak of longSoak or more. A shorter one needs more in proportion, because
	// heaps and caches still fill: 25% of memory in 2 minutes.
	memoryGrowth, timeGrowth = 0.05, 0.20
	longSoak, leastSoak      = 10 * time.Minute, 5 * time.Minute // leastSoak can show that nothing grows
	growthSamples            = 16
)

// responseTimeNoise is how much the neighbours on a node move the median response time of any service.
const responseTimeNoise = 2 * time.Millisecond

// Growing returns the first figure of that metric that grows; nil if none does.
func (v Verdict) Growing(of metric.Name) *Growth {
	for i, g := range v.Growth {
		if g.Metric == of && g.Trend == Grows {
			return &v.Growth[i]
		}
	}
	return nil
}

// growthOf takes the worst replica of each container. Times are judged only if the rate is constant.
func growthOf(goal Goal, step Step, o Observation, margins []sloMargin) []Growth {
	var all []Growth
	containers := func(judge func(i int, c ContainerUse) Growth) {
		for _, s := range step.Settings {
			var worst *Growth
			for i, c := range o.Containers {
				if c.Container != s.Container {
					continue
				}
				g := judge(i, c)
				if worst == nil || g.Trend == Grows && worst.Trend != Grows || worst.Trend == Flat || worst.Trend == Slow && g.Trend == Unclear {
					worst = &g
				}
			}
			if worst != nil {
				all = append(all, *worst)
			}
		}
	}
	if !step.looksForLeaks() {
		containers(func(i int, _ ContainerUse) Growth { return judgeMemory(goal, step, o, i).growth(step, o, i) })
	}
	if goal.Scenario(step.Scenario).Kind == scenarios.Soak {
		all = append(all, judgeTime(Growth{Metric: metric.ResponseTime}, o, -1, margins))
		containers(func(i int, c ContainerUse) Growth {
			return judgeTime(Growth{Metric: metric.CPUUse, Container: c.Container, Replica: c.Replica}, o, i, margins)
		})
	}
	return all
}

// judgeTime judges response times, for which i is -1, or the CPU time per hit of the container at that index.
func judgeTime(g Growth, o Observation, i int, margins []sloMargin) Growth {
	c := courseOf(g, o, i)
	hours := o.Window.Hours()
	t, _ := c.medians().trend(0)
	if len(c.at) >= growthSamples {
		g.PerHour, hours = &t.slope, c.span()
	}
	grown := t.slope * hours
	least := c.leastGrowth(timeGrowth, 0)
	if g.Metric == metric.ResponseTime {
		least = c.leastGrowth(timeGrowth, responseTimeNoise.Seconds())
	}
	if t.steady && grown > least {
		g.Trend, g.Why = Grows, fmt.Sprintf("%s grows by %s an hour", g.name(), g.amount(*g.PerHour))
		g.reach(o, i, margins, median(c.values), grown)
		return g
	}
	return g.notGrowing("tell whether "+g.name()+" grows", hours, least)
}

// leastGrowth that counts over the whole course: that ratio of its median, and noise at least.
func (c course) leastGrowth(ratio, noise float64) float64 {
	if len(c.at) < 2 {
		return math.Inf(1)
	}
	return max(ratio*median(c.values), noise) * max(1, longSoak.Hours()/c.span())
}

// notGrowing completes a figure that was not seen to grow. least is the growth that would have counted.
func (g Growth) notGrowing(question string, hours, least float64) Growth {
	g.Trend = Unclear
	switch length := time.Duration(hours * float64(time.Hour)).Round(time.Minute); {
	case length < leastSoak:
		g.Why = fmt.Sprintf("too short to %s: soak for %.0f minutes or more", question, leastSoak.Minutes())
	case g.PerHour == nil:
		g.Why = "too few samples to " + question
	case *g.PerHour*hours <= least/2:
		g.Trend = Flat
		g.Why = fmt.Sprintf("after %s, %s grew by less than %s an hour", length, g.name(), g.amount(least/2/hours))
	default:
		g.Why = fmt.Sprintf("after %s, %s grew by %s an hour; only a longer soak can tell whether it goes on",
			length, g.name(), g.amount(*g.PerHour))
	}
	return g
}

// courseOf returns the response times, for which i is -1, or the CPU time per hit of the container at index i.
func courseOf(g Growth, o Observation, i int) course {
	return o.overHours(i, func(s Second) *float64 {
		switch {
		case g.Metric == metric.ResponseTime && s.P50 != nil:
			return new(s.P50.Seconds())
		case g.Metric == metric.CPUUse && s.Containers[i].CPU != nil && s.Throughput > 0:
			return new(*s.Containers[i].CPU / s.Throughput)
		}
		return nil
	})
}

// overHours returns a figure from the end of the warm-up until the container at index i is killed. i may be -1.
func (o Observation) overHours(i int, read func(Second) *float64) (c course) {
	end := time.Duration(math.MaxInt64)
	isAny := func(KillKind) bool { return true } // a new worker starts small too
	if i >= 0 {
		for _, k := range killsOf(o.Kills, o.Containers[i].Container, o.Containers[i].Replica, isAny) {
			end = min(end, k.At-beforeKill)
		}
	}
	for _, s := range o.Seconds {
		if s.Warmup || s.At >= end || i >= len(s.Containers) {
			continue
		}
		if value := read(s); value != nil {
			c.at, c.values = append(c.at, s.At.Hours()), append(c.values, *value)
		}
	}
	return c
}

// reach adds when a time reaches its limit at this pace. It assumes that CPU usage and all quantiles grow like the figure, and
// that their mean over the soak is the value in its middle.
func (g *Growth) reach(o Observation, i int, margins []sloMargin, middle, grown float64) {
	now, limit, name := middle+grown/2, 0.0, ""
	switch g.Metric {
	case metric.CPUUse:
		if used := cpuOfLimit(o.Containers[i]); used != nil && *used > 0 {
			limit, name = middle / *used, "its CPU limit"
		}
	case metric.ResponseTime:
		for _, m := range margins {
			if m.Metric == g.Metric && m.Ratio != nil && *m.Ratio > 0 && (limit == 0 || middle / *m.Ratio < limit) {
				limit, name = middle / *m.Ratio, strconv.Quote(m.Name)
			}
		}
	}
	if limit <= now || len(o.Kills) > 0 { // no limit, or reached already
		return
	}
	left := time.Duration(min((limit-now) / *g.PerHour, 1e6) * float64(time.Hour))
	g.TimeToLimit = &left
	g.Why += fmt.Sprintf(" and reaches %s in %s", name, max(left.Round(time.Minute), time.Minute))
}

func (g Growth) name() string {
	switch g.Metric {
	case metric.MemoryUse:
		return "the memory of " + g.Container
	case metric.CPUUse:
		return "the CPU time of " + g.Container + " for each request"
	}
	return "the median response time"
}

func (g Growth) amount(value float64) string {
	if g.Metric == metric.MemoryUse {
		return units.Number(value/float64(scenarios.MiB)) + "Mi"
	}
	return secondsText(value)
}

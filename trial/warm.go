package trial

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// WarmUse is the CPU that a container used at the end of a trial, in cores.
type WarmUse struct {
	Trial int `json:"trial"`
	// Mean and P95 are of the busiest replica. P95 is of the means over 15 s, as metrics-server reports them.
	Mean float64 `json:"mean_cores"`
	P95  float64 `json:"p95_cores"`
	// Window replaces these 15 s at a low rate; 0: it does not.
	Window time.Duration `json:"window_ns,omitempty"`
	// Rate of all replicas under test meanwhile; 0: not known.
	Rate float64 `json:"hits_per_second"`
	// AtPeak is P95 at the highest rate of the file. It is more if another scenario is heavier than the trial was.
	AtPeak float64 `json:"at_peak_cores"`
}

const (
	// usageWindow is the resolution of metrics-server.
	usageWindow = 15 * time.Second
	// An average has windowHits at least. With fewer, it mostly shows which routes were drawn.
	windowHits = 300
	// sameRate is what the mean of a short Poisson load may differ from its plan by.
	sameRate = 1.15
)

// WarmUseOf takes the end of the constant load of t, on which the trial was judged to have settled. peak is the highest rate that the
// request has to serve. The result is nil if the usage is not known.
func WarmUseOf(goal Goal, t Trial, container string, peak float64) (busiest *WarmUse) {
	for i, c := range t.Observation.Containers {
		if c.Container != container || c.CPU == nil {
			continue
		}
		use := *warmUseAt(goal, t, i)
		use.Trial = t.Number
		if use.AtPeak = use.P95; use.Rate > 0 && peak > sameRate*use.Rate {
			use.AtPeak *= peak / use.Rate
		}
		if busiest == nil || use.AtPeak > busiest.AtPeak {
			busiest = &use
		}
	}
	return busiest
}

// warmUseAt returns the usage of the container at this index without AtPeak, or nil if the usage is not known.
func warmUseAt(goal Goal, t Trial, i int) *WarmUse {
	o := t.Observation
	c := o.Containers[i]
	if c.Warm != nil || c.CPU == nil {
		return c.Warm
	}
	use := WarmUse{Trial: t.Number, Mean: *c.CPU, P95: *c.CPU}
	if o.Load != nil {
		use.Rate = o.Load.Offered
	}
	from, to := constantPart(t.Step.Load(goal.Scenario(t.Step.Scenario)), t.Step.Settle != nil)
	if cpu := usageOf(o, i, false).between(from, to); len(cpu.at) >= leastSamples {
		cpu = cpu.last(0.25)
		use.Rate = offered(o, cpu.at[0], cpu.at[len(cpu.at)-1])
		perPod := use.Rate / float64(max(goal.Replicas, 1))
		if perPod > 0 && perPod*usageWindow.Seconds() < windowHits {
			use.Window = time.Duration(math.Ceil(windowHits/perPod)) * time.Second
		} else {
			cpu = cpu.withoutWarmUp()
		}
		windows := cpu.means(max(use.Window, usageWindow))
		slices.Sort(windows)
		use.Mean, use.P95 = lists.Mean(cpu.values), windows[int(math.Ceil(0.95*float64(len(windows))))-1]
	}
	return &use
}

// String is like "it used 145m when warm (p95 of 15 s averages late in trial 7)".
func (u WarmUse) String() string {
	method := "p95 of " + units.Time(max(u.Window, usageWindow)) + " averages late in"
	if u.P95 == u.Mean { // a short trial has only one average
		method = "an average from"
	}
	text := fmt.Sprintf("it used %s when warm (%s trial %d)", coresText(u.P95), method, u.Trial)
	if u.AtPeak > u.P95 {
		text += ", which is " + coresText(u.AtPeak) + " at the peak rate"
	}
	return text
}

func coresText(cores float64) string { return CPU.Text(max(int64(math.Round(cores*1000)), 1)) }

// usageOf is the CPU of the container at that index, in cores.
func usageOf(o Observation, container int, withWarmup bool) (c course) {
	for i, s := range o.Seconds {
		if (withWarmup || !s.Warmup) && container < len(s.Containers) && s.Containers[container].CPU != nil && !collectsAround(o, container, i) {
			c.at, c.values = append(c.at, s.At.Hours()), append(c.values, *s.Containers[container].CPU)
		}
	}
	return c
}

// collectsAround is true near a full collection that Plimsoll asked for; production has none of them. It is read a moment after its end.
func collectsAround(o Observation, container, second int) bool {
	return slices.ContainsFunc(o.Seconds[second:min(second+3, len(o.Seconds))], func(s Second) bool {
		return container < len(s.Containers) && s.Containers[container].LiveData != nil
	})
}

// offered is the mean rate between two times in hours, both included.
func offered(o Observation, from, to float64) float64 {
	var rates []float64
	for _, s := range o.Seconds {
		if at := s.At.Hours(); at >= from && at <= to {
			rates = append(rates, s.Offered)
		}
	}
	return lists.Mean(rates)
}

// withoutWarmUp returns the later half of a course of CPU usage if the earlier half is clearly higher, as it is while a
// compiler is at work. Otherwise the p95 would be that of the warm-up.
func (c course) withoutWarmUp() course {
	half := len(c.at) / 2
	isShort := c.span() < (agedWindow * 3 / 4).Hours()
	if isShort || lists.Mean(c.values[:half]) <= (1+cpuChange)*lists.Mean(c.values[half:]) {
		return c
	}
	return course{c.at[half:], c.values[half:]}
}

// StillWarmsUp reports whether a request took clearly less CPU time late in the trial than early in the trial.
func (t Trial) StillWarmsUp(container string) bool {
	at := slices.IndexFunc(t.Observation.Containers, func(c ContainerUse) bool { return c.Container == container })
	if at < 0 {
		return false
	}
	perHit := courseOf(Growth{Metric: metric.CPUUse, Container: container}, t.Observation, at)
	return len(perHit.at) >= growthSamples && len(perHit.withoutWarmUp().at) < len(perHit.at)
}

// means divides the course into equal parts of window or a little more; one part if it is shorter.
func (c course) means(window time.Duration) []float64 {
	parts := c.blocks(max(int(math.Round(c.span()*3600)/window.Seconds()), 1))
	return lists.Map(parts, func(part course) float64 { return lists.Mean(part.values) })
}

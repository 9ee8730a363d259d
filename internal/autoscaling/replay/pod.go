package replay

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	sizing "github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Pod is what one Pod can take, and how long it is until one more does.
type Pod struct {
	Capacity float64 `json:"capacity_hits_per_second"`
	// MetricDelay is the age of what the autoscaler reads. NodeWait passes before a Pod without room starts, and Start until it is Ready.
	MetricDelay time.Duration `json:"metric_delay_ns"`
	NodeWait    time.Duration `json:"node_wait_ns"`
	Start       time.Duration `json:"start_ns"`
	// For WarmUp after that, it takes only Cold.
	WarmUp time.Duration `json:"warm_up_ns"`
	Cold   float64       `json:"cold_hits_per_second"`
	// HourPrice is that of its requests; null: not known.
	HourPrice *float64 `json:"hour_price"`
	Currency  string   `json:"currency,omitempty"`

	// idle and perHit are millicores of all containers; perHit is 0 if it is not known.
	idle, perHit float64
	containers   []container
}

// container has millicores; 0 is "not set".
type container struct {
	name           string
	request, limit float64
	// share is its part of the CPU time of the Pod.
	share float64
}

// Measured is a run of `capacity`.
type Measured struct {
	Capacity capacity.Capacity
	Trials   []trial.Trial
	Prices   scenarios.Prices
	Reserved trial.Reserved
}

// Stated is what the user says of a Pod. It overrides what was measured; nil and 0 say nothing.
type Stated struct {
	Capacity                float64
	Start, WarmUp, NodeWait *time.Duration
	MetricDelay             time.Duration
}

// coldFor is the warm-up of a Pod that `capacity` found slow when fresh: its trials take a minute.
const coldFor = time.Minute

// podOf returns notes on what it had to assume. m may be nil.
func podOf(m *Measured, s Stated, w autoscaling.Workload) (Pod, []string, error) {
	if m == nil {
		m = &Measured{Prices: scenarios.DefaultPrices()}
	}
	c, p := m.Capacity, Pod{Capacity: s.Capacity, MetricDelay: s.MetricDelay}
	if p.Capacity == 0 && (c.Hits == nil || !c.Held) {
		return p, nil, errors.New("what one Pod can take is not known: no rate held for a minute; run \"plimsoll capacity\" again, or give --per-pod")
	} else if p.Capacity == 0 {
		p.Capacity = *c.Hits
	}
	switch {
	case s.Start != nil:
		p.Start = *s.Start
	case c.Starts != nil && len(c.Starts.All) > 0:
		p.Start = c.Starts.All[0].Ready
	default:
		return p, nil, errors.New("no start of a Pod was measured; give the time until a new one is Ready, as in --start 45s")
	}
	var notes []string
	p.Cold = p.Capacity / 2
	if c.Cold != nil {
		p.Cold, p.WarmUp = min(*c.Cold, p.Capacity), coldFor
	}
	if s.WarmUp != nil {
		p.WarmUp = *s.WarmUp
	}
	if p.WarmUp == 0 {
		p.Cold = p.Capacity
	}
	if s.NodeWait != nil {
		p.NodeWait = *s.NodeWait
	} else {
		notes = append(notes, roomyNodes)
	}
	settings, changed := settingsOf(w, c.Settings)
	if changed != "" {
		notes = append(notes, changed)
	}
	p.setResources(settings, *m)
	p.fitCPU(c)
	return p, notes, nil
}

// settingsOf has the requests that the workload has now, since a utilization refers to those. A container that only the trials saw is injected.
func settingsOf(w autoscaling.Workload, tested trial.Settings) (all trial.Settings, changed string) {
	all = slices.Clone(tested)
	for _, c := range w.Containers {
		now := trial.ContainerSettings{Container: c.Name, Resources: c.Resources}
		switch i := slices.IndexFunc(all, func(t trial.ContainerSettings) bool { return t.Container == c.Name }); {
		case c.Role == autoscaling.Init:
		case i < 0:
			all = append(all, now)
		default:
			if was := all[i]; was.CPULimit != now.CPULimit || was.MemoryLimit != now.MemoryLimit {
				changed = fmt.Sprintf("the capacity was measured with other limits of %s than it has now; run \"plimsoll capacity\" again", c.Name)
			}
			all[i] = now
		}
	}
	return all, changed
}

func (p *Pod) setResources(settings trial.Settings, m Measured) {
	used, sum := map[string]float64{}, 0.0
	for _, t := range m.Trials {
		for _, c := range t.Observation.Containers {
			if t.Number == m.Capacity.Trial && c.CPU != nil {
				used[c.Container], sum = used[c.Container]+*c.CPU, sum+*c.CPU
			}
		}
	}
	for _, s := range settings {
		c := container{name: s.Container, request: float64(cmp.Or(s.CPURequest, s.CPULimit)), limit: float64(s.CPULimit), share: 1 / float64(len(settings))}
		if sum > 0 {
			c.share = used[c.name] / sum
		}
		p.containers = append(p.containers, c)
	}
	cpu, memory := sizing.Scheduled(m.Reserved, settings).Requested()
	if hour := trial.PriceOfRun(m.Prices, cpu, memory, time.Hour); hour > 0 {
		p.HourPrice, p.Currency = &hour, m.Prices.Currency
	}
}

// fitCPU draws a line through the lowest and the highest rate that passed, or through zero if that line makes no sense.
func (p *Pod) fitCPU(c capacity.Capacity) {
	passed := slices.DeleteFunc(slices.Clone(c.Points), func(x capacity.CapacityPoint) bool {
		return x.Judgement != trial.Pass || x.CPU == nil || x.Throughput <= 0
	})
	if len(passed) == 0 {
		return
	}
	low, high := passed[0], passed[len(passed)-1]
	p.perHit = 1000 * *high.CPU / high.Throughput
	if slope := 1000 * (*high.CPU - *low.CPU) / (high.Throughput - low.Throughput); high.Throughput > 1.5*low.Throughput && slope > 0 && slope < p.perHit {
		p.perHit, p.idle = slope, 1000**high.CPU-slope*high.Throughput
	}
}

// lead is the time from a rise of the load until one more Pod takes its full share.
func (p Pod) lead(sync time.Duration) time.Duration {
	return (p.MetricDelay + sync + p.NodeWait + p.Start + p.WarmUp).Round(time.Second)
}

// String is "takes 100/s, Ready after 40 s, …".
func (p Pod) String() string {
	text := fmt.Sprintf("takes %s, is Ready after %s", units.Rate(p.Capacity), units.Time(p.Start))
	if p.NodeWait > 0 {
		text += fmt.Sprintf(" and waits %s for a new node", units.Time(p.NodeWait))
	}
	if p.WarmUp > 0 {
		text += fmt.Sprintf(", then takes only %s for %s", units.Rate(p.Cold), units.Time(p.WarmUp))
	}
	return text
}

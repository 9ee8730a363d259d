package trial

import (
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file decides whether a rise of memory at the end of a settled soak deserves a forecast. Most healthy services
// still rise a little in their first minutes, so a soak goes on for leastSoak before such a rise is believed.

// forecastHorizon is how far a soak of some minutes can look ahead.
const forecastHorizon = 24 * time.Hour

// deservesForecast reports whether the memory of the container at index i is likely to go on rising.
// The live Pods say nothing about a version that they do not run.
func (m memoryTrend) deservesForecast(goal Goal, o Observation, i int) bool {
	refuted := goal.Release == nil && m.refutedByLivePods(o, o.Containers[i])
	return m.keepsRising() && !refuted
}

// WhyUnder returns g.Why with its forecast moved from the memory limit of the soak to the recommended one. A soak may
// have had a generous limit, which says nothing about when the user's Pod would be killed.
func (g Growth) WhyUnder(soaked, recommended Settings) string {
	memory := Limit{g.Container, Memory}
	from := soaked.Limit(memory)
	to := recommended.Limit(memory)
	growth, _, isForecast := strings.Cut(g.Why, reachesLimit)
	if !isForecast || from == to || g.TimeToLimit == nil || g.PerHour == nil {
		return g.Why
	}
	if to == 0 {
		return growth
	}
	sooner := time.Duration(float64(from-to) / *g.PerHour * float64(time.Hour))
	return growth + reachesLimit + Memory.Text(to) + inMinutes(*g.TimeToLimit-sooner)
}

// keepsRising reports whether memory still rose at the end of the course, and fast enough to matter.
func (m memoryTrend) keepsRising() bool {
	matters := m.lasting || m.PerHour*forecastHorizon.Hours() > m.room
	return m.sloped && matters && !m.isOneStep() && !m.hasSlowedDown()
}

// needsLongerLook reports whether the soak should go on to show if a rise lasts. A soak whose budget is too short for
// that ends with its forecast instead, because an unsettled soak would confirm nothing.
func (m memoryTrend) needsLongerLook(step Step) bool {
	mayGoOn := step.PlateauIn == 0 && step.Settle.Most >= 2*leastSoak
	return mayGoOn && m.keepsRising() && m.hours() < leastSoak.Hours()
}

// hasSlowedDown reports whether memory surely rose at less than half the pace in the last third of the course. The
// pace comes from the last two minutes, which in a short soak still include the start of workers.
func (m memoryTrend) hasSlowedDown() bool {
	from := 2 * len(m.at) / 3
	if len(m.at)-from < leastSamples {
		return false
	}
	slope, doubt := course{m.at[from:], m.values[from:]}.slope()
	return slope+wholeDoubts*doubt < m.PerHour/2
}

// isOneStep reports whether the rise comes from a single step: half of it came within a few samples, and memory was
// nearly level in a third of the course. Either alone also happens to a leak under noise.
func (m memoryTrend) isOneStep() bool {
	const parts, nearlyLevel, few = 3, 0.3, 3
	n := len(m.at)
	if n < parts*leastSamples { // too few samples to tell, as from a kubelet
		return false
	}
	var step float64
	for i := few; i+few <= n; i++ {
		step = max(step, slices.Min(m.values[i:i+few])-slices.Max(m.values[i-few:i]))
	}
	whole, _ := m.slope()
	if step < whole*m.hours()/2 {
		return false
	}
	for i := range parts {
		from, to := i*n/parts, (i+1)*n/parts
		if slope, _ := (course{m.at[from:to], m.values[from:to]}).slope(); slope < nearlyLevel*m.PerHour {
			return true
		}
	}
	return false
}

// liveMargin allows for the CPU usage of the live Pods being that of their busy hours.
const liveMargin = 4

// refutedByLivePods reports whether the live Pods show that the growth does not last: they have done much more work
// than the tested container, and hold far less memory than they then would. Their CPU usage stands for their load.
func (m memoryTrend) refutedByLivePods(o Observation, tested ContainerUse) bool {
	live := func(r Resource, kind LiveKind) LiveUse {
		use, _ := lists.Find(o.Live, func(u LiveUse) bool {
			return u.Limit == Limit{tested.Container, r} && u.Kind == kind
		})
		return use
	}
	held := live(Memory, LiveHeld)
	if held.Amount == 0 || tested.WorkingSet == nil || tested.CPU == nil || *tested.CPU == 0 {
		return false
	}
	load := min(float64(live(CPU, LiveUsage).Amount)/(1000**tested.CPU), 1)
	liveHours := load * held.Age.Hours()
	testHours := (o.Warmup + o.Window).Hours()
	expected := m.PerHour * (liveHours - testHours)
	return liveHours > 2*testHours && float64(held.Amount) < float64(*tested.WorkingSet)+expected/liveMargin
}

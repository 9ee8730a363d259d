package trial

import (
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// StartSpan is how long a start must lack memory before it is given up.
const StartSpan = 5 * time.Second

// SlowsStart is the share of throttled periods from which a CPU limit explains a slow start.
const SlowsStart = 0.25

// StartLost says why a start can't succeed any more; "" if it can. newest is what a container used in the last span, before it was
// Ready.
func StartLost(newest ContainerUse, span time.Duration) string {
	if text, ok := lacksMemory(newest, span); ok && span >= StartSpan {
		return text
	}
	return ""
}

// lacksMemory says whether a start lacks memory: it read 2.5 times its limit back, or, if that is not counted (kubelet), waited 1 s
// for memory. Limit hits prove nothing: reading a large file for the first time causes many.
//
// Measured on a disk with a read-ahead of 8 MiB: a JVM with 64Mi, Ready after 1 s at 1000m and 10 s at 50m, reads back up to 0.8
// of its limit and waits 0.1 s in all. With 44Mi it is not Ready after 40 s, and reads back 0.7 to 13 times its limit a second.
func lacksMemory(c ContainerUse, window time.Duration) (text string, ok bool) {
	const page = 4096 // bytes; larger pages read back more than counted here
	switch {
	case !atMemoryLimit(c):
		return "", false
	case c.Refaults != nil:
		back := scenarios.Bytes(*c.Refaults * page)
		text = "read " + Memory.Text(int64(back/scenarios.MiB*scenarios.MiB)) + " of its own pages again"
		ok = float64(back) >= 2.5*float64(c.MemoryLimit)
	case c.MemoryStall != nil:
		waited := time.Duration(*c.MemoryStall * float64(window))
		text, ok = "waited for memory for "+units.Time(waited), waited >= time.Second
	}
	return fmt.Sprintf("%s filled its memory limit of %s and %s", c.Container, Memory.Text(int64(c.MemoryLimit)), text), ok
}

// neverReady is inconclusive if the replica stood still, far from every limit.
func (j *judging) neverReady() (Verdict, bool) {
	if !j.o.NeverReady || j.o.Has(StoppedByUser) {
		return Verdict{}, false
	}
	if kills := killsOf(j.o.Kills, "", 0, hasCause); len(kills) > 0 {
		return fail(j.endFailure(kills[0]))
	}
	// Memory first: reading pages back takes CPU too.
	for _, c := range j.o.Containers {
		if text, ok := lacksMemory(c, j.o.Window); ok {
			return fail(failure{Thrashing, j.limit(c.Container, Memory), "it did not become Ready: " + text})
		}
	}
	refusal := prefixed("; its last probe: ", j.o.Refusal)
	if used, still := j.stoodStill(); still {
		if i := slices.IndexFunc(j.o.Invalid, func(d Doubt) bool { return d.Kind == Elsewhere }); i >= 0 {
			return mistaken(j.o.Invalid[i])
		}
		return inconclusive("it did not become Ready in %s although it used only %s; no limit explains that%s",
			units.Time(j.o.Window.Round(time.Second)), used, refusal)
	}
	r := busiest(j.o.Containers, func(c ContainerUse) *float64 { return c.StartupThrottled })
	switch {
	case atLeast(r.value, SlowsStart):
		return fail(failure{NotReadyCPU, j.limit(r.container, CPU), fmt.Sprintf(
			"it did not become Ready in time: %s was throttled in %s of periods at %s",
			r.container, units.Percent(*r.value), j.limitText(r.container, CPU))})
	case len(j.near) > 0:
		return fail(failure{NotReady, &j.near[0].Limit, "it did not become Ready in time: " + j.near[0].text})
	}
	throttled := "; whether it was throttled is not known"
	if r.value != nil {
		throttled = ", throttled in " + units.Percent(*r.value) + " of periods"
	}
	return fail(failure{NotReady, nil, "it did not become Ready in time" + throttled + refusal})
}

// stoodStill says whether every container used less than 10% of its CPU limit (of one core if it has none) and half of its memory
// limit. Unknown is not little.
func (j *judging) stoodStill() (used string, ok bool) {
	cpu, memory := 0.0, 0.0
	for _, c := range j.o.Containers {
		ofCPU, ofMemory := cpuOfLimit(c), memoryOfLimit(c)
		if c.CPULimit <= 0 {
			ofCPU = c.CPU
		}
		if c.MemoryLimit <= 0 {
			ofMemory = new(0.0)
		}
		if ofCPU == nil || ofMemory == nil || !c.KillsUncounted && (c.OOMKills == nil || *c.OOMKills > 0) || c.Restarts > 0 {
			return "", false
		}
		cpu, memory = max(cpu, *ofCPU), max(memory, *ofMemory)
	}
	used = units.Percent(cpu) + " of its CPU and " + units.Percent(memory) + " of its memory"
	return used, len(j.o.Containers) > 0 && cpu < 0.1 && memory < 0.5
}

package trial

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

const (
	// fullMachine is the ratio of its CPUs from which a machine makes processes wait, if others use othersShare of them at least.
	fullMachine, othersShare = 0.9, 0.25
	// longWait is the time waiting for a CPU over the time on it. On a machine with room it is below 0.1.
	longWait = 0.25
)

// Starved says that others took the CPU that a container waited for; empty if there is no sign of that.
func (o Observation) Starved() string {
	why, _ := o.starved()
	return why
}

// starved: waited is false if only the machine is known to have been full.
func (o Observation) starved() (why string, waited bool) {
	own := 0.0
	for _, c := range o.Containers {
		if c.CPU != nil {
			own += *c.CPU
		}
	}
	for _, c := range o.Containers {
		if c.CPU == nil || c.MachineCPU == nil || c.MachineCores == 0 {
			continue
		}
		cores, where := float64(c.MachineCores), "the machine"
		if c.Source != "" { // other replicas may be on other nodes
			where, own = "its node", *c.CPU
		}
		if *c.MachineCPU < fullMachine*cores || *c.MachineCPU-own < othersShare*cores {
			continue
		}
		full := fmt.Sprintf("%s was full (%s of %s in use, %s by others)", where, units.Percent(min(1, *c.MachineCPU/cores)),
			units.Count(c.MachineCores, "CPU"), units.Percent(min(1, (*c.MachineCPU-own)/cores)))
		switch wait := cpuWait(c, o); {
		case wait == nil:
			why = full
		case *wait >= longWait**c.CPU:
			return fmt.Sprintf("%s, and %s waited %s for a CPU in each second", full, c.Container, secondsText(*wait)), true
		}
	}
	return why, false
}

// cpuWait is in seconds a second, without the time that the container's own limit made it wait; nil: not known.
func cpuWait(c ContainerUse, o Observation) *float64 {
	wait := cmp.Or(c.CPUWait, c.CPUStall)
	if wait == nil || c.ThrottledTime == nil || o.Window <= 0 {
		return wait
	}
	return new(max(0, *wait-c.ThrottledTime.Seconds()/o.Window.Seconds()))
}

// excused makes a failure on a full machine a doubt, unless the container was killed or had used up a limit. A trial of a lower limit
// that was near it stays failed: that errs on the safe side. A pass stays a pass.
func (j *judging) excused(v Verdict) Verdict {
	why, waited := j.o.starved()
	own := slices.Contains([]Mode{OOM, OOMStart, ChildOOM, Crashed, MemoryHigh}, v.Mode) ||
		j.repliesAreWrong() ||
		slices.ContainsFunc(j.near, func(n nearLimit) bool { return n.mode == CPUPegged || n.mode == Thrashing }) ||
		v.Culprit != nil && (!waited || j.step.Purpose == Probe)
	switch {
	case j.step.Purpose == Stalled: // it has been judged with the machine in mind
		return v
	case v.Judgement == Pass || v.Fix != "" || v.Judgement == Fail && (own || why == "") || j.o.Has(StoppedByUser):
		return v
	case j.o.BusyWith != "":
		return Verdict{Judgement: Inconclusive, Why: "the machine is busy: " + j.o.BusyWith + "; " + v.Why}
	case why == "":
		return v
	}
	return Verdict{Judgement: Inconclusive, Why: why + ", so this says nothing about the service: " + v.Why}
}

// BusyRepeats is how often a search for the highest rate repeats a rate that a busy machine spoilt. After that, the rate counts as more
// than this machine can send.
const BusyRepeats = 3

// OnBusyMachine is true if the trial could not be judged because other work kept its machine busy. It may pass later.
func (t Trial) OnBusyMachine() bool {
	return t.Verdict.Judgement == Inconclusive && t.Verdict.Fix == "" && t.Observation.BusyWith != ""
}

package trial

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// tooSlow is a run of a Job that took longer than it may.
const tooSlow Mode = "too_slow"

// JobRepeats is how many runs of a Job a check repeats because they could not be judged.
const JobRepeats = 2

// JobRun marks the observation of one run of a Job. Its Window is the duration, and it is Complete unless Plimsoll stopped the run.
type JobRun struct {
	// Brief: the run ended before it could be measured. Its usage is unknown, and its duration is in whole seconds.
	Brief bool `json:"too_brief_to_measure,omitempty"`
	// Overhead is the time of the Job outside its containers: scheduling, image pulls and init containers.
	Overhead time.Duration `json:"overhead_ns,omitempty"`
}

// JobResult is what a search found of a Job, besides its values.
type JobResult struct {
	// Within is how long a run may take.
	Within time.Duration `json:"within_ns"`
	// Runs in a row passed at the recommended values. Slowest is the longest duration among them.
	Runs    int           `json:"confirming_runs"`
	Slowest time.Duration `json:"slowest_ns,omitempty"`
	// Sizes ascend by CPU.
	Sizes []JobSize `json:"sizes"`
}

// JobSize is the slowest run with one amount of CPU.
type JobSize struct {
	// CPU is the sum over the containers.
	CPU      scenarios.MilliCPU `json:"cpu_millicores"`
	Duration time.Duration      `json:"duration_ns"`
	// Stopped: the run did not end, so its duration and price are lower bounds.
	Stopped bool `json:"stopped,omitempty"`
	// Price of one run that requests this CPU and the recommended memory.
	Price float64 `json:"price_per_run"`
	Trial int     `json:"trial"`
}

// Month is the time that monthly prices pay for.
const Month = 730 * time.Hour

// PriceOfRun is what these requests cost for so long.
func PriceOfRun(p scenarios.Prices, cpu scenarios.MilliCPU, memory scenarios.Bytes, took time.Duration) float64 {
	return (cpu.Cores()*p.Core + float64(memory)/float64(scenarios.GiB)*p.GiB) * took.Hours() / Month.Hours()
}

// Requested is the sum over the containers. A missing request is the limit, as in Kubernetes.
func (s Settings) Requested() (cpu scenarios.MilliCPU, memory scenarios.Bytes) {
	for _, c := range s {
		cpu, memory = cpu+cmp.Or(c.CPURequest, c.CPULimit), memory+cmp.Or(c.MemoryRequest, c.MemoryLimit)
	}
	return cpu, memory
}

// JobWithin is how long a run may take after these trials; 0: any time. Below a second, a duration is mostly noise.
func (g Goal) JobWithin(trials []Trial) time.Duration {
	within := g.Job.MaxDuration
	ample := slices.IndexFunc(trials, func(t Trial) bool { return t.Step.Purpose == Begin && t.Verdict.Judgement == Pass })
	if within == 0 && ample >= 0 {
		within = max(trials[ample].Observation.Window*3/2, time.Second)
	}
	deadline := g.JobDeadline(trials)
	return min(cmp.Or(within, deadline), cmp.Or(deadline, within))
}

// JobDeadline is what activeDeadlineSeconds leaves for the containers, by the first run that passed; 0: the Job has none.
func (g Goal) JobDeadline(trials []Trial) time.Duration {
	for _, t := range trials {
		if run := t.Observation.Job; run != nil && g.Job.Deadline > 0 && t.Verdict.Judgement == Pass {
			return max(g.Job.Deadline-run.Overhead, time.Second)
		}
	}
	return g.Job.Deadline
}

// IdleRun names a run that passed with less than a third of the work of the first run that ended; "" if there is none.
func IdleRun(trials []Trial) string {
	at := slices.IndexFunc(trials, func(t Trial) bool { return t.Observation.Complete && len(t.Observation.Kills) == 0 })
	if at < 0 {
		return ""
	}
	first, work, what, noise := trials[at], cpuTime, "CPU time", time.Second/2 // cold caches explain some tenths of a second
	if cpuTime(first.Observation) == 0 {                                       // it was not measured, and its duration is in whole seconds
		work, what, noise = func(o Observation) time.Duration { return o.Window }, "time", 2*time.Second
	}
	for _, t := range trials[at+1:] {
		if was, is := work(first.Observation), work(t.Observation); t.Verdict.Judgement == Pass && is < was/3 && was-is > noise {
			return fmt.Sprintf("trial %d used less than a third of the %s of %s that trial %d used, so it probably found the work done. "+
				"Give every run the same data (docs/workers.md)", t.Number, units.Time(was), what, first.Number)
		}
	}
	return ""
}

func cpuTime(o Observation) (sum time.Duration) {
	for _, c := range o.Containers {
		if c.CPU != nil {
			sum += time.Duration(*c.CPU * float64(o.Window))
		}
	}
	return sum
}

// jobVerdict lets a Job use up its CPU limit, unlike a service: only its end and its duration count.
func (j *judging) jobVerdict() Verdict {
	for _, ask := range []func() (Verdict, bool){j.voided, j.killed, j.late, j.missed} {
		if v, answered := ask(); answered {
			return v
		}
	}
	return Verdict{Judgement: Pass, Why: j.took()}
}

// late also answers for a run whose duration is in doubt.
func (j *judging) late() (Verdict, bool) {
	switch {
	case len(j.o.Invalid) > 0:
		return inconclusive("%s", j.o.Invalid[0].Text)
	case j.step.Within > 0 && j.o.Window > j.step.Within:
		f := failure{mode: tooSlow, why: j.took()}
		if len(j.near) > 0 {
			f.culprit, f.why = &j.near[0].Limit, f.why+"; "+j.near[0].text
		}
		return fail(f)
	case !j.o.Complete:
		return Verdict{Judgement: Inconclusive, Why: j.took(), Fix: "If it needs longer, raise --max-time."}, true
	}
	return Verdict{}, false
}

func (j *judging) took() string {
	text := "it took " + units.Time(j.o.Window)
	switch {
	case j.o.Job.Brief:
		return "it ended too quickly to be measured"
	case !j.o.Complete:
		text = "it had not ended after " + units.Time(j.o.Window)
	}
	if j.step.Within > 0 {
		text += " (" + units.Time(j.step.Within) + " allowed)"
	}
	return text
}

package baseline

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

const largeFactor = 2 // our own choice: tune leaves 5–30% above the need

// findTooLarge adds each request and limit that is far above what the whole trials have used.
func (c *Check) findTooLarge(g Goal, all []trial.Trial) {
	trials := ownTrials(Comparable(all))
	if isKind[Job](g) {
		trials = judgedAs(trial.Pass, all)
	}
	if len(trials) == 0 {
		return
	}
	for _, s := range g.Before {
		judge := func(r trial.Resource, request, limit int64, used float64) {
			switch set := max(request, limit); {
			case set == 0, trial.IsUnreached(trials, s.Container):
			case math.IsNaN(used):
				c.note("can't tell whether %s of %s is too large: what it used while starting is not known",
					r.Name(), s.Container)
			case float64(set) > largeFactor*math.Round(used):
				f := Finding{Rule: TooLarge, Error: g.FailOnTooLarge, Container: s.Container, Resource: r}
				f.OnlyLimit = request > 0 && float64(request) <= largeFactor*math.Round(used)
				f.Text = tooLargeText(f, request, limit, used)
				c.add(f, trials...)
			}
		}
		cores, memory := MostUsed(trials, s.Container)
		judge(trial.CPU, int64(s.CPURequest), int64(s.CPULimit), cores*1000)
		judge(trial.Memory, int64(s.MemoryRequest), int64(s.MemoryLimit), memory)
	}
}

// measured leaves out the leak test, and the trials that were repeated because they show no usage.
func measured(trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool {
		o := t.Observation
		isUnread := t.Verdict.Judgement == trial.Inconclusive && (o.Job != nil || o.Has(trial.CountersMissing))
		return isUnread || t.Step.Purpose == trial.LiveData
	})
}

// MostUsed returns the most that any replica used, in cores and bytes, with its start and its page cache. It returns
// NaN if that is not known.
func MostUsed(trials []trial.Trial, container string) (cores, memory float64) {
	started := false
	for _, t := range measured(trials) {
		for _, c := range replicas(t.Observation, container) {
			cores, memory = max(cores, known(c.CPUMax)), max(memory, known(c.WorkingSet))
			if t.Observation.Fresh {
				started = true
				cores, memory = max(cores, startingCores(t.Observation, c)), max(memory, known(c.MemoryPeak))
			}
		}
	}
	if !started {
		return math.NaN(), math.NaN()
	}
	return cores, memory
}

// MostCoresUnderLoad leaves the start out; NaN if it is not known.
func MostCoresUnderLoad(trials []trial.Trial, container string) float64 {
	var cores []float64
	for _, t := range measured(trials) {
		for _, c := range replicas(t.Observation, container) {
			cores = append(cores, known(c.CPUMax))
		}
	}
	if len(cores) == 0 {
		return math.NaN()
	}
	return slices.Max(cores)
}

// startingCores counts a start as a second at least, because the clocks of nodes are no finer. Its CPU time includes
// the runtime's work before the start, so the quotient may be above the limit, which the container can't have been.
func startingCores(o trial.Observation, c trial.ContainerUse) float64 {
	if o.Job != nil { // its start is a part of its run
		return 0
	}
	cores := known(c.StartupCPU) / max(1, known(o.Startup)/1e9)
	if c.CPULimit > 0 {
		return min(cores, float64(c.CPULimit)/1000)
	}
	return cores
}

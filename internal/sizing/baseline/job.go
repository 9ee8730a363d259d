package baseline

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type job struct{}

func (job) expect(g Goal) (int, time.Duration) { return len(jobSteps(g)), 0 }

func (job) defaultTime(g Goal) time.Duration { return g.Tuning.MaxTime }

// jobSteps are the runs of a check of a Job. Unless the user gives a duration, a run with generous limits sets it.
func jobSteps(g Goal) (all []trial.Step) {
	if g.Job.MaxDuration == 0 {
		ample := slices.Clone(g.Before)
		for i, c := range ample { // Kubernetes would take the generous limit for a missing request
			ample[i].CPURequest = cmp.Or(c.CPURequest, c.CPULimit, scenarios.ConservativeCPU)
			ample[i].MemoryRequest = cmp.Or(c.MemoryRequest, c.MemoryLimit, scenarios.ConservativeMemory)
		}
		for _, l := range g.Limits {
			ample = ample.With(l.Limit, max(l.Max, g.Before.Limit(l.Limit)))
		}
		all = append(all, trial.Step{Purpose: trial.Begin, Settings: g.Allowed(ample), Fresh: true, Reason: "how long does it take at best?"})
	}
	run := trial.Step{Purpose: trial.Validate, Settings: g.Before, Fresh: true, Reason: "a run at the current limits"}
	if g.First {
		return append(all, run)
	}
	return append(all, slices.Repeat([]trial.Step{run}, g.Job.Runs)...)
}

func judgedAs(j trial.Judgement, trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool { return t.Verdict.Judgement != j })
}

func (job) next(g Goal, trials []trial.Trial, _ time.Duration) (trial.Step, bool) {
	steps, passed := jobSteps(g), len(judgedAs(trial.Pass, trials))
	if passed == len(steps) || len(judgedAs(trial.Fail, trials)) > 0 || len(trials)-passed > trial.JobRepeats || settled(trials) ||
		trial.IdleRun(trials) != "" {
		return trial.Step{}, false
	}
	steps[passed].Within = g.JobWithin(trials)
	return steps[passed], true
}

func (job) conclude(g Goal, trials []trial.Trial, stopped error) Check {
	c := Check{Judgement: trial.Inconclusive, Findings: []Finding{}, Notes: []string{}}
	switch passed, failed := judgedAs(trial.Pass, trials), judgedAs(trial.Fail, trials); {
	case len(failed) > 0:
		c.find(Failed, true, "", failed[0].Verdict.Why, failed)
	case stopped != nil:
		c.Why = stopped.Error()
	case trial.IdleRun(trials) != "":
		c.Why = trial.IdleRun(trials)
	case len(passed) < len(jobSteps(g)):
		c.Why = "a run could not be judged: " + trials[len(trials)-1].Verdict.Why
	default:
		c.Judgement, c.Why = trial.Pass, "every run ended with exit code 0; in the last run "+passed[len(passed)-1].Verdict.Why
		c.findTooLarge(g, passed)
	}
	if len(c.Findings) > 0 && c.Findings[0].Error {
		c.Judgement, c.Why = trial.Fail, c.Findings[0].Text
	}
	return c
}

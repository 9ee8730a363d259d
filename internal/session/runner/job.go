package runner

import (
	"cmp"
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Running is the only phase of a Job's trial.
const Running Phase = "running"

// Job runs the trials of a workload that ends by itself. It is a trial.Runner.
type Job struct {
	Workload workload.Job
	Goal     trial.Goal
	// Budget limits a run whose step allows any time.
	Budget   time.Duration
	Progress func(Progress)
	// Heaps grow with each trial; not nil.
	Heaps runtimes.Readings
}

// RunTrial lets a slow run go on for twice the allowed time: its duration is worth knowing, and work that is cut off may do harm.
func (j Job) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	var run workload.JobRun
	done := make(chan error)
	go func() {
		var err error
		run, err = j.Workload.RunOnce(ctx, step.Settings, min(cmp.Or(2*step.Within, j.Budget), j.Budget))
		done <- err
	}()
	for tick := time.Tick(time.Second); ; {
		j.Progress(Progress{Step: step, Phase: Running, Planned: step.Within})
		select {
		case <-tick:
		case err := <-done:
			if ctx.Err() != nil {
				return interrupted(ctx), nil
			}
			return j.observation(step, run), err
		}
	}
}

func (j Job) observation(step trial.Step, run workload.JobRun) trial.Observation {
	o := trial.Observation{Start: run.Start, Window: run.Took, Planned: run.Took, Complete: !run.Stopped, Fresh: true, Invalid: run.Doubts,
		Job: &trial.JobRun{Brief: run.Brief, Overhead: run.Overhead}, Programs: programs(step, run.Series, len(run.Exits) == 0, j.Heaps)}
	for i := range run.Exits {
		run.Exits[i].BeforeReady = false // a Job is never Ready
	}
	o.Kills = observer.Classify(ends(run.Exits), run.Series, true, run.Start)
	for _, s := range run.Series {
		use, problems := useOfRun(s)
		o.Containers = append(o.Containers, use)
		for _, text := range problems {
			o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.CountersMissing, Text: text})
		}
		if text := otherLimits(j.Goal, step, s); text != "" {
			o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.SettingsDiffer, Text: text})
		}
	}
	for at := time.Second; at <= run.Took; at += time.Second {
		second := trial.Second{At: at}
		for _, s := range run.Series {
			second.Containers = append(second.Containers, observer.Second(s, run.Start.Add(at)))
		}
		o.Seconds = append(o.Seconds, second)
	}
	return o
}

// useOfRun also sees a peak between two samples: the kernel keeps a high-water mark, from which the page cache is taken off.
func useOfRun(s observer.Series) (trial.ContainerUse, []string) {
	if len(s.Samples) < 2 && s.Pod.CPULimit != nil { // the workload has a doubt, unless the container was too brief
		return trial.ContainerUse{Container: s.Container, Source: s.Source, CPULimit: *s.Pod.CPULimit, MemoryLimit: *s.Pod.MemoryLimit,
			KillsUncounted: true}, nil
	}
	var from, to time.Time
	if n := len(s.Samples); n > 0 {
		from, to = s.Samples[0].At, s.Samples[n-1].At
	}
	use, problems := observer.Use(s, from, to, true)
	if use.WorkingSet != nil && use.MemoryPeak != nil && use.FilePeak != nil {
		use.WorkingSet = new(max(*use.WorkingSet, *use.MemoryPeak-*use.FilePeak))
	}
	use.CPUMax = cmp.Or(use.CPUMax, use.CPU)
	return use, problems
}

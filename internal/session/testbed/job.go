package testbed

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// openJob opens a Job, a CronJob or a local command that ends.
func (o Opener) openJob(ctx context.Context, job subject.Subject, p Plan) (*Testbed, error) {
	runs := runner.Job{Budget: cmp.Or(p.Budget, job.File.Tuning.MaxTime), Progress: o.Tell.Progress,
		Heaps: runtimes.Readings{}}
	if job.InCluster() {
		return o.openClusterJob(ctx, job.File, p, runs)
	}
	return o.openLocalJob(ctx, job.File, p, runs)
}

func (o Opener) openClusterJob(ctx context.Context, file scenarios.File, p Plan, runs runner.Job) (*Testbed, error) {
	j, err := cluster.OpenJob(ctx, o.Request(p), file)
	if err != nil {
		return nil, err
	}
	runs.Workload, runs.Goal = j, j.Goal
	waits := patientOnNodes(runs, j.Goal, pause, o.Tell.Status)
	return &Testbed{File: j.File, Goal: j.Goal, Runner: waits, Clock: stopwatch(), Close: sync.OnceValue(j.Close),
		Machine: func() trial.Machine { return trial.Machine{} }, Warnings: j.Warnings, Around: &j.Snapshot,
		Build: j.Build, Known: j.Known, HasPast: j.HasRun}, nil
}

func (o Opener) openLocalJob(ctx context.Context, file scenarios.File, p Plan, runs runner.Job) (*Testbed, error) {
	w, err := local.New(file, local.Options{Notice: o.Tell.Notice})
	if err != nil {
		return nil, err
	}
	if runs.Goal, err = trial.NewGoal(file).Within(w.Ranges()...); err == nil {
		err = o.Request(p).ConfirmCommand(ctx, file.Workload.Name, runs.Goal)
	}
	if err != nil {
		return nil, errors.Join(err, w.Close(ctx))
	}
	runs.Workload, runs.Goal.Heaps = w, w.Heaps()
	b := o.LoadedFromHere(file, runs.Goal, w, local.TrialReader(), p)
	b.Runner = patientHere(runs, runs.Goal, o.Tell.Status)
	return b, nil
}

// pause has no alarms: they guard a copy in a cluster, and none exists between the runs of a Job.
func pause(ctx context.Context, d time.Duration) error {
	sleep.For(ctx, d)
	return nil
}

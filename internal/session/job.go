package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// overrideJob puts MaxDuration over the file of a Job, and refuses the flags that are for a load.
func (c Config) overrideJob(s *subject) error {
	switch job := s.file.Job; {
	case c.Rate+c.Selector != "" || len(c.Paths)+len(c.SLOs) > 0:
		return errors.New("a Job takes no load: leave out --path, --rate, --slo and --entry; --max-duration says how long a run may take")
	case !c.Cluster.ShortTrials() || c.Cluster.Setup:
		return errors.New("a Job is tested only as a copy with a sidecar: leave out --live, --metrics and --setup")
	case c.MaxDuration != 0 && c.MaxDuration < time.Second:
		return errors.New("--max-duration must be 1s or more")
	case c.MaxDuration != 0 && c.MaxDuration != job.MaxDuration:
		job.MaxDuration, s.text = c.MaxDuration, fmt.Appendf(s.text, "\n# --max-duration %v\n", c.MaxDuration) // for --resume
	}
	return nil
}

// readService is readSubject for a command that needs a load.
func (s *session) readService(ctx context.Context) (subject, error) {
	found, err := s.readSubject(ctx)
	if err == nil && found.work().runsToEnd {
		err = kubernetes.NotForJobs(found.file.Workload.Name)
	}
	return found, err
}

// openJob opens a Job, a CronJob or a local command that ends.
func (s *session) openJob(ctx context.Context, job subject, p plan) (*testbed, error) {
	runs := runner.Job{Budget: cmp.Or(p.Budget, job.file.Tuning.MaxTime), Progress: s.tell.Progress, Heaps: runtimes.Readings{}}
	return s.kindOf(job.file.Workload).openJob(s, ctx, job.file, p, runs)
}

func (s *session) openClusterJob(ctx context.Context, file scenarios.File, p plan, runs runner.Job) (*testbed, error) {
	j, err := cluster.OpenJob(ctx, s.request(p), file)
	if err != nil {
		return nil, err
	}
	runs.Workload, runs.Goal = j, j.Goal
	waits := patientOnNodes(runs, j.Goal, pause, s.tell.Status)
	return &testbed{file: j.File, goal: j.Goal, runner: waits, clock: stopwatch(), close: sync.OnceValue(j.Close), build: j.Build,
		machine: func() trial.Machine { return trial.Machine{} }, warnings: j.Warnings, around: &j.Snapshot,
		known: j.Known, hasPast: j.HasRun}, nil
}

func (s *session) openLocalJob(ctx context.Context, file scenarios.File, p plan, runs runner.Job) (*testbed, error) {
	w, err := local.New(file, local.Options{Notice: s.tell.Notice})
	if err != nil {
		return nil, err
	}
	if runs.Goal, err = trial.NewGoal(file).Within(w.Ranges()...); err == nil {
		err = s.request(p).ConfirmCommand(ctx, file.Workload.Name, runs.Goal)
	}
	if err != nil {
		return nil, errors.Join(err, w.Close(ctx))
	}
	runs.Workload, runs.Goal.Heaps = w, w.Heaps()
	b := s.loadedFromHere(file, runs.Goal, w, local.TrialReader(), p)
	b.runner = patientHere(runs, runs.Goal, s.tell.Status)
	return b, nil
}

// pause has no alarms: they guard a copy in a cluster, and none exists between the runs of a Job.
func pause(ctx context.Context, d time.Duration) error {
	sleep.For(ctx, d)
	return nil
}

package opener

import (
	"cmp"
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// openJob opens a Job, a CronJob or a local command that ends.
func (o Opener) openJob(ctx context.Context, job subject.Subject, p Plan) (*testbed.Testbed, error) {
	runs := runner.Job{Budget: cmp.Or(p.Budget, job.File.Tuning.MaxTime), Progress: o.Tell.Progress,
		Heaps: runtimes.Readings{}}
	if job.InCluster() {
		return o.onNodes(cluster.OpenJob(ctx, o.Request(p), job.File, runs))
	}
	return o.openLocalJob(ctx, job.File, p, runs)
}

func (o Opener) openLocalJob(ctx context.Context, file scenarios.File, p Plan, runs runner.Job,
) (*testbed.Testbed, error) {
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

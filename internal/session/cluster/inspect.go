package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// inspect finds out what there is and what the run may do. It changes nothing, apart from a set-up that the user asked for.
func (r *Run) inspect(ctx context.Context, file scenarios.File) (err error) {
	namespace := file.Workload.Namespace
	if r.patched = isPatched(file); r.patched && r.Live {
		return fault.BadInput(errors.New("--live tests no copy, so the hits would do to the live data what workload.copy_patch keeps from it; leave out one of the two"))
	}
	if r.Setup && !r.DryRun && !r.Again {
		if err := r.checkImage(true); err != nil {
			return err
		}
		if err := r.setUp(ctx, namespace); err != nil {
			return err
		}
	}
	if err := r.chooseCounters(ctx, namespace); err != nil {
		return err
	}
	why := r.whyNoGuard(ctx, namespace)
	if r.guarded = r.Live && why == ""; why != "" {
		r.Tell.Notice(fmt.Sprintf("no guard: %s\n  If this run is killed, nothing is restored until somebody runs: plimsoll restore%s", why, r.client.Context.Flags(namespace)))
	}
	r.place = r.Load.place(file.Traffic, r.Live, r.client.Inside())
	if r.missing, err = r.checkRights(ctx, file.Workload); err != nil {
		return err
	}
	if err := r.checkImage(r.guarded || r.countersNeedImage() || r.place == inJob); err != nil {
		return err
	}
	options := kube.Options{OnCopy: !r.Live, Paused: slices.Contains(r.Allow, allowGitOps), Patience: r.restoreTimeout(), Notice: r.Tell.Notice}
	options.FromInside = r.place == inJob || r.client.Inside()
	if r.Load.in(namespace) == namespace {
		options.OtherPods = agent.AtMost(r.Load.size(file))
	}
	if r.workload, err = kube.Open(ctx, r.client, file, options); err != nil {
		return err
	}
	if r.copy, _ = r.workload.Subject.(*kube.Copy); r.copy != nil {
		r.copy.OnNodes(r.NodeSelector)
		if err := r.uncopyable(r.workload.Original(), r.copy.Pod()); err != nil {
			return fault.BadInput(err)
		}
	}
	if err := r.checkReplicas(); err != nil {
		return fault.BadInput(err)
	}
	if err := r.awaitReady(ctx); err != nil {
		return err
	}
	if err := r.addSidecars(ctx); err != nil {
		return err
	}
	r.Goal, err = r.readGoal(ctx)
	r.Goal.LeastWindow = r.LeastWindow()
	r.Goal.Heaps, r.Goal.FillsHeaps = r.workload.Heaps(), r.copy != nil
	return fault.BadInput(err)
}

func isPatched(file scenarios.File) bool { return file.Workload.CopyPatch.Reveal() != "" }

// readGoal is the goal of the file, within what the cluster allows.
func (r *Run) readGoal(ctx context.Context) (trial.Goal, error) {
	file := r.workload.File()
	goal, err := trial.NewGoal(file).Within(r.workload.Ranges(ctx)...)
	switch {
	case err != nil:
	case r.Trials.Search:
		goal, err = r.workload.Narrowed(ctx, goal)
	default:
		goal.Before = r.workload.Made(ctx, goal.Before)
	}
	if err != nil || len(file.Traffic.Assumed) == 0 {
		return goal, err
	}
	r.floors = &floors{steps: goal.Steps}
	r.floors.add(r.workload.Floors(ctx))
	return r.floors.within(goal)
}

// settleWithin is the time for a workload to become Ready: it may have been rolled out just now.
const settleWithin = 30 * time.Second

// deployWithin is the same if another version was deployed during the run.
const deployWithin = 5 * time.Minute

// awaitReady waits until the live workload is Ready. The error says why it is not.
func (r *Run) awaitReady(ctx context.Context) error {
	for began := time.Now(); ; {
		why, err := r.workload.Unready(ctx)
		if err != nil || why == "" {
			return err
		}
		if waited := time.Since(began); waited > deployWithin || waited > settleWithin && !r.Again {
			return errors.New(why + "\nNothing was started: a test needs a workload that works")
		}
		select {
		case <-ctx.Done():
			return errors.New(trial.Interruption(ctx))
		case <-time.After(time.Second):
		}
	}
}

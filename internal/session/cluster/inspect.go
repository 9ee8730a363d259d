package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// inspection is what a run knows before it changes anything.
type inspection struct {
	connection
	// file is the scenario file as the user has given it.
	file    scenarios.File
	subject subject
	traits
	workload *kube.Kube
	counters *counters.Counters
	route    load.Route
	goal     trial.Goal
	// missing is what the result will lack.
	missing []preflight.Missing
}

// inspect finds out what there is and what the run may do. It changes nothing, apart from a set-up that the user asked for.
func (r Request) inspect(ctx context.Context, file scenarios.File) (inspection, error) {
	c, err := r.connect(ctx, &file)
	if err != nil {
		return inspection{}, err
	}
	i, err := c.openSubject(ctx, file)
	if err == nil {
		err = i.setGoal(ctx)
	}
	if err == nil && i.Trials.Search && i.goal.PileUpRequests() > 0 {
		i.goal.MakesStalls = i.counters.CanStall(ctx)
	}
	return i, err
}

// openSubject is all of an inspection but its goal.
func (c connection) openSubject(ctx context.Context, file scenarios.File) (i inspection, err error) {
	if c.Setup && !c.DryRun && !c.Again {
		if err := c.checkImage(true); err != nil {
			return i, err
		}
		if err := c.setUp(ctx); err != nil {
			return i, err
		}
	}
	if c.NoGuard {
		c.sayNoGuard("--guard=false")
	}
	if i.subject, err = c.chooseSubject(ctx, file); err != nil {
		return i, err
	}
	i.connection, i.traits = c, i.subject.traits()
	i.file = file
	i.route = c.Load.Route(i.hasURL, c.client.Inside())
	if err := i.route.Carries(file.Traffic); err != nil {
		return i, err
	}
	if i.counters, err = counters.Choose(ctx, counters.Config{Source: c.askedCounters(), NoSidecar: i.noSidecar, Client: c.client, Namespace: c.namespace,
		Image: c.image(), Template: c.template, Prometheus: c.Prometheus, InsecureTLS: c.KubeletInsecureTLS, DryRun: c.DryRun, Notice: c.Tell.Notice}); err != nil {
		return i, err
	}
	if i.missing, err = i.subject.checkRights(ctx, rightsCheck{c, file.Workload.Object, c.ask(file.Workload, i.route), i.counters.Traits()}); err != nil {
		return i, err
	}
	if err := c.checkImage(i.makesPods()); err != nil {
		return i, err
	}
	if i.workload, err = i.subject.open(ctx, i.options(file), i.counters); err != nil {
		return i, err
	}
	i.traits = i.subject.traits() // opening has shown the state of the live Pods
	if text := i.staleReplicas(); text != "" && i.planIsRead() {
		c.Tell.Notice("warning: " + text)
	}
	return i, nil
}

func (i *inspection) setGoal(ctx context.Context) (err error) {
	i.goal, err = i.readGoal(ctx)
	i.goal.LeastWindow = i.counters.Traits().LeastWindow
	i.goal.Heaps = i.workload.Heaps(i.workload.ConfigMaps(ctx))
	i.goal.FillsHeaps = i.fillsHeaps
	return err
}

// makesPods is true if the run starts Plimsoll's image.
func (i inspection) makesPods() bool {
	return i.guarded || i.counters.Traits().NeedsImage || i.route.FromPods || i.boundary.IsFenced()
}

func (i inspection) options(file scenarios.File) kube.Options {
	options := kube.Options{Paused: slices.Contains(i.Allow, allow.GitOps), Patience: i.restoreTimeout(), Notice: i.Tell.Notice,
		FromInside: i.route.FromPods || i.client.Inside(), Next: i.Next, Secrets: i.Secrets}
	if i.Load.In(i.namespace) == i.namespace {
		options.OtherPods = agent.AtMost(i.Load.Size(file))
	}
	return options
}

// readGoal is the goal of the file, within what the cluster and the owners allow.
func (i inspection) readGoal(ctx context.Context) (trial.Goal, error) {
	file := i.workload.File()
	goal, err := trial.NewGoal(file).Within(i.workload.Ranges(ctx)...)
	switch {
	case err != nil:
	case i.Trials.Search:
		goal, err = i.workload.Narrowed(ctx, goal)
	default:
		goal.Before = i.workload.Made(ctx, goal.Before)
	}
	if err != nil || !i.Trials.Search {
		return goal, fault.BadInput(err) // the bounds of the file leave no room
	}
	decision, err := i.workload.ReadDecision(ctx, i.Tell.Notice)
	if err != nil {
		return goal, err
	}
	goal.Minimums = decision.Minimums(goal.Before)
	if err := decision.Refusal(); err != nil {
		return goal, fault.BadInput(fmt.Errorf(`%w; to tune it, set that annotation to "false" on the workload`, err))
	}
	return goal, nil
}

// settleWithin is the time for a workload to become Ready: it may have been rolled out just now.
const settleWithin = 30 * time.Second

// deployWithin is the same if another version was deployed during the run, or after an OOM kill: the kubelet waits up to 5 minutes before
// it starts a container again.
const deployWithin = 6 * time.Minute

// awaitReady waits until the live workload is Ready. The error says why it is not.
func (r Request) awaitReady(ctx context.Context, w *kube.Kube) error {
	for began, killed := time.Now(), false; ; {
		why, oomKilled, err := w.Unready(ctx)
		if err != nil || why == "" {
			return err
		}
		if !killed && oomKilled {
			killed = true
			r.Tell.Notice(fmt.Sprintf("%s\nWaiting up to %v for its next start", why, deployWithin))
		}
		if waited := time.Since(began); waited > deployWithin || waited > settleWithin && !r.Again && !killed {
			return errors.New(why + "\nNothing was started: a test needs a workload that works")
		}
		if !sleep.For(ctx, time.Second) {
			return errors.New(trial.Interruption(ctx))
		}
	}
}

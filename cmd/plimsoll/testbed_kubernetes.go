package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// readerMargin is how long a forgotten reader outlives the budget: the last trial may end later.
const readerMargin = time.Hour

// errPlanned ends a dry run.
var errPlanned = exitError{Code: exitOK}

// clusterRun is a run on a workload in a cluster. Until takeOver nothing is touched.
type clusterRun struct {
	app *app
	clusterOptions
	client   *kubernetes.Client
	workload *kube.Kube
	goal     trial.Goal
	// floors is nil if the traffic is the user's own.
	floors *floors
	// counters is their source, and countersWhy what was passed over for it.
	counters, countersWhy string
	// missing is what the result will lack.
	missing []preflight.Missing
	// send and watch are load and counters without any handling of errors.
	send  runner.LoadFunc
	watch func(func() []observer.Target) runner.Watching
	peers *agent.Peers
	// nodes are those that Pods under test ran on.
	nodes []autoscaling.Node
	// alarms end the trial in progress and the run.
	alarms []runner.Alarm
	// guarded: there can be a guard; endGuard ends it, and is nil if there is none.
	guarded  bool
	endGuard func() error
}

// openKubernetes checks what the run may do, shows the plan, asks, and takes the workload over.
func (a *app) openKubernetes(ctx context.Context, file scenarios.File, o clusterOptions) (*testbed, error) {
	if o.kubectl == nil {
		return nil, usage(errors.New("a workload in a cluster is for tune and check"))
	}
	if err := o.validate(); err != nil {
		return nil, err
	}
	if err := sameNamespace(o.kubectl, "the scenario file", file.Workload.Namespace); err != nil {
		return nil, err
	}
	client, err := connect(ctx, o.kubectl)
	if err != nil {
		return nil, err
	}
	if file.Workload.Namespace == "" {
		file.Workload.Namespace = client.Namespace
	}
	r := &clusterRun{app: a, clusterOptions: o, client: client, peers: &agent.Peers{Client: client, Image: o.Image}}
	if err := r.look(ctx, file); err != nil {
		return nil, err
	}
	if err := a.confirm(ctx, r); err != nil {
		return nil, err
	}
	b, err := r.testbed(ctx)
	if err != nil {
		return nil, err
	}
	return b, r.takeOver(ctx, b)
}

// look finds out what there is and what the run may do; it changes nothing.
func (r *clusterRun) look(ctx context.Context, file scenarios.File) (err error) {
	namespace := file.Workload.Namespace
	if r.safety.Setup && r.DryRun == "" {
		if err := r.app.setUp(ctx, r.client, namespace, r.Yes); err != nil {
			return err
		}
	}
	r.counters, r.countersWhy = r.metrics.choose(ctx, r.client, namespace)
	if r.metrics.From == metricsAuto && r.counters == metricsServer && r.DryRun == "" {
		return exitError{exitNotMeasured, fmt.Errorf("no trial could pass, so nothing was started: CPU throttling and kills can't be read%s\n"+
			"  --setup creates what is missing, and asks first. By hand, as an administrator of the cluster:\n%s", r.countersWhy, readerCommands(namespace))}
	}
	why := r.unguarded(ctx, namespace)
	if r.guarded = why == ""; !r.guarded {
		r.app.notice(why)
	}
	if r.missing, err = r.ready(ctx, file); err != nil {
		return err
	}
	options := kube.Options{OnCopy: !r.Live, Paused: slices.Contains(r.Allow, allowGitOps), Patience: r.RestoreTimeout, Notice: r.app.notice}
	if r.load.in(namespace) == namespace {
		options.Beside = agent.AtMost(r.load.size(file))
	}
	r.workload, err = kube.Open(ctx, r.client, file, options)
	if err != nil {
		return usage(err)
	}
	if err := r.settled(ctx); err != nil {
		return exitError{exitNotMeasured, err}
	}
	r.goal, err = trial.NewGoal(r.workload.File()).Within(r.workload.Ranges(ctx)...)
	switch {
	case err != nil:
	case r.asIs:
		r.goal.Before = r.workload.Made(ctx, r.goal.Before)
	default:
		r.goal, err = r.workload.Narrowed(ctx, r.goal)
	}
	if err == nil && len(file.Traffic.Assumed) > 0 {
		r.floors = &floors{workload: r.workload}
		r.floors.look(ctx)
		r.goal, err = r.floors.within(r.goal)
	}
	return usageOf(err)
}

// testbed has what watches and what loads. The caller closes it.
func (r *clusterRun) testbed(ctx context.Context) (*testbed, error) {
	t, file := r.workload.Target(), r.workload.File()
	job := r.loadJob()
	send, from, err := loadPlace(file.Traffic, r.load, !r.Live, job)
	if err != nil {
		return nil, err
	}
	r.app.notice("load: " + from)
	if text := tooShort(file.Scenarios); text != "" {
		r.app.notice(text)
	}
	watch, endMetrics, err := r.watchers(readerJob{r.Image, r.goal.Tuning.MaxTime + readerMargin, agentLabels(t), r.template, r.app.notice},
		kubelets.Filter{Namespace: t.Namespace, Prefixes: []string{r.workload.Original().PodPrefix(), t.PodPrefix()}})
	if err != nil {
		return nil, usage(err)
	}
	worst, err := r.metrics.worst(file)
	if err != nil {
		return nil, err
	}
	r.send, r.watch = send, watch
	load := r.trialLoad(file.Traffic)
	one := &runner.Runner{Workload: r.workload, File: file, Goal: r.goal, Watch: watch, Load: load, QueryExtreme: worst}
	began := time.Now()
	b := &testbed{
		file:     file,
		goal:     r.goal,
		runner:   sameVersion{&explaining{Runner: alarmed{one, r}, run: r}, r},
		clock:    func() time.Duration { return time.Since(began) },
		watch:    func(v *view) { one.Progress = v.progress },
		cluster:  r.workload,
		around:   r.app.around(ctx, r.client, r.workload.Original()),
		warnings: append(warningsOf(r.missing), hiddenStalls(file.Traffic)...),
		build:    r.workload.Build(),
		nodes:    func() []autoscaling.Node { return r.nodes },
		close: func() error {
			defer endMetrics() // restore first
			defer r.peers.Close()
			defer func() {
				if err := job.Close(); err != nil {
					r.app.notice(err.Error())
				}
			}()
			if err := r.restore(); err != nil || r.endGuard == nil {
				return err // the guard tries again
			}
			if err := r.endGuard(); err != nil {
				r.app.notice(err.Error())
			}
			return nil
		},
	}
	if r.floors != nil {
		r.floors.Runner = b.runner
		b.runner, b.raise = r.floors, r.floors.raise
	}
	if r.beside.wanted() && r.Live {
		stoppable := func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
			return runner.Alarmed(load, r.alarms...)(ctx, plan)
		}
		b.beside = besideTrial{client: r.client, workload: r.workload, goal: r.goal, load: stoppable, options: r.beside, notice: r.app.notice,
			toURL: file.Traffic.URL != "" && r.load.From != loadFromJob}.run
	}
	return b, nil
}

// alarmed lets alarms end a trial also while Pods are replaced: with --live a limit that is too low harms users before
// there is any load.
type alarmed struct {
	trial.Runner
	run *clusterRun
}

func (a alarmed) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	return runner.Alarmed(a.Runner.RunTrial, a.run.alarms...)(ctx, step)
}

// sameVersion ends the run if another version is deployed, and remembers the nodes that Pods ran on.
type sameVersion struct {
	trial.Runner
	run *clusterRun
}

func (v sameVersion) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := v.Runner.RunTrial(ctx, step)
	v.run.seeNodes(ctx)
	if deployed := v.run.workload.Redeployed(ctx); deployed != nil { // which may be why there is an error
		return o, deployed
	}
	return o, err
}

// takeOver goes in a safe order: it starts the guard, takes the Lease, tries all that trials need, and only then makes
// the first change. If that fails it restores everything and closes the testbed.
func (r *clusterRun) takeOver(ctx context.Context, b *testbed) error {
	err := r.unchanged(r.startGuard(ctx))
	if err == nil {
		err = r.workload.Reserve(ctx)
	}
	if err == nil {
		r.removeEarlier(ctx)
		err = r.unchanged(r.rehearse(ctx))
	}
	if err == nil {
		err = r.unchanged(r.watchProduction(ctx))
	}
	if err == nil {
		err = r.workload.Begin(ctx)
	}
	if err != nil {
		return errors.Join(err, b.close())
	}
	return nil
}

// unchanged adds to an error that nothing was changed yet, and how to give another image if that is why.
func (r *clusterRun) unchanged(err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, agent.ErrImage) {
		err = fmt.Errorf("%w\n  Give an image with this version of plimsoll that the cluster can pull: --image REGISTRY/NAME:TAG (now %s).\n"+
			"  In a checkout, \"make image\" builds it. --pod-template FILE names the secret of a private registry,\n"+
			"  or the nodes that the image is for: spec: {nodeSelector: {kubernetes.io/arch: amd64}}", err, r.Image)
	} else if errors.Is(err, agent.ErrNotStarted) {
		err = fmt.Errorf("%w\n  --pod-template FILE gives plimsoll's Pods what the cluster asks for, such as labels, limits or tolerations (docs/kubernetes.md)", err)
	}
	return exitError{exitNotMeasured, fmt.Errorf("nothing was changed: %w", err)}
}

// removeEarlier deletes the Jobs of a dead run: this one holds the Lease, so no other is alive.
func (r *clusterRun) removeEarlier(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, r.RestoreTimeout)
	defer cancel()
	if err := r.load.removeAgents(ctx, r.client, r.workload.Target(), r.app.notice); err != nil {
		r.app.notice(err.Error()) // they end by their deadline
	}
}

func (a *app) notice(text string) {
	if a.stage != nil {
		printLines(a.stage, text)
		return
	}
	printLines(a.Err, text)
}

// restore also works if the run was interrupted. It deletes a copy.
func (r *clusterRun) restore() error {
	ctx, cancel := context.WithTimeout(context.Background(), r.RestoreTimeout)
	defer cancel()
	err := r.workload.Close(ctx)
	if err == nil {
		return nil
	}
	t, what := r.workload.Target(), "could not confirm that %s in namespace %s is restored"
	if !r.Live {
		what = "%s in namespace %s, the copy that was tested, may still be there"
	}
	return exitError{exitNotRestored, fmt.Errorf(what+": %w\n  run: plimsoll restore %s -n %s%s", t, t.Namespace, err, t, t.Namespace, r.sameCluster())}
}

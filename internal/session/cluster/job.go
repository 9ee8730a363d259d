package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// job is the copy of a Job or of a CronJob under test. It is a workload.Job, for one goroutine.
type job struct {
	bed      *testbed.Testbed
	copy     *copies.JobCopy
	counters counters.Job
	boundary boundary
	alarms   alarms
	takeover takeover
}

// OpenJob is Open for a Job. It needs no load and no live Pods. The caller calls Close, unless OpenJob fails.
// runs gets the Job and its goal, and becomes the Runner of the testbed.
func OpenJob(ctx context.Context, request Request, file scenarios.File, runs runner.Job) (*testbed.Testbed, error) {
	c, err := request.connect(ctx, &file)
	if err == nil {
		err = c.checkImage(true)
	}
	if err != nil {
		return nil, err
	}
	j := &job{bed: &testbed.Testbed{Machine: func() trial.Machine { return trial.Machine{} }}}
	if err := j.inspect(ctx, c, file); err != nil {
		return nil, err
	}
	if err := j.confirm(ctx, c); err != nil {
		return nil, err
	}
	j.alarms.always = []runner.Alarm{j.copy.AwaitLapse, j.boundary.breachAlarm(j.counters.AllContacts)}
	j.takeover = takeover{workload: expiringJob{expiring{Copy: j.copy.Copy, run: c}}, target: j.copy.Target(), config: c.Config,
		notice: c.Tell.Notice, unrestored: "%s in namespace %s, the copy that was tested, may still be there",
		removeEarlier: inspection{connection: c, workload: j.copy.Kube}.removeEarlier,
		rehearse:      func(context.Context) error { return nil }, // that would do the work
		setAlarms:     func(ctx context.Context) error { return j.alarms.setAbortWhen(ctx, request) }}
	if err := j.takeover.begin(ctx); err != nil {
		return nil, err
	}
	runs.Workload = j
	runs.Goal = j.bed.Goal
	j.boundary.accept()
	j.bed.AcceptedHosts = j.boundary.accepted
	j.bed.OutsideCalls = j.boundary.warnings
	j.bed.Runner = runs
	j.bed.Clock = testbed.Stopwatch()
	j.bed.Close = sync.OnceValue(j.Close)
	return j.bed, nil
}

// expiringJob creates nothing before its first run.
type expiringJob struct{ expiring }

func (expiringJob) Begin(context.Context) error { return nil }

func (j *job) inspect(ctx context.Context, c connection, file scenarios.File) (err error) {
	if j.copy, err = copies.OpenJob(ctx, c.client, file,
		kube.Options{Patience: c.restoreTimeout(), Notice: c.Tell.Notice, Secrets: c.Secrets}); err != nil {
		return err
	}
	w, bed := j.copy, j.bed
	w.OnNodes(c.NodeSelector)
	if why := kubernetes.Uncopied(w.Pod()); why != "" {
		return fault.BadInput(fmt.Errorf("a copy of %s would not work: %s; change that with workload.copy_patch", w.Original(), why))
	}
	if err := c.uncopyable(w.Original(), w.Risks(ctx)); err != nil {
		return err
	}
	j.boundary = c.decideSharing(ctx, w.Copy, w.Shared(), errJobHasNoFence)
	config := counters.Config{Client: c.client, Namespace: c.namespace, Image: c.image(), Template: c.template}
	config.LookUp = w.HostsToLookUp(j.boundary.List.Hosts)
	if j.counters, err = counters.ForJob(ctx, config, w, c.Trials.Search); err != nil {
		return err
	}
	w.ReserveForSidecars(nil)
	if bed.Goal, err = (inspection{connection: c, workload: w.Kube}).readGoal(ctx); err != nil {
		return err
	}
	bed.File, bed.Build, bed.Goal.Heaps = w.File(), w.Build(), w.Heaps(w.ConfigMaps(ctx))
	for _, name := range w.Emptied() {
		bed.Warnings = append(bed.Warnings, "volume "+name+" is empty in the copy: if the Job reads it, set it in workload.copy_patch")
	}
	if w.LastRun > 0 && file.Workload.CopyPatch.Reveal() == "" && bed.Goal.Job.PodsAMonth == 0 {
		bed.Warnings = append(bed.Warnings, "the Job has completed: if that left no work to do, give the copy data in workload.copy_patch")
	}
	bed.Goal.Job.MayLackData = len(bed.Warnings) > 0
	if c.Trials.Compared {
		bed.Goal.Job.LastRun, bed.Known = w.LastRuns(ctx)
		bed.Known = append(bed.Known, w.Configured(ctx)...)
		bed.HasPast = w.HasRun()
	}
	around, err := snapshot.OfJob(ctx, c.client, w.Tested())
	around.Workload.Fargate = w.OnFargate(ctx)
	bed.Around = &around
	return err
}

func (j *job) confirm(ctx context.Context, c connection) error {
	w, bed := j.copy, j.bed
	plan, err := w.Plan(ctx, bed.Goal, tuner.Decide(bed.Goal, nil).Settings, c.DryRun)
	if err == nil {
		err = c.refusal(kube.Plan{System: plan.System})
	}
	if err != nil {
		return err
	}
	if err := c.unaccepted(w.Original().String(), j.boundary.Sharing); err != nil {
		return errors.Join(c.unrepeatable(), err) // so that one more try has all flags
	}
	b := c.jobPlan(fmt.Sprintf("%s in namespace %s is not started or changed: plimsoll runs a copy", w.Original(), c.namespace), bed.Goal)
	b.line("creates", "%s (one Pod) for each run, even while the real Job runs; deleted after it", w.Target())
	if w.Completions > 1 {
		b.line("", "that is the first of the Job's %d Pods; the others may need more", w.Completions)
	}
	plan.Sharing = j.boundary.Sharing
	b.shares(plan)
	b.consent(plan.Sharing)
	for _, text := range plan.Patched {
		b.line("patches", "%s", printable.Line(text))
	}
	b.line("alerts", "may see its failures: silence job_name=%q", w.Target().Object)
	if runs := time.Duration(c.Trials.Expect(bed.Goal).Trials); w.LastRun > 0 && w.Completions == 1 {
		b.line("takes", "about %.0f min: its last run took %s", max((runs*(w.LastRun+replaceTime)).Minutes(), 1), units.Time(w.LastRun))
	}
	for _, policy := range plan.Policies {
		bed.Warnings = append(bed.Warnings, policy+": let the policy select the label plimsoll.dev/copy too")
	}
	for _, text := range bed.Warnings {
		b.line("WARNING", "%s", text)
	}
	c.planImage(b)
	if err := c.agreeToJob(ctx, b, plan.Sharing.Needs()); err != nil {
		return err
	}
	return c.loadImage(ctx)
}

// ConfirmCommand is for a local command that ends: it gets the plan and the question of a Job.
func (r Request) ConfirmCommand(ctx context.Context, name string, g trial.Goal) error {
	return r.agreeToJob(ctx, r.jobPlan(name+" runs on this machine, with your files and permissions", g), nil)
}

func (r Request) jobPlan(title string, g trial.Goal) *planLines {
	b, e := &planLines{}, r.Trials.Expect(g)
	most := e.Trials + trial.JobRepeats
	if r.Trials.Search {
		most = g.Tuning.MaxTrials
	}
	fmt.Fprintln(&b.short, title)
	b.line("REPEATS", "its work in each trial: about %s, %d at most. What it writes or sends is real", units.Count(e.Trials, "time"), most)
	if r.Trials.Search {
		b.line("", "some runs get too little memory on purpose, and are killed halfway")
	}
	within := "1.5 times its duration with generous limits (or set --max-duration)"
	if g.Job.MaxDuration > 0 {
		within = units.Time(g.JobWithin(nil))
	}
	b.line("expects", "exit code 0 within %s", within)
	return b
}

// agreeToJob shows the plan, and asks for agreement. needs are the words of --allow that a yes accepts.
func (r Request) agreeToJob(ctx context.Context, plan *planLines, needs []string) error {
	r.Tell.Notice(plan.short.String())
	if r.DryRun {
		return ErrDryRun
	}
	if err := r.unrepeatable(); err != nil {
		return err
	}
	return allow.Ask(ctx, r.Confirm, needs)
}

// unrepeatable returns an error if nobody will be asked, and the user has not allowed the work of a Job to be repeated.
func (r Request) unrepeatable() error {
	if r.Unattended && !slices.Contains(r.Allow, allow.Repeat) {
		return refuse(allow.Repeat, "each trial does the Job's work again, so --yes is not enough")
	}
	return nil
}

// RunOnce implements workload.Job.
func (j *job) RunOnce(ctx context.Context, settings trial.Settings, longest time.Duration) (workload.JobRun, error) {
	run, err := runner.Alarmed(func(ctx context.Context, settings trial.Settings) (workload.JobRun, error) {
		return j.counters.RunOnce(ctx, settings, longest)
	}, j.alarms.always...)(ctx, settings)
	j.boundary.endTrial(ctx, j.counters.AllContacts())
	return run, j.copy.Explained(cmp.Or(err, j.boundary.breach()))
}

// Close deletes the copy, also if the run was interrupted.
func (j *job) Close() error {
	defer j.counters.Close()
	return j.takeover.end()
}

package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/trial"
)

// The values of Coexistence.Mode.
const (
	CoexistAsIs      = "as-is"
	coexistSuggested = "suggested"
	coexistOff       = "off"
)

// Coexistence sets the trial with autoscalers, after a search on the live object.
type Coexistence struct {
	// Mode says how the autoscalers are set; empty: there is no such trial.
	Mode string
	// Ramp and Hold are durations; 0: as long as the autoscalers need.
	Ramp, Hold time.Duration
	// Round is how often the VPA's updater acts.
	Round time.Duration
	// Hits is the name of hits per second in the custom-metrics API; empty: not given.
	Hits string
}

func (c Coexistence) wanted() bool { return c.Mode == CoexistAsIs || c.Mode == coexistSuggested }

// Fits is true if the user has asked to test autoscalers that are fitted to the result.
func (c Coexistence) Fits() bool { return c.Mode == coexistSuggested }

func (c Coexistence) validate() error {
	if c.Mode != "" && (c.Ramp < 0 || c.Hold < 0 || c.Round <= 0) {
		return errors.New("--coexistence-ramp and --coexistence-hold must not be below 0, --vpa-round must be above 0")
	}
	return oneOf("--coexistence", c.Mode, CoexistAsIs, coexistSuggested, coexistOff)
}

// coexisting is the trial with autoscalers. They don't act on a copy.
type coexisting struct {
	*live
	tools instruments
}

// run runs the trial with autoscalers. It returns an inconclusive verdict if the trial can't run, and the
// zero verdict if nothing acts on the workload.
func (x coexisting) run(ctx context.Context, m autoscaling.Measured) autoscaling.Coexistence {
	t := autoscaling.Trajectory{Derived: m.Settings}
	acts, err := x.releaseAutoscalers(ctx, m, &t)
	if err == nil && !acts {
		return autoscaling.Coexistence{}
	}
	if err == nil {
		t, err = x.loadAutoscaled(ctx, m, t)
	}
	if err != nil {
		t.NotRun = err.Error()
		if ctx.Err() != nil {
			t.NotRun = "it was interrupted"
		}
	}
	return autoscaling.JudgeCoexistence(t)
}

// releaseAutoscalers releases the autoscalers, changes them if asked to, and starts fresh Pods with the derived settings: they
// show at once what a VPA does to a new Pod. acts is false if there is no autoscaler.
func (x coexisting) releaseAutoscalers(ctx context.Context, m autoscaling.Measured, t *autoscaling.Trajectory) (acts bool, err error) {
	target := x.workload.Target()
	s, err := snapshot.Read(ctx, x.client, target.Namespace, target.String())
	if err != nil || len(s.HPAs)+len(s.VPAs)+len(s.ScaledObjects) == 0 {
		return err != nil, err
	}
	if err := x.workload.ReleaseAutoscalers(ctx); err != nil {
		return true, err
	}
	if s, err = snapshot.Read(ctx, x.client, target.Namespace, target.String()); err != nil || !autoscaling.Autoscaled(s) {
		return err != nil, err
	}
	if x.Coexistence.Mode == coexistSuggested {
		if t.Suggested, err = x.patchAutoscalers(ctx, s, m); err != nil {
			return true, err
		}
	}
	if _, err := x.workload.Apply(ctx, m.Settings, true); err != nil {
		return true, fmt.Errorf("apply settings: %w", err)
	}
	_, ready, err := x.workload.AwaitReady(ctx)
	if err == nil && !ready {
		err = errors.New("a replica did not become Ready with the autoscalers")
	}
	return true, err
}

// patchAutoscalers applies the suggested patches of the autoscalers. If the name of hits per second was given, the HPA scales on
// these.
func (x coexisting) patchAutoscalers(ctx context.Context, s autoscaling.Snapshot, m autoscaling.Measured) ([]autoscaling.Patch, error) {
	var c *autoscaling.Combination
	if x.Coexistence.Hits != "" {
		c = autoscaling.Combine(s, &m, x.Coexistence.Hits)
	}
	patches := autoscaling.AutoscalerPatches(autoscaling.Evaluate(s, &m), c)
	var all []kube.AutoscalerPatch
	for _, patch := range patches {
		objects, err := snapshot.Documents(patch.Object.String(), []byte(patch.YAML))
		if err != nil {
			return nil, err
		}
		for _, o := range objects {
			spec, _ := o.Object["spec"].(map[string]any)
			all = append(all, kube.AutoscalerPatch{Kind: patch.Object.Kind, Name: patch.Object.Name, Spec: spec})
		}
	}
	return patches, x.workload.PatchAutoscalers(ctx, all)
}

// loadAutoscaled plans the load for the autoscalers as they are now, and runs it.
func (x coexisting) loadAutoscaled(ctx context.Context, m autoscaling.Measured, t autoscaling.Trajectory) (autoscaling.Trajectory, error) {
	target := x.workload.Target()
	s, err := snapshot.Read(ctx, x.client, target.Namespace, target.String())
	if err != nil {
		return t, err
	}
	o := x.Coexistence
	plan := autoscaling.PlanCoexistence(s, m, autoscaling.CoexistenceOptions{Ramp: o.Ramp, Hold: o.Hold, Round: o.Round, Hits: cmp.Or(o.Hits, autoscaling.HitsMetric)})
	t.Derived, t.Scaler, t.Round = plan.Derived, plan.Scaler, plan.Round
	file := x.workload.File()
	address := ""
	if !x.tools.route.ToURL {
		var name string
		if name, address, err = x.workload.ServiceAddress(ctx); err != nil {
			return t, fmt.Errorf("no load reaches Pods that come later: %w, and it does not go to traffic.url", err)
		}
		x.Tell.Notice(fmt.Sprintf("the load with autoscalers goes to Service %s", name))
	}
	scenario := plan.Scenario(x.tools.runner.Goal.Scenario(x.tools.runner.Goal.Tuning.Confirm).Warmup)
	x.Tell.Status(fmt.Sprintf("with its autoscalers (%s): from %.4g/s to %.4g/s in %v, then %v", o.Mode, plan.LeastRate, plan.HoldRate, plan.Ramp, plan.Hold))
	if plan.StartWait > 0 {
		x.Tell.Status(fmt.Sprintf("waiting until %d replicas are left, %v at most", plan.StartReplicas, plan.StartWait))
	}
	load := runner.Coexistence{
		Traffic: m.Standard.WithTimeout(file).Traffic, Address: address, Scenario: scenario,
		SLOs:  x.tools.runner.Goal.HeldTo(m.Standard).SLOs[x.tools.runner.Goal.Tuning.Confirm],
		Load:  runner.Alarmed(x.tools.runner.Load, slices.Concat(x.tools.alarms.onPods, x.tools.alarms.always)...),
		Begin: plan.StartReplicas, Rest: plan.StartWait,
		Look: func(ctx context.Context, events bool) (autoscaling.State, error) {
			return snapshot.ReadState(ctx, x.client, target.Namespace, target.String(), events)
		},
		OnSecond: func(second loadgen.Second) {
			x.Tell.Progress(runner.Progress{Step: trial.Step{Scenario: "autoscalers"}, Phase: runner.Loading, Planned: scenario.Duration(), Second: new(runner.SecondOf(second))})
		},
	}
	replaced := func() error { return under(ctx, x.tools.alarms.always, x.tools.alarms.production.AwaitReplaced) }
	t, err = repeatEvicted(func() (autoscaling.Trajectory, error) { return load.Run(ctx, t) }, replaced, x.Tell.Notice)
	return t, errors.Join(err, x.workload.CheckUnchanged())
}

// mostCoexistences is lower than mostEvictions, because this trial is long.
const mostCoexistences = 3

// repeatEvicted runs the load again if an eviction ended it.
func repeatEvicted(load func() (autoscaling.Trajectory, error), replaced func() error, say func(string)) (autoscaling.Trajectory, error) {
	for n := 1; ; n++ {
		t, err := load()
		evicted, is := errors.AsType[kubernetes.Evicted](err)
		if !is || n == mostCoexistences {
			return t, err
		}
		if err := replaced(); err != nil {
			return t, err
		}
		say("the trial begins again, because " + evicted.Error())
	}
}

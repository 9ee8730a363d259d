package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/runlog"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// The values of --coexistence; the first is the default.
const (
	besideAsIs      = "as-is"
	besideSuggested = "suggested"
	besideOff       = "off"
)

// besideOptions are the flags of the trial beside autoscalers.
type besideOptions struct {
	Mode string
	// Ramp and Hold are durations; 0: as long as the autoscalers need.
	Ramp, Hold time.Duration
	// Round is how often the VPA's updater acts.
	Round time.Duration
	// Hits is the name of hits per second in the custom-metrics API; empty: not given.
	Hits string
}

func (o *besideOptions) register(f *pflag.FlagSet) {
	f.StringVar(&o.Mode, "coexistence", besideAsIs, "autoscalers: `how` they are set: as-is, suggested (as plimsoll compat suggests, restored afterwards), or off (no such trial)")
	f.DurationVar(&o.Ramp, "coexistence-ramp", 0, "autoscalers: how long the load rises (default: time for each Pod that is needed to start)")
	f.DurationVar(&o.Hold, "coexistence-hold", 0, "autoscalers: how long the load then stays the same (default: 3 rounds of the VPA's updater, and time for the HPA)")
	f.DurationVar(&o.Round, "vpa-round", time.Minute, "autoscalers: how often the VPA's updater acts (its --updater-interval)")
	f.StringVar(&o.Hits, "hits-metric", "", "autoscalers: `name` of hits per second in the custom-metrics API; with --coexistence suggested, the HPA scales on it")
}

// wanted is also false for commands without such a trial.
func (o besideOptions) wanted() bool { return o.Mode == besideAsIs || o.Mode == besideSuggested }

func (o besideOptions) validate() error {
	modes := []string{besideAsIs, besideSuggested, besideOff}
	switch {
	case o.Mode == "":
		return nil // a command without it
	case !slices.Contains(modes, o.Mode):
		return usage(fmt.Errorf("--coexistence: %q given; allowed: %s, %s, %s", o.Mode, modes[0], modes[1], modes[2]))
	case o.Ramp < 0 || o.Hold < 0 || o.Round <= 0:
		return usage(errors.New("--coexistence-ramp and --coexistence-hold must not be below 0, --vpa-round must be above 0"))
	}
	return nil
}

func (o besideOptions) metric() string { return cmp.Or(o.Hits, autoscaling.HitsMetric) }

// together runs the trial beside autoscalers after a search that derived settings, saves its verdict, and returns its
// exit code. A saved verdict is kept unless it was doubtful or again says that trials came after it.
func (a *app) together(ctx context.Context, b *testbed, log *runlog.Log, c *runlog.Contents, again bool, v *view) (exitCode, error) {
	if again {
		c.Beside = nil // it was about other limits
	}
	m := autoscaling.FromTrials(c.Header.File, c.Trials, *c.Result.Result)
	if b.beside == nil || m == nil || !c.Result.Result.Verified {
		return exitOK, nil
	}
	var verdict autoscaling.Coexistence
	if len(c.Beside) == 0 || json.Unmarshal(c.Beside, &verdict) != nil || verdict.Judgement == trial.Inconclusive {
		verdict = b.beside(ctx, *m, v.terminal)
		if verdict.Judgement == "" {
			return exitOK, nil // no autoscaler
		}
		text, err := json.Marshal(verdict)
		if err == nil {
			err = log.AppendBeside(text)
		}
		if err != nil {
			return exitNotMeasured, err
		}
		c.Beside = text
	}
	v.keep(reports.TogetherLine(verdict, v.style))
	switch verdict.Judgement {
	case trial.Pass:
		return exitOK, nil
	case trial.Fail:
		return exitMissed, nil
	}
	return exitNotMeasured, nil
}

type besideTrial struct {
	client   *kubernetes.Client
	workload *kube.Kube
	goal     trial.Goal
	load     runLoad
	// toURL: the load goes to the URL of the file, and not to Pods or a Service.
	toURL   bool
	options besideOptions
	notice  func(string)
}

// run returns an inconclusive verdict if the trial can't run, and the zero verdict if nothing acts on the workload.
func (b besideTrial) run(ctx context.Context, m autoscaling.Measured, term *terminal) autoscaling.Coexistence {
	t := autoscaling.Trajectory{Derived: m.Settings}
	acts, err := b.prepare(ctx, m, &t)
	if err == nil && !acts {
		return autoscaling.Coexistence{}
	}
	if err == nil {
		t, err = b.rehearse(ctx, m, t, term)
	}
	if err != nil {
		t.NotRun = err.Error()
		if ctx.Err() != nil {
			t.NotRun = "it was interrupted"
		}
	}
	return autoscaling.JudgeCoexistence(t)
}

// prepare releases the autoscalers, changes them if asked to, and starts fresh Pods with the derived settings: they
// show at once what a VPA does to a new Pod. acts is false if there is no autoscaler.
func (b besideTrial) prepare(ctx context.Context, m autoscaling.Measured, t *autoscaling.Trajectory) (acts bool, err error) {
	s, err := b.snapshot(ctx)
	if err != nil || len(s.HPAs)+len(s.VPAs)+len(s.ScaledObjects) == 0 {
		return err != nil, err
	}
	if err := b.workload.ReleaseAutoscalers(ctx); err != nil {
		return true, err
	}
	if s, err = b.snapshot(ctx); err != nil || !autoscaling.Autoscaled(s) {
		return err != nil, err
	}
	if b.options.Mode == besideSuggested {
		if t.Suggested, err = b.suggest(ctx, s, m); err != nil {
			return true, err
		}
	}
	if _, err := b.workload.Apply(ctx, m.Settings, true); err != nil {
		return true, fmt.Errorf("apply settings: %w", err)
	}
	_, ready, err := b.workload.AwaitReady(ctx)
	if err == nil && !ready {
		err = errors.New("a replica did not become Ready with the autoscalers")
	}
	return true, err
}

func (b besideTrial) snapshot(ctx context.Context) (autoscaling.Snapshot, error) {
	target := b.workload.Target()
	return snapshot.Read(ctx, b.client, target.Namespace, target.String())
}

// suggest applies the suggested patches of the autoscalers. If the name of hits per second was given, the HPA scales on
// these.
func (b besideTrial) suggest(ctx context.Context, s autoscaling.Snapshot, m autoscaling.Measured) ([]autoscaling.Patch, error) {
	var c *autoscaling.Combination
	if b.options.Hits != "" {
		c = autoscaling.Combine(s, &m, b.options.Hits)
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
	return patches, b.workload.PatchAutoscalers(ctx, all)
}

// rehearse plans the load for the autoscalers as they are now, and runs it.
func (b besideTrial) rehearse(ctx context.Context, m autoscaling.Measured, t autoscaling.Trajectory, term *terminal) (autoscaling.Trajectory, error) {
	s, err := b.snapshot(ctx)
	if err != nil {
		return t, err
	}
	o := b.options
	r := autoscaling.PlanCoexistence(s, m, autoscaling.CoexistenceOptions{Ramp: o.Ramp, Hold: o.Hold, Round: o.Round, Hits: o.metric()})
	t.Derived, t.Scaler, t.Round = r.Derived, r.Scaler, r.Round
	file := b.workload.File()
	address := ""
	if !b.toURL {
		var name string
		if name, address, err = b.workload.ServiceAddress(ctx); err != nil {
			return t, fmt.Errorf("no load reaches Pods that come later: %w, and it does not go to traffic.url", err)
		}
		b.notice(fmt.Sprintf("the load with autoscalers goes to Service %s", name))
	}
	scenario := r.Scenario(b.warmup())
	term.keep(fmt.Sprintf("with its autoscalers (%s): from %.4g to %.4g hits/s in %v, then %v", o.Mode, r.LeastRate, r.HoldRate, r.Ramp, r.Hold))
	if r.StartWait > 0 {
		term.live(time.Now(), fmt.Sprintf("beside  waiting until %d replicas are left, %v at most", r.StartReplicas, r.StartWait))
	}
	target := b.workload.Target()
	defer term.erase()
	t, err = runner.Beside{
		Traffic: file.Traffic, Address: address, Scenario: scenario, SLOs: b.goal.SLOs[b.goal.Tuning.Confirm], Load: b.load,
		Begin: r.StartReplicas, Rest: r.StartWait,
		Look: func(ctx context.Context, events bool) (autoscaling.State, error) {
			return snapshot.ReadState(ctx, b.client, target.Namespace, target.String(), events)
		},
		OnSecond: func(second loadgen.Second) {
			term.live(time.Now(), fmt.Sprintf("beside  %s of %s  %s", second.At.Truncate(time.Second), scenario.Duration(), reports.LoadLine(runner.SecondOf(second))))
		},
	}.Run(ctx, t)
	return t, errors.Join(err, b.workload.CheckUnchanged())
}

// warmup is that of the confirming soak.
func (b besideTrial) warmup() time.Duration {
	for _, s := range b.goal.Scenarios {
		if s.Name == b.goal.Tuning.Confirm {
			return s.Warmup
		}
	}
	return 0
}

package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// liveUseTime limits one reading of the metrics, and livePeakTime one of all peaks.
	liveUseTime, livePeakTime = 20 * time.Second, 2 * time.Minute
	// liveUseEvery is the pace of metrics-server.
	liveUseEvery = 15 * time.Second
)

// readProduction is called before the first trial. With --live nothing is read later: the trials replace the Pods.
func (r *run) readProduction(ctx context.Context, command runlog.Command) {
	r.readLiveUse(ctx)
	if !r.Uncompared {
		r.live.Add(r.bed.known...)
		r.readKernel(ctx)
		r.readHistory(ctx, command)
	}
}

func (r *run) readLiveUse(ctx context.Context) {
	if r.bed.deployed == nil {
		return
	}
	limited, cancel := context.WithTimeout(ctx, liveUseTime)
	defer cancel()
	seen, err := r.bed.deployed.LiveUse(limited)
	if ctx.Err() != nil { // the trial has ended, which is no failure of the metrics
		err = nil
	}
	r.live.AddMetrics(seen, err)
}

// readKernel runs cat in the live Pods: for their peaks, and for the heaps that would shrink with the limit.
func (r *run) readKernel(ctx context.Context) {
	if r.bed.deployed == nil || r.Uncompared || !r.live.ReadsKernel() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, livePeakTime)
	defer cancel()
	r.live.AddKernel(r.bed.deployed.LivePeaks(ctx))
	r.heapsRead = r.live.ShrinkingHeaps()
	for _, container := range r.heapsRead {
		if r.live.ReadsKernel() {
			r.live.AddHeaps(r.bed.deployed.LiveHeaps(ctx, container))
		}
	}
}

// watchLive reads production before anything changes. A command that recommends nothing takes the usage of the live Pods as its least
// values, if its traffic is assumed.
func (r *run) watchLive(ctx context.Context, p plan) (err error) {
	assumed := len(r.bed.file.Traffic.Assumed) > 0
	if r.comparesWithProduction(p) && len(r.bed.members) == 0 {
		r.readProduction(ctx, p.command)
	} else if assumed {
		r.readLiveUse(ctx)
	}
	if r.bed.deployed == nil || p.Search || !assumed {
		return nil
	}
	var least []trial.Range
	for _, l := range r.bed.goal.Limits {
		usage := cmp.Or(r.live.Most(l.Limit, trial.LiveUsage).Amount, r.bed.goal.Before.Request(l.Limit))
		used := r.bed.goal.Steps.RoundUp(l.Resource, float64(usage))
		least = append(least, trial.Range{Container: l.Container, Resource: l.Resource, Min: min(used, l.Max)})
	}
	r.bed.goal, err = r.bed.goal.Within(least...)
	return err
}

// comparesWithProduction reports whether the run holds its values against what the live Pods have needed.
func (r *run) comparesWithProduction(p plan) bool { return recommends(p.command) || r.next != nil }

func recommends(command runlog.Command) bool {
	return command == runlog.Tune || command == runlog.Envelope
}

// withLive adds to each observation what production has shown so far, so that the confirming trials run at values that cover it.
type withLive struct {
	trial.Runner
	run *run
}

func (w withLive) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	during, stop := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for sleep.For(during, liveUseEvery); during.Err() == nil; sleep.For(during, liveUseEvery) {
			w.run.eachCopied(func(r *run) { r.readLiveUse(during) })
		}
	}()
	o, err := w.Runner.RunTrial(ctx, step)
	stop()
	<-stopped
	w.run.addTrial(o)
	if ctx.Err() == nil {
		w.run.eachCopied(func(r *run) { r.readAfter(ctx, step) })
	}
	o.Live = w.run.liveFacts()
	return o, err
}

// readAfter runs few commands, because each shows in the audit log: after a soak, and when a trial has found a JVM.
func (r *run) readAfter(ctx context.Context, step trial.Step) {
	r.readLiveUse(ctx)
	if step.Soak() || !slices.Equal(r.heapsRead, r.live.ShrinkingHeaps()) {
		r.readKernel(ctx)
	}
	if step.Soak() {
		r.readLiveTraffic(ctx)
	}
}

// eachCopied calls read for each workload whose live Pods the trials leave alone.
func (r *run) eachCopied(read func(*run)) {
	for _, one := range append([]*run{r}, r.members...) {
		if one.kindOf(one.bed.file.Workload).onePod {
			read(one)
		}
	}
}

// resumedTrials are the trials of the log, with what production shows today. The search may end without a new trial, and the logs of
// earlier versions know nothing of production.
func (r *run) resumedTrials(ctx context.Context) []trial.Trial {
	trials := slices.Clone(r.contents.Trials)
	for i := range trials {
		r.addTrial(trials[i].Observation)
		if r.Uncompared {
			trials[i].Observation.Live = nil
		}
	}
	if len(trials) == 0 {
		return trials
	}
	r.eachCopied(func(r *run) {
		if !slices.Equal(r.heapsRead, r.live.ShrinkingHeaps()) {
			r.readKernel(ctx)
		}
	})
	if facts := r.liveFacts(); len(facts) > 0 {
		trials[len(trials)-1].Observation.Live = facts
	}
	return trials
}

// addTrial gives each workload of an application its own part of the observation.
func (r *run) addTrial(o trial.Observation) {
	if len(r.members) == 0 {
		r.live.AddTrial(o)
	}
	for i, m := range r.members {
		w := r.contents.Header.Goal.Application.Workloads[i]
		m.live.AddTrial(trial.Observation{
			Programs: trial.OwnOf(w, o.Programs, func(p *trial.Program) *string { return &p.Container }),
			JVMs:     trial.OwnOf(w, o.JVMs, func(container *string) *string { return container }),
			Live:     trial.OwnOf(w, o.Live, containerOf),
		})
	}
}

// liveFacts include those of the workloads of an application.
func (r *run) liveFacts() (all []trial.LiveUse) {
	if len(r.members) == 0 && r.RaiseOnly {
		return r.keepingToday(r.live.Facts())
	}
	if len(r.members) == 0 {
		return r.live.Facts()
	}
	for i, m := range r.members {
		w := r.contents.Header.Goal.Application.Workloads[i]
		all = append(all, trial.QualifiedIn(w, m.liveFacts(), containerOf)...)
	}
	return all
}

func containerOf(use *trial.LiveUse) *string { return &use.Container }

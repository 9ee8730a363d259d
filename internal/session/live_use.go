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
	liveUseTime, livePeakTime = 20 * time.Second, time.Minute
	// liveUseEvery is the pace of metrics-server.
	liveUseEvery = 15 * time.Second
)

// readProduction is called before the first trial. With --live nothing is read later: the trials replace the Pods.
func (r *run) readProduction(ctx context.Context) {
	r.readLiveUse(ctx)
	if !r.Uncompared {
		r.live.add(r.bed.known...)
		r.readLivePeaks(ctx)
		r.readRecordedPeaks(ctx)
	}
}

func (r *run) readLiveUse(ctx context.Context) {
	if r.bed.deployed == nil {
		return
	}
	limited, cancel := context.WithTimeout(ctx, liveUseTime)
	defer cancel()
	seen, err := r.bed.deployed.LiveUse(limited)
	if r.live.add(seen...); ctx.Err() == nil {
		r.live.unread = cmp.Or(r.live.unread, err)
	}
}

func (r *run) readLivePeaks(ctx context.Context) {
	if r.bed.deployed == nil || r.Uncompared {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, livePeakTime)
	defer cancel()
	seen, err := r.bed.deployed.LivePeaks(ctx)
	r.live.add(seen...)
	r.live.noPeak = cmp.Or(r.live.noPeak, err)
}

// watchLive reads production before anything changes. A command that recommends nothing takes the usage of the live Pods as its least
// values, if its traffic is assumed.
func (r *run) watchLive(ctx context.Context, p plan) (err error) {
	assumed := len(r.bed.file.Traffic.Assumed) > 0
	if recommends(p.command) && len(r.bed.members) == 0 {
		r.readProduction(ctx)
	} else if assumed {
		r.readLiveUse(ctx)
	}
	if r.bed.deployed == nil || p.Search || !assumed {
		return nil
	}
	var least []trial.Range
	for _, l := range r.bed.goal.Limits {
		used := r.bed.goal.Steps.RoundUp(l.Resource, float64(cmp.Or(r.live.most(l.Limit, trial.LiveUsage).Amount, r.bed.goal.Before.Request(l.Limit))))
		least = append(least, trial.Range{Container: l.Container, Resource: l.Resource, Min: min(used, l.Max)})
	}
	r.bed.goal, err = r.bed.goal.Within(least...)
	return err
}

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
	if ctx.Err() == nil {
		w.run.eachCopied(func(r *run) {
			if r.readLiveUse(ctx); step.Soak() && r.live.noPeak == nil { // each command shows in the audit log, so there are few
				r.readLivePeaks(ctx)
			}
		})
	}
	o.Live = w.run.allLiveFacts(o)
	return o, err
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
func (r *run) resumedTrials() []trial.Trial {
	trials := slices.Clone(r.contents.Trials)
	var live []trial.LiveUse
	for i := range trials {
		if live = r.allLiveFacts(trials[i].Observation); r.Uncompared {
			trials[i].Observation.Live = nil
		}
	}
	if len(live) > 0 {
		trials[len(trials)-1].Observation.Live = live
	}
	return trials
}

// allLiveFacts include the workloads of an application, and what the trial o has read of their caches.
func (r *run) allLiveFacts(o trial.Observation) (all []trial.LiveUse) {
	if len(r.members) == 0 {
		r.live.addSeenIn(o.Programs, o.Live)
		return r.liveFacts()
	}
	container := func(u *trial.LiveUse) *string { return &u.Container }
	for i, m := range r.members {
		w := r.contents.Header.Goal.Application.Workloads[i]
		m.live.addSeenIn(trial.OwnOf(w, o.Programs, func(p *trial.Program) *string { return &p.Container }), trial.OwnOf(w, o.Live, container))
		all = append(all, trial.QualifiedIn(w, m.liveFacts(), container)...)
	}
	return all
}

package runner

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Coexistence is a trial beside autoscalers, which may change replicas and Pods. It judges only the SLOs.
type Coexistence struct {
	Traffic scenarios.Traffic
	// Address reaches all Pods, e.g. a Service's; empty: that of Traffic.URL.
	Address string
	// Scenario ends with the hold.
	Scenario scenarios.Scenario
	SLOs     []scenarios.SLO
	// Begin is the number of replicas to begin with; Rest limits the wait for it.
	Begin int
	Rest  time.Duration
	Look  func(ctx context.Context, events bool) (autoscaling.State, error)
	Load  func(context.Context, loadgen.Plan) (loadgen.Result, error)
	// OnSecond may be nil.
	OnSecond func(loadgen.Second)
}

const (
	lookEvery = 2 * time.Second
	// connectionLifetime is the lifetime of a connection if the file gives none. A Service chooses a Pod for each
	// connection: without new ones, new Pods get no hits and an HPA can't help.
	connectionLifetime = time.Second
)

// Run adds what it saw to t, which holds what should be. An error means a broken instrument; an interrupted load leaves
// the SLOs inconclusive.
func (b Coexistence) Run(ctx context.Context, t autoscaling.Trajectory) (autoscaling.Trajectory, error) {
	if err := b.rest(ctx); err != nil {
		return t, err
	}
	first, err := b.Look(ctx, true)
	if err != nil {
		return t, fmt.Errorf("look at the workload: %w", err)
	}
	w := &stateWatch{look: b.Look, seen: autoscaling.NewIncidents(first)}
	looking, stop := context.WithCancel(ctx)
	var group sync.WaitGroup
	group.Go(func() { w.follow(looking) })
	result, err := b.Load(ctx, b.plan())
	stop()
	group.Wait()
	if err != nil {
		return t, fmt.Errorf("load: %w", err)
	}
	w.take(ctx, true)
	w.seen.AddTo(&t)
	b.place(&t, w, result)
	t.SLOs, t.SLOWhy = b.judge(result)
	return t, nil
}

// rest waits until there are no more than Begin replicas. A failed look is repeated.
func (b Coexistence) rest(ctx context.Context) error {
	over := time.After(b.Rest)
	next := time.Tick(lookEvery)
	for {
		if sight, err := b.Look(ctx, false); err == nil && sight.Desired <= b.Begin && len(sight.Pods) <= b.Begin && sight.Ready == len(sight.Pods) {
			return nil
		}
		select {
		case <-next:
		case <-over:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (b Coexistence) plan() loadgen.Plan {
	p := loadgen.Plan{Traffic: b.Traffic, Scenario: b.Scenario, TightestSLO: scenarios.TightestSLO(b.SLOs), Grace: b.Traffic.Timeout + drain, OnSecond: b.OnSecond}
	if p.Traffic.ConnectionLifetime == 0 && p.Traffic.HitsPerConnection == 0 {
		p.Traffic.ConnectionLifetime = connectionLifetime
	}
	if b.Address != "" {
		p.Addresses = []string{b.Address}
	}
	return p
}

// place leaves out looks before and after the load.
func (b Coexistence) place(t *autoscaling.Trajectory, w *stateWatch, result loadgen.Result) {
	t.End = b.Scenario.Duration()
	if !result.Complete {
		t.End = result.Warmup + result.Window
	}
	hold := b.Scenario.Stages[len(b.Scenario.Stages)-1]
	t.HoldRate, t.HoldFrom = hold.To, b.Scenario.Duration()-hold.For
	within := func(at time.Time) (time.Duration, bool) {
		d := at.Sub(result.Started)
		return d, d >= 0 && d <= t.End
	}
	for _, l := range w.looks {
		at, ok := within(l.at)
		switch {
		case !ok:
		case l.failed:
			t.Missed++
		default:
			t.Points = append(t.Points, autoscaling.Point{At: at, Offered: b.Scenario.RateAt(at), Desired: l.sight.Desired, Ready: l.sight.Ready, Pods: l.sight.Pods})
		}
	}
}

// judge judges the SLOs that hits can answer. A load that fell behind or was interrupted says nothing.
func (b Coexistence) judge(result loadgen.Result) (trial.Judgement, string) {
	switch {
	case len(result.Invalid) > 0:
		return trial.Inconclusive, result.Invalid[0]
	case !result.Complete:
		return trial.Inconclusive, "the load ended early"
	}
	return trial.JudgeLoad(b.SLOs, *LoadOf(result, b.SLOs))
}

type stateWatch struct {
	look  func(context.Context, bool) (autoscaling.State, error)
	seen  *autoscaling.Incidents
	looks []stateReading
}

type stateReading struct {
	at     time.Time
	failed bool
	sight  autoscaling.State
}

func (w *stateWatch) follow(ctx context.Context) {
	next := time.Tick(lookEvery)
	for {
		w.take(ctx, false)
		select {
		case <-ctx.Done():
			return
		case <-next:
		}
	}
}

// take drops a look that the end of the load cut off.
func (w *stateWatch) take(ctx context.Context, events bool) {
	at := time.Now()
	sight, err := w.look(ctx, events)
	if err != nil && ctx.Err() != nil {
		return
	}
	w.looks = append(w.looks, stateReading{at, err != nil, sight})
	if err == nil {
		w.seen.Add(sight)
	} else if events {
		w.seen.Add(autoscaling.State{EventsUnread: err.Error()})
	}
}

package runner

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// piling is a service whose handlers take 2Mi each, for less time than lies between two samples.
type piling struct {
	fake
	mostAtOnce atomic.Int64
	// refusedFrom so many requests at once; 0: never.
	refusedFrom int
	sent        []scenarios.Hit
	// keptBusy is a further step, in which the service takes 20Mi more; nil: there is none.
	keptBusy *loadgen.PileUpStep
}

func (p *piling) load(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	if plan.PileUp == 0 {
		return offer(ctx, plan)
	}
	p.sent = plan.Traffic.Hits
	r := loadgen.Result{Started: time.Now(), PileUp: &loadgen.PileUp{Share: 0.5}}
	for _, n := range []int{1, 4, 8, 16} {
		step := loadgen.PileUpStep{AtOnce: n, Sent: n, Answered: n, From: time.Since(r.Started)}
		time.Sleep(1100 * time.Millisecond)
		if p.mostAtOnce.Store(int64(n)); n == p.refusedFrom {
			step.Answered = 0
		}
		time.Sleep(1200 * time.Millisecond)
		step.To = time.Since(r.Started)
		r.PileUp.Steps = append(r.PileUp.Steps, step)
	}
	if step := p.keptBusy; step != nil {
		step.From = time.Since(r.Started)
		p.mostAtOnce.Add(10)
		time.Sleep(2 * time.Second)
		step.To = time.Since(r.Started)
		r.PileUp.Steps = append(r.PileUp.Steps, *step)
	}
	return r, nil
}

func (p *piling) run(t *testing.T, change func(*Runner)) trial.Observation {
	p.sample = func(s *observer.Sample) {
		s.Usage, s.File = new(40*scenarios.MiB), new(8*scenarios.MiB)
		s.Peak = new(*s.Usage + 2*scenarios.MiB*scenarios.Bytes(p.mostAtOnce.Load()))
	}
	r := p.runner()
	r.Load, r.File.Traffic.Hits = p.load, []scenarios.Hit{{Method: "GET", Weight: 3}, {Method: "POST", Weight: 1}}
	change(r)
	step := trial.Step{Purpose: trial.Begin, Settings: settings, Scenario: shape.Name, PileUp: 16}
	o, err := r.RunTrial(t.Context(), step)
	if err != nil || o.PileUp == nil {
		t.Fatalf("%v, %+v", err, o)
	}
	return o
}

func TestAPileUpIsReadFromTheKernelsPeak(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &piling{}
		o := p.run(t, func(*Runner) {})
		if got := fmt.Sprint(o.PileUp.Lines[0].Points); got != "[{1 34Mi} {4 40Mi} {8 48Mi} {16 64Mi}]" {
			t.Errorf("points: %s", got)
		}
		// Half of the reads are quick, and writes wait too: 1 − 0.5 × 3/4.
		if len(p.sent) != 1 || p.sent[0].Method != "GET" || o.PileUp.Share != 0.625 {
			t.Errorf("it sent %+v, for a share of %v", p.sent, o.PileUp.Share)
		}
		if peak := *o.Containers[0].MemoryPeak; peak != 40*scenarios.MiB {
			t.Errorf("the pile-up raised the trial's peak to %v", peak)
		}
	})
}

func TestAPileUpThatShowsNothingSaysWhy(t *testing.T) {
	for want, c := range map[string]struct {
		killed      bool
		refusedFrom int
		change      func(*Runner)
	}{
		"it was killed with up to 16 requests at once": {killed: true, change: func(*Runner) {}},
		"8 of 8 requests failed, with 8 at once":       {refusedFrom: 8, change: func(*Runner) {}},
		"the Pods are live":                            {change: func(r *Runner) { r.NoPileUp = "the Pods are live" }},
		"every request may write": {change: func(r *Runner) {
			r.File.Traffic.Hits = r.File.Traffic.Hits[1:]
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &piling{refusedFrom: c.refusedFrom}
			if c.killed {
				p.killed = time.Now().Add(shape.Duration() + 6*time.Second) // in the middle of the pile-up
			}
			o := p.run(t, c.change)
			if o.PileUp.Unmeasured != want || len(o.PileUp.Lines) > 0 || len(o.Kills)+len(o.Invalid) > 0 {
				t.Errorf("%s: %+v, kills %v, doubts %v", want, o.PileUp, o.Kills, o.Invalid)
			}
		})
	}
}

func TestWhatAServerAddsWhileItIsKeptBusyCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		step := loadgen.PileUpStep{AtOnce: 16, Sent: 16, Answered: 16, KeptBusy: true}
		got := (&piling{keptBusy: &step}).run(t, func(*Runner) {}).PileUp
		if fmt.Sprint(got.Lines[0].Points[3:]) != "[{16 84Mi}]" {
			t.Errorf("%+v", got)
		}
	})
}

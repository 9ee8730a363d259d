package opener

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/trial"
)

// The wait for a busy machine doubles after each trial that it spoils in a row. Most bursts of other work are short.
const firstWait, longestWait = 4 * time.Second, time.Minute

// patient runs trials. If other work on their machine or node spoils a trial, it names that work, and waits for it to end.
type patient struct {
	trial.Runner
	goal trial.Goal
	// watch returns a function that says what else has kept the machine busy since; "": nothing.
	watch func() func(trial.Observation) string
	// wait returns when the machine is calm, or after that time. An error ends the run.
	wait func(context.Context, time.Duration) error
	say  func(string)
	// waited is the last wait in a row of spoilt trials.
	waited time.Duration
}

func patientHere(r trial.Runner, goal trial.Goal, say func(string)) *patient {
	return &patient{Runner: r, goal: goal, say: say,
		watch: func() func(trial.Observation) string {
			others := local.WatchOthers()
			return func(trial.Observation) string { return others() }
		},
		wait: func(ctx context.Context, most time.Duration) error { local.AwaitCalm(ctx, most); return nil }}
}

// patientOnNodes sees a node only through a trial, so it waits for the whole time.
func patientOnNodes(b *testbed.Testbed, say func(string)) *patient {
	p := &patient{Runner: b.Runner, goal: b.Goal, say: say, wait: b.Pause,
		watch: func() func(trial.Observation) string { return othersOnNode }}
	if p.wait == nil {
		p.wait = func(ctx context.Context, d time.Duration) error { sleep.For(ctx, d); return nil }
	}
	return p
}

// onNodes makes the trials of a testbed in a cluster wait for busy nodes. It passes an error on.
func (o Opener) onNodes(b *testbed.Testbed, err error) (*testbed.Testbed, error) {
	if err != nil {
		return nil, err
	}
	b.Runner = patientOnNodes(b, o.Tell.Status)
	return b, nil
}

// othersOnNode is about the busiest node; "" unless a container lacked CPU because of them.
func othersOnNode(o trial.Observation) (text string) {
	if o.Starved() == "" {
		return ""
	}
	most := 0.0
	for _, c := range o.Containers {
		if c.CPU == nil || c.MachineCPU == nil || c.MachineCores == 0 {
			continue
		}
		if share := min(1, (*c.MachineCPU-*c.CPU)/float64(c.MachineCores)); share > most {
			most, text = share, fmt.Sprintf("others used %s of the node's %s", units.Percent(share), units.Count(c.MachineCores, "CPU"))
		}
	}
	return text
}

func (p *patient) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	others := p.watch()
	o, err := p.Runner.RunTrial(ctx, step)
	if err != nil || ctx.Err() != nil {
		return o, err
	}
	if o.Has(trial.GeneratorBound) || o.Starved() != "" {
		o.BusyWith = others(o)
	}
	if !(trial.Trial{Observation: o, Verdict: trial.Judge(p.goal, step, o)}).OnBusyMachine() {
		o.BusyWith, p.waited = "", 0
		return o, nil
	}
	p.waited = min(max(2*p.waited, firstWait), longestWait)
	p.say(fmt.Sprintf("     the machine is busy: %s. Waiting up to %s; stop other work if you can", o.BusyWith, units.Time(p.waited)))
	return o, p.wait(ctx, p.waited)
}

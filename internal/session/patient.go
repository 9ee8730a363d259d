package session

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// The wait for a busy machine doubles after each trial that it spoils in a row. Most bursts of other work are short.
const firstWait, longestWait = 4 * time.Second, time.Minute

// patient runs trials on this machine. If other work spoils one, it names that work, and waits for it to end.
type patient struct {
	trial.Runner
	goal trial.Goal
	// watch returns a function that says what else has kept the machine busy since; "": nothing.
	watch func() func() string
	// wait returns when the machine is calm, or after that time.
	wait func(context.Context, time.Duration)
	say  func(string)
	// waited is the last wait in a row of spoilt trials.
	waited time.Duration
}

func (p *patient) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	others := p.watch()
	o, err := p.Runner.RunTrial(ctx, step)
	if err != nil || ctx.Err() != nil {
		return o, err
	}
	if o.Has(trial.GeneratorBound) || o.Starved() != "" {
		o.BusyWith = others()
	}
	if !(trial.Trial{Observation: o, Verdict: trial.Judge(p.goal, step, o)}).OnBusyMachine() {
		o.BusyWith, p.waited = "", 0
		return o, nil
	}
	p.waited = min(max(2*p.waited, firstWait), longestWait)
	p.say(fmt.Sprintf("     the machine is busy: %s. Waiting up to %s; stop other work if you can", o.BusyWith, units.Time(p.waited)))
	p.wait(ctx, p.waited)
	return o, nil
}

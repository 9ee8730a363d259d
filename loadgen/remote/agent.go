// Package remote runs loads for a plimsoll on another machine, and has other machines run loads over ssh.
package remote

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

// An agent writes the time often when a load is new, when it is ready, and after it, to compare the clocks.
const (
	ticksFirst    = 5 * time.Second
	ticksLast     = time.Second
	tickInterval  = 50 * time.Millisecond
	lastIntervals = 20 * time.Millisecond
	// noEnd is longer than any load.
	noEnd = 10000 * time.Hour
)

// Agent runs one load after the other, and writes the results as rows. It is told what to do by entries, which come and
// go: files of a volume in a Pod, an Inbox over ssh.
type Agent struct {
	Entry   func(name string) ([]byte, error) // an error: there is none
	Scratch string                            // directory for the files of the plans
	Version string                            // must be that of the plans
	Out     io.Writer
	Idle    time.Duration // how long to wait for the next plan
}

// PlanName is the entry with the encoded plan of a load. Loads count from 1.
func PlanName(load int) string { return fmt.Sprint("plan-", load) }

// BeginName is the entry with the instant, by the clock of the agent, that a part of a load counts from (RFC 3339).
func BeginName(load int) string { return fmt.Sprint("begin-", load) }

// StopName is the entry that ends a load early.
func StopName(load int) string { return fmt.Sprint("stop-", load) }

// lookPause is between two looks for an entry.
const lookPause = 100 * time.Millisecond

// Run ends the load gracefully if ctx is cancelled, and still writes the result. It returns nil when no other plan
// comes. Errors of a load are rows.
func (a Agent) Run(ctx context.Context) error { return a.run(ctx, messages{wire.NewRowWriter(a.Out)}) }

func (a Agent) run(ctx context.Context, out messages) error {
	next := 1
	for waiting := time.Now(); ctx.Err() == nil && time.Since(waiting) < a.Idle; sleep.For(ctx, lookPause) {
		plan, err := a.Entry(PlanName(next))
		if err != nil {
			continue
		}
		if err := a.load(ctx, out, next, plan); err != nil {
			return err
		}
		next, waiting = next+1, time.Now()
	}
	return nil
}

// load returns the errors of out.
func (a Agent) load(ctx context.Context, out messages, number int, plan []byte) error {
	if err := out.write(wire.Message{Hello: &wire.Hello{Format: wire.Version, Plimsoll: a.Version, Load: number}}); err != nil {
		return err
	}
	result, err := a.send(ctx, out, number, plan)
	if err != nil {
		return out.write(wire.Message{Failed: &wire.Failed{Text: err.Error()}})
	}
	parts, err := wire.Split(result)
	if err != nil {
		return err
	}
	for _, m := range parts {
		if err := out.write(m); err != nil {
			return err
		}
	}
	out.ticks(context.WithoutCancel(ctx), lastIntervals, ticksLast)
	return nil
}

func (a Agent) send(ctx context.Context, out messages, number int, text []byte) (loadgen.Result, error) {
	scratch, err := os.MkdirTemp(a.Scratch, "")
	if err != nil {
		return loadgen.Result{}, err
	}
	defer func() { _ = os.RemoveAll(scratch) }() // in memory
	plan, err := wire.DecodePlan(text, a.Version, scratch)
	if err != nil {
		return loadgen.Result{}, err
	}
	ctx, stop := context.WithCancel(ctx)
	var beside sync.WaitGroup
	beside.Go(func() { out.ticks(ctx, tickInterval, ticksFirst) })
	beside.Go(func() { a.awaitStop(ctx, out, number); stop() })
	beside.Go(func() { out.ticks(ctx, time.Second, noEnd) }) // log-ins or a command's start may take long, and a silent agent is given up
	defer beside.Wait()
	defer stop()
	// The number of the next row shows the reader that one is missing.
	plan.OnStart = func(began time.Time) { _ = out.write(wire.Message{Began: &began}) }
	plan.OnSecond = func(s loadgen.Second) { _ = out.write(wire.Message{Second: &s}) }
	if plan.OnReply != nil { // otherwise no body gets into the log of a load Pod
		plan.OnReply = func(q loadgen.Quote) { _ = out.write(wire.Message{Quote: &q}) }
	}
	if plan.Of > 1 {
		if len(plan.Traffic.Command) == 0 {
			plan.OnStart = nil // begin writes it, earlier
		}
		plan.Begin = func(ctx context.Context) (time.Time, error) { return a.begin(ctx, out, number) }
	}
	return loadgen.Run(ctx, plan)
}

// begin says that all is ready, and waits for the instant to begin.
func (a Agent) begin(ctx context.Context, out messages, number int) (time.Time, error) {
	_ = out.write(wire.Message{Ready: new(time.Now())})
	waiting, told := context.WithTimeout(ctx, a.Idle)
	defer told()
	var ticking sync.WaitGroup
	defer ticking.Wait()
	ticking.Go(func() {
		out.ticks(waiting, tickInterval, ticksFirst)
		out.ticks(waiting, time.Second, a.Idle) // a silent Pod is given up
	})
	for ; waiting.Err() == nil; sleep.For(waiting, lookPause) {
		text, err := a.Entry(BeginName(number))
		if err != nil {
			continue
		}
		told()
		var at time.Time
		if err := at.UnmarshalText(text); err != nil {
			return at, err
		}
		_ = out.write(wire.Message{Began: &at})
		now := time.Now()
		return now.Add(at.Sub(now)), nil // on the monotonic clock, which nobody sets
	}
	return time.Time{}, waiting.Err()
}

// awaitStop returns when the load is to end early, or ctx is done.
func (a Agent) awaitStop(ctx context.Context, out messages, number int) {
	for ; ctx.Err() == nil; sleep.For(ctx, lookPause) {
		if _, err := a.Entry(StopName(number)); err == nil {
			_ = out.write(wire.Message{Ending: new(time.Now())})
			return
		}
	}
}

type messages struct{ rows *wire.RowWriter }

func (w messages) write(m wire.Message) error {
	m.At = time.Now()
	b, err := m.Encode()
	if err != nil {
		return err
	}
	return w.rows.Write(b)
}

func (w messages) ticks(ctx context.Context, interval, during time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, during)
	defer cancel()
	next := time.NewTicker(interval)
	defer next.Stop()
	for w.write(wire.Message{Tick: &wire.Tick{Every: interval}}) == nil {
		select {
		case <-ctx.Done():
			_ = w.write(wire.Message{Tick: &wire.Tick{Every: time.Hour}}) // no other has to follow soon
			return
		case <-next.C:
		}
	}
}

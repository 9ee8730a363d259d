package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/internal/remoteload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

const (
	// BeginAhead is the time in which every host gets to know when to begin, and opens its connections.
	BeginAhead = 3 * time.Second
	// A load tells of each second; logging in may take half a minute before.
	hostLost = time.Minute
	// endWithin is the time to write the result after an early end.
	endWithin     = 10 * time.Second
	clockReadings = 10
)

// Host is a machine that ssh reaches without a password, and that has the same plimsoll in its PATH.
type Host struct {
	Name    string // as for ssh: a name of ~/.ssh/config, or user@address
	Version string // of this program
}

// Run is a loadgen.Generator.
func (h Host) Run(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	ssh := exec.Command("ssh", "-T", "-o", "BatchMode=yes", "--", h.Name, "plimsoll agent load")
	var said bytes.Buffer
	ssh.Stderr = &said
	ssh.WaitDelay = time.Second // a shared connection that this call opened (ControlPersist) keeps stderr open
	inOwnGroup(ssh)             // an interrupt at the terminal is for this program, which then ends the load
	in, err := ssh.StdinPipe()
	if err != nil {
		return loadgen.Result{}, err
	}
	out, err := ssh.StdoutPipe()
	if err == nil {
		err = ssh.Start()
	}
	if err != nil {
		return loadgen.Result{}, fmt.Errorf("ssh %s: %w", h.Name, err)
	}
	return h.run(ctx, plan, link{name: "ssh", in: in, out: out, kill: func() { _ = ssh.Process.Kill() }, // it may have ended
		wait: func() (string, error) { err := ssh.Wait(); return said.String(), err }})
}

// RunOver is Run with an agent that runs already: its standard input and output. It closes them, maybe twice. The error of Close is
// taken for the agent's last words.
func (h Host) RunOver(ctx context.Context, plan loadgen.Plan, agent io.ReadWriteCloser) (loadgen.Result, error) {
	return h.run(ctx, plan, link{name: "its agent", in: agent, out: agent, kill: func() { _ = agent.Close() },
		wait: func() (string, error) { return "", agent.Close() }})
}

// link leads to an agent.
type link struct {
	name string
	in   io.WriteCloser
	out  io.Reader
	kill func()
	wait func() (said string, err error)
}

func (h Host) run(ctx context.Context, plan loadgen.Plan, agent link) (loadgen.Result, error) {
	content, err := wire.EncodePlan(plan, h.Version)
	if err != nil {
		agent.kill()
		_, _ = agent.wait() // it was killed
		return loadgen.Result{}, err
	}
	l := &load{
		Receiver: remoteload.Receiver{Plan: plan}, host: h, entries: wire.NewRowWriter(agent.in),
		asked: make(chan time.Time, 1), answered: make(chan struct{}, 1), ready: make(chan struct{}),
	}
	l.silence = time.AfterFunc(hostLost, agent.kill)
	defer l.silence.Stop()
	defer context.AfterFunc(ctx, func() { l.silence.Reset(endWithin) })()
	loading, over := context.WithCancel(ctx)
	var steering sync.WaitGroup
	steering.Go(func() { l.steer(loading, content) })
	problem := readRows(agent.out, func(content []byte) (done bool, err error) {
		if ctx.Err() == nil {
			l.silence.Reset(hostLost)
		}
		return l.message(content)
	})
	over()
	close(l.answered)
	steering.Wait()
	_ = agent.in.Close() // the agent ends then
	if l.Result == nil {
		l.silence.Reset(endWithin)
	} else {
		agent.kill() // nothing more will come
	}
	said, err := agent.wait()
	return l.finish(ctx, agent.name, errors.Join(problem, err), said)
}

// load is one load on a host.
type load struct {
	remoteload.Receiver
	host    Host
	entries *wire.RowWriter
	silence *time.Timer // ends the link

	// The agent answers each entry with its time: asked has when it was sent.
	asked    chan time.Time
	answered chan struct{}

	ready chan struct{} // closed when the agent asks when to begin
}

func (l *load) steer(ctx context.Context, plan []byte) {
	l.give(PlanName(1), plan)
	if l.Plan.Begin != nil {
		select {
		case <-l.ready:
		case <-ctx.Done():
		}
	}
	for range clockReadings {
		l.give("", nil)
	}
	if l.Plan.Begin != nil && ctx.Err() == nil {
		if at, err := l.Plan.Begin(ctx); err == nil {
			offset, _, _ := l.Clock.Offset()
			text, _ := at.Add(offset).MarshalText() // the error is for years over 9999
			l.give(BeginName(1), text)
		}
	}
	<-ctx.Done()
	l.give(StopName(1), nil)
}

// give waits for the answer, or for the end of the connection.
func (l *load) give(name string, content []byte) {
	b, err := packed.Encode(entry{name, content})
	if err != nil {
		return
	}
	select {
	case <-l.asked: // it got no answer
	default:
	}
	l.asked <- time.Now()
	if l.entries.Write(b) == nil {
		<-l.answered
	}
}

func (l *load) message(content []byte) (done bool, err error) {
	received := time.Now()
	m, err := wire.DecodeMessage(content)
	if err != nil {
		return false, err
	}
	switch {
	case m.Hello != nil && (m.Hello.Format != wire.Version || m.Hello.Plimsoll != l.host.Version):
		l.Failed = fmt.Errorf("it has plimsoll %q, and this is %q: install the same version there", m.Hello.Plimsoll, l.host.Version)
		return true, nil
	case m.Tick != nil && m.Tick.Every == 0 && len(l.asked) > 0:
		l.Clock.Exchange(m.At, 0, <-l.asked, received)
		l.answered <- struct{}{}
	case m.Ready != nil:
		close(l.ready)
	}
	return l.Take(m)
}

func (l *load) finish(ctx context.Context, link string, end error, said string) (loadgen.Result, error) {
	place := l.From(l.host.Name)
	ended := link + " ended"
	if end != nil {
		ended += " with " + end.Error()
	}
	if said = strings.TrimSpace(said); said != "" {
		ended += ": " + said
	}
	switch {
	case l.Failed != nil:
		return loadgen.Result{}, fmt.Errorf("load from %s: %w", l.host.Name, l.Failed)
	case l.Result != nil:
		r := *l.Result
		r.Started, r.Remote = l.Here(r.Started), place
		if !r.Complete && ctx.Err() == nil && len(r.Invalid) == 0 {
			r.Invalid = []string{"it was stopped early"}
		}
		return r, nil
	case ctx.Err() != nil:
		return loadgen.Result{Started: time.Now(), Remote: place, Invalid: []string{"it was interrupted, and gave no result"}}, nil
	case l.Began.IsZero():
		return loadgen.Result{}, fmt.Errorf("no load from %s: %s", l.host.Name, ended)
	}
	return loadgen.Result{Started: time.Now(), Remote: place, Invalid: []string{"it was lost: " + ended}}, nil
}

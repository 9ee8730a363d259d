package restore

import (
	"context"
	"os/exec"
	"syscall"
	"time"
)

// process is a program that this test started, and that it ends.
type process struct {
	*exec.Cmd
	// ended is closed when it has ended; err is what it ended with, valid from then on.
	ended chan struct{}
	err   error
}

// begin starts a program that dies with the test.
func begin(cmd *exec.Cmd) (*process, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &process{Cmd: cmd, ended: make(chan struct{})}
	go func() {
		p.err = cmd.Wait()
		close(p.ended)
	}()
	return p, nil
}

// kill ends it with SIGKILL and waits until it has ended.
func (p *process) kill() {
	_ = p.Process.Kill() // fails only where it has ended
	<-p.ended
}

// poll asks every so often until it is done, fails or its time is up.
func poll(ctx context.Context, every time.Duration, done func() (bool, error)) error {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}

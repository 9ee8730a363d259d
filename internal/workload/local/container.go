package local

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	// A kubelet restarts at once, then after 10 s, 20 s, … up to 5 min, and forgets after 10 min of running. Trials are short, so
	// here it is ten times as fast.
	firstBackOff   = time.Second
	longestBackOff = 30 * time.Second
	forgetBackOff  = time.Minute
)

// container is a command that is kept running in its cgroup.
type container struct {
	spec    scenarios.Container
	port    int
	grace   time.Duration
	group   *group
	secrets *redact.Filter
}

// backOff is the pause after that many ends in a row: 0, 1 s, 2 s, 4 s, … 30 s.
func backOff(ends int) time.Duration {
	if ends <= 1 {
		return 0
	}
	pause := firstBackOff
	for range ends - 2 {
		pause = min(2*pause, longestBackOff)
	}
	return pause
}

// keepRunning starts the container and restarts it whenever it ends. When soft is done it sends SIGTERM; after the grace, or when
// hard is done, SIGKILL. begun gets the error of the first start, after which keepRunning returns. The error is that a process
// could not be ended.
func (c *container) keepRunning(soft, hard context.Context, state *state, begun func(error)) error {
	// spawn needs a thread that lives as long as the process.
	runtime.LockOSThread()
	for ends, first := 0, true; ; first = false {
		started := time.Now()
		cmd, out, err := c.start(state)
		// If the memory limit does not even hold the start of the program, the container ended; nothing is broken.
		failed := err != nil && !errors.Is(err, syscall.ENOMEM)
		if first && failed {
			begun(err)
			return nil
		}
		if first {
			begun(nil)
		}
		code, lines := exitCodeNotRun, []string{fmt.Sprint(err)}
		if err == nil {
			code, lines, err = c.finish(soft, hard, cmd, out)
			if err != nil || soft.Err() != nil {
				return err
			}
		}
		if time.Since(started) > forgetBackOff {
			ends = 0
		}
		ends++
		state.ended(c, code, lines)
		if !sleep.For(soft, backOff(ends)) {
			return nil
		}
	}
}

// start returns the pipe with the output. The caller closes it.
func (c *container) start(state *state) (*exec.Cmd, *os.File, error) {
	cmd, err := command(c.spec, c.port)
	if err != nil {
		return nil, nil, err
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	cmd.Stdout, cmd.Stderr = writer, writer
	state.starting(c)
	err = errors.Join(c.group.spawn(cmd), writer.Close())
	if err == nil {
		return cmd, reader, nil
	}
	if cmd.Process != nil {
		err = errors.Join(err, c.group.kill(context.Background()), reap(cmd))
	}
	return nil, nil, errors.Join(fmt.Errorf("start container %s: %w", c.spec.Name, err), reader.Close())
}

// finish waits for the process, and ends everything it left in its cgroup. code is a shell's; lines are the last output.
func (c *container) finish(soft, hard context.Context, cmd *exec.Cmd, from *os.File) (code int, lines []string, err error) {
	out := &output{secrets: c.secrets}
	read := make(chan struct{})
	go func() { defer close(read); out.readFrom(from) }()
	err = c.awaitEnd(soft, hard, cmd)
	// The pipe ends only with the last process that holds it.
	err = errors.Join(err, c.group.kill(soft))
	<-read
	return exitCode(cmd.ProcessState), out.last(), errors.Join(err, from.Close())
}

// awaitEnd waits for the main process, and stops it when soft is done.
func (c *container) awaitEnd(soft, hard context.Context, cmd *exec.Cmd) error {
	ended := make(chan struct{})
	stopped := make(chan error)
	go func() {
		stopped <- func() error {
			select {
			case <-ended:
				return nil
			case <-soft.Done():
			}
			_ = cmd.Process.Signal(syscall.SIGTERM) // it may have ended meanwhile
			select {
			case <-ended:
				return nil
			case <-time.After(c.grace):
			case <-hard.Done():
			}
			return c.group.kill(soft)
		}()
	}()
	err := reap(cmd)
	close(ended)
	return errors.Join(err, <-stopped)
}

// reap is cmd.Wait without an error for a bad exit code.
func reap(cmd *exec.Cmd) error {
	if err := cmd.Wait(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		return err
	}
	return nil
}

const (
	// exitCodeNotRun is a shell's for a program that could not be run.
	exitCodeNotRun = 126
	// exitCodeKilled is a shell's for SIGKILL.
	exitCodeKilled = 128 + int(syscall.SIGKILL)
)

// exitCode is 128 + signal after a signal, as in a shell.
func exitCode(s *os.ProcessState) int {
	if status, ok := s.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal())
	}
	return s.ExitCode()
}

// reasonFor an end. before and after are the kernel's OOM kills at start and end; nil: not known.
func reasonFor(code int, before, after *int64, liveness bool) workload.ExitReason {
	switch {
	case liveness:
		return workload.LivenessKill
	case code == exitCodeKilled && before != nil && after != nil && *after > *before:
		return workload.OOMKilled
	case code == 0:
		return workload.Completed
	}
	return workload.ExitedError
}

// itself is the program that means this one, which has the service of the example in it ("plimsoll agent demo").
const itself = "plimsoll"

func command(c scenarios.Container, port int) (*exec.Cmd, error) {
	number := strconv.Itoa(port)
	env := append(os.Environ(), "PORT="+number)
	for _, v := range c.Env { // a service may read its port from another variable
		env = append(env, v.Name+"="+strings.ReplaceAll(v.Value.Reveal(), "${PORT}", number))
	}
	words, err := scenarios.Expand(c.Command, env)
	if err != nil {
		return nil, fmt.Errorf("container %s: %w", c.Name, err)
	}
	if len(words) == 0 {
		return nil, fmt.Errorf("container %s: no command", c.Name)
	}
	if words[0] == itself {
		if words[0], err = os.Executable(); err != nil {
			return nil, err
		}
	}
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir, cmd.Env = c.Directory, env
	if errors.Is(cmd.Err, exec.ErrNotFound) {
		return nil, fmt.Errorf("container %s: %w", c.Name, cmd.Err)
	}
	return cmd, nil
}

// choosePort returns first + replica, or any free port if first is 0.
func choosePort(first, replica int) (int, error) {
	port := 0
	if first != 0 {
		port = first + replica
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return 0, fmt.Errorf("port %d for replica %d is taken (%w): choose another workload.port, or 0 for any free one", port, replica, err)
	}
	return listener.Addr().(*net.TCPAddr).Port, listener.Close()
}

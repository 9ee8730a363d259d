package local

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// RunOnce implements workload.Job. The cgroups outlive the processes, so the last sample has the peak of the whole run.
func (l *Local) RunOnce(ctx context.Context, settings trial.Settings, longest time.Duration) (run workload.JobRun, err error) {
	if err := l.allowed(settings); err != nil {
		return run, err
	}
	l.evict()
	l.generation++
	r, err := l.prepare(0, settings)
	if err != nil {
		return run, err
	}
	watch, errs := observer.Start(workload.Targets(r.instances()), TrialReader()), make([]error, len(r.containers))
	running, stop := context.WithTimeout(ctx, longest)
	defer stop()
	var all sync.WaitGroup
	run.Start = time.Now()
	for i, c := range r.containers {
		all.Go(func() {
			if errs[i] = c.runOnce(running, r.state); errs[i] != nil || len(r.state.exitsSoFar()) > 0 {
				stop()
			}
		})
	}
	all.Wait()
	run.Took, run.Exits = time.Since(run.Start), r.state.exitsSoFar()
	run.Stopped, run.Series = running.Err() != nil && len(run.Exits) == 0, watch.Stop(ctx)
	for _, c := range r.containers {
		c.group.reclaim(ctx)
	}
	return run, errors.Join(append(errs, r.remove())...)
}

// runOnce notes in state if the container fails before ctx is done.
func (c *container) runOnce(ctx context.Context, state *state) error {
	runtime.LockOSThread() // spawn needs a thread that lives as long as the process
	cmd, out, err := c.start(state)
	if errors.Is(err, syscall.ENOMEM) {
		state.ended(c, exitCodeNotRun, []string{err.Error()})
		return nil
	}
	if err != nil {
		return err
	}
	code, lines, err := c.finish(ctx, context.Background(), cmd, out)
	if code != 0 && ctx.Err() == nil {
		state.ended(c, code, lines)
	}
	return err
}

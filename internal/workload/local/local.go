// Package local runs containers as processes of this machine. Each has a cgroup that enforces its CPU quota and memory limit. It
// does a kubelet's work: probes, restarts with back-off, graceful stops.
//
// Two things differ. Requests are not enforced. A child process that runs out of memory dies alone; a kubelet on cgroup version 2
// ends the whole container. Either fails a trial.
package local

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// leastCPU is the kernel's smallest quota: 1 ms per period of 100 ms.
const leastCPU scenarios.MilliCPU = 10

type Options struct {
	// Notice gets one line for each thing that a killed run left and that was removed; may be nil.
	Notice func(text string)
}

// Local is a workload of processes on this machine. It implements workload.Workload.
type Local struct {
	file     scenarios.File
	tree     *tree
	replicas []*replica
	settings trial.Settings
	// generation numbers the sets of replicas, because each has its own cgroups.
	generation int
	// files that the workload had mapped or open, for evict.
	files map[string]bool
	// nextHeaps are those of the next replicas, heaps those of the present ones.
	nextHeaps, heaps runtimes.HeapChanges
}

var _ workload.Workload = (*Local)(nil)

// New clears what killed runs left, and makes the cgroups for a run. It starts nothing. The caller closes it. The error wraps
// ErrNoCgroup if no cgroup can be made here.
func New(file scenarios.File, options Options) (*Local, error) {
	said, cleared := clearLeftovers()
	if options.Notice != nil {
		for _, line := range said {
			options.Notice(line)
		}
	}
	if cleared != nil {
		return nil, cleared
	}
	t, err := openTree()
	if err != nil {
		return nil, err
	}
	return &Local{file: file, tree: t, files: map[string]bool{}}, nil
}

// Apply keeps Ready replicas that have these settings, unless they have to be fresh. Otherwise it starts new ones with the workload's files
// out of the page cache, so that each trial pays for them.
func (l *Local) Apply(ctx context.Context, settings trial.Settings, fresh bool) (restarted bool, err error) {
	if err := l.allowed(settings); err != nil {
		return false, err
	}
	if fresh || !l.keeps(settings) {
		return true, l.replace(ctx, settings)
	}
	for _, r := range l.replicas {
		r.state.forget()
	}
	return false, nil
}

// allowed lists every container without settings, and every limit that the kernel would refuse.
func (l *Local) allowed(settings trial.Settings) error {
	var errs []error
	for _, c := range l.file.Workload.Containers {
		want, ok := settings.Of(c.Name)
		switch {
		case !ok:
			errs = append(errs, fmt.Errorf("apply: no settings for container %s", c.Name))
		case want.CPULimit != 0 && want.CPULimit < leastCPU:
			errs = append(errs, fmt.Errorf("apply: container %s: CPU limit %dm is below %dm, the smallest CPU quota", c.Name, want.CPULimit, leastCPU))
		case want.MemoryLimit < 0:
			errs = append(errs, fmt.Errorf("apply: container %s: memory limit %d is below 0", c.Name, want.MemoryLimit))
		}
	}
	return errors.Join(errs...)
}

func (l *Local) keeps(settings trial.Settings) bool {
	for _, r := range l.replicas {
		if now, _ := r.state.now(); !now.ready {
			return false
		}
	}
	return len(l.replicas) == l.file.Workload.Replicas && slices.Equal(l.settings, settings) && l.heaps.Equal(l.nextHeaps)
}

// Scale implements workload.Scaler.
func (l *Local) Scale(replicas int) error {
	l.file.Workload.Replicas = replicas
	return nil
}

func (l *Local) replace(ctx context.Context, settings trial.Settings) error {
	if err := l.stop(ctx); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	l.evict()
	l.generation++
	for number := range l.file.Workload.Replicas {
		r, err := l.prepare(number, settings)
		if err != nil {
			return err
		}
		l.replicas = append(l.replicas, r)
		if err := r.start(); err != nil {
			return err
		}
	}
	l.settings, l.heaps = slices.Clone(settings), l.nextHeaps
	return nil
}

// prepare makes one replica and its cgroups, or leaves nothing behind.
func (l *Local) prepare(number int, settings trial.Settings) (*replica, error) {
	port, err := choosePort(l.file.Workload.Port, number)
	if err != nil {
		return nil, err
	}
	var groups []*group
	for i, c := range l.file.Workload.Containers {
		want, _ := settings.Of(c.Name)
		g, err := l.tree.group(fmt.Sprintf("replica%d-container%d-%d", number, i, l.generation))
		if err == nil {
			groups = append(groups, g)
			err = g.setLimits(want.CPULimit, want.MemoryLimit)
		}
		if err == nil {
			err = g.verify(want.Resources)
		}
		if err != nil {
			for _, g := range groups {
				err = errors.Join(err, g.remove())
			}
			return nil, fmt.Errorf("limit container %s of replica %d: %w", c.Name, number, err)
		}
	}
	return newReplica(l.withChangedHeaps(settings), number, port, groups), nil
}

// stop ends all replicas at the same time, frees their page cache, and removes their cgroups.
func (l *Local) stop(ctx context.Context) error {
	l.rememberFiles()
	for _, r := range l.replicas {
		r.term()
	}
	errs := lists.Map(l.replicas, func(r *replica) error { return r.stop(ctx) })
	ended := errors.Join(errs...) == nil
	for _, r := range l.replicas {
		for _, c := range r.containers {
			if ended {
				c.group.reclaim(ctx)
			}
		}
		errs = append(errs, r.remove())
	}
	l.replicas = nil
	return errors.Join(errs...)
}

// AwaitReady returns false as soon as a replica has used up its time, or has ended three times without being Ready.
func (l *Local) AwaitReady(ctx context.Context) (startup time.Duration, ready bool, err error) {
	for _, r := range l.replicas {
		took, ready, err := r.awaitReady(ctx, l.file.Workload.Startup)
		if err != nil || !ready {
			return 0, false, err
		}
		startup = max(startup, took)
	}
	l.rememberFiles() // a kill may leave no later chance
	return startup, true, nil
}

func (r *replica) awaitReady(ctx context.Context, limit time.Duration) (startup time.Duration, ready bool, err error) {
	for {
		now, changed := r.state.now()
		if now.ready || now.crashLoop {
			return now.startup, now.ready, nil
		}
		select {
		case <-changed:
		case <-time.After(time.Until(now.begun.Add(limit))):
			return 0, false, nil
		case <-ctx.Done():
			return 0, false, ctx.Err()
		}
	}
}

func (l *Local) Instances() []workload.Instance {
	var all []workload.Instance
	for _, r := range l.replicas {
		all = append(all, r.instances()...)
	}
	return all
}

// Doubts are only that a service is not where its limits are: nobody else changes a local workload, and its kernel counts every kill.
func (l *Local) Doubts() []trial.Doubt {
	for _, r := range l.replicas {
		if why := r.elsewhere(); why != "" && !r.portless {
			return []trial.Doubt{{Kind: trial.Elsewhere, Text: why}}
		}
	}
	return nil
}

// Exits are the ends that Plimsoll did not cause, and those by a failed liveness probe.
func (l *Local) Exits() []workload.Exit {
	var all []workload.Exit
	for _, r := range l.replicas {
		all = append(all, r.state.exitsSoFar()...)
	}
	slices.SortStableFunc(all, func(a, b workload.Exit) int { return a.At.Compare(b.At) })
	return all
}

// Close stops all replicas, gracefully until ctx is done, and removes every cgroup of the run.
func (l *Local) Close(ctx context.Context) error {
	if l.tree == nil {
		return nil
	}
	err := errors.Join(l.stop(ctx), l.tree.close())
	l.tree = nil
	return err
}

// ErrNoCgroup is wrapped by New's error if no cgroup with CPU and memory control can be made.
var ErrNoCgroup = errors.New("a local workload needs a cgroup that this user may write; as an ordinary user on Linux run it as: " +
	"systemd-run --user --scope -p Delegate=yes plimsoll …; in a container, start that with a writable /sys/fs/cgroup (--privileged)")

func noCgroup(why error) error {
	if errors.Is(why, ErrNoCgroup) {
		return why
	}
	return fmt.Errorf("%w (%w)", ErrNoCgroup, why)
}

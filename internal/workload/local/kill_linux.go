package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// kill ends every process in g and waits until they have left. If they take long, it lifts the limits until then: soon if the
// replica is being stopped, late if a trial with these limits goes on.
func (g *group) kill(stopping context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if stopping.Err() != nil {
		killSubtrees(g.folders)
	}
	began := time.Now()
	held := func() bool {
		return time.Since(began) < liftAfter || stopping.Err() == nil && time.Since(began) < giveUpAfter
	}
	if killAll(g.folders, held) == nil {
		return nil
	}
	lifted := lift(g.folders)
	if err := killAll(g.folders, within(giveUpAfter)); err != nil {
		return errors.Join(lifted, err)
	}
	return errors.Join(g.writeMemory(g.memory), g.writeCPU(g.cpu))
}

// endAll ends every process in folders that nobody will use again.
func endAll(folders []string) error {
	killSubtrees(folders)
	if killAll(folders, within(liftAfter)) == nil {
		return nil
	}
	lifted := lift(folders)
	if err := killAll(folders, within(giveUpAfter)); err != nil {
		return errors.Join(lifted, err)
	}
	return nil
}

// killSubtrees kills all processes in and below folders at once, if the kernel can (5.14). Use it only if no restart follows:
// some kernels, such as Debian's 6.1, also kill every process that spawnV2 starts there later.
func killSubtrees(folders []string) {
	for _, folder := range folders {
		_ = writeIfExists(folder, "cgroup.kill", "1")
	}
}

// killAll repeats until all processes have left, or goOn returns false.
func killAll(folders []string, goOn func() bool) error {
	return retry(goOn, func() error {
		var left []int
		for _, folder := range folders {
			for _, pid := range processesIn(folder) {
				_ = unix.Kill(pid, unix.SIGKILL)
				left = append(left, pid)
			}
		}
		if len(left) > 0 {
			return fmt.Errorf("kill: processes %v are still in %s", left, folders[0])
		}
		return nil
	})
}

// lift removes the limits. A killed process at its limits still has to reclaim memory and wait for its quota before it can end:
// nginx workers at 50Mi took more than 10 s.
func lift(folders []string) error {
	var errs []error
	for _, folder := range folders {
		for _, limit := range [][2]string{
			{"memory.max", "max"}, {"cpu.max", "max"},
			// Swap and memory together may not be below memory alone.
			{"memory.memsw.limit_in_bytes", "-1"}, {"memory.limit_in_bytes", "-1"}, {"cpu.cfs_quota_us", "-1"},
		} {
			errs = append(errs, writeIfExists(folder, limit[0], limit[1]))
		}
	}
	return errors.Join(errs...)
}

// within returns a function that is true until limit has passed.
func within(limit time.Duration) func() bool {
	end := time.Now().Add(limit)
	return func() bool { return time.Now().Before(end) }
}

// retry repeats try until it returns nil or goOn returns false.
func retry(goOn func() bool, try func() error) error {
	pause := time.Tick(2 * time.Millisecond)
	for ; ; <-pause {
		if err := try(); err == nil || !goOn() {
			return err
		}
	}
}

package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// period of CFS bandwidth control: what a kubelet sets.
const period = 100 * time.Millisecond

// group is the cgroup of one container: one folder on version 2, one per hierarchy on version 1.
type group struct {
	at      observer.Cgroup
	folders []string

	// mu guards the limits. kill holds it while they are lifted.
	mu     sync.Mutex
	cpu    scenarios.MilliCPU
	memory scenarios.Bytes
}

// setLimits sets the limits of a new cgroup and forbids swap; 0 is "no limit".
func (g *group) setLimits(cpu scenarios.MilliCPU, memory scenarios.Bytes) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cpu = cpu
	g.memory = memory
	return errors.Join(g.writeMemory(memory), g.writeCPU(cpu))
}

func (g *group) writeCPU(limit scenarios.MilliCPU) error {
	quota := "max"
	if limit > 0 {
		quota = strconv.FormatInt(int64(limit)*int64(period/time.Microsecond)/1000, 10)
	}
	us := strconv.FormatInt(int64(period/time.Microsecond), 10)
	if g.at.Version == 2 {
		return write(g.at.Unified, "cpu.max", quota+" "+us)
	}
	if limit == 0 {
		quota = "-1"
	}
	if err := write(g.at.CPU, "cpu.cfs_period_us", us); err != nil {
		return err
	}
	return write(g.at.CPU, "cpu.cfs_quota_us", quota)
}

func (g *group) writeMemory(limit scenarios.Bytes) error {
	bytes := strconv.FormatInt(int64(limit), 10)
	if g.at.Version == 2 {
		if limit == 0 {
			bytes = "max"
		}
		return errors.Join(write(g.at.Unified, "memory.max", bytes), writeIfExists(g.at.Unified, "memory.swap.max", "0"))
	}
	if limit == 0 {
		bytes = "-1"
	}
	return errors.Join(write(g.at.Memory, "memory.limit_in_bytes", bytes), write(g.at.Memory, "memory.swappiness", "0"),
		writeIfExists(g.at.Memory, "memory.memsw.limit_in_bytes", bytes))
}

// verify reads the limits back, and those above, which hold as well.
func (g *group) verify(want scenarios.Resources) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	s, err := cgroup.Read(g.at)
	if err != nil {
		return err
	}
	// The kernel rounds a memory limit down to whole pages.
	page := scenarios.Bytes(os.Getpagesize())
	rounded := want.MemoryLimit / page * page
	if s.CPULimit == nil || *s.CPULimit != want.CPULimit {
		return fmt.Errorf("CPU limit reads back as %s, not %v", units.Or(s.CPULimit, scenarios.MilliCPU.String, "unknown"), want.CPULimit)
	}
	if s.MemoryLimit == nil || *s.MemoryLimit != rounded {
		return fmt.Errorf("memory limit reads back as %s, not %v", units.Or(s.MemoryLimit, scenarios.Bytes.String, "unknown"), rounded)
	}
	return allowedAbove(g.at, want)
}

// allowedAbove checks the cgroups above c: the kernel enforces the smallest limit on the way up.
func allowedAbove(c observer.Cgroup, want scenarios.Resources) error {
	for up := above(c); up != c; c, up = up, above(up) {
		s, err := cgroup.Read(up)
		if err != nil {
			return err
		}
		if s.CPULimit != nil && *s.CPULimit > 0 && *s.CPULimit < want.CPULimit {
			return fmt.Errorf("CPU limit %dm: cgroup %s above it allows only %dm", want.CPULimit, up.Unified+up.CPU, *s.CPULimit)
		}
		if s.MemoryLimit != nil && *s.MemoryLimit > 0 && *s.MemoryLimit < want.MemoryLimit {
			return fmt.Errorf("memory limit %d bytes: cgroup %s above it allows only %d", want.MemoryLimit, up.Unified+up.Memory, *s.MemoryLimit)
		}
	}
	return nil
}

// Ranges are what the cgroups above allow: a container or a CI runner may have limits of its own.
func (l *Local) Ranges() []trial.Range {
	cpu, memory := int64(0), int64(0)
	least := func(now, limit int64) int64 {
		if limit > 0 && (now == 0 || limit < now) {
			return limit
		}
		return now
	}
	at := observer.Cgroup{Version: l.tree.version, Unified: l.tree.folders[""],
		CPU: l.tree.folders["cpu"], CPUAcct: l.tree.folders["cpuacct"], Memory: l.tree.folders["memory"]}
	for last := (observer.Cgroup{}); at != last; last, at = at, above(at) {
		s, err := cgroup.Read(at)
		if err != nil {
			break // Apply tells
		}
		if s.CPULimit != nil {
			cpu = least(cpu, int64(*s.CPULimit))
		}
		if s.MemoryLimit != nil {
			memory = least(memory, int64(*s.MemoryLimit))
		}
	}
	return slices.DeleteFunc([]trial.Range{{Resource: trial.CPU, Max: cpu}, {Resource: trial.Memory, Max: memory}},
		func(r trial.Range) bool { return r.Max == 0 })
}

// above is c itself at the root of the file system.
func above(c observer.Cgroup) observer.Cgroup {
	if c.Version == 2 {
		c.Unified = filepath.Dir(c.Unified)
		return c
	}
	c.CPU, c.CPUAcct, c.Memory = filepath.Dir(c.CPU), filepath.Dir(c.CPUAcct), filepath.Dir(c.Memory)
	return c
}

// oomKills is the kernel's count; nil: not known.
func (g *group) oomKills() *int64 {
	s, err := cgroup.Read(g.at)
	if err != nil {
		return nil
	}
	return s.OOMKills
}

// processes excepts this process.
func (g *group) processes() []int {
	var pids []int
	for _, folder := range g.folders {
		pids = append(pids, processesIn(folder)...)
	}
	return pids
}

func processesIn(folder string) []int {
	data, err := os.ReadFile(filepath.Join(folder, "cgroup.procs"))
	if err != nil {
		return nil
	}
	var pids []int
	for word := range strings.FieldsSeq(string(data)) {
		// 0 is a process of another PID namespace. A thread of this process is in a cgroup while it starts a child there.
		if pid, err := strconv.Atoi(word); err == nil && pid > 0 && pid != os.Getpid() {
			pids = append(pids, pid)
		}
	}
	return pids
}

func (g *group) remove() error { return removeAll(g.folders) }

// removeAll deletes folders, first to last. The kernel keeps one busy for a moment after its last process has ended.
func removeAll(folders []string) error {
	return retry(within(giveUpAfter), func() error {
		var errs []error
		for _, folder := range folders {
			if err := unix.Rmdir(folder); err != nil && !errors.Is(err, fs.ErrNotExist) {
				errs = append(errs, &fs.PathError{Op: "remove cgroup", Path: folder, Err: err})
			}
		}
		return errors.Join(errs...)
	})
}

// write uses one write call, as the kernel wants it.
func write(folder, name, text string) error {
	f, err := os.OpenFile(filepath.Join(folder, name), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	if err != nil {
		err = fmt.Errorf("%w (writing %q)", err, text)
	}
	return errors.Join(err, f.Close())
}

// writeIfExists ignores a missing file: there may be no swap accounting.
func writeIfExists(folder, name, text string) error {
	err := write(folder, name, text)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// spawn starts cmd inside g, to be killed with this process. The caller locks its goroutine to a thread until cmd has ended,
// because the kernel kills the child when the thread that started it ends (man 2 PR_SET_PDEATHSIG).
//
// The child is in its cgroup before exec, so nothing of Plimsoll's memory is charged to it.
func (g *group) spawn(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	if g.at.Version == 2 {
		return g.spawnV2(cmd)
	}
	return g.spawnV1(cmd)
}

// spawnV2 has the kernel put the child into its cgroup (clone3 with CLONE_INTO_CGROUP, kernel 5.7).
func (g *group) spawnV2(cmd *exec.Cmd) error {
	folder, err := os.Open(g.at.Unified)
	if err != nil {
		return err
	}
	defer folder.Close()
	cmd.SysProcAttr.UseCgroupFD, cmd.SysProcAttr.CgroupFD = true, int(folder.Fd())
	return cmd.Start()
}

// spawnV1 moves this thread alone into the cgroup, starts the child, which inherits it, and moves the thread back. The Go runtime
// starts no thread from a locked one, so nothing else follows.
func (g *group) spawnV1(cmd *exec.Cmd) error {
	thread := strconv.Itoa(unix.Gettid())
	_, v1, err := hierarchiesOf(proc.Self)
	if err != nil {
		return err
	}
	var start error
	for _, folder := range g.folders {
		start = errors.Join(start, write(folder, "tasks", thread))
	}
	if start == nil {
		start = cmd.Start()
	}
	for _, controller := range controllersV1 {
		if err := write(v1[controller].own, "tasks", thread); err != nil {
			// Otherwise this thread's work would be charged to the container. The caller leaves the thread locked, so the Go
			// runtime ends it with its goroutine.
			start = errors.Join(start, fmt.Errorf("leave the container's cgroup: %w", err))
		}
	}
	return start
}

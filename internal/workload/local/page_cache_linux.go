package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/process/proc"
)

// rememberFiles notes the files that the running replicas have mapped or open.
func (l *Local) rememberFiles() {
	for _, r := range l.replicas {
		for _, c := range r.containers {
			for _, pid := range c.group.processes() {
				for _, path := range filesOf(pid) {
					l.files[path] = true
				}
			}
		}
	}
}

// evict takes the workload's own files out of the page cache. The kernel charges a page to the cgroup that first touches it, so
// without this only the first trial would pay for them. Pages that another process has mapped stay, as on a shared node. Before the
// first start only the programs are known, not their libraries.
func (l *Local) evict() {
	for _, c := range l.file.Workload.Containers {
		if cmd, err := command(c, 0); err == nil {
			program := cmd.Path
			if !filepath.IsAbs(program) {
				program = filepath.Join(cmd.Dir, program)
			}
			l.files[program] = true
		}
	}
	for path := range l.files {
		dropPages(path)
	}
}

// reclaim frees the page cache of a container that has ended. That cache holds the files that evict does not know, because they were read and
// closed: scripts, templates, static pages. Removing the cgroup would leave them in memory, free of charge for the next trial.
// The kernel may count their next read as a refault. At the memory limit that can look like thrashing, which errs towards a larger limit.
func (g *group) reclaim(ctx context.Context) {
	path := filepath.Join(g.at.Memory, "memory.force_empty")
	if g.at.Version == 2 {
		path = filepath.Join(g.at.Unified, "memory.high") // memory.reclaim needs kernel 5.19
	}
	// Package os would set O_NONBLOCK, and then newer kernels do not reclaim.
	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer func() { _ = unix.Close(fd) }()
	for ctx.Err() == nil {
		if _, err := unix.Write(fd, []byte("0")); !errors.Is(err, unix.EINTR) {
			return
		}
	}
}

// dropPages keeps pages that are mapped or not yet written.
func dropPages(path string) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	f, err := os.Open(path)
	if err != nil {
		return
	}
	defer f.Close()
	_ = unix.Fsync(int(f.Fd())) // a program that was just built is not on disk yet
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
}

// filesOf returns the files that a process has mapped or open, such as its libraries and the files of a database.
func filesOf(pid int) []string {
	paths, _ := proc.Read(proc.Folder(pid), procfs.Proc.FileDescriptorTargets) // the process may have ended
	mappings, _ := proc.Read(proc.Folder(pid), procfs.Proc.ProcMaps)
	for _, m := range mappings {
		paths = append(paths, m.Pathname)
	}
	// A path that is not absolute is like "socket:[7]" or "[heap]".
	return slices.DeleteFunc(paths, func(path string) bool { return !filepath.IsAbs(path) })
}

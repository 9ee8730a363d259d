package watch

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
)

// Local calls tell once a second with the cgroup that a process is in, and with those below it, until ctx is done.
func Local(ctx context.Context, pid int, tell func(Reading)) error {
	top, err := local.CgroupOf(pid)
	if err != nil {
		return err
	}
	h := newHistory()
	for range sleep.Ticks(ctx, time.Second) {
		tell(readLocal(h, top))
	}
	return nil
}

func readLocal(h *history, top observer.Cgroup) Reading {
	var all []Container
	samples := map[string]observer.Sample{}
	for _, name := range groupsIn(top) {
		s, err := cgroup.Read(below(top, name))
		if err != nil {
			continue // it has gone
		}
		c := Container{Pod: name}
		if name == "." {
			c.Pod = filepath.Base(folderOf(top))
		}
		if s.CPULimit != nil {
			c.CPULimit = *s.CPULimit
		}
		if s.MemoryLimit != nil {
			c.MemoryLimit = *s.MemoryLimit
		}
		all, samples[c.key()] = append(all, c), s
	}
	h.reading(time.Now(), all) // makes new ones known
	for key, s := range samples {
		h.sample(key, s)
	}
	r := h.reading(time.Now(), all)
	r.Source = "cgroups of this machine"
	return r
}

// folderOf is where a cgroup lists its processes.
func folderOf(g observer.Cgroup) string {
	if g.Version == 1 {
		return g.Memory
	}
	return g.Unified
}

// groupsIn are the cgroups with processes, relative to top; "." is top itself.
func groupsIn(top observer.Cgroup) []string {
	var all []string
	_ = filepath.WalkDir(folderOf(top), func(path string, d fs.DirEntry, err error) error { // one that goes meanwhile is no error
		if err != nil || !d.IsDir() {
			return nil
		}
		if ids, _ := os.ReadFile(filepath.Join(path, "cgroup.procs")); len(bytes.TrimSpace(ids)) > 0 {
			name := strings.TrimPrefix(strings.TrimPrefix(path, folderOf(top)), "/")
			all = append(all, filepath.Clean(name))
		}
		return nil
	})
	return all
}

func below(top observer.Cgroup, name string) observer.Cgroup {
	if top.Version == 2 {
		return observer.Cgroup{Version: 2, Unified: filepath.Join(top.Unified, name)}
	}
	return observer.Cgroup{Version: 1, CPU: filepath.Join(top.CPU, name), CPUAcct: filepath.Join(top.CPUAcct, name), Memory: filepath.Join(top.Memory, name)}
}

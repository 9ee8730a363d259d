package sidecar

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/process"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
)

// pod is what the sidecar sees of its Pod. All containers share one process namespace, and /proc/PID/root shows the mounts of a process:
// there, /sys/fs/cgroup is the cgroup of its container.
type pod struct {
	proc       procFolder
	containers []*container
	// processes are by the name of their container.
	processes func() map[string][]string
}

type container struct {
	name string
	// folders keep the cgroup of the present instance open, also after the process that led to it has ended. nil: it is not found yet.
	folders []*os.File
	cgroup  observer.Cgroup
	ended   int
	runtime process.Reader
}

func newPod(proc string, names []string) *pod {
	p := &pod{proc: procFolder(proc), processes: procFolder(proc).byContainer}
	for _, name := range names {
		p.containers = append(p.containers, &container{name: name})
	}
	return p
}

func (p *pod) close() {
	for _, c := range p.containers {
		c.close()
	}
}

func (c *container) close() {
	for _, f := range c.folders {
		_ = f.Close() // it was only read
	}
	c.folders, c.runtime = nil, process.Reader{}
}

// read looks through the processes only while a container is missing.
func (p *pod) read(began time.Time) []reading {
	var processes map[string][]string
	all := make([]reading, len(p.containers))
	for i, c := range p.containers {
		r := &all[i]
		if c.folders != nil {
			p.sample(c, r)
		}
		if c.folders == nil && r.Sample == nil {
			if processes == nil {
				processes = p.processes()
			}
			if p.find(c, processes[c.name], r); c.folders != nil {
				p.sample(c, r)
			}
		}
		if r.Sample != nil {
			r.At, r.Sample.At, r.Problem = r.Sample.At.Sub(began), time.Time{}, ""
		}
		r.Container, r.Ended = c.name, c.ended
	}
	return all
}

// sample closes the cgroup of an instance that has ended. The runtime removes it within moments, and half a sample is dropped.
func (p *pod) sample(c *container, r *reading) {
	s, err := cgroup.ReadWithMachine(c.cgroup)
	pids := process.IDs(c.cgroup)
	r.Problem = "it has ended"
	if err == nil && len(unread(s)) == 0 {
		s.Instance, s.Runtime = c.ended, c.runtime.Read(pids, s.MemoryLimit)
		r.Sample, r.Mapped = &s, p.proc.mostMapped(pids)
	}
	if len(pids) == 0 {
		c.close()
		c.ended++
	} else if r.Sample == nil {
		r.Problem = "its cgroup does not show " + strings.Join(unread(s), ", ")
	}
}

func unread(s observer.Sample) []string {
	return observer.Unread(observer.Series{Samples: []observer.Sample{s}})
}

const outOfSight = "none of its processes is visible"

// find opens the cgroup through the first process that lets it, or says in r why none does.
func (p *pod) find(c *container, pids []string, r *reading) {
	r.Problem = outOfSight
	for _, pid := range pids {
		err := c.open(p.proc, pid)
		if err == nil {
			r.RunsAs = nil
			return
		}
		c.close()
		if r.RunsAs != nil {
			continue
		}
		r.Problem = err.Error()
		if errors.Is(err, fs.ErrPermission) {
			r.Problem = "the kernel or a security policy hides its processes from others of the same user"
			if user := p.proc.user(pid); user != nil && *user != (User{int64(os.Geteuid()), int64(os.Getegid())}) {
				r.Problem, r.RunsAs = "it runs as another user, "+user.String(), user
			}
		}
	}
}

func (c *container) open(proc procFolder, pid string) error {
	root := filepath.Join(proc.of(pid), "root/sys/fs/cgroup")
	c.cgroup = observer.Cgroup{Version: 2}
	folders := map[string]*string{"": &c.cgroup.Unified}
	if _, err := os.Stat(filepath.Join(root, "cgroup.controllers")); err != nil {
		c.cgroup.Version = 1
		folders = map[string]*string{"cpu": &c.cgroup.CPU, "cpuacct": &c.cgroup.CPUAcct, "memory": &c.cgroup.Memory}
	}
	for name, path := range folders {
		f, err := os.Open(filepath.Join(root, name))
		if err != nil {
			return fmt.Errorf("its /sys/fs/cgroup can't be opened: %w", errors.Unwrap(err))
		}
		c.folders, *path = append(c.folders, f), "/proc/self/fd/"+strconv.Itoa(int(f.Fd()))
	}
	if !slices.Contains(process.IDs(c.cgroup), pid) {
		return errors.New("its /sys/fs/cgroup is not its own cgroup")
	}
	return nil
}

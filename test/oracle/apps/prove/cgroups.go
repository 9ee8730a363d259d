package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// cgroups has the file that counts a container's OOM kills, by the container's ID. On cgroup v1 the kill of a worker,
// such as one of Apache, shows nowhere in the Pod. The test cluster's node is this machine.
type cgroups map[string]string

func (c cgroups) oomKills(id string) (n int, known bool) {
	if c[id] == "" {
		c[id] = findCounter(path.Base(id))
	}
	text, err := os.ReadFile(c[id])
	if err != nil {
		return 0, false
	}
	_, count, _ := strings.Cut(string(text), "\noom_kill ")
	_, err = fmt.Sscan(count, &n)
	return n, err == nil
}

func findCounter(id string) (file string) {
	root, name := "/sys/fs/cgroup/memory", "memory.oom_control"
	if _, err := os.Stat(root); err != nil {
		root, name = "/sys/fs/cgroup", "memory.events"
	}
	// Cgroups come and go during the walk, so errors mean nothing.
	_ = filepath.WalkDir(root, func(folder string, _ fs.DirEntry, _ error) error {
		if strings.Contains(filepath.Base(folder), id) {
			file = filepath.Join(folder, name)
			return fs.SkipAll
		}
		return nil
	})
	return file
}

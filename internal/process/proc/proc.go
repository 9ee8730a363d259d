// Package proc reads Linux's /proc with prometheus/procfs. A process is named by its folder, such as /proc/7 or
// /proc/self. On a system without /proc, every function that reads returns an error.
package proc

import (
	"path/filepath"
	"strconv"

	"github.com/prometheus/procfs"
)

// Self is the folder of this process.
const Self = "/proc/self"

// Folder returns the folder of the process with this ID.
func Folder(pid int) string { return "/proc/" + strconv.Itoa(pid) }

// Read calls a method of procfs, such as procfs.Proc.Stat, for the process with this folder. Read fails if the process
// has ended.
func Read[T any](dir string, method func(procfs.Proc) (T, error)) (T, error) {
	process, err := open(dir)
	if err != nil {
		var unknown T
		return unknown, err
	}
	return method(process)
}

// open returns the process with this folder.
func open(dir string) (procfs.Proc, error) {
	mount, err := procfs.NewFS(filepath.Dir(dir))
	if err != nil {
		return procfs.Proc{}, err
	}
	if dir == Self {
		return mount.Self()
	}
	pid, err := strconv.Atoi(filepath.Base(dir))
	if err != nil {
		return procfs.Proc{}, err
	}
	return mount.Proc(pid)
}

// Machine returns the CPU times of the whole machine, from /proc/stat.
func Machine() (procfs.Stat, error) {
	mount, err := procfs.NewDefaultFS()
	if err != nil {
		return procfs.Stat{}, err
	}
	return mount.Stat()
}

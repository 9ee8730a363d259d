package local

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/observer"
)

// controllersV1 are the hierarchies of version 1 that limits and counters need.
var controllersV1 = [...]string{"cpu", "cpuacct", "memory"}

// tree is the cgroups of one run: a folder per hierarchy. The run locks each folder, so that others can tell it from what a killed
// run left.
type tree struct {
	version int
	// folders by controller on version 1, under "" on version 2.
	folders map[string]string
	locks   []*os.File
	// leafParent is the cgroup on version 2 whose processes were moved into a leaf.
	leafParent string
}

// openTree works below this process's own cgroup if it can, else at the root. The error wraps ErrNoCgroup if neither can be
// written.
func openTree() (*tree, error) {
	unified, v1, err := hierarchiesOf(proc.Self)
	if err != nil {
		return nil, err
	}
	name := runName()
	if hasV1(v1) {
		return openV1(v1, name)
	}
	if unified.root == "" {
		return nil, noCgroup(errors.New("no cgroup file system with CPU and memory control is mounted"))
	}
	return openV2(unified, name)
}

// hierarchiesOf returns the hierarchies with the cgroups of the process that has this folder in /proc.
func hierarchiesOf(dir string) (unified hierarchy, v1 map[string]hierarchy, err error) {
	mounts, err := procfs.GetMounts()
	if err != nil {
		return hierarchy{}, nil, err
	}
	groups, err := proc.Read(dir, procfs.Proc.Cgroups)
	if err != nil {
		return hierarchy{}, nil, err
	}
	unified, v1 = hierarchies(mounts, groups)
	return unified, v1, nil
}

func hasV1(v1 map[string]hierarchy) bool {
	return !slices.ContainsFunc(controllersV1[:], func(controller string) bool { return v1[controller].root == "" })
}

// runName has the process ID for people; the rest makes it unique.
func runName() string {
	unique := make([]byte, 4)
	_, _ = rand.Read(unique) // it never fails
	return fmt.Sprintf("plimsoll-%d-%s", os.Getpid(), hex.EncodeToString(unique))
}

func openV1(v1 map[string]hierarchy, name string) (*tree, error) {
	t := &tree{version: 1, folders: map[string]string{}}
	for _, controller := range controllersV1 {
		h := v1[controller]
		folder, err := t.claim(name, h.own, h.root)
		if err != nil {
			return nil, noCgroup(errors.Join(err, t.close()))
		}
		t.folders[controller] = folder
	}
	if err := writeIfExists(t.folders["cpu"], "cpu.shares", "256"); err != nil { // see weightV2
		return nil, noCgroup(errors.Join(err, t.close()))
	}
	return t, nil
}

// weightV2 is a quarter of the usual: the load generator goes first if both want a processor. A hit that is sent late makes a trial
// doubtful.
const weightV2 = "25"

func openV2(unified hierarchy, name string) (*tree, error) {
	base, needsLeaf := baseV2(unified)
	t := &tree{version: 2, folders: map[string]string{}}
	err := whileLocked(base, func() error {
		prepare := enable
		if needsLeaf {
			prepare = makeLeaf
		}
		if err := prepare(base); err != nil {
			return err
		}
		if needsLeaf {
			t.leafParent = base
		}
		folder, err := t.claim(name, base)
		if err != nil {
			return err
		}
		t.folders[""] = folder
		return errors.Join(enable(folder), writeIfExists(folder, "cpu.weight", weightV2))
	})
	if err != nil {
		return nil, noCgroup(errors.Join(err, t.close()))
	}
	return t, nil
}

// claim makes and locks a folder in the first of parents that allows it.
func (t *tree) claim(name string, parents ...string) (string, error) {
	var errs []error
	for _, parent := range parents {
		folder := filepath.Join(parent, name)
		if slices.Contains(t.made(), folder) {
			return folder, nil // cpu and cpuacct are often one hierarchy
		}
		lock, err := makeLocked(folder)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		t.locks = append(t.locks, lock)
		return folder, nil
	}
	return "", errors.Join(errs...)
}

func (t *tree) made() []string {
	return lists.Map(t.locks, (*os.File).Name)
}

// makeLocked tries again if another run took the new folder for a leftover before it was locked.
func makeLocked(folder string) (*os.File, error) {
	if err := os.Mkdir(folder, 0o755); err != nil {
		return nil, err
	}
	var lock *os.File
	err := retry(within(giveUpAfter), func() error {
		if err := os.Mkdir(folder, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		f, err := lockFolder(folder)
		if err != nil {
			return err
		}
		locked, err := f.Stat()
		if err == nil {
			if now, gone := os.Stat(folder); gone != nil || !os.SameFile(locked, now) {
				err = fmt.Errorf("%s was removed while it was made", folder)
			}
		}
		if err != nil {
			return errors.Join(err, f.Close())
		}
		lock = f
		return nil
	})
	return lock, err
}

// whileLocked runs do while no other run changes the cgroup base.
func whileLocked(base string, do func() error) error {
	lock, err := lockFolder(base)
	for end := time.Now().Add(giveUpAfter); errors.Is(err, unix.EWOULDBLOCK) && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
		lock, err = lockFolder(base)
	}
	if err != nil {
		return err
	}
	return errors.Join(do(), lock.Close())
}

// lockFolder locks folder until the file is closed or this process ends. It does not wait: the error is unix.EWOULDBLOCK if another
// process holds the lock.
func lockFolder(folder string) (*os.File, error) {
	f, err := os.Open(folder)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(&os.PathError{Op: "lock", Path: folder, Err: err}, f.Close())
	}
	return f, nil
}

// group makes the cgroup of one container, without limits yet.
func (t *tree) group(name string) (*group, error) {
	g := &group{at: observer.Cgroup{Version: t.version}}
	for _, made := range t.made() {
		folder := filepath.Join(made, name)
		if err := os.Mkdir(folder, 0o755); err != nil {
			return nil, errors.Join(err, removeAll(g.folders))
		}
		g.folders = append(g.folders, folder)
	}
	if t.version == 2 {
		g.at.Unified = filepath.Join(t.folders[""], name)
		return g, nil
	}
	g.at.CPU = filepath.Join(t.folders["cpu"], name)
	g.at.CPUAcct = filepath.Join(t.folders["cpuacct"], name)
	g.at.Memory = filepath.Join(t.folders["memory"], name)
	return g, nil
}

// close removes the run's cgroups, which must be empty, and moves back the processes that made room for them.
func (t *tree) close() error {
	err := removeAll(t.made())
	for _, lock := range t.locks {
		err = errors.Join(err, lock.Close())
	}
	t.locks = nil
	if t.leafParent != "" {
		err = errors.Join(err, whileLocked(t.leafParent, func() error { return removeLeaf(t.leafParent) }))
	}
	return err
}

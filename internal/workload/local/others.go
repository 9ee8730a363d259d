package local

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

// From these shares of all CPU time on, a machine counts as busy: stolen by its host, or used by other programs.
const busySteal, busyOthers = 0.1, 0.25

// WatchOthers returns a function that says what has kept this machine busy since, besides this program and those that it started. That is
// "" if nothing has, and on a system without /proc.
func WatchOthers() func() string {
	before := readUse()
	return func() string { return readUse().busySince(before, os.Getpid()) }
}

// AwaitCalm returns when the machine has not been busy for two seconds, and after most at the latest.
func AwaitCalm(ctx context.Context, most time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	for {
		others := WatchOthers()
		if !sleep.For(ctx, 2*time.Second) || others() == "" {
			return
		}
	}
}

// use is the CPU time of the machine and of each process.
type use struct {
	machine   machineTime
	processes map[int]processTime
}

type processTime struct {
	name   string
	parent int
	// seconds include those of children that have ended.
	seconds float64
}

// readUse leaves out what it can't read, such as a process that has just ended.
func readUse() use {
	machine, _ := proc.Machine()
	u := use{machineTimeOf(machine.CPUTotal, time.Now()), map[int]processTime{}}
	processes, _ := procfs.AllProcs()
	for _, p := range processes {
		if stat, err := p.Stat(); err == nil {
			u.processes[p.PID] = processTimeOf(stat)
		}
	}
	return u
}

// processTimeOf adds up the CPU time of a process and of its children that have ended.
func processTimeOf(stat procfs.ProcStat) processTime {
	const ticksPerSecond = 100 // USER_HZ
	ofChildren := float64(stat.CUTime+stat.CSTime) / ticksPerSecond
	return processTime{name: stat.Comm, parent: stat.PPID, seconds: stat.CPUTime() + ofChildren}
}

// descends is true for root too.
func (u use) descends(id, root int) bool {
	for range len(u.processes) { // an id that was used again could close a circle
		if id == root || id == 0 {
			break
		}
		id = u.processes[id].parent
	}
	return id == root
}

func (u use) secondsBelow(root int) (seconds float64) {
	for id, p := range u.processes {
		if u.descends(id, root) {
			seconds += p.seconds
		}
	}
	return seconds
}

// ownSince is the time of this process and its descendants. A worker that outlives its parent takes its whole time out of that sum, so
// the descendants that are still there give a lower bound.
func (u use) ownSince(before use, self int) float64 {
	var living float64
	for id, p := range u.processes {
		if id != self && u.descends(id, self) {
			living += p.seconds - before.processes[id].seconds
		}
	}
	return max(living, u.secondsBelow(self)-before.secondsBelow(self))
}

// busySince is like "its host takes 57% of the CPU (steal)". self is the id of this process.
func (u use) busySince(before use, self int) string {
	all := u.machine.all - before.machine.all
	if all <= 0 {
		return ""
	}
	stolen := (u.machine.stolen - before.machine.stolen) / all
	others := (u.machine.busy-before.machine.busy-u.ownSince(before, self))/all - stolen
	var causes []string
	if stolen >= busySteal {
		causes = append(causes, fmt.Sprintf("its host takes %s of the CPU (steal)", units.Percent(stolen)))
	}
	if others >= busyOthers {
		who := "other programs"
		name, seconds := u.busiestSince(before, self)
		if seconds/all >= others/4 { // else most of them are hidden, as from a container
			who = fmt.Sprintf("%q and others", name)
		}
		causes = append(causes, fmt.Sprintf("%s use %s of the CPU", who, units.Percent(others)))
	}
	return strings.Join(causes, ", and ")
}

// busiestSince adds up the other processes that have one name.
func (u use) busiestSince(before use, self int) (name string, seconds float64) {
	byName := map[string]float64{}
	for id, p := range u.processes {
		if !u.descends(id, self) {
			if byName[p.name] += p.seconds - before.processes[id].seconds; byName[p.name] > seconds {
				name, seconds = p.name, byName[p.name]
			}
		}
	}
	return name, seconds
}

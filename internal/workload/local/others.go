package local

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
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

// use is the CPU time of the machine and of each process, in ticks.
type use struct {
	machine   machineTime
	processes map[int]processTime
}

type processTime struct {
	name   string
	parent int
	// ticks include those of children that have ended.
	ticks int64
}

// readUse leaves out what it can't read, such as a process that has just ended.
func readUse() use {
	stat, _ := os.ReadFile("/proc/stat")
	u := use{machineTimeOf(string(stat), time.Now()), map[int]processTime{}}
	paths, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, path := range paths {
		text, _ := os.ReadFile(path)
		if id, p, ok := processTimeOf(string(text)); ok {
			u.processes[id] = p
		}
	}
	return u
}

// processTimeOf reads "ID (NAME) STATE PARENT …", as proc_pid_stat(5) describes. A name may hold spaces and brackets.
func processTimeOf(stat string) (id int, p processTime, ok bool) {
	const parent, userTime, times = 1, 11, 4
	from, to := strings.Index(stat, " ("), strings.LastIndex(stat, ") ")
	if from < 0 || to < from {
		return 0, p, false
	}
	fields := strings.Fields(stat[to+2:])
	id, err := strconv.Atoi(stat[:from])
	if err != nil || len(fields) < userTime+times {
		return 0, p, false
	}
	p.name = stat[from+2 : to]
	p.parent, _ = strconv.Atoi(fields[parent])
	for _, field := range fields[userTime : userTime+times] {
		ticks, _ := strconv.ParseInt(field, 10, 64)
		p.ticks += ticks
	}
	return id, p, true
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

func (u use) ticksBelow(root int) (ticks int64) {
	for id, p := range u.processes {
		if u.descends(id, root) {
			ticks += p.ticks
		}
	}
	return ticks
}

// ownSince is the time of this process and its descendants. A worker that outlives its parent takes its whole time out of that sum, so
// the descendants that are still there give a lower bound.
func (u use) ownSince(before use, self int) int64 {
	var living int64
	for id, p := range u.processes {
		if id != self && u.descends(id, self) {
			living += p.ticks - before.processes[id].ticks
		}
	}
	return max(living, u.ticksBelow(self)-before.ticksBelow(self))
}

// busySince is like "its host takes 57% of the CPU (steal)". self is the id of this process.
func (u use) busySince(before use, self int) string {
	all := float64(u.machine.all - before.machine.all)
	if all <= 0 {
		return ""
	}
	stolen := float64(u.machine.stolen-before.machine.stolen) / all
	others := float64(u.machine.busy-before.machine.busy-u.ownSince(before, self))/all - stolen
	var causes []string
	if stolen >= busySteal {
		causes = append(causes, fmt.Sprintf("its host takes %s of the CPU (steal)", units.Percent(stolen)))
	}
	if others >= busyOthers {
		who := "other programs"
		if name, ticks := u.busiestSince(before, self); float64(ticks)/all >= others/4 { // else most of them are hidden, as from a container
			who = fmt.Sprintf("%q and others", name)
		}
		causes = append(causes, fmt.Sprintf("%s use %s of the CPU", who, units.Percent(others)))
	}
	return strings.Join(causes, ", and ")
}

// busiestSince adds up the other processes that have one name.
func (u use) busiestSince(before use, self int) (name string, ticks int64) {
	byName := map[string]int64{}
	for id, p := range u.processes {
		if !u.descends(id, self) {
			if byName[p.name] += p.ticks - before.processes[id].ticks; byName[p.name] > ticks {
				name, ticks = p.name, byName[p.name]
			}
		}
	}
	return name, ticks
}

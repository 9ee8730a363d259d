package tier

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// TooBusy begins the message of a test that SkipBusy has skipped.
const TooBusy = "the machine was too busy to measure"

// SkipBusy skips a test that could not measure because the machine had too much else to do. It fails the test unless
// the kernel agrees, because a bug may blame the machine too. test/skips.txt must list the test.
func SkipBusy(t testing.TB, evidence string) {
	t.Helper()
	seen, busy := readMachine().busySince(atStart, runtime.NumCPU())
	if !busy {
		t.Fatalf("nothing was measured, and the kernel does not show a busy machine (%s):\n%s", seen, evidence)
	}
	t.Skipf("%s: %s\n%s", TooBusy, seen, evidence)
}

// Busy says whether plimsoll, which measured nothing, names what a busy machine does to it: it or the service got no
// CPU, or the same trial failed and passed. Whatever else keeps it from measuring is its own fault.
func Busy(printed string) bool {
	causes := []string{
		"requests were sent late: lag p99",
		"the generator was too late for them",
		"the generator was throttled by its own CPU quota",
		"the generator was out of CPU",
		"too noisy to tell",
		"so this says nothing about the service",
		"may not be the service's fault",
		"could not be judged: the machine is busy",
		"the machine is busy: others used",
	}
	return slices.ContainsFunc(causes, func(cause string) bool { return strings.Contains(printed, cause) })
}

// machine is what the kernel says. It is zero on a system without /proc.
type machine struct {
	// load is the average of the last minute.
	load float64
	// ticks of all CPUs since the boot, and those that the host of a virtual machine gave to others.
	ticks, stolen float64
	// worked are the ticks in which processes ran their own code, and nice are those of them with a low priority.
	worked, nice float64
}

var atStart = readMachine()

// A machine is busy from this load for each core, or from this share of stolen time. A test that keeps every core
// working causes a load of 1 for each core by itself, so a lower bound would excuse any such test.
const busyLoad, busySteal = 2, 0.02

func (m machine) busySince(start machine, cores int) (seen string, busy bool) {
	if m.ticks == 0 {
		return "/proc can't be read", false
	}
	steal := (m.stolen - start.stolen) / max(m.ticks-start.ticks, 1)
	// Work with a low priority takes no CPU from a test, and test/all.sh runs most of the suite that way.
	load := m.load * (1 - (m.nice-start.nice)/max(m.worked-start.worked, 1))
	seen = fmt.Sprintf("a load of %.1f on %d cores, and %.1f%% of CPU steal", load, cores, 100*steal)
	return seen, load >= busyLoad*float64(cores) || steal >= busySteal
}

func readMachine() (m machine) {
	var user, nice, system, idle, wait, irq, softIRQ float64
	times := []any{&user, &nice, &system, &idle, &wait, &irq, &softIRQ, &m.stolen}
	if !scanFile("/proc/loadavg", "%f", &m.load) || !scanFile("/proc/stat", "cpu %f %f %f %f %f %f %f %f", times...) {
		return machine{}
	}
	m.ticks = user + nice + system + idle + wait + irq + softIRQ + m.stolen
	m.worked = user + nice
	m.nice = nice
	return m
}

func scanFile(path, format string, into ...any) bool {
	text, err := os.ReadFile(path)
	if err == nil {
		_, err = fmt.Sscanf(string(text), format, into...)
	}
	return err == nil
}

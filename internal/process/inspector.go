package process

import (
	"context"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// inspectorAddress is where Node.js listens once it has got SIGUSR1.
var inspectorAddress = netip.MustParseAddrPort("127.0.0.1:9229")

// openInspector is SIGUSR1 of Linux.
const openInspector = syscall.Signal(10)

// inspector reads the live data of a Node.js process with the protocol of its debugger.
type inspector struct {
	// dir is the folder of the process in /proc.
	dir string
	// noSignal says why the process gets no further signal. A program may take the signal for something else.
	noSignal    trial.UnreadHeap
	hasAnswered bool
	// samples is true if the process is to record which functions allocate what its heap keeps.
	samples bool
}

// liveData makes the process collect its garbage, and returns what the heaps and the buffers of its threads then hold,
// or the cause why that is not known. It adds the sampled functions to functions. If sharesPort is true, the inspector
// is closed afterwards.
func (i *inspector) liveData(sharesPort bool, functions places.Amounts) (scenarios.Bytes, trial.UnreadHeap) {
	if cause := i.open(); cause != "" {
		return 0, cause
	}
	bytes, profile, err := askForLiveData(sharesPort, i.samples)
	if sharesPort {
		await(func() bool { return !i.listens() })
	}
	if err != nil || bytes <= 0 {
		return 0, trial.RuntimeSilent
	}
	folder, _ := os.Readlink(i.dir + "/cwd") // without it, files are named without their folders
	profile.AddTo(functions, folder)
	i.hasAnswered = true
	i.noSignal = "" // it was only slow
	return bytes, ""
}

// open makes the process listen at inspectorAddress, or returns the cause why the process does not. Nothing is ever
// sent to the inspector of another process.
func (i *inspector) open() trial.UnreadHeap {
	for _, kind := range []string{"/ns/net", "/ns/pid"} {
		theirs, err := os.Readlink(i.dir + kind)
		if err != nil { // the process has ended
			return trial.RuntimeSilent
		}
		if ours, _ := os.Readlink("/proc/self" + kind); theirs != ours {
			return trial.OtherNamespace
		}
	}
	switch {
	case i.listens():
		return ""
	case i.noSignal != "":
		return i.noSignal
	case isInspectorPortTaken(i.dir):
		return trial.InspectorInUse
	case !i.catchesSignal():
		return trial.InspectorDisabled
	case namesOtherAddress(i.dir):
		return trial.InspectorExposed
	}
	cause := i.sendSignal()
	if cause != trial.SignalIgnored || !i.hasAnswered {
		i.noSignal = cause
	}
	return cause
}

// sendSignal sends SIGUSR1, and returns "" if the inspector then opens at inspectorAddress. A process title may hide an
// option that names another address. An inspector asks for no password, so it is closed there at once.
func (i *inspector) sendSignal() trial.UnreadHeap {
	known := proc.ListeningAddresses(i.dir)
	if signal(i.dir, openInspector) != nil {
		return trial.RuntimeSilent
	}
	cause := trial.SignalIgnored
	await(func() bool {
		now := proc.ListeningAddresses(i.dir)
		opened := slices.DeleteFunc(slices.Clone(now), func(a netip.AddrPort) bool { return slices.Contains(known, a) })
		known = now
		switch {
		case slices.Contains(now, inspectorAddress):
			cause = ""
		case slices.ContainsFunc(opened, closeInspector):
			cause = trial.InspectorExposed
		case residentBytes(i.dir) < 0:
			cause = trial.EndedBySignal
		}
		return cause != trial.SignalIgnored
	})
	return cause
}

// signal sends a signal to the process with this folder in /proc.
func signal(dir string, s syscall.Signal) error {
	pid, _ := strconv.Atoi(filepath.Base(dir)) // the folder is named by it
	p, err := os.FindProcess(pid)
	if err != nil {
		return err
	}
	return p.Signal(s)
}

// await returns when isDone is true, or after two seconds.
func await(isDone func() bool) {
	for began := time.Now(); !isDone() && time.Since(began) < 2*time.Second; {
		sleep.For(context.Background(), 20*time.Millisecond)
	}
}

var caughtSignals = regexp.MustCompile(`\nSigCgt:\s*([0-9a-f]+)`)

// catchesSignal reports whether the process has a handler for openInspector. Without one, the signal would end it.
// procfs does not read this line of the status.
func (i *inspector) catchesSignal() bool {
	found := caughtSignals.FindStringSubmatch(content(i.dir + "/status"))
	if found == nil {
		return false
	}
	mask, _ := strconv.ParseUint(found[1], 16, 64)
	return mask&(1<<(openInspector-1)) != 0
}

// isInspectorPortTaken reports whether any process in the network of this one listens where the inspector would.
func isInspectorPortTaken(dir string) bool {
	sockets, _ := proc.TCP(dir) // the process may have ended
	for _, s := range sockets {
		isOnLoopback := s.Local.Addr() == inspectorAddress.Addr() || s.Local.Addr().IsUnspecified()
		if s.State == proc.Listening && isOnLoopback && s.Local.Port() == inspectorAddress.Port() {
			return true
		}
	}
	return false
}

// listens reports whether the process itself listens at inspectorAddress.
func (i *inspector) listens() bool {
	return slices.Contains(proc.ListeningAddresses(i.dir), inspectorAddress)
}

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
)

const (
	// inspectorAddress is where Node.js listens once it has got SIGUSR1.
	inspectorAddress = "127.0.0.1:9229"
	// openInspector is SIGUSR1 of Linux.
	openInspector = syscall.Signal(10)
)

// inspector reads the live data of a Node.js process with the protocol of its debugger.
type inspector struct {
	// dir is the folder of the process in /proc.
	dir string
	// ignoresSignal is true once the signal has opened no inspector. A program may take it for something else.
	ignoresSignal bool
	hasAnswered   bool
	// samples is true if the process is to record which functions allocate what its heap keeps.
	samples bool
}

// liveData makes the process collect its garbage, and returns what the heaps and the buffers of its threads then hold.
// It adds the sampled functions to functions. If sharesPort is true, the inspector is closed afterwards.
func (i *inspector) liveData(sharesPort bool, functions places.Amounts) (_ scenarios.Bytes, answers bool) {
	if !i.open() {
		return 0, false
	}
	bytes, profile, err := askForLiveData(sharesPort, i.samples)
	if sharesPort {
		i.awaitListening(false)
	}
	if err != nil || bytes <= 0 {
		return 0, false
	}
	folder, _ := os.Readlink(i.dir + "/cwd") // without it, files are named without their folders
	profile.AddTo(functions, folder)
	i.hasAnswered = true
	i.ignoresSignal = false // it was only slow
	return bytes, true
}

// open asks the process to start its inspector, and reports whether that process listens at inspectorAddress. Nothing
// is ever sent to the inspector of another process.
func (i *inspector) open() bool {
	for _, kind := range []string{"/ns/net", "/ns/pid"} {
		theirs, err := os.Readlink(i.dir + kind)
		if ours, _ := os.Readlink("/proc/self" + kind); err != nil || theirs != ours {
			return false
		}
	}
	if !i.ignoresSignal && listeningSocket(i.dir) == 0 && i.catchesSignal() && opensOnLoopback(i.dir) {
		if signal(i.dir, openInspector) != nil {
			return false
		}
		i.ignoresSignal = !i.awaitListening(true) && !i.hasAnswered
	}
	return i.listens()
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

// awaitListening waits until the inspector has opened or closed its port, and reports whether that has happened.
func (i *inspector) awaitListening(wanted bool) bool {
	for began := time.Now(); i.listens() != wanted; sleep.For(context.Background(), 50*time.Millisecond) {
		if time.Since(began) > 2*time.Second {
			return false
		}
	}
	return true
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

// listeningSocket returns the inode of the socket that listens at inspectorAddress, or 0 if the port is free.
func listeningSocket(dir string) uint32 {
	sockets, _ := proc.TCP4(dir) // the process may have ended
	address := netip.MustParseAddrPort(inspectorAddress)
	for inode, s := range sockets {
		if s.State == proc.Listening && s.Local == address {
			return inode
		}
	}
	return 0
}

// listens reports whether the socket that listens at inspectorAddress belongs to the process.
func (i *inspector) listens() bool {
	own, _ := proc.SocketInodes(i.dir) // the process may have ended
	return slices.Contains(own, listeningSocket(i.dir))
}

package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// interruptible returns a context that Ctrl-C, SIGTERM or closing the terminal cancels: the command stops gracefully and reports. A closed
// pipe is only an error of the write, because the run may have things to restore.
func interruptible(errOut *stage) (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		signal.Notify(signals, syscall.SIGHUP)
	}
	// Not signal.Ignore, which the containers would inherit.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	go func() {
		stop := func() {
			cancel() // first, as the terminal may be gone
			fmt.Fprintln(errOut, "\nstopping: restoring everything, then printing the result so far. Press Ctrl-C again to quit at once")
		}
		if awaitQuit(signals, sync.OnceFunc(stop)) {
			errOut.end()
			fmt.Fprintln(errOut, "\nquit. If a workload in a cluster was under test, run \"plimsoll restore\" with the -n and --context of this run; "+
				"\"plimsoll tune --resume\" continues the search")
			os.Exit(int(exitNotRestored))
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		close(signals)
		cancel()
	}
}

// leastKeyPause is shorter than a person needs to press Ctrl-C twice.
const leastKeyPause = 50 * time.Millisecond

// awaitQuit calls stop for each signal, and returns true at the second Ctrl-C. Signals also come twice without anybody asking for that: a
// closed terminal sends SIGHUP by the shell and by the kernel, and timeout(1) signals the process and its group.
func awaitQuit(signals <-chan os.Signal, stop func()) bool {
	var first time.Time
	for s := range signals {
		switch {
		case s != os.Interrupt:
		case first.IsZero():
			first = time.Now()
		case time.Since(first) > leastKeyPause:
			return true
		}
		stop()
	}
	return false
}

package main

import (
	"os"
	"syscall"
	"testing"
)

func TestOnlyASecondInterruptQuits(t *testing.T) {
	for name, c := range map[string]struct {
		signals []os.Signal
		quits   bool
	}{
		"Ctrl-C":                      {[]os.Signal{os.Interrupt}, false},
		"Ctrl-C twice":                {[]os.Signal{os.Interrupt, os.Interrupt}, true},
		"a closed terminal":           {[]os.Signal{syscall.SIGHUP, syscall.SIGHUP}, false},
		"timeout":                     {[]os.Signal{syscall.SIGTERM, syscall.SIGTERM}, false},
		"a cancelled job of a CI":     {[]os.Signal{os.Interrupt, syscall.SIGTERM}, false},
		"Ctrl-C twice while it stops": {[]os.Signal{syscall.SIGTERM, os.Interrupt, os.Interrupt}, true},
	} {
		signals, stopped := make(chan os.Signal, len(c.signals)), false
		for _, s := range c.signals {
			signals <- s
		}
		close(signals)
		if quits := awaitQuit(signals, func() { stopped = true }); quits != c.quits || !stopped {
			t.Errorf("%s: quits %v, stopped %v", name, quits, stopped)
		}
	}
}

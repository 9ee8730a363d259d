package main

import (
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyASecondInterruptQuits(t *testing.T) {
	for name, c := range map[string]struct {
		signals []os.Signal
		pause   time.Duration
		quits   bool
	}{
		"Ctrl-C":                      {[]os.Signal{os.Interrupt}, time.Second, false},
		"Ctrl-C twice":                {[]os.Signal{os.Interrupt, os.Interrupt}, time.Second, true},
		"a closed terminal":           {[]os.Signal{syscall.SIGHUP, syscall.SIGHUP}, time.Second, false},
		"timeout -s INT":              {[]os.Signal{os.Interrupt, os.Interrupt}, time.Millisecond, false},
		"timeout":                     {[]os.Signal{syscall.SIGTERM, syscall.SIGTERM}, time.Second, false},
		"a cancelled job of a CI":     {[]os.Signal{os.Interrupt, syscall.SIGTERM}, time.Second, false},
		"Ctrl-C twice while it stops": {[]os.Signal{syscall.SIGTERM, os.Interrupt, os.Interrupt}, time.Second, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			signals, stopped := make(chan os.Signal), false
			go func() {
				defer close(signals)
				for _, s := range c.signals {
					time.Sleep(c.pause)
					signals <- s
				}
			}()
			if quits := awaitQuit(signals, func() { stopped = true }); quits != c.quits || !stopped {
				t.Errorf("%s: quits %v, stopped %v", name, quits, stopped)
			}
		})
	}
}

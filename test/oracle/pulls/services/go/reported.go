package main

import (
	"sync/atomic"
	"time"
)

const (
	renewalPeriod = 10 * time.Second
	readDeadline  = 2 * time.Minute
	chunks        = 16
)

// renewals counts how often a lock's lease was extended.
var renewals atomic.Int64

// lockShelf takes a lock, and returns the function that gives it back. That stops the ticker but does not close its
// channel, so renewLease never returns.
func lockShelf() (unlock func()) {
	ticker := time.NewTicker(renewalPeriod)
	go renewLease(ticker.C)
	return ticker.Stop
}

// renewLease extends a lock's lease at each tick.
func renewLease(ticks <-chan time.Time) {
	for range ticks {
		renewals.Add(1)
	}
}

// readChunks sets a timer for each chunk that it reads. None is stopped, so each stays in memory until its deadline.
func readChunks() {
	var expired atomic.Bool
	for range chunks {
		time.AfterFunc(readDeadline, func() { expired.Store(true) })
	}
}

// applyReported does for one request what a release after a public bug report has added.
func applyReported() {
	switch release {
	case "ticker":
		unlock := lockShelf()
		unlock()
	case "timers":
		readChunks()
	}
}

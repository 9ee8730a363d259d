package local

import (
	"testing"
	"time"
)

func TestBusyIsTheShareOfTheWindowThatDoesNotGiveWay(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	samples := []machineTime{
		machineTimeOf("cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 9 9 9", at(0)),
		machineTimeOf("cpu  200 0 0 0 0 0 0 0 0 0\n", at(1)),
		machineTimeOf("cpu  260 50 20 40 10 5 5 10 60 0\n", at(2)), // 60 + 20 + 5 + 5 + 10 of 200; guest time is within user
		machineTimeOf("cpu  260 50 20 240 10 5 5 10 60 0\n", at(3)),
	}
	if got := busyBetween(samples, at(1), at(2)); got == nil || *got != 0.5 {
		t.Errorf("got %v, want 0.5", got)
	}
	unreadable := []machineTime{machineTimeOf("", at(0)), machineTimeOf("x", at(1))}
	if got := busyBetween(unreadable, at(0), at(1)); got != nil {
		t.Errorf("got %v of metrics that could not be read", *got)
	}
}

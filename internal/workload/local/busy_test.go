package local

import (
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

func TestBusyIsTheShareOfTheWindowThatDoesNotGiveWay(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	mixed := procfs.CPUStat{User: 260, Nice: 50, System: 20, Idle: 40, Iowait: 10,
		IRQ: 5, SoftIRQ: 5, Steal: 10, Guest: 60}
	idle := mixed
	idle.Idle += 200
	samples := []machineTime{
		machineTimeOf(procfs.CPUStat{}, at(0)),
		machineTimeOf(procfs.CPUStat{User: 200}, at(1)),
		machineTimeOf(mixed, at(2)), // 60 + 20 + 5 + 5 + 10 of 200; guest time is within user
		machineTimeOf(idle, at(3)),
	}
	if got := busyBetween(samples, at(1), at(2)); got == nil || *got != 0.5 {
		t.Errorf("got %v, want 0.5", got)
	}
	unreadable := []machineTime{{at: at(0)}, {at: at(1)}}
	if got := busyBetween(unreadable, at(0), at(1)); got != nil {
		t.Errorf("got %v of metrics that could not be read", *got)
	}
}

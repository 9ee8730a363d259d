package local

import (
	"time"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

// WatchBusy reads the CPU time of this machine each second, until the function is called. That returns the share that was busy between two
// times, 0–1; nil if it is not known.
func WatchBusy() func(from, to time.Time) *float64 {
	var samples []machineTime
	sample := func() {
		if stat, err := proc.Machine(); err == nil {
			samples = append(samples, machineTimeOf(stat.CPUTotal, time.Now()))
		}
	}
	stop := sleep.Every(time.Second, sample)
	return func(from, to time.Time) *float64 {
		stop()
		sample()
		return busyBetween(samples, from, to)
	}
}

// machineTime is in seconds, over all cores.
type machineTime struct {
	at time.Time
	// stolen is the part of busy that the host of a virtual machine gave to others.
	busy, stolen, all float64
}

// machineTimeOf adds up the CPU times of the machine. Processes that are nice give way, so their time is not busy.
func machineTimeOf(cpu procfs.CPUStat, at time.Time) machineTime {
	busy := cpu.User + cpu.System + cpu.IRQ + cpu.SoftIRQ + cpu.Steal
	return machineTime{at: at, busy: busy, stolen: cpu.Steal, all: busy + cpu.Nice + cpu.Idle + cpu.Iowait}
}

// busyBetween takes the last sample before from and the first after to, or the nearest that there are.
func busyBetween(samples []machineTime, from, to time.Time) *float64 {
	for len(samples) > 2 && !samples[1].at.After(from) {
		samples = samples[1:]
	}
	for len(samples) > 2 && !samples[len(samples)-2].at.Before(to) {
		samples = samples[:len(samples)-1]
	}
	if len(samples) < 2 {
		return nil
	}
	first, last := samples[0], samples[len(samples)-1]
	if last.all <= first.all {
		return nil
	}
	return new((last.busy - first.busy) / (last.all - first.all))
}

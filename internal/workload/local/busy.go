package local

import (
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

// WatchBusy reads the CPU time of this machine each second, until the function is called. That returns the share that was busy between two
// times, 0–1; nil if it is not known.
func WatchBusy() func(from, to time.Time) *float64 {
	var samples []machineTime
	var reading sync.WaitGroup
	stop := make(chan struct{})
	reading.Go(func() {
		next := time.Tick(time.Second)
		for stopped := false; !stopped; {
			select {
			case <-stop:
				stopped = true
			case <-next:
			}
			if stat, err := os.ReadFile("/proc/stat"); err == nil {
				samples = append(samples, machineTimeOf(string(stat), time.Now()))
			}
		}
	})
	return func(from, to time.Time) *float64 {
		close(stop)
		reading.Wait()
		return busyBetween(samples, from, to)
	}
}

// machineTime is in ticks, over all cores.
type machineTime struct {
	at time.Time
	// stolen is the part of busy that the host of a virtual machine gave to others.
	busy, stolen, all int64
}

// machineTimeOf reads the first line of /proc/stat: user, nice, system, idle, iowait, irq, softirq, steal. Processes that are nice
// give way, so their time is not busy.
func machineTimeOf(stat string, at time.Time) machineTime {
	const nice, idle, iowait, steal, columns = 1, 3, 4, 7, 8
	t := machineTime{at: at}
	line, _, _ := strings.Cut(stat, "\n")
	for i, field := range strings.Fields(strings.TrimPrefix(line, "cpu")) {
		ticks, err := strconv.ParseInt(field, 10, 64)
		if err != nil || i == columns {
			break
		}
		if t.all += ticks; i != nice && i != idle && i != iowait {
			t.busy += ticks
		}
		if i == steal {
			t.stolen = ticks
		}
	}
	return t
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
	return new(float64(last.busy-first.busy) / float64(last.all-first.all))
}

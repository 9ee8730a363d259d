// Package machine tells a proof how busy the machine was while the proof ran.
package machine

import (
	"fmt"
	"os"
	"sync"
	"time"
)

// WatchLoad reads the load average of one minute until end is called, which returns its mean and its highest value.
func WatchLoad() (end func() (mean, most float64)) {
	var sum, n, most float64
	stop := Every(5*time.Second, func() {
		var load float64
		text, _ := os.ReadFile("/proc/loadavg") // Sscan fails then
		if _, err := fmt.Sscan(string(text), &load); err == nil {
			sum, n, most = sum+load, n+1, max(most, load)
		}
	})
	return func() (float64, float64) { stop(); return sum / max(n, 1), most }
}

// Every calls do at once, and again until stop has returned.
func Every(period time.Duration, do func()) (stop func()) {
	tick, stopped := time.NewTicker(period), make(chan struct{})
	go func() {
		defer tick.Stop()
		for {
			do()
			select {
			case <-stopped:
				return
			case <-tick.C:
			}
		}
	}()
	return sync.OnceFunc(func() { stopped <- struct{}{} })
}

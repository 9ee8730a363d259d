package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"
)

// load is of the machine's 1-minute load average.
type load struct {
	Median  float64 `json:"median"`
	Highest float64 `json:"highest"`
}

// sampleLoad reads it as often as the kernel computes it, until end is called.
func sampleLoad() (end func() *load) {
	ctx, stop := context.WithCancel(context.Background())
	all := make(chan []float64)
	go func() {
		var samples []float64
		for more := true; more; more = sleep(ctx, 5*time.Second) == nil {
			var sample float64
			text, _ := os.ReadFile("/proc/loadavg")
			if _, err := fmt.Sscan(string(text), &sample); err == nil {
				samples = append(samples, sample)
			}
		}
		all <- samples
	}()
	return func() *load {
		stop()
		if samples := <-all; len(samples) > 0 {
			return &load{Median: median(samples), Highest: slices.Max(samples)}
		}
		return nil
	}
}

// median needs at least one value.
func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

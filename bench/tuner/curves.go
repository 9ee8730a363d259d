package main

import (
	"math"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
)

// curvePoint: at this limit over usage, latency is Stretch times that with endless CPU.
type curvePoint struct{ Depth, Stretch, Throttled float64 }

// curveThrough interpolates measured points, ascending by depth, between their logarithms. It is flat above the last and goes on as
// steeply below the first.
func curveThrough(points []curvePoint) sim.Curve {
	return func(depth float64) (float64, float64) {
		i := 0
		for i < len(points)-2 && depth > points[i+1].Depth {
			i++
		}
		a, b := points[i], points[i+1]
		if depth >= b.Depth {
			return b.Stretch, b.Throttled
		}
		t := math.Log(depth/a.Depth) / math.Log(b.Depth/a.Depth)
		stretch := math.Exp(math.Log(a.Stretch) + t*math.Log(b.Stretch/a.Stretch))
		throttled := a.Throttled + t*(b.Throttled-a.Throttled)
		return stretch, math.Max(0, math.Min(1, throttled))
	}
}

// measuredCurve is a table from a sweep of a real process.
type measuredCurve struct {
	Name   string
	Points []curvePoint
}

// measuredCurves are from single trials of 8 to 13 s of real processes under open-loop load, in a cgroup with a CPU quota on two
// cores. p99 is over that without a quota; points out of order were made monotone. The first two are of a Go HTTP service with
// other work beside it (usage 94m under steady arrivals, 250m under Poisson arrivals); their trials were not kept. The others
// are from sweeps on an idle machine: the demo service (usage 364m) and a Go cache (247m).
func measuredCurves() []measuredCurve {
	return []measuredCurve{
		{Name: "Go, steady arrivals", Points: []curvePoint{{1.005, 7.5, 0.94}, {1.06, 7, 0.9}, {1.11, 1.5, 0.05}, {1.37, 1.02, 0}, {2, 1, 0}}},
		{Name: "Go, Poisson arrivals", Points: []curvePoint{{1.01, 47, 0.85}, {1.2, 32, 0.38}, {1.29, 4.6, 0.27}, {1.77, 2.9, 0.07}, {2.4, 1, 0}}},
		{Name: "demo service", Points: []curvePoint{
			{1.056, 13.4, 0.52}, {1.078, 7.3, 0.38}, {1.1, 1.64, 0.13}, {1.122, 1.18, 0.041}, {1.144, 1.18, 0.03}, {1.191, 1, 0}, {2, 1, 0},
		}},
		{Name: "Go cache", Points: []curvePoint{
			{0.987, 15.3, 0.63}, {1.008, 9.1, 0.63}, {1.028, 4.3, 0.25}, {1.048, 1.82, 0.17}, {1.068, 1.22, 0.17}, {1.113, 1.19, 0.05}, {1.25, 1, 0.01}, {2, 1, 0},
		}},
	}
}

package runner

import (
	"math"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// IdleTraffic is what the Pods of one workload received between two times with little or no load, in bytes a second. If that is not
// known it is infinite, so that no traffic proves that a load reaches the workload.
func IdleTraffic(series []observer.Series, from, to time.Time) float64 {
	var all []trial.ContainerUse
	for _, s := range series {
		use, _ := observer.Use(s, from, to, false)
		all = append(all, use)
	}
	if bytes, known := received(all); known {
		return bytes
	}
	return math.Inf(1)
}

// The load reaches a workload if its traffic is reachedRatio times the idle traffic, and more by a few small calls a second.
// Probes and heartbeats are in both.
const reachedRatio, reachedBytes = 1.5, 500

// Reached is true if the load of a trial is known to have reached the workload of these containers.
func Reached(containers []trial.ContainerUse, idle float64) bool {
	bytes, known := received(containers)
	return known && bytes >= max(reachedRatio*idle, idle+reachedBytes)
}

// received is what the Pods of one workload got from the network, in bytes a second.
func received(containers []trial.ContainerUse) (bytes float64, known bool) {
	for _, c := range containers {
		if c.PodReceived == nil {
			return 0, false
		}
		if c.Container == containers[0].Container {
			bytes += *c.PodReceived
		}
	}
	return bytes, len(containers) > 0
}

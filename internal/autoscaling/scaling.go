package autoscaling

import (
	"math"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Defaults of controllers: flags that no client can read.
const (
	DefaultTolerance = 0.1              // --horizontal-pod-autoscaler-tolerance
	DefaultSync      = 15 * time.Second // --horizontal-pod-autoscaler-sync-period
	vpaMargin        = 1.15             // 1 + --recommendation-margin-fraction, times the p90 of the usage
	vpaMinReplicas   = 2                // --min-replicas of the updater
	// DefaultMetricDelay is the age of a metric: metrics-server scrapes every 15 s, and a sample is up to 20 s old.
	DefaultMetricDelay = 35 * time.Second
	// usableCPU is the share of a CPU limit that a service can use before throttling hurts, as measured for three runtimes in four
	// (a JIT needs more).
	usableCPU = 1 / 1.15
)

// vpaFloor is the least that the VPA recommends for a Pod (--pod-recommendation-min-cpu-millicores, -memory-mb), split over its
// containers.
func vpaFloor(r trial.Resource, containers int) int64 {
	if r == trial.CPU {
		return 25 / int64(max(1, containers))
	}
	return 250 << 20 / int64(max(1, containers))
}

// desired is how many replicas an HPA wants:
//
//	desired = ceil(n · u ÷ t), and n if |u ÷ t − 1| ≤ tolerance     n: replicas now, u: mean of the metric, t: target
//
// Worked: n 4, u 80, t 50 → 7; u 54 (ratio 1.08) → 4. Source: kubernetes.io, "Horizontal Pod Autoscaling", algorithm details.
func desired(n int, u, t, tolerance float64) int {
	ratio := u / t
	if math.Abs(ratio-1) <= tolerance+1e-9 {
		return n
	}
	return int(math.Ceil(float64(n)*ratio - 1e-9))
}

// ReplicasFor a load, each Pod taking target of it. Worked: 900 hits/s at 100 each → 9; at most 8 → 8.
func ReplicasFor(load, target float64, least, most int) int {
	return min(max(int(math.Ceil(load/target-1e-9)), least), most)
}

// spiralBounds are the targets T between which a VPA and an HPA on the utilization of one resource do not drive each other. The VPA
// sets request = 1.15 · usage, so the HPA's ratio is 1 ÷ (1.15 · T). Above 1 + tolerance (T below low) it scales out without end,
// below 1 − tolerance (T above high) in. Bursts lower both bounds. Worked, tolerance 0.1: low 0.7905, high 0.9662.
func spiralBounds(tolerance float64) (low, high float64) {
	return 1 / (vpaMargin * (1 + tolerance)), 1 / (vpaMargin * (1 - tolerance))
}

// spiralFactor multiplies the replicas at each change of the VPA. Worked: T 0.5 → 1.74.
func spiralFactor(target float64) float64 { return 1 / (vpaMargin * target) }

// maxUtilization that a Pod can show, as a ratio of its request.
func maxUtilization(limit, request int64) float64 {
	if limit == 0 {
		return math.Inf(1)
	}
	return float64(limit) / float64(request)
}

// unreachable is true if usage can't exceed the limit far enough for the HPA to act. Worked: Guaranteed (highest 1) at 95%: 1 ≤
// 1.045, unreachable; at 90%: 1 > 0.99.
func unreachable(highest, target, tolerance float64) bool {
	return highest <= target*(1+tolerance)+1e-9
}

// reachableTarget is the largest target in percent at which the HPA acts before the limit hurts. Worked: 1, tolerance 0.1 → 79.
func reachableTarget(highest, tolerance float64) int {
	return max(1, int(math.Floor(100*usableCPU*highest/(1+tolerance))))
}

// reachableAverage is the same for an average value, in whole millicores or MiB.
func reachableAverage(limit int64, tolerance float64) int64 {
	value := int64(math.Floor(usableCPU * float64(limit) / (1 + tolerance)))
	if value > 1<<20 {
		value -= value % (1 << 20)
	}
	return max(1, value)
}

// movedTarget keeps the scale-out point if a request changes. Above 100% is legal. Worked: 60% of 500m → 88% of 340m.
func movedTarget(percent int, before, after int64) int {
	return max(1, int(math.Round(float64(percent)*float64(before)/float64(after))))
}

// movedReplicas for the same load and target if a request changes. Worked: 4 replicas, 500m → 340m: 6.
func movedReplicas(n int, before, after int64, tolerance float64) int {
	return desired(n, float64(before), float64(after), tolerance)
}

// leadTime until one more Pod serves. Worked: a Pod that is Ready after 10 s → 60 s.
func leadTime(startup time.Duration) time.Duration { return DefaultMetricDelay + DefaultSync + startup }

// podsOn empty nodes. Worked: 2 nodes of 2000m, Pods of 600m → 3 each, 6.
func podsOn(nodes []Node, cpu, memory int64) int {
	total := 0
	for _, n := range nodes {
		room := n.Pods
		if cpu > 0 {
			room = min(room, int(n.Allocatable.of(trial.CPU)/cpu))
		}
		if memory > 0 {
			room = min(room, int(n.Allocatable.of(trial.Memory)/memory))
		}
		total += room
	}
	return total
}

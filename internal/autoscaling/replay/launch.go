package replay

import (
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/trial"
)

// launchLength is how long the load of a launch is played. It is long enough for an HPA that adds Pods slowly.
const launchLength = 24 * time.Hour

// ForLaunch returns how many Pods with the derived values carry the load that pods shared in the test, how many Pods
// the HPA would run, and what caps their number.
func ForLaunch(s autoscaling.Snapshot, m *autoscaling.Measured, pods int) trial.LaunchResult {
	l := trial.LaunchResult{Pods: pods, ScaledBy: autoscaling.ScaledBy(s)}
	if h, moves := autoscaling.Moves(s, m); h.Name != "" {
		load := Usage{Step: launchLength, Pods: []float64{float64(pods)}, Mean: map[trial.Limit][]float64{}}
		for limit, used := range m.PodUsage() {
			load.Mean[limit] = []float64{used}
		}
		l.Pods, l.HPA = load.scaleForLaunch(h, moves)
	}
	l.Caps, l.Unread = autoscaling.PodCaps(s, m, l.Pods)
	return l
}

// scaleForLaunch returns how many Pods the launch needs under the HPA, and what the HPA would do. A target on CPU says
// how much load a Pod should get, so such a target decides the need. The HPA begins at its minimum, because a launch
// may begin at a quiet time.
func (u Usage) scaleForLaunch(h autoscaling.HPA, moves []autoscaling.Move) (needed int, found *trial.LaunchHPA) {
	found = &trial.LaunchHPA{Object: h.Ref.String(), MinimumField: "minReplicas"}
	if h.Kind == "ScaledObject" {
		found.MinimumField = "minReplicaCount"
	}
	var acting, onCPU []autoscaling.Move
	for i, m := range moves {
		switch {
		case !u.measures(m):
			found.Unknown = append(found.Unknown, namesOf(h)[i])
		case m.After > 0 && !m.Unreachable:
			acting = append(acting, m)
			if m.Resource == trial.CPU {
				onCPU = append(onCPU, m)
			}
		}
	}
	target := func(m autoscaling.Move) float64 { return m.After }
	least := max(h.Min, 1)
	needed = max(int(u.Pods[0]), least)
	if len(onCPU) > 0 {
		unbounded := h
		unbounded.Max = math.MaxInt32
		reached := u.play(unbounded, onCPU, target, least)[0]
		unbounded.Behavior = nil // a behavior may stop the HPA before its Pods are on target
		needed = u.play(unbounded, onCPU, target, reached)[0]
	}
	h.Max = max(h.Max, needed) // a maximum that is too low is reported as a cap
	found.Pods = u.play(h, acting, target, least)[0]
	return needed, found
}

// measures reports whether u has the usage of all containers that the metric counts.
func (u Usage) measures(m autoscaling.Move) bool {
	var counted []float64
	for l, mean := range u.Mean {
		if m.Counts(l) {
			counted = append(counted, mean...)
		}
	}
	return len(counted) > 0 && !slices.ContainsFunc(counted, math.IsNaN)
}

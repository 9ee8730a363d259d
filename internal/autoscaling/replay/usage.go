package replay

import (
	"cmp"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Usage is what the Pods of a workload have used at each Step.
type Usage struct {
	Step time.Duration
	Pods []float64
	// Mean is that of a Pod, in millicores or bytes; NaN: not known.
	Mean map[trial.Limit][]float64
}

// Compared is what an HPA does on the same usage with today's values, and with new ones.
type Compared struct {
	// Before and After are the mean number of Pods.
	Before, After float64
	// Added is the most Pods that it would add at a load which today's Pods have carried.
	Added int
}

// AddsPods reports whether the HPA would run more Pods with the new values: at some moment, or on average because it
// would scale in later. scan and tune both refuse such values.
func (c Compared) AddsPods() bool { return c.Added > 0 || c.After > c.Before }

// Compare plays the usage through the controller twice. More Pods share the CPU, but each holds as much memory.
func Compare(h autoscaling.HPA, moves []autoscaling.Move, u Usage) (c Compared) {
	// The HPA begins with one Pod more than ran, so that it shows if it can't scale in.
	ran, _ := lists.Find(u.Pods, func(pods float64) bool { return pods > 0 })
	first := int(ran) + 1
	before := u.play(h, moves, func(m autoscaling.Move) float64 { return m.Before }, first)
	after := u.play(h, moves, func(m autoscaling.Move) float64 {
		if m.Before > 0 { // a target that was rounded up saves no Pods
			return min(m.Before, m.After)
		}
		return m.After
	}, first)
	var real, playedBefore, playedAfter, steps float64
	for i, pods := range u.Pods {
		if real += pods; real > 0 {
			steps++
		}
		playedBefore, playedAfter = playedBefore+float64(before[i]), playedAfter+float64(after[i])
		if i > 0 && after[i-1] > 0 && after[i] > after[i-1] {
			c.Added = max(c.Added, after[i]-max(before[i], int(pods)))
		}
	}
	if playedBefore > 0 {
		c.Before = real / steps
		c.After = c.Before * (playedAfter / playedBefore) // in this order, equal plays give exactly equal means
	}
	return c
}

// play returns the replicas at the end of each step, if the HPA begins with n Pods. point returns the usage of a Pod
// at which a metric is on target. A metric without a point stands for the Pods that really ran.
func (u Usage) play(h autoscaling.HPA, moves []autoscaling.Move, point func(autoscaling.Move) float64, n int) []int {
	settings, minutes := boundsOf(h), clock{tick: time.Minute}
	for _, m := range moves {
		settings.Metrics = append(settings.Metrics, Metric{Kind: Millicores, Target: cmp.Or(point(m), 1), most: math.Inf(1)})
	}
	hpa := newController(settings, minutes, 0, n)
	replicas := make([]int, len(u.Pods))
	tick := 0
	for step, pods := range u.Pods {
		if pods == 0 {
			continue
		}
		for range minutes.ticks(u.Step) {
			for i, m := range moves {
				hpa.Metrics[i].idle = u.shown(m, point(m), step, n)
			}
			n = max(hpa.round(&sight{tick: tick, replicas: n, ready: n, sampled: n}), 1)
			tick++
		}
		replicas[step] = n
	}
	return replicas
}

// shown is what the metric would have shown for one of so many Pods.
func (u Usage) shown(m autoscaling.Move, point float64, step, replicas int) (used float64) {
	share := u.Pods[step] / float64(replicas)
	if point == 0 {
		return share
	}
	for l, mean := range u.Mean {
		if m.Counts(l) && !math.IsNaN(mean[step]) {
			used += mean[step]
		}
	}
	if m.Resource == trial.CPU {
		return used * share
	}
	return used
}

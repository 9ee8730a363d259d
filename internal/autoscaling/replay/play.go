package replay

import (
	"math"
	"slices"
	"time"
)

const (
	// flapWithin is how soon after a scale-in a scale-out counts as flapping.
	flapWithin = 10 * time.Minute
	// nodeKept is how long a node stays without need: --scale-down-unneeded-time of the cluster autoscaler.
	nodeKept = 10 * time.Minute
	// longGap is a gap after which nothing is known of the autoscaler, so the replay starts anew.
	longGap = 5 * time.Minute
)

// Outcome is what settings led to over some days. Gaps count in nothing.
type Outcome struct {
	Days        float64 `json:"days"`
	MinutesOver float64 `json:"minutes_over_capacity"`
	// HitsAtRisk arrived in those minutes: a Pod that is over its capacity is slow for all of its hits.
	HitsAtRisk float64 `json:"hits_at_risk"`
	PodHours   float64 `json:"pod_hours"`
	// Money is the price of the Pod-hours; null: not known.
	Money *float64 `json:"money"`
	// Changes of the replicas. Flaps are the scale-outs within ten minutes after a scale-in.
	Changes int `json:"changes"`
	Flaps   int `json:"flaps"`
}

func (o Outcome) within(perDay time.Duration) bool { return o.MinutesOver <= perDay.Minutes()*o.Days }

// world is all that stays the same from one replay to the next.
type world struct {
	clock
	pod Pod
	// load is the rate at each tick, and seen what the metrics show of it then.
	load, seen []float64
	delay      int
	// actual are the real replicas; nil: not known.
	actual []float64
}

func newWorld(h History, pod Pod, sync time.Duration, zone *time.Location) *world {
	w := &world{clock: clockOf(h.Rate, sync, zone), pod: pod, delay: int(pod.MetricDelay.Round(sync) / sync)}
	w.load = w.resample(h.Rate, true)
	w.seen = append(slices.Repeat(w.load[:1], w.delay), w.load...)[:w.n]
	if len(h.Replicas.Samples) > 0 {
		w.actual = w.resample(h.Replicas, false)
	}
	return w
}

// trace has each tick of a replay.
type trace struct {
	replicas []int32
	capacity []float64
}

// player is one autoscaler with its Pods.
type player struct {
	*world
	settings Settings
	// asItWas begins with the real replicas, if they are known.
	asItWas bool
	trace   *trace

	tick, lastKnown, lastIn int
	controller              controller
	// placed has the tick at which each Pod gets its node, the oldest first. So many of them have one, are Ready, and are warm.
	placed               []int
	running, ready, warm int
	// served has the Ready Pods of the last ticks, and room the most Pods that the nodes still have room for.
	served []int
	room   highest
}

func (w *world) player(s Settings, from int) *player {
	return &player{world: w, settings: s, tick: from, lastKnown: math.MinInt32}
}

// begin with as many warm Pods as the load has needed for long.
func (p *player) begin() {
	n := p.settings.steady(p.load[p.tick], p.tick)
	if p.asItWas && p.actual != nil && p.actual[p.tick] >= 1 {
		n = int(math.Round(p.actual[p.tick]))
	}
	p.controller = newController(p.settings, p.clock, p.tick, n)
	p.placed, p.served = slices.Repeat([]int{math.MinInt32}, n), slices.Repeat([]int{n}, ringSize(p.delay))
	p.running, p.ready, p.warm, p.lastIn = n, n, n, math.MinInt32
	p.room = newHighest(p.ticks(nodeKept))
}

// until plays on up to a tick, and returns the outcome since the last call.
func (p *player) until(end int) Outcome {
	var o Outcome
	var counted, over, podTicks int
	start, warm, gap, flap := p.ticks(p.pod.Start), p.ticks(p.pod.Start+p.pod.WarmUp), p.ticks(longGap), p.ticks(flapWithin)
	for ; p.tick < end; p.tick++ {
		load := p.load[p.tick]
		if math.IsNaN(load) {
			continue
		}
		if p.tick-p.lastKnown > gap {
			p.begin()
		}
		p.running, p.ready, p.warm = p.older(p.running, 0), p.older(p.ready, start), p.older(p.warm, warm)
		capacity := float64(p.warm)*p.pod.Capacity + float64(p.ready-p.warm)*p.pod.Cold
		before := len(p.placed)
		n := p.decide()
		switch {
		case n < before:
			o.Changes, p.lastIn = o.Changes+1, p.tick
		case n > before:
			o.Changes++
			if p.tick-p.lastIn <= flap {
				o.Flaps++
			}
			p.lastIn = math.MinInt32
		}
		p.scale(n)
		counted, podTicks = counted+1, podTicks+n
		if load > capacity {
			over, o.HitsAtRisk = over+1, o.HitsAtRisk+load
		}
		if p.trace != nil {
			p.trace.replicas[p.tick], p.trace.capacity[p.tick] = int32(n), capacity
		}
	}
	o.Days, o.MinutesOver, o.PodHours = p.minutes(counted)/day.Minutes(), p.minutes(over), p.minutes(podTicks)/60
	o.HitsAtRisk = math.Round(o.HitsAtRisk * p.clock.tick.Seconds())
	if p.pod.HourPrice != nil {
		o.Money = new(math.Round(100*o.PodHours**p.pod.HourPrice) / 100)
	}
	return o
}

// older counts on from n the Pods that got their node so many ticks ago.
func (p *player) older(n, ticks int) int {
	for n < len(p.placed) && p.placed[n]+ticks <= p.tick {
		n++
	}
	return n
}

// decide shows the controller what was so when the metrics were taken.
func (p *player) decide() int {
	mask := len(p.served) - 1
	for t := max(p.lastKnown+1, p.tick-mask); t < p.tick; t++ { // a short gap
		p.controller.after[t&(len(p.controller.after)-1)], p.served[t&mask] = len(p.placed), p.ready
	}
	p.served[p.tick&mask], p.lastKnown = p.ready, p.tick
	then, total := p.served[(p.tick-p.delay)&mask], p.seen[p.tick]
	return p.controller.round(&sight{tick: p.tick, replicas: len(p.placed), pending: len(p.placed) - p.running, ready: p.ready,
		sampled: min(then, p.ready), total: total, perPod: total / float64(then)})
}

// scale removes the youngest Pods first, as a ReplicaSet does. A new Pod waits for a node unless another left its place lately.
func (p *player) scale(n int) {
	room := math.MaxInt
	if p.pod.NodeWait > 0 {
		room = int(p.room.add(p.tick, float64(len(p.placed))))
	}
	for len(p.placed) < n {
		at := p.tick
		if len(p.placed) >= room {
			at += p.ticks(p.pod.NodeWait)
		}
		p.placed = append(p.placed, max(at, p.placed[len(p.placed)-1]))
	}
	p.placed, p.running, p.ready, p.warm = p.placed[:n], min(p.running, n), min(p.ready, n), min(p.warm, n)
}

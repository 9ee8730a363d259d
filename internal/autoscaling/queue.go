package autoscaling

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// worker is what a ScaledObject on a queue needs to know.
type worker struct {
	scenarios.Queue
	slos []scenarios.SLO
	// within is how long a message may take.
	within time.Duration
}

// SetTraffic makes the autoscalers those of a worker, if the file has a queue. m may be nil.
func (m *Measured) SetTraffic(f scenarios.File) {
	if q := f.Traffic.Queue; q != nil && m != nil {
		m.worker = &worker{*q, f.SLOs, cmp.Or(scenarios.TightestSLO(f.SLOs), f.Traffic.Timeout)}
	}
}

// length is how many messages may wait for each Pod. A Pod that does rate a second works them off in length ÷ rate (Little's law).
// That may take half of the time that the SLO leaves beyond the measured p99; the other half is for the time until KEDA acts.
// KEDA also counts what is done and not yet committed, so that comes on top.
func (w worker) length(rate float64, p99 *time.Duration) int {
	spare, uncommitted := w.within, brokers.Of(w.Broker).Commit
	if p99 != nil {
		spare -= *p99
	}
	if p99 != nil && uncommitted > 0 && w.Replies == "" {
		uncommitted = *p99 // it includes this worker's own interval
	}
	most := rate * spare.Seconds()
	for _, slo := range w.slos {
		if slo.Metric == metric.Backlog {
			most = min(most, slo.Value)
		}
	}
	return max(1, int(math.Floor(max(most, 0)/2+rate*uncommitted.Seconds())))
}

// trigger has capitals for what only the user knows: the test has seen neither the live broker nor, on a shared broker, the live queue.
func (w worker) trigger(length int) (trigger, threshold object) {
	name, group, n := "LIVE_QUEUE", "LIVE_GROUP", strconv.Itoa(length)
	if w.InPod {
		name, group = w.Name, w.Group
	}
	if w.Framework == scenarios.Sidekiq {
		name = "queue:" + name
	}
	row := brokers.Of(w.Broker)
	metadata, threshold := object{row.Trigger.Address: "LIVE_BROKER", row.Trigger.Queue: name}, object{row.Trigger.Threshold: n}
	if row.Grouped {
		metadata["consumerGroup"] = group
	}
	maps.Copy(threshold, row.Trigger.Fixed)
	maps.Copy(metadata, threshold)
	return object{"type": row.Trigger.Type, "metadata": metadata}, threshold
}

// onQueue is scaledObject for a worker. If a ScaledObject has one trigger on such a broker, only its threshold changes.
func (c *Combination) onQueue(s Snapshot, m *Measured) (_ *Patch, lost string) {
	if m.worker.Broker.Scheme() == "" {
		return nil, fmt.Sprintf("this version knows no KEDA trigger for the broker %q", m.worker.Broker)
	}
	c.QueueLength = m.worker.length(c.Limit, m.P99)
	c.Predictive = fmt.Sprintf("One Pod works off %s in %s. A queue grows only once the Pods are full, so a faster "+
		"rise misses the SLO until more Pods have started: raise minReplicaCount for that.", units.Count(c.QueueLength, "waiting message"),
		units.Time(time.Duration(float64(c.QueueLength)/c.Limit*float64(time.Second))))
	trigger, threshold := m.worker.trigger(c.QueueLength)
	if len(s.ScaledObjects) > 0 {
		var triggers []object
		found := 0
		for _, metric := range s.ScaledObjects[0].HPA.Metrics {
			t := maps.Clone(metric.Written)
			if metadata, _ := t["metadata"].(object); t["type"] == trigger["type"] && metadata != nil {
				metadata = maps.Clone(metadata)
				for _, other := range []string{"queueLength", "pendingEntriesCount", "streamLength"} {
					delete(metadata, other)
				}
				maps.Copy(metadata, threshold)
				t["metadata"], t["metricType"], found = metadata, "AverageValue", found+1
			}
			triggers = append(triggers, t)
		}
		if found == 1 {
			return mergePatch(s.ScaledObjects[0].Ref, object{"triggers": triggers}), ""
		}
	}
	c.Notes = append(c.Notes, "in the ScaledObject, replace what begins with LIVE_, and add an authenticationRef if the broker has a password")
	return scaledObjectWith(s, *c, []object{trigger})
}

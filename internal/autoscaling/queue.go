package autoscaling

import (
	"fmt"
	"maps"
	"math"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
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
		m.worker = &worker{*q, f.SLOs, scenarios.TightestSLO(f.SLOs)}
		if m.worker.within == 0 {
			m.worker.within = f.Traffic.Timeout
		}
	}
}

// length is how many messages may wait for each Pod. A Pod that does rate a second works them off in length ÷ rate (Little's law).
// That may take half of the time that the SLO leaves beyond the measured p99; the other half is for the time until KEDA acts.
func (w worker) length(rate float64, p99 *time.Duration) int {
	spare := w.within
	if p99 != nil {
		spare -= *p99
	}
	most := rate * spare.Seconds()
	for _, slo := range w.slos {
		if slo.Metric == metric.Backlog {
			most = min(most, slo.Value)
		}
	}
	return max(1, int(math.Floor(most/2)))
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
	kind, metadata, threshold := "redis", object{"address": "LIVE_BROKER", "listName": name}, object{"listLength": n}
	switch w.Broker {
	case scenarios.RedisStream:
		kind, metadata = "redis-streams", object{"address": "LIVE_BROKER", "stream": name, "consumerGroup": group}
		threshold = object{"lagCount": n, "activationLagCount": "0"}
	case scenarios.RabbitMQ:
		kind, metadata, threshold = "rabbitmq", object{"host": "LIVE_BROKER", "queueName": name}, object{"mode": "QueueLength", "value": n}
	case scenarios.Kafka:
		kind, metadata = "kafka", object{"bootstrapServers": "LIVE_BROKER", "topic": name, "consumerGroup": group}
		threshold = object{"lagThreshold": n}
	}
	maps.Copy(metadata, threshold)
	return object{"type": kind, "metadata": metadata}, threshold
}

// onQueue is scaledObject for a worker. If a ScaledObject has one trigger on such a broker, only its threshold changes.
func (c *Combination) onQueue(s Snapshot, m *Measured) (_ *Patch, lost string) {
	c.QueueLength = m.worker.length(c.Limit, m.P99)
	c.Predictive, c.FastestRise = fmt.Sprintf("One Pod works off %s in %s. A queue grows only once the Pods are full, so a faster "+
		"rise misses the SLO until more Pods have started: raise minReplicaCount for that.", units.Count(c.QueueLength, "waiting message"),
		units.Time(time.Duration(float64(c.QueueLength)/c.Limit*float64(time.Second)))), nil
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

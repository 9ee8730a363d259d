package trial

import (
	"fmt"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// With fewer samples a value is shown, but neither met nor missed.
const (
	tailHits        = 5   // beyond a quantile: p99 needs 500 hits, p99.9 needs 5,000
	ratioHits       = 100 // for an error or throughput ratio
	throttlePeriods = 95  // of 100 ms: nearly 10 s of a busy container
)

type reading struct {
	value     *float64
	atLeast   bool // the true value is this or larger
	container string
	replica   int
	// unknown says why value can't be judged, inapplicable why the SLO does not apply.
	unknown, inapplicable string
	// certain: a miss stands although unknown is set.
	certain bool
}

// read returns the value that an SLO bounds.
func read(slo scenarios.SLO, goal Goal, step Step, o Observation) reading {
	if slo.Metric.OfHits() {
		return readHits(slo, o.Load)
	}
	if slo.Metric == metric.Query {
		return readQuery(slo, o.Queries)
	}
	if slo.Metric == metric.Backlog {
		return readBacklog(o, max(goal.Replicas, 1))
	}
	var r reading
	switch slo.Metric {
	case metric.OOMKills, metric.Restarts:
		r = readEnds(slo.Metric, o)
	case metric.ThrottledRatio:
		r = readThrottled(o)
	case metric.MemoryUse:
		r = readOfLimit(o, Memory, memoryOfLimit)
	case metric.CPUUse:
		r = readOfLimit(o, CPU, cpuOfLimit)
	default:
		return reading{unknown: "nothing measures " + string(slo.Metric)}
	}
	expected := 0
	for _, c := range step.Settings {
		expected += max(goal.ReplicasOf(c.Container), 1)
	}
	if len(o.Containers) == 0 || len(o.Containers) < expected {
		r.atLeast, r.unknown, r.inapplicable = true, "not every container was seen", ""
	}
	return r
}

// readBacklog adds the hits that were given up: they may still wait.
func readBacklog(o Observation, replicas int) reading {
	if o.Load == nil {
		return reading{unknown: "no load was counted"}
	}
	most := int64(0)
	for _, s := range o.Seconds {
		if !s.Warmup {
			most = max(most, s.InFlight)
		}
	}
	if !slices.ContainsFunc(o.Seconds, func(s Second) bool { return s.InFlight > 0 }) { // a load command counts none per second
		most = o.Load.MaxInFlight // with the warm-up
	}
	most += o.Load.Outcomes["timeout"] + o.Load.Outcomes["dropped"]
	return reading{value: new(math.Ceil(float64(most) / float64(replicas)))}
}

func readQuery(slo scenarios.SLO, all []QueryResult) reading {
	for _, q := range all {
		if q.Text == slo.Text {
			return reading{value: q.Value, unknown: q.Unknown}
		}
	}
	return reading{unknown: "no Prometheus was asked"}
}

func readHits(slo scenarios.SLO, load *Load) reading {
	if slo.Request != "" && load != nil {
		k, _ := lists.Find(load.Kinds, func(k KindLoad) bool { return k.Name == slo.Request })
		if k.Hits == 0 {
			return reading{unknown: fmt.Sprintf("no request called %q was sent in the judged time", slo.Request)}
		}
		load = &Load{Offered: load.Offered, Hits: k.Hits, Outcomes: k.Outcomes, Response: k.Response}
	}
	hits, good, ok := counted(load)
	if !ok {
		return reading{unknown: "the outcome of its requests is not known"}
	}
	var r reading
	bad, forgiven, enough, needs := hits-good, slo.Value*float64(hits), hits >= ratioHits, ratioHits
	switch slo.Metric {
	case metric.ErrorRatio:
		r.value = new(float64(bad) / float64(hits))
	case metric.ThroughputRate:
		r.value, forgiven = new(load.Throughput/load.Offered), float64(hits)-forgiven
	case metric.ResponseTime:
		q, recorded := load.Quantile(slo.Quantile)
		if !recorded {
			return reading{unknown: "the quantile was not recorded"}
		}
		r.value, r.atLeast = new(q.Time.Seconds()), q.AtLeast
		bad, forgiven = slowerThanSLO(load, slo), (1-slo.Quantile)*float64(hits)
		enough, needs = forgiven > tailHits-1e-9, int(math.Ceil(tailHits/(1-slo.Quantile)-1e-6))
		// If more hits were never answered than the SLO forgives, it is missed, however short they were seen to wait.
		if q.AtLeast && q.Time <= slo.Time && float64(neverAnswered(load)) > forgiven {
			r.value = new(math.Nextafter(slo.Time.Seconds(), math.Inf(1)))
		}
	default:
		return reading{unknown: "nothing measures " + string(slo.Metric)}
	}
	if !enough && !slo.Derived {
		r.unknown = fmt.Sprintf("only %s in the judged time, and it needs %d: use a higher rate, or more time", units.Count(hits, "request"), needs)
		// A service that meets the SLO exceeds this less than once in 10,000 times.
		r.certain = float64(bad) > forgiven+4*math.Sqrt(forgiven)+5
	}
	return r
}

func neverAnswered(load *Load) int64 {
	return load.Outcomes["dropped"] + load.Outcomes["timeout"] + load.Outcomes["unfinished"]
}

// slowerThanSLO is the least number of slow hits that the recorded quantiles prove.
func slowerThanSLO(load *Load, slo scenarios.SLO) int64 {
	for _, q := range load.Response { // ascending: the first proves most
		if q.Time > slo.Time {
			return min(load.Hits-int64(math.Ceil(q.Q*float64(load.Hits)))+1, load.Hits)
		}
	}
	return 0
}

// counted returns false if there were no hits or the outcomes do not add up.
func counted(load *Load) (hits, good int64, ok bool) {
	if load == nil || load.Hits <= 0 || !(load.Offered > 0) {
		return 0, 0, false
	}
	sum := int64(0)
	for _, n := range load.Outcomes {
		sum += n
	}
	return load.Hits, load.Outcomes["ok"], sum == load.Hits
}

// OOMKillsOf a replica are the larger of its counter and the kills seen: the counter may vanish with the container. nil: not known.
func (o Observation) OOMKillsOf(c ContainerUse) *int64 {
	if seen := int64(len(killsOf(o.Kills, c.Container, c.Replica, isOOM))); seen > 0 && (c.OOMKills == nil || seen > *c.OOMKills) {
		return &seen
	}
	return c.OOMKills
}

// readEnds takes the larger of the counter and the kills seen.
func readEnds(of metric.Name, o Observation) reading {
	r := reading{certain: true}
	is := endsContainer
	if of == metric.OOMKills {
		is = isOOM
	}
	total, most := 0, 0
	for _, c := range o.Containers {
		count := c.Restarts
		switch {
		case of == metric.Restarts:
		case c.KillsUncounted:
			count = 0
		case c.OOMKills == nil:
			count, r.atLeast, r.unknown = 0, true, "not measured for "+c.Container
		default:
			count = int(*c.OOMKills)
		}
		count = max(count, len(killsOf(o.Kills, c.Container, c.Replica, is)))
		total += count
		if count > most {
			most, r.container, r.replica = count, c.Container, c.Replica
		}
	}
	r.value = new(float64(max(total, len(killsOf(o.Kills, "", 0, is)))))
	return r
}

// readThrottled: a container without periods used no CPU, and was not throttled.
func readThrottled(o Observation) reading {
	periods := int64(0)
	r := readOfLimit(o, CPU, func(c ContainerUse) *float64 {
		if c.Periods != nil && *c.Periods == 0 && c.ThrottledPeriods != nil {
			return new(0.0)
		}
		if c.Periods != nil {
			periods = max(periods, *c.Periods)
		}
		return c.ThrottledRatio()
	})
	if r.value != nil && periods < throttlePeriods && o.Window.Seconds() < throttlePeriods/10.0 {
		r.unknown, r.certain = "only "+units.Count(periods, "period")+" in the judged time", false
	}
	return r
}

func readOfLimit(o Observation, resource Resource, value func(ContainerUse) *float64) reading {
	limited := slices.DeleteFunc(slices.Clone(o.Containers), func(c ContainerUse) bool {
		return resource == CPU && c.CPULimit <= 0 || resource == Memory && c.MemoryLimit <= 0
	})
	if len(limited) == 0 {
		return reading{inapplicable: "no " + resource.Name() + " limit"}
	}
	return busiest(limited, value)
}

// busiest is the largest value; a lower bound if another is unknown.
func busiest(all []ContainerUse, value func(ContainerUse) *float64) reading {
	r := reading{certain: true}
	for _, c := range all {
		switch v := value(c); {
		case v == nil || math.IsNaN(*v) || math.IsInf(*v, 0):
			r.atLeast, r.unknown = true, "not measured for "+c.Container
		case r.value == nil || *v > *r.value:
			r.value, r.container, r.replica = v, c.Container, c.Replica
		}
	}
	return r
}

// memoryOfLimit takes the working set: the kernel's high-water mark includes page cache that it can reclaim.
func memoryOfLimit(c ContainerUse) *float64 {
	if c.WorkingSet == nil || c.MemoryLimit <= 0 {
		return nil
	}
	return new(float64(*c.WorkingSet) / float64(c.MemoryLimit))
}

func cpuOfLimit(c ContainerUse) *float64 {
	if c.CPU == nil || c.CPULimit <= 0 {
		return nil
	}
	return new(*c.CPU / c.CPULimit.Cores())
}

// killsOf returns the kills of one container of one replica; of all if container is empty.
func killsOf(kills []Kill, container string, replica int, is func(KillKind) bool) []Kill {
	var out []Kill
	for _, k := range kills {
		if is(k.Kind) && (container == "" || k.Container == container && k.Replica == replica) {
			out = append(out, k)
		}
	}
	return out
}

func isOOM(k KillKind) bool { return k == OOMKill || k == OOMAtStart || k == OOMChild }

func endsContainer(k KillKind) bool { return k != OOMChild }
func hasCause(k KillKind) bool      { return endsContainer(k) && k != UnknownKill }

// EnoughHits is the fewest hits in the window by which the SLOs can be judged.
func EnoughHits(slos []scenarios.SLO) float64 {
	hits := float64(ratioHits)
	for _, slo := range slos {
		needed := float64(ratioHits)
		if slo.Metric == metric.ResponseTime {
			needed = tailHits / (1 - slo.Quantile)
		}
		if slo.Share > 0 { // requests are drawn at random, so a kind may get less than its share
			needed = (needed + 3*math.Sqrt(needed)) / slo.Share
		}
		hits = max(hits, needed)
	}
	return hits
}

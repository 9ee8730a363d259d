package live

import (
	"cmp"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// programFiles is the share by which a working set exceeds a container's own memory even without a cache of data.
	programFiles = 0.05
	// leastRise is by how many millicores the CPU of now must also exceed a history to contradict that history.
	leastRise = 50
)

// need is what production asks of a request, with or without a test.
type need struct {
	// use is zero if no amount is certain. largest is more if the Pods of a DaemonSet differ.
	use, largest trial.LiveUse
	// gaps are what the history leaves open, and warning says what the user can do about them.
	gaps    policy.Gaps
	warning string
}

func (e *Evidence) needOf(l trial.Limit) need {
	n, past := need{use: e.Usage(l)}, e.demands[l]
	if l.Resource == trial.Memory {
		n = e.withoutPageCache(n)
	}
	n.largest = n.use
	if past.Smallest > 0 && n.use.Amount > max(past.Smallest, e.todaysRequest(l)) {
		n.gaps.PodsDiffer = true
		n.warning = fmt.Sprintf("its Pods differ: %s uses %s on some nodes and %s on others, which may not fit "+
			"every node. Give each kind of node its own DaemonSet", l.Container, text(l, past.Smallest), text(l, n.use.Amount))
		n.use.Amount, n.use.Source = past.Smallest, "its smallest Pods"
	}
	if busy := past.Busy; busy.Amount > n.use.Amount {
		request := float64(busy.Amount)
		if l.Resource == trial.CPU {
			request *= 1 + e.Goal.Tuning.Headroom.CPU
		}
		if request < float64(e.todaysRequest(l)) {
			n.use.Amount, n.use.Source = busy.Amount, busy.Source
		} else {
			n.gaps.Busy = policy.Reading{Amount: busy.Amount, Source: busy.Source}
		}
	}
	if e.failed[l.Resource] != "" && e.HasPast {
		n.gaps.UnreadHistory = true
		n.warning = e.failed[l.Resource]
	}
	n.gaps.BriefPods = past.Brief && e.isRecorded(l)
	if l.Resource != trial.CPU {
		return n
	}
	n.gaps.Throttled = e.throttled[l.Container]
	now := cmp.Or(e.Median(l).Amount, e.cpuNow[l])
	highest := float64(max(past.Earlier, past.Amount))
	if e.isRecorded(l) && float64(now) > policy.ClearlyMore*highest+leastRise {
		n.gaps.RisenCPU = now
	}
	return n
}

// withoutPageCache keeps page cache from raising a request. Shared memory looks like page cache, so today's request
// stays. A workload without a history has only its working set to go by, unless the kernel could be asked.
func (e *Evidence) withoutPageCache(n need) need {
	l := n.use.Limit
	own, today := max(e.demands[l].Own, e.unreclaimable.at(l, 1).Amount), e.todaysRequest(l)
	switch {
	case float64(n.use.Amount) <= float64(own)*(1+programFiles):
		return n
	case e.heapIsMeasured(l): // its request follows its new heap, and not today's
		n.use.Amount = cmp.Or(own, n.use.Amount)
		return n
	case n.use.Amount <= today, own == 0 && e.heapShrinks(l.Container):
		return n
	}
	if own == 0 && today > 0 {
		n.warning = fmt.Sprintf("%s has used %s, more than it requests today, but that may be page cache. To tell, %s",
			l.Container, text(l, n.use.Amount), e.howToTellPageCache())
	}
	if own > 0 || today > 0 && e.isRecorded(l) {
		n.gaps.MayBePageCache = n.use.Amount
		n.use.Amount = own
	}
	return n
}

func (e *Evidence) howToTellPageCache() string {
	const byHistory = "give Prometheus container_memory_rss"
	if e.lastOfKernel == nil && e.noKernel == nil {
		return "pass --exec, or " + byHistory
	}
	return byHistory
}

// warningsOfPast say what the past leaves open about these values.
func (e *Evidence) warningsOfPast(values trial.Settings) (all []string) {
	for _, searched := range e.Goal.Limits {
		l, past := searched.Limit, e.demands[searched.Limit]
		warn := func(applies bool, warning string) {
			if applies && !e.isLeft(l) {
				all = lists.AppendNew(all, warning)
			}
		}
		needed := e.needOf(l)
		warn(needed.warning != "", needed.warning)
		if !e.isRecorded(l) {
			continue
		}
		warn(e.aims[l] > 0 && past.Amount > 2*e.aims[l], fmt.Sprintf("%s has used %s, and its HPA aims at %s: "+
			"check its target and its maxReplicas", l.Container, text(l, past.Amount), text(l, e.aims[l])))
		if cmp.Or(values.Request(l), values.Limit(l)) >= e.todaysRequest(l) {
			continue
		}
		warn(past.coarse, "no history shows a week of its usage, so a weekly peak may be missing")
		warn(!past.coarse && past.Covers < policy.WholeWeek,
			"its history is shorter than a week, so a weekly peak may be missing")
		_, counted := e.throttled[l.Container] // an idle container has no periods to count
		warn(!counted && e.Goal.Before.Limit(l) > 0 && past.Carried > leastRise,
			"past throttling is not known: let Prometheus keep the series container_cpu_cfs_*")
	}
	return all
}

// todaysRequest is the limit if the request is missing, as in Kubernetes.
func (e *Evidence) todaysRequest(l trial.Limit) int64 {
	return cmp.Or(e.Goal.Before.Request(l), e.Goal.Before.Limit(l))
}

func text(l trial.Limit, amount int64) string { return policy.AmountText(l.Resource, float64(amount)) }

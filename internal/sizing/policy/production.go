package policy

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Production is what the live Pods and the settings of a workload show of one resource of a container.
type Production struct {
	// Usage is what a live Pod usually uses, at a load that the values have to carry.
	Usage Reading
	// Held is the largest working set of a live Pod at any load.
	Held Reading
	// Peak is the kernel's record of the most memory so far, which includes page cache.
	Peak Reading
	// Sampled is the largest sample of memory. It is set only if the kernel's record does not cover a day.
	Sampled Reading
	// Unreclaimable is the most memory that was not page cache.
	Unreclaimable Reading
	// Evicted is the memory that a Pod used when its node evicted the Pod.
	Evicted Reading
	// Killed is the memory limit at which a Pod was OOM-killed.
	Killed Reading

	// HeapData is the most that the heap of a JVM held after a garbage collection.
	HeapData Reading
	// HeapSize is the memory that the JVM had taken for its heap.
	HeapSize Reading
	// BesideHeap is the most that the container held beside that heap.
	BesideHeap Reading

	// Cache is the configured size of a cache, and Saving is what the cache may copy while it saves itself to disk.
	Cache, Saving Reading
	// Tmpfs is the size of the container's volumes in memory.
	Tmpfs Reading

	// HPAAim is the usage up to which an HPA must add no Pod.
	HPAAim Reading
	// GivenLimit is a memory limit above that of the manifest, which a LimitRange or a VPA gave the live Pods.
	GivenLimit int64
	// LeftTo says who else sets the request, such as an active VPA. It is empty if nobody does.
	LeftTo string
	// LimitIsLeft is true if that owner sets the limit too.
	LimitIsLeft bool

	// RequestGap and LimitGap say why the evidence is not enough to lower the request or the limit. See Gaps.
	RequestGap, LimitGap string
}

// Reading is one figure of production. An Amount of 0 means that there is no such figure.
type Reading struct {
	Amount int64
	// Source is who used the amount, like "live Pod web-1", or the name of the setting.
	Source string
	// Covers is how long the source has watched.
	Covers time.Duration
	// Ago is the time since a kill, an eviction or a peak.
	Ago time.Duration
	// Rate is how many requests a second a live Pod got while it used that CPU.
	Rate float64
}

// isKnown reports whether production has shown this figure, which is so if the amount is above 0.
func (r Reading) isKnown() bool { return r.Amount > 0 }

// ProductionOf returns what the stored facts say about one resource of a container. Run logs and reports store
// production as a list of facts. If the list has several facts of one kind, the largest counts.
func ProductionOf(l trial.Limit, facts []trial.LiveUse) Production {
	var p Production
	readings := map[trial.LiveKind]*Reading{
		trial.LiveUsage:         &p.Usage,
		trial.LiveHeld:          &p.Held,
		trial.LivePeak:          &p.Peak,
		trial.LiveSampled:       &p.Sampled,
		trial.LiveUnreclaimable: &p.Unreclaimable,
		trial.LiveEvicted:       &p.Evicted,
		trial.LiveKilled:        &p.Killed,
		trial.LiveHeapData:      &p.HeapData,
		trial.LiveHeapSize:      &p.HeapSize,
		trial.LiveBesideHeap:    &p.BesideHeap,
		trial.LiveCache:         &p.Cache,
		trial.LiveSaving:        &p.Saving,
		trial.LiveTmpfs:         &p.Tmpfs,
		trial.LiveScaled:        &p.HPAAim,
	}
	for _, fact := range facts {
		if fact.Limit != l {
			continue
		}
		if r := readings[fact.Kind]; r != nil && fact.Amount > r.Amount {
			*r = Reading{Amount: fact.Amount, Source: fact.Source, Covers: fact.Covers, Ago: fact.Ago, Rate: fact.Rate}
		}
		switch fact.Kind {
		case trial.LiveLimit:
			p.GivenLimit = max(p.GivenLimit, fact.Amount)
		case trial.LiveLeft:
			p.LeftTo = cmp.Or(p.LeftTo, fact.Source)
		case trial.LiveLeftLimit:
			p.LimitIsLeft = true
		case trial.LiveUnknown:
			p.RequestGap = cmp.Or(p.RequestGap, fact.Source)
		case trial.LiveUnseen:
			p.LimitGap = cmp.Or(p.LimitGap, fact.Source)
		}
	}
	return p
}

// IsUsed reports whether this kind of fact is a measurement of a container's usage, rather than a setting or an event.
func IsUsed(kind trial.LiveKind) bool {
	return slices.Contains([]trial.LiveKind{
		trial.LiveUsage, trial.LiveHeld, trial.LivePeak, trial.LiveSampled, trial.LiveEvicted,
	}, kind)
}

// usages returns pointers to the fields of p that measure how much the container has used in production.
func (p *Production) usages() []*Reading {
	return []*Reading{&p.Usage, &p.Held, &p.Peak, &p.Sampled, &p.Evicted}
}

// coversADay reports whether any measurement of the container's usage in production spans a day or more.
func (p Production) coversADay() bool {
	return slices.ContainsFunc(p.usages(), func(r *Reading) bool { return r.Covers >= EnoughPast })
}

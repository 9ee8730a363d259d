// Package sim runs trials of simulated services in virtual time. The same seed gives the same figures. Every need of a service is
// known, so a search can be compared with the least limits that hold.
//
//	Service   a model: what one replica uses, and how it answers under its limits
//	Runner    implements trial.Runner and counts virtual time
package sim

import (
	"cmp"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Service is the model of one workload. The latency of a hit is the sum of Base over the containers, each stretched by its Curve.
type Service struct {
	// Replicas share the load evenly, 1 or more.
	Replicas int
	// Rate, in hits per second of one replica, at which the figures of the containers hold. CPU usage is proportional to it.
	Rate    float64
	Timeout time.Duration
	// Containers in the order of the settings; at least one.
	Containers []Container
	// Standard deviations from run to run of ln(response time), ln(memory) and ln(CPU usage).
	LatencyNoise, MemoryNoise, UsageNoise float64
	// Jitter is the standard deviation within a run of the memory that is read, as a ratio. It wanders for about 10 s. That of CPU usage
	// is ten times as much.
	Jitter float64
	// LockAt is the rate per replica at which a lock saturates, whatever the limits; 0: no lock.
	LockAt float64
	// StartTimeout until Ready; 0: one minute.
	StartTimeout time.Duration
	// Disturbed is the ratio of runs in which something outside makes every response three times as slow.
	Disturbed float64
	// Drift is how far the CPU per hit may differ in another hour, either way, as a ratio.
	Drift float64
	// Isolated is true if the service shares no dependency, so that it may get more than the rate of its soak.
	Isolated bool
}

type Container struct {
	Name string
	// Usage at Service.Rate, in millicores.
	Usage float64
	// Base is the p99 of this container's part of a hit with endless CPU.
	Base  time.Duration
	Curve Curve
	// Cliff multiplies latency at CPU limits from CliffFrom up to CliffTo, where a runtime changes its garbage collector or
	// threads. 0: none.
	CliffFrom, CliffTo, Cliff float64
	// Warming is how much more CPU fresh replicas use, as a ratio: a runtime that compiles while it serves. It lasts for the whole
	// trial.
	Warming float64
	// Compiling is how much more CPU the first hit takes, as a ratio. That excess halves with every CompiledAfter hits.
	Compiling, CompiledAfter float64
	// Later is how much more CPU it uses in trials of a minute or more, as a ratio: a database that vacuums.
	Later float64
	// StartCPU is the CPU time until Ready, in seconds.
	StartCPU float64
	// Anon is anonymous memory at Service.Rate, File the file pages in constant use, Cache those read once: Anon + File is the
	// need, all three the peak. StartMemory is anonymous memory needed before Ready.
	Anon, File, Cache, StartMemory scenarios.Bytes
	// PerRequest is the memory of each further request in flight, as a stall shows it.
	PerRequest scenarios.Bytes
	// HeapShare is the ratio of the memory limit to which a garbage-collected heap grows; Anon is its live part. Collection takes
	// more CPU the nearer the heap is to it. 0: the heap ignores the limit.
	HeapShare float64
	// HeapMost is the heap over its live part, at most; 0: 2.
	HeapMost float64
	// StarvedMemory is how much the need grows, as a ratio, if every period is throttled: a starved collector lags.
	StarvedMemory float64
	// Leak per ok hit of one replica, up to LeakMost; 0: without end.
	Leak, LeakMost scenarios.Bytes
	// LeakSlows as it nears LeakMost, as a cache does that is hit more and more often.
	LeakSlows bool
	// EntryLife makes the leak a cache whose entries expire. The program reuses their memory, and never returns it.
	EntryLife time.Duration
	// BesideHeap makes the container a JVM, with this much memory beside a heap of HeapShare. Anon and the leak are live data in that heap.
	BesideHeap scenarios.Bytes
	// Garbage is how much more of its heap the JVM touches in a minute, as G1 does until it is full. 0: the heap grows only as needed.
	Garbage scenarios.Bytes
	// NodeJS makes that heap one of Node.js, which can't be filled at the start, and whose resident part is read.
	// OldOnly is as in trial.Heap.
	NodeJS, OldOnly bool
	// Unread hides its processes, as metrics from a kubelet do.
	Unread bool
	// SmallHeapShare replaces HeapShare under a small limit, as trial.Heap says; 0: nothing does.
	SmallHeapShare float64
}

// Curve returns the factor on latency and the throttled ratio at depth = limit / usage, above 1. Below, a container can't keep up.
type Curve func(depth float64) (stretch, throttled float64)

func (s *Service) startTimeout() time.Duration { return cmp.Or(s.StartTimeout, time.Minute) }

// Package observer turns counters of containers into usage, and finds out what killed them. Package cgroup reads the
// counters from this machine's kernel, package kube from a cluster.
package observer

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Target is a container of a replica.
type Target struct {
	Container string
	Replica   int
	Cgroup    Cgroup
	// Pod is zero outside a cluster.
	Pod Pod
}

// Pod is a container of a Pod.
type Pod struct {
	Namespace, Name, UID, Node string
	// ContainerID without its scheme ("containerd://"); new after a restart.
	ContainerID string
	// NodeIP may be empty.
	NodeIP string
	// Limits by the status of the Pod, for sources that have none. 0: no limit; nil: not known.
	CPULimit    *scenarios.MilliCPU
	MemoryLimit *scenarios.Bytes
}

// Cgroup says where the counters of a container are.
type Cgroup struct {
	// Version is 1 or 2; 0: no cgroup.
	Version int
	// Unified is for version 2, the others for version 1.
	Unified              string
	CPU, CPUAcct, Memory string
}

// Sample is one reading of a container's counters. nil: not known. Cumulative ones begin at 0 with each instance.
type Sample struct {
	// At is by the clock of the load.
	At time.Time
	// Instance is another number after a restart.
	Instance int
	// CPU time used, cumulative.
	CPU *time.Duration
	// CFS throttling, cumulative; nil without a quota.
	Periods, ThrottledPeriods *int64
	ThrottledTime             *time.Duration
	// The same for the Pod, whose quota may be tighter. They outlive the instances.
	PodPeriods, PodThrottledPeriods *int64
	// Peak since the cgroup was made, the others now. WorkingSet is usage − inactive file.
	Usage, WorkingSet, Anon, File, MappedFile, Peak *scenarios.Bytes
	// AnonOfProcesses is the sum over its processes, so a page that forked ones share counts for each.
	AnonOfProcesses *scenarios.Bytes
	// Cumulative.
	OOMKills, LimitHits, Refaults, MajorFaults *int64
	// PSI "some" totals, cumulative.
	CPUStall, MemoryStall *time.Duration
	// CPUWait is how long the present threads have waited for a CPU. It falls when one ends.
	CPUWait *time.Duration
	// MachineCPU is the CPU time of the whole machine or node, cumulative. MachineCores is 0 if it is not known.
	MachineCPU   *time.Duration
	MachineCores int
	// Limits as enforced now; 0: none.
	CPULimit    *scenarios.MilliCPU
	MemoryLimit *scenarios.Bytes
	// Runtime is nil if the processes of the container were not read.
	Runtime *Runtime `json:",omitempty"`
}

// Runtime is what the processes of a container say of their heap.
type Runtime struct {
	// Heap has no container; nil: no process has one with a known ceiling.
	Heap *trial.Heap `json:",omitempty"`
	// Cache and Saving are as in trial.Program.
	Cache  *trial.LiveUse `json:",omitempty"`
	Saving *trial.LiveUse `json:",omitempty"`
	// LastOptions are those in a JVM's _JAVA_OPTIONS that size its heap or choose its collector.
	LastOptions string `json:",omitempty"`
	// InHeap is the memory that a heap of .NET, Go or Node.js takes. It is 0 unless it was read for this sample.
	InHeap scenarios.Bytes `json:",omitempty"`
	// LiveData is what a JVM's heap held after the last of so many Collections.
	LiveData    *scenarios.Bytes `json:",omitempty"`
	Collections int              `json:",omitempty"`
	// UnreadHeap says why a JVM or Node.js has no LiveData.
	UnreadHeap trial.UnreadHeap `json:",omitempty"`
	// Inventory is nil unless one was taken since the sample before.
	Inventory *trial.Inventory `json:",omitempty"`
}

// ThrottledRatio is 0–1 since the cgroup was made; nil without periods.
func (s Sample) ThrottledRatio() *float64 { return share(s.ThrottledPeriods, s.Periods) }

// MetricsSample is a reading of the metrics API. CPU is the mean in cores over the Window that ends at At.
type MetricsSample struct {
	At         time.Time
	Window     time.Duration
	CPU        float64
	WorkingSet scenarios.Bytes
}

const interval = time.Second

// Series is what was read of one target, ascending in time.
type Series struct {
	Target
	Samples []Sample
	// Problems holds each different error of failed readings once.
	Problems []string
	// Every is the source's longest interval; 0: 1 s.
	Every time.Duration
	// Source of the samples; empty: this machine's kernel.
	Source string
	// Reader is where they were read; nil: in this process.
	Reader *trial.Place
	// Doubts make the trial invalid; Notes do not.
	Doubts []trial.Doubt
	Notes  []string
	// Metrics is nil without a metrics API.
	Metrics []MetricsSample
	// MappedBeside is the most that another replica on this node has of mapped files; nil: not known.
	MappedBeside *scenarios.Bytes
	// KillsUncounted: the source has no count of OOM kills, so only the status of the Pod shows them.
	KillsUncounted bool
	// Ended counts the instances that the source saw end. Only a sidecar in their Pod does.
	Ended int
	// Network is of the whole Pod, and has its own times; nil: not known.
	Network []NetworkSample
}

// NetworkSample is what a Pod has received from the network since it started.
type NetworkSample struct {
	At       time.Time
	Received scenarios.Bytes
}

// Watch samples targets once a second.
type Watch struct {
	read func(Target) (Sample, error)
	stop func()
	once sync.Once

	mu     sync.Mutex
	series []Series
}

// Start takes a sample of each target before it returns, and then one a second until Stop. A zero Sample.At becomes the
// time of the reading.
func Start(targets []Target, read func(Target) (Sample, error)) *Watch {
	w := &Watch{read: read}
	for _, t := range targets {
		w.series = append(w.series, Series{Target: t})
	}
	w.sample()
	w.stop = sleep.Every(interval, w.sample)
	return w
}

// Stop takes a last sample and returns all of them. Only kube.Watch needs the context.
func (w *Watch) Stop(context.Context) []Series {
	w.once.Do(func() {
		w.stop()
		w.sample()
	})
	return w.Series()
}

// Series returns what was read so far. Append to it, but do not change it: the watch shares its memory.
func (w *Watch) Series() []Series {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := slices.Clone(w.series)
	for i := range all {
		all[i].Samples = slices.Clip(all[i].Samples)
		all[i].Problems = slices.Clip(all[i].Problems)
	}
	return all
}

func (w *Watch) sample() {
	for i := range w.series {
		at := time.Now()
		s, err := w.read(w.series[i].Target) // the target itself never changes
		if s.At.IsZero() {
			s.At = at
		}
		w.keep(i, s, err)
	}
}

func (w *Watch) keep(i int, s Sample, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	series := &w.series[i]
	switch {
	case err == nil:
		series.Samples = append(series.Samples, s)
	case !slices.Contains(series.Problems, err.Error()):
		series.Problems = append(series.Problems, err.Error())
	}
}

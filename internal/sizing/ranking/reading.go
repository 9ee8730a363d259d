// Package ranking ranks the workloads that a scan has read: by what they request and do not use, and by danger. It is pure.
package ranking

import (
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Reading is what was read from a cluster.
type Reading struct {
	At        time.Time  `json:"at"`
	Namespace string     `json:"namespace"`         // empty: all
	Context   string     `json:"context,omitempty"` // of the kubeconfig
	Workloads []Workload `json:"workloads"`
	Unread    []string   `json:"unread"` // and why
	// UnreadThrottling names the nodes whose counters of throttling were not read. Rank moves them into Unread.
	UnreadThrottling []string `json:"-"`
	// NodeMemory is what all nodes can allocate; nil if they were not read, as in a scan of one namespace.
	NodeMemory *scenarios.Bytes `json:"node_memory_bytes,omitempty"`
	// VPAs are nil if they could not be listed, or if the cluster has no such kind: VPANotInstalled.
	VPAs            []VPA `json:"vpas,omitzero"`
	VPANotInstalled bool  `json:"vpa_not_installed,omitempty"`
}

// Workload is a controller with its running Pods, or a Pod without one.
type Workload struct {
	Namespace  string      `json:"namespace"`
	Kind       string      `json:"kind"`
	Name       string      `json:"name"`
	Replicas   int         `json:"replicas"` // running Pods
	Containers []Container `json:"containers"`
	// Init has the largest requests of an init container. The Pod reserves that much in any case.
	Init scenarios.Resources `json:"init,omitzero"`
	// Evictions for memory, of the Pods that the cluster still lists.
	Evictions []Eviction `json:"memory_evictions,omitempty"`
	// Schedule is that of a CronJob. LastRun is how long its last Job that completed took, or a Job itself; nil: not known.
	Schedule string         `json:"schedule,omitempty"`
	LastRun  *time.Duration `json:"last_run_ns,omitempty"`
	// Past is empty without a history.
	Past Past `json:"-"`
	// IsLeft: others size it, or its owners want it left alone.
	IsLeft bool `json:"-"`
}

// Ends is true for the kinds whose Pods do not run all month.
func Ends(kind string) bool { return kind == "Job" || kind == "CronJob" }

// Container is one container over all Pods of a workload. nil is "not known".
type Container struct {
	Name string `json:"name"`
	// Resources of the newest Pod; 0 is "not set".
	scenarios.Resources
	// Usage of the busiest replica: CPU over metrics-server's window, memory as working set.
	UsedCPU    *scenarios.MilliCPU `json:"used_cpu_millicores"`
	UsedMemory *scenarios.Bytes    `json:"used_memory_bytes"`
	// The requests that a VPA recommends, its target; nil: none does.
	VPACPU    *scenarios.MilliCPU `json:"vpa_cpu_millicores,omitempty"`
	VPAMemory *scenarios.Bytes    `json:"vpa_memory_bytes,omitempty"`
	// Throttled periods over periods since the start, of the worst replica; nil without a CPU limit too.
	Throttled   *float64   `json:"throttled_ratio"`
	OOMKills    int        `json:"oom_killed_replicas"` // when they last ended
	LastOOMKill *time.Time `json:"last_oom_kill"`
	Restarts    int        `json:"restarts"` // of all replicas
}

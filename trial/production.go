package trial

import (
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Production compares a run with what Prometheus knows of the live workload.
type Production struct {
	// Source is the metric that counts the hits, such as "OpenTelemetry".
	Source string `json:"source"`
	// From and To enclose the history that was read.
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Peak is the highest rate of all live Pods together.
	Peak float64 `json:"peak_hits_per_second"`
	// Trial is the number of the trial that was compared, and Rate its rate for one Pod. Both are 0 if no trial could be compared.
	Trial int     `json:"trial"`
	Rate  float64 `json:"hits_per_second_per_pod"`
	// Costs by container, then by kind of node.
	Costs []Cost `json:"costs,omitempty"`
	// Cause is the likelier reason why production costs more than the noise explains; empty: it does not.
	Cause Difference `json:"cause,omitempty"`
	// Computed are the settings of a search, scaled to production. No trial has tested them. Absent without a Cause.
	Computed Settings `json:"computed,omitempty"`
	// Lines say all of this in words.
	Lines []string `json:"lines"`
}

// Difference is what makes production cost more than a test.
type Difference string

// These values are in report.json: never change them.
const (
	ByTraffic Difference = "traffic"
	ByNode    Difference = "node"
)

// Cost is what one container uses on one kind of node in production, and in the trial, at the rate of the trial.
type Cost struct {
	Container string `json:"container"`
	// NodeKind is empty for nodes that are not known any more.
	NodeKind string `json:"node_kind"`
	// Idle and PerHit are the fit of production: CPU = Idle + PerHit × rate. Samples is how many it rests on.
	Idle    float64 `json:"idle_cores"`
	PerHit  float64 `json:"cpu_seconds_per_hit"`
	Samples int     `json:"samples"`
	// CPU is that fit at the rate of the trial, and TestCPU what the trial used.
	CPU     float64 `json:"cpu_cores"`
	TestCPU float64 `json:"test_cpu_cores"`
	// Noise is by how much of TestCPU production may lie above it without a cause. Dearer: it lies higher still.
	Noise  float64 `json:"noise_ratio"`
	Dearer bool    `json:"dearer"`
	// Memory is the largest working set in production at that rate or below, and TestMemory that of the trial; null: not known.
	Memory     *scenarios.Bytes `json:"working_set_max_bytes"`
	TestMemory *scenarios.Bytes `json:"test_working_set_max_bytes"`
}

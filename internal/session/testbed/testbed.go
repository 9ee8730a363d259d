// Package testbed makes a workload ready for trials, wherever the workload runs, and restores it afterwards. Start with
// Opener.Open.
package testbed

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube/nodes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Testbed is a workload that is ready for trials. What the workload can't do is nil or false.
type Testbed struct {
	// File is the scenario file, completed from the workload.
	File   scenarios.File
	Goal   trial.Goal
	Runner trial.Runner
	// Simulated is true if no real service is measured.
	Simulated bool
	// Build identifies what a Job in a cluster, or a container engine, runs.
	Build string
	// Clock returns real time, or the virtual time of a simulation.
	Clock func() time.Duration
	// Machine returns what the figures so far depend on.
	Machine func() trial.Machine
	// Warnings and Notes say what the result will lack. Only warnings have a remedy.
	Warnings, Notes []string
	// Close restores everything, once. Later calls return the same error.
	Close func() error

	// Boosts is true if a start may be tried with more CPU.
	Boosts bool
	// Advise returns the settings of the runtimes that contradict these limits.
	Advise func(trial.Settings) []trial.RuntimeAdvice
	// Follow calls soak with a testbed that follows the advice for these limits. That may close this testbed.
	Follow func(ctx context.Context, limits trial.Settings, soak func(*Testbed) error) error
	// Coexist runs the trial with autoscalers. Its verdict is zero if nothing acts on the workload.
	Coexist func(context.Context, autoscaling.Measured) autoscaling.Coexistence
	// Around is what may act on the workload, before the first change.
	Around *autoscaling.Snapshot
	// Deployed is the workload that serves users, and Nodes are the machines under the trials.
	Deployed evidence.Deployed
	Nodes    *nodes.Nodes
	// Known is what the workload's settings, or the last runs of a Job, say about its memory.
	Known []trial.LiveUse
	// Undeployed is true if only manifests have the workload.
	Undeployed bool
	// Version has what the cluster shows of a version that is not deployed, such as the images that it replaces.
	Version trial.Release
	// HasPast is true if the workload is older than a day, or is a Job that has run.
	HasPast bool
	// Replies is nil unless a copy is tested. EmptyVolumes are those of the copy that are claims in the live Pods.
	Replies      *cluster.Replies
	EmptyVolumes []string
	// OwnCalls and OutsideCalls are as in cluster.Abilities.
	OwnCalls     *string
	OutsideCalls func() []string
	// SharesNothing and Agreement are as in cluster.Testbed.
	SharesNothing bool
	Agreement     cluster.Agreement
	// Members are the workloads of an application.
	Members []*Testbed

	// sender is the part of Runner that sends the load. It is nil for a Job and for a simulation.
	sender *runner.Runner
	// watchBusy is called before a trial. Its result tells afterwards how full the machines under the replicas were.
	watchBusy func() func(trial.Observation) *float64
}

// SetLoad gives all later trials the traffic and the scenarios of file.
func (b *Testbed) SetLoad(file scenarios.File) {
	set := func(to *scenarios.File, goal *trial.Goal) {
		to.Traffic = file.Traffic
		to.Scenarios = file.Scenarios
		goal.Traffic = file.Traffic.Digest()
		goal.Scenarios = file.Scenarios
	}
	set(&b.File, &b.Goal)
	if b.sender != nil {
		set(&b.sender.File, &b.sender.Goal)
	}
	for _, member := range b.Members {
		member.SetLoad(file)
	}
}

// EndLoadsAt lets ends decide when the loads of later trials end. With nil, their steps decide again.
func (b *Testbed) EndLoadsAt(ends func(loaded time.Duration) bool) {
	if b.sender != nil {
		b.sender.EndsAt = ends
	}
}

// Snapshot returns what acts on the workload. If that is not known, the workload is taken for a Deployment of the same
// name.
func (b *Testbed) Snapshot() autoscaling.Snapshot {
	if b.Around != nil {
		return *b.Around
	}
	named := autoscaling.Ref{APIVersion: "apps/v1", Kind: "Deployment", Name: b.File.Workload.Name}
	return autoscaling.Snapshot{Workload: autoscaling.Workload{Ref: named}}
}

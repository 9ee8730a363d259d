// Package testbed defines Testbed, a workload that is ready for trials. Whatever opens a workload fills the one
// Testbed, and the steps of a run read it.
package testbed

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/production/live"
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
	// Build identifies what a cluster or a container engine ran when the run began.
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
	Deployed Deployed
	Nodes    *nodes.Nodes
	// Known is what the workload's settings, or the last runs of a Job, say about its memory.
	Known []trial.LiveUse
	// Version has what the cluster shows of a version that is not deployed, such as the images that it replaces.
	Version trial.Release
	// HasPast is true if the workload is older than a day, or is a Job that has run.
	HasPast bool
	// Replies is nil unless a copy is tested. EmptyVolumes are those of the copy that are claims in the live Pods.
	Replies      *Replies
	EmptyVolumes []string
	// OwnCalls becomes a warning once the copy has called the live Pods by their own address. It may be nil.
	OwnCalls *string
	// OutsideCalls returns a warning if a changed copy has connected to what nobody has accepted. It may be nil.
	OutsideCalls func() []string
	// AcceptedHosts are those that a person has accepted with the plan. The run saves them in the scenario file.
	AcceptedHosts []string
	// Agreement is what the user has accepted for the copy.
	Agreement Agreement
	// Members are the workloads of an application.
	Members []*Testbed

	// Sender is the part of Runner that sends the load. It is nil for a Job and for a simulation.
	Sender *runner.Runner
	// Pause waits between two trials with the alarms on. An error ends the run. It is nil if no alarm has to stay on.
	Pause func(context.Context, time.Duration) error
	// WatchBusy is called before a trial. Its result tells afterwards how full the machines under the replicas were.
	WatchBusy func() func(trial.Observation) *float64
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
	if b.Sender != nil {
		set(&b.Sender.File, &b.Sender.Goal)
	}
	for _, member := range b.Members {
		member.SetLoad(file)
	}
}

// EndLoadsAt lets ends decide when the loads of later trials end. With nil, their steps decide again.
func (b *Testbed) EndLoadsAt(ends func(loaded time.Duration) bool) {
	if b.Sender != nil {
		b.Sender.EndsAt = ends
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

// Stopwatch returns a Clock that shows the real time since now.
func Stopwatch() func() time.Duration {
	began := time.Now()
	return func() time.Duration { return time.Since(began) }
}

// HiddenStalls is a note if another program measures the hits.
func HiddenStalls(t scenarios.Traffic) []string {
	if len(t.Command) == 0 {
		return nil
	}
	return []string{t.Command[0] + " measures requests from their actual start, so a stall of the service may hide"}
}

// Deployed is a workload that runs without Plimsoll. Its Pods may show more than a trial does.
type Deployed interface {
	// Replicas returns the number of Pods that the workload had when the run began.
	Replicas() int
	// LiveUse returns what the Pods use now, and their OOM kills.
	LiveUse(context.Context) ([]trial.LiveUse, error)
	// LivePeaks returns the memory peaks that the kernel has recorded. It runs a command in the Pods.
	LivePeaks(context.Context) ([]trial.LiveUse, error)
	// LiveHeaps returns the heaps of the JVMs in one container. It runs a command in the Pods.
	LiveHeaps(ctx context.Context, container string) ([]live.Heap, error)
}

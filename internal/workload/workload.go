// Package workload says what session needs of a workload under test. local/ runs processes, kube/ changes an object in
// a cluster.
package workload

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Workload is for one goroutine.
type Workload interface {
	// Apply starts every replica with settings, or keeps those that have them if fresh is false. restarted is true if the
	// replicas are new.
	Apply(ctx context.Context, settings trial.Settings, fresh bool) (restarted bool, err error)
	// AwaitReady returns the slowest replica's time until Ready. ready is false if one took too long or crash-loops,
	// which is no error. If ctx is cancelled, the replicas stay as they are.
	AwaitReady(ctx context.Context) (startup time.Duration, ready bool, err error)
	// Instances are ordered by replica, then as in the file.
	Instances() []Instance
	// Exits since the last Apply that Plimsoll did not cause, in order of time.
	Exits() []Exit
	// Doubts say why observations since the last Apply may prove nothing, e.g. somebody changed the object.
	Doubts() []trial.Doubt
	// WatchPeers watches for whom the replicas wait, until the function is called; nil if nobody can see it.
	WatchPeers(ctx context.Context) func(from, to time.Time) []trial.Peer
	// Close restores everything and removes all that Plimsoll made.
	Close(ctx context.Context) error
}

// Scaler is a Workload whose number of replicas may change from trial to trial.
type Scaler interface {
	// Scale takes effect with the next Apply.
	Scale(replicas int) error
}

// HeapChanger is a Workload that obeys trial.Step.FullHeaps and CollectedHeaps.
type HeapChanger interface {
	// ChangeHeaps takes effect with the next Apply, which replaces replicas that were started otherwise.
	ChangeHeaps(runtimes.HeapChanges) error
}

// Staller is a Workload whose dependencies can be made to hang, in a trial with the purpose trial.Stalled.
type Staller interface {
	// BeginStall makes them hang soon, for the time that the trial has planned.
	BeginStall(ctx context.Context) error
	// StallSoFar returns what is known of that stall. Its times count from loadBegan.
	StallSoFar(loadBegan time.Time) trial.StallRun
}

type Instance struct {
	observer.Target
	// Address is host:port.
	Address string
	// Restarts since the last Apply.
	Restarts int
	// Refusal is why the last readiness probe failed.
	Refusal string
}

// Targets are what an observer reads of instances.
func Targets(instances []Instance) []observer.Target {
	return lists.Map(instances, func(i Instance) observer.Target { return i.Target })
}

type ExitReason = observer.EndReason

// A workload in a cluster also has the other reasons of observer.
const (
	OOMKilled    = observer.OOMKilled
	ExitedError  = observer.ExitedError
	Completed    = observer.Completed
	LivenessKill = observer.LivenessKill
)

type Exit struct {
	Container string
	Replica   int
	At        time.Time
	Reason    ExitReason
	// Code is 128 + signal after a signal. It says nothing if the reason is Unseen.
	Code int
	// BeforeReady: the replica had not been Ready since it started.
	BeforeReady bool
	// Output holds the last 20 lines, oldest first.
	Output []string
}

//go:build !linux

package local

import (
	"context"
	"os/exec"
	"runtime"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Only Linux has cgroups. Elsewhere New returns ErrNoCgroup, so none of these methods is ever called.

type tree struct{}

func openTree() (*tree, error) { return nil, unsupported{} }

// CgroupOf returns ErrNoCgroup.
func CgroupOf(int) (observer.Cgroup, error) { return observer.Cgroup{}, unsupported{} }

func clearLeftovers() ([]string, error) { return nil, nil }

func (*tree) group(string) (*group, error) { return nil, unsupported{} }
func (*tree) close() error                 { return unsupported{} }

type group struct{ at observer.Cgroup }

func (*group) setLimits(scenarios.MilliCPU, scenarios.Bytes) error { return unsupported{} }
func (*group) verify(scenarios.Resources) error                    { return unsupported{} }
func (*group) spawn(*exec.Cmd) error                               { return unsupported{} }
func (*group) kill(context.Context) error                          { return unsupported{} }
func (*group) remove() error                                       { return unsupported{} }
func (*group) reclaim(context.Context)                             {}
func (*group) oomKills() *int64                                    { return nil }

// Ranges returns nil.
func (*Local) Ranges() []trial.Range { return nil }

func (*Local) rememberFiles() {}
func (*Local) evict()         {}

func (*replica) elsewhere() string { return "" }

// WatchPeers returns nil.
func (*Local) WatchPeers(context.Context) func(from, to time.Time) []trial.Peer { return nil }

type unsupported struct{}

func (unsupported) Error() string {
	return "a local workload needs Linux, whose cgroups limit it; on " + runtime.GOOS + ", test its image with docker://IMAGE, or a workload in a cluster"
}

func (unsupported) Unwrap() error { return ErrNoCgroup }

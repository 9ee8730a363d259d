package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// newTestbed returns a testbed whose members know all that is about one workload.
func (a *application) newTestbed(members []*testbed.Testbed) *testbed.Testbed {
	entry := members[0]
	b := &testbed.Testbed{File: entry.File, Goal: a.Goal(), Runner: a, Sender: entry.Sender, Pause: entry.Pause,
		Clock: testbed.Stopwatch(), Machine: entry.Machine, Close: sync.OnceValue(a.Close), Members: members}
	b.File.Workload.Containers = nil
	for i, m := range members {
		w := a.Workloads[i]
		b.Warnings = append(b.Warnings, m.Warnings...)
		b.Notes = append(b.Notes, m.Notes...)
		b.AcceptedHosts = lists.AppendNew(b.AcceptedHosts, m.AcceptedHosts...)
		own := trial.QualifiedIn(w, m.File.Workload.Containers, func(c *scenarios.Container) *string { return &c.Name })
		b.File.Workload.Containers = append(b.File.Workload.Containers, own...)
		if a.Share*float64(w.Goal.Pods) < 0.999*float64(w.Goal.Replicas) && w.Goal.Pods > 0 {
			b.Warnings = append(b.Warnings, fmt.Sprintf("%s has fewer replicas now, so at the stated load each gets "+
				"more than was tested: correct workload.replicas in its file, unless an autoscaler adds them", w.Name))
		}
	}
	b.Warnings = slices.Compact(slices.Sorted(slices.Values(b.Warnings)))
	b.Notes = slices.Compact(slices.Sorted(slices.Values(b.Notes)))
	b.OutsideCalls = func() (all []string) {
		for i, m := range members {
			for _, warning := range m.OutsideCalls() {
				all = append(all, a.Workloads[i].Name+": "+warning)
			}
		}
		return all
	}
	b.Advise = func(limits trial.Settings) (all []trial.RuntimeAdvice) {
		for i, w := range a.Workloads {
			all = append(all, trial.QualifiedIn(w, a.adviceFor(i, limits),
				func(a *trial.RuntimeAdvice) *string { return &a.Container })...)
		}
		return all
	}
	b.Follow = func(_ context.Context, limits trial.Settings, soak func(*testbed.Testbed) error) error {
		for i, c := range a.members {
			c.onCopy().copy.FollowAdvice(a.adviceFor(i, limits))
		}
		return soak(b)
	}
	return b
}

// adviceFor is none for a member that keeps its values.
func (a *application) adviceFor(member int, limits trial.Settings) []trial.RuntimeAdvice {
	w := a.Workloads[member]
	if own := w.Settings(limits); !slices.Equal(own, w.Today) {
		return a.members[member].workload.Advise(own)
	}
	return nil
}

package cluster

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// peerWatcher is for a copy without a sidecar. It adds an ephemeral container once a trial has failed without a limit to blame: such a failure is repeated.
type peerWatcher struct {
	agent *agent.Peers
	// unexplained: there was one, and the Pod has memory to spare.
	unexplained bool
}

// watchFor is nil if nobody looks during this step. Other trials than these lower a limit, which the container that looks would disturb.
func (w *peerWatcher) watchFor(step trial.Step) copies.PeerWatch {
	if w.unexplained && slices.Contains([]trial.Purpose{trial.Begin, trial.Room, trial.Rate, trial.Hold}, step.Purpose) {
		return w.agent.Watch
	}
	return nil
}

func (w *peerWatcher) add(goal trial.Goal, step trial.Step, o trial.Observation) {
	if o.Load != nil && spare(o) >= watcherMemory {
		v := trial.Judge(goal, step, o)
		w.unexplained = w.unexplained || v.Judgement == trial.Fail && v.Culprit == nil
	}
}

// watcherMemory is enough for the container that looks. The limits of a Pod's containers bound all of it.
const watcherMemory = 64 * scenarios.MiB

// spare is the memory that a Pod did not use, of the limits of its containers.
func spare(o trial.Observation) (left scenarios.Bytes) {
	for _, c := range o.Containers {
		switch {
		case c.MemoryLimit == 0: // then the Pod has no limit either
			return watcherMemory
		case c.WorkingSet == nil:
			return 0
		}
		left += c.MemoryLimit - *c.WorkingSet
	}
	return left
}

package cluster

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// subject is what a run tests: a copy of the workload, or the live object. It does all that differs between the two.
type subject interface {
	traits() traits
	// checkRights returns what the run will lack, or why it is impossible.
	checkRights(context.Context, rightsCheck) ([]preflight.Missing, error)
	// open reads the workload, and refuses one that may not be tested in this way. It changes nothing.
	open(context.Context, kube.Options, *counters.Counters) (*kube.Kube, error)
	planText(kube.Plan, Estimate, []preflight.Missing) *planLines
	// protect adds what cleans up if the run dies.
	protect(*takeover, instruments)
	// trials returns what runs the trials, and adds to the testbed what only a copy or only the live object can do.
	trials(instruments, *testbed.Testbed) trials
}

// traits are known before the workload is read.
type traits struct {
	// noSidecar says why its Pods get none; empty if they may.
	noSidecar string
	// hasURL: traffic.url leads to its Pods.
	hasURL bool
	// guarded: a Pod of Plimsoll's watches over it.
	guarded bool
	// fillsHeaps: its JVMs may start with other options.
	fillsHeaps bool
	// ownNodes: its Pods may run on other nodes than those that serve users.
	ownNodes bool
	// replicas are those that the scenario file shares its load among; 0: not known.
	replicas int
	// rehearsed is the traffic that the live Pods get before the first change. The waiting hits are first tried in a trial.
	rehearsed scenarios.Traffic
	waiting   []scenarios.Hit
	// unrehearsed: no live Pod can be relied on to run, so nothing is tried on one.
	unrehearsed bool
	// boundary says what the test shares. It is known once the workload is read.
	boundary *boundary
}

// trials are run on a subject, one at a time.
type trials interface {
	trial.Runner
	// end stops what they have started besides the instruments.
	end()
}

// chooseSubject is the one place that asks which of the two a run tests.
func (c connection) chooseSubject(ctx context.Context, file scenarios.File) (subject, error) {
	if err := c.checkWithIsRead(file); err != nil {
		return nil, err
	}
	if c.Live {
		return newLive(ctx, c, file), nil
	}
	return newCopy(c, file)
}

package session

import (
	"context"
	"runtime"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/cluster/counters"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
)

// kind is where a workload runs, and what a session must know of that before it is opened.
type kind struct {
	open func(*session, context.Context, scenarios.File, plan) (*testbed, error)
	// openJob is for work that runs to its end. A scenario file allows that only here and in a cluster.
	openJob func(*session, context.Context, scenarios.File, plan, runner.Job) (*testbed, error)
	// simulated: no real service is measured, and time is virtual.
	simulated bool
	// deployed: the workload runs without Plimsoll. So it has a history, one version at a time, and replicas of its own.
	deployed bool
	// onePod is tested, and gets its share of the load.
	onePod bool
	// leastWindow is the least judged time of a trial whose length a command chooses; 0: any will do.
	leastWindow time.Duration
	// envelopeTime is the default budget of an envelope. room is the CPU that all replicas may have; 0: no limit is known.
	envelopeTime time.Duration
	room         scenarios.MilliCPU
}

// localRoom is what replicas may have of each core of this machine: the load and the dependencies need the rest.
const localRoom scenarios.MilliCPU = 750

// kindOf is the one place that tells where a workload runs. A new platform gets a case here, and a function that opens its testbed.
func (c Config) kindOf(w scenarios.Workload) kind {
	k := kind{open: (*session).openURL, openJob: (*session).openLocalJob, envelopeTime: DefaultEnvelopeTime}
	switch w.Kind {
	case scenarios.Simulated:
		k.open, k.simulated = func(_ *session, _ context.Context, file scenarios.File, _ plan) (*testbed, error) {
			return openSimulated(file), nil
		}, true
	case scenarios.Local:
		k.open, k.room = (*session).openLocal, scenarios.MilliCPU(runtime.NumCPU())*localRoom
	case scenarios.Docker:
		k.open = (*session).openDocker
	case scenarios.Kubernetes:
		k.open, k.deployed, k.onePod, k.envelopeTime = (*session).openCluster, true, !c.Cluster.Live, DefaultClusterEnvelopeTime
		k.openJob = (*session).openClusterJob
		if !c.Cluster.ShortTrials() {
			k.leastWindow = counters.MinWindow
		}
	}
	return k
}

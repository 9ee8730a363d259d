package cluster

import (
	"context"
	"errors"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/scenarios"
)

// checkWithIsRead refuses a scenario file with the key workload.with, unless the run brings something along. A run
// that passed over the key would use the shared database.
func (r Request) checkWithIsRead(file scenarios.File) error {
	if len(file.Workload.With) > 0 && len(r.Next.Brought()) == 0 {
		return fault.BadInput(errors.New("workload.with needs a test of one workload in a copy; " +
			"name that workload and its scenario file, and leave out --live and -l"))
	}
	return nil
}

// WorkloadsToBring returns the workloads of the manifests whose absence has led to err, such as sts/db. It returns nil
// for any other error.
func WorkloadsToBring(err error) []string {
	missing, _ := errors.AsType[copies.MissingServicesError](err)
	return missing.Workloads
}

// outsideCalls are the connections of a copy that has its own dependencies to anything else.
type outsideCalls struct {
	fence *fencing
	peers []string
	// seen is true once a sidecar has reported the copy's connections.
	seen bool
}

// warnings returns what the result has to say about these connections, or nil if there are known to be none.
func (o *outsideCalls) warnings() []string {
	switch {
	case o.fence.stands() && len(o.peers) > 0:
		return []string{triedToLeave(o.peers) + liftFence().Text}
	case o.fence.stands():
	case len(o.peers) > 0:
		return []string{"besides its throwaway Pods, the copy connected to " + strings.Join(o.peers, ", ") +
			". What it did there is real; --with can bring such a dependency along"}
	case !o.seen:
		return []string{"whether the copy connected to anything but its throwaway Pods is not known: " +
			"only the sidecar of --metrics sidecar sees its connections"}
	}
	return nil
}

// noteOutsideCalls notes the connections that have left the test in a trial. Call it before the Pods are replaced.
func (t *copyTrials) noteOutsideCalls(ctx context.Context) {
	if t.outside == nil || t.counters.Peers() == nil || ctx.Err() != nil {
		return
	}
	peers, known := t.counters.Contacts(t.copy.Instances())
	hosts := t.counters.Hosts()
	if t.fence.stands() && (!known || len(peers) == 0) { // the fence may be why the copy has not started
		peers, hosts = t.counters.ReadContacts(ctx)
	}
	names, err := t.copy.OutsidePeers(ctx, peers, hosts)
	t.outside.peers = lists.AppendNew(t.outside.peers, names...)
	t.outside.seen = t.outside.seen || (known && err == nil)
}

// checkThrowaways returns an error if the fence has kept the copy from starting, or if a throwaway Pod has not lasted
// through the trial.
func (t *copyTrials) checkThrowaways(ctx context.Context) error {
	if t.outside == nil || ctx.Err() != nil {
		return nil
	}
	if err := t.copy.GateFailure(); err != nil {
		return t.fence.explain(err, nil)
	}
	return t.copy.CheckThrowaways(ctx)
}

// isIsolated reports whether the copy has talked only to Pods of the test, so that more load harms nobody else. Without
// a fence, neither its connections nor its settings may lead anywhere else. It returns nil without a sidecar.
func (t *copyTrials) isIsolated(ctx context.Context) *bool {
	if t.counters.Peers() == nil {
		return nil
	}
	peers, known := t.counters.Contacts(t.copy.Instances())
	outside, err := t.copy.OutsidePeers(ctx, peers, t.counters.Hosts())
	return new(t.fence.stands() || (known && err == nil && len(outside)+len(t.copy.Shared()) == 0))
}

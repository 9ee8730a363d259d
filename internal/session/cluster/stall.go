package cluster

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/trial"
)

// dependencies are what the copy has talked to in a trial.
type dependencies struct {
	trial.Dependencies
	relayed []copies.Dependency
}

// findDependencies looks at the connections that the copy has opened since its Pod started.
func (t *copyTrials) findDependencies(ctx context.Context) *dependencies {
	d := &dependencies{}
	d.Unknown = "no sidecar sees its connections"
	seen := t.counters.AllContacts()
	if !seen.Known {
		return d
	}
	peers := seen.All
	if t.boundary.IsFenced() { // what the copy has only tried to reach holds no lock
		peers = seen.Reached
	}
	var err error
	if d.relayed, d.Others, err = t.copy.Dependencies(ctx, peers, seen.Hosts); err != nil {
		d.Unknown = "its dependencies are not known: " + err.Error()
		return d
	}
	d.Unknown = ""
	d.Stallable = lists.Map(d.relayed, func(r copies.Dependency) string { return r.Hostnames[0] })
	return d
}

// runStall runs a trial in which the dependencies of the copy hang. If that can't be done, the observation says why,
// and the run goes on: the limits then get a wide margin.
func (t *copyTrials) runStall(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if t.dependencies == nil { // the first trial belonged to another run, whose Services may have had other addresses
		usual := trial.Step{Purpose: trial.Begin, Settings: step.Settings, Scenario: step.Scenario, Fresh: true}
		usual.Lengths = step.Lengths
		usual.Standard = step.Standard
		if o, err := t.RunTrial(ctx, usual); err != nil || t.dependencies == nil {
			o.Stall = &trial.StallRun{NotMade: "it got no load, so its dependencies are not known"}
			return o, err
		}
	}
	notMade := func(why string) (trial.Observation, error) {
		o := trial.Observation{Start: time.Now(), Dependencies: &t.dependencies.Dependencies}
		o.Stall = &trial.StallRun{NotMade: why}
		return o, nil
	}
	if t.counters.Peers() == nil || t.dependencies.WhyNoStall() != "" {
		return notMade(cmp.Or(t.dependencies.WhyNoStall(), "it has no sidecar"))
	}
	defer t.counters.Relay(ctx, nil, 0, 0)
	if why := t.counters.Relay(ctx, t.dependencies.relayed, step.For, t.runner.Goal.PileUpRequests()); why != "" {
		return notMade("the sidecar can't have a relay: " + why)
	}
	t.copy.SeePeers(nil)
	o, err := t.runUnderAlarms(ctx, step)
	if err := t.checkThrowaways(ctx); err != nil {
		return trial.Observation{}, err
	}
	_, isUnreadable := errors.AsType[*sidecar.Unreadable](err)
	switch trouble := t.copy.SidecarTrouble(); {
	case ctx.Err() != nil:
		return o, err
	case trouble != "":
		return notMade("the sidecar with the relay failed: " + trouble)
	case isUnreadable || errors.Is(err, copies.ErrCopyUnready):
		state, _ := t.counters.RelayState()
		return notMade("it does not start with the relay: " + cmp.Or(state.Problem, "it may have one of its ports"))
	case err != nil:
		return o, err
	}
	o.Dependencies = &t.dependencies.Dependencies
	o.Stall = cmp.Or(o.Stall, &trial.StallRun{})
	var unread string
	if o.Stall.OutOfHeap, unread = t.copy.OutOfHeap(ctx); unread != "" {
		o.Notes = append(o.Notes, "a heap error in the stall may have been missed: "+unread)
	}
	return o, nil
}

// stallable is the copy as the runner sees it in a search.
type stallable struct {
	counted
	trials *copyTrials
}

var _ workload.Staller = stallable{}

// BeginStall implements workload.Staller. It refuses if the copy has not used the relay of a dependency, because the
// copy had connected to that dependency in an earlier trial, and may do so in another way now.
func (s stallable) BeginStall(ctx context.Context) error {
	state, _ := s.counters.RelayState()
	bypassed := lists.Map(state.Bypassed, netip.AddrPort.String)
	for _, d := range s.trials.dependencies.relayed {
		if !slices.ContainsFunc(state.Used, func(to netip.AddrPort) bool { return to.Addr() == d.Address }) {
			bypassed = append(bypassed, d.Hostnames[0])
		}
	}
	if why := cmp.Or(state.Problem, trial.WhyBypassForbids(bypassed)); why != "" {
		return errors.New(why)
	}
	return s.SignalStall(ctx)
}

// StallSoFar implements workload.Staller.
func (s stallable) StallSoFar(loadBegan time.Time) trial.StallRun {
	state, started := s.counters.RelayState()
	run := trial.StallRun{Capped: state.Capped, Connections: state.Waiting, Hung: s.trials.dependencies.Stallable}
	run.Bypassed = lists.Map(state.Bypassed, netip.AddrPort.String)
	run.NotMade = cmp.Or(state.Problem, trial.WhyBypassForbids(run.Bypassed))
	if state.Began > 0 {
		run.From = started.Add(state.Began).Sub(loadBegan)
	}
	if state.Ended > 0 {
		run.To = started.Add(state.Ended).Sub(loadBegan)
	}
	return run
}

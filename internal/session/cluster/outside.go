package cluster

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

// This file compares the connections that the sidecar of a copy has seen with what the copy may share.

// outsidePeers are the peers of a copy that are no part of its test, over all trials.
type outsidePeers struct {
	// tried has each peer that the copy has tried to connect to, and reached has those that have answered.
	tried, reached []allow.Dependency
	// known is true once a sidecar has reported the copy's connections, and isCurrent if it has for the last trial.
	known, isCurrent bool
}

// notePeers adds the outside peers among these contacts to those that the boundary knows.
func (b *boundary) notePeers(ctx context.Context, seen sidecar.Contacts) error {
	directory, err := b.copy.ReadDirectory(ctx, seen.Hosts)
	if err != nil {
		return err
	}
	o := &b.outside
	o.tried = withNewNames(o.tried, directory.Outside(seen.All))
	o.reached = withNewNames(o.reached, directory.Outside(seen.Reached))
	return nil
}

// endTrial notes the contacts of a whole trial.
func (b *boundary) endTrial(ctx context.Context, seen sidecar.Contacts) {
	isNoted := b.notePeers(ctx, seen) == nil
	b.outside.known = b.outside.known || (isNoted && seen.Known)
	b.outside.isCurrent = isNoted && seen.Known
}

// withNewNames returns the known dependencies, and then those of more that have another name.
func withNewNames(known, more []allow.Dependency) []allow.Dependency {
	for _, peer := range more {
		if !slices.Contains(allow.Names(known), peer.Name) {
			known = append(known, peer)
		}
	}
	return known
}

// breach returns an error if the test claims to share nothing, and its copy has reached something outside.
func (b *boundary) breach() error {
	if !b.SharesNothing() || len(b.outside.reached) == 0 {
		return nil
	}
	text := "the test was to share nothing, and the copy has connected to " + peersText(b.outside.reached) +
		". What it did there is real"
	if b.IsFenced() {
		text += ". The cluster has let that connection through the fence"
	}
	return fault.WithRemedy(errors.New(text), b.remedy())
}

// breachAlarm returns the alarm that stops a trial at a breach. look returns what the sidecar has seen so far.
func (b *boundary) breachAlarm(look func() sidecar.Contacts) runner.Alarm {
	return func(ctx context.Context) error {
		var judged []netip.AddrPort
		for b.SharesNothing() && b.breach() == nil && sleep.For(ctx, time.Second/2) {
			// After an error, the next look tries again.
			if seen := look(); !slices.Equal(seen.Reached, judged) && b.notePeers(ctx, seen) == nil {
				judged = seen.Reached
			}
		}
		return b.breach()
	}
}

// remedy returns the flag for a copy that was to share nothing, and that needs something outside its test. Any accepted
// host lifts the fence, so the flag has to accept what the settings name too.
func (b *boundary) remedy() fault.Remedy {
	const anyway = "bring what it needs along with --with, or if it may use and migrate"
	names := allow.Names(withNewNames(slices.Clone(b.Named), b.outside.tried))
	if len(names) == 0 {
		return allow.Remedy(anyway+" a host,", []string{"NAME"})
	}
	return allow.Remedy(anyway+" these hosts,", names)
}

// warnings returns what the result of a changed copy has to say about its connections.
func (b *boundary) warnings() []string {
	others := b.List.Missing(b.outside.tried)
	word := b.wordRemedy
	if word == nil {
		word = func(r fault.Remedy) string { return r.Text }
	}
	switch {
	case b.Reach == allow.AsDeployed, b.List.All, b.breach() != nil: // a breach is the error of the run
	case b.IsFenced() && len(others) > 0:
		return []string{triedToLeave(others) + word(b.remedy())}
	case len(others) > 0:
		return []string{"the copy also connected to " + peersText(others) + ", which you have not accepted. " +
			"What it did there is real" + word(allow.Remedy("if it may do that,", allow.Names(others)))}
	case !b.IsFenced() && !b.outside.known:
		return []string{"it is not known whether the copy connected to a host that you have not accepted. " +
			"No sidecar has reported its connections, which takes --metrics sidecar and a running Pod"}
	}
	return nil
}

// isIsolated reports whether more load on the copy harms nobody else. Without a fence, neither its settings nor its
// connections may lead out of the test.
func (b *boundary) isIsolated() bool {
	if b.IsFenced() {
		return len(b.outside.reached) == 0
	}
	return b.outside.isCurrent && len(b.Named)+len(b.outside.tried) == 0
}

// triedToLeave returns the sentence that names the peers from which the fence has kept the copy.
func triedToLeave(peers []allow.Dependency) string {
	return "the copy tried to connect to " + peersText(peers) + ", outside the fence of the test"
}

// peersText returns the names and the addresses of the peers, for a sentence.
func peersText(peers []allow.Dependency) string {
	return strings.Join(lists.Map(peers, allow.Dependency.String), ", ")
}

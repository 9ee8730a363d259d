package cluster

import (
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
)

// boundary holds what one copy shares, and keeps the copy to that. fence.go has its fence, and outside.go watches the
// copy's connections. The zero value is for the live object.
type boundary struct {
	allow.Sharing
	copy *copies.Copy
	// fence is nil unless the copy was to have one.
	fence *agent.Fence
	// accepted are the hosts that a person has accepted with a yes.
	accepted []string
	outside  outsidePeers
	// wordRemedy is that of Config.
	wordRemedy func(fault.Remedy) string
}

// decideSharing returns the boundary of a copy whose settings name these dependencies. It changes nothing. noFence is
// nil unless this kind of test can't have a fence.
func (c connection) decideSharing(ctx context.Context, copy *copies.Copy, named []allow.Dependency, noFence error,
) boundary {
	list := allow.NewList(copy.File().Workload.Hosts, c.Allow)
	if first := c.Trials.First; first != nil {
		list = first.Sharing.List
	}
	b := boundary{Sharing: allow.Decide(c.whyChanged(copy), named, list, c.Next.BringsWorkload()), copy: copy}
	b.wordRemedy = c.WordRemedy
	if !b.IsFenced() {
		return b
	}
	if noFence == nil {
		b.fence = c.newFence(copy)
		noFence = c.fenceObstacle(ctx, &b)
	}
	if noFence != nil {
		b.loseFence(noFence)
	}
	return b
}

// whyChanged says why the copy counts as changed, or returns "" for a copy of the deployed version.
func (c Config) whyChanged(copy *copies.Copy) string {
	if c.Unapproved {
		return "its version is not approved yet"
	}
	return copy.Differs()
}

// These kinds of test can't have a fence.
var (
	errJobHasNoFence         = errors.New("a Job gets none")
	errApplicationHasNoFence = errors.New("copies that call each other get none")
)

// loseFence decides again what the copy shares, once its fence has turned out to be impossible or unproven.
func (b *boundary) loseFence(why error) {
	b.Sharing = b.WithoutFence(printable.Line(fault.Cause(why)))
}

// accept adds what the copy needs to the list. Call it once the user has agreed to the plan.
func (b *boundary) accept() {
	b.accepted = append(b.accepted, allow.Names(b.Missing())...)
	b.List = b.List.With(b.Missing())
	b.List.Unfenced = b.List.Unfenced || b.Reach == allow.Unproven
}

// unaccepted returns why a copy of the named workload may not share what it would, or nil if it may or if a person will
// be asked. Nobody is asked about the second copy of a check.
func (r Request) unaccepted(name string, s allow.Sharing) error {
	if !r.Unattended && r.Trials.First == nil {
		return nil
	}
	return s.Refusal(name)
}

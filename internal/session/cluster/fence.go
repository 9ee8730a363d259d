package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
)

// A changed copy with no accepted host runs behind a fence (docs/adr/0012-fence.md). The proof creates objects, so it
// follows the user's agreement. If the proof fails, the run is judged and agreed to again, as one without a fence.

// fenceMargin is how much longer than their grace period the fence waits for the Pods of a killed run.
const fenceMargin = 10 * time.Second

// newFence returns the fence for the test of this copy. It creates nothing yet.
func (c connection) newFence(copy *copies.Copy) *agent.Fence {
	return &agent.Fence{
		Client: c.client, Namespace: c.namespace, Name: "plimsoll-fence-" + strings.ToLower(copy.Run()),
		Image: c.image(), Template: c.template, Labels: agentLabels(copy.Target()), Notice: c.Tell.Notice,
	}
}

// fenceObstacle returns why the copy can't have its fence, as far as that shows without a change.
func (c connection) fenceObstacle(ctx context.Context, b *boundary) error {
	queue := b.copy.File().Traffic.Queue
	switch first := c.Trials.First; {
	case queue != nil && !queue.InPod:
		return errors.New("the test queue is on a broker outside the test")
	case first != nil && first.Sharing.NoFence != "":
		return errors.New(first.Sharing.NoFence)
	case c.ownImage().Missing != nil && !c.DryRun:
		return errors.New(`its proof needs Plimsoll's image, which "plimsoll image" makes`)
	}
	if err := b.fence.Refused(ctx); err != nil {
		return err
	}
	parts, err := b.fenceParts(ctx)
	if err != nil {
		return err
	}
	return b.copy.FenceObstacle(ctx, parts)
}

// fenceParts returns what the Pods of the test get behind the fence.
func (b *boundary) fenceParts(ctx context.Context) (parts copies.Fence, err error) {
	parts.Name = b.fence.Name
	parts.Listener = b.fence.Listener
	parts.Gate, parts.PullSecrets, err = b.fence.Gate(ctx)
	return parts, err
}

// fenced is the lifecycle of a copy for which a fence is planned.
type fenced struct {
	lifecycle
	inspection
	// listensFor is how long the listener may live.
	listensFor time.Duration
}

// Begin proves the fence, and only then creates the copy and all that the test brings along.
func (f fenced) Begin(ctx context.Context) error {
	b := f.boundary
	f.Tell.Notice("proving the fence")
	began := time.Now()
	unproven := b.fence.Prove(ctx, b.copy.Pod().Labels, f.listensFor, b.copy.GracePeriod()+fenceMargin)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if unproven != nil {
		b.loseFence(unproven)
		if err := errors.Join(b.fence.Remove(ctx), f.agreeWithoutFence(ctx)); err != nil {
			return err
		}
		return f.lifecycle.Begin(ctx)
	}
	parts, err := b.fenceParts(ctx)
	if err := errors.Join(err, b.copy.Enclose(ctx, parts)); err != nil {
		return err
	}
	f.Tell.Notice(fmt.Sprintf("✓ the fence is proven after %v: the test shares no dependency",
		time.Since(began).Round(time.Second)))
	if err = f.lifecycle.Begin(ctx); err != nil && ctx.Err() == nil {
		return b.explainFence(err)
	}
	return err
}

// agreeWithoutFence applies the rules for a test without a fence, tells the user what has changed, and asks again.
func (i inspection) agreeWithoutFence(ctx context.Context) error {
	i.Tell.Notice("the fence is not proven: " + i.boundary.NoFence)
	plan, err := i.plan(ctx)
	if err != nil {
		return err
	}
	text := &planLines{}
	text.migration(plan)
	text.shares(plan)
	text.consent(plan.Sharing)
	text.risks(i.workload.Original(), plan)
	i.planSecondCopy(ctx, text, plan)
	i.Tell.Notice(text.short.String())
	if i.Trials.First != nil { // the plan of the first copy has accepted all that this one needs
		return nil
	}
	if err := allow.Ask(ctx, i.Confirm, plan.Sharing.Needs()); err != nil {
		return err
	}
	i.boundary.accept()
	return nil
}

// Close takes the fence away once the Pods behind it are gone. If they are not, the cluster does that later.
func (f fenced) Close(ctx context.Context) error {
	if err := f.lifecycle.Close(ctx); err != nil {
		return err
	}
	if err := f.boundary.fence.Remove(ctx); err != nil {
		f.Tell.Notice("the cluster deletes the fence in some seconds: " + err.Error())
	}
	return nil
}

// checkFence returns an error if a policy has opened the fence since its proof.
func (b *boundary) checkFence(ctx context.Context) error {
	if !b.IsFenced() {
		return nil
	}
	if err := b.copy.FenceOpening(ctx, b.fence.Name); err != nil {
		return fmt.Errorf("the test has lost its fence: %w", err)
	}
	return nil
}

// explainFence adds to the error of a Pod that does not start that the fence may be the cause.
func (b *boundary) explainFence(err error) error {
	text := "If the Pod needs something outside the test, the fence keeps it from that"
	if tried := b.outside.tried; len(tried) > 0 {
		text = "Likely: " + triedToLeave(tried)
	} else if len(b.Named) > 0 {
		text += ". The settings name " + peersText(b.Named)
	}
	return fault.WithRemedy(fmt.Errorf("%w\n  %s", err, text), b.remedy())
}

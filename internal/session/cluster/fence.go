package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// A test that brings a workload along runs behind a fence (docs/adr/0012-fence.md). The proof creates objects, so it
// follows the user's agreement. If the proof fails, the run is judged and agreed to again, as one without a fence.

// fenceMargin is how much longer than their grace period the fence waits for the Pods of a killed run.
const fenceMargin = 10 * time.Second

// fencing is the state of the fence around a test that brings something along.
type fencing struct {
	agent *agent.Fence
	copy  *copies.Copy
	// lack says why the test has no fence. It is nil while a fence is planned, and once that fence is proven.
	lack error
}

// stands reports whether the test has a fence, or will have one if the proof succeeds. f may be nil.
func (f *fencing) stands() bool { return f != nil && f.lack == nil }

// planFence decides whether the test gets a fence. It returns nil if the test brings nothing along.
func (s *copied) planFence(ctx context.Context) *fencing {
	if len(s.Next.Brought()) == 0 {
		return nil
	}
	f := &fencing{copy: s.workload, agent: &agent.Fence{
		Client: s.client, Namespace: s.namespace, Name: "plimsoll-fence-" + strings.ToLower(s.workload.Run()),
		Image: s.image(), Template: s.template, Labels: agentLabels(s.workload.Target()), Notice: s.Tell.Notice,
	}}
	queue := s.file.Traffic.Queue
	switch {
	case slices.Contains(s.Allow, AllowShared):
		f.lack = errors.New("--allow " + AllowShared + " lifts it")
	case len(s.Next.Throwaways) == 0:
		f.lack = errors.New("the test brings only Jobs, which need the database of the namespace")
	case queue != nil && !queue.InPod:
		f.lack = errors.New("the test queue is on a broker outside the test")
	case s.Trials.First != nil && !s.Trials.First.Fenced:
		f.lack = errors.New("the first copy has none")
	case s.ownImage().Missing != nil && !s.DryRun:
		f.lack = errors.New(`its proof needs Plimsoll's image, which "plimsoll image" makes`)
	default:
		f.lack = f.obstacle(ctx)
	}
	return f
}

// obstacle returns what the cluster has against the fence, as far as that shows without a change.
func (f *fencing) obstacle(ctx context.Context) error {
	if err := f.agent.Refused(ctx); err != nil {
		return err
	}
	parts, err := f.parts(ctx)
	if err != nil {
		return err
	}
	return f.copy.FenceObstacle(ctx, parts)
}

// parts returns what the Pods of the test get behind the fence.
func (f *fencing) parts(ctx context.Context) (parts copies.Fence, err error) {
	parts.Name = f.agent.Name
	parts.Listener = f.agent.Listener
	parts.Gate, parts.PullSecrets, err = f.agent.Gate(ctx)
	return parts, err
}

// addToPlan tells the plan whether the test has a fence. f may be nil.
func (f *fencing) addToPlan(plan *kube.Plan) {
	plan.Fenced = f.stands()
	if f != nil && f.lack != nil {
		plan.NoFence = printable.Line(fault.Cause(f.lack))
	}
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
	fence := f.fence
	f.Tell.Notice("proving the fence")
	began := time.Now()
	fence.lack = fence.agent.Prove(ctx, fence.copy.Pod().Labels, f.listensFor, fence.copy.GracePeriod()+fenceMargin)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if fence.lack != nil {
		if err := errors.Join(fence.agent.Remove(ctx), f.agreeWithoutFence(ctx)); err != nil {
			return err
		}
		return f.lifecycle.Begin(ctx)
	}
	parts, err := fence.parts(ctx)
	if err := errors.Join(err, fence.copy.Enclose(ctx, parts)); err != nil {
		return err
	}
	f.Tell.Notice(fmt.Sprintf("✓ the fence is proven after %v: the test shares no dependency",
		time.Since(began).Round(time.Second)))
	if err = f.lifecycle.Begin(ctx); err != nil && ctx.Err() == nil {
		return fence.explain(err, nil)
	}
	return err
}

// agreeWithoutFence applies the rules for a test without a fence, tells the user what has changed, and asks again.
func (i inspection) agreeWithoutFence(ctx context.Context) error {
	i.Tell.Notice("the fence is not proven: " + printable.Line(fault.Cause(i.fence.lack)))
	if err := i.checkHosts(i.workload.Original(), i.fence.copy.NamedHosts()); err != nil {
		return err
	}
	plan, err := i.plan(ctx)
	if err != nil {
		return err
	}
	text := &planLines{}
	text.migration(plan)
	text.shares(plan, i.workload.File())
	text.risks(i.workload.Original(), plan)
	i.planSecondCopy(ctx, text, plan)
	i.Tell.Notice(text.short.String())
	return i.Confirm(ctx)
}

// Close takes the fence away once the Pods behind it are gone. If they are not, the cluster does that later.
func (f fenced) Close(ctx context.Context) error {
	if err := f.lifecycle.Close(ctx); err != nil {
		return err
	}
	if err := f.fence.agent.Remove(ctx); err != nil {
		f.Tell.Notice("the cluster deletes the fence in some seconds: " + err.Error())
	}
	return nil
}

// checkClosed returns an error if a policy has opened the fence since its proof. f may be nil.
func (f *fencing) checkClosed(ctx context.Context) error {
	if !f.stands() {
		return nil
	}
	if err := f.copy.FenceOpening(ctx, f.agent.Name); err != nil {
		return fmt.Errorf("the test has lost its fence: %w", err)
	}
	return nil
}

// explain adds to the error of a Pod that does not start that the fence may be the cause. tried are the addresses
// outside the fence to which the copy has tried to connect.
func (f *fencing) explain(err error, tried []string) error {
	text := "If the Pod needs something outside the test, the fence keeps it from that"
	if shared := f.copy.Shared(); len(tried) > 0 {
		text = "Likely: " + triedToLeave(tried)
	} else if len(shared) > 0 {
		text += ". The settings name " + printable.Line(strings.Join(shared, ", "))
	}
	return fault.WithRemedy(fmt.Errorf("%w\n  %s", err, text), liftFence())
}

// triedToLeave returns the sentence that names the addresses from which the fence has kept the copy.
func triedToLeave(addresses []string) string {
	return "the copy tried to connect to " + strings.Join(addresses, ", ") + ", outside the fence of the test"
}

// liftFence returns the remedy for a test that needs something outside its fence.
func liftFence() fault.Remedy {
	return fault.Allow("bring what it needs along with --with, or if it may use shared dependencies,", AllowShared)
}

// fence adds the lines about a fence that is still to be proven.
func (b *planLines) fence(hosts deployed.Hosts) {
	b.line("fence", "a NetworkPolicy is to let the test reach only its own Pods and DNS; --allow %s lifts it",
		AllowShared)
	b.line("", "Plimsoll proves that first. If the proof fails, nothing stops the copy, and this plan changes")
	if shared := hosts.Shared(); len(shared) > 0 {
		b.line("", "without the fence, the test shares %s, and a script needs --allow %s",
			printable.Line(strings.Join(shared, ", ")), AllowMigration)
	}
}

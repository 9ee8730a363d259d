package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// takeover is the safe order in which a run begins and ends.
type takeover struct {
	workload lifecycle
	target   deployed.Target
	config   Config
	image    string
	notice   func(string)
	// unrestored is the format of the error if restoring fails. It gets the target and its namespace.
	unrestored string

	// startGuard is nil without a guard, which only a live object has.
	startGuard func(context.Context) (end func() error, err error)
	// removeEarlier deletes the Jobs of a dead run.
	removeEarlier       func(context.Context)
	rehearse, setAlarms func(context.Context) error

	// endGuard is nil while there is no guard.
	endGuard func() error
}

// lifecycle is the part of a workload that takes the Lease, makes the first change, and restores.
type lifecycle interface {
	Reserve(context.Context) error
	Begin(context.Context) error
	Close(context.Context) error
}

func (i inspection) takeover(tools instruments) takeover {
	t := takeover{target: i.workload.Target(), config: i.Config, image: i.image(), notice: i.Tell.Notice, removeEarlier: i.removeEarlier,
		rehearse:  func(ctx context.Context) error { return tools.rehearse(ctx, i.rehearsed) },
		setAlarms: func(ctx context.Context) error { return tools.alarms.set(ctx, i.Request, i.workload) }}
	if i.unrehearsed {
		t.rehearse = func(context.Context) error { return nil }
	}
	i.subject.protect(&t, tools)
	if i.boundary.IsFenced() {
		t.workload = fenced{lifecycle: t.workload, inspection: i, listensFor: tools.podsLiveFor}
	}
	return t
}

// begin starts the guard, takes the Lease, tries all that trials need, and only then makes the first change. If a step fails, it
// restores everything.
func (t *takeover) begin(ctx context.Context) (err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, t.end())
		}
	}()
	if err := t.guard(ctx); err != nil {
		return t.wrapSetupError(err)
	}
	if err := t.workload.Reserve(ctx); err != nil {
		return err
	}
	t.removeEarlier(ctx) // this run holds the Lease, so no other is alive
	if err := t.rehearse(ctx); err != nil {
		return t.wrapSetupError(err)
	}
	if err := t.setAlarms(ctx); err != nil {
		return t.wrapSetupError(err)
	}
	return t.workload.Begin(ctx)
}

// guard starts the guard, if there is to be one.
func (t *takeover) guard(ctx context.Context) error {
	if t.startGuard == nil {
		return nil
	}
	end, err := t.startGuard(ctx)
	switch {
	case err == nil:
		t.endGuard = end
	case !errors.Is(err, agent.ErrImage) && ctx.Err() == nil: // the load needs the same image
		err = fault.WithRemedy(err, fault.Remedy{Flag: "--guard", Text: "\n  To run without a guard, add --guard=false"})
	}
	return err
}

// end restores the workload, and then ends the guard. If restoring fails, the guard stays and tries again.
func (t *takeover) end() error {
	ctx, cancel := context.WithTimeout(context.Background(), t.config.restoreTimeout())
	defer cancel()
	if err := t.workload.Close(ctx); err != nil {
		return fault.NotRestored(fmt.Errorf(t.unrestored+": %w\n  run: plimsoll restore %s%s",
			t.target, t.target.Namespace, err, t.target, t.config.ContextFlags(t.target.Namespace)))
	}
	if t.endGuard != nil {
		if err := t.endGuard(); err != nil {
			t.notice(err.Error())
		}
	}
	return nil
}

// wrapSetupError says that nothing was changed yet, and what to do if a Pod of Plimsoll's did not start.
func (t *takeover) wrapSetupError(err error) error {
	if errors.Is(err, agent.ErrImage) {
		err = fault.WithRemedy(err, fault.Remedy{Flag: "--image", Text: "\n" + image.Advice(t.image)})
	} else if errors.Is(err, agent.ErrNotStarted) {
		err = fault.WithRemedy(err, fault.Remedy{Flag: "--pod-template",
			Text: "\n  --pod-template FILE gives plimsoll's Pods what the cluster asks for, " +
				"such as labels, limits or tolerations (docs/commands.md)"})
	}
	return fmt.Errorf("nothing was changed: %w", err)
}

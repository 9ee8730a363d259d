package cluster

import (
	"context"
	"strings"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
)

// expiring is the lifecycle of a copy. Its Lease owns all that the run makes and has a deadline, so the cluster itself cleans up
// after a run that died.
type expiring struct {
	*copies.Copy
	run  connection
	load load.Generator
}

func (e expiring) Reserve(ctx context.Context) error {
	r := e.run
	if !r.NoGuard {
		deadline, err := e.deadline(ctx, r.namespace)
		if err != nil {
			return err
		}
		e.Expire(deadline)
	}
	if err := e.Copy.Reserve(ctx); err != nil {
		return err
	}
	r.client.SetOwners(r.namespace, e.Owner()...)
	if r.NoGuard || e.load == nil {
		return nil
	}
	if err := e.load.Expire(r.namespace, func(namespace string) (*kubernetes.Lease, error) { return e.reserveLoad(ctx, namespace) }); err != nil {
		r.Tell.Notice(err.Error())
	}
	return nil
}

// reserveLoad makes a Lease the owner of what the run makes in another namespace.
func (e expiring) reserveLoad(ctx context.Context, namespace string) (*kubernetes.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, e.run.restoreTimeout())
	defer cancel()
	deadline, err := e.deadline(ctx, namespace)
	if err != nil {
		return nil, err
	}
	lease, err := deadline.Acquire(ctx, e.run.client, namespace, "plimsoll-load-"+strings.ToLower(e.Run()), e.Run(), nil)
	if err == nil {
		e.run.client.SetOwners(namespace, lease.Owner())
	}
	return lease, err
}

func (e expiring) deadline(ctx context.Context, namespace string) (kubernetes.Deadline, error) {
	r := e.run
	return agent.DeadlineJob{Client: r.client, Namespace: namespace, Image: r.image(), Run: e.Run(), Labels: agentLabels(e.Target()),
		Template: r.template, Notice: r.Tell.Notice}.Deadline(ctx)
}

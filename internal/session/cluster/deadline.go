package cluster

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// expiring is the lifecycle of a copy. Its Lease owns all that the run makes and has a deadline, so the cluster itself cleans up
// after a run that died.
type expiring struct {
	*kube.Kube
	run *Run
}

func (e *expiring) Reserve(ctx context.Context) error {
	r, home := e.run, e.Target().Namespace
	if !r.NoGuard {
		deadline, err := r.deadline(ctx, home)
		if err != nil {
			return err
		}
		r.copy.Expire(deadline)
	}
	if err := e.Kube.Reserve(ctx); err != nil {
		return err
	}
	r.client.Owners = map[string][]metav1.OwnerReference{home: r.copy.Owner()}
	if away := r.Load.in(home); away != home && !r.NoGuard && r.place == inJob {
		if err := e.reserveAway(ctx, away); err != nil {
			r.Tell.Notice(fmt.Sprintf("if this run is killed, its load in namespace %s goes on to the end of the trial, and its Job stays for up to %v: %v",
				away, r.agentDeadline(), err))
		}
	}
	return nil
}

func (e *expiring) reserveAway(ctx context.Context, namespace string) error {
	r := e.run
	ctx, cancel := context.WithTimeout(ctx, r.restoreTimeout())
	defer cancel()
	deadline, err := r.deadline(ctx, namespace)
	if err == nil {
		r.away, err = deadline.Acquire(ctx, r.client, namespace, "plimsoll-load-"+strings.ToLower(e.Run()), e.Run(), nil)
	}
	if err == nil {
		r.client.Owners[namespace] = []metav1.OwnerReference{r.away.Owner()}
	}
	return err
}

func (e *expiring) Close(ctx context.Context) error {
	err := e.Kube.Close(ctx)
	if e.run.away != nil {
		_ = e.run.away.Release(ctx) // it ends by its deadline
	}
	return err
}

// prepareLoad starts the load's Pods, if there are none, beside those of the next trial.
func (r *Run) prepareLoad(ctx context.Context) error {
	if r.away != nil && r.away.Lost() != nil { // the cluster would delete each new Job
		return fmt.Errorf("the load can't run in namespace %s any more: %w", r.Load.Namespace, r.away.Lost())
	}
	if r.place == inJob {
		r.job.Prepare(ctx)
	}
	return nil
}

func (r *Run) deadline(ctx context.Context, namespace string) (kubernetes.Deadline, error) {
	return agent.DeadlineJob{Client: r.client, Namespace: namespace, Image: r.image(), Run: r.workload.Run(), Labels: agentLabels(r.workload.Target()),
		Template: r.template, Notice: r.Tell.Notice}.Deadline(ctx)
}

package load

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/loadgen"
)

// jobs send the load from Pods of the cluster.
type jobs struct {
	*agent.LoadJob
	// owner is the Lease that owns them in another namespace than the workload's, since no owner reaches there; may be nil.
	owner *kubernetes.Lease
}

func (j *jobs) Expire(home string, acquire func(namespace string) (*kubernetes.Lease, error)) (err error) {
	if j.Namespace == home {
		return nil
	}
	if j.owner, err = acquire(j.Namespace); err != nil {
		return fmt.Errorf("if this run is killed, its load in namespace %s goes on to the end of the trial, and its Job stays for up to %v: %w",
			j.Namespace, j.AtMost, err)
	}
	return nil
}

func (j *jobs) Prepare(ctx context.Context) error {
	if j.owner != nil && j.owner.Lost() != nil { // the cluster would delete each new Job
		return fmt.Errorf("the load can't run in namespace %s any more: %w", j.Namespace, j.owner.Lost())
	}
	j.LoadJob.Prepare(ctx)
	return nil
}

// Run tells an eviction from a generator that is too slow, which also gives an invalid result.
func (j *jobs) Run(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	result, err := j.LoadJob.Run(ctx, plan)
	if j.Evicted() {
		err = kubernetes.Evicted{Who: "the load Pod"}
	}
	return result, err
}

// releaseWithin is short, because a Lease that stays ends by its deadline.
const releaseWithin = 30 * time.Second

func (j *jobs) Close() error {
	err := j.LoadJob.Close()
	if j.owner != nil {
		ctx, cancel := context.WithTimeout(context.Background(), releaseWithin)
		defer cancel()
		_ = j.owner.Release(ctx)
	}
	return err
}

package kubernetes

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	batch "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	typed "k8s.io/client-go/kubernetes/typed/batch/v1"
)

const (
	// deadlineTime leaves the cluster 30 of the promised 90 seconds to end the Pods.
	deadlineTime = 60 * time.Second
	// A Job is replaced at the first renewal of the Lease after replaceAfter. After dropAfter, no owner is better than that one.
	replaceAfter = 15 * time.Second
	dropAfter    = 35 * time.Second
)

// Deadline makes the cluster delete a Lease, and all that the Lease owns, once nobody renews it. A Job without Pods owns the Lease,
// and the cluster deletes that Job at its deadline. The holder replaces the Job in time. Unlike extending it, this needs no right
// to patch Jobs and no comparison of clocks.
type Deadline struct {
	// Job gives their metadata and Pod template. Its name is the beginning of theirs.
	Job *batch.Job
	// Say tells the user if the deadline is in doubt.
	Say func(string)
}

// Acquire is as the function of that name. If the cluster refuses the Job, the Lease has no deadline.
func (d Deadline) Acquire(ctx context.Context, c *Client, namespace, name, run string, waiting func(Holder)) (*Lease, error) {
	l := newLease(c, namespace, name, run)
	l.expiry = &expiry{Deadline: d, jobs: c.Typed.BatchV1().Jobs(namespace), restore: "plimsoll restore" + c.Context.Flags(namespace)}
	held, err := l.acquire(ctx, waiting)
	if held == nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTime)
		defer cancel()
		_ = l.expiry.sweep(ctx, nil) // they end by themselves
	}
	return held, err
}

// expiry is the Deadline of one Lease. A nil one has no Jobs.
type expiry struct {
	Deadline
	jobs typed.JobInterface
	// restore is the command that removes what stays without a deadline.
	restore string
	// newest is the Job that is to own the Lease.
	newest timer
	// made are the names of all Jobs that may exist.
	made []string
	// The user knows that there is no deadline, or that it comes nearer.
	dropped, warned bool
}

// timer is one Job; the zero value is none.
type timer struct {
	owners []meta.OwnerReference
	since  time.Time
}

// age counts the time in which this machine slept, which its monotonic clock may leave out.
func (t timer) age() time.Duration { return max(time.Since(t.since), time.Since(t.since.Round(0))) }

// current is the Job that is to own the Lease.
func (e *expiry) current() timer {
	if e == nil {
		return timer{}
	}
	return e.newest
}

// renew makes a new Job if it is time.
func (e *expiry) renew(ctx context.Context) {
	if e == nil || e.newest.age() < replaceAfter {
		return
	}
	began := time.Now()
	job, err := e.create(ctx)
	switch {
	case err == nil:
		e.newest = timer{[]meta.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: job.Name, UID: job.UID}}, began}
		if e.dropped {
			e.Say("the cluster cleans up again if this run dies")
		}
		e.dropped = false
	case e.newest.owners == nil || e.newest.age() > dropAfter && !e.warned: // else the Lease can't be written either
		e.newest = timer{since: began}
		if !e.dropped && ctx.Err() == nil {
			e.Say(fmt.Sprintf("if this run is killed, what it made stays until the next run or \"%s\": no Job with a deadline could be made: %v", e.restore, err))
		}
		e.dropped = true
	}
}

// warn says once that a renewal failed, while the Lease has that owner.
func (e *expiry) warn(owner timer, failed error) {
	if e == nil {
		return
	}
	if failed != nil && owner.owners != nil && !e.warned {
		e.Say(fmt.Sprintf("this run can't renew its deadline Job; the cluster deletes the copy and the load in %v: %v",
			max(deadlineTime-owner.age(), 0).Round(time.Second), failed))
	}
	e.warned = failed != nil
}

func (e *expiry) create(ctx context.Context) (made *batch.Job, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	err = Retry(ctx, func(ctx context.Context) error {
		job := e.Job.DeepCopy()
		job.Name += "-" + strings.ToLower(rand.Text()[:8]) // another for each try: a reply may have been lost
		job.Spec.Parallelism, job.Spec.Completions = new(int32(0)), new(int32(1))
		job.Spec.ActiveDeadlineSeconds, job.Spec.TTLSecondsAfterFinished = new(int64(deadlineTime.Seconds())), new(int32(0))
		made, err = e.jobs.Create(ctx, job, meta.CreateOptions{FieldManager: FieldManager})
		if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
			e.made = append(e.made, job.Name)
		}
		return err
	})
	return made, err
}

// sweep deletes all Jobs but the owners. Those that this user may not delete end by themselves.
func (e *expiry) sweep(ctx context.Context, owners []meta.OwnerReference) (problems error) {
	if e == nil {
		return nil
	}
	e.made = slices.DeleteFunc(e.made, func(name string) bool {
		if len(owners) > 0 && owners[0].Name == name || problems != nil {
			return false
		}
		err := Retry(ctx, func(ctx context.Context) error {
			return e.jobs.Delete(ctx, name, meta.DeleteOptions{PropagationPolicy: new(meta.DeletePropagationBackground)})
		})
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
			problems = fmt.Errorf("delete Job %s, which also ends by itself: %w", name, err)
		}
		return problems == nil
	})
	return problems
}

// ErrLapsed means that a living run did not renew its Lease before the Deadline.
var ErrLapsed = errors.New("the deadline Job of this run expired, so the cluster deleted the copy and the load")

// Lapsed wraps ErrLapsed if the deadline of the Lease has passed; else it is nil.
func (l *Lease) Lapsed() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if errors.Is(l.lost, ErrLapsed) {
		return l.lost
	}
	if l.owner.owners == nil || l.owner.age() < deadlineTime-time.Second { // the cluster counts whole seconds
		return nil
	}
	return fmt.Errorf("%w: the run could not reach the API server for over %v. This machine may have slept, or lost its connection. "+
		"Run the command again; with --guard=false the cluster waits for ever", ErrLapsed, deadlineTime-2*leaseTime/3)
}

// AwaitLapse says why once the cluster has deleted the Lease at its deadline, or returns nil once ctx is done.
func (l *Lease) AwaitLapse(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-l.done:
		if lost := l.Lost(); errors.Is(lost, ErrLapsed) {
			return lost
		}
		<-ctx.Done()
	}
	return nil
}

// Owner makes an object go when the Lease goes.
func (l *Lease) Owner() meta.OwnerReference {
	l.mu.Lock()
	defer l.mu.Unlock()
	return meta.OwnerReference{APIVersion: "coordination.k8s.io/v1", Kind: "Lease", Name: l.name, UID: l.uid}
}

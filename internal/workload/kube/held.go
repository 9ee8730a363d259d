package kube

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// held is a workload object that a run may change while the run holds the object's Lease. The run restores the object
// at the end.
type held struct {
	client  *kubernetes.Client
	target  deployed.Target
	objects objects.Store
	options Options
	run     string
	lease   *kubernetes.Lease
	watch   *watch
	// CopyUID is the copy that this run has created; "" before that.
	CopyUID types.UID
	// deleted: that copy is gone already.
	deleted bool
	// reserve takes the Lease for a run's trials.
	reserve Acquirer
}

func heldOf(c *kubernetes.Client, t deployed.Target, options Options) held {
	return held{
		client: c, target: t, objects: t.Store(c), options: options, run: rand.Text()[:12], reserve: kubernetes.Acquire,
	}
}

func (k *held) Run() string { return k.run }

// Target returns the object under test.
func (k *held) Target() deployed.Target { return k.target }

// Acquirer is a function that takes a Lease, such as kubernetes.Acquire or kubernetes.Inherit.
type Acquirer func(
	ctx context.Context, c *kubernetes.Client, namespace, name, run string, waiting func(kubernetes.Holder),
) (*kubernetes.Lease, error)

func (k *held) acquire(ctx context.Context, by Acquirer) (err error) {
	k.lease, err = by(ctx, k.client, k.target.Namespace, k.target.Lease(), k.run, func(h kubernetes.Holder) {
		k.Say(fmt.Sprintf("%s: %s holds the lease; waiting to see whether it is alive", k.target, h))
	})
	return err
}

// Explained returns the cause of err. If the Lease has lapsed, the cluster has taken this run for dead, and Explained
// returns the error about the lapse. Otherwise it returns err, which may be nil.
func (k *held) Explained(err error) error {
	if err == nil || k.lease == nil {
		return err
	}
	return cmp.Or(k.lease.Lapsed(), err)
}

// AwaitLapse blocks until the run's Lease lapses or ctx is done, and returns an error if the Lease has lapsed. Without
// this check, a run that wakes up from a suspension would wait for Pods that the cluster has removed.
func (k *held) AwaitLapse(ctx context.Context) error { return k.lease.AwaitLapse(ctx) }

// Say passes a message for the user to Options.Notice, if that is set.
func (k *held) Say(text string) {
	if k.options.Notice != nil {
		k.options.Notice(text)
	}
}

// Patiently calls do with Options.Patience as the time limit. If the Lease is lost, Patiently returns the error about
// the loss and does not call do.
func (k *held) Patiently(ctx context.Context, do func(context.Context) error) error {
	if k.lease != nil && k.lease.Lost() != nil {
		return k.lease.Lost()
	}
	if k.options.Patience <= 0 {
		return do(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, k.options.Patience)
	defer cancel()
	return do(ctx)
}

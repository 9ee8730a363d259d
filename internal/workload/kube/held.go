package kube

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// held is an object that a run may change while it holds its Lease, and that it restores.
type held struct {
	client  *kubernetes.Client
	target  Target
	objects objects.Store
	options Options
	run     string
	lease   *kubernetes.Lease
	watch   *watch
	// made is the copy that this run has created; "" before that.
	made types.UID
	// deleted: that copy is gone already.
	deleted bool
	// reserve takes the Lease for a run's trials.
	reserve acquirer
}

func heldOf(c *kubernetes.Client, t Target, options Options) held {
	return held{client: c, target: t, objects: t.Store(c), options: options, run: rand.Text()[:12], reserve: kubernetes.Acquire}
}

func (k *held) Run() string { return k.run }

// Target is the object under test.
func (k *held) Target() Target { return k.target }

// acquirer is kubernetes.Acquire or Inherit.
type acquirer func(ctx context.Context, c *kubernetes.Client, namespace, name, run string, waiting func(kubernetes.Holder)) (*kubernetes.Lease, error)

func (k *held) acquire(ctx context.Context, by acquirer) (err error) {
	k.lease, err = by(ctx, k.client, k.target.Namespace, k.target.Lease(), k.run, func(h kubernetes.Holder) {
		k.say(fmt.Sprintf("%s: %s holds the lease; waiting to see whether it is alive", k.target, h))
	})
	return err
}

// Explained is err, unless the cluster has taken this run for dead, which is then the cause.
func (k *held) Explained(err error) error {
	if err == nil || k.lease == nil {
		return err
	}
	return cmp.Or(k.lease.Lapsed(), err)
}

// AwaitLapse is an alarm: without it, a run that wakes up would wait for Pods that the cluster has removed.
func (k *held) AwaitLapse(ctx context.Context) error { return k.lease.AwaitLapse(ctx) }

func (k *held) say(text string) {
	if k.options.Notice != nil {
		k.options.Notice(text)
	}
}

// patiently limits do to Options.Patience. Once the Lease is lost it does nothing.
func (k *held) patiently(ctx context.Context, do func(context.Context) error) error {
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

package kube

import (
	"context"

	"github.com/plimsoll/plimsoll/trial"
)

// These pass a call on to the Subject, for callers that hold only a Kube.

func (k *Kube) FollowAdvice(all []trial.RuntimeAdvice) { k.Subject.(*Copy).FollowAdvice(all) }

func (k *Kube) SeePeers(watch PeerWatch) {
	if c, ok := k.Subject.(*Copy); ok {
		c.SeePeers(watch)
	}
}

func (k *Kube) ReleaseAutoscalers(ctx context.Context) error {
	return k.Subject.(*Live).ReleaseAutoscalers(ctx)
}

func (k *Kube) PatchAutoscalers(ctx context.Context, all []AutoscalerPatch) error {
	return k.Subject.(*Live).PatchAutoscalers(ctx, all)
}

package kube

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// OnFargate is true if the template or a Pod of the user's own object shows it. The Pods of a CronJob are those of its
// last run.
func (k *deployed) OnFargate(ctx context.Context) bool {
	pods, _ := k.livePods(ctx) // then only the template can tell
	return onFargate(k.Template(), pods)
}

// OnFargate is true if its template or one of its Pods shows it.
func (p Present) OnFargate() bool { return onFargate(p.Template, p.Pods) }

func onFargate(t core.PodTemplateSpec, pods []*core.Pod) bool {
	return kubernetes.OnFargate(t.ObjectMeta, t.Spec) ||
		slices.ContainsFunc(pods, func(p *core.Pod) bool { return kubernetes.OnFargate(p.ObjectMeta, p.Spec) })
}

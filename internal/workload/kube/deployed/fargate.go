package deployed

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// OnFargate reports whether the workload's Pod template or one of its Pods shows that it runs on AWS Fargate. For a
// CronJob, the Pods of the last run count.
func (r *Reader) OnFargate(ctx context.Context) bool {
	pods, _ := r.LivePods(ctx) // then only the template can tell
	return onFargate(r.Template(), pods)
}

// OnFargate reports whether the workload's Pod template or one of its Pods shows that it runs on AWS Fargate.
func (p Present) OnFargate() bool { return onFargate(p.Template, p.Pods) }

func onFargate(t core.PodTemplateSpec, pods []*core.Pod) bool {
	return kubernetes.OnFargate(t.ObjectMeta, t.Spec) ||
		slices.ContainsFunc(pods, func(p *core.Pod) bool { return kubernetes.OnFargate(p.ObjectMeta, p.Spec) })
}

package kube

import (
	"context"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// endAtOnce takes preStop and the grace period from the Pod of a copy, which has no users to drain. With 0 seconds the Pod would
// be gone from the API while it still ran beside the next one.
func endAtOnce(manifest objects.Object) {
	pod, _ := objects.Path{"spec", "template", "spec"}.At(manifest.Object).(map[string]any)
	if pod == nil {
		return
	}
	pod["terminationGracePeriodSeconds"] = int64(1)
	for _, c := range containersIn(pod) {
		if hooks, ok := c["lifecycle"].(map[string]any); ok {
			delete(hooks, "preStop")
		}
	}
}

// hasten lets the kubelet ask the readiness probes of starting Pods about once a second, until ctx is done: it asks whenever a
// Pod changes. The probes stay the workload's own, with their delays and timeouts.
func (k *Copy) hasten(ctx context.Context) {
	for n, pause := 1, time.Second; (scene{}).wait(ctx, pause) == nil; n++ {
		now := k.watch.now()
		for _, p := range now.pods {
			if !awaitsProbe(p) {
				continue
			}
			pause = max(time.Second, time.Since(now.started[p.UID])/10) // a long start is not disturbed
			patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"plimsoll.dev/probe":"%d"}}}`, n)
			_, err := k.client.Typed.CoreV1().Pods(p.Namespace).Patch(ctx, p.Name, types.MergePatchType, patch, meta.PatchOptions{FieldManager: kubernetes.FieldManager})
			if apierrors.IsForbidden(err) {
				return // the probe's own period will do
			}
		}
	}
}

// awaitsProbe is true if a container has started and only its readiness probe, which is asked less than once a second, has not passed.
// A probe that has to pass several times in a row means a span of time, and is not hastened.
func awaitsProbe(p *core.Pod) bool {
	all := kubernetes.LongRunning(p.Spec)
	repeated := slices.ContainsFunc(all, func(c core.Container) bool { return c.ReadinessProbe != nil && c.ReadinessProbe.SuccessThreshold > 1 })
	return !repeated && p.DeletionTimestamp == nil && created(p) && slices.ContainsFunc(all, func(c core.Container) bool {
		s := statusOf(p, c.Name)
		return c.ReadinessProbe != nil && c.ReadinessProbe.PeriodSeconds > 1 && s.Started != nil && *s.Started && !s.Ready
	})
}

package copies

import (
	"context"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// endAtOnce removes the preStop hooks from the Pod template of a copy, and cuts its grace period to one second, because
// a copy has no users to drain. With 0 seconds the Pod would be gone from the API while it still ran beside the next
// Pod.
func endAtOnce(manifest objects.Object) {
	pod := podSpecOf(manifest)
	if pod == nil {
		return
	}
	pod["terminationGracePeriodSeconds"] = int64(1)
	for _, c := range objects.ContainersAt(pod) {
		unstructured.RemoveNestedField(c, "lifecycle", "preStop")
	}
}

// speedUpProbes makes the kubelet run the readiness probes of starting Pods about once a second, until ctx is done. It
// changes an annotation of each such Pod, because the kubelet probes whenever a Pod changes. The probes themselves keep
// their delays and timeouts.
func (k *Copy) speedUpProbes(ctx context.Context) {
	pause := time.Second
	for n := 1; sleep.For(ctx, pause); n++ {
		now := k.Watched()
		for _, p := range now.Pods {
			if !awaitsProbe(p) {
				continue
			}
			pause = max(time.Second, time.Since(now.Started[p.UID])/10) // a long start is not disturbed
			patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"plimsoll.dev/probe":"%d"}}}`, n)
			options := meta.PatchOptions{FieldManager: kubernetes.FieldManager}
			api := k.Client().Typed.CoreV1().Pods(p.Namespace)
			_, err := api.Patch(ctx, p.Name, types.MergePatchType, patch, options)
			if apierrors.IsForbidden(err) {
				return // the probe's own period will do
			}
		}
	}
}

// awaitsProbe reports whether a container of the Pod has started and waits only for a readiness probe whose period is
// above one second. It returns false if a probe of the Pod has to pass several times in a row, because such a probe
// stands for a span of time, which must not be cut short.
func awaitsProbe(p *core.Pod) bool {
	all := kubernetes.LongRunning(p.Spec)
	repeated := slices.ContainsFunc(all, func(c core.Container) bool {
		return c.ReadinessProbe != nil && c.ReadinessProbe.SuccessThreshold > 1
	})
	if repeated || p.DeletionTimestamp != nil || !kube.ContainersCreated(p) {
		return false
	}
	return slices.ContainsFunc(all, func(c core.Container) bool {
		s := deployed.ContainerStatus(p, c.Name)
		hasSlowProbe := c.ReadinessProbe != nil && c.ReadinessProbe.PeriodSeconds > 1
		return hasSlowProbe && s.Started != nil && *s.Started && !s.Ready
	})
}

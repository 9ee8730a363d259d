package kube

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resources "k8s.io/component-helpers/resource"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/trial"
)

// WithinQuotas refuses a ResourceQuota that has no room for all copies at today's values, and for loadPods. Otherwise it returns for each
// copy how far its limits may go if all share the room that is left. A quota with scopes, or one that can't be read, is left to the cluster.
func (a *Application) WithinQuotas(ctx context.Context, loadPods int) ([][]trial.Range, error) {
	entry, ranges := a.copies[0], make([][]trial.Range, len(a.copies))
	list, err := objects.ListAll(ctx, entry.client.Typed.CoreV1().ResourceQuotas(entry.target.Namespace).List)
	if err != nil || len(list.Items) == 0 {
		return ranges, nil
	}
	needs, today := a.needs(ctx, loadPods)
	for _, q := range list.Items {
		if len(q.Spec.Scopes) > 0 || q.Spec.ScopeSelector != nil {
			continue
		}
		var lacking []string
		for _, name := range slices.Sorted(maps.Keys(q.Status.Hard)) {
			need, free := needs[name], q.Status.Hard[name].DeepCopy()
			if free.Sub(q.Status.Used[name]); need.Sign() > 0 && need.Cmp(free) > 0 {
				lacking = append(lacking, fmt.Sprintf("\n  %s: the run needs %s, and %s is free", name, &need, &free))
			}
			switch free.Sub(need); name {
			case core.ResourceLimitsCPU:
				a.share(ranges, today, trial.CPU, free.MilliValue())
			case core.ResourceLimitsMemory:
				a.share(ranges, today, trial.Memory, free.Value())
			}
		}
		if len(lacking) > 0 {
			return nil, fmt.Errorf("nothing was made: ResourceQuota %s has no room for the copies and the load%s\n"+
				"  Raise it, or choose fewer workloads with -l. If a run was killed just now, \"plimsoll restore\" frees its room",
				q.Name, strings.Join(lacking, ""))
		}
	}
	return ranges, nil
}

// needs is what the run takes, by the names that quotas have. today are the settings of each copy, with the defaults of the namespace.
func (a *Application) needs(ctx context.Context, loadPods int) (sum core.ResourceList, today []trial.Settings) {
	sum = core.ResourceList{}
	add := func(amounts core.ResourceList, prefixes ...core.ResourceName) {
		for name, amount := range amounts {
			for _, prefix := range prefixes {
				sum = added(sum, core.ResourceList{prefix + name: amount}, prefix+name)
			}
		}
	}
	add(a.copies[0].options.OtherPods, "limits.", "requests.", "")
	pods, services := loadPods, len(a.twins)
	for _, k := range a.copies {
		pod := &core.Pod{Spec: k.Pod().Spec}
		if live := k.LivePod(ctx); live != nil && len(k.patched) == 0 { // it has what webhooks add
			pod.Spec = live.Spec
		}
		pod.Spec, today = withSidecars(pod.Spec, pod.Spec, k.sidecars), append(today, SettingsIn(pod.Spec))
		for range k.file.Workload.Replicas {
			add(resources.PodLimits(pod, resources.PodResourcesOptions{}), "limits.")
			add(resources.PodRequests(pod, resources.PodResourcesOptions{}), "requests.", "")
			pods++
		}
		if k.service != "" {
			services++
		}
	}
	count := func(n int) resource.Quantity { return *resource.NewQuantity(int64(n), resource.DecimalSI) }
	add(core.ResourceList{"pods": count(pods), "services": count(services), "deployments.apps": count(len(a.copies)),
		"jobs.batch": count(len(a.copies) + loadPods)}, "count/", "")
	return sum, today
}

// share lets each tuned container of each Pod have an equal part of spare on top of today's limit.
func (a *Application) share(ranges [][]trial.Range, today []trial.Settings, r trial.Resource, spare int64) {
	containers := 0
	for _, k := range a.copies {
		containers += k.file.Workload.Replicas * len(k.file.Workload.Containers)
	}
	for i, k := range a.copies {
		for _, c := range k.file.Workload.Containers {
			most := today[i].Limit(trial.Limit{Container: c.Name, Resource: r}) + spare/int64(containers)
			ranges[i] = append(ranges[i], trial.Range{Container: c.Name, Resource: r, Max: most, Spare: true})
		}
	}
}

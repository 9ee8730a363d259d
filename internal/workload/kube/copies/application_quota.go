package copies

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
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// WithinQuotas returns, for each copy, how high its limits may go if all copies share the room that the ResourceQuotas
// leave. It fails if a quota has no room for all copies at today's values plus loadPods Pods for the load. A quota that
// has scopes, or that can't be read, is left for the cluster to enforce.
func (a *Application) WithinQuotas(ctx context.Context, loadPods int) ([][]trial.Range, error) {
	entry := a.copies[0]
	ranges := make([][]trial.Range, len(a.copies))
	list, err := objects.ListAll(ctx, entry.Client().Typed.CoreV1().ResourceQuotas(entry.Target().Namespace).List)
	if err != nil || len(list.Items) == 0 {
		return ranges, nil
	}
	needs, today := a.quotaNeeds(ctx, loadPods)
	for _, q := range list.Items {
		if len(q.Spec.Scopes) > 0 || q.Spec.ScopeSelector != nil {
			continue
		}
		var lacking []string
		for _, name := range slices.Sorted(maps.Keys(q.Status.Hard)) {
			need := needs[name]
			free := q.Status.Hard[name]
			if free.Sub(q.Status.Used[name]); need.Sign() > 0 && need.Cmp(free) > 0 {
				lacking = append(lacking, fmt.Sprintf("\n  %s: the run needs %s, and %s is free", name, &need, &free))
			}
			switch free.Sub(need); name {
			case core.ResourceLimitsCPU:
				a.shareSpare(ranges, today, trial.CPU, free.MilliValue())
			case core.ResourceLimitsMemory:
				a.shareSpare(ranges, today, trial.Memory, free.Value())
			}
		}
		if len(lacking) > 0 {
			return nil, fmt.Errorf("nothing was made: ResourceQuota %s has no room for the copies and the load%s\n"+
				"  Raise it, or choose fewer workloads with -l. "+
				"If a run was killed just now, \"plimsoll restore\" frees its room",
				q.Name, strings.Join(lacking, ""))
		}
	}
	return ranges, nil
}

// quotaNeeds returns the sum of all that the run takes from a quota, keyed by the resource names of ResourceQuotas.
// today holds the current settings of each copy, including the defaults of the namespace.
func (a *Application) quotaNeeds(ctx context.Context, loadPods int) (sum core.ResourceList, today []trial.Settings) {
	sum = core.ResourceList{}
	add := func(amounts core.ResourceList, prefixes ...core.ResourceName) {
		for name, amount := range amounts {
			for _, prefix := range prefixes {
				sum = addResources(sum, core.ResourceList{prefix + name: amount}, prefix+name)
			}
		}
	}
	add(a.copies[0].OtherPods(), "limits.", "requests.", "")
	pods := loadPods
	services := len(a.twins)
	for _, k := range a.copies {
		pod := &core.Pod{Spec: k.Pod().Spec}
		if live := k.LivePod(ctx); live != nil && len(k.patchLines) == 0 { // it has what webhooks add
			pod.Spec = live.Spec
		}
		today = append(today, deployed.SettingsIn(pod.Spec))
		pod.Spec = withSidecars(pod.Spec, pod.Spec, k.sidecars)
		for range k.File().Workload.Replicas {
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

// shareSpare appends to ranges an upper bound on resource r for each container of each copy: today's limit plus an
// equal share of spare, which is divided among the containers of all Pods.
func (a *Application) shareSpare(ranges [][]trial.Range, today []trial.Settings, r trial.Resource, spare int64) {
	containers := lists.Sum(a.copies, func(k *Copy) int {
		return k.File().Workload.Replicas * len(k.File().Workload.Containers)
	})
	for i, k := range a.copies {
		for _, c := range k.File().Workload.Containers {
			most := today[i].Limit(trial.Limit{Container: c.Name, Resource: r}) + spare/int64(containers)
			ranges[i] = append(ranges[i], trial.Range{Container: c.Name, Resource: r, Max: most, Spare: true})
		}
	}
}

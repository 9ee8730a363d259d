package kube

import (
	"context"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Ranges returns the bounds that the cluster puts on the resources of the containers. The bounds come from the
// Pod-level limits, LimitRanges, ResourceQuotas and the largest node. Objects that this user may not read are left out;
// the API server still refuses values that exceed their bounds.
func (k *Kube) Ranges(ctx context.Context) []trial.Range {
	t := k.Template()
	tuned := lists.Count(k.File().Workload.Containers, func(c scenarios.Container) bool { return c.Tune })
	all := deployed.RangesWithinPod(t.Spec, int64(tuned))
	if list, err := objects.ListAll(ctx, k.client.Typed.CoreV1().LimitRanges(k.target.Namespace).List); err == nil {
		for _, l := range list.Items {
			for _, item := range l.Spec.Limits {
				if item.Type == core.LimitTypeContainer {
					all = append(all, rangesOf(item)...)
				}
			}
		}
	}
	if list, err := objects.ListAll(ctx, k.client.Typed.CoreV1().Nodes().List); err == nil {
		all = append(all, largestNode(list.Items)...)
	}
	if list, err := objects.ListAll(ctx, k.client.Typed.CoreV1().ResourceQuotas(k.target.Namespace).List); err == nil {
		for _, q := range list.Items {
			all = append(all, k.underQuota(q)...)
		}
	}
	return all
}

// rangesOf returns the bounds that an item of a LimitRange sets, with CPU in millicores and memory in bytes.
func rangesOf(item core.LimitRangeItem) []trial.Range {
	return []trial.Range{
		{Resource: trial.CPU, Min: item.Min.Cpu().MilliValue(), Max: item.Max.Cpu().MilliValue(),
			MaxRatio: item.MaxLimitRequestRatio.Cpu().AsApproximateFloat64()},
		{Resource: trial.Memory, Min: item.Min.Memory().Value(), Max: item.Max.Memory().Value(),
			MaxRatio: item.MaxLimitRequestRatio.Memory().AsApproximateFloat64()},
	}
}

func largestNode(nodes []core.Node) []trial.Range {
	cpu := trial.Range{Resource: trial.CPU, Spare: true}
	memory := trial.Range{Resource: trial.Memory, Spare: true}
	for _, n := range nodes {
		cpu.Max = max(cpu.Max, n.Status.Allocatable.Cpu().MilliValue())
		memory.Max = max(memory.Max, n.Status.Allocatable.Memory().Value())
	}
	return []trial.Range{cpu, memory}
}

// underQuota returns the largest limits that the ResourceQuota q allows for the tuned containers. The room that q
// leaves for each Pod is divided evenly among these containers. For a quota with scopes underQuota returns nil, because
// such a quota may not count these Pods.
func (k *Kube) underQuota(q core.ResourceQuota) []trial.Range {
	w := k.File().Workload
	o := k.options
	if len(q.Spec.Scopes) > 0 || q.Spec.ScopeSelector != nil {
		return nil
	}
	var all []trial.Range
	for _, of := range []struct {
		name  core.ResourceName
		own   resource.Quantity
		r     trial.Resource
		value func(resource.Quantity) int64
		limit func(scenarios.Resources) int64
	}{
		{core.ResourceLimitsCPU, o.OtherPods[core.ResourceCPU], trial.CPU,
			func(q resource.Quantity) int64 { return q.MilliValue() },
			func(r scenarios.Resources) int64 { return int64(r.CPULimit) }},
		{core.ResourceLimitsMemory, o.OtherPods[core.ResourceMemory], trial.Memory,
			func(q resource.Quantity) int64 { return q.Value() },
			func(r scenarios.Resources) int64 { return int64(r.MemoryLimit) }},
	} {
		hard, ok := q.Status.Hard[of.name]
		if !ok {
			continue
		}
		var pod, tuned int64
		for _, c := range w.Containers {
			pod += of.limit(c.Resources)
			if c.Tune {
				tuned++
			}
		}
		more := k.subject.RoomInQuota(of.value(hard)-of.value(q.Status.Used[of.name])-of.value(of.own), pod)
		for _, c := range w.Containers {
			if most := of.limit(c.Resources) + more/max(tuned, 1); c.Tune && most > 0 {
				all = append(all, trial.Range{Container: c.Name, Resource: of.r, Max: most, Spare: true, Required: true})
			}
		}
	}
	return all
}

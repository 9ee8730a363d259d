package kube

import (
	"context"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/trial"
)

// Age is for how long the user's own object has existed; 0 if it does not say.
func (k *deployed) Age() time.Duration { return since(k.live.GetCreationTimestamp()) }

func since(t meta.Time) time.Duration {
	if t.IsZero() {
		return 0
	}
	return time.Since(t.Time)
}

// LiveUse is what the Pods of the user's own object use now, with the ages of their containers, and their OOM kills. It lacks the usage of
// those that the metrics API has not seen yet. It has their memory limits too.
func (k *deployed) LiveUse(ctx context.Context) (all []trial.LiveUse, err error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return nil, err
	}
	for _, pod := range pods {
		all = append(all, oomKills(pod)...)
		for _, c := range kubernetes.LongRunning(pod.Spec) {
			all = append(all, memoryUse(pod, c.Name, trial.LiveLimit, memoryLimit(pod, c.Name)))
		}
	}
	list, err := k.cluster.Metrics.MetricsV1beta1().PodMetricses(k.original.Namespace).List(ctx, meta.ListOptions{})
	if err != nil {
		return all, fmt.Errorf("read the metrics API: %w", err)
	}
	for _, m := range list.Items {
		if at := slices.IndexFunc(pods, func(p *core.Pod) bool { return p.Name == m.Name }); at >= 0 {
			for _, c := range m.Containers {
				memory := memoryUse(pods[at], c.Name, trial.LiveUsage, max(int64(kubernetes.Memory(c.Usage)), 1))
				cpu := memory
				cpu.Resource, cpu.Amount = trial.CPU, max(int64(kubernetes.CPU(c.Usage)), 1)
				all = append(all, cpu, memory)
			}
		}
	}
	return all, nil
}

// memoryUse covers the time since the container started.
func memoryUse(pod *core.Pod, container string, kind trial.LiveKind, amount int64) trial.LiveUse {
	use := trial.LiveUse{Limit: trial.Limit{Container: container, Resource: trial.Memory}, Kind: kind, Amount: amount, Source: livePod(pod)}
	if running := statusOf(pod, container).State.Running; running != nil {
		use.Covers = since(running.StartedAt)
	}
	return use
}

func livePod(pod *core.Pod) string { return "live Pod " + pod.Name }

// memoryLimit is 0 if neither the container nor its Pod has one.
func memoryLimit(pod *core.Pod, container string) int64 {
	if c, found := containerOf(pod.Spec, container); found {
		return int64(Inherited(pod.Spec, c).MemoryLimit)
	}
	return 0
}

// oomKills has the containers whose last end was one. Without a limit it was the node that ran out, and the amount is 0.
func oomKills(pod *core.Pod) (all []trial.LiveUse) {
	for _, s := range kubernetes.ContainerStatuses(pod) {
		if slices.ContainsFunc([]*core.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated},
			func(t *core.ContainerStateTerminated) bool { return t != nil && t.Reason == "OOMKilled" }) {
			all = append(all, memoryUse(pod, s.Name, trial.LiveKilled, memoryLimit(pod, s.Name)))
		}
	}
	return all
}

// Configured are the sizes of the caches and the tmpfs in the settings of the user's own Pods. No Secret is read.
func (k *deployed) Configured(ctx context.Context) (all []trial.LiveUse) {
	spec := k.Template().Spec
	for _, c := range k.settingSources(ctx, false).of(spec).longRunning() {
		p := programOf(c.Container)
		if p.Command, p.Files = []string{c.line}, c.configMaps; k.original.Ends() {
			p.Image = "" // a Job has the image of a database for its client
		}
		for _, s := range c.settings {
			if s.variable {
				p.Env[s.name] = s.value
			}
		}
		for _, v := range spec.Volumes {
			writes := slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool { return m.Name == v.Name && !m.ReadOnly })
			if dir := v.EmptyDir; writes && dir != nil && dir.Medium == core.StorageMediumMemory && dir.SizeLimit != nil {
				p.Tmpfs += dir.SizeLimit.Value()
			}
		}
		all = append(all, p.Configured(c.Name)...)
	}
	return all
}

package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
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

// LiveUse is what the Pods of the user's own object use now, with the ages of their containers, their memory
// limits, OOM kills and evictions. It lacks the usage of those that the metrics API has not seen yet.
func (k *deployed) LiveUse(ctx context.Context) (all []trial.LiveUse, err error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return nil, err
	}
	all = k.statusOfPods(pods)
	list, err := kubernetes.Paged(ctx, k.cluster.Metrics.MetricsV1beta1().PodMetricses(k.original.Namespace).List, "")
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

// statusOfPods has their memory limits, OOM kills and evictions.
func (k *deployed) statusOfPods(pods []*core.Pod) (all []trial.LiveUse) {
	for _, pod := range pods {
		all = append(all, k.oomKills(pod)...)
		all = append(all, evictions(pod)...)
		if pod.Status.Phase == core.PodFailed { // its limits are not today's
			continue
		}
		for _, c := range kubernetes.LongRunning(pod.Spec) {
			all = append(all, memoryUse(pod, c.Name, trial.LiveLimit, memoryLimit(pod, c.Name)))
		}
	}
	return all
}

// memoryUse covers the time since the container started.
func memoryUse(pod *core.Pod, container string, kind trial.LiveKind, amount int64) trial.LiveUse {
	return trial.LiveUse{
		Limit: trial.Limit{Container: container, Resource: trial.Memory},
		Kind:  kind, Amount: amount, Source: livePod(pod), Covers: ageOf(pod, container),
	}
}

// ageOf is 0 unless the container runs.
func ageOf(pod *core.Pod, container string) time.Duration {
	if running := statusOf(pod, container).State.Running; running != nil {
		return since(running.StartedAt)
	}
	return 0
}

func livePod(pod *core.Pod) string { return "live Pod " + pod.Name }

// memoryLimit is the one in force, which differs from the spec while a resize is pending. It is 0 if neither the
// container nor its Pod has one.
func memoryLimit(pod *core.Pod, container string) int64 {
	if inForce := statusOf(pod, container).Resources; inForce != nil && !inForce.Limits.Memory().IsZero() {
		return inForce.Limits.Memory().Value()
	}
	return specifiedLimit(pod.Spec, container)
}

func specifiedLimit(spec core.PodSpec, container string) int64 {
	if c, found := containerOf(spec, container); found {
		return int64(Inherited(spec, c).MemoryLimit)
	}
	return 0
}

// oomKills has the containers whose last end was one. Without a limit it was the node that ran out, and the amount is 0.
func oomKills(pod *core.Pod) (all []trial.LiveUse) {
	for _, s := range kubernetes.ContainerStatuses(pod) {
		for _, end := range []*core.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			if end != nil && end.Reason == "OOMKilled" {
				kill := memoryUse(pod, s.Name, trial.LiveKilled, memoryLimit(pod, s.Name))
				kill.Ago = since(end.FinishedAt)
				all = append(all, kill)
				break
			}
		}
	}
	return all
}

// oomKills blames the template's limit if the Pod has been given more in place. The Pod does not say when that was,
// and a kill is the usual reason. Any other Pod got its limit when it was admitted.
func (k *deployed) oomKills(pod *core.Pod) []trial.LiveUse {
	kills := oomKills(pod)
	for i, kill := range kills {
		first := specifiedLimit(k.Template().Spec, kill.Container)
		if pod.Generation > 1 && first > 0 && first < kill.Amount {
			kills[i].Amount = first
		}
	}
	return kills
}

// evictions has the containers for whose memory a node evicted the Pod. If the node did not say how much one used, its
// request stands in: it has used more.
func evictions(pod *core.Pod) (all []trial.LiveUse) {
	for _, e := range kubernetes.MemoryEvictions(pod) {
		c, _ := containerOf(pod.Spec, e.Container)
		used := cmp.Or(e.Used, c.Resources.Requests.Memory().Value())
		eviction := memoryUse(pod, e.Container, trial.LiveEvicted, used)
		eviction.Ago = since(meta.NewTime(e.At))
		all = append(all, eviction)
	}
	return all
}

// justKilled is longer than the kubelet waits before it starts a container again.
const justKilled = 10 * time.Minute

// KeepsBeingKilled is true if OOM kills explain why live Pods are not Ready, or may not be in a moment.
func (k *deployed) KeepsBeingKilled(ctx context.Context) (killed bool, err error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return false, err
	}
	for _, pod := range pods {
		lately := slices.ContainsFunc(oomKills(pod), func(kill trial.LiveUse) bool {
			return kill.Amount > 0 && kill.Ago < justKilled && k.tunes(kill.Container)
		})
		if !lately && ReadySince(pod).IsZero() && !kubernetes.Leaving(pod) {
			return false, nil
		}
		killed = killed || lately
	}
	return killed, nil
}

func (k *deployed) tunes(container string) bool {
	return slices.ContainsFunc(k.file.Workload.Containers, func(c scenarios.Container) bool {
		return c.Name == container && c.Tune
	})
}

// Configured are the sizes of the caches and the tmpfs in the settings of the user's own Pods. No Secret is read.
func (k *deployed) Configured(ctx context.Context) []trial.LiveUse {
	return k.configuredBy(k.settingSources(ctx, false))
}

func (k *deployed) configuredBy(sources settingSources) (all []trial.LiveUse) {
	spec := k.Template().Spec
	for _, c := range sources.of(spec).longRunning() {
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

package deployed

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

// Age returns how long the workload has existed, or 0 if it has no creation time.
func (r *Reader) Age() time.Duration { return timeSince(r.Initial.GetCreationTimestamp()) }

// timeSince returns the time that has passed since t, or 0 if t is not set.
func timeSince(t meta.Time) time.Duration {
	if t.IsZero() {
		return 0
	}
	return time.Since(t.Time)
}

// LiveUse returns the CPU and memory that the live Pods use now, with the ages of their containers, their memory
// limits, their OOM kills and their evictions. The usage of a Pod is missing if the metrics API has not seen that Pod
// yet.
func (r *Reader) LiveUse(ctx context.Context) (all []trial.LiveUse, err error) {
	pods, err := r.LivePods(ctx)
	if err != nil {
		return nil, err
	}
	all = r.statusOfPods(pods)
	list, err := r.cluster.PodMetrics(ctx, r.original.Namespace)
	if err != nil {
		return all, fmt.Errorf("read the metrics API: %w", err)
	}
	for _, m := range list.Items {
		if at := slices.IndexFunc(pods, func(p *core.Pod) bool { return p.Name == m.Name }); at >= 0 {
			for _, c := range m.Containers {
				memory := memoryUse(pods[at], c.Name, trial.LiveUsage, max(int64(kubernetes.Memory(c.Usage)), 1))
				cpu := memory
				cpu.Resource = trial.CPU
				cpu.Amount = max(int64(kubernetes.CPU(c.Usage)), 1)
				all = append(all, cpu, memory)
			}
		}
	}
	return all, nil
}

// statusOfPods returns the memory limits, OOM kills and evictions that the Pods show.
func (r *Reader) statusOfPods(pods []*core.Pod) (all []trial.LiveUse) {
	for _, pod := range pods {
		all = append(all, r.oomKillsWithLimits(pod)...)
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

// memoryUse returns a LiveUse of the given kind for the memory of a live container, with amount in bytes. Its Covers
// field is the time since the container started.
func memoryUse(pod *core.Pod, container string, kind trial.LiveKind, amount int64) trial.LiveUse {
	return trial.LiveUse{
		Limit: trial.Limit{Container: container, Resource: trial.Memory},
		Kind:  kind, Amount: amount, Source: livePodName(pod), Covers: containerAge(pod, container),
	}
}

// containerAge returns how long the container has been running, or 0 if it does not run.
func containerAge(pod *core.Pod, container string) time.Duration {
	if running := ContainerStatus(pod, container).State.Running; running != nil {
		return timeSince(running.StartedAt)
	}
	return 0
}

// livePodName returns the name by which messages and LiveUse.Source refer to a live Pod.
func livePodName(pod *core.Pod) string { return "live Pod " + pod.Name }

// memoryLimit returns the container's memory limit that is in force, in bytes, which differs from the spec while a
// resize is pending. It returns 0 if neither the container nor its Pod has a limit.
func memoryLimit(pod *core.Pod, container string) int64 {
	if inForce := ContainerStatus(pod, container).Resources; inForce != nil && !inForce.Limits.Memory().IsZero() {
		return inForce.Limits.Memory().Value()
	}
	return specifiedLimit(pod.Spec, container)
}

// specifiedLimit returns the memory limit that the spec gives the container or else its Pod, in bytes, or 0 if there is
// none.
func specifiedLimit(spec core.PodSpec, container string) int64 {
	if c, found := FindContainer(spec, container); found {
		return int64(Inherited(spec, c).MemoryLimit)
	}
	return 0
}

// OOMKills returns an entry for each container of the Pod that last ended in an OOM kill, with the memory limit as its
// amount. The amount is 0 for a container without a limit: then the node ran out of memory.
func OOMKills(pod *core.Pod) (all []trial.LiveUse) {
	for _, s := range kubernetes.ContainerStatuses(pod) {
		for _, end := range []*core.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			if end != nil && end.Reason == "OOMKilled" {
				kill := memoryUse(pod, s.Name, trial.LiveKilled, memoryLimit(pod, s.Name))
				kill.Ago = timeSince(end.FinishedAt)
				all = append(all, kill)
				break
			}
		}
	}
	return all
}

// oomKillsWithLimits returns the OOM kills of the Pod, each with the limit at which it probably happened. If the Pod
// was given more memory in place, that is the limit of the Pod template: the Pod does not say when it was resized, and
// a kill is the usual reason. Any other Pod has had its limit since it was admitted.
func (r *Reader) oomKillsWithLimits(pod *core.Pod) []trial.LiveUse {
	kills := OOMKills(pod)
	for i, kill := range kills {
		first := specifiedLimit(r.Template().Spec, kill.Container)
		if pod.Generation > 1 && first > 0 && first < kill.Amount {
			kills[i].Amount = first
		}
	}
	return kills
}

// evictions returns an entry for each container whose memory made a node evict the Pod. If the node did not say how
// much the container used, the amount is the container's request, because the container used more than that.
func evictions(pod *core.Pod) (all []trial.LiveUse) {
	for _, e := range kubernetes.MemoryEvictions(pod) {
		c, _ := FindContainer(pod.Spec, e.Container)
		used := cmp.Or(e.Used, c.Resources.Requests.Memory().Value())
		eviction := memoryUse(pod, e.Container, trial.LiveEvicted, used)
		eviction.Ago = timeSince(meta.NewTime(e.At))
		all = append(all, eviction)
	}
	return all
}

// justKilled is how long an OOM kill counts as recent. It is longer than the kubelet waits before it restarts a
// container.
const justKilled = 10 * time.Minute

// KeepsBeingKilled reports whether a tuned container was recently OOM-killed at its limit, and such kills explain every
// live Pod that is not Ready. The Pods may all be Ready between two kills.
func (r *Reader) KeepsBeingKilled(ctx context.Context) (killed bool, err error) {
	pods, err := r.LivePods(ctx)
	if err != nil {
		return false, err
	}
	for _, pod := range pods {
		lately := slices.ContainsFunc(OOMKills(pod), func(kill trial.LiveUse) bool {
			return kill.Amount > 0 && kill.Ago < justKilled && r.tunes(kill.Container)
		})
		if !lately && ReadySince(pod).IsZero() && !kubernetes.Leaving(pod) {
			return false, nil
		}
		killed = killed || lately
	}
	return killed, nil
}

// tunes reports whether the scenario file tunes the container.
func (r *Reader) tunes(container string) bool {
	return slices.ContainsFunc(r.file.Workload.Containers, func(c scenarios.Container) bool {
		return c.Name == container && c.Tune
	})
}

// Configured returns the sizes of caches and tmpfs volumes that the settings of the live Pods configure. It reads no
// Secret.
func (r *Reader) Configured(ctx context.Context) []trial.LiveUse {
	return r.configuredBy(r.SettingSources(ctx, false))
}

// configuredBy returns the sizes of the caches and tmpfs volumes that the Pod's settings configure. It reads ConfigMaps
// from the given sources.
func (r *Reader) configuredBy(sources SettingSources) (all []trial.LiveUse) {
	spec := r.Template().Spec
	for _, c := range sources.Resolve(spec).longRunning() {
		p := ProgramOf(c.Container)
		p.Command = []string{c.line}
		p.Files = c.configMaps
		if r.original.Ends() {
			p.Image = "" // a Job has the image of a database for its client
		}
		for _, s := range c.settings {
			if s.variable {
				p.Env[s.name] = s.value
			}
		}
		for _, v := range spec.Volumes {
			writes := slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool {
				return m.Name == v.Name && !m.ReadOnly
			})
			dir := v.EmptyDir
			isSizedTmpfs := dir != nil && dir.Medium == core.StorageMediumMemory && dir.SizeLimit != nil
			if writes && isSizedTmpfs {
				p.Tmpfs += dir.SizeLimit.Value()
			}
		}
		all = append(all, p.Configured(c.Name)...)
	}
	return all
}

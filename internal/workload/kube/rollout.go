package kube

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// MostCrashes is the number of restarts of a container at which a Pod that is not yet Ready counts as failed.
const MostCrashes = 3

// hopeless reports whether one of the Pods has a container that is not Ready and was OOM-killed or has terminated
// twice. The trial has failed by then, and the kubelet would wait 10 and 20 seconds before the next restarts.
func hopeless(pods []*core.Pod) bool {
	for _, p := range pods {
		for _, s := range kubernetes.ContainerStatuses(p) {
			end := s.State.Terminated
			last := s.LastTerminationState.Terminated
			if s.State.Waiting != nil {
				end = last
			}
			killed := (end != nil && end.Reason == "OOMKilled") || (last != nil && last.Reason == "OOMKilled")
			if !s.Ready && (killed || s.RestartCount > 1 || (s.RestartCount == 1 && end != nil && end.ExitCode != 0)) {
				return true
			}
		}
	}
	return false
}

// ContainersCreated reports whether no container of the Pod waits for a node or an image any more. Before the Pod is
// initialized, one running container is enough, because the others wait for it.
func ContainersCreated(p *core.Pod) bool {
	some := false
	all := true
	for _, s := range kubernetes.ContainerStatuses(p) {
		waits := false
		if w := s.State.Waiting; w != nil && s.LastTerminationState.Terminated == nil {
			waits = slices.Contains(
				[]string{"ContainerCreating", "PodInitializing", "ErrImagePull", "ImagePullBackOff"}, w.Reason)
		}
		some = some || !waits
		all = all && !waits
	}
	return some && (all || kubernetes.Condition(p, core.PodInitialized, core.ConditionTrue) == nil)
}

// failing reports whether one of the Pods will not become Ready in time: a container keeps crashing, or more than limit
// has passed since the Pod started.
func failing(pods []*core.Pod, started map[types.UID]time.Time, limit time.Duration, now time.Time) bool {
	keepsCrashing := func(s core.ContainerStatus) bool { return s.RestartCount >= MostCrashes }
	return slices.ContainsFunc(pods, func(p *core.Pod) bool {
		at, hasStarted := started[p.UID]
		isLate := hasStarted && now.Sub(at) > limit
		crashes := slices.ContainsFunc(kubernetes.ContainerStatuses(p), keepsCrashing)
		return deployed.ReadySince(p).IsZero() && (isLate || crashes)
	})
}

// startup returns the longest time that one of the Pods took from the start of its first container to Ready. The times
// come from the node's clock and count whole seconds.
func startup(pods []*core.Pod) time.Duration {
	slowest := time.Duration(0)
	for _, p := range pods {
		var began time.Time
		for _, s := range kubernetes.ContainerStatuses(p) {
			if r := s.State.Running; r != nil && (began.IsZero() || r.StartedAt.Time.Before(began)) {
				began = r.StartedAt.Time
			}
		}
		for _, s := range p.Status.InitContainerStatuses {
			ended := s.State.Terminated
			if s.Name == kubernetes.FenceGate && ended != nil && ended.FinishedAt.After(began) {
				began = ended.FinishedAt.Time // the wait for the fence is no part of the start
			}
		}
		if ready := deployed.ReadySince(p); !ready.IsZero() && !began.IsZero() {
			slowest = max(slowest, ready.Sub(began))
		}
	}
	return slowest
}

// WhyPodsCannotRun returns why one of the Pods can't run whatever its limits are, such as a bad image or no room on a
// node, or "" if there is no such reason. hard is false if the cause may pass.
func WhyPodsCannotRun(pods []*core.Pod) (why string, hard bool) {
	for _, p := range pods {
		for _, s := range kubernetes.ContainerStatuses(p) {
			if w := s.State.Waiting; w != nil {
				switch w.Reason {
				case "InvalidImageName", "ErrImageNeverPull", "CreateContainerConfigError":
					return fmt.Sprintf("container %s of Pod %s: %s: %s", s.Name, p.Name, w.Reason, w.Message), true
				case "ErrImagePull", "ImagePullBackOff":
					return fmt.Sprintf("container %s of Pod %s: %s: %s", s.Name, p.Name, w.Reason, w.Message), false
				}
			}
		}
		if c := kubernetes.Condition(p, core.PodScheduled, core.ConditionFalse); c != nil {
			return fmt.Sprintf("Pod %s: %s", p.Name,
				kubernetes.Reason(cmp.Or(c.Reason, "not scheduled"), c.Message)), false
		}
	}
	return "", false
}

// creating returns a message that names a scheduled Pod whose containers wait for an image or a volume, or "" if there
// is no such Pod.
func creating(pods []*core.Pod) string {
	for _, p := range pods {
		if p.Spec.NodeName != "" && !ContainersCreated(p) {
			return fmt.Sprintf("Pod %s waits on node %s for an image or a volume", p.Name, p.Spec.NodeName)
		}
	}
	return ""
}

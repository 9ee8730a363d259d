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

// MostCrashes is how often a container may end before its Pod is Ready.
const MostCrashes = 3

// hopeless is true once a container that is not Ready was OOM-killed, or has ended twice. The trial is lost then, and the kubelet
// would wait 10 and 20 seconds before the next starts.
func hopeless(pods []*core.Pod) bool {
	for _, p := range pods {
		for _, s := range kubernetes.ContainerStatuses(p) {
			end, last := s.State.Terminated, s.LastTerminationState.Terminated
			if s.State.Waiting != nil {
				end = last
			}
			killed := end != nil && end.Reason == "OOMKilled" || last != nil && last.Reason == "OOMKilled"
			if !s.Ready && (killed || s.RestartCount > 1 || s.RestartCount == 1 && end != nil && end.ExitCode != 0) {
				return true
			}
		}
	}
	return false
}

// ContainersCreated reports whether no container of the Pod waits for a node or an image any more. Before the Pod is
// initialized, one running container is enough, because the others wait for it.
func ContainersCreated(p *core.Pod) bool {
	some, all := false, true
	for _, s := range kubernetes.ContainerStatuses(p) {
		waits := false
		if w := s.State.Waiting; w != nil && s.LastTerminationState.Terminated == nil {
			waits = slices.Contains([]string{"ContainerCreating", "PodInitializing", "ErrImagePull", "ImagePullBackOff"}, w.Reason)
		}
		some, all = some || !waits, all && !waits
	}
	return some && (all || kubernetes.Condition(p, core.PodInitialized, core.ConditionTrue) == nil)
}

// failing says why a Pod will not become Ready in time; "" if it still may.
func failing(pods []*core.Pod, started map[types.UID]time.Time, limit time.Duration, now time.Time) string {
	for _, p := range pods {
		if !deployed.ReadySince(p).IsZero() {
			continue
		}
		for _, s := range kubernetes.ContainerStatuses(p) {
			if s.RestartCount >= MostCrashes {
				return fmt.Sprintf("container %s of Pod %s ended %d times", s.Name, p.Name, s.RestartCount)
			}
		}
		if at, ok := started[p.UID]; ok && now.Sub(at) > limit {
			return fmt.Sprintf("Pod %s is not Ready after %s", p.Name, limit)
		}
	}
	return ""
}

// startup returns the slowest Pod's time from its first container's start to Ready. The node's clock counts whole
// seconds.
func startup(pods []*core.Pod) time.Duration {
	slowest := time.Duration(0)
	for _, p := range pods {
		var began time.Time
		for _, s := range kubernetes.ContainerStatuses(p) {
			if r := s.State.Running; r != nil && (began.IsZero() || r.StartedAt.Time.Before(began)) {
				began = r.StartedAt.Time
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
			return fmt.Sprintf("Pod %s: %s", p.Name, kubernetes.Reason(cmp.Or(c.Reason, "not scheduled"), c.Message)), false
		}
	}
	return "", false
}

// creating names a Pod whose containers wait for an image or a volume; "" if there is none.
func creating(pods []*core.Pod) string {
	for _, p := range pods {
		if p.Spec.NodeName != "" && !ContainersCreated(p) {
			return fmt.Sprintf("Pod %s waits on node %s for an image or a volume", p.Name, p.Spec.NodeName)
		}
	}
	return ""
}

package kube

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Progress is how far a rollout has come.
type Progress struct {
	// Observed: the controller has seen the newest template.
	Observed bool
	// Want is the wanted number of Pods; New and Ready count those of the newest template.
	Want, New, Ready int
	// Old counts Pods of other templates and those being deleted.
	Old int
}

// Done is true once only the new Pods are left, and all are Ready.
func (s Progress) Done() bool {
	return s.Observed && s.Old == 0 && s.New == s.Want && s.Ready == s.Want
}

func (s Progress) String() string {
	text := fmt.Sprintf("%d of %d new Pods are Ready", s.Ready, s.Want)
	if s.Old > 0 {
		text += fmt.Sprintf(", %d old ones are still there", s.Old)
	}
	if !s.Observed {
		text += ", the controller has not seen the change yet"
	}
	return text
}

// ProgressOf counts Pods for the template with mark, "" for the original one. A Deployment's own status is complete
// while old Pods still run and use the node.
func ProgressOf(t Target, o objects.Object, pods []*core.Pod, mark string) Progress {
	s := Progress{Want: int(o.Number(1, "spec", "replicas"))}
	if t.OnEveryNode {
		s.Want = int(o.Number(0, "status", "desiredNumberScheduled"))
	}
	observed := o.Number(0, "status", "observedGeneration")
	if text := o.Text("status", "observedGeneration"); text != "" { // an Argo Rollout's is text
		observed, _ = strconv.ParseInt(text, 10, 64)
	}
	s.Observed = observed >= o.GetGeneration()
	for _, p := range pods {
		switch {
		case p.Status.Phase == core.PodFailed || p.Status.Phase == core.PodSucceeded:
			// evicted Pods stay in the list
		case p.DeletionTimestamp != nil || p.Annotations[trialAnnotation] != mark:
			s.Old++
		default:
			s.New++
			if !ReadySince(p).IsZero() {
				s.Ready++
			}
		}
	}
	return s
}

// of returns the running Pods with mark.
func of(pods []*core.Pod, mark string) []*core.Pod {
	var all []*core.Pod
	for _, p := range pods {
		if p.DeletionTimestamp == nil && p.Annotations[trialAnnotation] == mark &&
			p.Status.Phase != core.PodFailed && p.Status.Phase != core.PodSucceeded {
			all = append(all, p)
		}
	}
	return all
}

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

// created is true once no container waits for its node or its image. Before the Pod is initialized one that runs is
// enough: the others wait for it.
func created(p *core.Pod) bool {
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
		if !ReadySince(p).IsZero() {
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
		if ready := ReadySince(p); !ready.IsZero() && !began.IsZero() {
			slowest = max(slowest, ready.Sub(began))
		}
	}
	return slowest
}

// refused says why a Pod can't run whatever its limits are: its image, or no room. hard is false if that may pass.
func refused(pods []*core.Pod) (why string, hard bool) {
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
		if p.Spec.NodeName != "" && !created(p) {
			return fmt.Sprintf("Pod %s waits on node %s for an image or a volume", p.Name, p.Spec.NodeName)
		}
	}
	return ""
}

// ReadySince returns when pod became Ready; zero if it is not.
func ReadySince(pod *core.Pod) time.Time {
	if c := kubernetes.Condition(pod, core.PodReady, core.ConditionTrue); c != nil {
		return c.LastTransitionTime.Time
	}
	return time.Time{}
}

// statusOf is empty until the kubelet reports one.
func statusOf(pod *core.Pod, container string) (s core.ContainerStatus) {
	all := kubernetes.ContainerStatuses(pod)
	if at := slices.IndexFunc(all, func(s core.ContainerStatus) bool { return s.Name == container }); at >= 0 {
		s = all[at]
	}
	return s
}

// Running are the Pods that no trial has made, and that have not ended.
func Running(pods []*core.Pod) []*core.Pod { return of(pods, "") }

package kubernetes

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Owner of a Pod is its controller, or the Pod itself. For a ReplicaSet it is the Deployment or Rollout, whose name is that of the
// ReplicaSet without the hash of the template.
func Owner(p *corev1.Pod) (kind, name string) {
	owner := metav1.GetControllerOf(p)
	if owner == nil {
		return "Pod", p.Name
	}
	for label, kind := range map[string]string{"pod-template-hash": "Deployment", "rollouts-pod-template-hash": "Rollout"} {
		hash := p.Labels[label]
		if name, found := strings.CutSuffix(owner.Name, "-"+hash); owner.Kind == "ReplicaSet" && hash != "" && found {
			return kind, name
		}
	}
	return owner.Kind, owner.Name
}

// IsSidecar is true for native sidecars.
func IsSidecar(c corev1.Container) bool {
	return c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
}

// LongRunning are the containers that run beside each other: native sidecars first. Plimsoll's own are left out.
func LongRunning(spec corev1.PodSpec) []corev1.Container {
	sidecars := slices.DeleteFunc(slices.Clone(spec.InitContainers), func(c corev1.Container) bool { return !IsSidecar(c) || IsCountersSidecar(c.Name) })
	return append(sidecars, spec.Containers...)
}

// ContainerStatuses has init containers first. Plimsoll's own sidecars are left out.
func ContainerStatuses(p *corev1.Pod) []corev1.ContainerStatus {
	all := slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses)
	return slices.DeleteFunc(all, func(s corev1.ContainerStatus) bool { return IsCountersSidecar(s.Name) })
}

// Restarts returns the sum of the restarts of the Pod's containers.
func Restarts(pod *corev1.Pod) int32 {
	return lists.Sum(ContainerStatuses(pod), func(s corev1.ContainerStatus) int32 { return s.RestartCount })
}

// ContainerID returns "0123" for "containerd://0123".
func ContainerID(id string) string {
	if _, bare, found := strings.Cut(id, "://"); found {
		return bare
	}
	return id
}

// Condition is nil if there is none.
func Condition(p *corev1.Pod, kind corev1.PodConditionType, status corev1.ConditionStatus) *corev1.PodCondition {
	for i, c := range p.Status.Conditions {
		if c.Type == kind && c.Status == status {
			return &p.Status.Conditions[i]
		}
	}
	return nil
}

// Disruption is why a Pod is taken off its node: eviction, preemption, a taint. Deletion is none.
func Disruption(p *corev1.Pod) string {
	if p.Status.Reason == "Evicted" {
		return Reason(p.Status.Reason, p.Status.Message)
	}
	if c := Condition(p, corev1.DisruptionTarget, corev1.ConditionTrue); c != nil {
		return Reason(c.Reason, c.Message)
	}
	return ""
}

func Reason(reason, message string) string {
	return strings.Trim(reason+": "+strings.TrimSpace(message), ": ")
}

// EventTime is when an Event last occurred, by its source's clock.
func EventTime(e *corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	}
	return e.EventTime.Time
}

func ChangesPods(w admissionv1.MutatingWebhookConfiguration) bool {
	return slices.ContainsFunc(w.Webhooks, func(hook admissionv1.MutatingWebhook) bool {
		return slices.ContainsFunc(hook.Rules, func(rule admissionv1.RuleWithOperations) bool {
			return slices.ContainsFunc(rule.Resources, func(name string) bool { return name == "pods" || name == "*" || name == "*/*" })
		})
	})
}

// Uncopied says what of a Pod can't exist twice; "" if all can.
func Uncopied(t corev1.PodTemplateSpec) string {
	spec := t.Spec
	if t.Annotations["dapr.io/enabled"] == "true" {
		return "Dapr would send live calls to it, as it has the same dapr.io/app-id"
	}
	if spec.HostNetwork {
		return "its Pods use the network of their node (hostNetwork), and its ports are taken"
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, p := range c.Ports {
			if p.HostPort > 0 {
				return fmt.Sprintf("container %s takes port %d of its node (hostPort)", c.Name, p.HostPort)
			}
		}
		for _, d := range c.VolumeDevices {
			if !slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == d.Name && v.Ephemeral != nil }) {
				return fmt.Sprintf("container %s uses the PVC %s as a block device (volumeDevices), "+
					"which an empty volume can't replace", c.Name, d.Name)
			}
		}
		for _, m := range c.VolumeMounts {
			if slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name && v.HostPath != nil }) && !m.ReadOnly {
				return fmt.Sprintf("container %s writes to %s of its node (hostPath), and two would write there", c.Name, m.MountPath)
			}
		}
	}
	return ""
}

// Unmeasurable says why trials of such Pods may have no verdict. The Pod alone does not prove it: its node decides.
func Unmeasurable(spec corev1.PodSpec) []string {
	var all []string
	if class := spec.RuntimeClassName; class != nil && sandboxed.MatchString(*class) {
		all = append(all, fmt.Sprintf("its Pods run in a sandbox (runtimeClassName: %s), where the kubelet may have no metrics of containers. "+
			"Then no trial can be judged: test a Deployment without runtimeClassName", *class))
	}
	if name := exclusive(spec); name != "" {
		all = append(all, fmt.Sprintf("container %s asks for whole cores in a Guaranteed Pod. On a node with cpuManagerPolicy: static it gets "+
			"cores of its own and no CPU quota, and a trial at such values can't be judged: use other nodes, or a CPU limit such as 990m", name))
	}
	return all
}

var sandboxed = regexp.MustCompile(`gvisor|runsc|kata`)

// exclusive names a container that the static CPU manager would give cores of its own; "" if there is none.
func exclusive(spec corev1.PodSpec) (name string) {
	if QoS(spec) != corev1.PodQOSGuaranteed {
		return ""
	}
	for _, c := range LongRunning(spec) {
		if CPU(c.Resources.Limits)%1000 == 0 {
			name = c.Name
		}
	}
	return name
}

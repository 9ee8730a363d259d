package kubernetes

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Eviction is what a kubelet said of one container when it evicted the Pod because its node was low on memory.
type Eviction struct {
	// Container is empty if the kubelet named none. Then none used more than its request, or their usage was not known.
	Container string
	// Used is its working set in bytes; 0: not known.
	Used int64
	// At is zero if the Pod's status has no time.
	At time.Time
}

// A kubelet that refuses a new Pod also gives the reason "Evicted", but writes "The node had condition".
const lowOnMemory = "The node was low on resource: memory"

// The sentence goes on with "which exceeds its request of" in older kubelets, and with "request is" in newer ones.
var wasUsing = regexp.MustCompile(`Container (\S+) was using (?:(\d{1,18}[KMGTk]?i?),)?`)

// MemoryEvictions has an entry for each container that the kubelet blamed, or one without a container if it blamed
// none. It is empty unless the Pod was evicted for memory.
func MemoryEvictions(pod *corev1.Pod) []Eviction {
	message := memoryEvictionMessage(pod)
	if message == "" {
		return nil
	}
	at := evictionTime(pod)
	var all []Eviction
	for _, found := range wasUsing.FindAllStringSubmatch(message, -1) {
		eviction := Eviction{Container: found[1], At: at}
		if used, err := resource.ParseQuantity(found[2]); err == nil {
			eviction.Used = max(used.Value(), 0)
		}
		all = append(all, eviction)
	}
	if len(all) == 0 {
		return []Eviction{{At: at}}
	}
	return all
}

// memoryEvictionMessage also looks at the condition DisruptionTarget, which repeats the message of the status.
func memoryEvictionMessage(pod *corev1.Pod) string {
	if pod.Status.Reason == "Evicted" && strings.Contains(pod.Status.Message, lowOnMemory) {
		return pod.Status.Message
	}
	target := Condition(pod, corev1.DisruptionTarget, corev1.ConditionTrue)
	if target != nil && strings.Contains(target.Message, lowOnMemory) {
		return target.Message
	}
	return ""
}

// evictionTime is the last change that the status records: nothing happens to a Pod after its eviction.
func evictionTime(pod *corev1.Pod) time.Time {
	target := Condition(pod, corev1.DisruptionTarget, corev1.ConditionTrue)
	if target != nil && !target.LastTransitionTime.IsZero() {
		return target.LastTransitionTime.Time
	}
	var last time.Time
	for _, c := range pod.Status.Conditions {
		if c.LastTransitionTime.After(last) {
			last = c.LastTransitionTime.Time
		}
	}
	for _, s := range ContainerStatuses(pod) {
		if ended := s.State.Terminated; ended != nil && ended.FinishedAt.After(last) {
			last = ended.FinishedAt.Time
		}
	}
	return last
}

package kubernetes

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func evictedPod(message string) *corev1.Pod {
	return &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: message}}
}

func TestMemoryEvictions(t *testing.T) {
	const low = "The node was low on resource: memory. "
	const app = "Container app was using 3145728Ki, request is 1Gi, has larger consumption of memory. "
	for name, c := range map[string]struct {
		message string
		want    []Eviction
	}{
		"today's words": {
			low + "Threshold quantity: 100Mi, available: 1540Ki. " + app,
			[]Eviction{{Container: "app", Used: 3 << 30}},
		},
		"older words, two containers": {
			low + "Container app was using 2Gi, which exceeds its request of 0. " +
				"Container istio-proxy was using 1000, which exceeds its request of 0. ",
			[]Eviction{{Container: "app", Used: 2 << 30}, {Container: "istio-proxy", Used: 1000}},
		},
		"the whole Pod is named too": {
			low + "Pod web-1 was using 4Gi, request is 1Gi, has larger consumption of memory. " + app,
			[]Eviction{{Container: "app", Used: 3 << 30}},
		},
		"nobody is blamed": {low, []Eviction{{}}},
		"no amount":        {low + "Container app was using much, request is 0. ", []Eviction{{Container: "app"}}},
		"disk": {
			"The node was low on resource: ephemeral-storage. Container app was using 3145728Ki, request is 0. ",
			nil,
		},
		"a volume":             {`Usage of EmptyDir volume "memory" exceeds the limit "1Gi". `, nil},
		"refused at its start": {"Pod was rejected: The node had condition: [MemoryPressure]. ", nil},
	} {
		if got := MemoryEvictions(evictedPod(c.message)); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestTheTimeOfAnEviction(t *testing.T) {
	started := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	evicted, ended := started.Add(time.Hour), started.Add(time.Hour+time.Minute)
	pod := evictedPod(lowOnMemory)
	pod.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.PodScheduled, LastTransitionTime: metav1.NewTime(started)},
	}
	pod.Status.ContainerStatuses = make([]corev1.ContainerStatus, 1)
	pod.Status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{
		FinishedAt: metav1.NewTime(ended),
	}
	if got := MemoryEvictions(pod); !slices.Equal(got, []Eviction{{At: ended}}) {
		t.Errorf("by the end of its container: got %v", got)
	}

	pod.Status.Reason, pod.Status.Message = "", ""
	pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{
		Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue,
		Message: lowOnMemory, LastTransitionTime: metav1.NewTime(evicted),
	})
	if got := MemoryEvictions(pod); !slices.Equal(got, []Eviction{{At: evicted}}) {
		t.Errorf("by its condition: got %v", got)
	}
}

func FuzzMemoryEvictions(f *testing.F) {
	f.Add(lowOnMemory + ". Container app was using 3145728Ki, request is 1Gi.")
	f.Add(lowOnMemory + ". Container app was using -1, request is 1Gi.")
	f.Fuzz(func(t *testing.T, message string) {
		all := MemoryEvictions(evictedPod(message))
		if (len(all) > 0) != strings.Contains(message, lowOnMemory) {
			t.Errorf("got %v", all)
		}
		for _, e := range all {
			if e.Used < 0 {
				t.Errorf("got %v", e)
			}
		}
	})
}

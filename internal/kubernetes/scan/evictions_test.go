package scan

import (
	"testing"
	"time"

	batch "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestAnEvictionForMemoryIsARisk(t *testing.T) {
	now := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	web := metav1.OwnerReference{Kind: "ReplicaSet", Name: "web-6d4"}
	evicted := func(owner metav1.OwnerReference, resource string, ago time.Duration) corev1.Pod {
		p := pod("web-6d4-y", owner, "6d4")
		p.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted"}
		p.Status.Message = "The node was low on resource: " + resource +
			". Container app was using 3145728Ki, request is 1Gi."
		p.Status.Conditions = []corev1.PodCondition{{LastTransitionTime: metav1.NewTime(now.Add(-ago))}}
		return p
	}
	running, recent := pod("web-6d4-x", web, "6d4"), evicted(web, "memory", 3*time.Hour)
	job := batch.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report", UID: "j"}}
	ofJob := evicted(metav1.OwnerReference{Kind: "Job", Name: "report", UID: "j"}, "memory", 3*time.Hour)
	const named = "Pod web-6d4-y was evicted for memory, 3 h ago: app used 3Gi, more than its request"
	for name, c := range map[string]struct {
		pods []corev1.Pod
		jobs []batch.Job
		want string
	}{
		"beside a running Pod": {pods: []corev1.Pod{running, recent}, want: named},
		"all were evicted":     {pods: []corev1.Pod{recent, recent}, want: named + "; 2 Pods in all"},
		"of a Job":             {pods: []corev1.Pod{ofJob}, jobs: []batch.Job{job}, want: named},
		"for disk":             {pods: []corev1.Pod{running, evicted(web, "ephemeral-storage", time.Hour)}},
		"long ago":             {pods: []corev1.Pod{running, evicted(web, "memory", 30*24*time.Hour)}},
	} {
		all := withJobs(gather(c.pods, nil, nil), nil, c.jobs, c.pods)
		got := ""
		for _, row := range ranking.Rank(ranking.Reading{At: now, Workloads: all}, scenarios.DefaultPrices()).ByDanger {
			if d := row.Dangers[0]; d.Kind == ranking.Evicted {
				got = d.Text
			}
		}
		if got != c.want || len(all) != 1 {
			t.Errorf("%s: %q in %+v", name, got, all)
		}
	}
}

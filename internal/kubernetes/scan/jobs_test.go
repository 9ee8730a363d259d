package scan

import (
	"testing"

	batch "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

func TestRunsOfACronJobAreOneWorkload(t *testing.T) {
	named := func(name, owner types.UID) meta.ObjectMeta {
		return meta.ObjectMeta{Name: string(name), UID: name, OwnerReferences: []meta.OwnerReference{{UID: owner, Controller: new(true)}}}
	}
	nightly, killed := batch.CronJob{ObjectMeta: named("report", "")}, corev1.Pod{ObjectMeta: named("pod", "report-1")}
	nightly.Spec.JobTemplate.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app"}}
	killed.Status = corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{
		{Name: "app", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "OOMKilled"}}}}}
	jobs := []batch.Job{{ObjectMeta: named("report-1", "report")}, {ObjectMeta: named("report-2", "report")}, {ObjectMeta: named("once", "")}}
	running := []ranking.Workload{{Kind: "Job", Name: "report-2", Replicas: 1, Containers: []ranking.Container{{Name: "app"}}}}
	got := withJobs(running, []batch.CronJob{nightly}, jobs, []corev1.Pod{killed})
	if len(got) != 2 || got[0].Kind != "CronJob" || got[0].Replicas != 1 || got[0].Containers[0].OOMKills != 1 || got[1].Name != "once" {
		t.Errorf("%+v", got)
	}
}

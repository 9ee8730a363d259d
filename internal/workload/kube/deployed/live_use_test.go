package deployed

import (
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/trial"
)

func limitedTo(memory string) core.ResourceRequirements {
	return core.ResourceRequirements{Limits: core.ResourceList{core.ResourceMemory: resource.MustParse(memory)}}
}

func TestAKillIsBlamedOnTheLimitOfItsTime(t *testing.T) {
	app := map[string]any{"name": "app", "resources": map[string]any{"limits": map[string]any{"memory": "512Mi"}}}
	template := map[string]any{"spec": map[string]any{"containers": []any{app}}}
	k := &Reader{
		Initial: objects.Of(map[string]any{"kind": "Deployment", "spec": map[string]any{"template": template}}),
	}
	for name, c := range map[string]struct {
		generation    int64
		spec, inForce string
		mib           int64
	}{
		"as the template says": {1, "512Mi", "512Mi", 512},
		"raised at admission":  {1, "1Gi", "1Gi", 1024},
		"raised in place":      {2, "1Gi", "1Gi", 512},
		"a resize is pending":  {2, "1Gi", "512Mi", 512},
		"lowered in place":     {2, "256Mi", "256Mi", 256},
		"before generations":   {0, "1Gi", "1Gi", 1024},
	} {
		end := &core.ContainerStateTerminated{Reason: "OOMKilled", FinishedAt: meta.NewTime(time.Now().Add(-time.Hour))}
		pod := &core.Pod{ObjectMeta: meta.ObjectMeta{Generation: c.generation}}
		pod.Spec.Containers = []core.Container{{Name: "app", Resources: limitedTo(c.spec)}}
		pod.Status.ContainerStatuses = []core.ContainerStatus{{
			Name: "app", Resources: new(limitedTo(c.inForce)),
			LastTerminationState: core.ContainerState{Terminated: end},
		}}
		kills := k.oomKillsWithLimits(pod)
		if len(kills) != 1 || kills[0].Amount != c.mib<<20 || kills[0].Ago < time.Hour {
			t.Errorf("%s: %+v, want %dMi", name, kills, c.mib)
		}
		if inForce := resource.MustParse(c.inForce); memoryLimit(pod, "app") != inForce.Value() {
			t.Errorf("%s: the cgroup would be compared with %d", name, memoryLimit(pod, "app"))
		}
	}
}

func TestAnEvictionForMemoryIsEvidence(t *testing.T) {
	pod := &core.Pod{Spec: core.PodSpec{Containers: []core.Container{{Name: "app"}}}}
	pod.Status = core.PodStatus{Phase: core.PodFailed, Reason: "Evicted",
		Message: "The node was low on resource: memory. Container app was using 3145728Ki, request is 256Mi."}
	if got := evictions(pod); len(got) != 1 || got[0].Kind != trial.LiveEvicted || got[0].Amount != 3<<30 {
		t.Errorf("%+v", got)
	}
}

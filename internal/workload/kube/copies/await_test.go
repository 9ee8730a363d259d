package copies

import (
	"errors"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A copy that does not start with the limits of the live Pods is no finding about limits, unless it ran out of memory.
func TestCopyFails(t *testing.T) {
	crashed := func(reason string) core.PodStatus {
		return core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app",
			LastTerminationState: core.ContainerState{
				Terminated: &core.ContainerStateTerminated{ExitCode: 1, Reason: reason}}}}}
	}
	live := scenarios.Resources{CPULimit: 500, MemoryLimit: 100 << 20}
	for _, c := range []struct {
		name   string
		now    scenarios.Resources
		reason string
		fails  bool
	}{
		{"the same limits", live, "Error", true},
		{"no limits", scenarios.Resources{}, "Error", true},
		{"less CPU", scenarios.Resources{CPULimit: 100, MemoryLimit: 100 << 20}, "Error", false},
		{"out of memory", live, "OOMKilled", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			pod := &core.Pod{ObjectMeta: meta.ObjectMeta{Name: "p0"}}
			pod.Status = crashed(c.reason)
			k := copyIn(nil, deployed.Target{Kind: deployed.Deployment, Object: "web"})
			k.TrialSettings = trial.Settings{{Container: "app", Resources: c.now}}
			k.SetFile(scenarios.File{
				Workload: scenarios.Workload{Containers: []scenarios.Container{{Name: "app", Resources: live}}},
			})
			if err := k.startError([]*core.Pod{pod}); (err != nil) != c.fails ||
				err != nil && !strings.Contains(err.Error(),
					"Pod p0: container app: its readiness probe fails; it ended with exit code 1 (Error)") {
				t.Errorf("%v", err)
			}
		})
	}
}

// A copy does not wait for a node with more CPU, because it can ask for less.
func TestCopyGivesUpOnlyForCPU(t *testing.T) {
	inVain := errors.New("not scheduled")
	for lacks, want := range map[string]error{"Insufficient cpu": inVain, "Insufficient memory": nil} {
		unscheduled := core.PodCondition{Type: core.PodScheduled, Status: core.ConditionFalse, Message: lacks}
		pod := &core.Pod{Status: core.PodStatus{Conditions: []core.PodCondition{unscheduled}}}
		k := &Copy{Kube: &kube.Kube{}}
		if got := k.giveUpForCPU([]*core.Pod{pod}, "", inVain); !errors.Is(got, want) {
			t.Errorf("%s: %v, want %v", lacks, got, want)
		}
	}
}

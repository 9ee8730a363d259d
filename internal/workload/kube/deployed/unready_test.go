package deployed

import (
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestUnready(t *testing.T) {
	crashed := core.ContainerStatus{Name: "app", State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "CrashLoopBackOff", Message: "back-off 5m0s"}},
		LastTerminationState: core.ContainerState{Terminated: &core.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}}}
	for _, c := range []struct {
		name, replicas, pods string
		status               core.PodStatus // of those that are not Ready
		want                 string
	}{
		{"all are", "2", "RR", core.PodStatus{}, ""},
		{"none is wanted", "0", "", core.PodStatus{}, ""},
		{"one in ten may be missing", "10", "RRRRRRRRRn", core.PodStatus{}, ""},
		{"it crashes", "2", "Rn", core.PodStatus{ContainerStatuses: []core.ContainerStatus{crashed}},
			"deploy/web is not Ready: 1 of 2 Pods are\n  Pod p1: container app: CrashLoopBackOff: back-off 5m0s; it ended with exit code 137 (OOMKilled)"},
		{"it runs", "1", "n", core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app"}}},
			"deploy/web is not Ready: 0 of 1 Pods are\n  Pod p0: container app: its readiness probe fails"},
		{"no room", "1", "n", core.PodStatus{Conditions: []core.PodCondition{{Type: core.PodScheduled, Status: core.ConditionFalse, Reason: "Unschedulable", Message: "0/1 nodes"}}},
			"deploy/web is not Ready: 0 of 1 Pods are\n  Pod p0: Unschedulable: 0/1 nodes"},
		{"four of four", "4", "nnnn", core.PodStatus{}, "deploy/web is not Ready: 0 of 4 Pods are" + strings.Repeat("\n  Pod p: it is starting", 3)},
	} {
		t.Run(c.name, func(t *testing.T) {
			all := pods(c.pods)
			for i, p := range all {
				p.Annotations = nil
				if c.pods[i] == 'n' {
					p.Status = c.status
				}
				if c.name == "four of four" {
					p.ObjectMeta = meta.ObjectMeta{Name: "p"}
				}
			}
			o := objects.Of(parse(t, `{"metadata":{"generation":1},"spec":{"replicas":`+c.replicas+`},"status":{"observedGeneration":1}}`))
			if got := DescribeUnready(Target{Kind: Deployment, Object: "web"}, o, all); got != c.want {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

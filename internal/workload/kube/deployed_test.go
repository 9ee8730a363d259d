package kube

import (
	"errors"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"
	metrics "k8s.io/metrics/pkg/client/clientset/versioned/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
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
			if got := unready(Target{kind: deployment, Object: "web"}, o, all); got != c.want {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

// Ctrl-C makes a look fail. What was seen before then counts, and not today's request.
func TestFloorsOutliveAFailedLook(t *testing.T) {
	pod := pods("R")[0]
	pod.Namespace, pod.Labels = "shop", map[string]string{"app": "web", "pod-template-hash": "1"}
	pod.OwnerReferences = []meta.OwnerReference{{Kind: "ReplicaSet", Name: "web-1", Controller: new(true)}}
	usage := metrics.NewSimpleClientset()
	fails := true
	usage.PrependReactor("list", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
		if fails {
			return true, nil, errors.New("context canceled")
		}
		return true, &metricsv1.PodMetricsList{Items: []metricsv1.PodMetrics{{ObjectMeta: meta.ObjectMeta{Name: pod.Name},
			Containers: []metricsv1.ContainerMetrics{{Name: "app", Usage: list("cpu", "70m", "memory", "30Mi")}}}}}, nil
	})
	k := &deployed{cluster: &kubernetes.Client{Typed: fake.NewSimpleClientset(pod), Metrics: usage}, original: Target{kind: deployment, Namespace: "shop", Object: "web"},
		live: objects.Of(parse(t, `{"spec":{"selector":{"matchLabels":{"app":"web"}}}}`)),
		file: scenarios.File{Workload: scenarios.Workload{Containers: []scenarios.Container{{Name: "app", Tune: true, Resources: scenarios.Resources{CPURequest: 1000}}}}}}
	for _, step := range []struct {
		fails bool
		want  int64
	}{{true, 1000}, {false, 70}, {true, 70}} {
		fails = step.fails
		if got := k.Floors(t.Context())[0].Min; got != step.want {
			t.Errorf("failed %v: %d, want %d", step.fails, got, step.want)
		}
	}
}

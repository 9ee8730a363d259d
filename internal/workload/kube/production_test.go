package kube

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// A Service that selects what the original does asks for no second list.
func TestEachSelectorIsListedOnce(t *testing.T) {
	service := &core.Service{ObjectMeta: meta.ObjectMeta{Name: "web", Namespace: "shop"}, Spec: core.ServiceSpec{Selector: map[string]string{"app": "web"}}}
	target := deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"}
	k := copyIn(&kubernetes.Client{Typed: fake.NewSimpleClientset(service)}, target)
	k.Initial = objects.Of(parse(t,
		`{"spec":{"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}}}}}`))
	p, err := k.othersOf(t.Context(), &Production{selectors: []string{"app=web"}})
	if err != nil || !slices.Equal(p.selectors, []string{"app=web"}) {
		t.Errorf("selectors %v (%v)", p.selectors, err)
	}
}

func TestWorse(t *testing.T) {
	pod := func(ready core.ConditionStatus, restarts int32, deleted bool) *core.Pod {
		p := &core.Pod{ObjectMeta: meta.ObjectMeta{Name: "web-1"}, Status: core.PodStatus{
			Conditions:        []core.PodCondition{{Type: core.PodReady, Status: ready, LastTransitionTime: meta.Now()}},
			ContainerStatuses: []core.ContainerStatus{{RestartCount: restarts}, {RestartCount: 1}},
		}}
		if deleted {
			p.DeletionTimestamp = new(meta.Now())
		}
		return p
	}
	failed := func(reason string) *core.Pod {
		p := pod(core.ConditionFalse, 0, false)
		p.Status.Phase, p.Status.Reason = core.PodFailed, reason
		return p
	}
	well := served{"web-1", true, 1}
	for _, c := range []struct {
		name string
		was  served
		now  *core.Pod
		want string
	}{
		{"as it was", well, pod(core.ConditionTrue, 0, false), ""},
		{"restarted, and Ready again", well, pod(core.ConditionTrue, 1, false), "live Pod web-1 restarted"},
		{"restarted", well, pod(core.ConditionFalse, 1, false), "live Pod web-1 restarted"},
		{"not Ready", well, pod(core.ConditionFalse, 0, false), "live Pod web-1 is no longer Ready"},
		{"not Ready before either", served{"web-1", false, 1}, pod(core.ConditionFalse, 4, false), ""},
		{"its Spot node shuts down", well, failed("Terminated"), ""},
		{"its node is short of memory", well, failed("Evicted"), "live Pod web-1 is no longer Ready"},
		{"new", served{}, pod(core.ConditionFalse, 0, false), ""},
		{"being deleted", well, pod(core.ConditionFalse, 0, true), ""}, // it depends on how many are left
	} {
		if got := c.was.worse(c.now); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestASilentNodeIsExcusedOnce(t *testing.T) {
	pod := &core.Pod{ObjectMeta: meta.ObjectMeta{Name: "web-1", Namespace: "shop", UID: "1"}, Status: core.PodStatus{
		Conditions: []core.PodCondition{{Type: core.PodReady, Status: core.ConditionFalse}, {Type: core.ContainersReady, Status: core.ConditionTrue}}}}
	k := copyIn(&kubernetes.Client{Typed: fake.NewSimpleClientset(pod)},
		deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"})
	p := Production{workload: k.Kube, selectors: []string{""}, progress: k.ReadProgress}
	for _, excused := range []bool{true, false} {
		p.seen = map[types.UID]served{"1": {"web-1", true, 0}}
		if why, err := p.look(t.Context()); err != nil || why == nil || errors.As(why, new(kubernetes.Evicted)) != excused {
			t.Errorf("%v (%v); want it excused: %v", why, err, excused)
		}
		p.silentAt = p.silentAt.Add(-time.Hour)
	}
}

func TestOnlyPodsThatWereKilledBeforeTheRunMayBeKilledAgain(t *testing.T) {
	pod := func(restarts int32, last string) *core.Pod {
		return &core.Pod{ObjectMeta: meta.ObjectMeta{Name: "web-1", Namespace: "shop", UID: "1"}, Status: core.PodStatus{
			Conditions: []core.PodCondition{{Type: core.PodReady, Status: core.ConditionTrue, LastTransitionTime: meta.Now()}},
			ContainerStatuses: []core.ContainerStatus{{Name: "app", RestartCount: restarts, State: core.ContainerState{Running: &core.ContainerStateRunning{}},
				LastTerminationState: core.ContainerState{Terminated: &core.ContainerStateTerminated{Reason: last}}}}}}
	}
	for _, c := range []struct {
		before, during string
		goesOn         bool
	}{{"OOMKilled", "OOMKilled", true}, {"Error", "OOMKilled", false}, {"OOMKilled", "Error", false}} {
		cluster := fake.NewSimpleClientset(pod(1, c.before))
		k := copyIn(&kubernetes.Client{Typed: cluster}, deployed.Target{
			Kind: deployed.Deployment, Namespace: "shop", Object: "web",
		})
		p := Production{workload: k.Kube, selectors: []string{""}, progress: k.ReadProgress}
		if why, err := p.look(t.Context()); why != nil || err != nil {
			t.Fatal(why, err)
		}
		if _, err := cluster.CoreV1().Pods("shop").Update(t.Context(), pod(2, c.during), meta.UpdateOptions{}); err != nil {
			t.Fatal(err)
		}
		if why, err := p.look(t.Context()); err != nil || why == nil != c.goesOn {
			t.Errorf("%+v: %v (%v)", c, why, err)
		}
	}
}

func TestThePauseEndsWithAsManyPodsAsBefore(t *testing.T) {
	k := copyIn(&kubernetes.Client{}, deployed.Target{Kind: deployed.Deployment, Object: "web"})
	for _, c := range []struct {
		name          string
		ready         int
		short, goesOn bool
	}{{"replaced", 9, true, true}, {"never replaced", 8, true, false}, {"only the load was evicted", 8, false, true}} {
		synctest.Test(t, func(t *testing.T) {
			p := Production{workload: k.Kube, missing: 1, short: c.short,
				progress: func(context.Context) (deployed.Progress, error) {
					return deployed.Progress{Want: 10, Ready: c.ready}, nil
				}}
			if err := p.AwaitReplaced(t.Context()); (err == nil) != c.goesOn {
				t.Errorf("%s: %v", c.name, err)
			}
		})
	}
}

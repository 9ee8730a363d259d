package kube

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// The Pods wait for a node that the cluster may add. A copy does not wait for CPU, because it can ask for less; nor does
// a workload that serves nobody meanwhile.
func TestWaitForANode(t *testing.T) {
	for _, c := range []struct {
		name, lacks string
		copy        bool
		old         string // Pods
		want        time.Duration
	}{
		{"a copy", "Insufficient memory", true, "", ScheduledWithin},
		{"a copy with much CPU", "Insufficient cpu", true, "", WaitToldAfter},
		{"the object itself", "Insufficient cpu", false, "o", ScheduledWithin},
		{"the object itself, which has no other Pods", "Insufficient cpu", false, "", WaitToldAfter},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				pod := pods("n")[0]
				pod.Status.Conditions = []core.PodCondition{{Type: core.PodScheduled, Status: core.ConditionFalse, Message: c.lacks}}
				o := objects.Of(parse(t, `{"metadata":{"generation":1},"spec":{"replicas":1},"status":{"observedGeneration":1}}`))
				said := ""
				k := &Kube{mark: "R-2", held: held{target: deployed.Target{Kind: deployed.Deployment, Object: "web"},
					options: Options{Notice: func(text string) { said += text }},
					watch:   &watch{object: o, pods: map[types.UID]*core.Pod{"": pod}, changed: make(chan struct{})}}}
				for _, p := range pods(c.old) {
					k.watch.pods["old"] = p
				}
				began := time.Now()
				await := (&Live{k}).AwaitPods
				if c.copy {
					giveUp := neverGiveUp
					if c.lacks == "Insufficient cpu" { // as TestCopyGivesUpOnlyForCPU in package copies shows
						giveUp = func(_ []*core.Pod, _ string, inVain error) error { return inVain }
					}
					await = func(ctx context.Context) (bool, error) { return k.AwaitRollout(ctx, giveUp) }
				}
				ready, err := await(t.Context())
				ends := !c.copy && c.old == "" // at once, and not after another trial
				if waited := time.Since(began); ready || errors.Is(err, errNotPlaced) == ends || !strings.Contains(err.Error(), c.lacks) || waited < c.want || waited > c.want+2*pollInterval {
					t.Errorf("after %v: ready %v, %v", waited, ready, err)
				}
				if told := strings.Contains(said, c.lacks); told != (c.want == ScheduledWithin) {
					t.Errorf("it said %q", said)
				}
			})
		})
	}
}

// An image or a volume that takes long counts neither as start-up nor as standstill. If it never comes, one trial is in doubt.
func TestWaitForAnImage(t *testing.T) {
	for name, comes := range map[string]bool{"it comes": true, "it never comes": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				pod := pods("n")[0]
				pod.Spec.NodeName = "node"
				pod.Status.Conditions = nil
				pod.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
				o := objects.Of(parse(t, `{"metadata":{"generation":1},"spec":{"replicas":1},"status":{"observedGeneration":1}}`))
				w := &watch{object: o, pods: map[types.UID]*core.Pod{"": pod}, changed: make(chan struct{}), tracker: kube.NewTracker()}
				k := &Kube{held: held{target: deployed.Target{Kind: deployed.Deployment, Object: "web"}, watch: w},
					mark: "R-2"}
				k.subject = &Live{k}
				k.SetFile(scenarios.File{Workload: scenarios.Workload{Startup: 10 * time.Second}})
				began := time.Now()
				if comes {
					time.AfterFunc(ScheduledWithin-time.Minute, func() {
						running := pod.DeepCopy()
						running.Status.ContainerStatuses[0].State = core.ContainerState{Running: &core.ContainerStateRunning{}}
						running.Status.Conditions = []core.PodCondition{{Type: core.PodReady, Status: core.ConditionTrue}}
						running.Status.Conditions[0].LastTransitionTime.Time = time.Now()
						starting := running.DeepCopy()
						starting.Status.Conditions = nil
						show := func(p *core.Pod) {
							w.mu.Lock()
							defer w.mu.Unlock()
							w.pods[""] = p
							w.tell()
						}
						show(starting)
						time.AfterFunc(5*time.Second, func() { show(running) })
					})
				}
				_, ready, err := k.AwaitReady(t.Context())
				if err != nil || ready != comes || time.Since(began) < ScheduledWithin-time.Minute {
					t.Fatalf("after %v: ready %v, %v", time.Since(began), ready, err)
				}
				if !comes && (len(k.doubts) != 1 || k.doubts[0].Kind != trial.NodeDisturbed) {
					t.Errorf("doubts %v", k.doubts)
				}
				if _, _, err := k.AwaitReady(t.Context()); !comes && !errors.Is(err, errNotPlaced) {
					t.Errorf("the second time: %v", err)
				}
			})
		})
	}
}

func TestLatePullErrorIsToldOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		waitingFor := func(reason string) *core.Pod {
			pod := pods("n")[0]
			pod.Spec.NodeName = "node"
			pod.Status.Conditions = nil
			state := core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: reason}}
			pod.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: state}}
			return pod
		}
		const deployment = `{"metadata":{"generation":1},"spec":{"replicas":1},"status":{"observedGeneration":1}}`
		w := &watch{
			object:  objects.Of(parse(t, deployment)),
			pods:    map[types.UID]*core.Pod{"": waitingFor("ContainerCreating")},
			changed: make(chan struct{}),
			tracker: kube.NewTracker(),
		}
		var said []string
		k := &Kube{mark: "R-2", held: held{
			target: deployed.Target{Kind: deployed.Deployment, Object: "web"}, watch: w,
			options: Options{Notice: func(text string) { said = append(said, text) }},
		}}
		time.AfterFunc(3*WaitToldAfter, func() {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.pods[""] = waitingFor("ErrImagePull")
			w.tell()
		})
		if _, err := k.AwaitRollout(t.Context(), neverGiveUp); !errors.Is(err, errNotPlaced) {
			t.Fatalf("the wait ended with %v", err)
		}
		if len(said) != 2 || !strings.Contains(said[1], "ErrImagePull") {
			t.Errorf("want the wait, and then the pull error once: %q", said)
		}
	})
}

// A node may need minutes to end a Pod that is short of memory. That costs one trial, not the run.
func TestOldPodThatDoesNotEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old := &core.Pod{}
		old.Name, old.DeletionTimestamp = "web-1", new(old.CreationTimestamp)
		o := objects.Of(parse(t, `{"metadata":{"generation":1},"spec":{"replicas":0},"status":{"observedGeneration":1}}`))
		w := &watch{object: o, pods: map[types.UID]*core.Pod{"": old}, changed: make(chan struct{}), tracker: kube.NewTracker()}
		k := &Kube{held: held{target: deployed.Target{Kind: deployed.Deployment, Object: "web"}, watch: w}, mark: "R-2"}
		k.subject = &Live{k}
		_, ready, err := k.AwaitReady(t.Context())
		if err != nil || ready || len(k.doubts) != 1 || !strings.Contains(k.doubts[0].Text, "Pod web-1 is deleted") {
			t.Fatalf("ready %v, %v; doubts %v", ready, err, k.doubts)
		}
		if _, _, err := k.AwaitReady(t.Context()); !errors.Is(err, errNotPlaced) {
			t.Errorf("the second time: %v", err)
		}
	})
}

// The kubelet tries again and again to make the sandbox, and only an Event says that memory is why.
func TestSandboxWithoutMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := pods("n")[0]
		pod.UID, pod.Spec.NodeName, pod.Spec.Containers, pod.Status.Conditions = "u", "node", []core.Container{{Name: "app"}}, nil
		pod.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
		o := objects.Of(parse(t, `{"metadata":{"generation":1},"spec":{"replicas":1},"status":{"observedGeneration":1}}`))
		w := &watch{object: o, pods: map[types.UID]*core.Pod{"u": pod}, changed: make(chan struct{}), tracker: kube.NewTracker()}
		w.tracker.Pod(time.Now(), pod)
		w.seeEvent(&core.Event{Reason: "FailedCreatePodSandBox", Message: "container init was OOM-killed (memory limit too low?)",
			InvolvedObject: core.ObjectReference{Kind: "Pod", UID: "u"}}, false, false)
		k := &Kube{held: held{target: deployed.Target{Kind: deployed.Deployment, Object: "web"}, watch: w}, mark: "R-2"}
		k.subject = &Live{k}
		began := time.Now()
		_, ready, err := k.AwaitReady(t.Context())
		if exits := k.Exits(); ready || err != nil || time.Since(began) > WaitToldAfter || len(exits) != 1 ||
			exits[0].Reason != workload.OOMKilled {
			t.Errorf("after %v: ready %v, exits %+v, %v", time.Since(began), ready, exits, err)
		}
	})
}

// A copy has no Pods at first. That is no rollout that is complete, although the watch still shows the object as it was
// made.
func TestCopyIsNotReadyWithoutPods(t *testing.T) {
	made := objects.Of(parse(t,
		`{"metadata":{"generation":1},"spec":{"replicas":0},"status":{"observedGeneration":1}}`))
	changed := objects.Of(parse(t,
		`{"metadata":{"generation":2},"spec":{"replicas":1},"status":{"observedGeneration":1}}`))
	k := copyIn(nil, deployed.Target{Kind: deployed.Deployment, Object: "web"})
	k.mark, k.changed, k.watch = "R-1", changed, &watch{object: made, changed: make(chan struct{})}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if ready, err := k.AwaitRollout(ctx, neverGiveUp); ready || err == nil {
		t.Errorf("ready %v (%v)", ready, err)
	}
}

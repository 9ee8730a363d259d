package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

const (
	// stalledAfter limits a rollout without progress.
	stalledAfter = 2 * time.Minute
	// ScheduledWithin is how long a Pod may wait for a node, an image or a volume; a new node takes minutes. The user
	// is told about the wait after WaitToldAfter.
	ScheduledWithin = 5 * time.Minute
	WaitToldAfter   = 10 * time.Second
	// RefusalCountsAfter is how long a cluster may refuse Pods before the refusal counts, because webhooks and the
	// caches of kubelets can fail for a moment.
	RefusalCountsAfter = 30 * time.Second
	// pollInterval is how often to look at what no watch shows.
	pollInterval = 2 * time.Second
)

// errNotPlaced means that a Pod got no node, image or volume in time, or that the previous Pod did not terminate. Such
// a failure says nothing about the Pod's limits.
var errNotPlaced = errors.New("not scheduled")

// AwaitReady waits until the Pods of the trial are Ready, and returns the startup time of the slowest Pod, or 0 if the
// Pods of the previous trial were kept. It also checks that the running Pods have the resources under test. ready is
// false if a Pod took too long. AwaitReady returns an error if the cluster refuses a Pod whatever the Pod's limits are.
func (k *Kube) AwaitReady(ctx context.Context) (took time.Duration, ready bool, err error) {
	if !k.kept {
		ready, err = k.subject.AwaitPods(ctx)
		if errors.Is(err, errNotPlaced) && !k.unplaced { // the next trial may have more luck
			k.unplaced = true
			k.doubts = []trial.Doubt{{Kind: trial.NodeDisturbed, Text: err.Error()}}
			return 0, false, nil
		}
		if err != nil || !ready {
			return 0, false, err
		}
	}
	pods := deployed.PodsWithMark(k.watch.now().pods, k.mark)
	k.replicas.Store(new(lists.Map(pods, func(p *core.Pod) types.UID { return p.UID })))
	k.unplaced = false
	k.doubts = k.ReadBack(pods)
	if k.kept {
		return 0, true, nil
	}
	return startup(pods), true, nil
}

// AwaitRollout waits until the Pods of the newest template are Ready and all other Pods are gone. ready is false if a
// new Pod crashes or takes too long to start. While the new Pods wait for a node, an image or a volume, giveUp can end
// the wait early by returning an error. giveUp receives all Pods, the reason why a new Pod can't run ("" if there is
// none), and a prepared error that it can return to say that waiting is useless.
func (k *Kube) AwaitRollout(
	ctx context.Context, giveUp func(pods []*core.Pod, why string, inVain error) error,
) (ready bool, err error) {
	began := time.Now()
	moved := time.Now()
	unplaced := time.Now()
	refusedSince := time.Now()
	told := false
	toldWhy := false
	var before deployed.Progress
	for {
		now := k.watch.now()
		if now.object.GetGeneration() < k.changed.GetGeneration() {
			now.object = k.changed // a copy has no Pods before, and would be complete without any
		}
		s := deployed.ProgressOf(k.target, now.object, now.pods, k.mark)
		mine := deployed.PodsWithMark(now.pods, k.mark)
		if now.gone {
			return false, fmt.Errorf("%s was deleted", k.target)
		}
		if s.Done() {
			return true, nil
		}
		if s != before {
			before = s
			moved = time.Now()
		}
		if creating(mine) != "" && k.watch.unstartable(mine) {
			return false, nil
		}
		why, hard := WhyPodsCannotRun(mine)
		waits := cmp.Or(why, creating(mine))
		if waits == "" {
			unplaced = time.Now()
		} else { // that is no standstill
			moved = time.Now()
		}
		waited := time.Since(unplaced)
		inVain := fmt.Errorf("%w after %v: %s", errNotPlaced, waited.Round(time.Second), waits)
		if slices.ContainsFunc(mine, func(p *core.Pod) bool { return p.Spec.NodeName == "" }) {
			inVain = fault.NoRoom(inVain)
		}
		if err := giveUp(now.pods, why, inVain); err != nil && waited > WaitToldAfter {
			return false, err
		}
		if waited > ScheduledWithin {
			return false, inVain
		}
		// A pull can fail long after the wait began, so the first known cause is told too.
		if waited > WaitToldAfter && (!told || (why != "" && !toldWhy)) {
			told = true
			toldWhy = why != ""
			k.Say(fmt.Sprintf("%s waits, for up to %v: %s", k.target, ScheduledWithin, waits))
		}
		if failing(mine, now.started, k.File().Workload.Startup, time.Now()) || (hopeless(mine) && !k.mayRestart()) {
			if why != "" { // the limits are not the cause
				return false, fmt.Errorf("%s can't run: %s", k.target, why)
			}
			return false, nil
		}
		refusal := error(nil)
		if hard {
			refusal = fmt.Errorf("%s can't run: %s", k.target, why)
		} else if s.New < s.Want && time.Since(began) > pollInterval {
			refusal = k.refusal(ctx, began)
		}
		if refusal == nil {
			refusedSince = time.Now()
		} else if time.Since(refusedSince) > RefusalCountsAfter {
			return false, refusal
		}
		if time.Since(moved) > stalledAfter+k.File().Workload.Startup {
			if i := slices.IndexFunc(now.pods, func(p *core.Pod) bool { return p.DeletionTimestamp != nil }); i >= 0 {
				return false, fmt.Errorf("%w: Pod %s is deleted, but its node does not end it", errNotPlaced,
					now.pods[i].Name)
			}
			return false, fmt.Errorf("the rollout of %s makes no progress: %s", k.target, s)
		}
		if err := now.wait(ctx, pollInterval); err != nil {
			return false, errors.Join(err, fmt.Errorf("%s", s))
		}
	}
}

// mayRestart reports whether an SLO allows restarts or OOM kills.
func (k *Kube) mayRestart() bool {
	for _, slos := range trial.NewGoal(k.File()).SLOs {
		if slices.ContainsFunc(slos, func(s scenarios.SLO) bool {
			return (s.Metric == metric.Restarts || s.Metric == metric.OOMKills) && s.Value >= 1
		}) {
			return true
		}
	}
	return false
}

// wait blocks until the watch sees the next change, or until limit has passed. It returns an error only if ctx is done
// first.
func (s scene) wait(ctx context.Context, limit time.Duration) error {
	select {
	case <-s.changed:
	case <-time.After(limit):
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}

// ReadBack compares the resources of the running Pods with the settings of the trial, and returns a doubt for each
// tuned container that has other resources.
func (k *Kube) ReadBack(pods []*core.Pod) []trial.Doubt {
	var all []trial.Doubt
	for _, p := range pods {
		for _, c := range k.File().Workload.Containers {
			want, ok := k.TrialSettings.Of(c.Name)
			if !ok || !c.Tune {
				continue
			}
			if text := k.podDiffers(p, c.Name, want); text != "" {
				all = append(all, trial.Doubt{Kind: trial.SettingsDiffer,
					Text: fmt.Sprintf("container %s of Pod %s %s; %s", c.Name, p.Name, text, suspect(p))})
			}
		}
	}
	return all
}

// podDiffers describes how the resources of the named container of p differ from want. It returns "" if they do not
// differ.
func (k *Kube) podDiffers(p *core.Pod, container string, want trial.ContainerSettings) string {
	goal := trial.NewGoal(k.File())
	c, found := lists.Find(kubernetes.LongRunning(p.Spec), func(c core.Container) bool { return c.Name == container })
	if !found {
		return "is not there"
	}
	got := kubernetes.Resources(c.Resources)
	if goal.Open(trial.Settings{want}, trial.Limit{Container: container, Resource: trial.CPU}) {
		want.CPURequest = got.CPURequest
		want.CPULimit = got.CPULimit
	}
	if goal.Open(trial.Settings{want}, trial.Limit{Container: container, Resource: trial.Memory}) {
		want.MemoryRequest = got.MemoryRequest
		want.MemoryLimit = got.MemoryLimit
	}
	return differs(want.Resources, c.Resources, deployed.ContainerStatus(p, container).Resources)
}

// suspect returns a phrase that says who probably changed the Pod's resources, judged by the Pod's annotations.
func suspect(p *core.Pod) string {
	for annotation, who := range map[string]string{
		"vpaUpdates": "a VerticalPodAutoscaler", "vpaInPlaceUpdated": "a VerticalPodAutoscaler",
		"kubernetes.io/limit-ranger": "a LimitRange",
	} {
		if text := p.Annotations[annotation]; text != "" {
			return who + " changed it (" + text + ")"
		}
	}
	return "an admission webhook or a resize changed it"
}

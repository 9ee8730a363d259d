package incluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// ErrUndone means that the new Pods did not become Ready or ran out of memory, and that the workload has its
// earlier requests and limits again.
var ErrUndone = errors.New("the change was undone")

// rollout replaces the Pods of before by those of after.
type rollout struct {
	workloadChange
	before, after objects.Object
	// old are the revisions of the Pods from before.
	old   map[string]bool
	heaps *heapWatch
}

// follow calls send, waits until the new Pods are Ready, and undoes the change if they fail. An interrupt leaves the change in place.
func (r *rollout) follow(ctx context.Context, send func() error) error {
	pods, unread := deployed.PodsOf(ctx, r.client, r.target, r.before)
	r.heaps = r.watchHeaps(ctx, pods)
	if err := send(); err != nil {
		return err
	}
	if held := kubernetes.Untunable(r.before.Unstructured); unread != nil || len(held) > 0 {
		r.say(fmt.Sprintf("the rollout of %s is not followed: %s", r.target, cmp.Or(strings.Join(held, "; "), fmt.Sprint(unread))))
		*r.unfollowed = true
		return nil
	}
	r.old = map[string]bool{}
	for _, p := range pods {
		r.old[revisionOf(p)] = true
	}
	r.say(fmt.Sprintf("following the rollout of %s; it is undone if the new Pods do not become Ready, "+
		"or run out of memory", r.target))
	why, err := r.await(ctx)
	if why == "" {
		*r.doubts = r.heaps.doubts(r.target)
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTime)
	defer cancel()
	if err := r.undo(ctx); err != nil {
		return fault.NotRestored(fmt.Errorf("%s, and the change could not be undone: %w", why, err))
	}
	return fmt.Errorf("%w, because %s", ErrUndone, why)
}

const (
	// callTime limits what calls the API server again and again until it answers.
	callTime = time.Minute
	// steadyTime is how long all new Pods must stay Ready: without a readiness probe, a Pod is Ready until it is killed.
	steadyTime = 10 * time.Second
)

// await says why the rollout failed; "" if it did not. The error says why its end is not known.
func (r *rollout) await(ctx context.Context) (why string, err error) {
	var best deployed.Progress
	moved, unsteady := time.Now(), time.Now()
	for next := time.Tick(time.Second); ; {
		select {
		case <-next:
		case <-ctx.Done():
			return "", fmt.Errorf("%s was changed, and its rollout was not followed to its end", r.target)
		}
		o, pods, err := r.look(ctx)
		if err != nil && time.Since(moved) > r.patience {
			return "", fmt.Errorf("%s was changed, and its rollout can't be read: %w", r.target, err)
		}
		if err != nil {
			continue
		}
		if r.superseded(o) {
			r.say(fmt.Sprintf("somebody else changed %s; that rollout is not followed", r.target))
			return "", nil
		}
		running := deployed.Running(pods) // a Pod that takes long to end is not the fault of the change
		fresh := slices.DeleteFunc(slices.Clone(running), func(p *core.Pod) bool { return r.old[revisionOf(p)] })
		now := deployed.ProgressOf(r.target, o, fresh, "")
		now.Old = len(running) - len(fresh)
		if now.Ready > best.Ready {
			best, moved = now, time.Now()
		}
		ended := now.Done() && time.Since(unsteady) > steadyTime
		switch why := cmp.Or(r.heaps.ranOut(ctx, fresh, ended), crashing(fresh)); {
		case why != "":
			return why, nil
		case !now.Done():
			unsteady = time.Now()
		case ended:
			return "", nil
		}
		if !now.Done() && time.Since(moved) > r.patience {
			return strings.TrimSuffix(fmt.Sprintf("the rollout made no progress for %v: %s; %s", r.patience, now, kubernetes.PodsRefused(o.Unstructured)), "; "), nil
		}
	}
}

// revisionOf is the same for all Pods of one template, whichever controller made them.
func revisionOf(p *core.Pod) string {
	return cmp.Or(p.Labels["pod-template-hash"], p.Labels["controller-revision-hash"], p.Labels["rollouts-pod-template-hash"], string(p.UID))
}

// crashing also looks at Pods that are Ready at the moment; "" if none crashes.
func crashing(pods []*core.Pod) string {
	for _, p := range pods {
		for _, s := range kubernetes.ContainerStatuses(p) {
			if last := s.LastTerminationState.Terminated; last != nil && last.Reason == "OOMKilled" {
				return fmt.Sprintf("container %s of Pod %s was OOM-killed", s.Name, p.Name)
			}
			if s.RestartCount >= kube.MostCrashes {
				return fmt.Sprintf("container %s of Pod %s ended %d times", s.Name, p.Name, s.RestartCount)
			}
		}
	}
	return ""
}

func (r *rollout) look(ctx context.Context) (objects.Object, []*core.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	o, err := r.target.Store(r.client).Read(ctx, r.target.Object)
	if err != nil {
		return o, nil, err
	}
	pods, err := deployed.PodsOf(ctx, r.client, r.target, r.before)
	return o, pods, err
}

// superseded is true if o has another version or other resources than were written.
func (r *rollout) superseded(o objects.Object) bool {
	now, err := o.Template()
	wrote, _ := r.after.Template() // applied has read it
	return err != nil || deployed.BuildOf(o) != deployed.BuildOf(r.after) ||
		!slices.Equal(deployed.SettingsIn(now.Spec), deployed.SettingsIn(wrote.Spec))
}

// undo writes the earlier resources back. A StatefulSet waits for a Pod that is not Ready forever, so those are deleted.
func (r *rollout) undo(ctx context.Context) error {
	was, _ := r.before.Template()
	paths := []objects.Path{{"spec", "template", "spec", "resources"}, confirmedPath()}
	for _, s := range r.settings {
		paths = append(paths, kube.ResourcesPath(was.Spec, s.Container))
	}
	if r.replicas > 0 {
		paths = append(paths, replicasPath())
	}
	_, err := r.target.Store(r.client).Change(ctx, r.target.Object, func(_ objects.Object, e *objects.Edit) (err error) {
		for _, p := range paths {
			err = errors.Join(err, e.Put(p, p.At(r.before.Object), 0))
		}
		return err
	})
	if err != nil || r.target.Name != "StatefulSet" {
		return err
	}
	o, pods, err := r.look(ctx)
	for err == nil && !deployed.ProgressOf(r.target, o, nil, "").Observed { // or a Pod would come back as it is
		sleep.For(ctx, time.Second)
		o, pods, err = r.look(ctx)
	}
	for _, p := range deployed.Running(pods) {
		if !r.old[revisionOf(p)] && deployed.ReadySince(p).IsZero() {
			err = errors.Join(err, kube.DeletePod(ctx, r.client, p))
		}
	}
	return err
}

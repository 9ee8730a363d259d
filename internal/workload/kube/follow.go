package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// ErrUndone means that the new Pods did not become Ready, and that the workload has its earlier requests and limits again.
var ErrUndone = errors.New("the change was undone")

// change is the rollout that Apply starts. live is the object before it.
type change struct {
	deployed
	Applying
	objects objects.Store
	after   objects.Object
	// old are the revisions of the Pods from before.
	old map[string]bool
}

// follow calls send, waits until the new Pods are Ready, and undoes the change if they fail. An interrupt leaves the change in place.
func (c *change) follow(ctx context.Context, send func() error) error {
	pods, unread := c.livePods(ctx)
	if err := send(); err != nil {
		return err
	}
	if held := kubernetes.Untunable(c.live.Unstructured); unread != nil || len(held) > 0 {
		c.Say(fmt.Sprintf("the rollout of %s is not followed: %s", c.original, cmp.Or(strings.Join(held, "; "), fmt.Sprint(unread))))
		return nil
	}
	c.old = map[string]bool{}
	for _, p := range pods {
		c.old[revisionOf(p)] = true
	}
	c.Say(fmt.Sprintf("following the rollout of %s; it is undone if the new Pods do not become Ready", c.original))
	why, err := c.await(ctx)
	if why == "" {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTime)
	defer cancel()
	if err := c.undo(ctx); err != nil {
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
func (c *change) await(ctx context.Context) (why string, err error) {
	var best progress
	moved, unsteady := time.Now(), time.Now()
	for next := time.Tick(time.Second); ; {
		select {
		case <-next:
		case <-ctx.Done():
			return "", fmt.Errorf("%s was changed, and its rollout was not followed to its end", c.original)
		}
		o, pods, err := c.look(ctx)
		if err != nil && time.Since(moved) > c.Patience {
			return "", fmt.Errorf("%s was changed, and its rollout can't be read: %w", c.original, err)
		}
		if err != nil {
			continue
		}
		if c.superseded(o) {
			c.Say(fmt.Sprintf("somebody else changed %s; that rollout is not followed", c.original))
			return "", nil
		}
		running := of(pods, "") // a Pod that takes long to end is not the fault of the change
		fresh := slices.DeleteFunc(slices.Clone(running), func(p *core.Pod) bool { return c.old[revisionOf(p)] })
		now := progressOf(c.original, o, fresh, "")
		now.Old = len(running) - len(fresh)
		if now.Ready > best.Ready {
			best, moved = now, time.Now()
		}
		switch why := crashing(fresh); {
		case why != "":
			return why, nil
		case !now.done():
			unsteady = time.Now()
		case time.Since(unsteady) > steadyTime:
			return "", nil
		}
		if !now.done() && time.Since(moved) > c.Patience {
			return strings.TrimSuffix(fmt.Sprintf("the rollout made no progress for %v: %s; %s", c.Patience, now, kubernetes.PodsRefused(o.Unstructured)), "; "), nil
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
			if s.RestartCount >= crashes {
				return fmt.Sprintf("container %s of Pod %s ended %d times", s.Name, p.Name, s.RestartCount)
			}
		}
	}
	return ""
}

func (c *change) look(ctx context.Context) (objects.Object, []*core.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	o, err := c.objects.Read(ctx, c.original.Object)
	if err != nil {
		return o, nil, err
	}
	pods, err := c.livePods(ctx)
	return o, pods, err
}

// superseded is true if o has another version or other resources than Apply wrote.
func (c *change) superseded(o objects.Object) bool {
	now, err := o.Template()
	wrote, _ := c.after.Template() // Apply has read it
	return err != nil || buildOf(o) != buildOf(c.after) || !slices.Equal(settingsIn(now.Spec), settingsIn(wrote.Spec))
}

// undo writes the earlier resources back. A StatefulSet waits for a Pod that is not Ready forever, so those are deleted.
func (c *change) undo(ctx context.Context) error {
	was, _ := c.live.Template()
	places := []objects.Path{{"spec", "template", "spec", "resources"}}
	for _, s := range c.Settings {
		places = append(places, objects.Path{"spec", "template", "spec", listOf(was.Spec, s.Container), "[" + s.Container + "]", "resources"})
	}
	if c.Replicas > 0 {
		places = append(places, replicasPath)
	}
	_, err := c.objects.Change(ctx, c.original.Object, func(_ objects.Object, e *objects.Edit) (err error) {
		for _, p := range places {
			err = errors.Join(err, e.Put(p, p.At(c.live.Object), 0))
		}
		return err
	})
	if err != nil || c.original.Name != statefulSet.Name {
		return err
	}
	o, pods, err := c.look(ctx)
	for err == nil && !progressOf(c.original, o, nil, "").Observed { // or a Pod would come back as it is
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
		o, pods, err = c.look(ctx)
	}
	for _, p := range of(pods, "") {
		if !c.old[revisionOf(p)] && podReady(p).IsZero() {
			err = errors.Join(err, deletePod(ctx, c.cluster, p))
		}
	}
	return err
}

// deletePod takes one that is gone or replaced for deleted.
func deletePod(ctx context.Context, c *kubernetes.Client, p *core.Pod) error {
	err := kubernetes.Retry(ctx, func(ctx context.Context) error {
		return c.Typed.CoreV1().Pods(p.Namespace).Delete(ctx, p.Name, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &p.UID}})
	})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}

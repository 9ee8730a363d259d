package watch

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	machinery "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer/kube"
)

// Cluster watches the containers of one workload, of a namespace, or of all. It needs the right to list and watch Pods; what else
// it may not read stays unknown.
type Cluster struct {
	Client *kubernetes.Client
	// Namespace is empty for all.
	Namespace string
	// Object is like deploy/web; empty: every workload.
	Object string
	// Source of the counters. If it gives none, the metrics API is left, which knows CPU and memory only.
	Source kube.Source
}

// together is how long changes of Pods are collected: a rollout makes many.
const together = time.Second / 2

// Watch calls tell with each new reading until ctx is done.
func (c Cluster) Watch(ctx context.Context, tell func(Reading)) error {
	selected, err := c.selection(ctx)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	var group sync.WaitGroup
	defer group.Wait()
	defer stop()
	pods, changed, err := c.follow(selected.labels)
	if err != nil {
		return err
	}
	group.Go(func() { pods.Run(ctx.Done()) })
	if !cache.WaitForCacheSync(ctx.Done(), pods.HasSynced) {
		return nil
	}
	now := func() []Container { return containers(pods.GetStore().List(), selected) }
	counts := make(chan counts)
	group.Go(func() { c.count(ctx, now, counts) })
	h, last := newHistory(), newCounts()
	for {
		r := h.reading(time.Now(), now())
		r.Scalers, r.Source, r.Unread = last.scalers, last.source, last.unread
		tell(r)
		select {
		case <-ctx.Done():
			return nil
		case last = <-counts:
			last.into(h)
		case <-changed:
			sleep.For(ctx, together)
		}
	}
}

// selection is a workload; zero: every one.
type selection struct{ labels, kind, name string }

// selection also finds out, before anything is shown, whether Pods may be read.
func (c Cluster) selection(ctx context.Context) (s selection, err error) {
	if c.Object != "" {
		o, err := c.Client.Workload(ctx, c.Namespace, c.Object)
		if err != nil {
			return s, err
		}
		labels, err := kubernetes.PodSelector(o)
		if err != nil {
			return s, fmt.Errorf("%s: %w", c.Object, err)
		}
		s = selection{labels.String(), o.GetKind(), o.GetName()}
	}
	if _, err := c.Client.Typed.CoreV1().Pods(c.Namespace).List(ctx, metav1.ListOptions{Limit: 1}); err != nil {
		return s, fmt.Errorf("list the Pods: %w", err)
	}
	return s, nil
}

func (c Cluster) follow(labels string) (cache.SharedIndexInformer, <-chan struct{}, error) {
	api := c.Client.Typed.CoreV1().Pods(c.Namespace)
	pods := cache.NewSharedIndexInformer(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			o.LabelSelector = labels
			return api.List(ctx, o)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (machinery.Interface, error) {
			o.LabelSelector = labels
			return api.Watch(ctx, o)
		},
	}, &corev1.Pod{}, 0, cache.Indexers{})
	changed := make(chan struct{}, 1)
	tell := func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	_, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(any) { tell() }, UpdateFunc: func(any, any) { tell() }, DeleteFunc: func(any) { tell() },
	})
	if err == nil {
		err = pods.SetTransform(slim)
	}
	return pods, changed, err
}

// slim leaves out most of a Pod: thousands of them fit into little memory.
func slim(x any) (any, error) {
	if p, ok := x.(*corev1.Pod); ok {
		p.ManagedFields, p.Annotations, p.Spec.Volumes, p.Status.Conditions = nil, nil, nil, nil
		for _, all := range [][]corev1.Container{p.Spec.InitContainers, p.Spec.Containers} {
			for i, c := range all {
				all[i] = corev1.Container{Name: c.Name, Resources: c.Resources, RestartPolicy: c.RestartPolicy}
			}
		}
	}
	return x, nil
}

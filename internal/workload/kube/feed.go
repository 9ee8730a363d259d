package kube

import (
	"context"

	core "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	machinery "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

type feed struct {
	source  cache.ListWatch
	example runtime.Object
	// seen gets each state of each object. gone marks the last one; stale, that it may be outdated.
	seen func(x any, gone, stale bool)
	// fresh skips what existed when the watch began.
	fresh bool
}

// run starts an informer that passes objects to f.seen until follow is done. The informer runs in the wait group of w.
// synced reports whether the initial list has been passed on.
func (f feed) run(
	w *watch, follow context.Context,
) (informer cache.SharedIndexInformer, synced cache.InformerSynced, err error) {
	informer = cache.NewSharedIndexInformer(&f.source, f.example, 0, cache.Indexers{})
	registration, err := informer.AddEventHandler(cache.ResourceEventHandlerDetailedFuncs{
		AddFunc: func(x any, first bool) {
			if !first || !f.fresh {
				f.seen(x, false, false)
			}
		},
		UpdateFunc: func(was, x any) {
			if replaced(was, x) {
				f.seen(was, true, true)
			}
			f.seen(x, false, false)
		},
		DeleteFunc: func(x any) {
			last, stale := x.(cache.DeletedFinalStateUnknown)
			if stale {
				x = last.Obj
			}
			f.seen(x, true, stale)
		},
	})
	if err != nil {
		return nil, nil, err
	}
	w.group.Go(func() { informer.Run(follow.Done()) })
	return informer, registration.HasSynced, nil
}

// replaced reports whether x is a new object that only has the same name as was. An informer reports a deletion and a
// creation as one update if both happen while the watch is interrupted.
func replaced(was, x any) bool {
	a, errA := apimeta.Accessor(was)
	b, errB := apimeta.Accessor(x)
	return errA == nil && errB == nil && a.GetUID() != b.GetUID()
}

func (f feed) allowed(ctx context.Context) bool {
	if _, err := f.source.ListWithContextFunc(ctx, meta.ListOptions{Limit: 1}); err != nil {
		return false
	}
	w, err := f.source.WatchFuncWithContext(ctx, meta.ListOptions{})
	if err != nil {
		return false
	}
	w.Stop()
	return true
}

func source[L runtime.Object](filter func(*meta.ListOptions), list func(context.Context, meta.ListOptions) (L, error),
	watch func(context.Context, meta.ListOptions) (machinery.Interface, error)) cache.ListWatch {
	return cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o meta.ListOptions) (runtime.Object, error) {
			filter(&o)
			return list(ctx, o)
		},
		WatchFuncWithContext: func(ctx context.Context, o meta.ListOptions) (machinery.Interface, error) {
			filter(&o)
			return watch(ctx, o)
		},
	}
}

// feeds returns the two feeds that every watch needs: one for the workload object, and one for the Pods that match
// selector.
func (w *watch) feeds(c *kubernetes.Client, selector string) (object, pods feed) {
	named := fields.OneTermEqualSelector("metadata.name", w.target.Object).String()
	store := objects.StoreOf(c, w.target.Resource, w.target.Namespace)
	api := c.Typed.CoreV1().Pods(w.target.Namespace)
	return feed{
		source(func(o *meta.ListOptions) { o.FieldSelector = named }, store.List, store.Watch),
		&unstructured.Unstructured{}, w.seeObject, false,
	}, feed{
		source(func(o *meta.ListOptions) { o.LabelSelector = selector }, api.List, api.Watch),
		&core.Pod{}, w.seePod, false,
	}
}

// extras returns the optional feeds that explain why containers ended. They watch the Events about kills and about
// sandboxes that do not start, and the nodes, which may be short of memory.
func (w *watch) extras(c *kubernetes.Client) []feed {
	api := c.Typed.CoreV1()
	events := func(namespace, reason string) feed {
		filter := func(o *meta.ListOptions) { o.FieldSelector = fields.OneTermEqualSelector("reason", reason).String() }
		return feed{
			source(filter, api.Events(namespace).List, api.Events(namespace).Watch), &core.Event{}, w.seeEvent, true,
		}
	}
	return []feed{
		events(w.target.Namespace, "Killing"), events(w.target.Namespace, "FailedCreatePodSandBox"),
		events(meta.NamespaceDefault, "SystemOOM"),
		{source(func(*meta.ListOptions) {}, api.Nodes().List, api.Nodes().Watch), &core.Node{}, w.seeNode, false},
	}
}

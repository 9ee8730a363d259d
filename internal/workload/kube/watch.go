package kube

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/observer/kube"
)

type watch struct {
	target  deployed.Target
	stop    context.CancelFunc
	group   sync.WaitGroup
	tracker *kube.Tracker

	mu     sync.Mutex
	object objects.Object
	gone   bool
	pods   map[types.UID]*core.Pod
	// started: when a Pod was first seen with its containers, by this machine's clock
	started map[types.UID]time.Time
	// addressed: when a Pod was last seen with a new address
	addressed time.Time
	// foreign are changes by others since the last forget, each once.
	foreign []string
	changed chan struct{}
}

// scene is a snapshot of the watched workload and its Pods at one instant. The Pods are ordered by name.
type scene struct {
	object objects.Object
	// gone: the object was deleted; object is its last state.
	gone      bool
	pods      []*core.Pod
	started   map[types.UID]time.Time
	addressed time.Time
	// changed is closed at the next change.
	changed <-chan struct{}
}

// startWatch starts to watch the workload o and its Pods, and returns after both have been read for the first time. The
// caller has to call the watch's end method.
func startWatch(ctx context.Context, c *kubernetes.Client, o objects.Object, target deployed.Target) (*watch, error) {
	selector, err := o.Selector()
	if err != nil {
		return nil, err
	}
	follow, stop := context.WithCancel(context.WithoutCancel(ctx))
	w := &watch{target: target, stop: stop, object: o, pods: map[types.UID]*core.Pod{},
		started: map[types.UID]time.Time{}, tracker: kube.NewTracker(), changed: make(chan struct{})}
	object, pods := w.feeds(c, selector)
	all := append([]feed{object, pods}, lists.Filter(w.extras(c), func(f feed) bool { return f.allowed(ctx) })...)
	var synced []cache.InformerSynced
	var first cache.SharedIndexInformer
	for _, f := range all {
		informer, done, err := f.run(w, follow)
		if err != nil {
			w.end()
			return nil, err
		}
		first = cmp.Or(first, informer)
		synced = append(synced, done)
	}
	if !cache.WaitForCacheSync(ctx.Done(), synced...) {
		w.end()
		return nil, context.Cause(ctx)
	}
	if len(first.GetStore().ListKeys()) == 0 {
		w.seeObject(&o.Unstructured, true, true)
	}
	return w, nil
}

func (w *watch) end() {
	w.stop()
	w.group.Wait()
}

func (w *watch) tell() {
	close(w.changed)
	w.changed = make(chan struct{})
}

func (w *watch) seePod(x any, gone, stale bool) {
	pod, ok := x.(*core.Pod)
	if !ok || !w.target.Owns(pod) {
		return
	}
	if gone {
		w.tracker.Gone(time.Now(), pod, stale)
	} else {
		w.tracker.Pod(time.Now(), pod)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if was := w.pods[pod.UID]; pod.Status.PodIP != "" && (was == nil || was.Status.PodIP != pod.Status.PodIP) {
		w.addressed = time.Now()
	}
	w.pods[pod.UID] = pod
	if _, known := w.started[pod.UID]; !ContainersCreated(pod) {
		delete(w.started, pod.UID)
	} else if !known {
		w.started[pod.UID] = time.Now()
	}
	if gone {
		delete(w.pods, pod.UID)
		delete(w.started, pod.UID)
	}
	w.tell()
}

func (w *watch) seeObject(x any, gone, _ bool) {
	u, ok := x.(*unstructured.Unstructured)
	if !ok {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.object = objects.Of(u.Object)
	w.gone = gone
	w.foreign = lists.AppendNew(w.foreign, foreign(w.object, gone)...)
	w.tell()
}

func (w *watch) seeEvent(x any, gone, _ bool) {
	if e, ok := x.(*core.Event); ok && !gone {
		w.tracker.Event(time.Now(), e)
	}
}

func (w *watch) seeNode(x any, gone, _ bool) {
	if n, ok := x.(*core.Node); ok && !gone {
		w.tracker.Node(n)
	}
}

// foreign returns a message for each change that somebody else has made to the object. It finds them by comparing the
// object with the record of the values that Plimsoll wrote. If gone is true, the only message says that the object was
// deleted.
func foreign(o objects.Object, gone bool) []string {
	if gone {
		return []string{o.GetName() + " was deleted"}
	}
	r, err := recordOf(o.Object)
	if err != nil {
		return []string{err.Error()}
	}
	if r == nil {
		return nil // not begun, or restored
	}
	return lists.Map(r.differences(o.Object), Difference.String)
}

func (w *watch) now() scene {
	w.mu.Lock()
	defer w.mu.Unlock()
	pods := slices.SortedFunc(maps.Values(w.pods), func(a, b *core.Pod) int {
		return cmp.Or(cmp.Compare(len(a.Name), len(b.Name)), cmp.Compare(a.Name, b.Name))
	})
	return scene{object: w.object, gone: w.gone, pods: pods, started: maps.Clone(w.started), addressed: w.addressed,
		changed: w.changed}
}

// forget discards the changes by others and the container terminations that the watch has seen so far, and so starts a
// new trial. The trial's Pods are those for which belongs returns true.
func (w *watch) forget(belongs func(*core.Pod) bool) {
	w.mu.Lock()
	w.foreign = nil
	w.mu.Unlock()
	w.tracker.Begin(belongs)
}

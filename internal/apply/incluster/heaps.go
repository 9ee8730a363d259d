package incluster

import (
	"context"
	"fmt"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// logsEvery is how often the logs of the new Pods are read during a rollout.
const logsEvery = 5 * time.Second

// heapWatch looks for a heap that runs out during a rollout. Nothing is killed then, and the Pod may stay Ready.
type heapWatch struct {
	runtimes.HeapChange
	client *kubernetes.Client
	// read is when the logs of the new Pods were read last.
	read time.Time
}

// watchHeaps reads the logs of the old Pods, which the rollout is about to delete.
func (r *rollout) watchHeaps(ctx context.Context, old []*core.Pod) *heapWatch {
	before, _ := r.before.Template() // applied has read it
	after, _ := r.after.Template()
	w := &heapWatch{client: r.client}
	w.Before, w.After = settingsOf(before.Spec), settingsOf(after.Spec)
	w.LogBefore = r.client.HeapErrors(ctx, deployed.Running(old), w.Containers(), time.Time{})
	return w
}

// ranOut says why the change has to be undone; "" if it need not be. It reads the logs if they are due, or if this is
// the last look.
func (w *heapWatch) ranOut(ctx context.Context, fresh []*core.Pod, last bool) string {
	if last || time.Since(w.read) >= logsEvery {
		w.LogAfter = w.client.HeapErrors(ctx, fresh, w.Containers(), time.Time{})
		w.read = time.Now()
	}
	if w.Blamed() {
		return "a heap ran out: " + w.Text()
	}
	return ""
}

// doubts are what the user has to know of a change that stays.
func (w *heapWatch) doubts(t deployed.Target) (all []string) {
	if text := w.Text(); text != "" {
		all = append(all, fmt.Sprintf("A heap of %s runs out: %s. The change stays, because it did not lower the "+
			"memory limit. Raise that limit or the size of the heap.", t, text))
	}
	if why := w.LogAfter.Unread; why != "" {
		all = append(all, fmt.Sprintf("It is not known whether a heap of %s ran out: %s.", t, why))
	}
	return all
}

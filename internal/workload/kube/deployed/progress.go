package deployed

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Progress describes how far a rollout has come.
type Progress struct {
	// Observed is true if the controller has seen the newest template.
	Observed bool
	// Want is the wanted number of Pods; New and Ready count those of the newest template.
	Want, New, Ready int
	// Old counts Pods of other templates and those being deleted.
	Old int
}

// Done reports whether the rollout is complete: only the wanted number of new Pods is left, and all of them are Ready.
func (s Progress) Done() bool {
	return s.Observed && s.Old == 0 && s.New == s.Want && s.Ready == s.Want
}

// String returns the progress as a sentence for the user.
func (s Progress) String() string {
	text := fmt.Sprintf("%d of %d new Pods are Ready", s.Ready, s.Want)
	if s.Old > 0 {
		text += fmt.Sprintf(", %d old ones are still there", s.Old)
	}
	if !s.Observed {
		text += ", the controller has not seen the change yet"
	}
	return text
}

// ProgressOf returns how far the rollout of the workload o has come. Pods count as new if their TrialAnnotation equals
// mark, which is "" for the user's own template. It counts the Pods itself, because the status of a Deployment is
// already complete while old Pods still run and use the node.
func ProgressOf(t Target, o objects.Object, pods []*core.Pod, mark string) Progress {
	s := Progress{Want: int(o.Number(1, "spec", "replicas"))}
	if t.OnEveryNode {
		s.Want = int(o.Number(0, "status", "desiredNumberScheduled"))
	}
	observed := o.Number(0, "status", "observedGeneration")
	if text := o.Text("status", "observedGeneration"); text != "" { // an Argo Rollout's is text
		observed, _ = strconv.ParseInt(text, 10, 64)
	}
	s.Observed = observed >= o.GetGeneration()
	for _, p := range pods {
		switch {
		case p.Status.Phase == core.PodFailed || p.Status.Phase == core.PodSucceeded:
			// evicted Pods stay in the list
		case p.DeletionTimestamp != nil || p.Annotations[TrialAnnotation] != mark:
			s.Old++
		default:
			s.New++
			if !ReadySince(p).IsZero() {
				s.Ready++
			}
		}
	}
	return s
}

// PodsWithMark returns the Pods whose TrialAnnotation equals mark, without those that have ended or are being deleted.
func PodsWithMark(pods []*core.Pod, mark string) []*core.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *core.Pod) bool {
		hasEnded := p.Status.Phase == core.PodFailed || p.Status.Phase == core.PodSucceeded
		return hasEnded || p.DeletionTimestamp != nil || p.Annotations[TrialAnnotation] != mark
	})
}

// Running returns the Pods that no trial has made, without those that have ended or are being deleted.
func Running(pods []*core.Pod) []*core.Pod { return PodsWithMark(pods, "") }

// ReadProgress reads the user's workload and its Pods again, and returns how many of the Pods are wanted and Ready now.
func (r *Reader) ReadProgress(ctx context.Context) (Progress, error) {
	o, err := r.original.Store(r.cluster).Read(ctx, r.original.Object)
	if err != nil {
		return Progress{}, err
	}
	pods, err := r.LivePods(ctx)
	return ProgressOf(r.original, o, pods, ""), err
}

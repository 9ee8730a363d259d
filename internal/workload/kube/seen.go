package kube

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

func (w *watch) foreignChanges() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.foreign)
}

// unstartable reports whether the memory limit of one of the Pods is too small for the Pod's sandbox. The kubelet would
// try forever to start such a Pod.
func (w *watch) unstartable(pods []*core.Pod) bool {
	for _, e := range w.tracker.Ends() {
		if e.Reason == observer.OOMKilled && slices.ContainsFunc(pods,
			func(p *core.Pod) bool { return string(p.UID) == e.Pod.UID && !ContainersCreated(p) }) {
			return true
		}
	}
	return false
}

// podDoubts returns a doubt for each Pod that ended for a reason other than its containers, such as a deletion or an
// eviction.
func podDoubts(pods []*core.Pod) []trial.Doubt {
	var all []trial.Doubt
	for i, p := range pods {
		name := "Pod " + p.Name
		why := ""
		switch {
		case p.Name == "":
			name = "the Pod"
			why = "is gone"
		case p.Status.Phase == core.PodFailed:
			why = "has failed: " + cmp.Or(p.Status.Reason, "no reason given") + " " + p.Status.Message
		case p.DeletionTimestamp != nil:
			why = "is being deleted"
		}
		if reason := kubernetes.Disruption(p); reason != "" {
			why = cmp.Or(why, "is disturbed") + ": " + reason
		}
		if why != "" {
			all = append(all, trial.Doubt{
				Kind: trial.NodeDisturbed, Text: strings.TrimSpace(fmt.Sprintf("%s of replica %d %s", name, i, why)),
			})
		}
	}
	return all
}

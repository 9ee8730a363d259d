package gitops

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// fit judges the result by what the checkout renders, as apply in a cluster does by the cluster.
func (r result) fit(e sources.Edit) apply.Fit {
	s, unread := snapshotOf(e.Rendered)
	if unread != nil {
		s = autoscaling.Snapshot{Offline: true, Workload: autoscaling.Workload{Ref: autoscaling.Ref{Kind: r.want.Kind, Name: r.want.Name}}}
	}
	for _, c := range e.Containers {
		c.Env, c.Command = sizesAfter(e, c.Name)
		at := slices.IndexFunc(s.Workload.Containers, func(other autoscaling.Container) bool { return other.Name == c.Name })
		if at < 0 {
			s.Workload.Containers = append(s.Workload.Containers, c)
			continue
		}
		s.Workload.Containers[at].Image = c.Image
		s.Workload.Containers[at].Env, s.Workload.Containers[at].Command = c.Env, c.Command // the edit follows the advice on heaps
	}
	fit := r.Fit(s, settingsBefore(e), time.Now())
	r.checkPodLevel(&fit, s)
	if r.want.Kind == "Job" && len(e.Files) > 0 {
		fit.Warn("a Job can't change: delete the old Job before you deploy this, which runs it again")
	}
	if unread != nil && !r.Target.Ends() {
		fit.Warn("the autoscalers of the checkout are not checked: %v; check them with \"plimsoll compat\" in the cluster", unread)
	}
	for _, why := range e.Unwritten {
		fit.Refuse(apply.AllowAutoscalers, "%s", why)
	}
	for _, why := range e.Unfollowed {
		fit.Refuse(apply.AllowReaders, "%v", why)
	}
	for _, field := range e.Derived {
		fit.Refuse(apply.AllowDerived, "the chart also changes %s", field)
	}
	for _, field := range e.Shared {
		fit.Refuse(apply.AllowContainers, "a container shares the values, and no trial ran it with them: %s", field)
	}
	return fit
}

// sizesAfter returns the variables and the words that size the runtime of a container after the edit.
func sizesAfter(e sources.Edit, container string) (env map[string]string, command []string) {
	fields := maps.Clone(render.MapOf(render.ContainerPath(e.Edited, container).Get(e.Edited)))
	delete(fields, "resources") // another tool may fill in an amount, which would end the decoding
	var c core.Container
	text, _ := json.Marshal(fields) // it was read from YAML
	_ = json.Unmarshal(text, &c)    // a field of a wrong type is left out
	sizes := snapshot.Container(deployed.ConfigMaps(e.ConfigMap).Inline(c), autoscaling.App)
	return sizes.Env, sizes.Command
}

// settingsBefore are those that the checkout has without the edit.
func settingsBefore(e sources.Edit) trial.Settings {
	return lists.Map(e.Containers, func(c autoscaling.Container) trial.ContainerSettings {
		return trial.ContainerSettings{Container: c.Name, Resources: c.Resources}
	})
}

// checkPodLevel names the changes of the Pod's own values that apply makes in a cluster. No edit of a checkout makes
// them, and the targets of autoscalers count on them.
func (r result) checkPodLevel(fit *apply.Fit, s autoscaling.Snapshot) {
	switch changes := r.PodLevelChanges(s); {
	case changes == "":
	case len(fit.Autoscalers) > 0:
		fit.Refuse(apply.AllowAutoscalers, "the new targets hold only if you also change spec.resources: %s", changes)
	default:
		fit.Warn("the Pod's own values hide the new ones, so change spec.resources yourself: %s", changes)
	}
}

// snapshotOf fails if a number is left to another tool, as in "replicas: ${REPLICAS}". The workload is the first object.
func snapshotOf(rendered []any) (autoscaling.Snapshot, error) {
	judged := []any{"HorizontalPodAutoscaler", "VerticalPodAutoscaler", "ScaledObject", "PodDisruptionBudget", "LimitRange", "ResourceQuota"}
	var text []byte
	for i, o := range rendered {
		if i > 0 && !slices.Contains(judged, yamledit.Keys("kind").Get(o)) {
			continue
		}
		document, err := json.Marshal(o)
		if err != nil {
			return autoscaling.Snapshot{}, err
		}
		text = fmt.Appendf(text, "---\n%s\n", document)
	}
	set, err := manifest.Parse("the rendered objects", text)
	if err != nil {
		return autoscaling.Snapshot{}, err
	}
	objects, _, err := snapshot.Checked(set) // its warnings are about other workloads
	if err != nil {
		return autoscaling.Snapshot{}, err
	}
	all, err := snapshot.FromObjects(objects)
	if err != nil {
		return autoscaling.Snapshot{}, err
	}
	return all[0], nil
}

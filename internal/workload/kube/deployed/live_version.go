package deployed

import (
	"cmp"
	"context"
	"slices"
	"strings"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// LiveVersion says how the tested Pod template compares with what the live Pods run.
type LiveVersion struct {
	// Differs says why the template is not what the live Pods run. It is empty if they all run it.
	Differs string
	// Images has an entry for each container that is to run the same code as the live Pods.
	Images []LiveImage
}

// ReadLiveVersion compares the tested Pod template with the live Pods. The template of the workload is no evidence,
// because a paused or stuck rollout, a partition or the strategy OnDelete may keep it from the Pods.
func (r *Reader) ReadLiveVersion(ctx context.Context) LiveVersion {
	if r.undeployed {
		return LiveVersion{Differs: "it is not deployed"}
	}
	if primary, found := PrimaryOf(ctx, r.cluster, r.original); found {
		return LiveVersion{Differs: "Flagger may not have promoted it to " + primary.String()}
	}
	pods, err := r.LivePods(ctx)
	if err != nil {
		return LiveVersion{Differs: "what its Pods run is not known: " + err.Error()}
	}
	pods = slices.DeleteFunc(pods, func(p *core.Pod) bool {
		hasEnded := p.Status.Phase == core.PodFailed || p.Status.Phase == core.PodSucceeded
		return p.DeletionTimestamp != nil || (hasEnded && !r.original.Ends())
	})
	if len(pods) == 0 && !r.hasRunAsItIs() {
		return LiveVersion{Differs: "it has no Pod that shows which version is deployed"}
	}
	v := LiveVersion{Differs: r.changeFrom(ctx, pods)}
	hasManifest := r.next != nil && r.next.Workload != nil
	if hasManifest && v.Differs != "" {
		return v // a release runs what its tags name today
	}
	for _, c := range slices.Concat(r.Template().Spec.Containers, r.Template().Spec.InitContainers) {
		if strings.Contains(c.Image, "@") {
			continue
		}
		image := liveImageOf(c, pods)
		if _, isReplaced := r.replaced[c.Name]; isReplaced || (hasManifest && image.mayBeRebuilt()) {
			v.Differs = cmp.Or(v.Differs, "the tag "+c.Image+" may name a new image")
		} else {
			v.Images = append(v.Images, image)
		}
	}
	return v
}

// hasRunAsItIs reports whether the workload is a Job or a CronJob that has run and is not suspended. The cluster runs
// such a template by itself, and may have deleted the Pods.
func (r *Reader) hasRunAsItIs() bool {
	isSuspended := objects.Path{"spec", "suspend"}.At(r.Initial.Object) == true
	return r.HasRun() && !isSuspended
}

// changeFrom says what the tested template has that one of the Pods does not run. It returns "" if all Pods run it.
func (r *Reader) changeFrom(ctx context.Context, pods []*core.Pod) string {
	var revisions []objects.Object
	if !r.original.Ends() {
		revisions, _ = ListRevisions(ctx, r.cluster, r.original, r.running) // without them, the Pods are compared
	}
	template := r.Template()
	for _, pod := range pods {
		var change string
		if live, found := templateOf(pod, revisions); found {
			change = templateChange(template, live)
		} else {
			change = podChange(template, pod)
		}
		if change != "" {
			return "it has " + change + ", unlike the live Pods"
		}
	}
	return ""
}

// templateOf returns the template from which the Pod was made, if one of the ReplicaSets or ControllerRevisions has it.
func templateOf(pod *core.Pod, revisions []objects.Object) (_ core.PodTemplateSpec, found bool) {
	owner := meta.GetControllerOf(pod).Name // LivePods returns no Pod without an owner
	hash := pod.Labels[apps.ControllerRevisionHashLabelKey]
	// The label holds the name of the revision in a StatefulSet, and the end of that name in a DaemonSet.
	names := []string{owner, hash, owner + "-" + hash}
	revision, found := lists.Find(revisions, func(o objects.Object) bool { return slices.Contains(names, o.GetName()) })
	if data, isPatch := revision.Object["data"].(map[string]any); isPatch {
		revision = objects.Of(data)
	}
	template, err := revision.Template()
	return template, found && err == nil
}

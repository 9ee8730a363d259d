package copies

import (
	"context"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// patch applies text, which is workload.copy_patch, to the copy's manifest. It fails if the patch changes the copy's
// label or any request or limit, or if it removes a tuned container or changes its image. Containers that the patch
// adds are not tuned, and are not in the result.
func (k *Copy) patch(text string, sources deployed.SettingSources) error {
	before := k.Pod()
	spec := k.manifest.Object["spec"].(map[string]any)
	template, err := objects.MergeTemplate(spec["template"].(map[string]any), text)
	if err != nil {
		return err
	}
	spec["template"] = template
	after := k.Pod()
	if after.Labels[deployed.CopyLabel] != before.Labels[deployed.CopyLabel] {
		return fmt.Errorf("it changes the label %s, which identifies the copy", deployed.CopyLabel)
	}
	var left []scenarios.Container
	for _, c := range k.File().Workload.Containers {
		was, _ := deployed.FindContainer(before.Spec, c.Name)
		is, there := deployed.FindContainer(after.Spec, c.Name)
		switch {
		case c.Tune && (!there || is.Image != was.Image):
			return fmt.Errorf("it removes container %s or changes its image, "+
				"so its limits would not be those of %s; give it `tune: false`", c.Name, k.Original())
		case there && !equality.Semantic.DeepEqual(is.Resources, was.Resources):
			return fmt.Errorf("it changes the resources of container %s, which trials set; use its `bounds`", c.Name)
		case there:
			left = append(left, c)
		}
	}
	k.unpatchedSettings = sources.Resolve(before.Spec)
	k.podSettings = sources.Resolve(after.Spec)
	file := k.File()
	file.Workload.Containers = left
	k.SetFile(file)
	k.patchLines = append(describePatch(k.unpatchedSettings, after.Spec), describeClones(after.Spec)...)
	return nil
}

// describePatch returns a line for each change that workload.copy_patch makes to the Pod. The lines tell a replaced
// variable from an added one, because a misspelt name would leave the live database in place. They contain no values.
func describePatch(before deployed.PodSettings, after core.PodSpec) (all []string) {
	for _, c := range slices.Concat(after.InitContainers, after.Containers) {
		was, _ := deployed.FindContainer(before.PodSpec, c.Name)
		if was.Name == "" {
			all = append(all, fmt.Sprintf("adds container %s, which is not tuned", c.Name))
			continue
		}
		for _, v := range c.Env {
			if slices.ContainsFunc(was.Env, func(old core.EnvVar) bool { return equality.Semantic.DeepEqual(old, v) }) {
				continue
			}
			if before.HasVariable(c.Name, v.Name) {
				all = append(all, fmt.Sprintf("replaces variable %s of container %s", v.Name, c.Name))
			} else {
				all = append(all, fmt.Sprintf("adds variable %s to container %s", v.Name, c.Name))
			}
		}
		if !slices.Equal(was.Command, c.Command) || !slices.Equal(was.Args, c.Args) {
			all = append(all, "replaces the command line of container "+c.Name)
		}
		if !equality.Semantic.DeepEqual(was.EnvFrom, c.EnvFrom) {
			all = append(all, "replaces envFrom of container "+c.Name)
		}
	}
	for _, c := range kubernetes.LongRunning(before.PodSpec) {
		if _, there := deployed.FindContainer(after, c.Name); !there {
			all = append(all, "removes container "+c.Name)
		}
	}
	for _, v := range after.Volumes {
		isSame := func(old core.Volume) bool { return equality.Semantic.DeepEqual(old, v) }
		if !slices.ContainsFunc(before.Volumes, isSame) {
			all = append(all, "sets volume "+v.Name)
		}
	}
	return all
}

// LiveClaims returns the names of the copy's PersistentVolumeClaims that the original or another Pod uses too. If the
// Pods can't be listed, it returns all of the copy's claims. A copy has claims only if workload.copy_patch adds them.
func (k *Copy) LiveClaims(ctx context.Context) (names []string) {
	for _, v := range k.Pod().Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		volumes := k.Template().Spec.Volumes
		pods, err := objects.ListAll(ctx, k.Client().Typed.CoreV1().Pods(k.Original().Namespace).List)
		for i := 0; err == nil && i < len(pods.Items); i++ {
			if pods.Items[i].Labels[deployed.CopyLabel] == "" {
				volumes = slices.Concat(volumes, pods.Items[i].Spec.Volumes)
			}
		}
		name := v.PersistentVolumeClaim.ClaimName
		if err != nil || slices.ContainsFunc(volumes, func(live core.Volume) bool {
			return live.PersistentVolumeClaim != nil && live.PersistentVolumeClaim.ClaimName == name
		}) {
			names = append(names, name)
		}
	}
	return names
}

// describeClones returns a line for the plan about each volume of the Pod that is a clone of a PVC.
func describeClones(pod core.PodSpec) (all []string) {
	for _, v := range pod.Volumes {
		if v.Ephemeral == nil || v.Ephemeral.VolumeClaimTemplate == nil {
			continue
		}
		if spec := v.Ephemeral.VolumeClaimTemplate.Spec; spec.DataSource != nil {
			const text = "gives each Pod of the copy a clone of %s (%s), with any pending work in its data. " +
				"With reclaimPolicy Retain, its disk stays afterwards"
			all = append(all, fmt.Sprintf(text, spec.DataSource.Name, spec.Resources.Requests.Storage()))
		}
	}
	return all
}

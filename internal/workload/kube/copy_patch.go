package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// patch applies workload.copy_patch to the manifest. Containers that it adds stay out of the file, and so out of the result.
func (k *Copy) patch(text string, sources settingSources) error {
	before := k.Pod()
	spec := k.manifest.Object["spec"].(map[string]any)
	template, err := patched(spec["template"].(map[string]any), text)
	if err != nil {
		return err
	}
	spec["template"] = template
	after := k.Pod()
	if after.Labels[copyLabel] != before.Labels[copyLabel] {
		return fmt.Errorf("it changes the label %s, which identifies the copy", copyLabel)
	}
	var left []scenarios.Container
	for _, c := range k.file.Workload.Containers {
		was, _ := containerOf(before.Spec, c.Name)
		is, there := containerOf(after.Spec, c.Name)
		switch {
		case c.Tune && (!there || is.Image != was.Image):
			return fmt.Errorf("it removes container %s or changes its image, so its limits would not be those of %s; give it `tune: false`", c.Name, k.original)
		case there && !equality.Semantic.DeepEqual(is.Resources, was.Resources):
			return fmt.Errorf("it changes the resources of container %s, which trials set; use its `bounds`", c.Name)
		case there:
			left = append(left, c)
		}
	}
	k.unpatched, k.told = sources.of(before.Spec), sources.of(after.Spec)
	k.file.Workload.Containers, k.patched = left, append(patchLines(k.unpatched, after.Spec), cloneLines(after.Spec)...)
	return nil
}

// patched merges as kubectl patch does, but a variable or a volume of the patch replaces that of its name whatever its source was.
func patched(template map[string]any, text string) (map[string]any, error) {
	// This names the field of a wrong type. Merging would panic at a name that is a list.
	if err := json.Unmarshal([]byte(text), &core.PodTemplateSpec{}); err != nil {
		return nil, err
	}
	var patch map[string]any
	if err := json.Unmarshal([]byte(text), &patch); err != nil {
		return nil, err
	}
	for _, c := range containersIn(patch, "spec") {
		for _, v := range entries(c, "env") {
			for has, lacks := range map[string]string{"value": "valueFrom", "valueFrom": "value"} {
				if v[has] != nil && v[lacks] == nil {
					v[lacks] = nil
				}
			}
		}
	}
	for _, v := range entries(patch, "spec", "volumes") {
		for _, old := range entries(template, "spec", "volumes") {
			if name, _ := old["name"].(string); v["name"] == name {
				clear(old)
				old["name"] = name
			}
		}
	}
	merged, err := strategicpatch.StrategicMergeMapPatch(template, patch, core.PodTemplateSpec{})
	if err != nil && strings.Contains(err.Error(), "merge key") { // it would quote the entry, which may hold a password
		err = errors.New("an entry of a list lacks its name, mountPath or containerPort")
	}
	if err != nil {
		return nil, err
	}
	// A field that only a newer cluster knows may be in the template, but a misspelt one must not be in the patch.
	unknown := func(t map[string]any) (all []string) {
		if e, is := runtime.AsStrictDecodingError(runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(t, &core.PodTemplateSpec{}, true)); is {
			for _, err := range e.Errors() {
				all = append(all, err.Error())
			}
		}
		return slices.DeleteFunc(all, func(text string) bool { return strings.Contains(text, "$") }) // $patch and its like
	}
	var own map[string]any
	_ = json.Unmarshal([]byte(text), &own) // as above; merging has changed patch
	if all := unknown(own); len(all) > 0 {
		return nil, errors.New(strings.Join(all, ", "))
	}
	return merged, nil
}

// containersIn are the init containers and the containers of the Pod spec at a place.
func containersIn(in map[string]any, at ...string) []map[string]any {
	spec, _ := objects.Path(at).At(in).(map[string]any)
	return slices.Concat(entries(spec, "initContainers"), entries(spec, "containers"))
}

// entries are the mappings of the list at a place.
func entries(in map[string]any, at ...string) (all []map[string]any) {
	list, _ := objects.Path(at).At(in).([]any)
	for _, e := range list {
		if e, ok := e.(map[string]any); ok {
			all = append(all, e)
		}
	}
	return all
}

func containerOf(spec core.PodSpec, name string) (core.Container, bool) {
	return lists.Find(slices.Concat(spec.InitContainers, spec.Containers), func(c core.Container) bool { return c.Name == name })
}

// patchLines tell a variable that is replaced from one that is added: a misspelt name would leave the live database in place.
// They hold no values.
func patchLines(before podSettings, after core.PodSpec) (all []string) {
	for _, c := range slices.Concat(after.InitContainers, after.Containers) {
		was := before.container(c.Name)
		if was.Name == "" {
			all = append(all, fmt.Sprintf("adds container %s, which is not tuned", c.Name))
			continue
		}
		for _, v := range c.Env {
			if slices.ContainsFunc(was.Env, func(old core.EnvVar) bool { return equality.Semantic.DeepEqual(old, v) }) {
				continue
			}
			if _, had := was.variable(v.Name); had {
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
		if _, there := containerOf(after, c.Name); !there {
			all = append(all, "removes container "+c.Name)
		}
	}
	for _, v := range after.Volumes {
		if !slices.ContainsFunc(before.Volumes, func(old core.Volume) bool { return equality.Semantic.DeepEqual(old, v) }) {
			all = append(all, "sets volume "+v.Name)
		}
	}
	return all
}

// LiveClaims are those of the copy's claims that the original or another Pod uses. Only copy_patch gives a copy claims.
func (k *Copy) LiveClaims(ctx context.Context) (names []string) {
	for _, v := range k.Pod().Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		volumes := k.Template().Spec.Volumes
		pods, err := objects.ListAll(ctx, k.client.Typed.CoreV1().Pods(k.original.Namespace).List)
		for i := 0; err == nil && i < len(pods.Items); i++ {
			if pods.Items[i].Labels[copyLabel] == "" {
				volumes = slices.Concat(volumes, pods.Items[i].Spec.Volumes)
			}
		}
		if name := v.PersistentVolumeClaim.ClaimName; err != nil || slices.ContainsFunc(volumes, func(live core.Volume) bool {
			return live.PersistentVolumeClaim != nil && live.PersistentVolumeClaim.ClaimName == name
		}) {
			names = append(names, name)
		}
	}
	return names
}

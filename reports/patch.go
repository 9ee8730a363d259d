package reports

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// errNothingFound is returned by Patch, Kubectl, Kustomize and HelmValues if the run recommends nothing.
var errNothingFound = errors.New("this search found no limits, so there is nothing to apply")

type patched struct {
	Name      string           `yaml:"name" json:"name"`
	Resources patchedResources `yaml:"resources" json:"resources"`
}

// patchedResources has null for a value to remove, as a strategic merge expects.
type patchedResources struct {
	Requests map[string]*string `yaml:"requests,omitempty" json:"requests,omitempty"`
	Limits   map[string]*string `yaml:"limits,omitempty" json:"limits,omitempty"`
}

// patchOf has only the resources that were derived.
func patchOf(r Run) (containers []patched, body map[string]any, err error) {
	if r.inEngine() && r.work().several {
		return nil, nil, errors.New("this result is for several services, and this format holds one: use --output patch or compose")
	}
	if r.work().several {
		return nil, nil, errApplication
	}
	lists := map[string][]patched{}
	for _, before := range r.Goal.Before {
		after, ok := r.result().Settings.Of(before.Container)
		if !ok || !tuned(r.Goal, before.Container) {
			continue
		}
		c := patched{before.Container, patchedResources{map[string]*string{}, map[string]*string{}}}
		if r.Goal.Derives(trial.Limit{Container: c.Name, Resource: trial.CPU}) {
			change(c.Resources.Requests, "cpu", before.CPURequest, after.CPURequest)
			change(c.Resources.Limits, "cpu", before.CPULimit, after.CPULimit)
		}
		if r.Goal.Derives(trial.Limit{Container: c.Name, Resource: trial.Memory}) {
			change(c.Resources.Requests, "memory", before.MemoryRequest, after.MemoryRequest)
			change(c.Resources.Limits, "memory", before.MemoryLimit, after.MemoryLimit)
		}
		list := "containers"
		if slices.ContainsFunc(r.File.Workload.Containers, func(x scenarios.Container) bool { return x.Name == c.Name && x.Sidecar }) {
			list = "initContainers"
		}
		lists[list], containers = append(lists[list], c), append(containers, c)
	}
	if len(containers) == 0 {
		return nil, nil, errNothingFound
	}
	spec := map[string]any{"template": map[string]any{"spec": lists}}
	if kind, _, _ := objectOf(r); kind == "CronJob" {
		spec = map[string]any{"jobTemplate": map[string]any{"spec": spec}}
	}
	if n := r.Replicas(); n > 0 {
		spec["replicas"] = n
	}
	return containers, map[string]any{"spec": spec}, nil
}

// Patch writes a strategic-merge patch for `kubectl patch --patch-file`.
func Patch(w io.Writer, r Run) error {
	if r.inEngine() && r.work().several {
		return servicePatches(w, r)
	}
	_, body, err := patchOf(r)
	if err != nil {
		return err
	}
	return writePatch(w, r, body)
}

// Kubectl is the command that applies the recommended settings. Users paste it, so names with control characters are an
// error; so is assumed traffic, or a workload that can't be patched.
func Kubectl(r Run) (string, error) {
	if text := assumed(r); text != "" {
		return "", errors.New(text)
	}
	_, body, err := patchOf(r)
	if err != nil {
		return "", err
	}
	kind, name, err := objectOf(r)
	if err != nil {
		return "", err
	}
	if kind == "Job" {
		return "", errors.New("the Pod template of a Job can't be patched; use \"plimsoll apply\", or -o patch for its manifest")
	}
	b, err := json.Marshal(body)
	if err != nil {
		return "", fmt.Errorf("write patch: %w", err)
	}
	commands, err := autoscalerCommands(r) // first: a VPA would change the new Pods
	if err != nil {
		return "", err
	}
	command := strings.Join(append(commands,
		fmt.Sprintf("kubectl patch %s --type strategic -p %s%s", shell.Word(strings.ToLower(kind)+"/"+name), shell.Word(string(b)), whereFlags(r))), " && ")
	if strings.ContainsFunc(command, printable.Unsafe) {
		return "", fmt.Errorf("no kubectl command for %q: a name holds control characters", name)
	}
	return command, nil
}

// Kustomize writes the kustomization.yaml of a component: save it in a folder, and list that under "components" of an
// overlay.
func Kustomize(w io.Writer, r Run) error {
	_, body, err := patchOf(r)
	if err != nil {
		return err
	}
	kind, name, err := objectOf(r)
	if err != nil {
		return err
	}
	body["apiVersion"], body["kind"], body["metadata"] = r.work().apiVersion, kind, map[string]string{"name": name}
	text, err := yamlText(body)
	if err != nil {
		return err
	}
	if _, err := autoscalerCommands(r); err != nil {
		return err
	}
	patches := []map[string]any{{"target": map[string]string{"kind": kind, "name": name}, "patch": text}}
	result, _ := r.ended()
	for _, c := range result.Autoscalers {
		patches = append(patches, map[string]any{"target": map[string]string{"kind": c.Kind, "name": c.Name}, "patch": c.Patch})
	}
	return writePatch(w, r, map[string]any{"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component", "patches": patches})
}

// helmContainer stands for a container's name in the path of Helm values.
const helmContainer = "{container}"

// HelmValues writes the resources of each container as Helm values at path: keys joined by dots, in which HelmContainer
// becomes the container's name.
func HelmValues(w io.Writer, r Run, path string) error {
	containers, _, err := patchOf(r)
	if err != nil {
		return err
	}
	if len(containers) > 1 && !strings.Contains(path, helmContainer) {
		return fmt.Errorf("values of %d containers do not fit at %q; put %s into the path", len(containers), path, helmContainer)
	}
	keys := strings.Split(path, ".")
	if slices.Contains(keys, "") {
		return fmt.Errorf("path %q: an empty key; give keys joined by dots, as in web.resources", path)
	}
	values := map[string]any{}
	for _, c := range containers {
		into := values
		for i, key := range keys {
			key = strings.ReplaceAll(key, helmContainer, c.Name) // a name with dots stays one key
			if i == len(keys)-1 {
				into[key] = c.Resources
				break
			}
			if _, ok := into[key].(map[string]any); !ok {
				into[key] = map[string]any{}
			}
			into = into[key].(map[string]any)
		}
	}
	return writePatch(w, r, values)
}

// kinds are the workloads whose containers a strategic merge matches by name, by kubectl's names for them. An Argo
// Rollout is a custom resource: a merge would replace all its containers.
var kinds = map[string]string{"deployment": "Deployment", "deployments": "Deployment", "deploy": "Deployment", "statefulset": "StatefulSet",
	"statefulsets": "StatefulSet", "sts": "StatefulSet", "daemonset": "DaemonSet", "daemonsets": "DaemonSet", "ds": "DaemonSet",
	"job": "Job", "cronjob": "CronJob", "cj": "CronJob"}

// objectOf returns an error for a workload that can't be patched.
func objectOf(r Run) (kind, name string, err error) {
	if r.File.Workload.Object == "" {
		return "", "", fmt.Errorf("%q is not an object in a cluster: use --output patch or helm-values", clean(r.File.Workload.Name))
	}
	resource, name, _ := strings.Cut(r.File.Workload.Object, "/")
	resource, _, _ = strings.Cut(strings.ToLower(resource), ".")
	kind, ok := kinds[resource]
	if !ok {
		return "", "", fmt.Errorf("a patch would replace all containers of %q: only Deployments, StatefulSets and DaemonSets are merged by the name of a container; use --output helm-values", clean(r.File.Workload.Object))
	}
	return kind, name, nil
}

// writePatch writes YAML below a comment that says where it comes from.
func writePatch(w io.Writer, r Run, v any) error {
	text, err := yamlText(v)
	if err != nil {
		return err
	}
	note := ""
	if r.Simulated {
		note = "# " + simulatedText + "\n"
	}
	if text := assumed(r); text != "" {
		note += "# " + clean(sentence(text)) + "\n"
	}
	result, _ := r.ended()
	for _, c := range result.Autoscalers {
		note += "# These values go with " + ChangeText(c) + ".\n"
	}
	for _, text := range LaunchWarnings(r) {
		note += "# " + sentence(clean(text)) + "\n"
	}
	for _, c := range result.Conflicts {
		note += "# Error: " + sentence(clean(conflictText(c))) + "\n"
	}
	_, err = fmt.Fprintf(w, "%s# Plimsoll %s, %s: %s.\n%s", note, clean(r.Version), units.Count(len(r.Trials), "trial"), headline(r), text)
	return err
}

func yamlText(v any) (string, error) {
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := e.Encode(v); err != nil {
		return "", fmt.Errorf("write YAML: %w", err)
	}
	return b.String(), e.Close()
}

// manifest has the resources of each searched container, to paste; empty for a simulated run.
func manifest(r Run) string {
	containers, _, err := patchOf(r)
	if err != nil || r.Simulated {
		return ""
	}
	note := ""
	if !r.result().Verified {
		note = ", not confirmed"
	}
	if assumed(r) != "" {
		note += ", not for production: the traffic was assumed"
	}
	var b strings.Builder
	if n := r.Replicas(); n > 0 {
		fmt.Fprintf(&b, "replicas: %d\n", n)
	}
	for _, c := range containers {
		fmt.Fprintf(&b, "resources: # %s%s\n", clean(c.Name), note)
		for _, kind := range []struct {
			name   string
			values map[string]*string
		}{{"requests", c.Resources.Requests}, {"limits", c.Resources.Limits}} {
			var parts []string
			for _, resource := range []string{"cpu", "memory"} {
				if value := kind.values[resource]; value != nil {
					parts = append(parts, resource+": "+*value)
				}
			}
			if len(parts) > 0 {
				fmt.Fprintf(&b, "  %s: {%s}\n", kind.name, strings.Join(parts, ", "))
			}
		}
	}
	return b.String()
}

// tuned tells whether any limit of the container was searched.
func tuned(g trial.Goal, container string) bool {
	return slices.ContainsFunc(g.Limits, func(s trial.Searched) bool { return s.Container == container })
}

// change adds null for a value that was set and must go.
func change[T interface {
	~int64
	String() string
}](values map[string]*string, resource string, before, after T) {
	if after > 0 {
		values[resource] = new(after.String())
	} else if before > 0 {
		values[resource] = nil
	}
}

package copies

import (
	"errors"
	"maps"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// FollowAdvice makes the next Pods of the copy run with the advised runtime settings.
func (k *Copy) FollowAdvice(all []trial.RuntimeAdvice) { k.advice = all }

// AdaptTemplate writes the advised runtime settings, the heap changes and Plimsoll's sidecars into the copy's Pod
// template. It records no original values, because a copy is deleted and not restored.
func (k *Copy) AdaptTemplate(e *objects.Edit) error {
	t := k.Pod()
	now, err := objects.Of(e.Object).Template()
	if err != nil {
		return err
	}
	for _, c := range kubernetes.LongRunning(t.Spec) {
		own := runtimes.AdviceOn(c.Name, k.advice)
		limits, _ := deployed.SettingsIn(now.Spec).Of(c.Name)
		options := k.NextHeapChanges.Options(c.Name, deployed.ProgramOf(withAdvice(c, own)), limits.MemoryLimit)
		if len(own) == 0 && options == "" && !k.HeapChanges.Has(c.Name) {
			continue
		}
		if len(own) > 0 {
			c = withAdvice(c, own)
		}
		if options != "" {
			c.Env = withJavaOptions(c, k.NextHeapChanges.Read[c.Name].LastOptions, options)
		}
		for _, v := range k.NextHeapChanges.Variables(c.Name) {
			others := slices.DeleteFunc(slices.Clone(c.Env), func(own core.EnvVar) bool { return own.Name == v[0] })
			c.Env = append(others, core.EnvVar{Name: v[0], Value: v[1]})
		}
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&c)
		if err != nil {
			return err
		}
		for _, name := range []string{"env", "command", "args"} {
			list := kube.ContainerListOf(t.Spec, c.Name)
			path := objects.Path{"spec", "template", "spec", list, "[" + c.Name + "]", name}
			if err := e.Put(path, fields[name], 0); err != nil {
				return err
			}
		}
	}
	return errors.Join(k.writeAttachVolume(e), k.writeSidecars(e), k.writePins(e))
}

// withAdvice returns the container with its variables and arguments changed as advised. The variables keep their order,
// because a variable may refer to earlier ones.
func withAdvice(c core.Container, advice []trial.RuntimeAdvice) core.Container {
	sizes := kubernetes.RuntimeSizes(c)
	env := map[string]string{}
	for _, v := range c.Env {
		if sizes[v.Name] != "" && v.ValueFrom == nil {
			env[v.Name] = v.Value
		}
	}
	env, words := runtimes.Follow(advice, env, slices.Concat(c.Command, c.Args))
	if len(c.Command) > 0 {
		c.Command = words
		c.Args = nil
	} else {
		c.Args = words
	}
	c.Env = slices.Clone(c.Env)
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if !slices.ContainsFunc(c.Env, func(v core.EnvVar) bool { return v.Name == name }) {
			c.Env = append(c.Env, core.EnvVar{Name: name})
		}
	}
	for i, v := range c.Env {
		if value, ok := env[v.Name]; ok {
			c.Env[i] = core.EnvVar{Name: v.Name, Value: value}
		}
	}
	return c
}

package kube

import (
	"maps"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/trial"
)

// Advise returns the runtime settings in the Pod template, such as a heap size, that conflict with these limits.
func (k *deployed) Advise(settings trial.Settings) []trial.RuntimeAdvice {
	t := k.Template()
	var all []trial.RuntimeAdvice
	for _, c := range kubernetes.LongRunning(t.Spec) {
		if limits, ok := settings.Of(c.Name); ok {
			all = append(all, runtimes.Advise(limits, kubernetes.RuntimeSizes(c), slices.Concat(c.Command, c.Args))...)
		}
	}
	return all
}

// FollowAdvice makes the next Pods run with the advised settings.
func (k *Copy) FollowAdvice(all []trial.RuntimeAdvice) { k.advice = all }

// adapt records no original values, as a copy is deleted.
func (k *Copy) adapt(e *objects.Edit) error {
	t := k.Pod()
	now, err := objects.Of(e.Object).Template()
	if err != nil {
		return err
	}
	for _, c := range kubernetes.LongRunning(t.Spec) {
		own := runtimes.AdviceOn(c.Name, k.advice)
		limits, _ := SettingsIn(now.Spec).Of(c.Name)
		options := k.nextHeaps.Options(c.Name, programOf(followed(c, own)), limits.MemoryLimit)
		if len(own) == 0 && options == "" && !k.heaps.Has(c.Name) {
			continue
		}
		if len(own) > 0 {
			c = followed(c, own)
		}
		if options != "" {
			c.Env = withJavaOptions(c, k.nextHeaps.Read[c.Name].LastOptions, options)
		}
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&c)
		if err != nil {
			return err
		}
		for _, name := range []string{"env", "command", "args"} {
			if err := e.Put(objects.Path{"spec", "template", "spec", listOf(t.Spec, c.Name), "[" + c.Name + "]", name}, fields[name], 0); err != nil {
				return err
			}
		}
	}
	return k.writeSidecars(e)
}

// followed keeps the order of variables, as one may refer to those before it.
func followed(c core.Container, advice []trial.RuntimeAdvice) core.Container {
	sizes, env := kubernetes.RuntimeSizes(c), map[string]string{}
	for _, v := range c.Env {
		if sizes[v.Name] != "" && v.ValueFrom == nil {
			env[v.Name] = v.Value
		}
	}
	env, words := runtimes.Follow(advice, env, slices.Concat(c.Command, c.Args))
	if len(c.Command) > 0 {
		c.Command, c.Args = words, nil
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

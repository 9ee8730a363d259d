package gitops

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// checkOwners reads the annotations in the checkout, which may be newer than those that a scan saw in the cluster.
func (r result) checkOwners(e sources.Edit) error {
	object := e.Rendered[0]
	template := field(object, "spec.template")
	if template == nil {
		template = field(object, "spec.jobTemplate.spec.template")
	}
	w := owners.Workload{
		Object:      placeOf(r.want.String(), object),
		PodTemplate: placeOf("the Pod template of "+r.want.String(), template),
		Today:       r.Report.Goal.Before,
	}
	for _, key := range []string{"spec.containers", "spec.initContainers"} {
		containers, _ := field(template, key).([]any)
		for _, c := range containers {
			w.Containers = append(w.Containers, fmt.Sprint(field(c, "name")))
		}
	}
	for _, o := range e.Rendered {
		if field(o, "kind") == "Namespace" && field(o, "metadata.name") == r.want.Namespace {
			w.Namespace = placeOf("namespace "+r.want.Namespace, o)
		}
	}
	decision, err := owners.Read(w)
	if err != nil {
		return fault.BadInput(fmt.Errorf("%s: %w", e.Place, err))
	}
	return r.Respects(decision, settingsBefore(e))
}

func field(object any, keys string) any { return yamledit.Keys(keys).Get(object) }

// placeOf takes a value without quotes, such as true, for its text.
func placeOf(name string, object any) owners.Place {
	texts := func(keys string) map[string]string {
		all := map[string]string{}
		values, _ := field(object, keys).(map[string]any)
		for key, value := range values {
			all[key] = fmt.Sprint(value)
		}
		return all
	}
	return owners.Place{Name: name, Annotations: texts("metadata.annotations"), Labels: texts("metadata.labels")}
}

package gitops

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/internal/render"
)

// checkOwners reads the annotations in the checkout, which may be newer than those that a scan saw in the cluster.
func (r result) checkOwners(e sources.Edit) error {
	object := e.Rendered[0]
	template := render.Get(object, "spec.template")
	if template == nil {
		template = render.Get(object, "spec.jobTemplate.spec.template")
	}
	w := owners.Workload{
		Object:      placeOf(r.want.String(), object),
		PodTemplate: placeOf("the Pod template of "+r.want.String(), template),
		Today:       r.Report.Goal.Before,
	}
	for _, key := range []string{"spec.containers", "spec.initContainers"} {
		for _, c := range render.List(template, key) {
			w.Containers = append(w.Containers, fmt.Sprint(render.Get(c, "name")))
		}
	}
	for _, o := range e.Rendered {
		if render.Get(o, "kind") == "Namespace" && render.Get(o, "metadata.name") == r.want.Namespace {
			w.Namespace = placeOf("namespace "+r.want.Namespace, o)
		}
	}
	decision, err := owners.Read(w)
	if err != nil {
		return fault.BadInput(fmt.Errorf("%s: %w", e.Place, err))
	}
	return r.Respects(decision, settingsBefore(e))
}

// placeOf takes a value without quotes, such as true, for its text.
func placeOf(name string, object any) owners.Place {
	texts := func(keys string) map[string]string {
		all := map[string]string{}
		for key, value := range render.MapOf(render.Get(object, keys)) {
			all[key] = fmt.Sprint(value)
		}
		return all
	}
	return owners.Place{Name: name, Annotations: texts("metadata.annotations"), Labels: texts("metadata.labels")}
}

package sources

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// change is one field of a rendered object.
type change struct {
	name       string
	of         render.Object
	path       yamledit.Path
	old, value any
	// resources is the path of those of a container, if the field is one of them.
	resources yamledit.Path
}

// changed is objects with changes.
func changed(objects []render.Object, changes []change) []render.Object {
	objects = slices.Clone(objects)
	for _, c := range changes {
		for i, o := range objects {
			if o.ID == c.of.ID {
				objects[i].Value = c.path.With(o.Value, plain(c.value))
			}
		}
	}
	return objects
}

// plain is a value to be written as it is read again. An embedded text stays what it holds.
func plain(value any) any {
	switch value := value.(type) {
	case yamledit.Embedded:
		return plain(value.Value)
	case yamledit.Fields:
		fields := map[string]any{}
		for pair := range slices.Chunk(value, 2) {
			fields[render.Text(pair[0])] = plain(pair[1])
		}
		return fields
	case []any:
		entries := make([]any, len(value))
		for i, entry := range value {
			entries[i] = plain(entry)
		}
		return entries
	}
	return value
}

func replicas() yamledit.Path { return yamledit.Keys("spec.replicas") }

// changer collects the changes to one object, each on top of those before.
type changer struct {
	render.Object
	steps    [][]change
	warnings []string
}

func (c *changer) set(name string, p yamledit.Path, value any, resources yamledit.Path) {
	old := p.Get(c.Value)
	if sameAmount(old, value) {
		return
	}
	next := change{name, c.Object, p, old, value, resources}
	if n := len(c.steps) - 1; n >= 0 && resources != nil && slices.Equal(c.steps[n][0].resources, resources) {
		c.steps[n] = append(c.steps[n], next)
	} else {
		c.steps = append(c.steps, []change{next})
	}
	c.Value = p.With(c.Value, value)
}

// changes are what the rendered objects lack. The resources of a container are one step. It tells edit what it finds.
func (s *search) changes(edit *Edit, workload render.Object, rendered []render.Object) ([][]change, error) {
	c := changer{Object: workload}
	for _, settings := range s.want.Settings {
		if err := s.changeContainer(&c, settings); err != nil {
			return nil, err
		}
		container := render.ContainerOf(workload.Value, settings)
		if tested := s.want.Images[container.Name]; render.Varies(container.Image) &&
			render.Glob(render.Placeholder.ReplaceAllString(container.Image, render.Unknown))(tested) {
			s.Warnings = append(s.Warnings,
				fmt.Sprintf("the checkout leaves the image %s open; check that it is still %s", container.Image, tested))
			container.Image = tested
		}
		edit.Containers = append(edit.Containers, container)
	}
	edit.Edited = c.Value
	if s.want.Replicas > 0 {
		c.set("replicas", replicas(), s.want.Replicas, nil)
	}
	steps := c.steps
	for _, scaler := range s.want.Autoscalers {
		wanted := render.ID{Kind: scaler.Kind, Namespace: s.want.Namespace, Name: scaler.Name}
		found := slices.DeleteFunc(slices.Clone(rendered), func(o render.Object) bool { return !o.Is(wanted) })
		if len(found) != 1 {
			edit.Unwritten = append(edit.Unwritten, fmt.Sprintf("%s %s must change with the CPU and memory requests, but is rendered %d times here", scaler.Kind, scaler.Name, len(found)))
			continue
		}
		c := changer{Object: found[0]}
		if err := c.changeAutoscaler(scaler); err != nil {
			return nil, err
		}
		steps = append(steps, c.steps...)
		s.Warnings = lists.AppendNew(s.Warnings, c.warnings...)
	}
	for _, c := range slices.Concat(steps...) {
		if old := render.Text(c.old); c.resources != nil && strings.ContainsAny(old, "${<") {
			return nil, fmt.Errorf("%s is %s, which another tool fills in; change it there", c.name, old)
		}
	}
	return steps, nil
}

func (s *search) changeContainer(c *changer, settings trial.ContainerSettings) error {
	name := settings.Container
	container := render.ContainerPath(c.Value, name)
	resources, before := container.To("resources"), c.Value
	searched := lists.Filter([]trial.Resource{trial.CPU, trial.Memory}, func(r trial.Resource) bool {
		return slices.Contains(s.want.Limits, trial.Limit{Container: name, Resource: r})
	})
	for _, bound := range []string{"request", "limit"} {
		for _, r := range searched {
			var value any = amount(settings, bound, r)
			if sameAmount(value, 0) {
				value = yamledit.Removed{}
			}
			field, p := fmt.Sprintf("%s %s %s", name, r.Name(), bound), resources.To(bound+"s", string(r))
			c.set(field, p, value, resources)
		}
	}
	for _, r := range searched { // a request of the whole Pod would hide the new one
		if request := resources.To("requests", string(r)); !sameAmount(request.Get(before), request.Get(c.Value)) {
			c.set("Pod "+r.Name()+" request", render.PodPath(c.Value).To("resources", "requests", string(r)), yamledit.Removed{}, nil)
		}
	}
	for _, advice := range runtimes.AdviceOn(name, s.want.Advice) {
		if err := c.follow(container, advice); err != nil {
			return err
		}
	}
	return nil
}

// follow changes the variables and arguments that one piece of advice is about.
func (c *changer) follow(container yamledit.Path, advice trial.RuntimeAdvice) error {
	all, name := []trial.RuntimeAdvice{advice}, advice.Container+" "+advice.Setting
	env, command := render.RuntimeOf(container.Get(c.Value))
	next, _ := runtimes.Follow(all, env, nil)
	steps := len(c.steps)
	for _, variable := range slices.Sorted(maps.Keys(next)) {
		p := container.To("env", yamledit.Named(variable))
		if next[variable] == env[variable] {
			continue
		}
		if p.To("valueFrom").Get(c.Value) != nil {
			return fmt.Errorf("%s must become %s, but has valueFrom; change it there", name, advice.Suggest)
		}
		c.set(advice.Container+" "+variable, p.To("value"), next[variable], nil)
	}
	for _, key := range []string{"command", "args"} {
		was := render.Texts(render.List(container.Get(c.Value), key))
		_, is := runtimes.Follow(all, env, was)
		for i := 0; i < len(was); i++ {
			if len(was) > len(is) && (i == len(is) || was[i] != is[i]) {
				c.set(name, container.To(key, i), yamledit.Removed{}, nil)
				was, i = slices.Delete(was, i, i+1), i-1
			} else {
				c.set(name, container.To(key, i), is[i], nil)
			}
		}
	}
	if len(c.steps) == steps && !strings.Contains(fmt.Sprint(env, command), advice.Suggest) {
		return fmt.Errorf("%s was %s in the search and must become %s, but the checkout has neither; tune what the checkout deploys", name, advice.Now, advice.Suggest)
	}
	return nil
}

func (c *changer) changeAutoscaler(scaler trial.AutoscalerChange) error {
	patch, err := yamledit.Read([]byte(scaler.Patch))
	if err != nil || len(patch) == 0 {
		return fmt.Errorf("the report has no valid patch for %s %s", scaler.Kind, scaler.Name)
	}
	for _, v := range scaler.Values {
		if v.IsAbsolute() {
			v = c.makeAbsolute(scaler, v, patch[0])
		}
		name := scaler.Kind + " " + scaler.Name + " " + v.Name
		to, err := yamledit.Read([]byte(v.To))
		if err != nil || len(to) == 0 {
			return fmt.Errorf("the report has no valid value for %s", name)
		}
		if strings.HasPrefix(v.Field, "spec.behavior.") && render.Word(c.Value, "apiVersion") == "autoscaling/v1" {
			return fmt.Errorf("%s must become %s, but autoscaling/v1 has no behavior; write it as autoscaling/v2", name, v.To)
		}
		p, value := c.pathOf(name, v.Field, patch[0]), to[0]
		if p == nil {
			return fmt.Errorf("%s must become %s, but the checkout has no such metric; tune what the checkout deploys", name, v.To)
		}
		if v.IsBound && !raises(p.Get(c.Value), v.To) {
			continue
		}
		if _, isText := p.Get(c.Value).(string); isText || strings.HasPrefix(v.Field, "spec.triggers") {
			value = render.Text(value)
		}
		c.set(name, p, value, nil)
	}
	return nil
}

// raises reports whether a number of replicas is higher than the one in the checkout, or the checkout has none.
func raises(inCheckout any, replicas string) bool {
	now, err := strconv.Atoi(render.Text(inCheckout))
	next, _ := strconv.Atoi(replicas) // a search has written it
	return err != nil || next > now
}

// pathOf finds a field of the cluster's autoscaler in that of the checkout, whose lists may have another order. It adds the entry
// of a list if patch has a new one.
func (c *changer) pathOf(name, field string, patch any) yamledit.Path {
	before, rest, inList := strings.Cut(field, "[")
	if !inList {
		return yamledit.Keys(field)
	}
	entry, rest, _ := strings.Cut(rest, "].")
	p, below, entries := yamledit.Keys(before), yamledit.Keys(rest), render.List(c.Value, before)
	n, err := strconv.Atoi(entry)
	if err != nil {
		at := slices.IndexFunc(entries, func(e any) bool { return render.Word(e, "containerName") == entry })
		if at < 0 {
			at = len(entries)
			added := slices.IndexFunc(render.List(patch, before), func(e any) bool { return render.Word(e, "containerName") == entry })
			if added < 0 {
				return nil
			}
			c.set(name, p.To(yamledit.Append{}), render.List(patch, before)[added], nil)
		}
		return p.To(at).To(below...)
	}
	tested := p.To(n).Get(patch)
	if render.Word(c.Value, "apiVersion") == "autoscaling/v1" && render.Word(tested, "resource.name") == "cpu" {
		return yamledit.Keys("spec.targetCPUUtilizationPercentage")
	}
	if len(entries) == 0 && tested != nil { // the cluster filled in its default
		c.set(name, p, p.Get(patch), nil)
		return p.To(n).To(below...)
	}
	for i, e := range entries {
		if below.Get(e) != nil && !slices.ContainsFunc([]string{"type", "resource.name", "containerResource.name", "containerResource.container", "metadata.containerName"},
			func(key string) bool { return render.Word(e, key) != render.Word(tested, key) }) {
			return p.To(i).To(below...)
		}
	}
	return nil
}

// amount is a "request" or a "limit".
func amount(s trial.ContainerSettings, bound string, r trial.Resource) string {
	if r == trial.CPU {
		return map[string]fmt.Stringer{"request": s.CPURequest, "limit": s.CPULimit}[bound].String()
	}
	return map[string]fmt.Stringer{"request": s.MemoryRequest, "limit": s.MemoryLimit}[bound].String()
}

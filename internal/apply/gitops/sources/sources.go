// Package sources edits the resources of a workload where a checkout sets them, and proves the edit by rendering.
// Start with Plan: package render finds the root of the workload, changes.go says what must change in the rendered
// objects, write.go tries ways to write that, and proof.go accepts a way.
// The short way is draft.go, which takes the likeliest way, and batch.go, which proves many drafts at once.
package sources

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// Want is a workload and what it shall get.
type Want struct {
	render.Workload
	// Limits are those that were searched. The workload's Settings are written for them; 0 removes a value.
	Limits      []trial.Limit
	Advice      []trial.RuntimeAdvice
	Autoscalers []trial.AutoscalerChange
	// Replicas are those that Settings were tested with; 0: they stay.
	Replicas int
}

// Edit is a proven change that is not yet written.
type Edit struct {
	// Place is like "the Kustomize overlay overlays/prod".
	Place string
	// Files are empty if the checkout has the values already.
	Files    []File
	Values   []Value
	Warnings []string
	// Roots is the number of roots that were rendered before and after.
	Roots int
	// Unfollowed are the readers of an edited file for which the effect is not known.
	Unfollowed []error
	// Shared are the requests and limits that change beside the wanted ones, such as those of a migration. Derived are
	// the other fields that the chart changes.
	Shared, Derived []string
	// Rendered are the objects of the place before the edit, the workload first.
	Rendered []any
	// Containers are those of Want.Settings, with their images and their resources before the edit.
	Containers []autoscaling.Container
	// Edited is the workload after the edit. ConfigMap returns the data of a ConfigMap that is deployed with it.
	Edited    any
	ConfigMap func(name string) (data map[string]string, found bool)
	// Unwritten says which autoscalers had to change too, and are not in the checkout.
	Unwritten []string

	// draft has made it; nil if it is proven.
	draft *search
}

// Value is one that changes in the rendered objects. From or To is empty if it is not set.
type Value struct{ Name, From, To string }

// search is one call of Plan or Draft.
type search struct {
	render.Search
	ctx   context.Context
	want  Want
	batch *batch
	// drafted are the edits of the batch, with those of this draft.
	drafted render.Edits
	// random are the fields that differ without an edit.
	random map[string]bool

	workload render.Object
	intended []change
	// lenient accepts readers that can't be followed; blocked is true once such a reader has stopped a way.
	lenient, blocked bool
}

func (s *search) run() (_ Edit, err error) {
	where := s.Where
	if s.workload, err = s.Find(); err != nil {
		return Edit{}, err
	}
	if s.IsDraft && s.isDrafted() {
		return Edit{}, ErrNoDraft
	}
	s.StandIn(s.workload.Root)
	edit := Edit{Place: s.Describe(s.workload.Root), ConfigMap: s.configMap}
	if err := s.plan(&edit); err != nil {
		return Edit{}, fmt.Errorf("%s: %w", edit.Place, cmp.Or(s.ctx.Err(), err))
	}
	if edit.Warnings = s.Warnings; where.Branch == "" && !render.IsCheckout(where.Root) {
		edit.Warnings = append(edit.Warnings, where.Root+" is not in a Git checkout; check that nothing outside of it reads the edited files")
	}
	return edit, nil
}

func (s *search) plan(edit *Edit) error {
	rendered := s.surroundings()
	for _, o := range rendered {
		edit.Rendered = append(edit.Rendered, o.Value)
	}
	steps, err := s.changes(edit, s.workload, rendered)
	if s.intended = slices.Concat(steps...); err != nil || len(steps) == 0 {
		return err
	}
	write := s.writeProven
	if s.IsDraft {
		write = s.draft
	}
	e, err := write(edit, steps)
	if err != nil {
		return s.withUncommitted(err)
	}
	for _, c := range s.intended {
		// other options in the same text may be secret
		from, to := yamledit.Difference(render.Text(c.old), render.Text(c.value))
		edit.Values = append(edit.Values, Value{c.name, from, to})
	}
	for _, path := range slices.Sorted(maps.Keys(e)) {
		before, err := s.batch.edits.Read(path)
		if err != nil {
			return err
		}
		if _, known := s.Originals[path]; !known {
			s.Originals[path] = before
		}
		edit.Files = append(edit.Files, File{filepath.ToSlash(s.Name(path)), before, e[path]})
	}
	for _, r := range s.workload.Root.Chain() {
		if len(s.Edited(r.Reads, e)) > 0 && !reaches(s.Where, strings.TrimPrefix(r.Revision, "refs/heads/")) {
			s.Warnings = append(s.Warnings, fmt.Sprintf("%s deploys the revision %s; take the edit there", r.Carrier, r.Revision))
		}
	}
	return nil
}

func (s *search) writeProven(edit *Edit, steps [][]change) (render.Edits, error) {
	s.lenient = s.workload.Root.Doubted() != nil
	e, err := s.write(nil, steps)
	if err != nil && s.blocked { // the user may allow these readers
		s.lenient = true
		e, err = s.write(nil, steps)
	}
	if err != nil {
		return nil, err
	}
	return e, s.prove(edit, e)
}

// reaches is true if the edit will get to a revision. A branch that is only checked out is on its way into main or master.
func reaches(w render.Where, revision string) bool {
	trunk := func(branch string) bool { return branch == "main" || branch == "master" }
	return revision == "" || revision == "HEAD" || revision == w.Branch || trunk(revision) && !trunk(w.Branch) && !w.IsBase
}

// configMap returns the data of a ConfigMap that the root of the workload renders, or else a root beside it.
func (s *search) configMap(name string) (data map[string]string, found bool) {
	o, found := s.LookUp(s.workload.Root, render.ID{Kind: "ConfigMap", Namespace: s.want.Namespace, Name: name}, nil)
	data = map[string]string{}
	for key, value := range render.MapOf(render.Get(o.Value, "data")) {
		data[key] = render.Text(value)
	}
	return data, found
}

// surroundings are the workload, the other objects of its root and those beside its HelmRelease, and its autoscalers elsewhere.
func (s *search) surroundings() []render.Object {
	r := s.workload.Root
	all, _ := s.Render(r, nil) // it was rendered
	if r.Carrier.Kind == "HelmRelease" {
		beside, _ := s.Render(r.Parent, nil) // a failure is a doubt of the proof
		all = append(all, beside...)
	}
	for _, a := range s.want.Autoscalers {
		wanted := render.ID{Kind: a.Kind, Namespace: s.want.Namespace, Name: a.Name}
		if !slices.ContainsFunc(all, func(o render.Object) bool { return o.Is(wanted) }) {
			if o, ok := s.LookUp(r, wanted, nil); ok {
				all = append(all, o)
			}
		}
	}
	all = slices.DeleteFunc(all, func(o render.Object) bool { return o.ID == s.workload.ID })
	return append([]render.Object{s.workload}, all...)
}

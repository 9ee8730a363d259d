// Package sources finds where a checkout sets the resources of a workload, edits them there, and proves the edit by rendering.
// Start with Plan: find.go chooses the place, changes.go says what must change in the rendered objects, manifests.go and values.go
// try ways to write that, and proof.go accepts one.
package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/trial"
)

// Want is a workload and what it shall get.
type Want struct {
	Kind, Namespace, Name string
	// Settings are written for the Limits that were searched; 0 removes a value.
	Settings    trial.Settings
	Limits      []trial.Limit
	Advice      []trial.RuntimeAdvice
	Autoscalers []trial.AutoscalerChange
	// Replicas are those that Settings were tested with; 0: they stay.
	Replicas int
	// Images by container are those that were tested; may be nil.
	Images map[string]string
}

func (w Want) String() string { return w.Kind + " " + w.Name }

// Where is the part of a checkout in which the workload is looked for.
type Where struct {
	// Root is the checkout, all of which the proof covers. Path is a folder or a file in it. Both are absolute, without links.
	Root, Path string
	// Chart is a folder that stands for the chart of the release; Values are its files, weakest first; Release is its name. All are optional.
	Chart   string
	Values  []string
	Release string
}

// Edit is a proven change that is not yet written.
type Edit struct {
	// Place is like "the Kustomize overlay overlays/prod".
	Place string
	// Files are empty if the checkout has the values already.
	Files    []File
	Values   []Value
	Warnings []string
	// Others is the number of other environments that read an edited file, and rendered as before.
	Others int
	// Rendered are the objects of the place before the edit, the workload first.
	Rendered []any
	// Containers are those of Want.Settings: with the resources before the edit, and the variables and arguments after it.
	Containers []autoscaling.Container
	// Unwritten says which autoscalers had to change too, and are not in the checkout.
	Unwritten []string
}

// Value is one that changes in the rendered objects. From or To is empty if it is not set.
type Value struct{ Name, From, To string }

// search is one call of Plan.
type search struct {
	*checkout
	ctx   context.Context
	want  Want
	where Where
	helm  helm
	// deployed and environments are those of the whole checkout.
	deployed     []deployment
	environments []*unit
	// unedited has what units render to without edits.
	unedited map[*unit][]object
	warnings []string
}

// Plan returns the edit that gives the workload what it wants, and changes no file.
func Plan(ctx context.Context, want Want, where Where) (Edit, error) {
	c, err := readCheckout(ctx, where.Root, want)
	if err != nil {
		return Edit{}, err
	}
	s := &search{checkout: c, ctx: ctx, want: want, where: where, unedited: map[*unit][]object{}}
	defer s.helm.close()
	u, workload, err := s.find()
	if err != nil {
		return Edit{}, err
	}
	edit := Edit{Place: s.describe(u, workload), Rendered: []any{workload.value}}
	for _, o := range s.unedited[u] {
		if o.id != workload.id {
			edit.Rendered = append(edit.Rendered, o.value)
		}
	}
	steps, err := s.changes(&edit, workload, s.unedited[u])
	if err != nil {
		return Edit{}, fmt.Errorf("%s: %w", edit.Place, err)
	}
	e, done, err := s.write(u, steps)
	if err == nil && len(done) > 0 {
		edit.Others, err = s.prove(u, e, done)
	}
	if err != nil {
		return Edit{}, fmt.Errorf("%s: %w", edit.Place, cmp.Or(ctx.Err(), err))
	}
	for _, c := range slices.Concat(steps...) {
		from, to := yamledit.Difference(text(c.old), text(c.value)) // other options in the same text may be secret
		edit.Values = append(edit.Values, Value{c.name, from, to})
	}
	for _, path := range slices.Sorted(maps.Keys(e)) {
		before, err := edits(nil).read(path)
		if err != nil {
			return Edit{}, err
		}
		if err := s.mayChange(path); err != nil {
			return Edit{}, err
		}
		edit.Files = append(edit.Files, File{filepath.ToSlash(s.name(path)), before, e[path]})
	}
	edit.Warnings = s.warnings
	return edit, nil
}

// mayChange refuses a file whose other readers the proof does not know.
func (s *search) mayChange(path string) error {
	switch target, _ := filepath.EvalSymlinks(path); { // it was read
	case !within(s.root, path):
		return fmt.Errorf("%s would have to change, which lies outside of %s", path, s.root)
	case target != path:
		return fmt.Errorf("%s would have to change, which is a link to %s; change it by hand", s.name(path), s.name(target))
	case isDefaults(path) && path != s.where.Path && len(s.generators) > 0:
		return fmt.Errorf("%s would have to change, and %s may install that chart in other environments; "+
			"name the values of this one with --to, or that file if it serves no other", s.name(path), s.name(s.generators[0]))
	}
	return nil
}

// write makes the edits for all steps. A value that an alias repeats waits until the others have replaced that alias.
func (s *search) write(u *unit, steps [][]change) (e edits, done []change, err error) {
	var waiting []change
	one := func(c change) error {
		var next edits
		var err error
		if c.of.release != nil {
			next, err = s.setValue(u, e, done, c)
		} else {
			next, err = s.setField(u, e, c)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		e, done = next, append(done, c)
		return nil
	}
	for _, step := range steps {
		var together error
		if first := step[0]; first.of.release != nil && first.resources != nil {
			next, err := s.setResources(u, e, done, step)
			if together = err; err == nil {
				e, done = next, append(done, step...)
				continue
			}
		}
		for _, c := range step {
			if err := one(c); errors.Is(err, yamledit.ErrShared) {
				waiting = append(waiting, c)
			} else if err != nil {
				return nil, nil, cmp.Or(together, err)
			}
		}
	}
	for _, c := range waiting {
		if err := one(c); err != nil {
			return nil, nil, err
		}
	}
	return e, done, nil
}

// edits are the new contents of files, by their paths.
type edits map[string][]byte

func (e edits) read(path string) ([]byte, error) {
	if text, ok := e[path]; ok {
		return text, nil
	}
	return input.ReadBytes(path, nil, input.MaxManifests)
}

// documents are those of a file, with the edits.
func (e edits) documents(path string) ([]any, error) {
	text, err := e.read(path)
	if err != nil {
		return nil, err
	}
	return yamledit.Read(text)
}

// spot is a document in a file, or a value in it.
type spot struct {
	file     string
	document int
	path     yamledit.Path
}

// set returns e with one more edit.
func (s *search) set(e edits, at spot, p yamledit.Path, value any) (edits, error) {
	text, err := e.read(at.file)
	if err != nil {
		return nil, err
	}
	if encrypted(text) {
		return nil, errEncrypted(s.name(at.file))
	}
	edited, err := yamledit.Set(text, at.document, at.path.To(p...), value)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.name(at.file), err)
	}
	next := edits{}
	maps.Copy(next, e)
	if string(edited) != string(text) {
		next[at.file] = edited
	}
	return next, nil
}

// within is true if path is folder or lies below it.
func within(folder, path string) bool {
	return path == folder || strings.HasPrefix(path, strings.TrimSuffix(folder, string(os.PathSeparator))+string(os.PathSeparator))
}

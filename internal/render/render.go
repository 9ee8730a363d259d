package render

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// Rendering is what a root gave with some edits.
type Rendering struct {
	Objects []Object
	Err     error
	// doubt says what is left out.
	doubt error
	// values are those of a chart.
	values any
	// One that expires is dropped once a search has not used it. usedBy is the number of the last that did.
	expires bool
	usedBy  int
}

// Edited returns the edited files among reads.
func (s *Search) Edited(reads map[string]bool, e Edits) (files []string) {
	for _, file := range slices.Sorted(maps.Keys(e)) {
		_, read := reads[file]
		if !read && len(s.links) > 0 && s.linked(file) {
			for path := range reads {
				read = read || s.Real(path) == file
			}
		}
		if read {
			files = append(files, file)
		}
	}
	return files
}

type digest [sha256.Size]byte

// Inputs is equal for two roots that render the same.
func (s *Search) Inputs(r *Root, e Edits) digest {
	all := []any{r.Path, r.namespace, r.plain}
	if r.Overlay != nil {
		all = append(all, r.Overlay.Added, r.Overlay.variables, r.Overlay.unsure)
	}
	if c := r.Chart; c != nil {
		all = append(all, c.name, s.folderOf(c), c.remote, c.flags, c.After, c.noDefaults, c.Set)
		for _, l := range c.Layers {
			all = append(all, l.File, l.Key, l.asText, l.held())
		}
	}
	if r.IsSet() { // its rendering tells the root of each search what it may read
		all = append(all, r.Carrier.Value, s.searches)
	}
	if slices.ContainsFunc(s.ChartsOf(r), func(chart *Root) bool { return chart.namespace == "" }) {
		all = append(all, s.want.Namespace)
	}
	e = s.sinceStart(e)
	for _, file := range s.Edited(r.Reads, e) {
		all = append(all, file, string(e[file]))
	}
	return sha256.Sum256(fmt.Appendf(nil, "%#v", all))
}

// Render returns the objects of r. The edits count for the files that r reads; Now applies them to its carrier.
func (s *Search) Render(r *Root, e Edits) ([]Object, error) {
	if err := cmp.Or(s.ctx.Err(), r.Problem); err != nil {
		return nil, err
	}
	made := s.once(r, e, "objects", s.RenderAnew)
	r.doubt = cmp.Or(r.doubt, made.doubt)
	objects := slices.Clone(made.Objects)
	for i := range objects {
		objects[i].Root = r
	}
	return objects, made.Err
}

// once calls render unless the renderer has what it gives for the same purpose. A draft gets r without edits.
func (s *Search) once(r *Root, e Edits, purpose string, render func(*Root, Edits) Rendering) Rendering {
	if s.IsDraft {
		e = nil
	}
	inputs := s.Inputs(r, e)
	key := sha256.Sum256(append(inputs[:], purpose...))
	made, known := s.renderings[key]
	if !known {
		made = render(r, e)
		made.expires = r.IsSet() || len(s.Edited(r.Reads, s.sinceStart(e))) > 0
	}
	made.usedBy = s.searches
	s.renderings[key] = made
	return made
}

// RenderAnew renders r even if an earlier rendering is known.
func (s *Search) RenderAnew(r *Root, e Edits) (made Rendering) {
	for path, err := range s.unread {
		if r.Reads[path] && fault.KindOf(err) == fault.Input {
			return Rendering{Err: fmt.Errorf("%s: %w", s.Name(path), err)}
		}
	}
	switch {
	case r.IsSet():
		made = s.applications(r, e)
	case r.Overlay != nil:
		made = s.build(r, e)
	case r.Chart != nil:
		if made.Objects, _, made.Err = s.TemplateAnew(r, e, nil); made.Err == nil {
			made.Objects, made.Err = postRender(made.Objects, r.Chart.After)
		}
	}
	for _, file := range r.plain {
		documents, err := e.Documents(s.Real(file))
		if err != nil {
			return Rendering{Err: fmt.Errorf("%s: %w", s.Name(file), overLimit(err))}
		}
		made.Objects = append(append(made.Objects, ObjectsIn(s.Real(file), documents)...), releasesIn(file, documents)...)
	}
	for i, o := range made.Objects {
		made.Objects[i].Namespace = cmp.Or(o.Namespace, r.namespace)
	}
	made.Err = overLimit(made.Err)
	return made
}

// RenderNow applies the edits to the carriers above r too.
func (s *Search) RenderNow(r *Root, e Edits) ([]Object, error) {
	r, err := s.Now(r, e)
	if err != nil {
		return nil, err
	}
	return s.Render(r, e)
}

package sources

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// rendering is what a root gave with some edits.
type rendering struct {
	objects []object
	err     error
	// doubt says what is left out.
	doubt error
	// values are those of a chart.
	values any
	// One that expires is dropped once a search has not used it. usedBy is the number of the last that did.
	expires bool
	usedBy  int
}

// edited returns the edited files among reads.
func (s *search) edited(reads map[string]bool, e edits) (files []string) {
	for _, file := range slices.Sorted(maps.Keys(e)) {
		_, read := reads[file]
		if !read && len(s.links) > 0 && s.linked(file) {
			for path := range reads {
				read = read || s.real(path) == file
			}
		}
		if read {
			files = append(files, file)
		}
	}
	return files
}

type digest [sha256.Size]byte

// inputs is equal for two roots that render the same.
func (s *search) inputs(r *root, e edits) digest {
	all := []any{r.path, r.namespace, r.plain}
	if r.overlay != nil {
		all = append(all, r.overlay.added, r.overlay.variables, r.overlay.unsure)
	}
	if c := r.chart; c != nil {
		all = append(all, c.name, s.folderOf(c), c.remote, c.flags, c.after, c.noDefaults, c.set)
		for _, l := range c.layers {
			all = append(all, l.file, l.key, l.asText, l.held())
		}
	}
	if r.isSet() { // its rendering tells the root of each search what it may read
		all = append(all, r.carrier.value, s.searches)
	}
	if slices.ContainsFunc(s.chartsOf(r), func(chart *root) bool { return chart.namespace == "" }) {
		all = append(all, s.want.Namespace)
	}
	e = s.sinceStart(e)
	for _, file := range s.edited(r.reads, e) {
		all = append(all, file, string(e[file]))
	}
	return sha256.Sum256(fmt.Appendf(nil, "%#v", all))
}

// render returns the objects of r. The edits count for the files that r reads; now applies them to its carrier.
func (s *search) render(r *root, e edits) ([]object, error) {
	if err := cmp.Or(s.ctx.Err(), r.problem); err != nil {
		return nil, err
	}
	made := s.once(r, e, "objects", s.renderAnew)
	r.doubt = cmp.Or(r.doubt, made.doubt)
	objects := slices.Clone(made.objects)
	for i := range objects {
		objects[i].root = r
	}
	return objects, made.err
}

// once calls render unless the planner has what it gives for the same purpose. A draft gets r without edits.
func (s *search) once(r *root, e edits, purpose string, render func(*root, edits) rendering) rendering {
	if s.isDraft {
		e = nil
	}
	inputs := s.inputs(r, e)
	key := sha256.Sum256(append(inputs[:], purpose...))
	made, known := s.renderings[key]
	if !known {
		made = render(r, e)
		made.expires = r.isSet() || len(s.edited(r.reads, s.sinceStart(e))) > 0
	}
	made.usedBy = s.searches
	s.renderings[key] = made
	return made
}

func (s *search) renderAnew(r *root, e edits) (made rendering) {
	for path, err := range s.unread {
		if r.reads[path] && fault.KindOf(err) == fault.Input {
			return rendering{err: fmt.Errorf("%s: %w", s.name(path), err)}
		}
	}
	switch {
	case r.isSet():
		made = s.applications(r, e)
	case r.overlay != nil:
		made = s.build(r, e)
	case r.chart != nil:
		if made.objects, _, made.err = s.templateAnew(r, e, nil); made.err == nil {
			made.objects, made.err = postRender(made.objects, r.chart.after)
		}
	}
	for _, file := range r.plain {
		documents, err := e.documents(s.real(file))
		if err != nil {
			return rendering{err: fmt.Errorf("%s: %w", s.name(file), overLimit(err))}
		}
		made.objects = append(append(made.objects, objectsIn(s.real(file), documents)...), releasesIn(file, documents)...)
	}
	for i, o := range made.objects {
		made.objects[i].namespace = cmp.Or(o.namespace, r.namespace)
	}
	made.err = overLimit(made.err)
	return made
}

// renderNow applies the edits to the carriers above r too.
func (s *search) renderNow(r *root, e edits) ([]object, error) {
	r, err := s.now(r, e)
	if err != nil {
		return nil, err
	}
	return s.render(r, e)
}

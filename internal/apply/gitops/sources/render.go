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
		all = append(all, c.name, s.folderOf(c), c.remote, c.flags, c.after, c.noDefaults)
		for _, l := range c.layers {
			all = append(all, l.file, l.key, l.asText, l.held())
		}
	}
	if r.isSet() {
		all = append(all, r.carrier.value)
	}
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
	key := s.inputs(r, e)
	made, known := s.renderings[key]
	if !known {
		made = s.renderAnew(r, e)
		s.renderings[key] = made
	}
	r.doubt = cmp.Or(r.doubt, made.doubt)
	objects := slices.Clone(made.objects)
	for i := range objects {
		objects[i].root = r
	}
	return objects, made.err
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
		if made.objects, _, made.err = s.template(r, e, nil); made.err == nil {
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

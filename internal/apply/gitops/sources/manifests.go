package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// manifests are the objects of plain files or of an overlay, before Helm.
func (s *search) manifests(u *unit, e edits) (objects []object, err error) {
	if u.overlay != nil {
		documents, err := build(u, e)
		if err != nil {
			for _, path := range slices.Sorted(maps.Keys(u.reads)) {
				if text, _ := e.read(path); encrypted(text) {
					err = errors.Join(err, errEncrypted(s.name(path)))
				}
			}
		}
		return objectsIn("", documents), err
	}
	for _, file := range u.plain {
		documents, err := e.documents(file)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.name(file), err)
		}
		objects = append(objects, objectsIn(file, documents)...)
	}
	return objects, nil
}

// way makes edits that may give the intended result.
type way func() (edits, error)

// firstProven returns the edits of the first way that passes proof, or else the error of the first. It does not go around an
// encrypted file.
func (s *search) firstProven(ways []way, proof func(edits) error) (edits, error) {
	var first error
	for _, try := range ways {
		next, err := try()
		if err == nil {
			err = proof(next)
		}
		if err == nil || s.ctx.Err() != nil || errors.Is(err, errIsEncrypted) {
			return next, cmp.Or(s.ctx.Err(), err)
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

// setField changes a field of an object that plain files or an overlay render.
func (s *search) setField(u *unit, e edits, c change) (edits, error) {
	before, err := s.manifests(u, e)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(before, func(o object) bool { return o.id == c.of.id })
	if at < 0 {
		return nil, fmt.Errorf("%s is no longer rendered", c.of)
	}
	if u.overlay == nil {
		return s.set(e, before[at].at, c.path, c.value)
	}
	ways, err := s.overlayWays(u, e, c, before[at].value)
	if err != nil {
		return nil, err
	}
	return s.firstProven(ways, func(next edits) error {
		after, err := s.manifests(u, next)
		if err != nil {
			return err
		}
		intended := changed(before, []change{c})
		if n := slices.Index(c.path, any(yamledit.Inside{})); n >= 0 { // strings are compared by what they hold
			for _, objects := range [][]object{intended, after} {
				for i, o := range objects {
					if inner := c.path[:n+1].Get(o.value); o.id == c.of.id && inner != nil {
						objects[i].value = c.path[:n].With(o.value, inner)
					}
				}
			}
		}
		return unintended(differing(intended, after))
	})
}

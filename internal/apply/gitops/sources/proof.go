package sources

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// render returns the objects of a unit with edits. A release that it opens is replaced by what Helm makes of it.
func (s *search) render(u *unit, e edits) ([]object, error) {
	if u.chart != nil {
		rendered, _, err := s.template(u.chart, e, nil)
		return rendered, err
	}
	objects, err := s.manifests(u, e)
	if err != nil {
		return nil, err
	}
	var rendered []object
	opened, closed := map[id]bool{}, map[id]bool{}
	for _, carrier := range objects {
		for _, r := range s.releasesOf(u, carrier, objects, e) {
			state := closed
			if u.opens(r) {
				made, _, err := s.template(r, e, nil)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", carrier, err)
				}
				rendered, state = append(rendered, made...), opened
			}
			state[carrier.id] = true
			for _, l := range r.layers {
				state[l.holder.id] = true
			}
		}
	}
	return append(slices.DeleteFunc(objects, func(o object) bool { return opened[o.id] && !closed[o.id] }), rendered...), nil
}

// prove renders u with edits, and fails unless exactly the changes appear. Then it renders the others that read an edited file,
// which must stay as they are, and returns their number.
func (s *search) prove(u *unit, e edits, changes []change) (others int, err error) {
	if err := s.proveUnit(u, e, changes); err != nil {
		return 0, err
	}
	edited := func(path string) bool {
		return e[path] != nil || path != "" && e[filepath.Join(path, "values.yaml")] != nil && isChart(path)
	}
	touched := func(r *release) bool {
		return r.remote == nil && edited(r.folder) || slices.ContainsFunc(r.layers, func(l layer) bool { return edited(l.file) || l.holder.kind == "ConfigMap" && edited(l.holder.at.file) })
	}
	for _, env := range s.environments {
		other := *env
		var expected []change
		if env == u { // its releases that were not opened
			if other.opens = func(r *release) bool { return touched(r) && !u.opens(r) }; !s.hasRelease(&other) {
				continue
			}
			other.opens, expected = func(r *release) bool { return touched(r) || u.opens(r) }, changes
		} else {
			other.opens = touched
			reads := env.plain == nil && slices.ContainsFunc(slices.Collect(maps.Keys(env.reads)), edited)
			if !reads && !s.hasRelease(&other) {
				continue
			}
		}
		if err := s.proveUnit(&other, e, expected); err != nil {
			return 0, fmt.Errorf("%s reads the same file: %w", s.describe(env, object{}), err)
		}
		others++
	}
	return others, nil
}

// hasRelease is true if u opens one.
func (s *search) hasRelease(u *unit) bool {
	carries := false
	for path := range u.reads {
		carries = carries || s.holds(path, func(h head) bool { return h.kind == "HelmRelease" || h.kind == "Application" })
	}
	if !carries {
		return false
	}
	objects, _ := s.manifests(u, nil) // what can't be rendered deploys nothing
	return slices.ContainsFunc(objects, func(o object) bool { return slices.ContainsFunc(s.releasesOf(u, o, objects, nil), u.opens) })
}

func (s *search) proveUnit(u *unit, e edits, changes []change) (err error) {
	before, known := s.unedited[u]
	if !known {
		if before, err = s.render(u, nil); err != nil {
			return err
		}
	}
	after, err := s.render(u, e)
	if err != nil {
		return err
	}
	fields := differing(changed(before, changes), after)
	if len(fields) > 0 && slices.ContainsFunc(before, func(o object) bool { return o.release != nil }) {
		// Charts make passwords, certificates and dates. What differs without any edit is not its fault.
		again, err := s.render(u, nil)
		if err != nil {
			return err
		}
		random := differing(before, again)
		fields = slices.DeleteFunc(fields, func(field string) bool {
			kind, _, _ := strings.Cut(field, " ")
			return slices.Contains(random, field) || !strings.Contains(field, ": ") &&
				slices.ContainsFunc(random, func(r string) bool { return strings.HasPrefix(r, kind+" ") && !strings.Contains(r, ": ") })
		})
	}
	return unintended(fields)
}

func unintended(fields []string) error {
	if len(fields) == 0 {
		return nil
	}
	return fmt.Errorf("with the edit, these fields render otherwise than intended; change the values by hand:%s", lines(fields))
}

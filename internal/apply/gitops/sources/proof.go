package sources

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/render"
)

// proof is what the comparison of all roots has found.
type proof struct {
	// compared is the number of roots that read an edited file or whose carrier changed.
	compared   int
	unfollowed []error
}

// proveStep fails unless the edits from e to next make the changes in their root, and leave the other roots alone.
func (s *search) proveStep(e, next render.Edits, changes []change) (derived []difference, err error) {
	r := changes[0].of.Root
	before, err := s.Now(r, e)
	after, gone := s.Now(r, next)
	if err = cmp.Or(err, gone); err != nil {
		return nil, err
	}
	if derived, err = s.differences(before, after, e, next, changes); err != nil {
		return nil, err
	}
	if err := s.onlyDerived(r, derived, changes); err != nil {
		return nil, err
	}
	p, err := s.proveOthers(next)
	if err == nil && len(p.unfollowed) > 0 && !s.lenient {
		s.blocked, err = true, p.unfollowed[0]
	}
	return derived, err
}

// prove compares the checkout with all edits, and tells edit what it finds.
func (s *search) prove(edit *Edit, e render.Edits) error {
	p, err := s.proveOthers(e)
	if err != nil {
		return err
	}
	edit.Roots, edit.Unfollowed = p.compared, p.unfollowed
	for _, r := range s.Roots {
		changes := s.changesIn(r)
		if len(changes) == 0 {
			continue
		}
		after, err := s.Now(r, e)
		if err != nil {
			return err
		}
		derived, err := s.differences(r, after, nil, e, changes)
		derived = slices.DeleteFunc(derived, s.passesOn(r, e))
		if err = cmp.Or(err, s.onlyDerived(r, derived, changes)); err != nil {
			return err
		}
		for _, d := range derived {
			if d.resizesContainer() {
				edit.Shared = append(edit.Shared, d.withValues())
			} else {
				edit.Derived = append(edit.Derived, d.withValues())
			}
		}
	}
	return nil
}

func (s *search) changesIn(r *render.Root) []change {
	return slices.DeleteFunc(slices.Clone(s.intended), func(c change) bool { return c.of.Root.Address != r.Address })
}

// proveOthers walks all trees with the edits. Each root without intended changes must render as it did.
func (s *search) proveOthers(e render.Edits) (p proof, err error) {
	now := map[string]*render.Root{}
	for _, top := range s.Roots {
		if top.Parent == nil {
			for _, r := range s.Tree(top, e) {
				now[r.Address] = r
			}
		}
	}
	if len(now) > len(s.Roots) {
		return p, errors.New("with the edit, two declarations of the same object of Flux or Argo CD would differ; remove one of them")
	}
	for _, r := range s.Roots {
		after := now[r.Address]
		if after == nil {
			return p, fmt.Errorf("with the edit, %s is no longer deployed", s.Describe(r))
		}
		files := s.Edited(r.Reads, e)
		// it may deploy a carrier of the workload a second time
		if r.Opaque() && !errors.Is(r.Problem, render.ErrHelmfile) {
			files = append(files, s.Edited(r.Reads, s.declaring())...)
		}
		if r.Only != "" || len(files) == 0 && (after == r || s.Inputs(r, nil) == s.Inputs(after, e)) {
			continue
		}
		what := "the edited values"
		if len(files) > 0 {
			what = s.Name(files[0])
		}
		_, doubt := s.Render(r, nil)
		if doubt == nil {
			p.compared++
			if err := s.unchanged(r, after, e); err != nil && r.Guessed() && r != s.workload.Root.Top() {
				doubt = errors.New("its rendering changes too, and nothing tells whether it is installed")
			} else if err != nil {
				return p, fmt.Errorf("%s reads %s too; give the workload a file of its own there: %w", s.Describe(r), what, err)
			}
		}
		if doubt = cmp.Or(doubt, r.Doubted()); doubt != nil {
			p.unfollowed = append(p.unfollowed, fmt.Errorf("%s may read %s, and can't be followed: %w", s.Describe(r), what, doubt))
		}
	}
	return p, s.ctx.Err()
}

// declaring has the files of the carriers above the workload as its keys.
func (s *search) declaring() render.Edits {
	files := render.Edits{}
	for r := s.workload.Root; r.Parent != nil; r = r.Parent {
		for _, o := range s.HeldBy(r.Parent, func(o render.Object) bool {
			return o.Kind == r.Carrier.Kind && render.MayBecome(o.Name, r.Carrier.Name)
		}) {
			files[o.At.File] = nil
		}
	}
	return files
}

func (s *search) unchanged(before, after *render.Root, e render.Edits) error {
	if len(s.changesIn(before)) > 0 {
		return nil
	}
	found, err := s.differences(before, after, nil, e, nil)
	if found = slices.DeleteFunc(found, s.passesOn(before, e)); len(found) > 0 {
		return fault.WithDetails(errors.New("these fields would change"), ":"+render.Lines(found))
	}
	return err
}

// passesOn tells the differences in r that only carry the edit to the workload: those of the carriers above it, and of their
// ConfigMaps. Any other root that uses these objects is compared itself.
func (s *search) passesOn(r *render.Root, e render.Edits) func(difference) bool {
	var objects []render.Object
	for _, c := range s.intended {
		after, _ := s.Now(c.of.Root, e) // its absence is an error elsewhere
		for _, above := range append(c.of.Root.Chain(), after.Chain()...) {
			if objects = append(objects, above.Carrier); above.Overlay != nil {
				objects = append(objects, above.Overlay.Holders...)
			} else if above.Chart != nil {
				for _, l := range above.Chart.Layers {
					objects = append(objects, l.Holder)
				}
			}
		}
	}
	return func(d difference) bool {
		return slices.ContainsFunc(objects, func(o render.Object) bool {
			return o.Root != nil && o.Root.Top().Address == r.Top().Address && o.ID == d.of.ID
		})
	}
}

// differences are those between two renderings of a root, apart from the changes and from what a chart fills at random.
func (s *search) differences(r, after *render.Root, e, next render.Edits, changes []change) ([]difference, error) {
	was, err := s.Render(r, e)
	is, broken := s.Render(after, next)
	if err = cmp.Or(err, broken); err != nil {
		return nil, err
	}
	random := func(d difference) bool { return s.random[d.key()] && !slices.ContainsFunc(changes, d.misses) }
	found := slices.DeleteFunc(differing(changed(was, changes), is), random)
	onlyCarriers := !slices.ContainsFunc(found, func(d difference) bool { return !render.IsCarrier(d.of) })
	if onlyCarriers || slices.ContainsFunc(found, func(d difference) bool { return slices.ContainsFunc(changes, d.misses) }) {
		return found, nil
	}
	for _, chart := range s.ChartsOf(r) { // charts make passwords, certificates and dates
		once, _ := s.Render(chart, e)
		if again := s.RenderAnew(chart, e); again.Err == nil {
			for _, d := range differing(once, again.Objects) {
				s.random[d.key()] = true
			}
		}
	}
	return slices.DeleteFunc(found, random), nil
}

// misses is true if d lies on the path of a change, which so has not arrived.
func (d difference) misses(c change) bool {
	if d.of.ID != c.of.ID {
		return false
	}
	a, b := indexedPath(d.path, d.of.Value), indexedPath(c.path, d.of.Value)
	n := min(len(a), len(b))
	return slices.Equal(a[:n], b[:n])
}

// onlyDerived fails unless a chart derives all differences from the changes, and none is in another workload or carrier.
func (s *search) onlyDerived(r *render.Root, found []difference, changes []change) error {
	var missed, others []difference
	for _, d := range found {
		hasPods := render.Get(d.of.Value, "spec.template.spec") != nil && d.of.Kind != "Job"
		switch own := slices.ContainsFunc(changes, func(c change) bool { return c.of.ID == d.of.ID }) || d.of.ID == s.workload.ID; {
		case slices.ContainsFunc(changes, d.misses):
			missed = append(missed, d)
		case r.Chart == nil, render.IsCarrier(d.of), hasPods && !own:
			others = append(others, d)
		}
	}
	switch {
	case others != nil:
		return fault.WithDetails(errors.New("the edit would change these fields too"),
			"; give the workload values of its own:"+render.Lines(others))
	case missed != nil:
		return fault.WithDetails(errors.New("the edit does not reach these fields, because something else sets them"),
			"; change them there:"+render.Lines(missed))
	}
	return nil
}

package sources

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// proof is what the comparison of all roots has found.
type proof struct {
	// compared is the number of roots that read an edited file or whose carrier changed.
	compared   int
	unfollowed []error
}

// proveStep fails unless the edits from e to next make the changes in their root, and leave the other roots alone.
func (s *search) proveStep(e, next edits, changes []change) (derived []difference, err error) {
	r := changes[0].of.root
	before, err := s.now(r, e)
	after, gone := s.now(r, next)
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
func (s *search) prove(edit *Edit, e edits) error {
	p, err := s.proveOthers(e)
	if err != nil {
		return err
	}
	edit.Roots, edit.Unfollowed = p.compared, p.unfollowed
	for _, r := range s.roots {
		changes := s.changesIn(r)
		if len(changes) == 0 {
			continue
		}
		after, err := s.now(r, e)
		if err != nil {
			return err
		}
		derived, err := s.differences(r, after, nil, e, changes)
		derived = slices.DeleteFunc(derived, s.passesOn(r, e))
		if err = cmp.Or(err, s.onlyDerived(r, derived, changes)); err != nil {
			return err
		}
		for _, d := range derived {
			if s.inInitContainer(d) {
				edit.Shared = append(edit.Shared, fmt.Sprintf("%v %s %s", d.path[4], d.path[6:], cmp.Or(text(d.to), "none")))
			} else {
				edit.Derived = append(edit.Derived, d.withValues())
			}
		}
	}
	return nil
}

func (s *search) changesIn(r *root) []change {
	return slices.DeleteFunc(slices.Clone(s.intended), func(c change) bool { return c.of.root.address != r.address })
}

// proveOthers walks all trees with the edits. Each root without intended changes must render as it did.
func (s *search) proveOthers(e edits) (p proof, err error) {
	now := map[string]*root{}
	for _, top := range s.roots {
		if top.parent == nil {
			for _, r := range s.tree(top, e) {
				now[r.address] = r
			}
		}
	}
	if len(now) > len(s.roots) {
		return p, errors.New("with the edit, two declarations of the same object of Flux or Argo CD would differ; remove one of them")
	}
	for _, r := range s.roots {
		after := now[r.address]
		if after == nil {
			return p, fmt.Errorf("with the edit, %s is no longer deployed", s.describe(r))
		}
		files := s.edited(r.reads, e)
		if r.opaque() && !errors.Is(r.problem, errHelmfile) { // it may deploy a carrier of the workload a second time
			files = append(files, s.edited(r.reads, s.declaring())...)
		}
		if r.only != "" || len(files) == 0 && (after == r || s.inputs(r, nil) == s.inputs(after, e)) {
			continue
		}
		what := "the edited values"
		if len(files) > 0 {
			what = s.name(files[0])
		}
		_, doubt := s.render(r, nil)
		if doubt == nil {
			p.compared++
			if err := s.unchanged(r, after, e); err != nil && r.guessed() && r != s.workload.root.top() {
				doubt = errors.New("its rendering changes too, and nothing tells whether it is installed")
			} else if err != nil {
				return p, fmt.Errorf("%s reads %s too; give the workload a file of its own there: %w", s.describe(r), what, err)
			}
		}
		if doubt = cmp.Or(doubt, r.doubted()); doubt != nil {
			p.unfollowed = append(p.unfollowed, fmt.Errorf("%s may read %s, and can't be followed: %w", s.describe(r), what, doubt))
		}
	}
	return p, s.ctx.Err()
}

// declaring has the files of the carriers above the workload as its keys.
func (s *search) declaring() edits {
	files := edits{}
	for r := s.workload.root; r.parent != nil; r = r.parent {
		for _, o := range s.heldBy(r.parent, func(o object) bool { return o.kind == r.carrier.kind && mayBecome(o.name, r.carrier.name) }) {
			files[o.at.file] = nil
		}
	}
	return files
}

// doubted is why r may deploy more or less than it renders.
func (r *root) doubted() error {
	for _, above := range r.chain() {
		if above.failure != nil || above.doubt != nil && (above == r || above.isSet()) {
			return cmp.Or(above.failure, above.doubt)
		}
	}
	return nil
}

func (s *search) unchanged(before, after *root, e edits) error {
	if len(s.changesIn(before)) > 0 {
		return nil
	}
	found, err := s.differences(before, after, nil, e, nil)
	if found = slices.DeleteFunc(found, s.passesOn(before, e)); len(found) > 0 {
		return fmt.Errorf("these fields would change:%s", lines(found))
	}
	return err
}

// passesOn tells the differences in r that only carry the edit to the workload: those of the carriers above it, and of their
// ConfigMaps. Any other root that uses these objects is compared itself.
func (s *search) passesOn(r *root, e edits) func(difference) bool {
	var objects []object
	for _, c := range s.intended {
		after, _ := s.now(c.of.root, e) // its absence is an error elsewhere
		for _, above := range append(c.of.root.chain(), after.chain()...) {
			if objects = append(objects, above.carrier); above.overlay != nil {
				objects = append(objects, above.overlay.holders...)
			} else if above.chart != nil {
				for _, l := range above.chart.layers {
					objects = append(objects, l.holder)
				}
			}
		}
	}
	return func(d difference) bool {
		return slices.ContainsFunc(objects, func(o object) bool {
			return o.root != nil && o.root.top().address == r.top().address && o.id == d.of.id
		})
	}
}

// differences are those between two renderings of a root, apart from the changes and from what a chart fills at random.
func (s *search) differences(r, after *root, e, next edits, changes []change) ([]difference, error) {
	was, err := s.render(r, e)
	is, broken := s.render(after, next)
	if err = cmp.Or(err, broken); err != nil {
		return nil, err
	}
	random := func(d difference) bool { return s.random[d.key()] && !slices.ContainsFunc(changes, d.misses) }
	found := slices.DeleteFunc(differing(changed(was, changes), is), random)
	onlyCarriers := !slices.ContainsFunc(found, func(d difference) bool { return !isCarrier(d.of) })
	if onlyCarriers || slices.ContainsFunc(found, func(d difference) bool { return slices.ContainsFunc(changes, d.misses) }) {
		return found, nil
	}
	for _, chart := range s.chartsOf(r) { // charts make passwords, certificates and dates
		once, _ := s.render(chart, e)
		if again := s.renderAnew(chart, e); again.err == nil {
			for _, d := range differing(once, again.objects) {
				s.random[d.key()] = true
			}
		}
	}
	return slices.DeleteFunc(found, random), nil
}

// misses is true if d lies on the path of a change, which so has not arrived.
func (d difference) misses(c change) bool {
	if d.of.id != c.of.id {
		return false
	}
	a, b := indexedPath(d.path, d.of.value), indexedPath(c.path, d.of.value)
	n := min(len(a), len(b))
	return slices.Equal(a[:n], b[:n])
}

// onlyDerived fails unless a chart derives all differences from the changes, and none is in another workload or carrier.
func (s *search) onlyDerived(r *root, found []difference, changes []change) error {
	var missed, others []difference
	for _, d := range found {
		hasPods := get(d.of.value, "spec.template.spec") != nil && d.of.kind != "Job"
		switch own := slices.ContainsFunc(changes, func(c change) bool { return c.of.id == d.of.id }) || d.of.id == s.workload.id; {
		case slices.ContainsFunc(changes, d.misses):
			missed = append(missed, d)
		case r.chart == nil, isCarrier(d.of), hasPods && !own:
			others = append(others, d)
		}
	}
	switch {
	case others != nil:
		return fmt.Errorf("the edit would change these fields too; give the workload values of its own:%s", lines(others))
	case missed != nil:
		return fmt.Errorf("the edit does not reach these fields, because something else sets them; change them there:%s", lines(missed))
	}
	return nil
}

// inInitContainer is true of the resources of a container that ends before the workload starts.
func (s *search) inInitContainer(d difference) bool {
	p, n := d.path, len(podPath(d.of.value))
	return d.of.id == s.workload.id && len(p) > n+2 && p[n] == "initContainers" && p[n+2] == "resources" &&
		get(p[:n+2].Get(d.of.value), "restartPolicy") == nil
}

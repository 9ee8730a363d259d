package sources

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// draft is write without a proof. It returns the files that this workload changes.
func (s *search) draft(edit *Edit, steps [][]change) (own render.Edits, err error) {
	if !s.fitsBatch() {
		return nil, ErrNoDraft
	}
	if s.drafted, err = s.write(s.batch.edits, steps); err != nil {
		return nil, ErrNoDraft
	}
	if own, edit.draft = beyond(s.drafted, s.batch.edits), s; len(own) == 0 { // something stronger sets the fields
		return nil, ErrNoDraft
	}
	for _, r := range s.Roots {
		if r.Only == "" && len(s.Edited(r.Reads, own))+len(s.changesIn(r)) > 0 {
			edit.Roots++
		}
	}
	return own, nil
}

// fitsBatch is false if the proof of this workload needs more than a joined search knows.
func (s *search) fitsBatch() bool {
	declaring := s.declaring()
	mayDeployIt := func(r *render.Root) bool {
		return r.Opaque() && !errors.Is(r.Problem, render.ErrHelmfile) && len(s.Edited(r.Reads, declaring)) > 0
	}
	if s.workload.Root.Doubted() != nil || slices.ContainsFunc(s.Roots, mayDeployIt) || s.isIncludedTwice() {
		return false
	}
	if len(s.batch.drafts) == 0 {
		return true
	}
	first := s.batch.drafts[0]
	sameRoots := slices.EqualFunc(s.Roots, first.Roots, func(a, b *render.Root) bool { return a.Address == b.Address })
	return sameRoots && (s.Where.Chart == "" || s.StandsFor == first.StandsFor)
}

// isIncludedTwice is true if its overlay may make two workloads of one manifest. The draft for one could then hide
// that the other's reaches it, until somebody reverts that commit.
func (s *search) isIncludedTwice() bool {
	named := map[string]bool{}
	for _, k := range cmp.Or(s.workload.Root.Overlay, &render.Overlay{}).Parts {
		for _, path := range k.Names {
			if named[path] && s.LeadsTo(path, s.workload.ID) && !s.PassesBy(path, s.workload) {
				return true
			}
			named[path] = true
		}
	}
	return false
}

// reachesOthers is the same for a chart, in which other objects may fall back on the key of these resources.
func (s *search) reachesOthers(key yamledit.Path, c change) bool {
	hasPods := func(o render.Object) bool { return render.PodPath(o.Value).Get(o.Value) != nil }
	if !slices.ContainsFunc(s.surroundings()[1:], hasPods) {
		return false
	}
	const marker = "7000Mi"
	markers := key.To("limits", "memory").With(key.To("requests", "memory").With(nil, marker), marker)
	rendered, _, err := s.TemplateAnew(c.of.Root, nil, markers)
	return err != nil || slices.ContainsFunc(rendered, func(o render.Object) bool {
		return !o.Is(c.of.ID) && strings.Contains(render.Text(render.PodPath(o.Value).Get(o.Value)), marker)
	})
}

// isDrafted is true if the batch changes the workload already.
func (s *search) isDrafted() bool {
	return slices.ContainsFunc(s.batch.drafts, func(other *search) bool {
		return other.workload.ID == s.workload.ID && other.workload.Root.Address == s.workload.Root.Address
	})
}

// isPlain is false if a template makes the object, or if the next change would have to find a new entry in it.
func (c change) isPlain() bool {
	return !c.of.Root.IsSet() && c.of.Root.Chart == nil && !slices.Contains(c.path, any(yamledit.Append{}))
}

// firstLikely returns the edits of the first way that changes no file which r shares with another root.
func (s *search) firstLikely(e render.Edits, r *render.Root, ways []way) (_ render.Edits, failure error) {
	involved := append(r.Chain(), s.workload.Root.Chain()...)
	for _, try := range ways {
		next, err := try()
		if errors.Is(err, ErrNoDraft) || errors.Is(err, render.ErrEncrypted) {
			return nil, ErrNoDraft
		}
		if failure = cmp.Or(failure, err); err != nil {
			continue
		}
		changed := render.Edits{}
		for _, file := range s.Edited(r.Reads, beyond(next, e)) {
			changed[file] = next[file]
		}
		readsToo := func(other *render.Root) bool {
			return other.Only == "" && len(s.Edited(other.Reads, changed)) > 0 &&
				!slices.ContainsFunc(involved, func(r *render.Root) bool { return r.Address == other.Address })
		}
		if !slices.ContainsFunc(s.Roots, readsToo) {
			return next, nil
		}
		if r.Chart != nil { // only a rendering tells whether the other root uses this key
			return nil, ErrNoDraft
		}
		failure = cmp.Or(failure, ErrNoDraft)
	}
	return nil, cmp.Or(failure, ErrNoDraft)
}

// isLikely is false if a manifest or a patch with this written name is more likely about another object, or about many.
// folder is that of its kustomization.
func (s *search) isLikely(written render.ID, folder string, of render.Object) bool {
	if written.Name == of.Name && (written.Namespace == "" || written.Namespace == of.Namespace) {
		return true
	}
	rendered, _ := s.Render(of.Root, nil)  // it was rendered
	if len(s.ComingFrom(folder, of)) > 0 { // a component reaches those of others
		rendered = s.ComingFrom(folder, rendered...)
	}
	return !slices.ContainsFunc(rendered, func(other render.Object) bool {
		switch {
		case other.Kind != of.Kind || other.ID == of.ID:
			return false
		case written.Name == "" || strings.ContainsAny(written.Name, "*|["):
			return true
		}
		return render.MayBecome(written.Name, other.Name) && len(other.Name) <= len(of.Name)
	})
}

// beyond returns the files in which e differs from earlier edits.
func beyond(e, earlier render.Edits) render.Edits {
	own := maps.Clone(e)
	maps.DeleteFunc(own, func(path string, text []byte) bool { return slices.Equal(text, earlier[path]) })
	return own
}

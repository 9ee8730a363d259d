package sources

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// draft is write without a proof. It returns the files that this workload changes.
func (s *search) draft(edit *Edit, steps [][]change) (own edits, err error) {
	if !s.fitsBatch() {
		return nil, ErrNoDraft
	}
	if s.drafted, err = s.write(s.batch.edits, steps); err != nil {
		return nil, ErrNoDraft
	}
	if own, edit.draft = s.drafted.beyond(s.batch.edits), s; len(own) == 0 { // something stronger sets the fields
		return nil, ErrNoDraft
	}
	for _, r := range s.roots {
		if r.only == "" && len(s.edited(r.reads, own))+len(s.changesIn(r)) > 0 {
			edit.Roots++
		}
	}
	return own, nil
}

// fitsBatch is false if the proof of this workload needs more than a joined search knows.
func (s *search) fitsBatch() bool {
	declaring := s.declaring()
	mayDeployIt := func(r *root) bool {
		return r.opaque() && !errors.Is(r.problem, errHelmfile) && len(s.edited(r.reads, declaring)) > 0
	}
	if s.workload.root.doubted() != nil || slices.ContainsFunc(s.roots, mayDeployIt) || s.isIncludedTwice() {
		return false
	}
	if len(s.batch.drafts) == 0 {
		return true
	}
	first := s.batch.drafts[0]
	sameRoots := slices.EqualFunc(s.roots, first.roots, func(a, b *root) bool { return a.address == b.address })
	return sameRoots && (s.where.Chart == "" || s.standsFor == first.standsFor)
}

// isIncludedTwice is true if its overlay may make two workloads of one manifest. The draft for one could then hide
// that the other's reaches it, until somebody reverts that commit.
func (s *search) isIncludedTwice() bool {
	named := map[string]bool{}
	for _, k := range cmp.Or(s.workload.root.overlay, &overlay{}).parts {
		for _, path := range k.names {
			if named[path] && s.leadsTo(path, s.workload.id) && !s.passesBy(path, s.workload) {
				return true
			}
			named[path] = true
		}
	}
	return false
}

// reachesOthers is the same for a chart, in which other objects may fall back on the key of these resources.
func (s *search) reachesOthers(key yamledit.Path, c change) bool {
	if !slices.ContainsFunc(s.surroundings()[1:], func(o object) bool { return podPath(o.value).Get(o.value) != nil }) {
		return false
	}
	const marker = "7000Mi"
	markers := key.To("limits", "memory").With(key.To("requests", "memory").With(nil, marker), marker)
	rendered, _, err := s.templateAnew(c.of.root, nil, markers)
	return err != nil || slices.ContainsFunc(rendered, func(o object) bool {
		return !o.is(c.of.id) && strings.Contains(text(podPath(o.value).Get(o.value)), marker)
	})
}

// isDrafted is true if the batch changes the workload already.
func (s *search) isDrafted() bool {
	return slices.ContainsFunc(s.batch.drafts, func(other *search) bool {
		return other.workload.id == s.workload.id && other.workload.root.address == s.workload.root.address
	})
}

// isPlain is false if a template makes the object, or if the next change would have to find a new entry in it.
func (c change) isPlain() bool {
	return !c.of.root.isSet() && c.of.root.chart == nil && !slices.Contains(c.path, any(yamledit.Append{}))
}

// firstLikely returns the edits of the first way that changes no file which r shares with another root.
func (s *search) firstLikely(e edits, r *root, ways []way) (_ edits, failure error) {
	involved := append(r.chain(), s.workload.root.chain()...)
	for _, try := range ways {
		next, err := try()
		if errors.Is(err, ErrNoDraft) || errors.Is(err, errIsEncrypted) {
			return nil, ErrNoDraft
		}
		if failure = cmp.Or(failure, err); err != nil {
			continue
		}
		changed := edits{}
		for _, file := range s.edited(r.reads, next.beyond(e)) {
			changed[file] = next[file]
		}
		readsToo := func(other *root) bool {
			return other.only == "" && len(s.edited(other.reads, changed)) > 0 &&
				!slices.ContainsFunc(involved, func(r *root) bool { return r.address == other.address })
		}
		if !slices.ContainsFunc(s.roots, readsToo) {
			return next, nil
		}
		if r.chart != nil { // only a rendering tells whether the other root uses this key
			return nil, ErrNoDraft
		}
		failure = cmp.Or(failure, ErrNoDraft)
	}
	return nil, cmp.Or(failure, ErrNoDraft)
}

// isLikely is false if a manifest or a patch with this written name is more likely about another object, or about many.
// folder is that of its kustomization.
func (s *search) isLikely(written id, folder string, of object) bool {
	if written.name == of.name && (written.namespace == "" || written.namespace == of.namespace) {
		return true
	}
	rendered, _ := s.render(of.root, nil)  // it was rendered
	if len(s.comingFrom(folder, of)) > 0 { // a component reaches those of others
		rendered = s.comingFrom(folder, rendered...)
	}
	return !slices.ContainsFunc(rendered, func(other object) bool {
		switch {
		case other.kind != of.kind || other.id == of.id:
			return false
		case written.name == "" || strings.ContainsAny(written.name, "*|["):
			return true
		}
		return mayBecome(written.name, other.name) && len(other.name) <= len(of.name)
	})
}

// beyond returns the files in which e differs from earlier edits.
func (e edits) beyond(earlier edits) edits {
	own := maps.Clone(e)
	maps.DeleteFunc(own, func(path string, text []byte) bool { return slices.Equal(text, earlier[path]) })
	return own
}

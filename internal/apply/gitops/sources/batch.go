package sources

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// batch has drafts: edits that take the likeliest way, without a rendering. One rendering then proves them all.
type batch struct {
	drafts []*search
	// edits are those of all drafts.
	edits edits
	// failed are the workloads whose drafts a proof has refused.
	failed []id
}

// ErrNoDraft means that only Plan can find the edit.
var ErrNoDraft = errors.New("it needs a rendering of its own")

// Draft is like Plan, but builds on the drafts that were kept, and is not proven. It must not be written before Prove.
func (p *Planner) Draft(ctx context.Context, want Want) (Edit, error) {
	if slices.Contains(p.batch.failed, want.id()) {
		return Edit{}, ErrNoDraft
	}
	s, err := p.newSearch(ctx, want)
	if err != nil {
		return Edit{}, err
	}
	s.isDraft = true
	return s.run()
}

// Keep adds the latest draft to the batch.
func (p *Planner) Keep(e Edit) {
	if e.draft != nil {
		p.batch.drafts, p.batch.edits = append(p.batch.drafts, e.draft), e.draft.drafted
	}
}

// Prove ends the batch. It is true if the drafts together make their changes, and no other. They may then be written in
// their order. Otherwise none may, and Draft refuses those that are to blame.
func (p *Planner) Prove() bool {
	b := p.batch
	if p.batch = (batch{failed: b.failed}); len(b.drafts) == 0 {
		return true
	}
	whole, found := b.joined(), Edit{}
	if whole.prove(&found, b.edits) == nil && len(found.Unfollowed)+len(found.Shared)+len(found.Derived) == 0 {
		return true
	}
	for _, s := range whole.blame(b) {
		p.batch.failed = append(p.batch.failed, s.want.id())
	}
	return false
}

// joined is a search that intends the changes of all drafts.
func (b batch) joined() *search {
	whole := *b.drafts[0]
	whole.isDraft, whole.intended, whole.roots = false, nil, slices.Clone(whole.roots)
	for _, s := range b.drafts {
		whole.intended = append(whole.intended, s.intended...)
		own := s.workload.root
		at := slices.IndexFunc(whole.roots, func(r *root) bool { return r.address == own.address })
		if at >= 0 && own.guessed() { // only its own search knows the name of its release
			whole.roots[at] = own
		}
	}
	return &whole
}

// blame returns the drafts whose objects render wrongly; or else those whose roots do; or else all.
func (s *search) blame(b batch) []*search {
	var inObject, inRoot []*search
	for _, r := range s.roots {
		if len(s.changesIn(r)) == 0 {
			continue
		}
		var wrong []difference
		after, err := s.now(r, b.edits)
		if err == nil {
			wrong, err = s.differences(r, after, nil, b.edits, s.changesIn(r))
		}
		for _, draft := range b.drafts {
			for _, c := range draft.changesIn(r) {
				if slices.ContainsFunc(wrong, func(d difference) bool { return d.of.id == c.of.id }) {
					inObject = append(inObject, draft)
				} else if err != nil || len(wrong) > 0 {
					inRoot = append(inRoot, draft)
				}
			}
		}
	}
	switch {
	case inObject != nil:
		return inObject
	case inRoot != nil:
		return inRoot
	}
	return b.drafts
}

// draft is write without a proof. It returns the files that this workload changes.
func (s *search) draft(edit *Edit, steps [][]change) (own edits, err error) {
	if !s.fitsBatch() {
		return nil, ErrNoDraft
	}
	if s.drafted, err = s.write(s.batch.edits, steps); err != nil {
		return nil, ErrNoDraft
	}
	own, edit.draft = s.drafted.beyond(s.batch.edits), s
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
	if s.workload.root.doubted() != nil || slices.ContainsFunc(s.roots, mayDeployIt) {
		return false
	}
	if len(s.batch.drafts) == 0 {
		return true
	}
	first := s.batch.drafts[0]
	sameRoots := slices.EqualFunc(s.roots, first.roots, func(a, b *root) bool { return a.address == b.address })
	return sameRoots && (s.where.Chart == "" || s.standsFor == first.standsFor)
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
func (s *search) firstLikely(e edits, r *root, ways []way) (edits, error) {
	involved := append(r.chain(), s.workload.root.chain()...)
	for _, try := range ways {
		next, err := try()
		if err != nil {
			return nil, ErrNoDraft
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
			break
		}
	}
	return nil, ErrNoDraft
}

// isLikely is false if a manifest or a patch with this written name is more likely about another object, or about many.
func (s *search) isLikely(written id, of object) bool {
	if written.name == of.name && (written.namespace == "" || written.namespace == of.namespace) {
		return true
	}
	rendered, _ := s.render(of.root, nil) // it was rendered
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

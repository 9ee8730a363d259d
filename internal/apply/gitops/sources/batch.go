package sources

import (
	"context"
	"errors"
	"slices"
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
	isProven := !slices.ContainsFunc(whole.intended, whole.lacks) && whole.prove(&found, b.edits) == nil
	if isProven && len(found.Unfollowed)+len(found.Shared)+len(found.Derived) == 0 {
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

// lacks is true if it does not render the object of a change, as when two releases have one file of values.
func (s *search) lacks(c change) bool {
	return !slices.ContainsFunc(s.roots, func(r *root) bool {
		if r.address != c.of.root.address {
			return false
		}
		rendered, _ := s.render(r, nil) // then it has no object
		return slices.ContainsFunc(rendered, func(o object) bool { return o.id == c.of.id })
	})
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

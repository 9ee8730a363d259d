package sources

import (
	"context"
	"errors"
	"slices"

	"github.com/plimsoll/plimsoll/internal/render"
)

// batch has drafts: edits that take the likeliest way, without a rendering. One rendering then proves them all.
type batch struct {
	drafts []*search
	// edits are those of all drafts.
	edits render.Edits
	// failed are the workloads whose drafts a proof has refused.
	failed []render.ID
}

// ErrNoDraft means that only Plan can find the edit.
var ErrNoDraft = errors.New("it needs a rendering of its own")

// Draft is like Plan, but builds on the drafts that were kept, and is not proven. It must not be written before Prove.
func (p *Planner) Draft(ctx context.Context, want Want) (Edit, error) {
	if slices.Contains(p.batch.failed, want.ID()) {
		return Edit{}, ErrNoDraft
	}
	s, err := p.begin(ctx, want)
	if err != nil {
		return Edit{}, err
	}
	s.IsDraft = true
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
		p.batch.failed = append(p.batch.failed, s.want.ID())
	}
	return false
}

// joined is a search that intends the changes of all drafts.
func (b batch) joined() *search {
	whole := *b.drafts[0]
	whole.IsDraft, whole.intended, whole.Roots = false, nil, slices.Clone(whole.Roots)
	for _, s := range b.drafts {
		whole.intended = append(whole.intended, s.intended...)
		own := s.workload.Root
		at := slices.IndexFunc(whole.Roots, func(r *render.Root) bool { return r.Address == own.Address })
		if at >= 0 && own.Guessed() { // only its own search knows the name of its release
			whole.Roots[at] = own
		}
	}
	return &whole
}

// lacks is true if it does not render the object of a change, as when two releases have one file of values.
func (s *search) lacks(c change) bool {
	return !slices.ContainsFunc(s.Roots, func(r *render.Root) bool {
		if r.Address != c.of.Root.Address {
			return false
		}
		rendered, _ := s.Render(r, nil) // then it has no object
		return slices.ContainsFunc(rendered, func(o render.Object) bool { return o.ID == c.of.ID })
	})
}

// blame returns the drafts whose objects render wrongly; or else those whose roots do; or else all.
func (s *search) blame(b batch) []*search {
	var inObject, inRoot []*search
	for _, r := range s.Roots {
		if len(s.changesIn(r)) == 0 {
			continue
		}
		var wrong []difference
		after, err := s.Now(r, b.edits)
		if err == nil {
			wrong, err = s.differences(r, after, nil, b.edits, s.changesIn(r))
		}
		for _, draft := range b.drafts {
			for _, c := range draft.changesIn(r) {
				if slices.ContainsFunc(wrong, func(d difference) bool { return d.of.ID == c.of.ID }) {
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

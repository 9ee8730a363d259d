package gitops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// planned is what plan has returned and said.
type planned struct {
	edit sources.Edit
	err  error
	said []string
}

const (
	// mostBatches are tried. Each leaves out the workloads that have failed the proof of the one before.
	mostBatches = 3
	// progressEvery so long, a line says how far the drafts are.
	progressEvery = 5 * time.Second
)

// planTogether plans the workloads that one rendering can prove. They come first in the result, because each edit
// builds on the one before. The others are left to be planned one by one.
func (c Config) planTogether(ctx context.Context, all []change) []change {
	for range mostBatches {
		drafted, others, edits := c.draftAll(ctx, all)
		if edits > 1 {
			c.Say("Rendering the edits of " + units.Count(edits, "workload") + " together")
		}
		if c.planner.Prove() {
			return append(drafted, others...)
		}
	}
	return all
}

// draftAll counts the drafts that are to be written.
func (c Config) draftAll(ctx context.Context, all []change) (drafted, others []change, edits int) {
	var lastSaid time.Time
	for i, r := range all {
		isFull := c.MaxChanges > 0 && edits+len(others) >= c.MaxChanges
		if isFull || len(r.results) > 1 || ctx.Err() != nil {
			others = append(others, r)
			continue
		}
		if len(all) > 1 && time.Since(lastSaid) >= progressEvery {
			c.Say(fmt.Sprintf("[%d/%d] Looking for %s", i+1, len(all), r))
			lastSaid = time.Now()
		}
		draft := c.draft(ctx, r)
		p := draft.planned
		if errors.Is(p.err, sources.ErrNoDraft) {
			others = append(others, r)
			continue
		}
		drafted = append(drafted, draft)
		if p.err == nil && len(p.edit.Files) > 0 && !c.isNoise(p.edit) && !r.isMinor {
			c.planner.Keep(p.edit)
			edits++
		}
	}
	return drafted, others, edits
}

// draft returns r with its plan, and says nothing yet.
func (c Config) draft(ctx context.Context, r change) change {
	p := &planned{}
	r.results, r.planned = slices.Clone(r.results), p
	c.drafts, c.Say = true, func(text string) { p.said = append(p.said, text) }
	p.edit, p.err = c.plan(ctx, &r.results[0])
	return r
}

// isNoise is true of an edit that gets no commit on OneBranch.
func (c Config) isNoise(e sources.Edit) bool {
	return c.OneBranch != "" && withinNoise(e.Values, c.Noise)
}

package gitops

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// closeOutdated closes our open pull request if this run, which has no commit to replace it with, knows that one of
// its values is outdated.
func (b *branch) closeOutdated(ctx context.Context) error {
	open := b.earlier.open
	if open == nil || b.DryRun || open.Title == recordTitle {
		return nil
	}
	page := printable.Line(open.Page)
	isOutdated := slices.ContainsFunc(b.earlier.proposed, func(r record) bool { return b.isOutdated(ctx, r) })
	if len(b.earlier.proposed) == 0 { // all were reverted, or an older release has recorded none
		isOutdated = len(b.Judged) > 0
	}
	if !isOutdated {
		b.Say(page + " stays open: this run does not show that its values are outdated.")
		return nil
	}
	if _, err := b.repository.mayMove(ctx, b.move(), nil); err != nil {
		b.Say(page + " is outdated, and stays open: " + printable.Line(err.Error()))
		return nil
	}
	if err := b.host.Close(ctx, *open, open.Title+outdatedMark); err != nil {
		return err
	}
	b.Say("Closed the pull request, whose values are outdated: " + page)
	return nil
}

// isOutdated reports whether a proposed value is no longer wanted, or its workload has left the checkout. The value of
// a workload that this run has failed to edit is still wanted if the scan has about the same.
func (b *branch) isOutdated(ctx context.Context, r record) bool {
	scanned, isJudged := lists.Find(b.Judged, r.isOf)
	if !isJudged {
		places, err := b.planner.Places(ctx, r.want())
		return err == nil && len(places) == 0 && !b.planner.HasValuesOf(ctx, r.want(), r.place())
	}
	name := shortNameOf(r.want())
	hasFailed := slices.ContainsFunc(b.left, func(l leftOut) bool { return l.shortName == name && l.isFailure() })
	return !hasFailed || !near(r.to, r.in(scanned.Settings()), b.Noise)
}

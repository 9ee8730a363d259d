package gitops

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// severalPlaces stands in the trailer of the commits of a branch for several workloads.
const severalPlaces = "several workloads"

// branch collects a commit for each workload. Each is planned on the files as those before it leave them.
type branch struct {
	*proposer
	// tip is the newest commit.
	tip string
	// values are those of its commits. left says why the other workloads have none.
	values         []trial.Proposal
	left, warnings []string
}

func (p *proposer) newBranch() *branch { return &branch{proposer: p, tip: p.commit} }

// place tells the branches of two environments apart, as far as --to does.
func (b *branch) place() string {
	folder, _ := filepath.Rel(b.Root, b.Path) // Root lies above Path
	return reports.Clean(severalPlaces + " in " + filepath.ToSlash(folder) + " on " + b.Base)
}

// add commits the change of one workload, or of one application.
func (b *branch) add(ctx context.Context, r change) error {
	e, err := b.planAll(ctx, r.results, b.inCopy)
	switch {
	case err != nil || len(e.Files) == 0:
		return err
	case withinNoise(e.Values, b.Noise):
		why := fmt.Sprintf("%s gets no commit: each value changes by less than %g%%, which is noise", r, b.Noise)
		b.Say(why)
		b.left = append(b.left, why)
		return nil
	}
	if err := b.commitEdit(ctx, r, e); err != nil {
		return err
	}
	for _, result := range r.results {
		b.values = append(b.values, result.Proposal())
	}
	for _, warning := range e.Warnings {
		b.warnings = append(b.warnings, r.String()+": "+warning)
	}
	return e.Write(b.inCopy.Root)
}

func (b *branch) commitEdit(ctx context.Context, r change, e sources.Edit) error {
	if b.DryRun {
		_, err := io.WriteString(b.Out, e.Diff())
		return err
	}
	tree, err := b.repository.tree(ctx, b.tip, e.Files)
	if err != nil {
		return err
	}
	commit, err := b.repository.commit(ctx, b.tip, tree, r.message(e), b.place())
	if err == nil {
		b.tip = commit
	}
	return err
}

// leave lists a workload that can't be edited.
func (b *branch) leave(why error) { b.left = append(b.left, fault.Message(why)) }

// finish makes the branch in the checkout, or pushes it and opens its pull request.
func (b *branch) finish(ctx context.Context) error {
	count := units.Count(len(b.values), "workload")
	switch {
	case len(b.values) == 0:
		b.Say("No branch is made, because no workload gets a commit.")
		return nil
	case b.DryRun:
		b.Say(fmt.Sprintf("No branch is made, because of --dry-run. It would change %s.", count))
		return nil
	case !b.PullRequest:
		if err := b.repository.makeBranch(ctx, b.OneBranch, b.commit, b.tip, b.place()); err != nil {
			return err
		}
		b.Say(fmt.Sprintf("The branch %s has the new values of %s. Review it, and push it:", b.OneBranch, count))
		return b.describe(b.Out)
	}
	var body strings.Builder
	if err := b.describe(&body); err != nil {
		return err
	}
	if err := b.repository.push(ctx, b.OneBranch, b.commit, b.tip, b.place(), nil); err != nil {
		return err
	}
	title := "Set the requests and limits of " + count
	return b.open(ctx, ci.PullRequest{Base: b.Base, Branch: b.OneBranch, Title: title, Body: body.String()})
}

// describe writes the text of the pull request.
func (b *branch) describe(w io.Writer) error {
	if err := reports.ProposalsPullRequest(w, b.values); err != nil {
		return err
	}
	var text strings.Builder
	list := func(title string, items []string) {
		if len(items) > 0 {
			fmt.Fprintf(&text, "\n### %s\n\n- %s\n", title, strings.Join(lists.Map(items, code), "\n- "))
		}
	}
	list("Left as they were", b.left)
	list("Warnings", b.warnings)
	_, err := io.WriteString(w, text.String())
	return err
}

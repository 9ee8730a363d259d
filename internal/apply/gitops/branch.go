package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// severalPlaces stands in the trailer of the commits of a branch for several workloads.
const severalPlaces = "several workloads"

// branch collects a commit for each workload. Each is planned on the files as those before it leave them.
type branch struct {
	*proposer
	earlier earlier
	// steps become its commits, and tip the newest of them.
	steps []step
	tip   string
	// values, records and files are those of its commits.
	values  []trial.Proposal
	records []record
	files   []string
	// unchanged are the records of the workloads that need no commit.
	unchanged memory
	// left says why the other workloads have none.
	left []leftOut
	// waiting is the number of workloads beyond MaxChanges.
	waiting int
	// minor are the workloads that are not worth a rollout.
	minor []string
}

func (p *proposer) newBranch(ctx context.Context) (b *branch, err error) {
	b = &branch{proposer: p}
	if b.earlier, err = p.recall(ctx, p.OneBranch); err == nil {
		b.tip, err = p.firstParent(ctx, b.earlier, b.place())
	}
	return b, err
}

// place tells the branches of two environments apart, as far as --to does.
func (b *branch) place() string {
	folder, _ := filepath.Rel(b.Root, b.Path) // Root lies above Path
	return printable.Line(severalPlaces + " in " + filepath.ToSlash(folder) + " on " + b.Base)
}

// add takes the change of one workload, or of one application.
func (b *branch) add(ctx context.Context, r change) error {
	if b.MaxChanges > 0 && len(b.values) >= b.MaxChanges && !r.isMinor {
		b.waiting += len(r.results)
		return nil
	}
	e, err := b.planAll(ctx, r)
	switch {
	case err != nil:
		return err
	case len(e.Files) == 0, r.isMinor:
		b.unchanged = append(b.unchanged, r.records()...)
		return nil
	case b.isNoise(e):
		b.unchanged = append(b.unchanged, r.records()...)
		return apply.Left(fmt.Errorf("each value changes by less than %g%%, which is noise", b.Noise))
	}
	if err := e.Write(b.planner.Root()); err != nil {
		return err
	}
	b.steps = append(b.steps, step{r.String(), r.message(e), r.records(), e.Files})
	for i, result := range r.results {
		p := result.Proposal()
		if i == 0 {
			p.Warnings = append(e.Warnings, p.Warnings...)
		}
		b.values = append(b.values, p)
	}
	b.records, b.files = append(b.records, r.records()...), lists.AppendNew(b.files, paths(e)...)
	return nil
}

// step is a commit that is not yet made.
type step struct {
	workload, message string
	records           []record
	files             []sources.File
}

func (b *branch) commitStep(ctx context.Context, s step) error {
	if b.DryRun {
		_, err := io.WriteString(b.Out, sources.Edit{Files: s.files}.Diff())
		return err
	}
	tree, err := b.repository.tree(ctx, b.tip, s.files)
	if err == nil {
		b.tip, err = b.repository.commit(ctx, b.tip, tree, s.message, b.place(), s.records)
	}
	return err
}

// commitAll returns the title of its last commit if that commit only keeps a record, and else "".
func (b *branch) commitAll(ctx context.Context) (recorded string, _ error) {
	steps, err := joinEntangled(ctx, setApart(b.steps))
	file, unread := b.withConfirmed(b.unchanged)
	if err := cmp.Or(err, unread); err != nil {
		return "", err
	}
	if file.After != nil {
		recorded = recordTitle
		steps = append(steps, step{message: recordTitle + "\n\n" + recordText, files: []sources.File{file}})
	}
	if len(b.bound) > 0 {
		recorded = bindingsTitle
		steps = append(steps, step{message: bindingsTitle, files: b.bound})
	}
	for _, s := range steps {
		if err := b.commitStep(ctx, s); err != nil {
			return "", err
		}
	}
	return recorded, nil
}

// finish makes the branch in the checkout, or pushes it and opens its pull request.
func (b *branch) finish(ctx context.Context) error {
	recorded, err := b.commitAll(ctx)
	if err != nil {
		return err
	}
	count := units.Count(len(b.values), "workload")
	title, holds := reports.ProposalsTitle(b.values), "has the new values of "+count
	if len(b.values) == 0 {
		title, holds = recorded, "only keeps a record"
	}
	switch {
	case len(b.values) == 0 && recorded == "":
		b.Say("No branch is made, because no workload gets a commit.")
		return b.closeOutdated(ctx)
	case b.DryRun:
		b.Say(fmt.Sprintf("No branch is made, because of --dry-run. It would change %s.", count))
		return nil
	case recorded == "" && b.isUpToDate(ctx):
		b.Say(fmt.Sprintf("The pull request stays as it is: it has these values to within %g%%.", b.Noise))
		_, err := fmt.Fprintln(b.Out, printable.Line(b.earlier.open.Page))
		return err
	case !b.PullRequest:
		if err := b.repository.makeBranch(ctx, b.move()); err != nil {
			return err
		}
		b.Say(fmt.Sprintf("The branch %s %s. Review it, and push it:", b.OneBranch, holds))
		return b.describe(b.Out)
	}
	tip, err := b.repository.commitAt(ctx, b.tip)
	if err != nil {
		return err
	}
	var body strings.Builder
	body.WriteString(markOf(tip.tree) + "\n\n")
	if err := b.describe(&body); err != nil {
		return err
	}
	if err := b.repository.push(ctx, b.move(), nil); err != nil {
		return err
	}
	return b.open(ctx, ci.PullRequest{Base: b.Base, Branch: b.OneBranch, Title: title, Body: body.String()})
}

func (b *branch) move() move { return b.moveOf(b.OneBranch, b.earlier, b.tip, b.place()) }

// markOf returns what is hidden in the text of a pull request, and says which files that text describes.
func markOf(tree string) string { return "<!-- plimsoll tree " + tree + " -->" }

// isUpToDate is true if a push would only cost the reviewers their approvals. If the base has changed the edited
// files, the branch may conflict with it.
func (b *branch) isUpToDate(ctx context.Context) bool {
	open := b.earlier.open
	if open == nil || !b.earlier.has(b.records, b.Noise) || !strings.Contains(open.Body, markOf(b.earlier.tree)) {
		return false
	}
	if _, err := b.repository.mayMove(ctx, b.move(), nil); err != nil {
		return false
	}
	diff := []string{"--literal-pathspecs", "diff", "--quiet", b.earlier.tip + "..." + b.commit, "--"}
	_, changed := b.repository.git(ctx, nil, append(diff, b.files...)...)
	return changed == nil
}

// checkFolder fails if the folder has none of the scanned workloads. Each alone may come from another repository.
func (b *branch) checkFolder(ctx context.Context, all []change) error {
	hasOtherCause := func(l leftOut) bool { return l.isFailure() || !render.IsAbsent(l) }
	absent := slices.DeleteFunc(slices.Clone(b.left), hasOtherCause)
	if len(absent) == 0 || len(absent) < len(all) {
		return nil
	}
	for _, p := range b.Judged {
		_, err := b.planner.Plan(ctx, sources.Want{Kind: p.Kind, Namespace: p.Namespace, Name: p.Name})
		if !render.IsAbsent(err) {
			return nil
		}
	}
	return errors.New("no scanned workload has its manifest below --to, which is MANIFESTS in the weekly pipeline; " +
		"name the folder from which this cluster is deployed")
}

package gitops

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// proposer edits a copy of the base branch as the remote has it, whatever the checkout holds. Without a pull request,
// the base is the checkout's last commit.
type proposer struct {
	Config
	repository repository
	host       ci.Project
	hasHost    bool
	scratch    string
	commit     string
}

func newProposer(ctx context.Context, c Config) (_ *proposer, err error) {
	p := &proposer{Config: c}
	if p.scratch, err = os.MkdirTemp("", "plimsoll-git-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			p.close()
		}
	}()
	scratch, err := filepath.EvalSymlinks(p.scratch)
	if err != nil {
		return nil, err
	}
	p.repository = repository{c.Root, filepath.Join(scratch, "index"), c.Remote}
	if c.PullRequest {
		err = p.fetchBase(ctx)
	} else {
		err = p.takeHead(ctx)
	}
	if err != nil {
		return nil, err
	}
	if c.OneBranch != "" {
		if _, err := p.repository.git(ctx, nil, "check-ref-format", "--branch", c.OneBranch); err != nil {
			return nil, fault.BadInput(fmt.Errorf("--branch: %q is no name of a branch", c.OneBranch))
		}
	}
	if c.OneBranch != "" && c.OneBranch == p.Base {
		return nil, fault.BadInput(fmt.Errorf("--branch: the commits build on %s; name a new branch", p.Base))
	}
	root := filepath.Join(scratch, "checkout")
	inCopy := movedTo(root, c.Where)
	inCopy.Branch = p.Base
	inCopy.IsBase = true
	p.past = newPast(p.repository, p.commit, inCopy, scratch)
	p.builds = findJsonnetBuilds(root)
	if p.planner, err = sources.NewPlanner(inCopy); err != nil {
		return nil, err
	}
	return p, p.repository.export(ctx, p.commit, root)
}

func (p *proposer) fetchBase(ctx context.Context) error {
	address, err := p.repository.git(ctx, nil, "remote", "get-url", "--", p.Remote)
	if err != nil {
		const needs = "--pull-request needs a Git checkout with the remote %s, or another in --remote: %w"
		return fault.BadInput(fmt.Errorf(needs, p.Remote, err))
	}
	if p.host, err = ci.ProjectOf(address, p.LookupEnv); err != nil && !p.DryRun {
		return fault.BadInput(err)
	}
	p.hasHost = err == nil
	if p.Base == "" {
		if p.Base, err = p.repository.defaultBranch(ctx); err != nil {
			return err
		}
	}
	if p.commit, err = p.repository.fetch(ctx, p.Base); err != nil || p.commit == "" {
		return cmp.Or(err, fault.BadInput(fmt.Errorf("%s has no branch %s; name another with --base", p.Remote, p.Base)))
	}
	return nil
}

func (p *proposer) takeHead(ctx context.Context) (err error) {
	p.Base = p.Branch
	if p.commit, err = p.repository.git(ctx, nil, "rev-parse", "--verify", "HEAD"); err != nil {
		return fault.BadInput(fmt.Errorf("--branch needs a Git checkout with a commit: %w", err))
	}
	return nil
}

func (p *proposer) close() {
	if p.planner != nil {
		p.planner.Close()
		p.past.close()
	}
	_ = os.RemoveAll(p.scratch) // the system cleans up what stays
}

// branchOf is that of a pull request of its own.
func (p *proposer) branchOf(r change) string {
	w := r.results[0].want
	if len(r.results) > 1 {
		w.Kind = "application"
	}
	return fmt.Sprintf("%s/%s/%s-%s", p.BranchPrefix, cmp.Or(w.Namespace, "default"), strings.ToLower(w.Kind), w.Name)
}

func (p *proposer) propose(ctx context.Context, r change) error {
	branch := p.branchOf(r)
	before, err := p.recall(ctx, branch)
	if err != nil {
		return err
	}
	e, err := p.planAll(ctx, r)
	switch {
	case err != nil:
		return fmt.Errorf("on %s/%s: %w", p.Remote, p.Base, err)
	case len(e.Files) == 0:
		return nil
	case withinNoise(e.Values, p.Noise):
		p.Say(fmt.Sprintf("No pull request: each value changes by less than %g%%, which is within the noise of a search. "+
			"One that is open stays as it is. With --branch, the test is recorded for later scans.", p.Noise))
		return nil
	case p.DryRun:
		_, err = io.WriteString(p.Out, e.Diff())
		return err
	}
	request := ci.PullRequest{Base: p.Base, Branch: branch, Title: r.title()}
	if request.Body, err = description(r, e); err != nil {
		return err
	}
	place := printable.Line(e.Place + " on " + p.Base)
	e.Files = append(e.Files, p.bound...)
	tree, err := p.repository.tree(ctx, p.commit, e.Files)
	if err != nil {
		return err
	}
	commit, err := p.repository.commit(ctx, p.commit, tree, r.message(e), place, r.records())
	if err != nil {
		return err
	}
	if err := p.repository.push(ctx, p.moveOf(branch, before, commit, place), e.Files); err != nil {
		return err
	}
	return p.open(ctx, request)
}

// open opens or updates the pull request of a branch that is pushed.
func (p *proposer) open(ctx context.Context, request ci.PullRequest) error {
	page, updated, err := p.host.Propose(ctx, request)
	if err != nil {
		return fmt.Errorf("the branch %s is pushed, and the same command tries the rest again: %w", request.Branch, err)
	}
	verb := "Opened"
	if updated {
		verb = "Updated"
	}
	p.Say(fmt.Sprintf("%s the pull request from %s into %s:", verb, request.Branch, p.Base))
	_, err = fmt.Fprintln(p.Out, printable.Line(page))
	return err
}

// withinNoise is true if only amounts change, each by less than percent.
func withinNoise(values []sources.Value, percent float64) bool {
	return !slices.ContainsFunc(values, func(v sources.Value) bool {
		from, err := resource.ParseQuantity(strings.TrimSuffix(v.From, "B")) // GOMEMLIMIT has MiB
		to, other := resource.ParseQuantity(strings.TrimSuffix(v.To, "B"))
		return err != nil || other != nil || 100*math.Abs(to.AsApproximateFloat64()-from.AsApproximateFloat64()) >= percent*from.AsApproximateFloat64()
	})
}

// description has before and after, and the report of the search with its saving and trials.
func description(r change, e sources.Edit) (string, error) {
	var b strings.Builder
	fmt.Fprintf(&b, "Requests and limits for %s, in %s.\n\n| | before | after |\n|---|---|---|\n", code(r.String()), code(e.Place))
	for _, v := range e.Values {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", code(v.Name), code(v.From), code(v.To))
	}
	fmt.Fprintf(&b, "\n%s\n\n", proof(e))
	for _, warning := range e.Warnings {
		fmt.Fprintf(&b, "> **Warning:** %s\n\n", code(warning))
	}
	var err error
	if p := r.results[0].Untested(); p != nil {
		err = reports.ProposalsPullRequest(&b, []trial.Proposal{*p})
	} else {
		err = reports.PullRequest(&b, r.report)
	}
	return b.String(), err
}

// code keeps a text from being read as Markdown.
func code(text string) string {
	return "`" + strings.NewReplacer("`", "'", "|", `\|`).Replace(printable.Line(cmp.Or(text, "none"))) + "`"
}

package gitops

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/ci"
)

// earlier is what runs before this one have left on a branch.
type earlier struct {
	// tip is empty if the branch does not exist.
	tip string
	// proposed are the values that it still has, and reverted those that the team has taken off it.
	proposed, reverted []record
	// open is its pull request; nil if none is open.
	open *ci.Pull
	// ended: a pull request was merged or closed at tip.
	ended bool
	// tree is that of our last commit as it was pushed. It is empty if a commit was reverted since.
	tree string
}

const (
	// revertsTitle is that of an empty commit, which keeps reverted values in mind when a branch is replaced.
	revertsTitle = "Remember the values that were reverted on this branch"
	// outdatedMark ends the title of a pull request that Plimsoll has closed. That was no decision of the team.
	outdatedMark = " (outdated)"
	// rememberedPulls are those of a year.
	rememberedPulls = 52
)

// recall sets the memory from the base, from a branch, and from its pull requests.
func (p *proposer) recall(ctx context.Context, branch string) (e earlier, err error) {
	if e, err = p.readBranch(ctx, branch); err != nil {
		return e, err
	}
	var pulls []ci.Pull
	if p.hasHost {
		if pulls, err = p.host.Pulls(ctx, branch); err != nil {
			return e, err
		}
	}
	decided := []string{p.commit}
	var undecided []record
	for _, pull := range pulls[:min(len(pulls), rememberedPulls)] {
		e.ended = e.ended || (!pull.Open && pull.Commit != "" && pull.Commit == e.tip)
		switch {
		case pull.Open:
			e.open = &pull
		case pull.Commit == "" || strings.HasSuffix(pull.Title, outdatedMark):
		case p.repository.obtain(ctx, pull.Commit) != nil:
			p.Say(fmt.Sprintf("warning: the commits of %s can't be fetched, so its values may come again", pull.Page))
		case pull.Merged:
			decided = append(decided, pull.Commit)
			if pull.Commit == e.tip {
				e.proposed = nil
				e.reverted = nil
			}
		default:
			// Bots close idle pull requests, so closing one does not decline what prevents an OOM kill.
			closed, err := p.readCommits(ctx, pull.Commit)
			if err != nil {
				return e, err
			}
			decided = append(decided, pull.Commit)
			undecided = append(undecided, closed.proposed...)
		}
	}
	known, err := p.repository.remember(ctx, decided...)
	known = slices.DeleteFunc(known, func(r record) bool { return r.raisesMemory() && slices.Contains(undecided, r) })
	p.memory = slices.Concat(e.reverted, known)
	return e, err
}

func (p *proposer) readBranch(ctx context.Context, branch string) (e earlier, err error) {
	if p.PullRequest {
		e.tip, err = p.repository.fetch(ctx, branch)
	} else {
		e.tip = p.repository.tipOf(ctx, branch)
	}
	if e.tip == "" || err != nil {
		return e, err
	}
	return p.readCommits(ctx, e.tip)
}

// readCommits reads the commits up to tip that the base lacks.
func (p *proposer) readCommits(ctx context.Context, tip string) (earlier, error) {
	e := earlier{tip: tip}
	last, reverted, err := p.repository.belowReverts(ctx, p.commit, tip)
	if err != nil {
		return e, err
	}
	if len(reverted) == 0 {
		e.tree = last.trailer(treeTrailer)
	}
	unmerged, err := p.repository.log(ctx, p.commit+".."+tip)
	for _, c := range unmerged {
		if slices.Contains(reverted, c) || strings.HasPrefix(c.message, revertsTitle) {
			e.reverted = append(e.reverted, c.records()...)
		} else {
			e.proposed = append(e.proposed, c.records()...)
		}
	}
	return e, err
}

// has is true if the branch proposes the same changes, to within so many percent.
func (e earlier) has(records []record, percent float64) bool {
	covers := func(all, by []record) bool {
		return !slices.ContainsFunc(all, func(r record) bool {
			at := slices.IndexFunc(by, func(other record) bool { return other.slot == r.slot })
			if at < 0 {
				return !near(r.from, r.to, percent)
			}
			return by[at].from != r.from || by[at].evidence != r.evidence || !near(r.to, by[at].to, percent)
		})
	}
	return len(e.proposed) > 0 && covers(records, e.proposed) && covers(e.proposed, records)
}

// firstParent is the commit on which the new values of a branch build: the base, and then what was reverted.
func (p *proposer) firstParent(ctx context.Context, e earlier, place string) (string, error) {
	if len(e.reverted) == 0 || p.DryRun {
		return p.commit, nil
	}
	tree, err := p.repository.tree(ctx, p.commit, nil)
	if err != nil {
		return "", err
	}
	return p.repository.commit(ctx, p.commit, tree, revertsTitle, place, e.reverted)
}

// moveOf takes a branch to tip.
func (p *proposer) moveOf(branch string, e earlier, tip, place string) move {
	m := move{branch: branch, old: e.tip, base: p.commit, tip: tip, place: place}
	m.hasOurName = p.PullRequest && strings.HasPrefix(branch, p.BranchPrefix+"/")
	m.spent = m.hasOurName && e.ended && e.open == nil
	return m
}

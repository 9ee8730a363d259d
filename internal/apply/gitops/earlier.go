package gitops

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/trial"
)

// earlier is what runs before this one have left on a branch.
type earlier struct {
	// tip is empty if the branch does not exist.
	tip string
	// proposed are the values that it still has, and reverted those that the team has taken off it.
	proposed, reverted []record
	// open is its pull request; nil if none is open.
	open *ci.Pull
	// merged: a pull request was merged at tip.
	merged bool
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
	for _, pull := range pulls[:min(len(pulls), rememberedPulls)] {
		switch {
		case pull.Open:
			e.open = &pull
		case pull.Commit == "" || strings.HasSuffix(pull.Title, outdatedMark):
		case p.repository.obtain(ctx, pull.Commit) != nil:
			p.Say(fmt.Sprintf("warning: the commits of %s can't be fetched, so its values may come again", pull.Page))
		default:
			decided = append(decided, pull.Commit)
			e.merged = e.merged || pull.Merged && pull.Commit == e.tip
		}
	}
	if e.merged {
		e.proposed, e.reverted = nil, nil
	}
	known, err := p.repository.remember(ctx, decided...)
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
	_, reverted, err := p.repository.belowReverts(ctx, p.commit, e.tip)
	if err != nil {
		return e, err
	}
	unmerged, err := p.repository.log(ctx, p.commit+".."+e.tip)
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

// isWithin is true if all values of the branch are for these workloads. An older release's branch names none.
func (e earlier) isWithin(workloads []trial.Proposal) bool {
	beyond := func(r record) bool { return !slices.ContainsFunc(workloads, r.isOf) }
	return len(e.proposed)+len(e.reverted) > 0 && !slices.ContainsFunc(e.proposed, beyond)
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
	m.spent = e.merged && e.open == nil && strings.HasPrefix(branch, p.BranchPrefix+"/")
	return m
}

package gitops

import (
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file tells our commits on a branch from the work of others, which a push must not lose. Reverts of our commits
// and "Update branch", by merge or by rebase, are no such work.

func (r repository) commitAt(ctx context.Context, id string) (commit, error) {
	found, err := r.log(ctx, "-1", id)
	if err != nil || len(found) == 0 {
		return commit{}, err
	}
	return found[0], nil
}

// changedLines returns the added and the removed lines, sorted. It is empty if Git fails.
func (r repository) changedLines(ctx context.Context, from, to string) (lines []string) {
	diff, _ := r.git(ctx, nil, "diff-tree", "-r", "--find-renames", "--unified=0", from, to)
	for line := range strings.SplitSeq(diff, "\n") {
		// The names of edited files are left out, because a rebase follows a file that was moved.
		if line != "" && !diffHeader.MatchString(line) {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return lines
}

var diffHeader = regexp.MustCompile(`^(@@|index |diff --git |--- |\+\+\+ |new file mode |deleted file mode )`)

// patchOf returns a hash of what changes between two trees. A rebase keeps that hash.
func (r repository) patchOf(ctx context.Context, from, to string) string {
	sum := sha256.Sum256([]byte(strings.Join(r.changedLines(ctx, from, to), "\n")))
	return fmt.Sprintf("%x", sum[:10])
}

// isOurs reports whether Plimsoll has made a commit, and nobody has amended it.
func (r repository) isOurs(ctx context.Context, c commit) bool {
	patch := c.trailer(patchTrailer)
	return c.trailer(treeTrailer) == c.tree || (patch != "" && patch == r.patchOf(ctx, c.parent, c.id))
}

// areAllOurs reports whether last, and each commit between it and the base, is ours. A commit that still has the tree
// which it names vouches for all before it, and a shallow clone may not have those.
func (r repository) areAllOurs(ctx context.Context, base string, last commit) bool {
	for last.id != "" && r.isOurs(ctx, last) {
		if last.trailer(treeTrailer) == last.tree || r.isMerged(ctx, last.parent, base) {
			return true
		}
		last, _ = r.commitAt(ctx, last.parent) // a commit that can't be read is not ours
	}
	return false
}

var revertLine = regexp.MustCompile(`This reverts commit ([0-9a-f]{7,64})`)

// undone returns our commit that c reverts. found is false if c does anything else too: that work must not be lost.
func (r repository) undone(ctx context.Context, c commit) (ours commit, found bool) {
	match := revertLine.FindStringSubmatch(c.message)
	if match == nil {
		return ours, false
	}
	ours, err := r.commitAt(ctx, match[1])
	if err != nil || ours.id == "" || !r.isOurs(ctx, ours) {
		return ours, false
	}
	changes := r.changedLines(ctx, c.parent, c.id)
	return ours, len(changes) > 0 && slices.Equal(changes, r.changedLines(ctx, ours.id, ours.parent))
}

// onlyMergesBase reports whether c merges the base into a branch, and adds no line of its own.
func (r repository) onlyMergesBase(ctx context.Context, base string, c commit) bool {
	if c.merged == "" || !r.isMerged(ctx, c.merged, base) || r.isMerged(ctx, c.id, base) {
		return false
	}
	fork, err := r.git(ctx, nil, "merge-base", c.parent, c.merged)
	if err != nil {
		return false
	}
	before := r.changedLines(ctx, fork, c.parent)
	after := r.changedLines(ctx, c.merged, c.id)
	isNew := func(line string) bool { return !strings.HasPrefix(line, "-") && !slices.Contains(before, line) }
	return len(after) <= len(before) && !slices.ContainsFunc(after, isNew)
}

// belowReverts returns the newest commit of a branch that does more than revert one of ours or merge the base, and the
// commits that were reverted. To revert what the base has already is a change of its own.
func (r repository) belowReverts(ctx context.Context, base, tip string) (last commit, reverted []commit, err error) {
	for ; ; tip = last.parent {
		if last, err = r.commitAt(ctx, tip); err != nil || last.parent == "" {
			return last, reverted, err
		}
		if r.onlyMergesBase(ctx, base, last) {
			continue
		}
		ours, isRevert := r.undone(ctx, last)
		if !isRevert || (r.isMerged(ctx, ours.id, base) && !r.isMerged(ctx, last.id, base)) {
			return last, reverted, nil
		}
		reverted = append(reverted, ours)
	}
}

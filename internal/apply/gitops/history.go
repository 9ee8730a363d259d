package gitops

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// commit is one that the repository has.
type commit struct {
	id, tree, message string
	// seconds since 1970 say when it was written.
	seconds int64
}

func (c commit) short() string { return fmt.Sprintf("%.8s", c.id) }

// isOurs is false once somebody has amended it.
func (c commit) isOurs() bool { return strings.Contains(c.message, treeTrailer+c.tree) }

// mostCommits are read of a history.
const mostCommits = 20_000

// log has the newest commit first.
func (r repository) log(ctx context.Context, args ...string) (all []commit, err error) {
	command := []string{"log", "-z", "--date-order", "--no-show-signature", "--format=%H %T %at%n%B"}
	text, err := r.git(ctx, nil, slices.Concat(command, []string{fmt.Sprint(-mostCommits)}, args, []string{"--"})...)
	for entry := range strings.SplitSeq(text, "\x00") {
		head, message, _ := strings.Cut(entry, "\n")
		c := commit{message: message}
		if _, unread := fmt.Sscan(head, &c.id, &c.tree, &c.seconds); unread == nil {
			all = append(all, c)
		}
	}
	return all, err
}

func (r repository) withRecords(ctx context.Context, tips ...string) ([]commit, error) {
	return r.log(ctx, append([]string{"--fixed-strings", "--grep=" + workloadTrailer}, tips...)...)
}

// remember reads the records in these commits, and in all before them.
func (r repository) remember(ctx context.Context, tips ...string) (memory, error) {
	commits, err := r.withRecords(ctx, tips...)
	var all memory
	for _, c := range commits {
		all = append(all, c.records()...)
	}
	return all, err
}

func (r repository) exists() bool {
	_, missing := os.Stat(filepath.Join(r.root, ".git"))
	return missing == nil
}

// rememberHead is empty for a folder without Git, or without commits.
func (r repository) rememberHead(ctx context.Context) (memory, error) {
	if !r.exists() {
		return nil, nil
	}
	return r.remember(ctx, "--ignore-missing", "HEAD")
}

func (r repository) isShallow(ctx context.Context) bool {
	answer, _ := r.git(ctx, nil, "rev-parse", "--is-shallow-repository") // a folder without Git is not
	return answer == "true"
}

func (r repository) isMerged(ctx context.Context, id, base string) bool {
	_, unmerged := r.git(ctx, nil, "merge-base", "--is-ancestor", id, base)
	return unmerged == nil
}

// obtain fetches a commit that no branch may have any more. Hosts keep those of pull requests.
func (r repository) obtain(ctx context.Context, id string) error {
	if _, err := r.git(ctx, nil, "cat-file", "-e", id); err == nil {
		return nil
	}
	_, err := r.git(ctx, nil, "fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "--", r.remote, id)
	return err
}

var revertLine = regexp.MustCompile(`This reverts commit ([0-9a-f]{7,64})`)

// undone returns our commit that c reverts. found is false if c does anything else too: that work must not be lost.
func (r repository) undone(ctx context.Context, c commit) (ours commit, found bool) {
	match := revertLine.FindStringSubmatch(c.message)
	if match == nil {
		return ours, false
	}
	named, err := r.log(ctx, "-1", match[1])
	if err != nil || len(named) == 0 || !named[0].isOurs() {
		return ours, false
	}
	changes := r.changedLines(ctx, c.id+"^", c.id)
	return named[0], len(changes) > 0 && slices.Equal(changes, r.changedLines(ctx, match[1], match[1]+"^"))
}

// changedLines are sorted, and name their files. It is empty if Git fails.
func (r repository) changedLines(ctx context.Context, from, to string) []string {
	diff, _ := r.git(ctx, nil, "diff-tree", "-r", "--unified=0", from, to)
	return slices.DeleteFunc(slices.Sorted(strings.SplitSeq(diff, "\n")), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "@@") || strings.HasPrefix(line, "index ")
	})
}

// belowReverts returns the newest commit of a branch that does more than revert one of ours, and those reverted.
// To revert what the base has already is a change of its own.
func (r repository) belowReverts(ctx context.Context, base, tip string) (last commit, reverted []commit, err error) {
	for ; ; tip = last.id + "^" {
		found, err := r.log(ctx, "-1", tip)
		if err != nil || len(found) == 0 {
			return last, reverted, err
		}
		last = found[0]
		ours, isRevert := r.undone(ctx, last)
		if !isRevert || r.isMerged(ctx, ours.id, base) && !r.isMerged(ctx, last.id, base) {
			return last, reverted, nil
		}
		reverted = append(reverted, ours)
	}
}

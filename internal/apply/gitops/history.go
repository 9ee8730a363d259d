package gitops

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/render"
)

// commit is one that the repository has.
type commit struct {
	id, tree, message string
	// parent is the first one, and merged the second one of a merge. Both may be empty.
	parent, merged string
	// seconds since 1970 say when it was written.
	seconds int64
}

func (c commit) short() string { return fmt.Sprintf("%.8s", c.id) }

// trailer returns the value of one of our trailers, or "" if the commit lacks it.
func (c commit) trailer(name string) string {
	_, rest, _ := strings.Cut(c.message, name)
	value, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(value)
}

// mostCommits are read of a history.
const mostCommits = 20_000

// log has the newest commit first.
func (r repository) log(ctx context.Context, args ...string) (all []commit, err error) {
	command := []string{"log", "-z", "--date-order", "--no-show-signature", "--format=%H %T %at %P%n%B"}
	text, err := r.git(ctx, nil, slices.Concat(command, []string{fmt.Sprint(-mostCommits)}, args, []string{"--"})...)
	for entry := range strings.SplitSeq(text, "\x00") {
		head, message, _ := strings.Cut(entry, "\n")
		c := commit{message: message}
		if fields, _ := fmt.Sscan(head, &c.id, &c.tree, &c.seconds, &c.parent, &c.merged); fields >= 3 {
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

// rememberHead is empty for a folder without Git, or without commits.
func (r repository) rememberHead(ctx context.Context) (memory, error) {
	if !render.IsCheckout(r.root) {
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

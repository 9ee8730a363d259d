package gitops

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
)

// Trailers of our commits say which environment one is for, and show whether somebody has amended it.
const (
	placeTrailer = "\nPlimsoll-Place: "
	// rootsTrailer says that the place names a root.
	rootsTrailer = "\nPlimsoll-Format: 2"
	treeTrailer  = "\nPlimsoll-Tree: "
	// patchTrailer shows the same after a rebase, which changes the tree.
	patchTrailer = "\nPlimsoll-Patch: "
)

// repository runs the user's git. It never changes their index, files or HEAD, and no branch but one that they name.
type repository struct{ root, index, remote string }

// git gives our own index only to the commands that need an index, and runs them without hooks. Any other command may start a
// hook or a clean-up, which must see the user's index.
func (r repository) git(ctx context.Context, in []byte, args ...string) (string, error) {
	options, env := []string{"-C", r.root, "-c", "gc.auto=0", "-c", "maintenance.auto=false"}, os.Environ()
	if slices.Contains([]string{"read-tree", "checkout-index", "ls-files", "update-index", "write-tree"}, args[0]) {
		env = append(env, "GIT_INDEX_FILE="+r.index)
		options = append(options, "-c", "core.sparseCheckout=false", "-c", "core.splitIndex=false", "-c", "core.fsmonitor=false",
			"-c", "core.hooksPath="+os.DevNull)
	}
	command := exec.CommandContext(ctx, "git", append(options, args...)...)
	var problems strings.Builder
	command.Env, command.Stdin, command.Stderr = env, bytes.NewReader(in), &problems
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %s", args[0], cmp.Or(strings.TrimSpace(problems.String()), err.Error()))
	}
	return strings.TrimSpace(string(out)), nil
}

// identity returns the addresses of the remotes and the current branch. A folder without Git has neither.
func (r repository) identity(ctx context.Context) (remotes []string, branch string) {
	listed, _ := r.git(ctx, nil, "config", "--local", "--get-regexp", `^remote\..*\.url$`)
	for line := range strings.Lines(listed) {
		_, address, _ := strings.Cut(strings.TrimSpace(line), " ")
		remotes = append(remotes, address)
	}
	branch, _ = r.git(ctx, nil, "symbolic-ref", "--short", "HEAD")
	return remotes, branch
}

// defaultBranch is that of the remote, or else the one that is checked out.
func (r repository) defaultBranch(ctx context.Context) (string, error) {
	listed, err := r.git(ctx, nil, "ls-remote", "--symref", "--", r.remote, "HEAD")
	if rest, ok := strings.CutPrefix(listed, "ref: refs/heads/"); ok || err != nil {
		branch, _, _ := strings.Cut(rest, "\t")
		return branch, err
	}
	return r.git(ctx, nil, "symbolic-ref", "--short", "HEAD")
}

// fetch returns the commit of a branch of the remote; empty if it has none of that name.
func (r repository) fetch(ctx context.Context, branch string) (string, error) {
	listed, err := r.git(ctx, nil, "ls-remote", "--", r.remote, "refs/heads/"+branch)
	if listed == "" {
		return "", err
	}
	_, err = r.git(ctx, nil, "fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "--", r.remote, "refs/heads/"+branch)
	return strings.Fields(listed)[0], err
}

// export writes the files of a commit to a folder, with the packed charts that "helm dependency build" left in the checkout.
func (r repository) export(ctx context.Context, commit, folder string) error {
	if _, err := r.git(ctx, nil, "read-tree", commit); err != nil {
		return err
	}
	if _, err := r.git(ctx, nil, "checkout-index", "--all", "--prefix="+filepath.ToSlash(folder)+"/"); err != nil {
		return err
	}
	packed, err := r.git(ctx, nil, "ls-files", "-z", "--others", "--", ":(glob)**/charts/*.tgz")
	for _, name := range strings.FieldsFunc(packed, func(r rune) bool { return r == 0 }) {
		to := filepath.Join(folder, name)
		content, problem := os.ReadFile(filepath.Join(r.root, name))
		err = cmp.Or(err, problem, os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, content, 0o600))
	}
	return err
}

// tree is that of a commit with edited files.
func (r repository) tree(ctx context.Context, commit string, files []sources.File) (string, error) {
	if _, err := r.git(ctx, nil, "read-tree", commit); err != nil {
		return "", err
	}
	for _, f := range files {
		entry, err := r.git(ctx, nil, "ls-files", "--stage", "--", ":(literal)"+f.Path)
		if f.Path == confirmedFile || f.Path == bindingsFile { // these may be new
			entry = "100644"
		}
		if entry == "" {
			return "", cmp.Or(err, fmt.Errorf("%s is not committed", f.Path))
		}
		blob, err := r.git(ctx, f.After, "hash-object", "-w", "--stdin", "--path="+f.Path)
		if err != nil {
			return "", err
		}
		info := strings.Fields(entry)[0] + "," + blob + "," + f.Path
		if _, err := r.git(ctx, nil, "update-index", "--add", "--cacheinfo", info); err != nil {
			return "", err
		}
	}
	return r.git(ctx, nil, "write-tree")
}

// commit is one of ours, which no branch has yet.
func (r repository) commit(ctx context.Context, parent, tree, message, place string, records []record,
) (string, error) {
	args := []string{"commit-tree", tree, "-p", parent}
	if signs, _ := r.git(ctx, nil, "config", "--bool", "commit.gpgSign"); signs == "true" { // not set is an error
		args = append(args, "-S")
	}
	trailers := trailersOf(records) + placeTrailer + place + treeTrailer + tree +
		patchTrailer + r.patchOf(ctx, parent, tree) + rootsTrailer
	return r.git(ctx, []byte(message+"\n"+trailers+"\n"), args...)
}

// push moves a branch of the remote. files are those that the new commits edit.
func (r repository) push(ctx context.Context, m move, files []sources.File) error {
	if moves, err := r.mayMove(ctx, m, files); !moves {
		return err
	}
	ref := "refs/heads/" + m.branch
	_, err := r.git(ctx, nil, "push", "--quiet", "--force-with-lease="+ref+":"+m.old, "--", r.remote, m.tip+":"+ref)
	return err
}

// makeBranch is push for a branch of the checkout. Git refuses one that a work tree has checked out.
func (r repository) makeBranch(ctx context.Context, m move) error {
	m.old = r.tipOf(ctx, m.branch) // the user may have committed meanwhile
	if moves, err := r.mayMove(ctx, m, nil); !moves {
		return err
	}
	_, err := r.git(ctx, nil, "branch", "--force", "--no-track", "--", m.branch, m.tip)
	return err
}

// tipOf is empty if the checkout has no such branch.
func (r repository) tipOf(ctx context.Context, branch string) string {
	tip, _ := r.git(ctx, nil, "rev-parse", "--verify", "--quiet", "refs/heads/"+branch)
	return tip
}

// move takes a branch from the commit old, which is empty for a new one, to tip. That builds on base.
type move struct {
	branch, old, base, tip, place string
	// hasOurName: the branch is that of a pull request, and its name begins with --branch-prefix.
	hasOurName bool
	// spent: it has our name, and a pull request that was merged or closed keeps all its commits.
	spent bool
}

// mayMove lets a branch lose only our commits for the same place, and reverts of them. It is false without an error if
// the branch has the new files already.
func (r repository) mayMove(ctx context.Context, m move, files []sources.File) (bool, error) {
	if m.old == "" || m.spent {
		return true, nil
	}
	trees, err := r.git(ctx, nil, "rev-parse", m.old+"^{tree}", m.tip+"^{tree}")
	if err != nil {
		return false, err
	}
	ours, reverted, err := r.belowReverts(ctx, m.base, m.old)
	merged := r.isMerged(ctx, m.old, m.base)
	was, tree, _ := strings.Cut(trees, "\n")
	if err != nil || was == tree && !merged && len(reverted) == 0 {
		return false, err
	}
	last := ours.message
	remedy := "merge or delete it"
	flag := "--branch-prefix"
	switch {
	case m.hasOurName:
		remedy = "merge or close its pull request, or delete the branch"
		flag += ", which is BRANCH_PREFIX in the weekly pipeline"
	case namedByUser(m.place):
		remedy = "delete it, or name a new one with --branch"
		flag = "--branch"
	}
	switch {
	case merged && !namedByUser(m.place):
	case !r.areAllOurs(ctx, m.base, ours):
		const ofOthers = "nothing is committed, because the branch %s has commits of others; %s"
		return false, fmt.Errorf(ofOthers, m.branch, remedy)
	case merged && strings.Contains(last, placeTrailer+severalPlaces):
	case r.hasMoved(ctx, m, ours.trailer(placeTrailer)):
	case !strings.Contains(last, placeTrailer+m.place+"\n") && !r.earlierFor(ctx, m.old, last, m.place, files):
		return false, fmt.Errorf("the branch %s is for another environment or base; give this one its own %s",
			m.branch, flag)
	}
	return true, nil
}

var placeOfBranch = regexp.MustCompile("^" + severalPlaces + ` in (.+) on (\S+)$`)

// hasMoved reports whether a branch was made for a folder that its base no longer has.
func (r repository) hasMoved(ctx context.Context, m move, earlierPlace string) bool {
	was := placeOfBranch.FindStringSubmatch(earlierPlace)
	is := placeOfBranch.FindStringSubmatch(m.place)
	if was == nil || is == nil || was[2] != is[2] {
		return false
	}
	listed, err := r.git(ctx, nil, "--literal-pathspecs", "ls-tree", m.base, "--", was[1])
	return err == nil && listed == ""
}

// namedByUser is true for the place of a branch that --branch names. One that is merged may be in use, like
// "production", so it has to be ours too.
func namedByUser(place string) bool { return strings.HasPrefix(place, severalPlaces) }

// earlierFor is true of a commit for the same place by a version that did not name roots. The base and an edited file tell.
func (r repository) earlierFor(ctx context.Context, commit, message, place string, files []sources.File) bool {
	_, was, _ := strings.Cut(message, placeTrailer)
	was, _, _ = strings.Cut(was, "\n")
	changed, _ := r.git(ctx, nil, "diff-tree", "-r", "-z", "--no-commit-id", "--name-only", commit) // then no file is the same
	return !strings.Contains(message, rootsTrailer) && strings.HasSuffix(was, place[strings.LastIndexByte(place, ' '):]) &&
		slices.ContainsFunc(files, func(f sources.File) bool { return slices.Contains(strings.Split(changed, "\x00"), f.Path) })
}

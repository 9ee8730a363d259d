package session

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/render"
)

// diff returns the patch that gives the manifests at source the values of the search that is saved at report. It is
// what "apply --to --dry-run" prints. Without a source that can be edited, the current folder is searched.
func (s *session) diff(ctx context.Context, source, report string) (string, error) {
	var diff strings.Builder
	to := gitops.Config{SetFlags: s.Release.SetFlags, DryRun: true, LookupEnv: s.LookupEnv, Out: &diff,
		Say: func(string) {}}
	// A limit that stays has the room that the search measured, which may be less than apply's rule of thumb asks for.
	to.Allow = []string{apply.AllowHeap}
	if to.Path = source; source == "" || source == input.Stdin {
		to.Path = "."
	}
	to.DiffFolder = folderOutsideGit(to.Path)
	if err := gitops.Apply(ctx, to, []string{report}); err != nil {
		return "", err
	}
	if diff.Len() == 0 {
		return "", errors.New("a search has passed at today's values")
	}
	return diff.String(), nil
}

// folderOutsideGit returns the way from the working folder to the folder of path, so that a diff applies where the user
// stands. It returns "" in a Git checkout, whose diffs begin at its top, and for a path outside the working folder.
func folderOutsideGit(path string) string {
	path, err := filepath.Abs(path)
	if err != nil || render.IsInCheckout(path) {
		return ""
	}
	here, _ := os.Getwd() // without it, Rel fails
	if folder, err := filepath.Rel(here, render.RootOf(path)); err == nil && filepath.IsLocal(folder) {
		return folder
	}
	return ""
}

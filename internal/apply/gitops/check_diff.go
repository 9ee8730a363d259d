package gitops

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/render"
)

// Diff returns the patch that gives the manifests at source the values of the search that is saved at report. It is
// what "apply --to --dry-run" prints. Without a source that can be edited, the current folder is searched.
func Diff(
	ctx context.Context, source, report string, set render.SetFlags, lookupEnv func(string) (string, bool),
) (string, error) {
	var diff strings.Builder
	to := Config{SetFlags: set, DryRun: true, LookupEnv: lookupEnv, Out: &diff, Say: func(string) {}}
	// A limit that stays has the room that the search measured, which may be less than apply's rule of thumb asks for.
	to.Allow = []string{apply.AllowHeap}
	if to.Path = source; source == "" || source == input.Stdin {
		to.Path = "."
	}
	to.DiffFolder = folderOutsideGit(to.Path)
	if err := Apply(ctx, to, []string{report}); err != nil {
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

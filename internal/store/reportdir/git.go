package reportdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// Default is the directory of a user who names none. Its name says that all its files are Plimsoll's.
const Default = "plimsoll-report"

// ignoreComment begins each .gitignore that Plimsoll writes into a report directory.
const ignoreComment = "# Plimsoll's reports may quote logs, so they stay out of Git.\n"

// runFolders matches the names that folderAt gives, in the syntax of a .gitignore.
const runFolders = "2[0-9][0-9][0-9]-[01][0-9]-[0-3][0-9]-[0-2][0-9][0-5][0-9][0-5][0-9]*/"

// keepOutOfGit gives the directory a .gitignore, unless it has one. The user may keep other files in a directory of
// their choice, so there the .gitignore names only what Plimsoll writes.
func (d Dir) keepOutOfGit() error {
	names := []string{runFolders, latestName, LogName, ReportName, PageName, ReplayName, ReplayPageName}
	if entries, err := os.ReadDir(string(d)); err == nil && len(entries) == 0 {
		names = append(names, savefile.GitIgnore)
	}
	patterns := "/" + strings.Join(names, "\n/")
	if filepath.Base(string(d)) == Default {
		patterns = "*"
	}
	err := savefile.Create(filepath.Join(string(d), savefile.GitIgnore), []byte(ignoreComment+patterns+"\n"))
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

// keepRunOutOfGit gives the folder of a run its own .gitignore, if the directory's .gitignore is the user's.
func (d Dir) keepRunOutOfGit(folder string) error {
	text, err := os.ReadFile(filepath.Join(string(d), savefile.GitIgnore))
	if err == nil && strings.HasPrefix(string(text), ignoreComment) {
		return nil
	}
	return savefile.KeepOutOfGit(folder)
}
